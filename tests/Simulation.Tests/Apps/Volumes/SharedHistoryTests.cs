using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Each begins with one file, whose only object the newest snapshot shares.</summary>
[Trait("speed", "slow")]
public sealed class SharedHistoryTests : IDisposable
{
    const string App = "shop";

    readonly VolumeSite _site = new(seed: 1);
    readonly byte[] _content = new byte[70_000];
    readonly string _key;

    public SharedHistoryTests()
    {
        new Random(1).NextBytes(_content);
        var process = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        _site.Call(AppCalls.Deploy(new() { Name = App, Process = process })).Open();
        Put("note", []);
        Put("photo", _content);
        _site.Prune(App);
        _key = Assert.Single(_site.Objects(DatabaseObjects.PrefixOf(Plan.Database.Id) + DatabaseObjects.Batch)).Key;
    }

    RestorePlan Plan => _site.Locate(App);

    DatabaseStore Store => _site.Store;

    public void Dispose() => _site.Dispose();

    [LinuxFact]
    public void A_snapshot_that_has_not_read_its_objects_does_not_end_a_report()
    {
        var early = Plan;
        Put("note", [1]);
        var row = Plan.Database.SnapshotOf(ChunkObjects.None);
        _site.WithTool(App, row.Position.Sequence, (_, pieces) =>
        {
            var after = _site.Net.Await(() => SnapshotContent.StoreAsync<DatabaseRow>(Store, App, async import =>
            {
                var stored = await pieces.UploadAsync(Store, App, import);
                await Store.ReportDamageAsync(early);
                return stored;
            }, (import, stored) => DatabaseToolCalls.Compact(new(App, import, stored.Into(row)))));
            Assert.NotNull(after.DamagedUpTo);
        });

        _site.Until("the repair", () => Plan is { HasDamage: false, Snapshot.Shared.IsRepair: true });
    }

    [LinuxFact]
    public void A_primary_keeps_its_files_if_a_replay_would_need_a_lost_piece()
    {
        _site.InApp(App, tree => tree.Files.Write(tree.Find(["photo"])!, 0, [1, 2, 3]));
        var plan = Plan;
        WithHead(file =>
        {
            using var copy = new VolumeCopy(file);
            copy.Confirm(plan.Database, isHeld: true);
            Destroy(_key);

            Assert.Throws<DatabaseException>(() => _site.Await(() => copy.RestoreAsync(Store, plan, () => 1 << 30)));

            Assert.Equal(plan.Database.Head.Image, file.Image);
        });
    }

    [LinuxFact]
    public void Sharing_cancels_a_snapshot_of_all_content() => WithHead(file =>
    {
        using var copy = new VolumeCopy(file);
        var (plan, system) = (Plan, _site.World.Nodes[0].System!);
        copy.Snapshot = new(system, plan.Database, _ => Task.FromResult(new UploadedSnapshot(plan.Snapshot, null)));

        copy.Share(Store);

        Assert.Null(copy.Snapshot);
    });

    [LinuxFact]
    public void A_lost_list_beyond_the_first_claims_holds_up_only_one_attempt()
    {
        var lists = new List<string>();
        for (byte number = 1; number <= 20; number++)
        {
            Put("note", [number]);
            _site.Compact(App);
            lists.Add(Plan.Snapshot.Shared!.List.KeyOf(0));
        }
        Destroy(lists[^2]);

        Assert.Throws<DatabaseException>(() => _site.Prune(App));
        _site.Prune(App);

        Assert.Equal([lists[^1]], _site.Objects(DatabaseObjects.Prefix).Select(one => one.Key).Intersect(lists));
    }

    [LinuxFact]
    public void Snapshots_go_on_while_a_deleted_open_file_does_not_fit()
    {
        Put("large", [.. Enumerable.Repeat((byte)1, 17 << 20)]);
        _site.Prune(App);
        foreach (var node in _site.World.Nodes)
            _site.Net.Apps.Volumes.SpareBytes[node] = 1 << 20;
        _site.Net.Run(3);
        _site.InApp(App, tree => tree.Find(["large"])!.Lookups = 1);
        _site.InApp(App, tree => tree.DeleteIfPresent(["large"]));
        _site.Until("a snapshot without it", () => Plan.Snapshot.Position.Image.Bytes < 1 << 20);
        var first = Plan.Snapshot;

        Put("note", [1]);
        _site.World.LetPass(TimeSpan.FromDays(8));

        _site.Until("the weekly snapshot", () => Plan.Snapshot != first);
        Assert.Equal(first.Shared!.Base, Plan.Snapshot.Shared!.Base);
    }

    [LinuxFact]
    public void A_rescued_archive_names_a_lost_file() => WithHead(file =>
    {
        using var tar = new MemoryStream();
        Destroy(_key);

        _site.Await(() => file.UseAsync(tree => new VolumeTar(tree, "") { IsRescue = true }.Export(tar)));

        Assert.Contains("photo.lost", ByteNames.Encoding.GetString(tar.ToArray()));
    });

    [LinuxFact]
    public void Each_restore_of_a_last_copy_sets_its_content_aside() => WithHead(file =>
    {
        var copy = new LocalCopy(file.Folder, isLogged: false) { Shares = true };
        byte[][] blocks = [.. _content.Chunk(VolumeState.BlockBytes).Take(2)];
        file.KeepCopy(isLastCopy: true);
        foreach (var block in blocks)
        {
            new VolumeTree(copy.Files).ReplaceFile(["file"], new MemoryStream(block));
            copy.Clear();
        }

        Assert.All(blocks, block => Assert.True(copy.TryReadSetAside(
            new(new(2), 0, block.Length, VolumeHashes.OfBlocks(2, 0, block), new("", 0)), new byte[block.Length])));
    });

    void WithHead(Action<StoreVolumeFile> use)
        => _site.WithTool(App, Plan.Database.Head.Sequence, (file, _) => use(file));

    void Put(string name, byte[] bytes) => _site.InApp(App, tree => tree.ReplaceFile([name], new MemoryStream(bytes)));

    void Destroy(string key) => _site.Await(() => Store.DeleteAsync([key]));

    sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "volumes need Linux";
    }
}

using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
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
        _site.WithTool(App, row.Position.Sequence, (_, extents) =>
        {
            var after = _site.Net.Await(() => SnapshotContent.StoreAsync<DatabaseRow>(Store, App, async import =>
            {
                var stored = await extents.UploadAsync(Store, App, import);
                await Store.ReportDamageAsync(early);
                return stored;
            }, (import, stored) => DatabaseToolCalls.Compact(new(App, import, stored.Into(row)))));
            Assert.NotNull(after.DamagedUpTo);
        });

        _site.Until("the repair", () => Plan is { HasDamage: false, Snapshot.Shared.IsRepair: true });
    }

    [LinuxFact]
    public void A_restore_takes_changed_extents_of_a_lost_object_from_the_content_that_it_replaced()
    {
        var (names, key) = ChangeTwoFilesOfOneObject();
        var plan = Plan;
        WithHead(file =>
        {
            using var copy = new VolumeCopy(file);
            copy.Prepare(Store, plan);
            Array.ForEach(names, name => Read(file, name));
            new SetAsideContent(file.Folder).Protect();
            Destroy(key);

            _site.Await(() => copy.RestoreAsync(Store, plan, () => 1 << 30));

            Assert.All(names, name => Assert.Equal([7, .. _content[1..9_000]], Read(file, name)));
        });
    }

    [LinuxFact]
    public void Changed_extents_of_a_lost_object_fail_alone_until_a_copy_stores_them()
    {
        var (names, key) = ChangeTwoFilesOfOneObject();
        Destroy(key);

        WithHead(file =>
        {
            Assert.All(names, name => Assert.Throws<DatabaseException>(() => Read(file, name)));
            Assert.Equal(_content, Read(file, "photo"));
        }, reportsDamage: true);
        Assert.True(Plan.HasDamage);
        Put("note", [1]);

        _site.Until("the repair", () => !Plan.HasDamage);
        WithHead(file => Assert.All(names, name => Assert.Equal([7, .. _content[1..9_000]], Read(file, name))));
    }

    [LinuxFact]
    public void The_content_of_a_killed_copy_is_deleted_after_its_objects_have_been_read()
    {
        _site.Net.Run(3);
        Put("photo", _content[1..]);
        _site.Net.Run(3);
        _site.Prune(App);
        var (folder, wasAside) = (Assert.Single(_site.KillStandby(App)).Folder, false);
        _site.OnRequest = request => Task.FromResult(
            wasAside |= request.Verb == ExtentVerb.Apply && new SetAsideContent(folder).Count == 1);
        Put("note", [1]);

        _site.Until("the reading", () => wasAside);
        _site.Until("the deletion", () => new SetAsideContent(folder).Count == 0);
    }

    [LinuxFact]
    public void An_app_starts_although_no_copy_has_the_changed_extents_of_a_lost_object()
    {
        var (names, key) = ChangeTwoFilesOfOneObject();
        var primary = VolumeSite.FileOf(_site.InApp(App, _ => { }));
        Destroy(key);
        foreach (var copy in _site.KillStandby(App).Append(primary))
        {
            copy.Dispose();
            Directory.Delete($"{copy.Folder}/content", recursive: true);
        }

        Put("note", [1]);

        _site.Until("the report", () => Plan.Snapshot.Shared!.LostFiles is { } lost && names.All(lost.Contains));
        Assert.Equal(_content, Read(VolumeSite.FileOf(_site.InApp(App, _ => { })), "photo"));
        _site.Net.Run(20);
        var reported = Plan.Snapshot;
        _site.World.LetPass(TimeSpan.FromHours(2));
        _site.Net.Run(10);
        Assert.Equal(reported, Plan.Snapshot);
        Array.ForEach(names, name => Put(name, [2]));
        _site.Prune(App);
        Assert.False(Plan.HasDamage);
    }

    [LinuxFact]
    public void A_closed_copy_is_kept_whole_after_a_report_of_damage_and_at_a_stop()
    {
        var primary = _site.InApp(App, _ => { });
        var folder = VolumeSite.FileOf(primary).Folder;
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        _site.Net.Run(20);
        Destroy(_key);

        var scope = _site.Net.Ask<AppScope>(new GetAppScope(), primary.Node.Index);
        _site.Await(() => LastCopyCheck.RunAsync(scope));
        Assert.True(LastCopies.IsMarked(folder));

        LastCopies.Mark(folder, isLastCopy: false);
        _site.Until("the mark", () => LastCopies.IsMarked(folder));
    }

    [LinuxFact]
    public void A_third_copy_stays_if_it_finds_damage_and_repairs_it_once_it_is_the_standby()
    {
        _site.Net.Run(3);
        var primary = _site.InApp(App, _ => { });
        _site.Call(DrainCalls.Begin(new(_site.KeyOf(primary.Node), [], []))).Open();
        _site.Until("the move", () => _site.InApp(App, _ => { }).Node != primary.Node);
        _site.Net.Run(5);

        Destroy(_key);

        _site.Until("the report", () => Plan.Snapshot.Shared!.LostFiles is not null);
        _site.Net.Run(90);
        var standby = _site.World.Nodes.Except([primary.Node, _site.InApp(App, _ => { }).Node]).Single();
        _site.Call(DrainCalls.Resume(_site.KeyOf(primary.Node))).Open();
        _site.Call(DrainCalls.Begin(new(_site.KeyOf(standby), [], []))).Open();
        _site.Until("the repair", () => !Plan.HasDamage);
        WithHead(file => Assert.Equal(_content, Read(file, "photo")));
    }

    [LinuxFact]
    public void A_restore_that_lacks_room_deletes_the_replaced_files_except_those_with_damage()
    {
        var (names, key) = ChangeTwoFilesOfOneObject();
        var plan = Plan;
        WithHead(file =>
        {
            using var copy = new VolumeCopy(file);
            copy.Prepare(Store, plan);
            Array.ForEach([.. names, "photo"], name => Read(file, name));
            new SetAsideContent(file.Folder).Protect();
            Destroy(key);

            _site.Await(() => copy.RestoreAsync(Store, plan,
                () => Directory.GetFiles(file.Folder, "*", SearchOption.AllDirectories).Length > 2 ? 0 : 1 << 30));

            Assert.All(names, name => Assert.Equal([7, .. _content[1..9_000]], Read(file, name)));
        });
    }

    [LinuxFact]
    public void A_stop_drops_only_the_extents_that_were_read_lately() => WithHead(file =>
    {
        var now = _site.World.Nodes[0].System!.Scheduler.Now;
        _site.Await(() => file.Extents.SelectAsync(ObjectChoice.All, 0));
        Read(file, "photo");
        var checkpoint = new VolumeCheckpoint(1, Plan.Database.Head) { Base = new(1, true, 1) };
        Assert.True(_site.Net.Await(() => file.TrySaveAsync(checkpoint)));

        Assert.Single(FilesAfterStop(now.AddDays(8)));
        Assert.Empty(FilesAfterStop(now.AddDays(6)));

        string[] FilesAfterStop(DateTimeOffset at)
        {
            new LocalCopy(file.Folder, isLogged: false).DropCache(at.ToUnixTimeSeconds());
            return Directory.GetFiles($"{file.Folder}/content", "*", SearchOption.AllDirectories);
        }
    });

    [LinuxFact]
    public void A_copy_finds_damage_to_its_cached_objects_within_a_week()
    {
        Destroy(_key);

        _site.World.LetPass(TimeSpan.FromDays(6.5));
        Put("note", [1]);
        _site.Compact(App);

        _site.Until("the repair", () => Plan is { HasDamage: false, Snapshot.Shared.IsRepair: true });
        WithHead(file => Assert.Equal(_content, Read(file, "photo")));
    }

    [LinuxFact]
    public void A_fetch_of_a_missing_object_adopts_the_newest_manifest() => WithHead(file =>
    {
        var (plan, state) = (Plan, ExtentSource.Connect(file, Store, Plan)!);
        _site.Await(() => new ExtentRebaser(Store, state).OnRestoredAsync(plan));
        Destroy(_key);
        _site.Await(() => Store.ReportDamageAsync(plan));
        _site.Until("the repair", () => !Plan.HasDamage);
        state.OnUse(Plan.Database);

        Assert.Equal(_content, Read(file, "photo"));
    });

    [LinuxFact]
    public void A_manifest_or_list_cannot_name_an_object_outside_its_history_and_holds()
    {
        var forged = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        _site.Call(AppCalls.Deploy(new() { Name = "other", Process = forged })).Open();
        _site.InApp("other", tree => tree.ReplaceFile(["note"], new MemoryStream([1])));
        var own = Plan;
        var stolen = own with { Readable = _site.Locate("other").Readable };
        Assert.True(own.MayRead(_key));

        WithHead(file =>
        {
            var state = ExtentSource.Connect(file, Store, stolen)!;
            Assert.ThrowsAny<IOException>(() => Read(file, "photo"));
            Assert.Equal(0, _site.Net.Await(() => new ObjectChecker(Store, state).CheckAsync(ObjectChoice.Lost)));
        });
        Assert.Throws<DatabaseException>(
            () => _site.Await(() => SharedObjects.VerifyAsync(Store, stolen, SharedCheck.Content)));
    }

    [LinuxFact]
    public void A_prune_deletes_the_history_before_a_reader()
    {
        Put("note", [1]);
        _site.Compact(App);
        var held = Plan.Snapshot.Position.Sequence;
        _site.Call(DatabaseToolCalls.SetRead(new(App, "export", held))).Open();
        Put("note", [2]);
        _site.Compact(App);

        for (var step = 0; step < 30; step++, _site.Net.Run(1))
            _site.Call(DatabaseToolCalls.Prune(Plan)).Open();

        Assert.Equal(held, Plan.SharesFrom);
    }

    [LinuxFact]
    public void Lent_reserves_take_only_the_snapshot_of_a_tool_and_only_for_a_while()
    {
        Put("note", [1]);
        foreach (var node in _site.World.Nodes)
            node.Blobs.IsAtReserve = true;

        _site.Await(_site.Net.Ask<AppRuntime>(new GetAppRuntime(HasApp: true)).MemberDirectory.BorrowReservesAsync);

        _site.Prune(App);
        Assert.Throws<Refusal>(() => _site.Await(() => Store.PutAsync(_key + "other", _content)));
        Put("note", [2]);
        _site.Net.Run(30);
        Assert.Equal(Refusal.DiskFull, Assert.Throws<Refusal>(() => _site.Compact(App)).Code);
    }

    [LinuxFact]
    public void Sharing_cancels_a_snapshot_of_all_content() => WithHead(file =>
    {
        using var copy = new VolumeCopy(file);
        var (plan, system) = (Plan, _site.World.Nodes[0].System!);
        copy.Snapshot = new(system, plan.Database, _ => Task.FromResult(new UploadedSnapshot(plan.Snapshot, null!)));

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

        _site.Await(() => file.UseAsync(tree => new VolumeExport(tree, "", () => true).Write(tar)));

        Assert.Contains("photo.lost", ByteNames.Encoding.GetString(tar.ToArray()));
    });

    [LinuxFact]
    public void Each_restore_of_a_used_copy_sets_its_content_aside() => WithHead(file =>
    {
        var copy = new LocalCopy(file.Folder, isLogged: false) { Shares = true };
        byte[][] blocks = [.. _content.Chunk(VolumeState.BlockBytes).Take(2)];
        Directory.CreateDirectory($"{file.Folder}/replaced/1");
        foreach (var block in blocks)
        {
            new VolumeTree(copy.Files).ReplaceFile(["file"], new MemoryStream(block));
            copy.TakeChanges();
            copy.Clear();
        }

        Assert.All(blocks, block => Assert.True(copy.SetAside.TryRead(
            new(new(2), 0, block.Length, VolumeHashes.OfBlocks(2, 0, block), new("", 0)), new byte[block.Length])));
    });

    (string[] Names, string Key) ChangeTwoFilesOfOneObject()
    {
        string[] names = ["first", "second"];
        Array.ForEach(names, name => Put(name, _content[..10_000]));
        _site.Prune(App);
        foreach (var name in names)
        {
            _site.InApp(App, tree => tree.Files.Write(tree.Find([name])!, 0, [7]));
            _site.InApp(App, tree => tree.Files.Truncate(tree.Find([name])!, 9_000));
        }
        _site.Net.Run(3);
        return (names, Assert.Single(_site.Objects(Plan.Snapshot.Objects.Prefix + SharedContent.DataFolder)).Key);
    }

    byte[] Read(StoreVolumeFile file, string name)
    {
        using var content = new MemoryStream();
        _site.Await(() => file.UseAsync(tree => tree.CopyTo(tree.Find([name])!, content)));
        return content.ToArray();
    }

    /// <summary>The copy caches what it reads, as a node's does.</summary>
    void WithHead(Action<StoreVolumeFile> use, bool reportsDamage = false)
        => _site.WithTool(App, Plan.Database.Head.Sequence, (file, extents) =>
        {
            _site.Await(() => file.UseAsync(static tree => tree.Store.Extents.ShouldCache = static _ => true));
            use(file);
            if (reportsDamage)
                _site.Await(() => extents.ReportDamageAsync(Store));
        });

    void Put(string name, byte[] bytes) => _site.InApp(App, tree => tree.ReplaceFile([name], new MemoryStream(bytes)));

    void Destroy(string key) => _site.Await(() => Store.DeleteAsync([key]));
}

using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Faults that a repair from the history cannot undo by itself.</summary>
[Trait("speed", "slow")]
public sealed class VolumeRescueTests : IDisposable
{
    const string App = "shop";

    readonly VolumeSite _site = new(1, hasBulk: true);

    public VolumeRescueTests()
    {
        var process = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        _site.Call(AppCalls.Deploy(new() { Name = App, Process = process })).Open();
        Put("table", 1);
        Put("photo", 2);
        _site.Prune(App);
    }

    long Head => _site.Locate(App).Database.Head.Sequence;

    public void Dispose() => _site.Dispose();

    [LinuxFact]
    public void A_rescue_keeps_all_writes_names_the_file_in_doubt_and_can_be_undone()
    {
        // As in 0.6.0, the checksum loses the hash of a block that the disk has changed.
        _site.InApp(App, tree =>
        {
            var table = tree.Find(["table"])!;
            tree.Files.Write(table, 0, [7]);
            tree.Store.SetContent(table, table.Content with { Hash = table.Content.Hash ^ 1 });
        });
        Put("order", 3);
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        _site.Net.Run(5);
        var damaged = Head;
        Assert.True(RestoreFailure().IsOnlyChecksum);
        Assert.Contains("quil app volume rescue", RestoreFailure().Message);

        Rescue();
        Assert.NotNull(_site.Net.Await(() => new HistoryUndo(_site.Store, App).TryLinkAsync(damaged)));
        Assert.True(RestoreFailure().IsOnlyChecksum);
        Rescue();

        _site.Call(AppCalls.SetDisabled(App, false)).Open();
        Assert.Equal([7, 2, 3], new[] { "table", "photo", "order" }.Select(FirstByteOf));
        Assert.False(_site.Locate(App).HasDamage);

        DatabaseException RestoreFailure()
            => Assert.Throws<DatabaseException>(() => _site.WithTool(App, Head, (_, _) => { }, hasLease: false));

        void Rescue() => _site.WithTool(App, Head, rescue: RescueMode.WrongChecksum, use: (_, extents) =>
        {
            Assert.Equal(["/table"], extents.Rescued!.Doubtful.Paths);
            _site.Replace(App, extents);
        });
    }

    [LinuxFact]
    public void A_lost_batch_costs_only_its_own_file() => LoseAndRescue(DatabaseObjects.Batch, bytes: 100_000);

    [LinuxFact]
    public void A_lost_segment_costs_only_its_own_file() => LoseAndRescue(DatabaseObjects.Segment, bytes: 5_000);

    [LinuxFact]
    public void A_bulk_object_that_no_copy_has_costs_only_its_own_file()
    {
        Put("film", 3, bytes: 700_000);
        var batches = DatabaseObjects.PrefixOf(_site.Locate(App).Database.Id) + DatabaseObjects.Batch;
        var (key, lost) = (_site.Objects(batches)[^1].Key, Head);
        Put("later", 4);
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        _site.Net.Run(5);
        _site.Await(() => _site.Store.DeleteAsync([key]));

        Assert.Contains("/film", Assert.Throws<DatabaseException>(() => _site.Compact(App)).Message);
        _site.WithTool(App, Head, rescue: RescueMode.LostChanges, use: (_, extents) =>
        {
            Assert.Equal([(lost, lost)], extents.Rescued!.Lost);
            Assert.Equal(["/film"], extents.Rescued.Doubtful.Paths);
            _site.Replace(App, extents);
        });

        Assert.Contains("/film", _site.Locate(App).Snapshot.Shared!.LostFiles);
        _site.Call(AppCalls.SetDisabled(App, false)).Open();
        Assert.Equal([1, 2, 4], new[] { "table", "photo", "later" }.Select(FirstByteOf));
    }

    [LinuxFact]
    public void An_intact_volume_has_nothing_to_rescue()
        => _site.WithTool(App, Head, (_, extents) => Assert.Null(extents.Rescued), rescue: RescueMode.LostChanges);

    [LinuxFact]
    public void A_damaged_block_whose_batch_is_lost_comes_from_the_standby()
    {
        _site.AwaitStandby(App);
        var inode = Put("upload", 4, bytes: 100_000);
        _site.Net.Run(3);
        var batches = DatabaseObjects.PrefixOf(_site.Locate(App).Database.Id) + DatabaseObjects.Batch;
        var key = _site.Objects(batches)[^1].Key;
        var primary = _site.InApp(App, _ => { });
        FaultyDisk.Flip(new FaultyDisk(VolumeSite.FileOf(primary).Folder, new(1)).PathOf(inode), 0);
        _site.Await(() => _site.Store.DeleteAsync([key]));

        Assert.Throws<DatabaseException>(() => FirstByteOf("upload"));
        Assert.Equal(2, FirstByteOf("photo"));

        _site.Until("the repair", () => !_site.Locate(App).HasDamage);
        Assert.Equal(4, FirstByteOf("upload"));
    }

    [LinuxFact]
    public void The_node_counts_the_wrong_bytes_of_its_disk()
    {
        var (inode, primary) = (Put("note", 5), _site.InApp(App, _ => { }));
        FaultyDisk.Flip(new FaultyDisk(VolumeSite.FileOf(primary).Folder, new(1)).PathOf(inode), 0);

        Assert.Equal(5, FirstByteOf("note"));

        var found = _site.World.Nodes.Select(
            node => _site.Net.Ask<AppScope>(new GetAppScope(), node.Index).Ports.Databases!.DiskFaults.Found.Count);
        Assert.Equal(_site.World.Nodes.Select(node => node == primary.Node ? 1L : 0), found);
    }

    [LinuxFact]
    public void A_restore_that_runs_out_of_room_frees_the_replaced_content_and_goes_on()
    {
        Put("upload", 4, bytes: 400_000);
        var plan = _site.Locate(App);
        _site.WithTool(App, Head, (file, _) =>
        {
            using var copy = new VolumeCopy(file);
            copy.Prepare(_site.Store, plan);
            new SetAsideContent(file.Folder).Protect();
            var refused = 0;
            file.Disk = () => (Directory.Exists($"{file.Folder}/replaced") && ++refused > 0 ? 0 : 1 << 30, 1 << 30);

            _site.Await(() => copy.RestoreAsync(_site.Store, plan, () => 1 << 30));

            Assert.Equal((plan.Database.Head.Image, true), (file.Image, refused > 0));
        });
    }

    void LoseAndRescue(string kind, int bytes)
    {
        _site.Net.Run(70);
        var intact = Head;
        Put("lost", 3, bytes);
        _site.Net.Run(70);
        var key = _site.Objects(DatabaseObjects.PrefixOf(_site.Locate(App).Database.Id) + kind)[^1].Key;
        Put("later", 4);
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        _site.Net.Run(5);
        _site.Await(() => _site.Store.DeleteAsync([key]));

        var refusal = Assert.Throws<DatabaseException>(
            () => _site.WithTool(App, Head, (_, _) => { }, hasLease: false, RescueMode.WrongChecksum));
        Assert.Contains($"position {intact} is the last intact one; `quil app volume rescue --skip-lost`",
            refusal.Message);
        _site.WithTool(App, Head, rescue: RescueMode.LostChanges, use: (_, extents) =>
        {
            Assert.Equal([(intact + 1, intact + 1)], extents.Rescued!.Lost);
            _site.Replace(App, extents);
        });

        _site.Call(AppCalls.SetDisabled(App, false)).Open();
        _site.InApp(App, tree => Assert.Null(tree.Find(["lost"])));
        Assert.Equal([1, 2, 4], new[] { "table", "photo", "later" }.Select(FirstByteOf));
        Assert.False(_site.Locate(App).HasDamage);
    }

    /// <returns>The file's inode.</returns>
    long Put(string name, byte first, int bytes = 5_000)
    {
        var (content, inode) = (new byte[bytes], 0L);
        new Random(first).NextBytes(content);
        content[0] = first;
        _site.InApp(App, tree =>
        {
            tree.ReplaceFile([name], new MemoryStream(content));
            inode = tree.Find([name])!.Id;
        });
        return inode;
    }

    int FirstByteOf(string name)
    {
        var first = 0;
        _site.InApp(App, tree => first = tree.Read(tree.Find([name])!).First().Span[0]);
        return first;
    }
}

using QuilActors.Sandbox.Volumes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class TreeMenderTests
{
    readonly StoredVolume _volume = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, Tier.Count(fast: 10, all: 40, soak: 1_000))];

    [Theory, MemberData(nameof(Seeds))]
    public void A_log_without_some_records_is_mended_into_a_file_system(int seed)
    {
        var (random, rescued) = (new Random(seed), new MemoryVolume());
        for (var step = 0; step < 200; step++)
        {
            _volume.Primary.ChangeRandomly(random);
            MoveFolder(random);
            // The attributes come last, and may be in another object.
            var (log, isLost) = (_volume.Store.Log!, random.Next(8));
            byte[] first = [.. log.Dequeue()];
            rescued.Store.Replay(isLost is 0 or 1 ? [] : first);
            var rest = _volume.Primary.TakeBatch().Records;
            rescued.Store.Replay(isLost is 1 or 2 ? [] : rest);
        }

        new TreeMender(rescued.Tree, new(rescued.Store)).Run();

        var names = rescued.Tree.Walk(rescued.Store.Root).Take(10_000).CountBy(static one => one.Inode).ToList();
        Assert.Equal(rescued.Store.Inodes.Count - 1, names.Count);
        Assert.All(names, one => Assert.Equal(one.Key.IsDirectory ? 1 : one.Key.Attributes.Links, (uint)one.Value));
        var (snapshot, restored) = (new RecordWriter(), new MemoryVolume());
        Assert.NotEmpty(VolumeSnapshot.Steps(rescued.Store, snapshot).ToList());
        restored.Store.Replay(snapshot.Written);
        Assert.Equal(rescued.Store.Settle(), restored.Store.Settle());
        for (var step = 0; step < 50; step++)
            rescued.ChangeRandomly(random);
    }

    [Fact]
    public void The_files_of_a_folder_whose_creation_is_lost_are_found()
    {
        var rescued = new MemoryVolume();
        var data = _volume.Primary.Tree.MakeFolders(["data"]);
        _volume.Primary.Files.Change(data, data.Attributes with { IsPlaceholder = false });
        rescued.Store.Replay(_volume.Primary.TakeBatch().Records);
        var album = _volume.Primary.Tree.MakeFolders(["data", "album"]);
        _volume.Primary.TakeBatch();
        _volume.Add("data/album/photo", 10);
        rescued.Store.Replay(_volume.Primary.TakeBatch().Records);
        var doubtful = new DoubtfulFiles(rescued.Store);

        new TreeMender(rescued.Tree, doubtful).Run();

        Assert.Equal([$"/data/lost+found/{album.Id}"], rescued.Tree.Name(doubtful.Find(), 10).Paths);
        Assert.NotNull(rescued.Tree.Find(["data", "lost+found", $"{album.Id}", "photo"]));
    }

    /// <summary>Never into itself, which the kernel would refuse.</summary>
    void MoveFolder(Random random)
    {
        var (tree, root) = (_volume.Primary.Tree, _volume.Store.Root);
        var folders = tree.Walk(root).Where(static one => one.Inode.IsDirectory).ToList();
        if (folders is [] || random.Next(4) > 0)
            return;
        var (parent, name, moved, _) = folders[random.Next(folders.Count)];
        var targets = folders.Select(static one => one.Inode).Append(root)
            .Except(tree.Walk(moved).Select(static one => one.Inode).Append(moved)).ToList();
        _volume.Primary.Files.Rename(parent, name, targets[random.Next(targets.Count)], name, RenameMode.NoReplace);
    }
}

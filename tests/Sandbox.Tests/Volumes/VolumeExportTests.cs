using System.Formats.Tar;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

public sealed class VolumeExportTests
{
    readonly StoredVolume _volume = new();

    [Fact]
    public void A_lost_file_takes_only_itself()
    {
        _volume.Primary.Files.Link(_volume.Store.Root, "twin", _volume.Add("lost", 100_000));
        _volume.Commit(indexes: true);
        var key = Assert.Single(_volume.Objects.Keys);
        _volume.Add("lost.lost", 5);
        _volume.Add("photo", 100_000);
        _volume.Snapshot();
        _volume.Objects.Remove(key);

        var members = Export(_volume.Restore());

        Assert.Equal(["lost.lost1", "lost.lost", "photo", "twin.lost"], members.Select(one => one.Entry.Name));
        Assert.Equal(["lost: lost", null, null, "lost: twin"],
            members.Select(one => one.Entry.ExtendedAttributes.GetValueOrDefault("comment")));
        Assert.Equal([0, 5, 100_000, 0], members.Select(one => one.Content.Length));
        Assert.Single(_volume.Fetched, key);
    }

    [Fact]
    public void Each_object_is_fetched_once_although_the_names_do_not_follow_the_order_of_writing()
    {
        for (var file = 0; file < 120; file++)
            _volume.Add($"previews/{file * 77 % 120 % 7}/{file * 77 % 120}", 400_000);
        _volume.Snapshot();
        var copy = _volume.Restore();

        RequireAllFiles(Export(copy));

        Assert.Equal(_volume.Fetched.Distinct(), _volume.Fetched);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Files_that_were_written_side_by_side_wait_on_the_disk_if_it_has_room(bool hasRoom)
    {
        Inode[] logs = [_volume.Add("first", 0), _volume.Add("second", 0)];
        for (var offset = 0; offset < 20 << 20; offset += Extent.BytesMax)
            Array.ForEach(logs, log => _volume.Primary.Files.Write(log, offset, _volume.RandomBytes(Extent.BytesMax)));
        _volume.Snapshot();
        var copy = _volume.Restore();

        RequireAllFiles(Export(copy, hasRoom));

        Assert.Equal(hasRoom, _volume.Fetched.Distinct().Count() == _volume.Fetched.Count);
        Assert.Empty(copy.Blocks);
    }

    static List<(PaxTarEntry Entry, byte[] Content)> Export(MemoryVolume copy, bool hasRoom = false)
    {
        var (tar, members) = (new MemoryStream(), new List<(PaxTarEntry, byte[])>());
        new VolumeExport(copy.Tree, "", () => hasRoom).Write(tar);
        tar.Position = 0;
        using var reader = new TarReader(tar);
        while (reader.GetNextEntry() is PaxTarEntry entry)
        {
            var content = new byte[entry.Length];
            entry.DataStream?.ReadExactly(content);
            members.Add((entry, content));
        }
        return members;
    }

    void RequireAllFiles(List<(PaxTarEntry Entry, byte[] Content)> members)
    {
        var files = _volume.Primary.Tree.WalkPaths(_volume.Store.Root).Where(static one => !one.Inode.IsDirectory);
        Assert.Equal(files.Count(), members.Count(static one => one.Entry.EntryType == TarEntryType.RegularFile));
        foreach (var (path, _, inode) in files)
        {
            using var content = new MemoryStream();
            _volume.Primary.Tree.CopyTo(inode, content);
            var exported = members.Find(one => one.Entry.Name == path).Content;
            Assert.True(content.ToArray().AsSpan().SequenceEqual(exported), path);
        }
    }
}

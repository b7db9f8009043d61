using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Blobs;

namespace QuilActors.Storage.Tests.Blobs;

public sealed class ScratchFileTests : IDisposable
{
    readonly string _root = Directory.CreateTempSubdirectory("quil-scratch-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Unreferenced_pages_are_reclaimed_before_the_file_grows_further()
    {
        var (unreferenced, page, highest) = (new List<int>(), new byte[IPageFile.SlotBytes], 0);
        var isDue = false;
        var file = new ScratchFile(_root) { Reclaim = () => isDue = true };

        for (var i = 0; i < 3 * ScratchFile.ReclaimSlotsMin; i++)
        {
            unreferenced.Add(file.TryWrite(page)!.Value);
            highest = Math.Max(highest, unreferenced[^1]);
            if (!isDue)
                continue;
            unreferenced.ForEach(file.Free);
            (unreferenced, isDue) = ([], false);
        }

        Assert.InRange(highest, 0, ScratchFile.ReclaimSlotsMin + 2);
    }

    [Fact]
    public void Pages_of_any_length_are_read_back_and_the_folder_stays_empty()
    {
        var file = new ScratchFile(_root);
        byte[][] pages = [Page(1), Page(4096), Page(4097), Page(100_000)];
        var handles = Array.ConvertAll(pages, page => file.TryWrite(page)!.Value);
        Assert.Equal(pages, handles.Zip(pages, (handle, page) => Read(file, handle, page.Length)));
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    [Fact]
    public void On_a_full_disk_it_does_not_grow_but_reuses_free_slots()
    {
        var checks = 0;
        var file = new ScratchFile(_root) { HasRoom = _ => ++checks == 1 };
        var half = Page(512 << 10);
        var first = file.TryWrite(half)!.Value;
        Assert.Null(file.TryWrite(Page(1 << 20)));
        Assert.NotNull(file.TryWrite(half));
        Assert.Null(file.TryWrite([1]));
        Assert.Equal(half, Read(file, first, half.Length));
        file.Free(first);
        Assert.NotNull(file.TryWrite(half));
    }

    [Fact]
    public void A_folder_that_cannot_be_written_refuses_pages()
        => Assert.Null(new ScratchFile(Path.Combine(_root, "missing")).TryWrite([1]));

    [Fact]
    public void A_damaged_page_is_reported_and_never_returned()
    {
        var reports = new List<string>();
        using var disk = File.OpenHandle(Path.Combine(_root, "named"), FileMode.CreateNew, FileAccess.ReadWrite);
        var file = new ScratchFile(_root) { Create = _ => disk, OnDamage = reports.Add };
        var handle = file.TryWrite([1, 2, 3])!.Value;
        RandomAccess.Write(disk, "x"u8, 1);
        Assert.Throws<IOException>(() => Read(file, handle, 3));
        Assert.Contains(_root, Assert.Single(reports), StringComparison.Ordinal);
    }

    static byte[] Read(ScratchFile file, int handle, int length)
    {
        var page = new byte[length];
        file.Read(handle, page);
        return page;
    }

    static byte[] Page(int length)
    {
        var page = new byte[length];
        new Random(length).NextBytes(page);
        return page;
    }
}

using System.Security.Cryptography;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;

namespace QuilActors.Storage.Tests.Blobs;

public sealed class BlobPacksTests : IDisposable
{
    /// <summary>Zeros behind a blob, at most.</summary>
    const int Padding = 8;

    readonly string _root = Directory.CreateTempSubdirectory("quil-packs-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task What_was_stored_is_there_after_a_crash_wherever_the_last_write_was_torn()
    {
        var blobs = new List<(Bytes32 Hash, byte[] Data, long End)>();
        using (var packs = Open(_root))
        {
            for (var i = 0; i < 20; i++)
            {
                var (hash, data) = Blob(i, 1 + i * 37);
                Assert.Null(await packs.PutAsync(hash, data));
                blobs.Add((hash, data, new FileInfo(PackIn(_root)).Length));
            }
        }
        var whole = await File.ReadAllBytesAsync(PackIn(_root));
        for (var cut = 0; cut <= whole.Length; cut += 13)
        {
            var folder = Directory.CreateDirectory(Path.Combine(_root, $"cut-{cut}")).FullName;
            // A power cut leaves the length, or a part of it, and zeros where the bytes did not come to be.
            byte[] torn = [.. whole[..cut], .. new byte[cut % 3 == 0 ? whole.Length - cut : cut % 50]];
            await File.WriteAllBytesAsync(Path.Combine(folder, Path.GetFileName(PackIn(_root))), torn);
            using var packs = Open(folder);
            foreach (var (hash, data, end) in blobs)
            {
                if (end <= cut) Assert.Equal(data, await packs.ReadAsync(hash));
                else if (end > cut + Padding) Assert.Null(await packs.ReadAsync(hash));
            }
            Assert.InRange(new FileInfo(PackIn(folder)).Length, 0, cut + Padding);
            Assert.Null(await packs.PutAsync(blobs[^1].Hash, blobs[^1].Data));
            Assert.Equal(blobs[^1].Data, await packs.ReadAsync(blobs[^1].Hash));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    [InlineData(20)]
    [Trait("wrong-bit", "Packs and segments")]
    public async Task Bytes_that_went_bad_cost_no_other_blob(int offset)
    {
        var blobs = Enumerable.Range(0, 3).Select(i => Blob(i, 1000)).ToList();
        using (var packs = Open(_root))
        {
            foreach (var (hash, data) in blobs)
                Assert.Null(await packs.PutAsync(hash, data));
        }
        var bytes = await File.ReadAllBytesAsync(PackIn(_root));
        bytes[BlobPack.RecordBytes(1000) + offset] ^= 1;
        await File.WriteAllBytesAsync(PackIn(_root), bytes);
        using var again = Open(_root);
        Assert.Equal(blobs[0].Data, await again.ReadAsync(blobs[0].Hash));
        Assert.Null(await again.ReadAsync(blobs[1].Hash));
        Assert.Equal(blobs[2].Data, await again.ReadAsync(blobs[2].Hash));
    }

    [Fact]
    public async Task Deleted_blobs_stay_deleted_and_give_their_room_back()
    {
        var blobs = Enumerable.Range(0, 1000).Select(i => Blob(i, 1000)).ToList();
        using (var packs = Open(_root))
        {
            await StoreAsync(packs, blobs);
            foreach (var (hash, _) in blobs.Where((_, i) => i % 3 > 0))
                Assert.True(packs.Delete(hash));
            Assert.False(packs.Delete(blobs[1].Hash));
        }
        using (var packs = Open(_root))
        {
            Assert.Null(packs.Find(blobs[1].Hash));
            await packs.CompactAsync();
            Assert.InRange(BytesIn(_root), 334 * 1000, 334 * 1100);
        }
        using (var packs = Open(_root))
        {
            foreach (var ((hash, data), i) in blobs.Select((blob, i) => (blob, i)))
                Assert.Equal(i % 3 > 0 ? null : data, await packs.ReadAsync(hash));
            foreach (var (hash, _) in blobs)
                packs.Delete(hash);
            await packs.CompactAsync();
            Assert.Equal(0, BytesIn(_root));
        }
    }

    [Fact]
    public async Task Blobs_are_read_stored_and_deleted_while_packs_are_given_up()
    {
        using var packs = Open(_root);
        var blobs = Enumerable.Range(0, 2000).Select(i => Blob(i, 500)).ToList();
        await StoreAsync(packs, blobs);
        for (var round = 0; round < 4; round++)
        {
            foreach (var (hash, _) in blobs.Take(1000))
                packs.Delete(hash);
            var tidying = packs.CompactAsync();
            await Parallel.ForEachAsync(blobs.Skip(1000), async (blob, _)
                => Assert.Equal(blob.Data, await packs.ReadAsync(blob.Hash)));
            await StoreAsync(packs, blobs.Take(1000));
            await tidying;
        }
        foreach (var (hash, data) in blobs)
            Assert.Equal(data, await packs.ReadAsync(hash));
    }

    [Fact]
    public async Task On_a_full_disk_nothing_is_stored_and_deleting_makes_room()
    {
        var isFull = false;
        using var packs = new BlobPacks(_root, _ => isFull ? new IOException("full") : null, TimeProvider.System);
        var blobs = Enumerable.Range(0, 1000).Select(i => Blob(i, 1000)).ToList();
        await StoreAsync(packs, blobs);
        isFull = true;
        var (hash, data) = Blob(5000, 1000);
        Assert.IsType<IOException>(await packs.PutAsync(hash, data));
        Assert.Null(packs.Find(hash));
        foreach (var blob in blobs.Take(500))
            packs.Delete(blob.Hash);
        await packs.CompactAsync();
        Assert.InRange(BytesIn(_root), 500 * 1000, 500 * 1100);
        foreach (var blob in blobs.Skip(500))
            Assert.Equal(blob.Data, await packs.ReadAsync(blob.Hash));
    }

    [TmpfsFact]
    public async Task Where_the_last_byte_is_taken_what_is_stored_stays_whole_and_deleting_all_makes_room()
    {
        Assert.True(TmpfsFactAttribute.Run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", _root));
        try
        {
            using var packs = Open(_root);
            var stored = new List<(Bytes32 Hash, byte[] Data)>();
            Exception? fault = null;
            for (var i = 0; fault is null; i++)
            {
                var blob = Blob(i, 5000);
                fault = await packs.PutAsync(blob.Hash, blob.Data);
                if (fault is null) stored.Add(blob);
                else Assert.Null(packs.Find(blob.Hash));
            }
            Assert.True(DiskFull.Is(fault));
            Assert.InRange(stored.Count, 300, 420);
            foreach (var (hash, _) in stored.Skip(stored.Count / 2))
                packs.Delete(hash);
            await packs.CompactAsync();
            foreach (var (hash, data) in stored.Take(stored.Count / 2))
                Assert.Equal(data, await packs.ReadAsync(hash));
            foreach (var (hash, _) in stored)
                packs.Delete(hash);
            await packs.CompactAsync();
            await StoreAsync(packs, stored);
        }
        finally
        {
            TmpfsFactAttribute.Run("umount", _root);
        }
    }

    [Fact]
    public async Task One_process_has_a_pack()
    {
        using var first = Open(_root);
        var (hash, data) = Blob(1, 10);
        Assert.Null(await first.PutAsync(hash, data));
        Assert.Throws<IOException>(() => Open(_root));
    }

    static BlobPacks Open(string folder) => new(folder, static _ => null, TimeProvider.System);

    static Task StoreAsync(BlobPacks packs, IEnumerable<(Bytes32 Hash, byte[] Data)> blobs)
        => Parallel.ForEachAsync(blobs, async (blob, _) => Assert.Null(await packs.PutAsync(blob.Hash, blob.Data)));

    static string PackIn(string folder) => Directory.GetFiles(folder, "*.pack").Single();

    static long BytesIn(string folder) => Directory.GetFiles(folder).Sum(file => new FileInfo(file).Length);

    static (Bytes32 Hash, byte[] Data) Blob(int seed, int length)
    {
        var data = new byte[length];
        new Random(seed).NextBytes(data);
        return (new Bytes32(SHA256.HashData(data)), data);
    }
}

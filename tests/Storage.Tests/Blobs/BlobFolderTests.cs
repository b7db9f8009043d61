using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Tests.Blobs;

public sealed class BlobFolderTests : IDisposable
{
    /// <summary>Too large for a pack.</summary>
    const int Large = BlobFolder.SmallBytesMax + 1;

    readonly string _root = Directory.CreateTempSubdirectory("quil-blobs-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Files_beyond_a_sample_are_estimated()
    {
        using var store = new BlobFolder(_root);
        foreach (var first in (string[])["00", "03", "ff"])
        {
            var folder = Directory.CreateDirectory(Path.Combine(_root, first, "00"));
            await File.WriteAllBytesAsync(Path.Combine(folder.FullName, first.PadRight(64, '0')), new byte[10]);
        }
        Assert.Equal((3, 30), await store.CountFilesAsync(sample: 4));
        Assert.Equal((128, 1280), await store.CountFilesAsync(sample: 2));
    }

    [Fact]
    public async Task A_stored_blob_is_read_back_whole_and_in_parts()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, 5000);
        await store.PutAsync(hash, data);
        Assert.True(await store.ContainsAsync(hash));
        Assert.Equal(data, await store.GetAsync(hash));
        var whole = new byte[5000];
        Assert.True(await store.GetAsync(hash, whole));
        Assert.Equal(data, whole);
        var fault = await Assert.ThrowsAsync<BlobStoreException>(
            async () => await store.GetAsync(hash, new byte[4999]));
        Assert.Equal(BlobFault.Integrity, fault.Fault);
        var part = new byte[1024];
        Assert.Equal(1024, await store.ReadAsync(hash, 1024, part));
        Assert.Equal(data[1024..2048], part);
        Assert.Equal(5000 - 4096, await store.ReadAsync(hash, 4096, part));
        Assert.Equal(data[4096..], part[..(5000 - 4096)]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(Large - 1)]
    [InlineData(Large)]
    public async Task Blobs_of_every_size_are_stored_listed_and_deleted(int length)
    {
        var (hash, data) = Blob(1, length);
        using (var store = new BlobFolder(_root))
            await store.PutAsync(hash, data);
        using var again = new BlobFolder(_root);
        await again.PutAsync(hash, data);
        Assert.True(await again.ContainsAsync(hash));
        Assert.Equal(data, await again.GetAsync(hash));
        Assert.Equal((hash, (long)length), (await again.ListAsync(hash.ToArray()[0])).Select(
            blob => (blob.Hash, blob.Length)).Single());
        await again.DeleteAsync(hash);
        Assert.False(await again.ContainsAsync(hash));
        Assert.Empty(await again.ListAsync(hash.ToArray()[0]));
    }

    /// <summary>As all blobs had before there were packs.</summary>
    [Fact]
    public async Task A_small_blob_with_a_file_of_its_own_is_used_where_it_is()
    {
        var (hash, data) = Blob(1, 100);
        var name = hash.ToString();
        Directory.CreateDirectory(Path.Combine(_root, name[..2], name[2..4]));
        await File.WriteAllBytesAsync(Path.Combine(_root, name[..2], name[2..4], name), data);
        using var store = new BlobFolder(_root);
        Assert.Equal(data, await store.GetAsync(hash));
        await store.PutAsync(hash, data);
        Assert.Single(await store.ListAsync(hash.ToArray()[0]));
        await store.DeleteAsync(hash);
        Assert.False(await store.ContainsAsync(hash));
    }

    [Fact]
    public async Task A_note_outlives_the_process_and_is_null_when_its_bytes_went_bad()
    {
        using (var store = new BlobFolder(_root))
        {
            Assert.Null(await store.NoteAsync("trees-0"));
            await store.KeepNoteAsync("trees-0", new byte[] { 1 });
            await store.KeepNoteAsync("trees-0", new byte[] { 1, 2, 3 });
        }
        using var again = new BlobFolder(_root);
        Assert.Equal([1, 2, 3], await again.NoteAsync("trees-0"));
        var file = Assert.Single(Directory.GetFiles(Path.Combine(_root, "notes")));
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^1]);
        Assert.Null(await again.NoteAsync("trees-0"));
        File.WriteAllBytes(file, []);
        Assert.Null(await again.NoteAsync("trees-0"));
    }

    [Fact]
    public async Task What_is_not_there_is_null_and_minus_one()
    {
        using var store = new BlobFolder(_root);
        var (hash, _) = Blob(1, 10);
        Assert.False(await store.ContainsAsync(hash));
        Assert.Null(await store.GetAsync(hash));
        Assert.False(await store.GetAsync(hash, new byte[10]));
        Assert.Equal(-1, await store.ReadAsync(hash, 0, new byte[1]));
        await store.DeleteAsync(hash);
    }

    [Fact]
    public async Task Bytes_of_another_hash_are_not_stored()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, 10);
        data[0] ^= 1;
        var fault = await Assert.ThrowsAsync<BlobStoreException>(async () => await store.PutAsync(hash, data));
        Assert.Equal(BlobFault.Integrity, fault.Fault);
        Assert.False(await store.ContainsAsync(hash));
    }

    /// <summary>What clients of this node have sent is read here soon, copies for others are not.</summary>
    [Fact]
    public async Task Only_files_of_own_blobs_stay_in_the_memory_of_the_machine()
    {
        var forgotten = 0;
        using var store = new BlobFolder(_root, forget: _ => forgotten++);
        var ((own, ownData), (other, otherData)) = (Blob(1, Large), Blob(2, Large));
        await store.PutOwnAsync(own, ownData);
        Assert.Equal(0, forgotten);
        await store.PutAsync(other, otherData);
        Assert.Equal(1, forgotten);
        Assert.Equal(ownData, await store.GetAsync(own));
        Assert.Equal(otherData, await store.GetAsync(other));
    }

    [Fact]
    public async Task Bytes_that_are_not_hashed_never_replace_an_intact_blob()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, Large);
        await ((IBlobStore)store).PutVerifiedAsync(hash, data);
        await ((IBlobStore)store).PutVerifiedAsync(hash, new byte[Large + 1]);
        Assert.Equal(data, await store.GetAsync(hash));
    }

    [Fact]
    [Trait("wrong-bit", "Block files")]
    public async Task A_damaged_blob_is_noticed_and_mended_by_storing_it_again()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, Large);
        await store.PutAsync(hash, data);
        var file = Directory.GetFiles(_root, hash.ToString(), SearchOption.AllDirectories).Single();
        var bad = data.ToArray();
        bad[77] ^= 1;
        await File.WriteAllBytesAsync(file, bad);
        var fault = await Assert.ThrowsAsync<BlobStoreException>(async () => await store.GetAsync(hash));
        Assert.Equal(BlobFault.Integrity, fault.Fault);
        await store.PutAsync(hash, data);
        Assert.Equal(data, await store.GetAsync(hash));
    }

    [Fact]
    public async Task The_last_blob_of_a_folder_takes_the_folder_with_it()
    {
        using var store = new BlobFolder(_root);
        var blobs = Enumerable.Range(0, 20).Select(i => Blob((byte)i, Large)).ToList();
        foreach (var (hash, data) in blobs)
            await store.PutAsync(hash, data);
        foreach (var (hash, _) in blobs.Skip(1))
            await store.DeleteAsync(hash);
        Assert.Equal(blobs[0].Data, await store.GetAsync(blobs[0].Hash));
        await store.DeleteAsync(blobs[0].Hash);
        Assert.Equal(["packs", "tmp"], Directory.GetFileSystemEntries(_root).Select(Path.GetFileName).Order());
    }

    [Fact]
    public async Task Blobs_are_stored_while_the_folders_they_go_to_are_deleted()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, Large);
        for (var i = 0; i < 200; i++)
        {
            await store.PutAsync(hash, data);
            var deletion = Task.Run(async () => await store.DeleteAsync(hash));
            await store.PutAsync(hash, data);
            await deletion;
        }
    }

    [Fact]
    public async Task Stored_blobs_are_listed_with_the_time_since_they_were_last_given()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, Large);
        await store.PutAsync(hash, data);
        var file = Directory.GetFiles(_root, hash.ToString(), SearchOption.AllDirectories).Single();
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddHours(-1));
        var first = hash.ToArray()[0];
        Assert.Empty(await store.ListAsync((byte)(first + 1)));
        var listed = Assert.Single(await store.ListAsync(first));
        Assert.Equal((hash, (long)Large), (listed.Hash, listed.Length));
        Assert.InRange(listed.Age, TimeSpan.FromMinutes(59), TimeSpan.FromHours(2));
        await store.PutAsync(hash, data);
        Assert.InRange((await store.ListAsync(first))[0].Age, TimeSpan.FromMinutes(-1), TimeSpan.FromMinutes(30));
        var space = await store.SpaceAsync();
        Assert.InRange(space.Free, 1, space.Total);
        Assert.Equal((1L, (long)Large), (space.Blobs, space.BlobBytes));
    }

    [Fact]
    public async Task A_deleted_blob_is_gone()
    {
        using var store = new BlobFolder(_root);
        var (hash, data) = Blob(1, 100);
        await store.PutAsync(hash, data);
        await store.DeleteAsync(hash);
        Assert.Null(await store.GetAsync(hash));
    }

    [Fact]
    public async Task Blobs_outlive_the_process_and_temporary_files_do_not()
    {
        var (hash, data) = Blob(1, 100);
        using (var store = new BlobFolder(_root))
            await store.PutAsync(hash, data);
        await File.WriteAllBytesAsync(Path.Combine(_root, "tmp", "left-behind.1"), data);
        using var again = new BlobFolder(_root);
        Assert.Equal(data, await again.GetAsync(hash));
        Assert.Empty(Directory.GetFiles(Path.Combine(_root, "tmp")));
    }

    [Fact]
    public async Task Many_at_once_are_all_stored()
    {
        using var store = new BlobFolder(_root);
        var blobs = Enumerable.Range(0, 64).Select(i => Blob(i % 32, 1000)).ToList();
        await Task.WhenAll(blobs.Select(blob => store.PutAsync(blob.Hash, blob.Data).AsTask()));
        foreach (var (hash, data) in blobs)
            Assert.Equal(data, await store.GetAsync(hash));
        Assert.Empty(Directory.GetFiles(Path.Combine(_root, "tmp")));
    }

    [TmpfsFact]
    public async Task A_full_disk_is_named_and_leaves_nothing_half_written()
    {
        var mount = Path.Combine(_root, "small");
        Directory.CreateDirectory(mount);
        Assert.True(TmpfsFactAttribute.Run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", mount));
        try
        {
            using var store = new BlobFolder(mount);
            var stored = new List<(Bytes32 Hash, byte[] Data)>();
            BlobStoreException? fault = null;
            for (var i = 0; i < 16 && fault is null; i++)
            {
                var (hash, data) = Blob(i, 1 << 20);
                try
                {
                    await store.PutAsync(hash, data);
                    stored.Add((hash, data));
                }
                catch (BlobStoreException e)
                {
                    fault = e;
                    Assert.False(await store.ContainsAsync(hash));
                }
            }
            Assert.Equal(BlobFault.DiskFull, fault?.Fault);
            // A quarter of so small a disk stays free.
            Assert.InRange(stored.Count, 1, 6);
            foreach (var (hash, data) in stored)
                Assert.Equal(data, await store.GetAsync(hash));
            Assert.Empty(Directory.GetFiles(Path.Combine(mount, "tmp")));

            // Also when the file system itself says so.
            using var greedy = new BlobFolder(mount, reserveBytes: -(64 << 20));
            var (late, bytes) = Blob(99, 8 << 20);
            fault = await Assert.ThrowsAsync<BlobStoreException>(async () => await greedy.PutAsync(late, bytes));
            Assert.False(await greedy.ContainsAsync(late));
            Assert.Empty(Directory.GetFiles(Path.Combine(mount, "tmp")));
            Assert.Equal(BlobFault.DiskFull, fault.Fault);
        }
        finally
        {
            TmpfsFactAttribute.Run("umount", mount);
        }
    }

    [TmpfsFact]
    public async Task A_lagging_replica_may_take_an_eighth_of_the_reserve()
    {
        const int BlobBytes = 300 << 10;
        var mount = Directory.CreateDirectory(Path.Combine(_root, "small")).FullName;
        Assert.True(TmpfsFactAttribute.Run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", mount));
        try
        {
            using var folder = new BlobFolder(mount);
            IBlobStore store = folder;
            await File.WriteAllBytesAsync(
                Path.Combine(mount, "other"), new byte[new DriveInfo(mount).AvailableFreeSpace - (8 << 20)]);
            var blobs = Enumerable.Range(0, 4).Select(seed => Blob(seed, BlobBytes)).ToList();
            await Assert.ThrowsAsync<BlobStoreException>(
                async () => await store.PutAsync(blobs[0].Hash, blobs[0].Data));

            foreach (var (hash, data) in blobs[..3])
            {
                Assert.True(await store.TryPutInReserveAsync(hash, data));
                Assert.Equal(data, await store.GetAsync(hash));
            }
            Assert.False(await store.TryPutInReserveAsync(blobs[3].Hash, blobs[3].Data));
            await store.DeleteAsync(blobs[0].Hash);
            await Assert.ThrowsAsync<BlobStoreException>(
                async () => await store.TryPutInReserveAsync(blobs[0].Hash, blobs[3].Data));
            Assert.True(await store.TryPutInReserveAsync(blobs[3].Hash, blobs[3].Data));
        }
        finally
        {
            TmpfsFactAttribute.Run("umount", mount);
        }
    }

    static (Bytes32 Hash, byte[] Data) Blob(int seed, int length)
    {
        var data = new byte[length];
        new Random(seed).NextBytes(data);
        return (new Bytes32(SHA256.HashData(data)), data);
    }
}

/// <summary>A test that mounts a small tmpfs; skipped with the reason where that is not allowed.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class TmpfsFactAttribute : FactAttribute
{
    public TmpfsFactAttribute()
    {
        var probe = Directory.CreateTempSubdirectory("quil-tmpfs-").FullName;
        if (Run("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", probe)) Run("umount", probe);
        else Skip = "mounting a small tmpfs needs root";
        Directory.Delete(probe);
    }

    public static bool Run(string command, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(command, arguments)
            {
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}

using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Storage.Tests.Blobs;

public sealed class BlobSegmentsTests : IDisposable
{
    static readonly BlobDisk Unsynced = new() { Sync = static (_, _) => { }, TryPunchHole = static (_, _, _) => true };

    readonly string _root = Directory.CreateTempSubdirectory("quil-segments-").FullName;

    string[] Segments => Directory.GetFiles(_root, "*.seg", SearchOption.AllDirectories);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_power_loss_between_any_two_syncs_keeps_acknowledged_blocks_and_shows_no_torn_one()
    {
        var blocks = Enumerable.Range(0, 4).Select(Block).ToArray();
        for (var seed = 0; seed < Tier.Count(fast: 3, all: 20, soak: 100); seed++)
        {
            foreach (var (image, acknowledged) in await RunWithPowerLossesAsync(blocks, seed))
            {
                var backup = new BlobCollector(NativeFiles.OpenUnlocked);
                Assert.Empty(acknowledged.Except(backup.Read(image).Select(static block => block.Hash)));
                Assert.Empty(backup.Damaged);
                using var store = Open(image, Unsynced);
                foreach (var (hash, _) in blocks)
                    Assert.True(await store.GetAsync(hash) is not null || !acknowledged.Contains(hash), image);
            }
            Directory.Delete(Path.Combine(_root, $"{seed}"), recursive: true);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(69)]
    public async Task A_block_is_written_from_any_place_in_memory_without_the_bytes_after_it(int start)
    {
        var (hash, data) = Block(0);
        var buffer = LentBytes.Take().Memory;
        buffer.Span.Fill(7);
        var place = buffer.Slice(start, data.Length);
        data.CopyTo(place);
        using var store = Open(_root, Unsynced);

        await store.PutAsync(hash, place);

        Assert.Equal(data, await store.GetAsync(hash));
        var file = await File.ReadAllBytesAsync(Assert.Single(Segments));
        Assert.False(file.AsSpan((int)SegmentFile.OffsetOf(0) + data.Length).ContainsAnyExcept((byte)0));
    }

    [Fact]
    public async Task Blocks_that_wait_together_share_one_file_one_thread_and_one_sync()
    {
        using SemaphoreSlim entered = new(0), released = new(0);
        var threads = new List<Thread>();
        using var store = Open(_root, Unsynced with
        {
            Sync = (_, _) =>
            {
                threads.Add(Thread.CurrentThread);
                entered.Release();
                released.Wait(Hang.Limit);
            },
        });
        var first = PutAsync(store, Block(0));
        await entered.WaitAsync(Hang.Limit);
        var others = PutAsync(store, [.. Enumerable.Range(1, 31).Select(Block)]);
        released.Release(32);
        await Task.WhenAll(first, others);

        Assert.Equal([threads[0], threads[0]], threads);
        Assert.Single(Directory.GetFiles(_root, "*", SearchOption.AllDirectories));
        Assert.Equal(32, (await store.SpaceAsync()).Blobs);
    }

    [Fact]
    public async Task A_missing_block_costs_no_exception()
    {
        using var store = Open(_root, Unsynced);
        var (hash, thrown) = (Block(0).Hash, 0);
        AppDomain.CurrentDomain.FirstChanceException += Count;
        Assert.Equal(-1, await store.ReadAsync(hash, 0, new byte[1]));
        Assert.Null(await store.GetAsync(hash));
        await store.DeleteAsync(hash);
        AppDomain.CurrentDomain.FirstChanceException -= Count;
        Assert.Equal(0, thrown);

        void Count(object? sender, FirstChanceExceptionEventArgs e)
            => Interlocked.Add(ref thrown, e.Exception.Message.Contains(_root, StringComparison.Ordinal) ? 1 : 0);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Without_segments_or_holes_a_block_gets_a_file_and_keeps_it(bool usesSegments, bool hasHoles)
    {
        using (var store = Open(_root, Unsynced with { TryPunchHole = (_, _, _) => hasHoles }, usesSegments))
            await PutAsync(store, Block(0));
        using var later = Open(_root, Unsynced);
        await PutAsync(later, Block(0));
        Assert.NotNull(await later.GetAsync(Block(0).Hash));
        Assert.Empty(Segments);
    }

    [Fact]
    [Trait("wrong-bit", "Packs and segments")]
    public async Task The_layout_is_fixed_and_a_damaged_block_is_replaced()
    {
        var (hash, data) = Block(1);
        using (var store = Open(_root, Unsynced))
        {
            await PutAsync(store, Block(0), Block(1));
            var bytes = await File.ReadAllBytesAsync(Path.Combine(_root, "segments", "00000001.seg"));
            Assert.Equal([16, 0, 16, 0], bytes[68..72]);
            Assert.Equal([.. hash.ToArray(), 1], bytes[80..113]);
            Assert.True(data.SequenceEqual(bytes.AsSpan(16_384 + 1_052_672)));
            bytes[^1] ^= 1;
            await File.WriteAllBytesAsync(Segments[0], bytes);

            var backup = new BlobCollector(NativeFiles.OpenUnlocked);
            Assert.Single(backup.Read(_root));
            Assert.Equal([hash], backup.Damaged);
            await Assert.ThrowsAsync<BlobStoreException>(async () => await store.GetAsync(hash));
            await PutAsync(store, Block(1));
            await ((IBlobStore)store).PutVerifiedAsync(hash, Block(2).Data);
        }
        using var again = Open(_root, Unsynced);
        Assert.NotNull(await again.GetAsync(hash));
        Assert.Single(await again.ListAsync(hash.ToArray()[0]), blob => blob.Hash == hash);
    }

    [Fact]
    public async Task A_group_continues_in_the_next_segment_and_the_last_block_takes_its_file_along()
    {
        var data = Block(0).Data;
        var hashes = Enumerable.Range(0, SegmentFile.Slots + 2).Select(i => JoinedHash.Of(new byte[i])).ToList();
        using (var store = Open(_root, Unsynced))
            await Task.WhenAll(hashes.Select(hash => store.PutOwnAsync(hash, data).AsTask()));
        Assert.Equal(2, Segments.Length);
        using (var store = Open(_root, Unsynced))
        {
            foreach (var hash in hashes)
            {
                Assert.Equal(16, await store.ReadAsync(hash, 1 << 20, new byte[100]));
                await store.DeleteAsync(hash);
            }
        }
        Assert.Empty(Segments);
    }

    [Fact]
    public async Task A_disk_that_cannot_sync_refuses_new_blocks_and_still_serves_the_others()
    {
        var failing = Unsynced with { Sync = static (_, _) => throw new IOException("input/output error") };
        using (var store = Open(_root, Unsynced))
            await PutAsync(store, Block(0), Block(1));
        using (var file = SegmentFile.Open(Segments[0]))
            await RandomAccess.WriteAsync(file.Handle, new byte[1], BlobHeader.Bytes);
        using var again = Open(_root, failing);

        await Assert.ThrowsAsync<BlobStoreException>(() => PutAsync(again, Block(2)));
        Assert.Null(await again.GetAsync(Block(2).Hash));
        Assert.NotNull(await again.GetAsync(Block(1).Hash));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(SegmentFile.Slots)]
    public async Task A_block_whose_entry_was_zeroed_outlasts_a_start_and_its_neighbours(int zeroedEntries)
    {
        using (var store = Open(_root, Unsynced))
            await PutAsync(store, Block(0), Block(1));
        using (var file = SegmentFile.Open(Segments[0]))
            await RandomAccess.WriteAsync(file.Handle, new byte[zeroedEntries * SegmentFile.EntryBytes], 0);

        using (var store = Open(_root, new()))
            await store.DeleteAsync(Block(1).Hash);

        using var kept = SegmentFile.Open(Assert.Single(Segments));
        Assert.Equal(Block(0).Hash, JoinedHash.Of(kept.Read(0, Block(0).Data.Length)));
    }

    [TmpfsFact]
    public async Task A_start_frees_the_holes_that_a_copy_has_filled_and_a_segment_without_entries()
    {
        Assert.True(TmpfsFactAttribute.Run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", _root));
        try
        {
            using (var store = Open(_root, new()))
            {
                await PutAsync(store, [.. Enumerable.Range(0, 5).Select(Block)]);
                foreach (var number in (int[])[0, 2, 4])
                    await store.DeleteAsync(Block(number).Hash);
            }
            await File.WriteAllBytesAsync(Segments[0], await File.ReadAllBytesAsync(Segments[0]));
            await File.WriteAllBytesAsync(Path.Combine(_root, "segments", "00000002.seg"), new byte[1 << 20]);

            using var again = Open(_root, new());
            Assert.NotNull(await again.GetAsync(Block(1).Hash));
            Assert.NotNull(await again.GetAsync(Block(3).Hash));
            Assert.Equal(13, DiskUsage.Of(_root).Free >> 20);
            Assert.Single(Segments);
        }
        finally
        {
            TmpfsFactAttribute.Run("umount", "--lazy", _root);
        }
    }

    [TmpfsFact]
    public async Task On_a_full_disk_deleting_one_block_makes_room_for_another()
    {
        Assert.True(TmpfsFactAttribute.Run("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", _root));
        try
        {
            using var store = new BlobFolder(_root, reserveBytes: -(64 << 20));
            store.UseSegments();
            await PutAsync(store, Block(0), Block(1), Block(2));
            var full = await Assert.ThrowsAsync<BlobStoreException>(() => PutAsync(store, Block(3)));
            Assert.Equal(BlobFault.DiskFull, full.Fault);
            await store.DeleteAsync(Block(1).Hash);
            await PutAsync(store, Block(3));
            foreach (var number in (int[])[0, 2, 3])
                Assert.NotNull(await store.GetAsync(Block(number).Hash));
        }
        finally
        {
            TmpfsFactAttribute.Run("umount", "--lazy", _root);
        }
    }

    async Task<List<(string Image, Bytes32[] Acknowledged)>> RunWithPowerLossesAsync(
        (Bytes32 Hash, byte[] Data)[] blocks, int seed)
    {
        var (folder, random) = (Path.Combine(_root, $"{seed}", "live"), new Random(seed));
        var (images, acknowledged) = (new List<(string, Bytes32[])>(), new ConcurrentDictionary<Bytes32, bool>());
        var disk = new PowerLossDisk(folder, new Random(~seed));
        disk.BeforeSync = () =>
        {
            var image = Directory.CreateDirectory($"{folder}-{images.Count}").FullName;
            images.Add((image, [.. acknowledged.Keys]));
            disk.CopyTo(image);
        };
        using (var store = Open(folder, disk.Calls))
        {
            for (var step = 0; step < 6; step++)
            {
                var some = random.GetItems(blocks, 1 + random.Next(2));
                if (acknowledged.TryRemove(some[0].Hash, out _))
                {
                    await store.DeleteAsync(some[0].Hash);
                    continue;
                }
                await PutAsync(store, some);
                Array.ForEach(some, block => acknowledged[block.Hash] = true);
            }
        }
        disk.BeforeSync();
        return images;
    }

    static BlobFolder Open(string folder, BlobDisk disk, bool usesSegments = true)
    {
        var store = new BlobFolder(folder, disk);
        if (usesSegments)
            store.UseSegments();
        return store;
    }

    /// <summary>Every other block is a replica's copy, which is written with direct I/O.</summary>
    static Task PutAsync(BlobFolder store, params (Bytes32 Hash, byte[] Data)[] blocks)
        => Task.WhenAll(blocks.Select(block => block.Data[0] % 2 == 0
            ? store.PutOwnAsync(block.Hash, block.Data).AsTask() : store.PutAsync(block.Hash, block.Data).AsTask()));

    static (Bytes32 Hash, byte[] Data) Block(int number)
    {
        var data = new byte[(1 << 20) + 16];
        Array.Fill(data, (byte)(number + 1));
        return (JoinedHash.Of(data), data);
    }
}

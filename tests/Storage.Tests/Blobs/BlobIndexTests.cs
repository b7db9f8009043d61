using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Indexes;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Tests.Blobs;

/// <summary>A store that keeps its indexes in memory stands for an earlier release, and for a killed process.</summary>
public sealed class BlobIndexTests : IDisposable
{
    const int Small = 1000, Full = (1 << 20) + 16;

    static readonly BlobDisk Unsynced = new() { Sync = static (_, _) => { }, TryPunchHole = static (_, _, _) => true };

    readonly string _root = Directory.CreateTempSubdirectory("quil-blob-index-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(Small, "*.pack")]
    [InlineData(Full, "*.seg")]
    public async Task A_start_does_not_read_what_is_indexed(int size, string pattern)
    {
        await ChangeAsync(size, added: [0, 1, 2]);
        var path = FileLike(pattern);
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        await AssertHasAsync(size, [0, 1, 2]);
        var modified = File.GetLastWriteTimeUtc(path);
        // A start that read the first header would drop its blob.
        Overwrite(path, 0, BlobHeader.Bytes);
        File.SetLastWriteTimeUtc(path, modified);
        using var store = Open();
        Assert.Equal(3, (await store.SpaceAsync()).Blobs);
        Assert.False(await ((IBlobStore)store).MayHaveLostBlobsAsync());
    }

    [Theory]
    [InlineData(Small)]
    [InlineData(Full)]
    public async Task Changes_that_the_index_has_missed_are_found(int size)
    {
        await ChangeAsync(size, added: [0, 1, 2]);
        await ChangeAsync(size, added: [3], deleted: [0, 1], isIndexed: false);
        await ChangeAsync(size, added: [1]);
        await AssertHasAsync(size, [1, 2, 3]);
        await AssertHasAsync(size, [1, 2, 3], isIndexed: false);
    }

    [Theory]
    [InlineData(Small, "*.pack")]
    [InlineData(Full, "*.seg")]
    public async Task A_lost_file_is_reported_and_another_file_of_its_name_is_read(int size, string pattern)
    {
        await ChangeAsync(size, added: [0, 1]);
        File.Delete(FileLike(pattern));
        await ChangeAsync(size, added: [2, 3], isIndexed: false);
        await AssertHasAsync(size, [2, 3]);
        File.Delete(FileLike(pattern));
        using var store = Open();
        Assert.True(await ((IBlobStore)store).MayHaveLostBlobsAsync());
    }

    [Theory]
    [InlineData(Small, "packs-0.db")]
    [InlineData(Full, "segments-0.db")]
    public async Task Damage_behind_the_header_of_an_index_is_repaired(int size, string name)
    {
        await ChangeAsync(size, added: [0, 1, 2]);
        File.SetLastWriteTimeUtc(FileLike("00000001.*"), DateTime.UnixEpoch);
        await AssertHasAsync(size, [0, 1, 2]);
        Overwrite(FileLike(name), 3 * 4096, 4096);
        await AssertHasAsync(size, [0, 1, 2]);
    }

    [Fact]
    public async Task Compaction_keeps_a_blob_that_the_index_lacks()
    {
        await ChangeAsync(Small, added: [0, 1]);
        var (path, indexes) = (FileLike("*.pack"), IndexesIn(Path.Combine(_root, "index")));
        var before = await File.ReadAllBytesAsync(path);
        await ChangeAsync(Small, added: [], deleted: [0, 1]);
        await File.WriteAllBytesAsync(path, before);
        using (var packs = new BlobPacks(Path.GetDirectoryName(path)!, _ => null, TimeProvider.System, null, indexes))
            await packs.CompactAsync();
        Assert.False(File.Exists(path));
        await AssertHasAsync(Small, [0, 1]);
    }

    static IndexStore IndexesIn(string folder) => new(null, new IndexFolder(folder), bufferBytes: 2048);

    static SmallBlob Blob(int number, int size) => SmallBlob.Of(Enumerable.Repeat((byte)(number + 1), size).ToArray());

    static void Overwrite(string path, long offset, int bytes)
    {
        using var file = File.OpenHandle(path, access: FileAccess.Write);
        RandomAccess.Write(file, new byte[bytes], offset);
    }

    string FileLike(string pattern) => Directory.GetFiles(_root, pattern, SearchOption.AllDirectories).Single();

    BlobFolder Open(bool isIndexed = true)
    {
        var store = new BlobFolder(
            _root, Unsynced with { OpenIndexes = folder => isIndexed ? IndexesIn(folder) : IndexStore.InMemory });
        store.UseSegments();
        return store;
    }

    async Task ChangeAsync(int size, int[] added, int[]? deleted = null, bool isIndexed = true)
    {
        using var store = Open(isIndexed);
        foreach (var (hash, data) in added.Select(number => Blob(number, size)))
            await store.PutOwnAsync(hash, data);
        foreach (var number in deleted ?? [])
            await store.DeleteAsync(Blob(number, size).Hash);
    }

    async Task AssertHasAsync(int size, int[] numbers, bool isIndexed = true)
    {
        using var store = Open(isIndexed);
        for (var number = 0; number < 4; number++)
            Assert.Equal(numbers.Contains(number), await store.GetAsync(Blob(number, size).Hash) is not null);
        Assert.Equal(numbers.Length, (await store.SpaceAsync()).Blobs);
    }
}

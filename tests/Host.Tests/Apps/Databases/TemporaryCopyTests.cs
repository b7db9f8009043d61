using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The files in which the tools keep an import or a restored database.</summary>
public sealed class TemporaryCopyTests : IDisposable
{
    const int PageBytes = 1_024, Pages = 150;

    readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("quil-test-");
    readonly DiskFaults _faults = new();
    readonly byte[] _content = new byte[PageBytes * Pages];
    readonly DatabaseCopies _copies;
    readonly CheckedFile _file;

    public TemporaryCopyTests()
    {
        _copies = new(_root.FullName, _ => 1 << 30, (_, _) => throw new NotSupportedException())
        {
            DiskFaults = _faults,
        };
        _file = _copies.Create();
        new Random(1).NextBytes(_content);
        ((byte[])[.. SqliteFormat.Magic, PageBytes >> 8, 0, 1, 1]).CopyTo(_content, 0);
    }

    [Theory]
    [InlineData(false, 200)]
    [InlineData(false, (PageBytes * Pages) - 1)]
    [InlineData(true, 70_000)]
    [Trait("wrong-bit", "Temporary copies")]
    public async Task A_wrong_bit_is_neither_exported_nor_stored(bool isRestored, int offset)
    {
        await (isRestored ? RestoreAsync(spareBytes: null) : SpoolAsync());
        DatabaseCopies.SetJournalMode(_file, isWal: false);
        using var exported = new MemoryStream();
        await _file.CopyToAsync(exported);
        Assert.Equal(_content, exported.ToArray());

        RandomAccess.Write(_file.Handle, [(byte)(_content[offset] ^ 4)], offset);
        _file.Position = 0;

        Assert.True((await Assert.ThrowsAsync<DatabaseException>(() => _file.CopyToAsync(Stream.Null))).HasWrongBytes);
        Assert.True((await Assert.ThrowsAsync<DatabaseException>(PageReader.Of(_file).ReadAsync)).HasWrongBytes);
        Assert.Equal((2, "a temporary copy"), _faults.Found);
    }

    [Fact]
    public async Task A_database_that_grows_in_small_steps_cannot_use_up_what_a_full_disk_still_offers()
    {
        var full = await Assert.ThrowsAsync<DatabaseException>(() => RestoreAsync(() => 20 * PageBytes));

        Assert.Equal((DatabaseFault.NoSpace, 20 * PageBytes), (full.Fault, RandomAccess.GetLength(_file.Handle)));
    }

    public void Dispose()
    {
        _file.Dispose();
        _root.Delete(recursive: true);
    }

    Task SpoolAsync() => _copies.SpoolAsync(_file, new MemoryStream(_content), long.MaxValue, default);

    async Task RestoreAsync(Func<long>? spareBytes)
    {
        var handle = File.OpenHandle(
            _file.Name, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        using var writer = new PageWriter(handle) { SpareBytes = spareBytes };
        for (var number = 1; number <= Pages; number++)
        {
            await writer.WriteAsync(new(PageBytes, number, 0),
                PageChunk.Encode([number], _content.AsSpan((number - 1) * PageBytes, PageBytes)));
        }
        _file.Adopt(writer.Hashes);
    }
}

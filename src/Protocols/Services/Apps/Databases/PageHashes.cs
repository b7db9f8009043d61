using System.Buffers.Binary;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The hash of each page of a file, and their XOR as a rolling checksum. A page of zeros has the hash 0, so
/// that a page which SQLite never writes needs no transfer. Pages are numbered from 1.</summary>
sealed class PageHashes
{
    ulong[] _hashes = [];

    public DatabaseImage Image { get; private set; }

    /// <summary>New pages are zeros. With another page size, all pages are new.</summary>
    public void Resize(int pageSize, int pageCount)
    {
        var checksum = Image.Checksum;
        for (var index = pageSize == Image.PageSize ? pageCount : 0; index < Image.PageCount; index++)
            (checksum, _hashes[index]) = (checksum ^ _hashes[index], 0);
        if (pageCount > _hashes.Length)
            Array.Resize(ref _hashes, pageCount + (pageCount / 4));
        Image = new(pageSize, pageCount, checksum);
    }

    /// <returns>Whether the page has changed.</returns>
    public bool Update(int number, ReadOnlySpan<byte> page)
    {
        var difference = _hashes[number - 1] ^ HashOf(number, page);
        _hashes[number - 1] ^= difference;
        Image = Image with { Checksum = Image.Checksum ^ difference };
        return difference != 0;
    }

    public bool Matches(int number, ReadOnlySpan<byte> page) => _hashes[number - 1] == HashOf(number, page);

    /// <exception cref="DatabaseException">The page is not the one that was hashed.</exception>
    public void Verify(int number, ReadOnlySpan<byte> page)
    {
        if (!Matches(number, page))
            throw DatabaseException.WrongBytes();
    }

    public PageHashes Copy() => new() { _hashes = _hashes[..Image.PageCount], Image = Image };

    static ulong HashOf(int number, ReadOnlySpan<byte> page)
    {
        Span<byte> key = stackalloc byte[SipHash.KeyBytes];
        BinaryPrimitives.WriteInt128LittleEndian(key, number);
        return page.ContainsAnyExcept((byte)0) ? SipHash.Of(key, page) : 0;
    }
}

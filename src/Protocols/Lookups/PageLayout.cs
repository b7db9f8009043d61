using System.Buffers.Binary;
using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>The public shape of a <see cref="PageTable"/>. Every client downloads a directory, which has the first hash
/// and a checksum of each page, followed by the SimplePIR hint or by all pages, whichever is shorter.</summary>
/// <param name="Id">The digest of the pages.</param>
/// <param name="Pages">The columns of the matrix.</param>
/// <param name="PageBytes">The rows of the matrix.</param>
sealed record PageLayout(Bytes32 Id, int Pages, int PageBytes)
{
    public const int EntryBytes = 2 * sizeof(ulong);

    /// <summary>Up to this width, a decoding error needs noise of 20 standard deviations.</summary>
    public const int PagesMax = 1 << 16;

    public const int TableBytesMax = 128 << 20;

    /// <summary>Up to this many pages are no longer than their hint.</summary>
    public const int WholePagesMax = SimplePir.Dimension * sizeof(uint);

    static readonly TaggedHash Seed = new("qa/oq/page-seed");

    public bool IsScanned => Pages > WholePagesMax;

    public int DirectoryBytes => Pages * EntryBytes;

    public long DownloadBytes => DirectoryBytes + (long)Math.Min(Pages, WholePagesMax) * PageBytes;

    /// <summary>The memory that the server needs.</summary>
    public long TableBytes => DownloadBytes + (IsScanned ? (long)Pages * PageBytes : 0);

    public int QueryBytes => Pages * sizeof(uint);

    public int AnswerBytes => PageBytes * sizeof(uint);

    public static PageLayout Read(ref CanonicalReader reader)
    {
        var layout = new PageLayout(reader.B32(), (int)reader.U32(), (int)reader.U32());
        if (layout is not { Pages: > 0 and <= PagesMax, PageBytes: > 0, TableBytes: <= TableBytesMax })
            reader.Fail();
        return layout;
    }

    public static void WriteEntry(Span<byte> directory, int number, ulong firstHash, ReadOnlySpan<byte> page)
    {
        var entry = directory[(number * EntryBytes)..];
        BinaryPrimitives.WriteUInt64BigEndian(entry, firstHash);
        BinaryPrimitives.WriteUInt64BigEndian(entry[sizeof(ulong)..], Manifest.DigestOf(page).Prefix);
    }

    public static bool IsIntact(ReadOnlySpan<byte> directory, int number, ReadOnlySpan<byte> page)
        => BinaryPrimitives.ReadUInt64BigEndian(directory[(number * EntryBytes + sizeof(ulong))..])
            == Manifest.DigestOf(page).Prefix;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Id);
        writer.U32((uint)Pages);
        writer.U32((uint)PageBytes);
    }

    /// <summary>The only page that can hold this hash. It reads every entry without branching, so that the time before
    /// the query does not depend on the hash.</summary>
    public int PageOf(ReadOnlySpan<byte> directory, ulong hash)
    {
        var number = Pages - 1;
        for (var i = 1; i < Pages; i++)
            number -= (int)((hash - BinaryPrimitives.ReadUInt64BigEndian(directory[(i * EntryBytes)..])) >> 63);
        return number;
    }

    public SimplePir Pir() => new(Seed.Of(Id.ToArray()).ToArray().AsSpan(0, Aes128.BlockBytes), PageBytes, Pages);
}

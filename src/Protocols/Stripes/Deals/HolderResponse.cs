using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Why a request to a holder failed. The numbers up to <see cref="DiskError"/> are sent.</summary>
enum HolderFault : byte
{
    None,
    Malformed,

    /// <summary>The holder does not serve this account.</summary>
    Unauthorized,

    /// <summary>The account was restored elsewhere, so this network may only read.</summary>
    Superseded,

    /// <summary>The deal is at another revision, or the holder has a newer header.</summary>
    Conflict,

    /// <summary>A piece is absent or damaged.</summary>
    Missing,
    Full,
    DiskError,

    /// <summary>No answer arrived. The request may still have been executed.</summary>
    Unreachable,

    /// <summary>The answer is malformed, or its signature or proof is wrong.</summary>
    WrongAnswer,
}

/// <summary>Encodes responses: a <see cref="HolderFault"/>, then a body that depends on the request. Holders send no
/// text, so nothing of theirs reaches a log.</summary>
static class HolderResponse
{
    public const int BytesMax = 4 << 20, PagePiecesMax = 16_384;

    public static byte[] Of(HolderFault fault, Action<CanonicalWriter>? body = null)
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        writer.U8((byte)fault);
        body?.Invoke(writer);
        return Scratch.Finish(output);
    }

    public static byte[] Success(Action<CanonicalWriter>? body = null) => Of(HolderFault.None, body);
}

/// <summary>The answer to <see cref="HolderRequest.Status"/>.</summary>
/// <param name="Newest">A credential of the highest account epoch that the holder has seen.</param>
/// <param name="Changes">The amendments since the sender's revision, if that is recent.</param>
/// <param name="Damaged">Listed pieces that the holder cannot read; the first ones if there are many.</param>
sealed record HolderStatus(
    HolderCredential Newest, SignedManifest? Signed, IReadOnlyList<PieceChanges> Changes, long SizeBytes,
    long FreeBytes, IReadOnlyList<Bytes32> Damaged)
{
    public const int ChangesMax = 8, DamagedMax = 16_384;

    /// <summary>A pebibyte, so that sums over holders cannot overflow.</summary>
    public const long SizeBytesMax = 1L << 50;

    public void Write(CanonicalWriter writer)
    {
        Newest.Write(writer);
        writer.Flag(Signed is not null);
        Signed?.Write(writer);
        writer.Count(Changes.Count);
        foreach (var changes in Changes)
            changes.Write(writer);
        writer.I64(SizeBytes);
        writer.I64(FreeBytes);
        Canonical.WriteHashes(writer, Damaged);
    }

    public static HolderStatus Read(ref CanonicalReader reader) => new(HolderCredential.Read(ref reader),
        reader.Flag() ? SignedManifest.Read(ref reader) : null, reader.List(ChangesMax, 8, PieceChanges.Read),
        Math.Clamp(reader.I64(), 0, SizeBytesMax), Math.Clamp(reader.I64(), 0, SizeBytesMax),
        Canonical.ReadHashes(ref reader, DamagedMax));
}

/// <summary>The answer to <see cref="HolderRequest.Unlisted"/>: what a holder claims to keep beside its list.</summary>
/// <param name="Count">The files that the list lacks, without uploads and the trash.</param>
/// <param name="Pieces">A page of those files, ordered by root.</param>
sealed record UnlistedReport(
    long Count, long Bytes, long TrashCount, long TrashBytes, TimeSpan TrashTime, IReadOnlyList<PieceEntry> Pieces)
{
    public void Write(CanonicalWriter writer)
    {
        foreach (var number in (long[])[Count, Bytes, TrashCount, TrashBytes, TrashTime.Ticks])
            writer.I64(number);
        PieceEntry.WriteList(writer, Pieces);
    }

    public static UnlistedReport Read(ref CanonicalReader reader) => new(
        Bounded(reader.I64()), Bounded(reader.I64()), Bounded(reader.I64()), Bounded(reader.I64()),
        new TimeSpan(Bounded(reader.I64())), PieceEntry.ReadList(ref reader, PieceChanges.CountMax));

    static long Bounded(long number) => Math.Clamp(number, 0, HolderStatus.SizeBytesMax);
}

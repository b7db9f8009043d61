using System.Collections;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>A piece's name and size.</summary>
readonly record struct PieceEntry(Bytes32 Root, int Length)
{
    /// <summary>The size of a full encrypted block.</summary>
    public const int BytesMax = (1 << 20) + 16;

    public uint Chunks => (uint)((Length + FrameLimits.ChunkBytesMax - 1L) / FrameLimits.ChunkBytesMax);

    public static void WriteList(CanonicalWriter writer, IReadOnlyList<PieceEntry> pieces)
    {
        writer.Count(pieces.Count);
        foreach (var (root, length) in pieces)
        {
            writer.B32(root);
            writer.U32((uint)length);
        }
    }

    public static PieceEntry[] ReadList(ref CanonicalReader reader, int countMax)
    {
        var pieces = reader.List(countMax, Bytes32.Length + 4, static (ref r) => new PieceEntry(r.B32(), (int)r.U32()));
        if (pieces.Any(static piece => piece.Length is < 1 or > BytesMax))
            reader.Fail();
        return pieces;
    }
}

/// <summary>A change of a piece list. Adding a listed piece or dropping an unlisted one does nothing, and a piece that
/// is both added and dropped stays.</summary>
sealed record PieceChanges(IReadOnlyList<PieceEntry> Added, IReadOnlyList<Bytes32> Dropped)
{
    /// <summary>The limit of each of the two lists.</summary>
    public const int CountMax = 4_096;

    public void Write(CanonicalWriter writer)
    {
        PieceEntry.WriteList(writer, Added);
        Canonical.WriteHashes(writer, Dropped);
    }

    public static PieceChanges Read(ref CanonicalReader reader)
        => new(PieceEntry.ReadList(ref reader, CountMax), Canonical.ReadHashes(ref reader, CountMax));
}

/// <summary>An immutable set of pieces, ordered by root: a binary Merkle sum trie with up to 64 pieces in a leaf. Its
/// shape depends only on its content, a change rehashes one path, and a piece takes about 45 bytes of memory. Branches
/// commit to their chunk counts, so a path can prove which piece has the nth chunk.</summary>
sealed class PieceList : IReadOnlyCollection<PieceEntry>
{
    public const int LeafPiecesMax = 64;

    static readonly TaggedHash LeafTag = new("qa/hold/leaf"), BranchTag = new("qa/hold/branch");

    readonly PieceEntry[] _pieces = [];
    readonly (PieceList Low, PieceList High)? _halves;

    PieceList(PieceEntry[] pieces)
    {
        (_pieces, Count) = (pieces, pieces.Length);
        foreach (var piece in pieces)
            (Bytes, Chunks) = (Bytes + piece.Length, Chunks + piece.Chunks);
        Root = LeafRoot(pieces);
    }

    PieceList(PieceList low, PieceList high)
    {
        _halves = (low, high);
        (Count, Bytes, Chunks) = (low.Count + high.Count, low.Bytes + high.Bytes, low.Chunks + high.Chunks);
        Root = BranchRoot(low.Root, low.Chunks, high.Root, high.Chunks);
    }

    public static PieceList Empty { get; } = new([]);

    /// <summary>Zero for the empty list.</summary>
    public Bytes32 Root { get; }

    public int Count { get; }

    public long Bytes { get; }

    public long Chunks { get; }

    public static Bytes32 LeafRoot(IReadOnlyList<PieceEntry> pieces) => pieces.Count == 0 ? default
        : LeafTag.Of(output => PieceEntry.WriteList(new CanonicalWriter(output), pieces));

    public static Bytes32 BranchRoot(Bytes32 low, long lowChunks, Bytes32 high, long highChunks)
        => BranchTag.Of(output =>
        {
            var writer = new CanonicalWriter(output);
            writer.B32(low);
            writer.I64(lowChunks);
            writer.B32(high);
            writer.I64(highChunks);
        });

    public bool Contains(Bytes32 root) => LengthOf(root) is not null;

    public int? LengthOf(Bytes32 root)
    {
        var node = this;
        for (var depth = 0; node._halves is var (low, high); depth++)
            node = root.Bit(depth) ? high : low;
        foreach (var piece in node._pieces)
        {
            if (piece.Root == root)
                return piece.Length;
        }
        return null;
    }

    /// <summary>The piece that has a chunk of the whole list, and the chunk's index in it.</summary>
    public (PieceEntry Piece, uint Chunk) Locate(long chunk)
    {
        if (_halves is var (low, high))
            return chunk < low.Chunks ? low.Locate(chunk) : high.Locate(chunk - low.Chunks);
        var index = 0;
        for (; chunk >= _pieces[index].Chunks; index++)
            chunk -= _pieces[index].Chunks;
        return (_pieces[index], (uint)chunk);
    }

    /// <summary>The proof of what <see cref="Locate"/> returns.</summary>
    public PiecePath PathTo(long chunk)
    {
        var (siblings, node) = (new Stack<PieceSibling>(), this);
        while (node._halves is var (low, high))
        {
            var isHigh = chunk >= low.Chunks;
            var other = isHigh ? low : high;
            siblings.Push(new PieceSibling(IsLow: isHigh, other.Root, other.Chunks));
            (node, chunk) = isHigh ? (high, chunk - low.Chunks) : (low, chunk);
        }
        return new PiecePath(node._pieces, [.. siblings]);
    }

    public PieceList With(PieceChanges changes)
    {
        PieceEntry[] sorted = [.. changes.Added.Concat(changes.Dropped.Select(static root => new PieceEntry(root, 0)))
            .DistinctBy(static piece => piece.Root).OrderBy(static piece => piece.Root)];
        return Merge(sorted, 0);
    }

    /// <summary>The pieces with a greater root; all for null.</summary>
    public IEnumerable<PieceEntry> After(Bytes32? root)
    {
        var (later, node) = (new Stack<PieceList>(), this);
        for (var depth = 0; root is { } key && node._halves is var (low, high); depth++)
        {
            if (!key.Bit(depth))
                later.Push(high);
            node = key.Bit(depth) ? high : low;
        }
        later.Push(node);
        while (later.TryPop(out var next))
        {
            if (next._halves is { } halves)
            {
                later.Push(halves.High);
                later.Push(halves.Low);
            }
            foreach (var piece in next._pieces)
            {
                if (root is null || piece.Root > root)
                    yield return piece;
            }
        }
    }

    public IEnumerator<PieceEntry> GetEnumerator() => After(null).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <param name="changes">Sorted; a length of zero drops the piece.</param>
    PieceList Merge(ReadOnlySpan<PieceEntry> changes, int depth)
    {
        if (changes.IsEmpty)
            return this;
        if (_halves is not var (low, high))
        {
            return Build([.. changes.ToArray().Concat(_pieces).DistinctBy(static piece => piece.Root)
                .Where(static piece => piece.Length > 0).OrderBy(static piece => piece.Root)], depth);
        }
        var middle = Middle(changes, depth);
        (low, high) = (low.Merge(changes[..middle], depth + 1), high.Merge(changes[middle..], depth + 1));
        return low.Count + high.Count > LeafPiecesMax ? new PieceList(low, high) : new PieceList([.. low, .. high]);
    }

    static PieceList Build(ReadOnlySpan<PieceEntry> sorted, int depth)
    {
        if (sorted.Length <= LeafPiecesMax)
            return new PieceList(sorted.ToArray());
        var middle = Middle(sorted, depth);
        return new PieceList(Build(sorted[..middle], depth + 1), Build(sorted[middle..], depth + 1));
    }

    static int Middle(ReadOnlySpan<PieceEntry> sorted, int depth)
    {
        var middle = 0;
        while (middle < sorted.Length && !sorted[middle].Root.Bit(depth))
            middle++;
        return middle;
    }
}

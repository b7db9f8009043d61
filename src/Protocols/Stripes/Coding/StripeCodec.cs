using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A range of bytes in one piece.</summary>
readonly record struct PieceRange(int Piece, int Offset, int Length);

/// <summary>Converts between a stripe's data, which is its blocks joined in order, and its masked pieces.</summary>
static class StripeCodec
{
    /// <summary>The n masked pieces of a stripe.</summary>
    public static byte[][] Encode(ErasureCode code, PieceMask mask, IReadOnlyList<ReadOnlyMemory<byte>> blocks)
    {
        var total = blocks.Sum(static block => (long)block.Length);
        Invariant.Require(code.IsValid && total > 0 && total <= code.StripeBytesMax, "the blocks fit into one stripe");
        var (length, position) = (code.PieceLength(total), 0);
        byte[][] pieces = [.. Enumerable.Range(0, code.N).Select(_ => new byte[length])];
        foreach (var block in blocks)
        {
            var start = position;
            foreach (var range in RangesOf(length, start, block.Length))
            {
                block.Span.Slice(position - start, range.Length).CopyTo(pieces[range.Piece].AsSpan(range.Offset));
                position += range.Length;
            }
        }
        ReedSolomon.Encode([.. pieces[..code.K]], [.. pieces[code.K..]]);
        foreach (var (index, piece) in pieces.Index())
            mask.Apply(index, 0, piece, piece);
        return pieces;
    }

    /// <summary>Computes a masked range of the wanted pieces from the same masked range of exactly k others. A wrong
    /// source gives wrong results, so the caller checks them.</summary>
    public static byte[][] Rebuild(
        PieceMask mask, IReadOnlyList<(int Index, ReadOnlyMemory<byte> Bytes)> sources, IReadOnlyList<int> wanted,
        int offset = 0)
    {
        var unmasked = new List<(int, ReadOnlyMemory<byte>)>();
        foreach (var (index, bytes) in sources)
        {
            var copy = new byte[bytes.Length];
            mask.Apply(index, offset, bytes.Span, copy);
            unmasked.Add((index, copy));
        }
        byte[][] pieces = [.. wanted.Select(_ => new byte[sources[0].Bytes.Length])];
        ReedSolomon.Reconstruct(unmasked, [.. wanted.Zip(pieces, static (index, piece) => (index, piece.AsMemory()))]);
        foreach (var (index, piece) in wanted.Zip(pieces))
            mask.Apply(index, offset, piece, piece);
        return pieces;
    }

    /// <summary>The ranges of data pieces that hold a range of the stripe's data, in order.</summary>
    public static IEnumerable<PieceRange> RangesOf(int pieceLength, int start, int length)
    {
        for (var position = start; position < start + length;)
        {
            var (piece, offset) = Math.DivRem(position, pieceLength);
            var range = new PieceRange(piece, offset, Math.Min(pieceLength - offset, start + length - position));
            position += range.Length;
            yield return range;
        }
    }

    /// <summary>A piece's name: the Merkle root over its masked chunks.</summary>
    public static Bytes32 RootOf(ReadOnlyMemory<byte> piece) => BlobTrees.Hash(piece).Root;
}

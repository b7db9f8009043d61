using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The root and chunk count of a subtree of a <see cref="PieceList"/>.</summary>
/// <param name="IsLow">Whether it is the lower half of its parent.</param>
readonly record struct PieceSibling(bool IsLow, Bytes32 Root, long Chunks);

/// <summary>A Merkle sum proof of which piece of a <see cref="PieceList"/> has its nth chunk.</summary>
/// <param name="Siblings">From the leaf upwards.</param>
sealed record PiecePath(IReadOnlyList<PieceEntry> Leaf, IReadOnlyList<PieceSibling> Siblings)
{
    const int DepthMax = 64, SiblingBytes = 1 + Bytes32.Length + 8;

    /// <summary>The piece and the chunk's index in it; null if this is not the list's path to that chunk.</summary>
    public (PieceEntry Piece, uint Chunk)? Locate(DealContent list, long chunk)
    {
        var (root, chunks) = (PieceList.LeafRoot(Leaf), Leaf.Sum(static piece => (long)piece.Chunks));
        foreach (var sibling in Siblings)
        {
            if (sibling.Chunks < 0 || sibling.Chunks > list.Chunks - chunks)
                return null;
            root = sibling.IsLow ? PieceList.BranchRoot(sibling.Root, sibling.Chunks, root, chunks)
                : PieceList.BranchRoot(root, chunks, sibling.Root, sibling.Chunks);
            chunks += sibling.Chunks;
            chunk -= sibling.IsLow ? sibling.Chunks : 0;
        }
        if (root != list.ListRoot || chunks != list.Chunks || chunk < 0)
            return null;
        foreach (var piece in Leaf)
        {
            if (chunk < piece.Chunks)
                return (piece, (uint)chunk);
            chunk -= piece.Chunks;
        }
        return null;
    }

    public void Write(CanonicalWriter writer)
    {
        PieceEntry.WriteList(writer, Leaf);
        writer.Count(Siblings.Count);
        foreach (var (isLow, root, chunks) in Siblings)
        {
            writer.Flag(isLow);
            writer.B32(root);
            writer.I64(chunks);
        }
    }

    public static PiecePath Read(ref CanonicalReader reader) => new(
        PieceEntry.ReadList(ref reader, PieceList.LeafPiecesMax),
        reader.List(DepthMax, SiblingBytes, static (ref r) => new PieceSibling(r.Flag(), r.B32(), r.I64())));
}

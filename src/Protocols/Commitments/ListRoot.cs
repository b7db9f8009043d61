using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>The root of a list: leaves paired from the left, an odd last node moves up unchanged, the empty list is 32
/// zero bytes.</summary>
static class ListRoot
{
    public static Bytes32 LeafHash(uint index, ReadOnlySpan<byte> data) => MerkleHash.ListLeaf(index, data);

    /// <summary>Splits data into chunks and returns their leaf hashes.</summary>
    /// <param name="first">The index of the first chunk.</param>
    /// <param name="data">The concatenated chunks.</param>
    /// <param name="chunkBytes">The chunk size; the last chunk may be shorter.</param>
    public static Bytes32[] LeafHashes(uint first, ReadOnlySpan<byte> data, int chunkBytes)
    {
        var hashes = new Bytes32[(data.Length + chunkBytes - 1) / chunkBytes];
        MerkleHash.ListLeaves(first, data, chunkBytes, hashes);
        return hashes;
    }

    public static Bytes32 Of(IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        var leaves = new Bytes32[items.Count];
        for (var i = 0; i < leaves.Length; i++)
            leaves[i] = LeafHash((uint)i, items[i].Span);
        return OfLeafHashes(leaves);
    }

    /// <summary>The Merkle root of hashes computed by <see cref="LeafHash"/>.</summary>
    public static Bytes32 OfLeafHashes(ReadOnlySpan<Bytes32> leaves) => MerkleCommitment.Fastest.ListRoot(leaves);
}

using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A Merkle multiproof that a prover holds a shard's index: the <see cref="AtomMap"/> trie that the entry's
/// content root commits to. The challenge selects bit paths, each leading to one leaf. The proof is the shard name and
/// the trie in pre-order, low child first: an unvisited subtree as its root, a branch as u16 bit and both children, a
/// leaf as u16 256, key and value hash. Shared nodes appear once.</summary>
sealed class IndexProof(AtomNode top, AtomDictionary words, ISchemaRules rules)
{
    const ushort LeafMark = 8 * Bytes32.Length;

    /// <summary>Builds the proof. Only the actor that hashes the map may call this.</summary>
    /// <param name="steps">At least one.</param>
    public byte[] Open(ShardName shard, Bytes32 seed, int steps)
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        writer.B32(shard.App);
        writer.U32(shard.Number);
        if (!top.Root(words, rules).IsZero)
            Write(writer, top, PathsOf(seed, steps));
        return Scratch.Finish(output);
    }

    /// <param name="baseFrame">The frame at which the entry was proposed.</param>
    public static bool Opens(ReadOnlySpan<byte> proof, ShardEntry entry, ulong baseFrame, Bytes32 seed, int steps)
    {
        var reader = new CanonicalReader(proof);
        var shard = new ShardName(reader.B32(), reader.U32());
        var root = Fold(ref reader, PathsOf(seed, steps), bitMin: 0);
        return reader.Complete && Hashes.ContentRoot(shard, root, baseFrame) == entry.ContentRoot;
    }

    /// <summary>H_qa/idx(seed || u8 i).</summary>
    static Bytes32[] PathsOf(Bytes32 seed, int steps)
        => [.. Enumerable.Range(0, steps).Select(i => ChainHashes.Index.Of([.. seed.ToArray(), (byte)i]))];

    static Bytes32[] Side(Bytes32[] ways, int bit, bool isHigh) => Array.FindAll(ways, way => way.Bit(bit) == isHigh);

    // Bit positions must increase, which limits the recursion on untrusted input to 256 levels.
    static Bytes32 Fold(ref CanonicalReader reader, Bytes32[] ways, int bitMin)
    {
        if (ways.Length == 0)
            return reader.B32();
        var bit = reader.U16();
        if (bit == LeafMark)
            return MerkleHash.MapLeaf(reader.B32(), reader.B32());
        if (bit < bitMin || bit > LeafMark)
            reader.Fail();
        return reader.Failed ? default : MerkleHash.MapNode(bit,
            Fold(ref reader, Side(ways, bit, false), bit + 1), Fold(ref reader, Side(ways, bit, true), bit + 1));
    }

    void Write(CanonicalWriter writer, AtomNode node, Bytes32[] ways)
    {
        if (ways.Length == 0)
            writer.B32(node.Root(words, rules));
        else if (node is not AtomBranch branch)
            Write(writer, LeavesOf(node), ways);
        // The Merkle trie has no branch where all atoms of one child are removed.
        else if (branch.Low.Root(words, rules).IsZero)
            Write(writer, branch.High, ways);
        else if (branch.High.Root(words, rules).IsZero)
            Write(writer, branch.Low, ways);
        else
        {
            writer.U16((ushort)branch.Bit);
            Write(writer, branch.Low, Side(ways, branch.Bit, false));
            Write(writer, branch.High, Side(ways, branch.Bit, true));
        }
    }

    /// <param name="leaves">By key.</param>
    static void Write(CanonicalWriter writer, (Bytes32 Key, Bytes32 ValueHash)[] leaves, Bytes32[] ways)
    {
        if (ways.Length == 0)
            writer.B32(MapRoot.Of(leaves));
        else if (leaves is [var (key, valueHash)])
        {
            writer.U16(LeafMark);
            writer.B32(key);
            writer.B32(valueHash);
        }
        else
        {
            var bit = Enumerable.Range(0, LeafMark).First(i => leaves[0].Key.Bit(i) != leaves[^1].Key.Bit(i));
            var middle = Array.FindIndex(leaves, leaf => leaf.Key.Bit(bit));
            writer.U16((ushort)bit);
            Write(writer, leaves[..middle], Side(ways, bit, false));
            Write(writer, leaves[middle..], Side(ways, bit, true));
        }
    }

    (Bytes32 Key, Bytes32 ValueHash)[] LeavesOf(AtomNode end)
        => [.. from leaf in end.Leaves(words, rules) where !leaf.View.IsZero select (leaf.Place, leaf.View)];
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>A Merkle inclusion proof: the siblings on the path from a leaf to the <see cref="MapRoot"/>.</summary>
/// <param name="Steps">From the leaf upwards: each branching bit and the sibling's hash.</param>
sealed record MapProof(IReadOnlyList<(ushort Bit, Bytes32 Other)> Steps)
{
    const int Bits = 8 * Bytes32.Length, StepBytes = 4 + Bytes32.Length;

    /// <summary>The root that the proof yields for this entry; null if the proof is malformed.</summary>
    public Bytes32? RootOf(Bytes32 key, Bytes32 valueHash)
    {
        var (hash, below) = (MerkleHash.MapLeaf(key, valueHash), Bits);
        foreach (var (bit, other) in Steps)
        {
            if (bit >= below)
                return null;
            below = bit;
            hash = key.Bit(bit) ? MerkleHash.MapNode(bit, other, hash) : MerkleHash.MapNode(bit, hash, other);
        }
        return hash;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Count(Steps.Count);
        foreach (var (bit, other) in Steps)
        {
            writer.U32(bit);
            writer.B32(other);
        }
    }

    public static MapProof Read(ref CanonicalReader reader)
        => new(reader.List(Bits, StepBytes, static (ref r) => ((ushort)r.Count(Bits - 1, 0), r.B32())));
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>The entry next to a range, and the subtrees beyond it.</summary>
/// <param name="Beyond">Those steps of its inclusion proof whose siblings lie on the side away from the range.</param>
sealed record MapNeighbor(Bytes32 Key, Bytes32 ValueHash, MapProof Beyond);

/// <summary>A Merkle range proof: some entries are consecutive in a <see cref="MerkleMap{T}"/>, and the first ones of
/// an interval of keys. Without entries it proves absence.</summary>
/// <param name="Lower">Null if the map has no lower key.</param>
/// <param name="Higher">Null if the map has no higher key.</param>
sealed record MapRangeProof(MapNeighbor? Lower, MapNeighbor? Higher)
{
    /// <summary>Checks one page. The entries are all of the interval only if <see cref="Rest"/> is null.</summary>
    /// <param name="entries">By ascending keys.</param>
    public bool Proves(Bytes32 root, MapKeys keys, IReadOnlyList<(Bytes32 Key, Bytes32 ValueHash)> entries)
    {
        if ((Lower is not null && Lower.Key >= keys.From) || (entries.Count == 0 && Rest(keys) is not null)
            || !entries.All(entry => keys.Contains(entry.Key)))
            return false;
        List<(Bytes32 Key, Bytes32 ValueHash)> leaves = [.. entries];
        if (Lower is not null)
            leaves.Insert(0, (Lower.Key, Lower.ValueHash));
        if (Higher is not null)
            leaves.Add((Higher.Key, Higher.ValueHash));
        return leaves.Count == 0 ? root.IsZero : RootOf(leaves) == root;
    }

    /// <summary>The interval of the next page; null after the last page.</summary>
    public MapKeys? Rest(MapKeys keys)
        => Higher is not null && Higher.Key <= keys.To ? keys with { From = Higher.Key } : null;

    public void Write(CanonicalWriter writer)
    {
        WriteNeighbor(writer, Lower);
        WriteNeighbor(writer, Higher);
    }

    public static MapRangeProof Read(ref CanonicalReader reader)
        => new(ReadNeighbor(ref reader), ReadNeighbor(ref reader));

    /// <summary>Joins the subtrees from left to right, the deepest branch first. Their order is kept, so a matching
    /// root shows that nothing lies between the leaves.</summary>
    Bytes32 RootOf(List<(Bytes32 Key, Bytes32 ValueHash)> leaves)
    {
        var open = new Stack<(ushort Bit, Bytes32 Other)>((Lower?.Beyond.Steps ?? []).Reverse());
        var hash = MerkleHash.MapLeaf(leaves[0].Key, leaves[0].ValueHash);
        for (var i = 1; i < leaves.Count; i++)
        {
            var bit = (ushort)Bytes32.CommonBits(leaves[i - 1].Key, leaves[i].Key);
            Append(bit, MerkleHash.MapLeaf(leaves[i].Key, leaves[i].ValueHash));
        }
        foreach (var (bit, other) in Higher?.Beyond.Steps ?? [])
            Append(bit, other);
        CloseBelow(-1);
        return hash;

        void Append(ushort branchBit, Bytes32 subtree)
        {
            CloseBelow(branchBit);
            open.Push((branchBit, hash));
            hash = subtree;
        }

        void CloseBelow(int branchBit)
        {
            while (open.TryPeek(out var low) && low.Bit > branchBit)
                hash = MerkleHash.MapNode(low.Bit, open.Pop().Other, hash);
        }
    }

    static void WriteNeighbor(CanonicalWriter writer, MapNeighbor? neighbor)
    {
        writer.Flag(neighbor is not null);
        if (neighbor is null)
            return;
        writer.B32(neighbor.Key);
        writer.B32(neighbor.ValueHash);
        neighbor.Beyond.Write(writer);
    }

    static MapNeighbor? ReadNeighbor(ref CanonicalReader reader)
        => reader.Flag() ? new MapNeighbor(reader.B32(), reader.B32(), MapProof.Read(ref reader)) : null;
}

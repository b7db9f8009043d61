using QuilActors.Crypto.Hashing;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>Computes SHA-256 Merkle trees with SIMD: 16 lanes with AVX-512, 8 with AVX2, or otherwise one library call
/// per node.</summary>
sealed class MerkleCommitment
{
    /// <param name="lanes">1, 8 or 16; at most <see cref="LanesMax"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The processor has no such lanes.</exception>
    public MerkleCommitment(int lanes)
    {
        if (lanes > LanesMax || lanes is not (1 or 8 or 16))
            throw new ArgumentOutOfRangeException(nameof(lanes), lanes, $"must be 1, 8 or 16, and at most {LanesMax}");
        Lanes = lanes;
    }

    /// <summary>The lanes of this processor.</summary>
    public static int LanesMax => Sha256Pairs.Lanes;

    /// <summary>With all lanes of this processor.</summary>
    public static MerkleCommitment Fastest { get; } = new(LanesMax);

    public int Lanes { get; }

    /// <summary>The root over leaf hashes that include their indices.</summary>
    public Bytes32 ListRoot(ReadOnlySpan<Bytes32> leafHashes)
    {
        if (leafHashes.IsEmpty)
            return Bytes32.Zero;
        // Every stored block has seventeen short lists.
        var level = leafHashes.Length <= PrunedTree.RunLeaves
            ? stackalloc Bytes32[leafHashes.Length] : new Bytes32[leafHashes.Length];
        leafHashes.CopyTo(level);
        for (var count = level.Length; count > 1; count = (count + 1) / 2)
            FoldOneLevel(level[..count], level);
        return level[0];
    }

    /// <exception cref="ArgumentException">A key occurs twice.</exception>
    public Bytes32 MapRoot(IEnumerable<(Bytes32 Key, Bytes32 ValueHash)> pairs)
    {
        var sorted = pairs.ToArray();
        Array.Sort(sorted, (a, b) => a.Key.CompareTo(b.Key));
        for (var i = 1; i < sorted.Length; i++)
        {
            if (sorted[i].Key == sorted[i - 1].Key)
                throw new ArgumentException($"the key {sorted[i].Key} occurs twice", nameof(pairs));
        }
        return SortedMapRoot(sorted);
    }

    /// <param name="sorted">By key, without duplicates.</param>
    internal Bytes32 SortedMapRoot(ReadOnlySpan<(Bytes32 Key, Bytes32 ValueHash)> sorted)
    {
        if (sorted.Length == 0)
            return Bytes32.Zero;
        var (splits, hashes) = (new int[sorted.Length], new Bytes32[2 * sorted.Length]);
        for (var i = 0; i < sorted.Length; i++)
        {
            (hashes[2 * i], hashes[2 * i + 1]) = sorted[i];
            splits[i] = i + 1 < sorted.Length ? FirstDifferingBit(sorted[i].Key, sorted[i + 1].Key) : -1;
        }
        MerkleHash.MapLeaves(hashes, hashes, Lanes);
        return FoldTrie(hashes.AsSpan(0, sorted.Length), splits, scratch: hashes.AsSpan(sorted.Length));
    }

    /// <exception cref="ArgumentException">Indices empty, unsorted, repeated or out of range.</exception>
    public MultiProof Prove(ReadOnlySpan<Bytes32> leafHashes, IReadOnlyList<uint> indices)
    {
        MultiProof.RequireValid(indices, (uint)leafHashes.Length);
        return new MultiProof((uint)leafHashes.Length, [.. indices], Siblings(leafHashes, [.. indices]));
    }

    /// <summary>The siblings that a verifier needs in the lowest <paramref name="levels"/> levels, bottom-up and left
    /// to right.</summary>
    internal List<Bytes32> Siblings(ReadOnlySpan<Bytes32> leafHashes, List<uint> known, int levels = 32)
    {
        var siblings = new List<Bytes32>();
        var level = leafHashes.ToArray();
        for (var count = level.Length; count > 1 && levels > 0; count = (count + 1) / 2, levels--)
        {
            AddSiblings(level.AsSpan(0, count), known, siblings);
            FoldOneLevel(level.AsSpan(0, count), level);
            known = [.. known.Select(i => i / 2).Distinct()];
        }
        return siblings;
    }

    /// <summary>Index from the top of the first bit in which two keys differ; -1 for equal ones.</summary>
    internal static int FirstDifferingBit(Bytes32 left, Bytes32 right)
    {
        Span<byte> a = stackalloc byte[Bytes32.Length], b = stackalloc byte[Bytes32.Length];
        left.CopyTo(a);
        right.CopyTo(b);
        var index = a.CommonPrefixLength(b);
        return index == Bytes32.Length
            ? -1
            : 8 * index + System.Numerics.BitOperations.LeadingZeroCount((uint)(a[index] ^ b[index])) - 24;
    }

    /// <summary>Writes the parents of a level to the start of <paramref name="parents"/>, which may be the same memory.
    /// An odd last node moves up unchanged.</summary>
    void FoldOneLevel(ReadOnlySpan<Bytes32> level, Span<Bytes32> parents)
    {
        var odd = level.Length % 2 != 0;
        var last = odd ? level[^1] : default;
        MerkleHash.ListNodes(level[..(level.Length - (odd ? 1 : 0))], parents, Lanes);
        if (odd)
            parents[level.Length / 2] = last;
    }

    /// <summary>Replaces all siblings by their parents until the root is left. Two nodes are siblings if their keys
    /// differ in a later bit than either does from its other neighbour.</summary>
    /// <param name="splits">The first bit in which each node differs from the next; -1 for the last.</param>
    Bytes32 FoldTrie(Span<Bytes32> nodes, int[] splits, Span<Bytes32> scratch)
    {
        var (bits, places) = (new ushort[nodes.Length / 2], new int[nodes.Length / 2]);
        while (nodes.Length > 1)
        {
            var (kept, parents, before) = (0, 0, -1);
            for (var i = 0; i < nodes.Length; i++, kept++)
            {
                if (splits[i] > before && splits[i] > splits[i + 1])
                {
                    nodes.Slice(i, 2).CopyTo(scratch[(2 * parents)..]);
                    (bits[parents], places[parents]) = ((ushort)splits[i], kept);
                    parents++;
                    i++;
                }
                nodes[kept] = nodes[i];
                before = splits[kept] = splits[i];
            }
            Invariant.Require(parents > 0, "the keys of a trie are sorted and distinct");
            MerkleHash.MapNodes(bits.AsSpan(0, parents), scratch[..(2 * parents)], scratch, Lanes);
            for (var i = 0; i < parents; i++)
                nodes[places[i]] = scratch[i];
            nodes = nodes[..kept];
        }
        return nodes[0];
    }

    static void AddSiblings(ReadOnlySpan<Bytes32> level, List<uint> known, List<Bytes32> siblings)
    {
        for (var i = 0; i < known.Count; i++)
        {
            var sibling = known[i] ^ 1;
            if (sibling >= level.Length)
                continue;
            if ((i + 1 < known.Count && known[i + 1] == sibling) || (i > 0 && known[i - 1] == sibling))
                continue;
            siblings.Add(level[(int)sibling]);
        }
    }
}

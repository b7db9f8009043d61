using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>A Merkle tree without its lowest levels: it stores one hash per run of 64 leaves (the last run may be
/// shorter). Building a proof rehashes the leaves of the runs that it touches.</summary>
sealed class PrunedTree
{
    public const int RunLeaves = 1 << RunLevels;
    const int RunLevels = 6;

    // Null if there is only one run.
    readonly Bytes32[]? _runs;
    readonly Bytes32 _root;

    /// <param name="leafCount">Leaves of the whole list.</param>
    /// <param name="runs">Of each run the root over its leaf hashes, by <see cref="ListRoot.OfLeafHashes"/>.</param>
    public PrunedTree(uint leafCount, Bytes32[] runs)
    {
        Invariant.Require(runs.Length == RunsOf(leafCount), "there is a hash for every run");
        LeafCount = leafCount;
        _runs = runs.Length == 1 ? null : runs;
        _root = ListRoot.OfLeafHashes(runs);
    }

    PrunedTree(uint leafCount, Bytes32 root) => (LeafCount, _root) = (leafCount, root);

    public uint LeafCount { get; }

    /// <summary>The list's root.</summary>
    public Bytes32 Root => _root;

    public ReadOnlySpan<Bytes32> Runs => _runs ?? new ReadOnlySpan<Bytes32>(in _root);

    /// <summary>The tree over a list that is a single run at most.</summary>
    public static PrunedTree OfRun(uint leafCount, Bytes32 root) => new(leafCount, root);

    /// <summary>Whether these are the leaf hashes of a run.</summary>
    public bool Holds(uint run, ReadOnlySpan<Bytes32> leafHashes)
        => ListRoot.OfLeafHashes(leafHashes) == Runs[(int)run];

    public static int RunsOf(uint leafCount) => (int)((leafCount + (long)RunLeaves - 1) / RunLeaves);

    /// <summary>The same proof as <see cref="MultiProof.Create"/> makes from all leaf hashes.</summary>
    /// <param name="indices">In ascending order.</param>
    /// <param name="touched">By number of the run: the leaf hashes of every run that has one of the indices.</param>
    /// <exception cref="ArgumentException">Indices empty, unsorted, repeated or out of range.</exception>
    public MultiProof Prove(IReadOnlyList<uint> indices, IReadOnlyDictionary<uint, Bytes32[]> touched)
    {
        MultiProof.RequireValid(indices, LeafCount);
        uint[] runs = [.. indices.Select(static index => index / RunLeaves).Distinct()];
        // Concatenated, the touched runs form a list with the same siblings up to the run roots, because only the final
        // run may be short and it comes last here too.
        Bytes32[] leaves = [.. runs.SelectMany(run => touched[run])];
        var places = indices.Select(index
            => (uint)Array.BinarySearch(runs, index / RunLeaves) * RunLeaves + index % RunLeaves);
        var tree = MerkleCommitment.Fastest;
        return new MultiProof(LeafCount, [.. indices],
            [.. tree.Siblings(leaves, [.. places], RunLevels), .. tree.Siblings(Runs, [.. runs])]);
    }
}

using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Finds the snapshot (<see cref="ChainStart"/>) on which a majority of the other members agree. Fewer than
/// half of the members are assumed to lie, so that majority includes an honest one.</summary>
/// <param name="others">The members except this node; a validator appears once for each seat.</param>
sealed class StartPoll(IReadOnlyCollection<PeerId> others)
{
    readonly SortedDictionary<PeerId, (ulong Number, Bytes32 Digest)> _given = [];

    /// <summary>How many members must offer the same snapshot.</summary>
    public int Needed => Math.Max(others.Count / 2, Seats / 3) + 1;

    /// <summary>All seats once consensus is open. A third of them may lie, however many this node has.</summary>
    internal int Seats { get; init; }

    /// <summary>The largest number of members that currently agree.</summary>
    public int Alike => _given.GroupBy(pair => pair.Value, pair => pair.Key).Select(WeightOf).DefaultIfEmpty().Max();

    /// <summary>Records a member's offer. Non-members are ignored.</summary>
    /// <param name="number">The snapshot's frame number.</param>
    /// <param name="digest">The digest of its bytes.</param>
    public void On(PeerId from, ulong number, Bytes32 digest)
    {
        if (others.Contains(from))
            _given[from] = (number, digest);
    }

    /// <summary>Drops the offer of a peer that is no longer available.</summary>
    public void OnGone(PeerId peer) => _given.Remove(peer);

    /// <summary>The newest snapshot with enough offers, and who offers it; null if there is none.</summary>
    public (Bytes32 Digest, IReadOnlyList<PeerId> Givers)? Agreed
        => _given.GroupBy(pair => pair.Value, pair => pair.Key).Where(group => WeightOf(group) >= Needed)
            .OrderByDescending(group => group.Key.Number)
            .Select(group => ((Bytes32, IReadOnlyList<PeerId>)?)(group.Key.Digest, [.. group])).FirstOrDefault();

    int WeightOf(IEnumerable<PeerId> peers) => others.Count(peers.Contains);
}

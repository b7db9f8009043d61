using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Finds the snapshot (<see cref="ChainStart"/>) on which a majority of the other members agree. Fewer than
/// half of the members are assumed to lie, so that majority includes an honest one.</summary>
/// <param name="others">The members except this node.</param>
public sealed class StartPoll(IReadOnlyCollection<PeerId> others)
{
    readonly SortedDictionary<PeerId, (ulong Number, Bytes32 Digest)> _given = [];

    /// <summary>How many members must offer the same snapshot.</summary>
    public int Needed => others.Count / 2 + 1;

    /// <summary>The largest number of members that currently agree.</summary>
    public int Alike => _given.Values.GroupBy(given => given).Select(group => group.Count()).DefaultIfEmpty().Max();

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
        => _given.GroupBy(pair => pair.Value, pair => pair.Key).Where(group => group.Count() >= Needed)
            .OrderByDescending(group => group.Key.Number)
            .Select(group => ((Bytes32, IReadOnlyList<PeerId>)?)(group.Key.Digest, [.. group])).FirstOrDefault();
}

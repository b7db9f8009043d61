using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The members that hold a replica of every shard.</summary>
/// <param name="own">The key of this node.</param>
/// <param name="known">The members, which need not include this node, and the guests.</param>
sealed class ReplicaRing(Bytes32 own, SetMembers known)
{
    readonly Dictionary<PeerId, Bytes32> _others = known.PublicKeys.Concat(known.Guests)
        .Where(member => member != own).Distinct().ToDictionary(member => PeerId.FromEd25519(member.ToArray()));

    public SetMembers Known => known;

    public IReadOnlyList<Bytes32> Members => known.PublicKeys;

    public IReadOnlyList<Bytes32> Others { get; } = [.. known.PublicKeys.Where(member => member != own)];

    /// <summary>The other members and the guests, who may hold batches that no member has.</summary>
    public IReadOnlyList<Bytes32> Sources { get; } = [.. known.PublicKeys.Union(known.Guests).Except([own])];

    public ulong View { get; } = QuorumView.Of(known.PublicKeys);

    /// <summary>Whether this node is neither a member nor a guest.</summary>
    public bool IsStranger { get; } = !known.PublicKeys.Contains(own) && !known.Guests.Contains(own);

    /// <summary>The key of another member or guest; null for any other peer.</summary>
    public Bytes32? MemberOf(PeerId peer)
        => _others.TryGetValue(peer, out var member) ? member : null;
}

using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Discovery;

/// <summary>A peer and its advertised addresses, which are untrusted until a dial succeeds.</summary>
sealed record KadPeer(PeerId Id, IReadOnlyList<Multiaddr> Addresses)
{
    /// <summary>Keeps only the addresses that may be exchanged with a peer in this scope.</summary>
    public KadPeer For(Reach partner) => this with { Addresses = [.. Addresses.Where(one => one.IsFor(partner))] };
}

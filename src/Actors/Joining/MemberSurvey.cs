using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Joining;

/// <summary>The members, their names and their connections, as this node sees them now.</summary>
sealed record MemberSurvey(MembershipStatus Standing, PeerList Peers, IReadOnlyDictionary<string, Bytes32> Names)
{
    /// <summary>This node, and then the peers that answer.</summary>
    public Bytes32[] Reachable => [.. Peers.Items.Where(static peer => peer.Silence is null)
        .Select(static peer => peer.Id).Prepend(Peers.Self).Select(static id => id.Ed25519Key()).OfType<Bytes32>()];

    /// <exception cref="Refusal">The node is starting.</exception>
    public static async Task<MemberSurvey> TakeAsync(NodePorts ports, NodeActors actors)
    {
        var names = ports.SharedFiles!.ReadNames();
        var peers = await actors.Net.TryAsk(new GetPeers(), Deadlines.Replica);
        var members = await actors.Consensus.TryAsk(GetMembers.Instance, Deadlines.Replica);
        return (members, peers) is (MembershipStatus { Members.Count: > 0 } standing, PeerList list)
            ? new(standing, list, names)
            : throw new Refusal(Refusal.Unavailable, "the node is starting or busy; try again in a few seconds");
    }

    /// <summary>Where other machines can dial a member; empty unless it is this node or a peer.</summary>
    public static Multiaddr[] AddressesOf(Bytes32 member, PeerList peers, NodePorts ports)
    {
        if (member == ports.Identity.PublicKey)
            return AddressList.Best(peers.Advertised.Select(static address => address.WithPeer(null)));
        return peers.Items.FirstOrDefault(one => one.Id.Ed25519Key() == member) is { } peer
            && SignedPeerRecord.TryOpen(peer.SignedRecord.Span, out var record, ports.Signatures)
            ? AddressList.Best(record.Addresses) : [];
    }

    public static Refusal Conflict(string cause, string remedy) => new(JoinCalls.Conflict, $"{cause}; {remedy}");

    /// <summary>As arguments of a command.</summary>
    public string NamesOf(params IEnumerable<Bytes32> keys) => string.Join(' ', keys.Select(key
        => Names.FirstOrDefault(one => one.Value == key).Key ?? NodeIdentity.AddressOf(key).ToShortString()));

    /// <exception cref="Refusal">This node cannot decide for the network who is a member.</exception>
    public void RequireAuthority()
    {
        if (Standing.State != MemberState.Active)
            throw Conflict("this node is not an active member", "run the command on one that is");
        if (Standing.IsMarketOpen)
        {
            throw Conflict("on an open market, each operator decides who is a member",
                "use `quil shard admit` and `quil shard recover`, as in docs/operations/members.md");
        }
        // Below this level, the chain takes no changes of keys.
        if (Standing.Level < ChainLevel.Safety)
        {
            throw Conflict("the network's upgrade is not finished",
                "run `quil upgrade finish`, or for a lost member see docs/operations/recovery.md");
        }
    }
}

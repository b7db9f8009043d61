using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>Connects a node to the validators at their addresses on the chain, and reserves room for them.</summary>
static class SeatDialer
{
    /// <summary>How many validators a node chooses itself, with and without a seat. Inbound connections do not count,
    /// so that nobody can surround it.</summary>
    const int SeatedDials = 12, FollowerDials = 4;

    const int DialsPerRound = 16;

    /// <param name="known">Further addresses, for a node whose own state is outdated.</param>
    /// <param name="wantsAll">A snapshot needs the word of most seats.</param>
    public static void Connect(
        IActorRef net, IRandomSource random, MembershipStatus standing, PeerList peers, OfferAddresses rule,
        IReadOnlyList<Multiaddr> known, bool wantsAll = false)
    {
        Validator[] needed = [.. standing.Validators.Needed];
        var addresses = SeatList.AddressesOf(needed, rule.Accepts).Union(known)
            .ToLookup(static address => address.Peer!.Value);
        var voters = standing.Validators.Committee.Keys.Concat(needed.Select(static one => one.Key))
            .Select(PeerOf).ToHashSet();
        net.Tell(new ReserveFor(
            [.. voters, .. standing.CurrentKeys.Select(PeerOf), .. addresses.Select(static peer => peer.Key)]),
            ActorRefs.NoSender);

        var wanted = wantsAll ? DialsPerRound : (voters.Contains(peers.Self) ? SeatedDials : FollowerDials)
            - peers.Items.Count(
                peer => peer is { Direction: PeerDirection.Outbound, Silence: null } && voters.Contains(peer.Id));
        var missing = addresses.ExceptBy([peers.Self, .. peers.Items.Select(static peer => peer.Id)], one => one.Key);
        foreach (var peer in missing.OrderBy(_ => random.Next()).Take(wanted))
            net.Tell(new DialOnce([.. peer], PeerSource.Exchange), ActorRefs.NoSender);
    }

    static PeerId PeerOf(Bytes32 key) => PeerId.FromEd25519(key.ToArray());
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>The seats of a market at a final frame, and the records of some validators.</summary>
sealed record SeatList(MarketHead Head, Opening Opening, Committee Committee, IReadOnlyList<Validator> Validators)
{
    public IEnumerable<Bytes32> Owners
        => Committee.Seats.Where(static seat => !seat.IsFounder).Select(static seat => seat.Owner).Distinct();

    /// <summary>The addresses of the seats, as many as a file has room for.</summary>
    /// <param name="known">Has those of the founders, which are not on the chain.</param>
    public IReadOnlyList<Multiaddr> Nodes(IEnumerable<Multiaddr> known, Func<Multiaddr, bool> accepts) => [.. known
        .Where(node => Committee.Seats.Any(seat => seat.IsFounder && seat.Key == node.Peer?.Ed25519Key()))
        .Take(TrustedCheckpoint.NodesMax / 2)
        .Concat(AddressesOf(Validators.Where(static one => one.Seats > 0), accepts)).Take(TrustedCheckpoint.NodesMax)];

    /// <summary>The acceptable addresses of these validators, each with its peer id. First addresses come first, and
    /// then those with more seats, so that any prefix reaches as many seats as it can.</summary>
    public static IEnumerable<Multiaddr> AddressesOf(IEnumerable<Validator> validators, Func<Multiaddr, bool> accepts)
        => validators.OrderByDescending(static validator => validator.Seats).SelectMany(validator => validator.Addresses
                .Select(static text => Multiaddr.TryParse(text, out var address) ? address : null).OfType<Multiaddr>()
                .Where(accepts).Select(address => address.WithPeer(PeerId.FromEd25519(validator.Key.ToArray())))
                .Index())
            .OrderBy(static address => address.Index).Select(static address => address.Item);
}

using System.Net;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Stripes;

/// <summary>Decides which addresses of a stranger's offer an account dials.</summary>
/// <param name="Scope">Addresses that are more local than the market's own nodes are ignored.</param>
/// <param name="SeparatesSubnets">Use at most one holder in each /24 or /48, and so behind each relay.</param>
sealed record OfferAddresses(Reach Scope, bool SeparatesSubnets)
{
    public static OfferAddresses Of(MarketFile file)
    {
        var scope = file.Nodes.Select(static node => node.Reach).Where(static reach => reach > Reach.Nowhere)
            .Append(Reach.Everywhere).Min();
        return new OfferAddresses(scope, scope == Reach.Everywhere && file.Genesis.Profile.Secure);
    }

    /// <summary>The subnets that these holders occupy. Every address counts, since any may be dialled.</summary>
    public HashSet<string> SubnetsOf(IEnumerable<HolderRecord> holders)
        => SeparatesSubnets ? [.. holders.SelectMany(static holder => Parse(holder.Addresses)).Select(SubnetOf)] : [];

    /// <summary>A public market excludes DNS names, which can resolve to a private address or to any subnet.</summary>
    public bool Accepts(Multiaddr address)
        => address.IsFor(Scope) && (Scope < Reach.Everywhere || address.Kind is HostKind.Ip4 or HostKind.Ip6);

    /// <summary>The offer's holder with its acceptable addresses, which may be none.</summary>
    public HolderRecord RecordOf(StorageOffer offer, IReadOnlySet<string> takenSubnets)
    {
        var peer = PeerId.FromEd25519(offer.Holder.ToArray());
        return HolderRecord.Rented(offer.Holder, [.. Parse(offer.Addresses)
            .Where(address => Accepts(address) && !takenSubnets.Contains(SubnetOf(address)))
            .Select(address => address.WithPeer(peer).ToString())]);
    }

    static IEnumerable<Multiaddr> Parse(IEnumerable<string> texts)
        => texts.Select(static text => Multiaddr.TryParse(text, out var address) ? address : null).OfType<Multiaddr>();

    static string SubnetOf(Multiaddr address)
        => IPAddress.TryParse(address.Host, out var ip) && IpReach.Plain(ip).GetAddressBytes() is var bytes
            ? Convert.ToHexString(bytes, 0, bytes.Length == 4 ? 3 : 6)
            : address.Host;
}

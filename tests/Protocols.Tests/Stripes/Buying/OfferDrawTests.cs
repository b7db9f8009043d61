using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class OfferDrawTests
{
    readonly Random _random = new(1);

    [Theory]
    [InlineData(40, 200, 0.006)]
    [InlineData(4, 1_500, 0.015)]
    public void A_tenth_of_the_bonds_in_a_thousand_keys_gets_a_tenth(int replaced, int rounds, double error)
    {
        StorageOffer[] offers = [.. Enumerable.Range(0, 1_050).Select(at => Offer(at < 50 ? 180u : 1u))];
        var (held, small) = (Array.Empty<StorageOffer>(), 0);
        for (var round = 0; round < rounds; round++)
        {
            _random.Shuffle(held);
            var kept = held.Skip(replaced).ToList();
            var keys = kept.Select(offer => offer.Holder).ToHashSet();
            held = [.. kept, .. OfferDraw.Draw(offers, keys, 40 - kept.Count, Bytes)];
            Assert.Equal(40, held.Distinct().Count());
            small += held.Count(offer => offer.Bond == 1);
        }
        Assert.InRange(small / (40.0 * rounds), 0.1 - error, 0.1 + error);
    }

    [Fact]
    public void The_excess_of_a_certain_offer_goes_to_the_others()
    {
        Assert.Equal([1, 1, 0.25, 0.75], OfferDraw.Inclusion([1_000, 10, 1, 3], 3));
        Assert.Equal(2, OfferDraw.Draw([Offer(1), Offer(1_000)], new HashSet<Bytes32>(), 5, Bytes).Length);
        Assert.Empty(OfferDraw.Draw([], new HashSet<Bytes32>(), 5, Bytes));
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(ulong.MaxValue)]
    public void Many_small_offers_do_not_move_the_price_limit(ulong price) => Assert.Equal(6UL,
        OfferDraw.PriceMax([Offer(100), .. Enumerable.Range(0, 99).Select(_ => Offer(1) with { Price = price })]));

    [Theory]
    [InlineData("/ip4/198.51.100.7/tcp/1", true)]
    [InlineData("/ip4/192.0.2.200/tcp/1", false)]
    [InlineData("/ip6/::ffff:192.0.2.9/tcp/1", false)]
    [InlineData("/ip4/10.0.0.1/tcp/1", false)]
    [InlineData("/ip6/::ffff:127.0.0.1/tcp/1", false)]
    [InlineData("/dns4/holder.example/tcp/1", false)]
    [InlineData("/ip4/198.51.100.7/tcp/0", false)]
    [InlineData("nonsense", false)]
    public void A_public_market_allows_public_addresses_in_free_subnets(string address, bool isAllowed)
    {
        var rule = new OfferAddresses(Reach.Everywhere, SeparatesSubnets: true);
        var taken = rule.SubnetsOf([HolderRecord.Rented(default, ["/ip4/192.0.2.1/tcp/1"])]);
        Assert.Equal(isAllowed, rule.RecordOf(Offer(1) with { Addresses = [address] }, taken).Addresses.Count == 1);
    }

    [Fact]
    public void Mutated_addresses_are_dropped_or_name_the_offers_holder()
    {
        var (rule, offer) = (new OfferAddresses(Reach.Everywhere, true), Offer(1));
        for (var i = 0; i < 5_000; i++)
        {
            var text = $"/ip6/2001:db8::1/tcp/80/p2p/{PeerId.FromEd25519(Bytes(32))}".ToCharArray();
            text[_random.Next(text.Length)] = (char)_random.Next('!', '~');
            Assert.All(rule.RecordOf(offer with { Addresses = [new string(text)] }, new HashSet<string>()).Addresses,
                address => Assert.Equal(offer.Holder, RestoreRequest.HolderAt(address)!.Key));
        }
    }

    StorageOffer Offer(uint bond) => new(new Bytes32(Bytes(32)), [], 1, 3, bond);

    byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}

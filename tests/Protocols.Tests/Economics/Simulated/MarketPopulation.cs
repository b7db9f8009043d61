using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Builds the state of a running market directly, in which all deals have the same content and price.
/// </summary>
sealed class MarketPopulation(MarketTerms terms, DealContent content)
{
    public const ulong BondPerTiB = 100 * Emission.UnitsPerQuil, Price = 3 * Emission.UnitsPerQuil;

    readonly Dictionary<Bytes32, byte[]> _seeds = [];
    readonly Dictionary<Bytes32, Escrow> _escrows = [];
    readonly List<StorageOffer> _offers = [];
    readonly List<ChainDeal> _deals = [];

    public MarketTerms Terms => terms;

    public byte[] SeedOf(Bytes32 key) => _seeds[key];

    public Bytes32 NewKey()
    {
        var seed = SHA256.HashData(BitConverter.GetBytes(_seeds.Count));
        var key = new Bytes32(Ed25519.PublicKeyFromSeed(seed));
        _seeds[key] = seed;
        return key;
    }

    public Bytes32 AddAccount()
    {
        var key = NewKey();
        _escrows[key] = new Escrow(ChainHashes.AddressOf(key)) { Funded = 10_000 * Emission.UnitsPerQuil };
        return key;
    }

    /// <param name="dealsMax">How many deals its bond covers.</param>
    public Bytes32 AddHolder(int dealsMax)
    {
        var (key, bytes) = (NewKey(), terms.Billed(content.Bytes) * (ulong)dealsMax);
        var bond = terms.OfferBond(bytes, BondPerTiB);
        _offers.Add(new StorageOffer(key, ["/ip4/203.0.113.100/tcp/8336"], bytes, Price, bond));
        _escrows[key] = new Escrow(ChainHashes.AddressOf(key)) { Funded = bond, Bond = bond };
        return key;
    }

    /// <summary>Adds a deal whose last challenge was answered.</summary>
    public void AddDeal(Bytes32 account, Bytes32 holder, ulong due)
    {
        var deal = new ChainDeal(account, holder, Price, terms.Deposit(BondPerTiB), 0)
        {
            LimitBytes = content.Bytes,
            Content = content,
            Due = due,
            Challenge = new DealChallenge(0, default, content, default, IsAnswered: true),
        };
        var (buyer, seller) = (_escrows[account], _escrows[holder]);
        var reserved = buyer.Reserved + deal.Reserve(terms);
        _escrows[account] = buyer with { Reserved = reserved, DealCount = buyer.DealCount + 1 };
        _escrows[holder] = seller with { BondedBytes = seller.BondedBytes + deal.BondedBytes(terms) };
        _deals.Add(deal);
    }

    /// <summary>Registers every holder as a validator with power, and seats the first ones.</summary>
    public ValidatorState ToValidators(int seats)
    {
        var validators = _offers.ConvertAll(offer => new Validator(offer.Key, NewKey(), offer.Addresses)
            .With(new Stake(0, offer.Bond, ProvedAt: 1, 0, 0), epoch: 0));
        return SeatModel.HandedOver(validators, new Committee([.. validators.Take(seats).Select(Seat.Of)]));
    }

    public MarketState ToState() => MarketState.Of(
        new MarketTotals { BondPerTiB = BondPerTiB, PaidBytes = content.Bytes * (ulong)_deals.Count },
        _deals.OrderBy(static deal => deal.Key), _escrows.Values.OrderBy(static escrow => escrow.Owner),
        _offers.OrderBy(static offer => offer.Key));
}

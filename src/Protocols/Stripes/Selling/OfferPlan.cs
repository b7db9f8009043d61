using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.Protocols.Stripes;

/// <summary>The next step from a holder's final offer and escrow towards what its operator wants.</summary>
/// <param name="NeededUnits">What the operator must still send, or tickets must still earn.</param>
sealed record OfferPlan(string State, IMarketRequest? Request = null, UInt128 NeededUnits = default)
{
    /// <summary>Far more than the fee of an offer, and far less than any bond.</summary>
    const ulong FeeAllowance = Emission.UnitsPerQuil / 10_000;

    /// <param name="wanted">Its bond is ignored. Size zero leaves the market.</param>
    /// <param name="earns">Tickets will bring what the bond lacks.</param>
    public static OfferPlan Of(
        MarketPosition position, StorageOffer wanted, ConsensusProfile profile, bool earns = false)
    {
        var (escrow, totals) = (position.Escrow, position.Head.Totals);
        if (!totals.IsOpen)
            return new(OfferStates.Closed);
        if (wanted.IsLeaving)
            return Leave(position);
        var offer = Bonded(wanted, position, profile.Market);
        var fee = profile.ChargesFees ? FeeAllowance : 0UL;
        var cost = offer.Bond - escrow.Bond + fee;
        var needed = escrow.Available >= cost ? 0 : cost - escrow.Available + fee;
        if (wanted.Addresses.Count == 0)
            return new(OfferStates.Unreachable, null, earns ? needed : 0);
        if (offer == position.Offer)
            return new(OfferStates.Offered);
        if (needed == 0)
            return new(OfferStates.Offering, offer);
        // Coins are taken only while they are needed, so that claimed earnings can be sent on.
        if (position.Coins.Where(coin => coin.Amount > fee).MaxBy(static coin => coin.Amount) is { } largest)
            return new(OfferStates.Offering, new FundEscrow(largest.Id, escrow.Owner), earns ? needed : 0);
        var plan = earns ? Partial(position, wanted, profile.Market, fee) : new(OfferStates.Unfunded);
        return plan with { NeededUnits = needed };
    }

    /// <summary>Only leaving lowers a bond.</summary>
    static StorageOffer Bonded(StorageOffer offer, MarketPosition position, MarketTerms terms) => offer with
    {
        Bond = UInt128.Max(position.Escrow.Bond, terms.OfferBond(offer.SizeBytes, position.Head.Totals.BondPerTiB)),
    };

    /// <summary>Offers what the escrow covers so far. Each change costs a fee, so it grows by a quarter or more.
    /// </summary>
    static OfferPlan Partial(MarketPosition position, StorageOffer wanted, MarketTerms terms, ulong fee)
    {
        var (escrow, size) = (position.Escrow, position.Offer?.SizeBytes ?? 0);
        var stays = new OfferPlan(size > 0 ? OfferStates.Offered : OfferStates.Earning);
        if (escrow.Available < fee)
            return stays;
        var funds = escrow.Bond + escrow.Available - fee;
        var covered = (ulong)(funds * MarketTerms.TiB / position.Head.Totals.BondPerTiB);
        if (covered >= Math.Max(terms.BondBytesMin, size + (size / 4)))
            size = covered;
        var offer = Bonded(wanted with { SizeBytes = Math.Min(size, wanted.SizeBytes) }, position, terms);
        return size == 0 || offer == position.Offer ? stays : new(OfferStates.Offering, offer);
    }

    static OfferPlan Leave(MarketPosition position) => position.Offer switch
    {
        null => new(OfferStates.Left),
        { IsLeaving: false } offer => new(OfferStates.Leaving, offer with { SizeBytes = 0 }),
        { } offer when position.Escrow.BondedBytes == 0 && position.Head.Frame >= position.Escrow.BondUnlocksAt
            => new(OfferStates.Leaving, offer with { Bond = 0 }),
        _ => new(OfferStates.Leaving),
    };
}

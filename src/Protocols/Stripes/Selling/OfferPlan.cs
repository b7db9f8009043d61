using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.Protocols.Stripes;

/// <summary>The next step from a holder's final offer and escrow towards what its operator wants.</summary>
/// <param name="NeededUnits">What the operator must still send.</param>
sealed record OfferPlan(string State, IMarketRequest? Request = null, UInt128 NeededUnits = default)
{
    /// <summary>Far more than the fee of an offer, and far less than any bond.</summary>
    const ulong FeeAllowance = Emission.UnitsPerQuil / 10_000;

    /// <param name="wanted">Its bond is ignored. Size zero leaves the market.</param>
    public static OfferPlan Of(MarketPosition position, StorageOffer wanted, ConsensusProfile profile)
    {
        var (escrow, totals) = (position.Escrow, position.Head.Totals);
        if (!totals.IsOpen)
            return new(OfferStates.Closed);
        if (wanted.IsLeaving)
            return Leave(position);
        if (wanted.Addresses.Count == 0)
            return new(OfferStates.Unreachable);
        // Only leaving lowers a bond.
        var bond = UInt128.Max(escrow.Bond, profile.Market.OfferBond(wanted.SizeBytes, totals.BondPerTiB));
        var offer = wanted with { Bond = bond };
        if (offer == position.Offer)
            return new(OfferStates.Offered);
        var fee = profile.ChargesFees ? FeeAllowance : 0UL;
        var cost = bond - escrow.Bond + fee;
        if (escrow.Available >= cost)
            return new(OfferStates.Offering, offer);
        // Coins are taken only while they are needed, so that claimed earnings can be sent on.
        return position.Coins.Where(coin => coin.Amount > fee).MaxBy(static coin => coin.Amount) is { } largest
            ? new(OfferStates.Offering, new FundEscrow(largest.Id, escrow.Owner))
            : new(OfferStates.Unfunded, null, cost - escrow.Available + fee);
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

using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Decides when a holder sends its free money to its owner's wallet, and how much.</summary>
static class PayToPlan
{
    /// <summary>Stays behind on a chain with fees, for this payment's and for those of offers and registrations.
    /// </summary>
    public const ulong FeeReserve = Emission.UnitsPerQuil / 1_000;

    /// <summary>How often a holder tries again while it has nothing to send, or its payments fail.</summary>
    public const int ChecksPerPeriod = 8;

    /// <summary>Before its offer stands, a holder needs its money for the bond. Once it has left, that money includes
    /// the bond.</summary>
    public static bool Allows(string? offerState) => offerState is OfferStates.Offered or OfferStates.Leaving;

    public static TimeSpan Period(ConsensusProfile profile)
        => TimeSpan.FromMilliseconds(profile.SlotMilliseconds) * profile.Market.PeriodFrames;

    /// <param name="last">The newest order that pays the wallet.</param>
    public static bool IsDue(TrackedOrder? last, Instant now, ConsensusProfile profile) => last is null
        || (!last.IsOpen && (now - last.Placed).Duration()
            >= Period(profile) / (last.Status == OrderStatus.Failed ? ChecksPerPeriod : 1));

    /// <summary>The state of a payment, for the holder's status.</summary>
    public static string Describe(TrackedOrder order) => order.Status switch
    {
        OrderStatus.Final => $"order {order.Id} has paid it in frame {order.Frame}",
        OrderStatus.Failed or OrderStatus.Unknown => $"order {order.Id} has ended without proof: {order.Reason}",
        _ => $"order {order.Id} is under way{(order.Reason.Length > 0 ? $": {order.Reason}" : "")}",
    };

    /// <summary>Zero if a payment is not worth its fee.</summary>
    public static UInt128 Amount(UInt128 coinUnits, Escrow escrow, ConsensusProfile profile)
    {
        var (free, reserve) = (coinUnits + escrow.Available, profile.ChargesFees ? FeeReserve : 0);
        // The bond may have returned since the holder last read its offer.
        return escrow.Bond == 0 || free <= 2 * reserve ? 0 : free - reserve;
    }
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>A final frame of a market.</summary>
sealed record MarketHead(ulong Frame, Instant Time, MarketSummary Summary)
{
    /// <summary>How long a request is valid, counted from the final frame. That trails the head by about 24.</summary>
    public const ulong RequestFrames = 96;

    public ChainId Chain { get; init; }

    public MarketTotals Totals => Summary.Totals;

    /// <summary>Zero unless the head is from a <see cref="MarketAnswer"/>.</summary>
    public Bytes32 Selector { get; init; }

    /// <summary>Null without a fair launch, and until its market opens.</summary>
    public TicketRound? TicketRound(TicketTerms terms) => Totals.Tickets?.TargetOf(Frame) is { } target
        ? new TicketRound(new(Frame, Selector), target, Totals.Tickets.PayUnits(terms)) : null;
}

/// <summary>What an account or holder has on a market. The absence of an escrow, offer or deal is proved.</summary>
/// <param name="Coins">The largest ones. A node can omit coins, but cannot invent any.</param>
sealed record MarketPosition(
    MarketHead Head, Escrow Escrow, StorageOffer? Offer, IReadOnlyList<ChainDeal> Deals, IReadOnlyList<Coin> Coins)
{
    /// <summary>Those of the accounts that were asked for.</summary>
    public IReadOnlyList<KeyCertificate> Certificates { get; init; } = [];

    /// <summary>Null until consensus is open, and unless the owner has registered.</summary>
    public Validator? Validator { get; init; }
}

/// <summary>Offers, of which none that was asked for is missing.</summary>
sealed record OfferList(MarketHead Head, IReadOnlyList<StorageOffer> Offers);

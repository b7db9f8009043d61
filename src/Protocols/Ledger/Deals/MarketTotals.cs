using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The part of a market's state that is not in its maps.</summary>
sealed record MarketTotals : ICanonical<MarketTotals>
{
    /// <summary>Stands where the number of votes does, if <see cref="Tickets"/> precedes them.</summary>
    const uint TicketsMark = uint.MaxValue;

    /// <summary>In units; zero while the market is closed.</summary>
    public ulong BondPerTiB { get; init; }

    /// <summary>The sum of <see cref="ChainDeal.PaidBytes"/>.</summary>
    public ulong PaidBytes { get; init; }

    /// <summary>The pool's units per byte, summed over all frames: Q64.64, modulo 2^128. A deal accrues its bytes times
    /// the growth of this sum, so no frame visits all deals.</summary>
    public UInt128 PoolIndex { get; init; }

    /// <summary>What the pool has earned, and has neither paid nor burned.</summary>
    public UInt128 PoolUnits { get; init; }

    /// <summary>Emission that was forfeited, or that no ticket has collected.</summary>
    public UInt128 BurnedUnits { get; init; }

    /// <summary>The votes to open the market, by ascending address.</summary>
    public IReadOnlyList<(Bytes32 Member, ulong BondPerTiB)> Votes { get; init; } = [];

    /// <summary>Null unless the genesis asks for a fair launch.</summary>
    public TicketPool? Tickets { get; init; }

    public bool IsOpen => BondPerTiB > 0;

    public LaunchPhase Launch => Tickets is null ? LaunchPhase.None : IsOpen ? LaunchPhase.Open : LaunchPhase.Closed;

    /// <summary>False in a fair launch from level 9 on, where deals change no emission, fee or power.</summary>
    public bool CountsDeals => Tickets?.RecentUnits is null;

    public MarketTotals WithEmission(UInt128 units) => PaidBytes == 0
        ? this with { BurnedUnits = BurnedUnits + units }
        : this with { PoolUnits = PoolUnits + units, PoolIndex = unchecked(PoolIndex + ((units << 64) / PaidBytes)) };

    public MarketTotals WithForfeit(UInt128 units)
        => this with { PoolUnits = checked(PoolUnits - units), BurnedUnits = BurnedUnits + units };

    public void Write(CanonicalWriter writer)
    {
        writer.U64(BondPerTiB);
        writer.U64(PaidBytes);
        writer.U128(PoolIndex);
        writer.U128(PoolUnits);
        writer.U128(BurnedUnits);
        if (Tickets is not null)
        {
            writer.U32(TicketsMark);
            Tickets.Write(writer);
        }
        writer.Count(Votes.Count);
        foreach (var (member, bond) in Votes)
        {
            writer.B32(member);
            writer.U64(bond);
        }
    }

    public static MarketTotals Read(ref CanonicalReader reader) => new()
    {
        BondPerTiB = reader.U64(),
        PaidBytes = reader.U64(),
        PoolIndex = reader.U128(),
        PoolUnits = reader.U128(),
        BurnedUnits = reader.U128(),
        Tickets = ReadTickets(ref reader),
        Votes = reader.List(FrameLimits.RewardedMax, Bytes32.Length + 8, static (ref r) => (r.B32(), r.U64())),
    };

    static TicketPool? ReadTickets(ref CanonicalReader reader)
    {
        var ahead = reader;
        if (ahead.U32() != TicketsMark)
            return null;
        reader = ahead;
        return TicketPool.Read(ref reader);
    }
}

/// <summary>What a market's root commits to. A light client verifies records against these roots.</summary>
sealed record MarketSummary(MarketTotals Totals, Bytes32 DealsRoot, Bytes32 EscrowsRoot, Bytes32 OffersRoot)
    : ICanonical<MarketSummary>
{
    static readonly TaggedHash Tag = new("qa/market");

    public Bytes32 Root => Tag.Of(Canonical.ToArray(this));

    public void Write(CanonicalWriter writer)
    {
        Totals.Write(writer);
        writer.B32(DealsRoot);
        writer.B32(EscrowsRoot);
        writer.B32(OffersRoot);
    }

    public static MarketSummary Read(ref CanonicalReader reader)
        => new(MarketTotals.Read(ref reader), reader.B32(), reader.B32(), reader.B32());
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>The money of an address at one final frame. A node can omit coins, but cannot invent any.</summary>
/// <param name="Coins">Largest first.</param>
sealed record CoinStatement(MarketHead Head, Escrow Escrow, IReadOnlyList<Coin> Coins)
{
    public const int PagesMax = 32;

    /// <summary>There may be further, smaller coins.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The final frame's.</summary>
    public int Level { get; init; }

    /// <summary>The pulse that the frame names.</summary>
    public ulong Pulse { get; init; }

    /// <summary>Those of the coins that were looked up that are unspent.</summary>
    public IReadOnlyList<Coin> Found { get; init; } = [];

    public UInt128 Units => Funds.Sum(Coins);

    /// <summary>The coins, and the free part of the escrow.</summary>
    public UInt128 SpendableUnits => Units + Escrow.Available;

    public bool IsSeen => Coins.Count > 0 || Escrow.Funded > 0 || Escrow.HasOwnerSigned();

    public string? Warning => IsPartial ? $"only the {Coins.Count} largest coins are counted" : null;

    /// <summary>A light client does not know the size of the world state, so it pays the fees of the smallest, which
    /// are the highest.</summary>
    /// <param name="keepUnits">The escrow balance that is never withdrawn.</param>
    public Funds ToFunds(ConsensusProfile profile, UInt128 keepUnits)
        => new(Escrow.Owner, Coins, profile.FeesAt(0, Level))
        {
            CanPay = Level >= ChainLevel.Integrity,
            IsPartial = IsPartial,
            Escrow = Escrow,
            Claimable = UInt128.Min(Escrow.Available, Escrow.Balance - UInt128.Min(Escrow.Balance, keepUnits)),
        };

    /// <param name="mark">It has seen this frame.</param>
    /// <param name="traced">What traces have proved, by request hash.</param>
    public BranchView ToView(Funds funds, ExecutionMark mark, IReadOnlyDictionary<Bytes32, Outcome> traced)
        => new(mark.ExecutedUpTo, Head.Frame, mark.ExecutedUpTo, funds, traced)
        {
            IsFinal = true,
            Time = Head.Time,
            Oldest = ulong.MaxValue,
            Expires = Head.Frame + MarketHead.RequestFrames,
            Proved = Coins.Concat(Found).DistinctBy(static coin => coin.Id).ToDictionary(static coin => coin.Id),
        };
}

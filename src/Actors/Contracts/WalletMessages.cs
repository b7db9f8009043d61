using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Contracts;

/// <summary>Asks /user/consensus for somebody's coins. Answer: <see cref="CoinList"/>.</summary>
sealed record GetCoins(Bytes32 Owner);

/// <param name="ExecutedUpTo">Number of the newest frame whose requests count; null before the chain is read.</param>
/// <param name="Items">By id.</param>
/// <param name="Claimed">The total earnings that the owner has claimed.</param>
/// <param name="Circulating">The value of all coins on the chain.</param>
sealed record CoinList(ulong? ExecutedUpTo, IReadOnlyList<Coin> Items, UInt128 Claimed, UInt128 Circulating)
{
    /// <summary>Before the chain is read.</summary>
    public static CoinList None { get; } = new(null, [], 0, 0);

    /// <summary>The current fees.</summary>
    public Fees Fees { get; init; }

    /// <summary>The owner has coins, earnings or an escrow, or is or was a member.</summary>
    internal bool IsKnown { get; init; }

    /// <summary>The chain has something that only the owner's key can have caused.</summary>
    internal bool HasSigned { get; init; }

    /// <summary>What was given as the owner is the id of a coin.</summary>
    internal bool IsCoin { get; init; }

    /// <summary>The items, largest first, and their total.</summary>
    internal CoinSet Owned
    {
        get => field ?? CoinSet.None.With([.. Items.Select(static coin => (coin, true))]);
        init;
    }
}

/// <summary>Asks /user/consensus for the <see cref="CoinIndex"/> of the head.</summary>
sealed record GetCoinIndex;

/// <summary>Asks /user/consensus. Answer: <see cref="FinalProof"/>.</summary>
sealed record GetFinalProof
{
    public static GetFinalProof Instance { get; } = new();
}

/// <param name="Certificate">Proves that its source is final; null while only frame 0 is.</param>
sealed record FinalProof(FinalityCertificate? Certificate);

/// <summary>Asks /user/consensus for the coins of somebody in a final frame. Answer: <see cref="LightRead"/>.</summary>
/// <param name="Certificate">Proves that the frame is final.</param>
sealed record GetLight(Bytes32 Owner, FinalityCertificate Certificate);

/// <param name="Coins">The index of that frame, or of one near it.</param>
sealed record AnswerLight(GetLight Query, CoinIndex Coins);

/// <param name="Balance">Null if the frame is not available.</param>
/// <param name="Trail">From the genesis to the frame's voters; null where this node knows none.</param>
sealed record LightRead(LightBalance? Balance, VoterTrail? Trail = null)
{
    /// <summary>The frame of the balance.</summary>
    internal FrameNode? Final { get; init; }

    /// <summary>The index of that frame.</summary>
    internal CoinIndex Coins { get; init; } = CoinIndex.Empty;

    internal SeatTrail Seats { get; init; } = SeatTrail.None;
}

/// <summary>To /user/wallet: an operation on the node's own coins. Answer: <see cref="OrderState"/>.</summary>
abstract record WalletOrder;

/// <summary>Pay an amount, in as many steps as the coins need.</summary>
sealed record PayOrder(Bytes32 To, UInt128 Units) : WalletOrder;

/// <summary>Pay all coins, less the fees.</summary>
sealed record PayAllOrder(Bytes32 To) : WalletOrder
{
    /// <summary>The most that is sent; zero for no limit.</summary>
    internal UInt128 Most { get; init; }
}

/// <summary>Mint a coin from all final, unclaimed earnings.</summary>
sealed record ClaimOrder : WalletOrder;

/// <summary>Submit a single coin request unchanged.</summary>
sealed record CoinOrder(ICoinRequest What) : WalletOrder;

/// <summary>To /user/wallet. Answer: <see cref="OrderState"/>, with <see cref="OrderPhase.Unknown"/> for one that is
/// long done, or whose outcome this node cannot tell.</summary>
sealed record GetOrder(long Id);

/// <summary>To /user/wallet. Answer: an array of <see cref="OrderState"/>, newest first.</summary>
sealed record ListOrders;

/// <summary>To /user/wallet, which reads the chain first. Answer: <see cref="WalletRead"/> or
/// <see cref="WalletUnread"/>.</summary>
sealed record GetWallet;

sealed record WalletUnread(string Reason);

/// <param name="Book">It must not be changed.</param>
sealed record WalletRead(OrderBook Book, Funds Funds);

enum OrderPhase
{
    Unknown,
    Waiting,
    Done,
    Failed,
}

/// <param name="Id">The order's id.</param>
/// <param name="Phase">Its progress.</param>
/// <param name="Reason">Why it failed, or what it waits for.</param>
/// <param name="Frame">The newest frame that included one of its requests; 0 for none.</param>
/// <param name="Fee">Units that its requests have burned.</param>
sealed record OrderState(long Id, OrderPhase Phase, string Reason, ulong Frame, UInt128 Fee = default)
{
    /// <summary>While this is false, an order that is <see cref="OrderPhase.Done"/> is only included, and a reorg may
    /// revert it.</summary>
    public bool IsFinal { get; init; }

    /// <summary>How often it was included and then reverted.</summary>
    public int Reverts { get; init; }

    public string Description { get; init; } = "";

    /// <summary>The id of the payee's coin, once a frame has the payment.</summary>
    internal Bytes32? Coin { get; init; }

    internal static OrderState Of(TrackedOrder order) => new(order.Id, order.Status switch
    {
        OrderStatus.Waiting => OrderPhase.Waiting,
        OrderStatus.Included or OrderStatus.Final => OrderPhase.Done,
        OrderStatus.Failed => OrderPhase.Failed,
        _ => OrderPhase.Unknown,
    }, order.Reason, order.Frame, order.Burned)
    {
        IsFinal = order.Status == OrderStatus.Final,
        Reverts = order.Reverts,
        Description = order.Description,
        Coin = order.Coin,
    };
}

using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

enum HistoryKind : byte
{
    Received = 1,
    Sent = 2,

    /// <summary>Earnings, or money of the escrow, became a coin.</summary>
    Claimed = 3,

    /// <summary>An order that paid nobody has burned a fee.</summary>
    Fee = 4,

    /// <summary>Coins went into the owner's escrow.</summary>
    Funded = 5,

    /// <summary>Coins were spent by a request that the book does not have, or could not trace.</summary>
    Spent = 6,
}

/// <summary>A final change of a wallet's money.</summary>
/// <param name="Frame">The frame that made it, or else the one in which it was noticed.</param>
/// <param name="Seen">When the wallet noticed it.</param>
sealed record HistoryEntry(HistoryKind Kind, UInt128 Units, ulong Frame, Instant Seen) : ICanonical<HistoryEntry>
{
    public UInt128 Fee { get; init; }

    public Bytes32? To { get; init; }

    /// <summary>Zero if no order has caused it.</summary>
    public long Order { get; init; }

    public static HistoryEntry Read(ref CanonicalReader reader)
        => new((HistoryKind)reader.U8(), reader.U128(), reader.U64(), new(reader.I64()))
        {
            Fee = reader.U128(),
            Order = reader.I64(),
            To = reader.Flag() ? reader.B32() : null,
        };

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Kind);
        writer.U128(Units);
        writer.U64(Frame);
        writer.I64(Seen.Ticks);
        writer.U128(Fee);
        writer.I64(Order);
        writer.Flag(To is not null);
        if (To is { } to)
            writer.B32(to);
    }
}

/// <summary>What a wallet has received and spent, from its own orders and the coins that it has seen. No node keeps an
/// index for it, so a new history begins with the unspent coins, and a coin names no payer.</summary>
sealed class History
{
    public const int EntriesMax = 1_000, CoinsMax = 2_048;

    readonly List<HistoryEntry> _entries = [];

    /// <summary>The amounts of the largest coins that are accounted for, by id.</summary>
    SortedDictionary<Bytes32, UInt128> _coins = [];

    /// <summary>Coins of earlier frames are accounted for, even if they did not fit into that list.</summary>
    ulong _floor;
    UInt128 _funded;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<HistoryEntry> Entries => _entries;

    /// <summary>The number of older entries that are no longer kept.</summary>
    public long Dropped { get; private set; }

    public void OnEnded(TrackedOrder order, Instant now)
    {
        var isSent = order is { Status: OrderStatus.Final, Goal.IsPayment: true };
        if (isSent || order.Burned > 0)
        {
            Add(new(isSent ? HistoryKind.Sent : HistoryKind.Fee, isSent ? order.Units : 0, order.Frame, now)
            {
                Fee = order.Burned,
                To = isSent ? order.Goal!.To : null,
                Order = order.Id,
            });
        }
    }

    /// <param name="steps">Those that were unsettled before this view, which they have followed.</param>
    /// <returns>False if a request that the book lacks may have spent coins.</returns>
    public bool Observe(BranchView view, IReadOnlyList<OrderStep> steps, Instant now)
    {
        var owner = view.Funds.Owner;
        var settled = steps.Where(static step => step.IsSettled).ToList();
        // A reverted coin is made again in another frame, so the frame of a step's input may be outdated.
        var awaited = steps.Except(settled).SelectMany(static step => step.Effect.Outputs)
            .Select(static coin => coin.Id).ToHashSet();
        var held = view.Funds.Coins.Concat(steps.SelectMany(SpentBy))
            .Where(coin => (view.IsFinal || coin.OriginFrame <= view.FinalUpTo) && !awaited.Contains(coin.Id))
            .Concat(settled.SelectMany(SpentBy)).Where(static coin => coin.Amount > 0)
            .DistinctBy(static coin => coin.Id).ToDictionary(static coin => coin.Id);
        foreach (var step in settled)
        {
            foreach (var coin in step.Effect.Outputs.Where(coin => step.IsApplied && coin.Owner == owner))
                Own(coin, step.Kind == RequestKind.WithdrawEscrow ? HistoryKind.Claimed : null, now);
            if (step.Effect.FeeChange is { } change && held.ContainsKey(change.Id))
                Own(change, null, now);
        }
        var minted = settled.Where(static step => step is { Kind: RequestKind.MintClaim, IsApplied: true })
            .Select(static step => step.Outcome!.Frame).ToHashSet();
        var news = held.Values.Where(coin => coin.OriginFrame >= _floor && !_coins.ContainsKey(coin.Id))
            .GroupBy(static coin => coin.OriginFrame).OrderBy(static frame => frame.Key).ToList();
        foreach (var frame in news)
        {
            var isClaim = minted.Contains(frame.Key) && frame.Count() == 1;
            foreach (var coin in frame)
                Own(coin, isClaim ? HistoryKind.Claimed : HistoryKind.Received, now);
        }
        var isExplained = !view.Funds.IsPartial && !view.IsBehind && Reconcile(view, steps, now);
        foreach (var coin in settled.SelectMany(SpentBy))
            _coins.Remove(coin.Id);
        if (_coins.Count > CoinsMax)
        {
            _floor = Math.Max(_floor, held.Values.Max(static coin => (ulong?)coin.OriginFrame + 1) ?? 0);
            _coins = new(_coins.OrderByDescending(static pair => pair.Value).Take(CoinsMax).ToDictionary());
        }
        return isExplained;
    }

    public static History Read(ref CanonicalReader reader)
    {
        var history = new History { Dropped = reader.I64(), _floor = reader.U64(), _funded = reader.U128() };
        history._entries.AddRange(Canonical.ReadList<HistoryEntry>(ref reader, EntriesMax, sizeof(long)));
        foreach (var (id, amount) in reader.List(CoinsMax, Bytes32.Length, static (ref r) => (r.B32(), r.U128())))
            history._coins[id] = amount;
        return history;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.I64(Dropped);
        writer.U64(_floor);
        writer.U128(_funded);
        Canonical.WriteList(writer, _entries);
        writer.Count(_coins.Count);
        foreach (var (id, amount) in _coins)
        {
            writer.B32(id);
            writer.U128(amount);
        }
    }

    static IEnumerable<Coin> SpentBy(OrderStep step) => step.IsApplied ? step.Effect.Inputs
        : step.Effect.Inputs.Where(coin => step.Outcome is { IsFeeBurned: true } && coin.Id == step.Signed?.FeeCoin);

    /// <summary>Accounts for the coins that are gone, and for the growth of the escrow. A node may move a coin there
    /// before the wallet has seen it.</summary>
    bool Reconcile(BranchView view, IReadOnlyList<OrderStep> steps, Instant now)
    {
        var known = view.Funds.Coins.Concat(steps.SelectMany(SpentBy)).Select(static coin => coin.Id).ToHashSet();
        var gone = _coins.Where(pair => !known.Contains(pair.Key)).ToDictionary();
        var undecided = steps.Where(static step => step.IsInFlight).SelectMany(static step => step.Effect.Inputs)
            .Count(coin => gone.Remove(coin.Id));
        var units = gone.Values.Aggregate(UInt128.Zero, static (sum, amount) => sum + amount);
        var funded = UInt128.Max(_funded, view.Funds.Escrow?.Funded ?? 0) - _funded;
        var moved = UInt128.Min(units, funded);
        var unseen = undecided > 0 ? 0 : funded - moved;
        foreach (var id in gone.Keys)
            _coins.Remove(id);
        _funded += moved + unseen;
        (HistoryKind Kind, UInt128 Units)[] changes =
            [(HistoryKind.Received, unseen), (HistoryKind.Funded, moved + unseen), (HistoryKind.Spent, units - moved)];
        foreach (var change in changes.Where(static change => change.Units > 0))
            Add(new(change.Kind, change.Units, view.Final, now));
        return units == moved;
    }

    void Own(Coin coin, HistoryKind? kind, Instant now)
    {
        if (_coins.TryAdd(coin.Id, coin.Amount) && kind is { } entered)
            Add(new(entered, coin.Amount, coin.OriginFrame, now));
    }

    void Add(HistoryEntry entry)
    {
        _entries.Add(entry);
        if (_entries.Count <= EntriesMax)
            return;
        _entries.RemoveAt(0);
        Dropped++;
    }
}

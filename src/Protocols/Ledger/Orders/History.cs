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

    /// <summary>The owner's own request has made a coin from coins that the wallet has never seen.</summary>
    Change = 7,

    /// <summary>Nothing proves whether a coin is a payment or change.</summary>
    Found = 8,

    /// <summary>The sum of small receipts whose entries are no longer kept.</summary>
    Summed = 9,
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

    /// <summary>The id of the payee's coin, by which payer and payee know a payment.</summary>
    public Bytes32? Coin { get; init; }

    /// <summary>Whether a stranger can cause it.</summary>
    public bool IsForeign => Kind is HistoryKind.Received or HistoryKind.Found or HistoryKind.Funded;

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
/// index for it, so a new history begins with the unspent coins.</summary>
sealed class History
{
    public const int EntriesMax = 1_000, CoinsMax = 2_048;

    /// <summary>So many of the newest receipts are kept, however small they are.</summary>
    const int RecentReceipts = EntriesMax / 4;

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

    public void OnEnded(TrackedOrder order, Bytes32 owner, Instant now)
    {
        var isSent = order is { Status: OrderStatus.Final, Goal.IsPayment: true } && order.Goal.To != owner;
        if (isSent || order.Burned > 0)
        {
            Add(new(isSent ? HistoryKind.Sent : HistoryKind.Fee, isSent ? order.Units : 0, order.Frame, now)
            {
                Fee = order.Burned,
                To = isSent ? order.Goal!.To : null,
                Order = order.Id,
                Coin = isSent ? order.Coin : null,
            });
        }
    }

    /// <summary>The largest coins that neither the history nor one of the steps accounts for.</summary>
    public List<Coin> NewAmong(IEnumerable<Coin> coins, IReadOnlyList<OrderStep> steps)
    {
        var own = steps.SelectMany(static step => step.Effect.Outputs).Select(static coin => coin.Id).ToHashSet();
        return [.. coins.Where(coin => IsNew(coin) && !own.Contains(coin.Id))
            .OrderByDescending(static coin => coin.Amount).Take(OriginQuery.CoinsMax)];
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
            if (step.Effect.FeeChange is { } rest && held.ContainsKey(rest.Id))
                Own(rest, null, now);
        }
        var minted = settled.Where(static step => step is { Kind: RequestKind.MintClaim, IsApplied: true })
            .Select(static step => step.Outcome!.Frame).ToHashSet();
        var canReconcile = !view.Funds.IsPartial && !view.IsBehind;
        var gone = canReconcile ? TakeGone(view, steps) : default;
        var change = UInt128.Zero;
        var news = held.Values.Where(IsNew)
            .GroupBy(static coin => coin.OriginFrame).OrderBy(static frame => frame.Key).ToList();
        foreach (var frame in news)
        {
            var isClaim = minted.Contains(frame.Key) && frame.Count() == 1;
            foreach (var coin in frame)
            {
                var kind = view.Origins.TryGetValue(coin.Id, out var proved) ? proved
                    : isClaim ? HistoryKind.Claimed
                    : coin.OriginFrame == 0 ? HistoryKind.Received : HistoryKind.Found;
                var isNetted = kind == HistoryKind.Change && change + coin.Amount <= gone.Units;
                change += isNetted ? coin.Amount : 0;
                Own(coin, isNetted ? null : kind, now);
            }
        }
        var isExplained = canReconcile && Reconcile(view, gone, change, now);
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

    public void ReadCoinIds(ref CanonicalReader reader)
    {
        for (var at = 0; at < _entries.Count; at++)
            _entries[at] = _entries[at] with { Coin = reader.Flag() ? reader.B32() : null };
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

    bool IsNew(Coin coin) => coin.OriginFrame >= _floor && !_coins.ContainsKey(coin.Id);

    /// <summary>Forgets the coins that no step has spent but that are gone, unless a step still may have.</summary>
    (UInt128 Units, bool IsUndecided) TakeGone(BranchView view, IReadOnlyList<OrderStep> steps)
    {
        var known = view.Funds.Coins.Concat(steps.SelectMany(SpentBy)).Select(static coin => coin.Id).ToHashSet();
        var gone = _coins.Where(pair => !known.Contains(pair.Key)).ToDictionary();
        var undecided = steps.Where(static step => step.IsInFlight).SelectMany(static step => step.Effect.Inputs)
            .Count(coin => gone.Remove(coin.Id));
        foreach (var id in gone.Keys)
            _coins.Remove(id);
        return (gone.Values.Aggregate(UInt128.Zero, static (sum, amount) => sum + amount), undecided > 0);
    }

    /// <summary>Accounts for the coins that are gone, and for the growth of the escrow. A node may move a coin there
    /// before the wallet has seen it.</summary>
    /// <param name="change">What has come back from the coins that are gone.</param>
    bool Reconcile(BranchView view, (UInt128 Units, bool IsUndecided) gone, UInt128 change, Instant now)
    {
        var (units, escrow) = (gone.Units - change, view.Funds.Escrow);
        var funded = UInt128.Max(_funded, escrow?.Funded ?? 0) - _funded;
        var moved = UInt128.Min(units, funded);
        var unseen = gone.IsUndecided ? 0 : funded - moved;
        _funded += moved + unseen;
        // What was withdrawn can have been moved back.
        var arrival = escrow?.Withdrawn > 0 ? HistoryKind.Found : HistoryKind.Received;
        (HistoryKind Kind, UInt128 Units)[] changes =
            [(arrival, unseen), (HistoryKind.Funded, moved + unseen), (HistoryKind.Spent, units - moved)];
        foreach (var one in changes.Where(static one => one.Units > 0))
            Add(new(one.Kind, one.Units, view.Final, now));
        return gone.Units == moved;
    }

    void Own(Coin coin, HistoryKind? kind, Instant now)
    {
        if (_coins.TryAdd(coin.Id, coin.Amount) && kind is { } entered)
            Add(new(entered, coin.Amount, coin.OriginFrame, now) { Coin = coin.Id });
    }

    /// <summary>Half of the room is for the owner's own entries. Among the others, the smallest give way.</summary>
    void Add(HistoryEntry entry)
    {
        _entries.Add(entry);
        while (_entries.Count > EntriesMax)
        {
            var foreign = _entries.Index().Where(static one => one.Item.IsForeign).ToList();
            var (at, dropped) = foreign.Count > EntriesMax / 2
                ? foreign.SkipLast(RecentReceipts).MinBy(static one => one.Item.Units)
                : _entries.Index().First(static one => one.Item is { IsForeign: false, Kind: not HistoryKind.Summed });
            _entries.RemoveAt(at);
            Dropped++;
            if (dropped.Kind is not (HistoryKind.Received or HistoryKind.Found))
                continue;
            if (_entries[0].Kind != HistoryKind.Summed)
                _entries.Insert(0, new(HistoryKind.Summed, 0, dropped.Frame, dropped.Seen));
            _entries[0] = _entries[0] with { Units = _entries[0].Units + dropped.Units };
        }
    }
}

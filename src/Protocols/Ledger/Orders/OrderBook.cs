using System.Buffers;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>A wallet's open orders, the newest that have ended, and its history. Its host stores it before it sends a
/// request, and sends the <see cref="Pending"/> ones again from time to time.</summary>
sealed class OrderBook : ICanonical<OrderBook>
{
    public const int WaitingMax = 256, OpenMax = 1_024, EndedMax = 256;

    public const string HasOtherKey = "the market has a key for this account that these members lack; send it no "
        + "money, and use the members that rotated the key, or `quil account restore` with the owner's words";

    /// <summary>These begin the later formats, where the first has the number of orders.</summary>
    const uint SecondFormat = uint.MaxValue, ThirdFormat = SecondFormat - 1;

    readonly List<TrackedOrder> _orders = [];
    readonly List<OrderStep> _steps = [];
    Bytes32 _filter, _owner;
    ulong _nonce, _recoveredAt;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<TrackedOrder> Orders => _orders;

    public IEnumerable<TrackedOrder> Open => _orders.Where(static order => order.IsOpen);

    public IEnumerable<TrackedOrder> Waiting => _orders.Where(static order => order.Status == OrderStatus.Waiting);

    /// <summary>The requests that final frames have not decided.</summary>
    public IReadOnlyList<OrderStep> Unsettled => [.. _steps.Where(static step => !step.IsSettled)];

    /// <summary>The signed requests that the branch has not executed.</summary>
    public IEnumerable<Request> Pending => Unsettled.Where(static step => step.Outcome is null)
        .Select(static step => step.Signed).OfType<Request>();

    public bool IsBusy => Open.Any() || _steps.Count > 0;

    public History History { get; private set; } = new();

    /// <summary>Whether it is written in the third format: the second, and then the coins of payments.</summary>
    public bool HasCoinIds { get; set; }

    /// <summary>The final frame of the newest view.</summary>
    public ulong Final { get; private set; }

    /// <summary>Only for a light client.</summary>
    public ExecutionMark Mark { get; set; }

    /// <summary>Null while another order can be added.</summary>
    public string? WhyFull => Waiting.Count() >= WaitingMax ? $"{WaitingMax} orders are waiting; try again later"
        : Open.Count() >= OpenMax ? $"{OpenMax} orders are not final yet; `quil status` says what finality waits for"
        : null;

    public TrackedOrder? Find(long id) => _orders.Find(order => order.Id == id);

    /// <summary>Names the chain and the owner of the next views. Nothing carries over from others.</summary>
    public void Bind(Bytes32 filter, Bytes32 owner)
    {
        if (!_filter.IsZero && (filter, owner) != (_filter, _owner))
        {
            foreach (var order in Open)
                order.Abandon("the wallet now uses another market or address");
            _steps.Clear();
            (History, Final, Mark) = (new(), 0, default);
        }
        (_filter, _owner) = (filter, owner);
    }

    public TrackedOrder Add(OrderGoal goal, Instant now)
    {
        var id = (_orders.LastOrDefault()?.Id ?? 0) + 1;
        _orders.Add(new(id, goal.Describe(ChainId.Of(_filter)), goal) { Placed = now });
        foreach (var old in _orders.Where(static order => !order.IsOpen).SkipLast(EndedMax).ToList())
            _orders.Remove(old);
        return _orders[^1];
    }

    /// <summary>Call it when a node starts. The book may come from a backup, and lack requests that were signed later.
    /// So its payments get no new request until those would have expired, and none at all if coins went missing.
    /// </summary>
    public void Recover()
    {
        foreach (var order in Open.Where(static one => one is { Goal.IsPayment: true, Record: OrderRecord.Complete }))
            order.Record = OrderRecord.Recovered;
        _recoveredAt = 0;
    }

    /// <summary>What a new payment would cost alone; null if the money is not enough. Open payments come first.
    /// </summary>
    public PaymentQuote? Quote(OrderGoal goal, Funds funds)
    {
        var owed = Waiting.Where(static order => order.Goal is { IsPayment: true })
            .Aggregate(UInt128.Zero, static (sum, order) => UInt128.Max(sum, sum + order.Units));
        return goal.Quote(funds) is not { } quote ? null
            : goal.Kind == GoalKind.Pay ? quote
            : quote.Units > owed ? quote with { Units = quote.Units - owed } : null;
    }

    /// <param name="sign">Sets the signer's key and signs; gives null if the wallet lacks the key.</param>
    /// <returns>The new requests, to be sent once the book is stored.</returns>
    public IReadOnlyList<Request> Advance(BranchView view, Func<Request, Request?> sign, Instant now)
    {
        Follow(view, now);
        var (planner, signed) = (new OrderPlanner(view, _steps), new List<Request>());
        var open = Open.ToList();
        var due = Waiting.Where(order => order.IsDue(view, now) && IsTrusted(order)).ToList();
        while (due.Count > 0)
        {
            var (orders, requests) = planner.Plan(due);
            due.RemoveAll(orders.Contains);
            OrderStep[] steps = [.. requests.Select(
                request => Sign(request, orders[0].Goal!, view, sign, now)).OfType<OrderStep>()];
            for (var i = 0; i < orders.Count && requests.Count > 0; i++)
            {
                if (steps.Length == 0)
                    orders[i].Fail(HasOtherKey);
                else
                    orders[i].OnSigned(steps, orders.Count, i);
            }
            _steps.AddRange(steps);
            signed.AddRange(steps.Select(static step => step.Signed!));
        }
        Record(open, view, now);
        return signed;
    }

    /// <summary>The request has never left this node.</summary>
    public void OnRefused(Bytes32 hash, string reason)
    {
        _steps.RemoveAll(step => step.Hash == hash);
        _orders.ForEach(order => order.OnRefused(hash, reason));
    }

    /// <summary>No node has confirmed that it has the request. One may have it all the same, so it stays.</summary>
    public void OnUnconfirmed(Bytes32 hash, string reason)
    {
        foreach (var order in Waiting.Where(order => order.Steps.Any(step => step.Hash == hash && step.IsInFlight)))
            order.Await($"{reason}; it is sent again until it takes effect or expires");
    }

    public static OrderBook Read(ref CanonicalReader reader)
    {
        var ahead = reader;
        if (ahead.U32() is not (>= ThirdFormat and var format))
            return ReadFirst(ref reader);
        reader = ahead;
        var book = new OrderBook
        {
            HasCoinIds = format == ThirdFormat,
            _filter = reader.B32(),
            _owner = reader.B32(),
            _nonce = reader.U64(),
            _recoveredAt = reader.U64(),
            Final = reader.U64(),
            Mark = new(reader.U64(), reader.U64(), reader.U64()),
            History = History.Read(ref reader),
        };
        book._steps.AddRange(reader.List(int.MaxValue, Bytes32.Length, OrderStep.Read));
        var steps = book._steps.DistinctBy(static step => step.Hash).ToDictionary(static step => step.Hash);
        book._orders.AddRange(reader.List(int.MaxValue, sizeof(long), (ref r) => TrackedOrder.Read(ref r, steps)));
        if (!book.HasCoinIds)
            return book;
        book.History.ReadCoinIds(ref reader);
        foreach (var order in book._orders)
            order.Coin = reader.Flag() ? reader.B32() : null;
        return book;
    }

    public void Write(CanonicalWriter writer) => Write(writer, HasCoinIds);

    /// <summary>A copy with everything, whichever format is stored.</summary>
    public OrderBook Copy()
    {
        var bytes = new ArrayBufferWriter<byte>();
        Write(new CanonicalWriter(bytes), hasCoinIds: true);
        var isRead = Canonical.TryRead<OrderBook>(bytes.WrittenSpan, out var copy);
        Invariant.Require(isRead, "a book can be read as it was written");
        copy!.HasCoinIds = HasCoinIds;
        return copy;
    }

    /// <summary>The first format has neither goals nor requests nor the history.</summary>
    static OrderBook ReadFirst(ref CanonicalReader reader)
    {
        var book = new OrderBook();
        book._orders.AddRange(reader.List(int.MaxValue, sizeof(long), TrackedOrder.ReadFirst));
        book._steps.AddRange(book._orders.SelectMany(static order => order.Steps));
        return book;
    }

    void Write(CanonicalWriter writer, bool hasCoinIds)
    {
        writer.U32(hasCoinIds ? ThirdFormat : SecondFormat);
        writer.B32(_filter);
        writer.B32(_owner);
        foreach (var number in (ulong[])[_nonce, _recoveredAt, Final, Mark.ExecutedUpTo, Mark.Frame, Mark.Pulse])
            writer.U64(number);
        History.Write(writer);
        writer.Count(_steps.Count);
        foreach (var step in _steps)
            step.Write(writer);
        writer.Count(_orders.Count);
        foreach (var order in _orders)
            order.Write(writer);
        var ids = History.Entries.Select(static entry => entry.Coin).Concat(_orders.Select(static order => order.Coin));
        foreach (var id in hasCoinIds ? ids : [])
        {
            writer.Flag(id is not null);
            if (id is { } coin)
                writer.B32(coin);
        }
    }

    void Follow(BranchView view, Instant now)
    {
        var (steps, open) = (Unsettled, Open.ToList());
        foreach (var step in steps)
            step.Follow(view);
        var isExplained = History.Observe(view, steps, view.DateAt(now));
        if (view.IsFinal)
            Final = view.Final;
        open.ForEach(static order => order.Follow());
        Record(open, view, now);
        var recovered = Open.Where(static order => order.Record == OrderRecord.Recovered).ToList();
        if (recovered.Count == 0 || view.IsBehind)
            return;
        if (_recoveredAt == 0)
            _recoveredAt = view.Expires;
        if (!isExplained || view.FinalUpTo >= _recoveredAt)
            recovered.ForEach(order => order.Record = isExplained ? OrderRecord.Complete : OrderRecord.Doubtful);
    }

    /// <summary>Enters those of the orders that have ended into the history, and forgets their settled steps.</summary>
    void Record(List<TrackedOrder> orders, BranchView view, Instant now)
    {
        foreach (var order in orders.Where(static order => !order.IsOpen))
            History.OnEnded(order, view.Funds.Owner, view.DateAt(now));
        var needed = Open.SelectMany(static order => order.Steps).ToHashSet();
        _steps.RemoveAll(step => step.IsSettled && !needed.Contains(step));
    }

    bool IsTrusted(TrackedOrder order)
    {
        if (order.Record != OrderRecord.Complete)
            order.Await($"after a restart, it waits until frame {_recoveredAt} is final, so that it is not paid twice");
        return order.Record == OrderRecord.Complete;
    }

    OrderStep? Sign(PricedRequest priced, OrderGoal goal, BranchView view, Func<Request, Request?> sign, Instant now)
    {
        _nonce = Math.Max(_nonce + 1, (ulong)now.UnixMilliseconds);
        var expires = priced.Body is Claim claim ? claim.Proof.Target.Number + BranchView.ExpiryFrames : view.Expires;
        if (sign(priced.ToRequest(_filter, _nonce, expires, default)) is not { } request)
            return null;
        var hash = request.RequestHash();
        return new(hash, priced.Body.Kind, view.Final, expires, priced.Fee, !goal.IsPayment || Funds.Pays(priced))
        {
            Signed = request,
            Effect = CoinEffect.Of(priced, hash, view.Funds),
        };
    }
}

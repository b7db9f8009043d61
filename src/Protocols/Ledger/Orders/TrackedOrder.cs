using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

enum OrderStatus : byte
{
    Waiting,
    Included,
    Final,
    Failed,

    /// <summary>Nothing proves whether it was carried out, and it will not be submitted again.</summary>
    Unknown,
}

/// <summary>Whether a wallet knows all requests that were ever signed for an order.</summary>
enum OrderRecord : byte
{
    Complete,

    /// <summary>The order was read after a restart, perhaps from an older copy of the book.</summary>
    Recovered,

    /// <summary>It is recovered, and coins have been spent by requests that the book does not have.</summary>
    Doubtful,
}

/// <summary>An order from its first request until it is final or has failed. A payment is never made twice: a request
/// that pays is signed only when final frames show that all earlier ones of the order came to nothing.</summary>
/// <param name="goal">Null if it was read from the first format. Such an order is followed and reported, but nothing
/// more is signed for it.</param>
sealed class TrackedOrder(long id, string description, OrderGoal? goal)
{
    const int RetriesMax = 3;
    const string Reverted = "its frame was reverted";

    /// <summary>Each with the number of orders that share it, and this one's index among them.</summary>
    readonly List<(OrderStep Step, int Sharers, int Index)> _steps = [];
    int _retries, _rounds;
    string _refusal = "";

    public long Id => id;

    public string Description => description;

    public OrderGoal? Goal => goal;

    public OrderStatus Status { get; private set; }

    /// <summary>Why it failed, or what it waits for.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>The newest frame that included one of its requests; 0 for none.</summary>
    public ulong Frame { get; private set; }

    /// <summary>What the payee gets. For a payment of everything it is the limit until that is signed.</summary>
    public UInt128 Units { get; private set; } = goal?.Units ?? 0;

    /// <summary>The id of the payee's coin, once a frame has the payment.</summary>
    public Bytes32? Coin { get; set; }

    /// <summary>Its share of the fees of its requests.</summary>
    public UInt128 Burned { get; private set; }

    /// <summary>How often it was included and then reverted.</summary>
    public int Reverts { get; private set; }

    public Instant Placed { get; init; }

    /// <summary>If set, nothing is signed for it after this time, which the command that placed it keeps moving.
    /// </summary>
    public Instant? SignBy { get; set; }

    public OrderRecord Record { get; set; }

    public bool IsOpen => Status is OrderStatus.Waiting or OrderStatus.Included;

    public IReadOnlyList<OrderStep> Steps => [.. _steps.Select(static one => one.Step)];

    /// <summary>Why the newest request came to nothing; null if it was applied or may still be, or there is none.
    /// </summary>
    string? Setback => _refusal.Length > 0 ? _refusal
        : _steps is not [.., ({ IsApplied: false } last, _, _)] ? null
        : last.Outcome?.Failure ?? (last.IsSettled ? "no frame included it in time" : null);

    /// <summary>Updates the order to what has become of its steps.</summary>
    public void Follow()
    {
        var steps = Steps;
        var done = steps.FirstOrDefault(static step => step is { IsLast: true, IsApplied: true });
        Frame = done?.Outcome!.Frame ?? steps.Max(static step => step.Outcome?.Frame) ?? 0;
        Burned = _steps.Where(static one => one.Step.Outcome is { IsFeeBurned: true }).Aggregate(UInt128.Zero,
            static (sum, one) => sum + ((one.Step.Fee + (uint)one.Index) / (uint)one.Sharers));
        Coin = done is not null && goal is { IsPayment: true }
            ? done.Effect.Outputs.ElementAtOrDefault(_steps.Find(one => one.Step == done).Index)?.Id : null;
        if (done is not null)
            Become(done.IsSettled ? OrderStatus.Final : OrderStatus.Included, "");
        else if (Status == OrderStatus.Included)
        {
            (Reverts, _retries) = (Reverts + 1, 0);
            Become(OrderStatus.Waiting, $"{Reverted}; it has been submitted again");
        }
    }

    /// <summary>Whether a waiting order needs a request now. If it must not get one any more, this ends it.</summary>
    public bool IsDue(BranchView view, Instant now)
    {
        var steps = Steps;
        if (steps.FirstOrDefault(static step => step.IsInFlight) is { } open)
        {
            if (open.Outcome is not null || view.ExecutedUpTo >= open.Expires)
            {
                Reason = $"{(Reverts > 0 ? Reverted : open.Outcome?.Failure ?? "no frame included it in time")}; "
                    + "waiting for final frames, so that it cannot be paid twice";
            }
            return false;
        }
        if (view.IsBehind && (goal is null || Setback is not null || Record != OrderRecord.Complete))
            return false;
        if (steps.Any(static step => step is { IsLast: true, IsUntraceable: true }))
        {
            Become(OrderStatus.Unknown, view.IsFinal
                ? "the coins that would show its outcome have been spent, and no node has proved by which request; "
                    + "it may have been carried out, so ask the payee before you repeat a payment"
                : "this node no longer has the frames that decided it");
        }
        else if (goal is null)
            EndWithoutGoal(steps, view);
        else if (Record == OrderRecord.Doubtful
            || (Record == OrderRecord.Recovered && steps.Any(static step => step.IsUntraceable)))
        {
            Become(OrderStatus.Unknown, "the node was restarted, and coins were spent by a request that it has no "
                + "record of; if it was restored from a backup, that may have been this payment");
        }
        else if (Setback is { } setback && (_retries >= RetriesMax || (Reverts == 0 && !goal.IsPayment)))
            Fail(setback);
        else if (_rounds >= Funds.RoundsMax)
            Fail("no coins of this amount could be gathered; nothing was paid");
        else if (now > SignBy)
            Fail("the command ended before the payment was made; nothing was paid");
        return IsOpen;
    }

    /// <summary>Takes the requests of one round.</summary>
    /// <param name="sharers">The number of orders that they serve.</param>
    /// <param name="index">This order's index among them.</param>
    public void OnSigned(IReadOnlyList<OrderStep> steps, int sharers, int index)
    {
        Invariant.Require(
            !_steps.Exists(static one => one.Step.IsLast && (one.Step.IsInFlight || one.Step.IsApplied)),
            "no earlier request that pays this order is in flight or applied");
        (_retries, _rounds, _refusal) = (_retries + (Setback is null ? 0 : 1), _rounds + 1, "");
        _steps.AddRange(steps.Select(step => (step, sharers, index)));
        Reason = Reverts > 0 ? $"{Reverted}; it has been submitted again" : "";
        if (goal!.Kind == GoalKind.PayAll && steps is [{ IsLast: true } last])
            Units = last.Effect.Outputs[0].Amount;
    }

    /// <summary>A request never left this node. Those of other orders are ignored.</summary>
    public void OnRefused(Bytes32 hash, string reason)
    {
        if (_steps.RemoveAll(one => one.Step.Hash == hash) > 0)
            _refusal = reason;
    }

    public void Await(string reason) => Reason = Reverts > 0 ? $"{Reverted}; {reason}" : reason;

    public void Fail(string reason) => Become(OrderStatus.Failed, Cause(reason));

    public void Abandon(string reason) => Become(OrderStatus.Unknown, Cause(reason));

    /// <param name="steps">The book's, by hash.</param>
    public static TrackedOrder Read(ref CanonicalReader reader, IReadOnlyDictionary<Bytes32, OrderStep> steps)
    {
        var order = new TrackedOrder(
            reader.I64(), reader.Text(int.MaxValue), reader.Flag() ? OrderGoal.Read(ref reader) : null)
        {
            Placed = new(reader.I64()),
            SignBy = reader.Flag() ? new Instant(reader.I64()) : null,
            Record = (OrderRecord)reader.U8(),
            Units = reader.U128(),
            _retries = reader.U8(),
            _rounds = reader.U8(),
            _refusal = reader.Text(int.MaxValue),
        };
        order.ReadProgress(ref reader);
        foreach (var (hash, sharers, index) in reader.List(
            int.MaxValue, Bytes32.Length, static (ref r) => (r.B32(), r.U8(), r.U8())))
        {
            if (steps.TryGetValue(hash, out var step) && index < sharers)
                order._steps.Add((step, sharers, index));
            else
                reader.Fail();
        }
        return order;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.I64(id);
        writer.Text(description);
        writer.Flag(goal is not null);
        goal?.Write(writer);
        writer.I64(Placed.Ticks);
        writer.Flag(SignBy is not null);
        if (SignBy is { } signBy)
            writer.I64(signBy.Ticks);
        writer.U8((byte)Record);
        writer.U128(Units);
        writer.U8((byte)_retries);
        writer.U8((byte)_rounds);
        writer.Text(_refusal);
        writer.U8((byte)Status);
        writer.Text(Reason);
        writer.U64(Frame);
        writer.U128(Burned);
        writer.Count(Reverts);
        writer.Count(_steps.Count);
        foreach (var (step, sharers, index) in _steps)
        {
            writer.B32(step.Hash);
            writer.U8((byte)sharers);
            writer.U8((byte)index);
        }
    }

    /// <summary>The first format has the ids of coins that are all spent once the order is complete. It has no
    /// goal, so an open order is followed but gets no further request.</summary>
    public static TrackedOrder ReadFirst(ref CanonicalReader reader)
    {
        var order = new TrackedOrder(reader.I64(), reader.Text(int.MaxValue), null);
        order.ReadProgress(ref reader);
        Coin[] lineage = [.. Canonical.ReadHashes(ref reader, int.MaxValue)
            .Select(static coin => new Coin(coin, 0, default, 0, 0))];
        order._steps.AddRange(
            reader.List(int.MaxValue, Bytes32.Length, OrderStep.ReadFirst).Select(static step => (step, 1, 0)));
        if (order._steps is [.., var last])
            last.Step.Effect = new(lineage, []);
        return order;
    }

    void ReadProgress(ref CanonicalReader reader)
        => (Status, Reason, Frame, Burned, Reverts) = ((OrderStatus)reader.U8(), reader.Text(int.MaxValue),
            reader.U64(), reader.U128(), unchecked((int)reader.U32()));

    void EndWithoutGoal(IReadOnlyList<OrderStep> steps, BranchView view)
    {
        var coins = steps.SelectMany(static step => step.Effect.Inputs).Select(static coin => coin.Id).ToHashSet();
        if (steps.Any(static step => step.Kind == RequestKind.Transfer)
            && view.Funds.Coins.Any(coin => coins.Contains(coin.Id)))
            Fail("the node was restarted before the payment was complete; it was not made");
        else
            Abandon("the node was restarted before it saw the order become final");
    }

    string Cause(string reason) => Reverts > 0 ? $"{Reverted}, and {reason}" : reason;

    void Become(OrderStatus status, string reason)
    {
        (Status, Reason) = (status, reason);
        if (!IsOpen)
            _steps.Clear();
    }
}

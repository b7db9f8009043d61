using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

enum OrderStatus : byte
{
    Waiting,
    Included,
    Final,
    Failed,

    /// <summary>This node cannot tell whether it was carried out, and will not submit it again.</summary>
    Unknown,
}

/// <summary>A payment, a single request, or, with neither, a claim.</summary>
sealed record OrderGoal((Bytes32 To, UInt128 Units)? Payment = null, ICoinRequest? Request = null);

/// <summary>An order from its first request until it is final or has failed.
/// <para>A payment is never made twice. Each step spends a coin of the order's <i>lineage</i> and adds at most one to
/// it, so on any branch the steps form one path with at most one transfer. A new lineage begins only when every earlier
/// transfer has failed or expired in final frames.</para></summary>
/// <param name="goal">Null once it is read from the journal, which may be an older copy that lacks later steps. Such an
/// order is followed and reported, but nothing more is signed for it.</param>
sealed class TrackedOrder(long id, string description, OrderGoal? goal) : ICanonical<TrackedOrder>
{
    /// <summary>Frames within which a request must be included.</summary>
    public const ulong ExpiryFrames = 64;

    const int RetriesMax = 3;
    const string Reverted = "its frame was reverted";

    readonly List<OrderStep> _steps = [];
    readonly List<Bytes32> _lineage = [];
    int _retries;
    string? _refusal;

    public long Id => id;

    public string Description => description;

    public OrderStatus Status { get; private set; }

    /// <summary>Why it failed, or what it waits for.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>The newest frame that included one of its requests; 0 for none.</summary>
    public ulong Frame { get; private set; }

    public UInt128 Burned { get; private set; }

    /// <summary>How often it was included and then reverted.</summary>
    public int Reverts { get; private set; }

    public bool IsOpen => Status is OrderStatus.Waiting or OrderStatus.Included;

    public IReadOnlyList<OrderStep> Steps => _steps;

    IEnumerable<OrderStep> Transfers => _steps.Where(static step => step.Kind == RequestKind.Transfer);

    /// <summary>Why the newest request came to nothing; null if it was applied, or there is none.</summary>
    string? Setback => _refusal
        ?? (_steps is [.., { IsApplied: false } last] ? last.Outcome?.Failure ?? "no frame included it in time" : null);

    /// <summary>Updates the order to what the branch has done with its requests.</summary>
    public void Follow(BranchView view)
    {
        for (var i = 0; i < _steps.Count; i++)
            _steps[i] = _steps[i] with { Outcome = view.Outcomes.GetValueOrDefault(_steps[i].Hash) };
        var done = _steps.Find(static step => step is { IsLast: true, IsApplied: true });
        Frame = done?.Outcome!.Frame ?? _steps.Max(static step => step.Outcome?.Frame) ?? 0;
        Burned = _steps.Where(static step => step.Outcome is { IsFeeBurned: true })
            .Aggregate(UInt128.Zero, static (sum, step) => sum + step.Fee);
        if (done is not null)
            Become(done.IsSettled(view) ? OrderStatus.Final : OrderStatus.Included, "");
        else if (Status == OrderStatus.Included)
        {
            (Reverts, _retries) = (Reverts + 1, 0);
            Become(OrderStatus.Waiting, Reverted);
        }
    }

    /// <summary>For a waiting order without a pending request.</summary>
    /// <returns>What to sign next; null when the order has ended or must wait.</returns>
    public PricedRequest? Plan(BranchView view)
    {
        var coin = view.Coins.FirstOrDefault(one => _lineage.Contains(one.Id));
        var mayGoOn = goal is not null
            && (Setback is null || _retries < RetriesMax && (Reverts > 0 || goal.Payment is not null));
        if (view.IsBehind && (goal is null || mayGoOn && Setback is not null))
            return null;
        if (mayGoOn && coin is not null && Continuation(coin, view) is { } next)
            return next;
        if (Transfers.Any(step => !step.IsSettled(view)))
            Reason = $"{(Reverts > 0 ? Reverted : Setback)}; waiting for final frames, so that it cannot be paid twice";
        else if (_steps.Exists(step => step.IsLast && step.IsUntraceable(view)))
            Become(OrderStatus.Unknown, "this node no longer has the frames that decided it");
        else if (goal is null && (coin is null || !Transfers.Any()))
            Become(OrderStatus.Unknown, Cause("the node was restarted before it saw the order become final"));
        else if (!mayGoOn)
            Fail(goal is null ? "the node was restarted before the payment was complete; it was not made" : Setback!);
        else
            return Beginning(view);
        return null;
    }

    public void OnSigned(PricedRequest priced, Request request, BranchView view)
    {
        var hash = request.RequestHash();
        (_retries, _refusal) = (_retries + (Setback is null ? 0 : 1), null);
        _steps.Add(new(hash, priced.Body.Kind, view.Final, request.Expires, request.Fee,
            goal!.Payment is null || priced.Body is Transfer));
        Reason = Reverts > 0 ? $"{Reverted}; it has been submitted again" : "";
        if (goal.Payment is null)
            return;
        var inputs = view.Coins.Where(coin => Spends(priced, coin)).ToList();
        if (_lineage.Count == 0)
            _lineage.Add(inputs[0].Id);
        if (priced.Body is Transfer)
            return;
        var amount = priced.Body is Split split
            ? split.Amounts[0]
            : inputs.Aggregate(UInt128.Zero, static (sum, coin) => sum + coin.Amount) - request.Fee;
        _lineage.Add(Coin.Of(hash, 0, amount, inputs[0].Owner, 0).Id);
    }

    /// <summary>A request never left this node. Those of other orders are ignored.</summary>
    public void OnRefused(Bytes32 hash, string reason)
    {
        if (_steps.RemoveAll(step => step.Hash == hash) > 0)
            _refusal = reason;
    }

    public void Fail(string reason) => Become(OrderStatus.Failed, Cause(reason));

    public static TrackedOrder Read(ref CanonicalReader reader)
    {
        var order = new TrackedOrder(reader.I64(), reader.Text(int.MaxValue), null)
        {
            Status = (OrderStatus)reader.U8(),
            Reason = reader.Text(int.MaxValue),
            Frame = reader.U64(),
            Burned = reader.U128(),
            Reverts = unchecked((int)reader.U32()),
        };
        order._lineage.AddRange(Canonical.ReadHashes(ref reader, int.MaxValue));
        order._steps.AddRange(reader.List(int.MaxValue, Bytes32.Length, OrderStep.Read));
        return order;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.I64(id);
        writer.Text(description);
        writer.U8((byte)Status);
        writer.Text(Reason);
        writer.U64(Frame);
        writer.U128(Burned);
        writer.Count(Reverts);
        Canonical.WriteHashes(writer, _lineage);
        writer.Count(_steps.Count);
        foreach (var step in _steps)
            step.Write(writer);
    }

    /// <summary>The next step of a payment, if there is one that spends this coin.</summary>
    PricedRequest? Continuation(Coin coin, BranchView view)
    {
        var (to, units) = goal!.Payment!.Value;
        var next = Payment.Next([coin], units, to, view.Fees) ?? Payment.Next(view.Coins, units, to, view.Fees);
        return next is not null && Spends(next, coin) ? next : null;
    }

    PricedRequest? Beginning(BranchView view)
    {
        if (goal is { Payment: null, Request: null })
            return Claiming(view);
        _lineage.Clear();
        var next = goal!.Payment is var (to, units)
            ? Payment.Next(view.Coins, units, to, view.Fees)
            : Payment.Priced(goal.Request!, view.Coins, view.Fees);
        if (next is null)
        {
            Fail($"this node's coins do not cover the amount{(view.Fees.AreAsked ? " and the fee" : "")}; "
                + "`quil token claim` turns final earnings into a coin");
        }
        return next;
    }

    PricedRequest? Claiming(BranchView view)
    {
        if (view.Proof is not { } proof)
            Fail("no frame is final yet: a new network needs a few checkpoints, with more than two thirds of the "
                + "members online; try again when `quil status` shows a final frame");
        else if (Reverts > 0 && proof.Target.Number + ExpiryFrames / 2 < view.ExecutedUpTo)
            Reason = $"{Reverted}; waiting for a recent final frame to claim with";
        else
            return new(new Claim(proof));
        return null;
    }

    string Cause(string reason) => Reverts > 0 ? $"{Reverted}, and {reason}" : reason;

    void Become(OrderStatus status, string reason)
    {
        (Status, Reason) = (status, reason);
        if (IsOpen)
            return;
        _steps.Clear();
        _lineage.Clear();
    }

    static bool Spends(PricedRequest request, Coin coin) => request.Body switch
    {
        Transfer transfer => transfer.Coin == coin.Id,
        Split split => split.Coin == coin.Id,
        Merge merge => merge.Coins.Contains(coin.Id),
        _ => false,
    };
}

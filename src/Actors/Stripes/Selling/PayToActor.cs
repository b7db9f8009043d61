using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Market;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>To /user/pay-to. Answer: <see cref="PayToView"/>.</summary>
sealed record GetPayTo;

/// <param name="To">The wallet's address.</param>
/// <param name="Holder">/user/holder.</param>
sealed record PayToPorts(
    Bytes32 To, Genesis Genesis, IActorRef Holder, MarketPayer Payer, Func<Task<MarketWallet?>> FindWallet)
{
    /// <summary>False if the setting has the address in hex.</summary>
    public bool HasChecksum { get; init; } = true;
}

/// <summary>/user/pay-to: places the orders of a <see cref="PayToPlan"/>. It has no state of its own, since the
/// holder's order book tells when it last paid, and sees each order through.</summary>
sealed class PayToActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan AskTimeout = TimeSpan.FromMinutes(1);

    readonly PayToPorts _ports;
    readonly ConsensusProfile _profile;
    Checked _last = new("it has not looked at its money yet");

    PayToActor(PayToPorts ports)
    {
        (_ports, _profile) = (ports, ports.Genesis.Profile);
        Receive<GetPayTo>(_ => Sender.Tell(
            new PayToView(CoinAddress.Format(ports.To, ports.Genesis.Chain), _last.Report)));
        Receive<CheckDue>(_ =>
        {
            var now = Clock.Now(Context.System);
            Background.Pipe(() => CheckAsync(now), Self, failure: static e => Checked.Failed(e.Message));
        });
        Receive<Checked>(OnChecked);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(PayToPorts ports) => NodeProps.Of(() => new PayToActor(ports));

    public IReadOnlyDictionary<string, object?> Inspect()
        => new Dictionary<string, object?> { ["report"] = _last.Report };

    protected override void PreStart() => Self.Tell(new CheckDue());

    void OnChecked(Checked result)
    {
        if (result.HasFailed && !_last.HasFailed)
            Context.GetLogger().Warning("earnings for quil.holder.pay-to: {0}", result.Report);
        _last = result;
        var checkpoint = TimeSpan.FromMilliseconds(_profile.SlotMilliseconds) * _profile.CheckpointFrames;
        Timers.StartSingleTimer(nameof(CheckDue), new CheckDue(),
            result.IsIdle ? PayToPlan.Period(_profile) / PayToPlan.ChecksPerPeriod : checkpoint);
    }

    async Task<Checked> CheckAsync(Instant now)
    {
        var view = await _ports.Holder.Ask<HolderProcessView>(new GetHolderView(), AskTimeout);
        // An offer can stand while tickets still earn the rest of its bond.
        if (view.Market?.NeededUnits > 0 || !PayToPlan.Allows(view.Market?.State)
            || await _ports.FindWallet() is not { } wallet)
            return new("it sends nothing until its offer stands with its whole bond");
        var book = await _ports.Payer.ReadAsync();
        if (!book.IsOk)
            return Checked.Failed(book.Failure);
        var last = book.Value.Orders.LastOrDefault(order => order.Goal is { IsPayment: true, To: var to }
            && to == _ports.To);
        var report = last is null ? "there was nothing to send yet" : PayToPlan.Describe(last);
        // Other open orders may need the same money.
        if (book.Value.Open.Any() || !PayToPlan.IsDue(last, now, _profile))
            return new(report);
        var payee = await wallet.Client.PayeeAsync(_ports.To);
        if ((payee.Failure ?? ObjectionTo(payee.Value!)) is { } objection)
            return Checked.Failed(objection);
        var isEmpty = false;
        var placed = await _ports.Payer.PlaceAsync(wallet, money =>
        {
            var units = PayToPlan.Amount(money.Units, money.Escrow, _profile);
            isEmpty = units == 0;
            return isEmpty ? report : OrderGoal.Pay(_ports.To, units);
        });
        return placed.IsOk ? new(PayToPlan.Describe(placed.Value))
            : isEmpty ? new(report) { IsIdle = true } : Checked.Failed(placed.Failure);
    }

    string? ObjectionTo(Payee payee) => payee.Refusal(_ports.HasChecksum, _ports.Genesis.Chain)
        ?? (payee.NeedsAgreement(_ports.HasChecksum)
            ? "the market has no record of these hex digits; set it to the output of `quil wallet address`" : null);

    sealed record CheckDue;

    sealed record Checked(string Report) : IDeadLetterSuppression
    {
        public bool HasFailed { get; init; }

        /// <summary>The market was read, and there was nothing to send.</summary>
        public bool IsIdle { get; init; }

        public static Checked Failed(string cause) => new($"it cannot pay now: {cause}") { HasFailed = true };
    }
}

using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Market;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>To a <see cref="TicketActor"/>: the newest verified state, and what its goal lacks in it.</summary>
sealed record BondRead([property: Secret] IMarketClient Client, MarketPosition Position, UInt128 NeededUnits);

/// <summary>Runs a <see cref="TicketScheduler"/> for a holder or a wallet, with a child for each core. It tells its
/// parent a <see cref="HolderTicketsView"/> in each slot while it works, and at each change of state.</summary>
sealed class TicketActor : ReceiveActor, IWithTimers, IInspectable
{
    readonly Bytes32 _key;
    readonly Func<Request, Request> _sign;
    readonly HolderTickets _settings;
    readonly ConsensusProfile _profile;
    readonly TicketScheduler _maker;
    readonly Queue<IActorRef> _idle = new();
    readonly ILoggingAdapter _log = Context.GetLogger();
    BondRead? _read;
    HolderTicketsView? _told;
    bool _isSending;

    TicketActor(Bytes32 key, Func<Request, Request> sign, ConsensusProfile profile, HolderTickets settings)
    {
        (_key, _sign, _profile, _settings) = (key, sign, profile, settings);
        _maker = new TicketScheduler(key, profile, settings.Goal, settings.Cores,
            NodeRandomness.Of(Context.System).Random.Next());
        On<BondRead>(read =>
        {
            _read = read;
            _maker.Observe(read.Position, read.Position.Head.TicketRound(profile.Tickets), read.NeededUnits, Now);
        });
        On<SlotPassed>(_ => _maker.OnSlot(Now));
        On<TicketTried>(tried =>
        {
            _idle.Enqueue(Sender);
            if (tried.Try is { } attempt)
                _maker.OnTried(attempt, tried.Winner, Now);
        });
        On<Sent>(sent =>
        {
            _isSending = false;
            _maker.OnSent(sent.Ticket, sent.Refusal, Now);
            if (sent.Refusal is not null)
                _log.Debug("the market did not take a ticket: {0}", sent.Refusal);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    public static Props Props(
        Bytes32 key, Func<Request, Request> sign, ConsensusProfile profile, HolderTickets settings)
        => NodeProps.Of(() => new TicketActor(key, sign, profile, settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["state"] = _maker.State,
        ["busy cores"] = $"{_settings.Cores - _idle.Count}/{_settings.Cores}",
        ["tries"] = _maker.View.Tries,
    };

    protected override void PreStart()
    {
        for (var core = 1; core <= _settings.Cores; core++)
            Context.ActorOf(_settings.Worker, $"core-{core}");
    }

    void On<T>(Action<T> input) => Receive<T>(message =>
    {
        input(message);
        while (_idle.Count > 0 && _maker.NextTry() is { } attempt)
            _idle.Dequeue().Tell(attempt);
        if (!_isSending && _maker.NextToSend() is { } ticket)
            Send(ticket, _read!);
        var view = _maker.View;
        if (message is not TicketTried || (view.State, view.Won) != (_told?.State, _told?.Won))
            Report(view);
        if (view.FollowsMarket && !Timers.IsTimerActive(nameof(SlotPassed)))
        {
            Timers.StartSingleTimer(
                nameof(SlotPassed), new SlotPassed(), TimeSpan.FromMilliseconds(_profile.SlotMilliseconds));
        }
    });

    void Send(Ticket ticket, BondRead read)
    {
        _isSending = true;
        Background.Pipe(
            () => read.Client.SubmitAsync(ticket, read.Position.Head, _key, _sign),
            Self, success: refusal => new Sent(ticket, refusal), failure: fault => new Sent(ticket, fault.Message));
    }

    void Report(HolderTicketsView view)
    {
        if (_told is not null && view.State != _told.State)
            _log.Info("{0}", TicketViews.Describe(view));
        // A holder that goes on for ever reports at each doubling.
        if (view.Paid > _told?.Paid
            && (_read!.NeededUnits > 0 || long.Log2(view.Paid) > long.Log2(_told.Paid) || _told.Paid == 0))
        {
            _log.Info("tickets since the start: {0} tries, {1} won, {2} paid{3}", view.Tries, view.Won, view.Paid,
                _read.NeededUnits == 0 ? "" : $"; the bond lacks {Amounts.Quil(_read.NeededUnits)}");
        }
        if (view.Problem is { } problem && _told?.Problem is null)
            _log.Warning("{0}", problem);
        _told = view;
        Context.Parent.Tell(view);
    }

    sealed record SlotPassed;

    sealed record Sent(Ticket Ticket, string? Refusal);
}

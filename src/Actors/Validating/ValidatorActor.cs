using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Validating;

/// <summary>To /user/validator. Answered with <see cref="ValidatorStatusRead"/>, or fails with an
/// <see cref="IOException"/>.</summary>
/// <param name="Refreshes">An operator is watching, so the market is read again soon.</param>
/// <param name="Choice">Stored first.</param>
/// <param name="Level">Stored first as <see cref="IValidatorLedger.Level"/>.</param>
sealed record GetValidatorStatus(bool Refreshes = false, ValidatorChoice? Choice = null, int? Level = null);

/// <param name="Ledger">Null unless the validator follows the chain.</param>
sealed record ValidatorStatusRead(ValidatorProcessView View, LedgerReport? Ledger = null)
{
    /// <summary>Null unless the validator's own copy of the chain is current.</summary>
    public FinalMarket? Final => Ledger?.Final;
}

/// <summary>/user/validator of a holder on a market: runs a round of the <see cref="ValidatorAgent"/> in each slot, and
/// each <see cref="KeyOrder"/> between two rounds. A holder that does not validate has no timer once the market has
/// confirmed that.</summary>
sealed class ValidatorActor : ReceiveActor, IWithTimers
{
    const int LookSlotsMax = 64;

    static readonly TimeSpan HolderTimeout = TimeSpan.FromMinutes(1);

    readonly IValidatorLedger _host;
    readonly TimeSpan _slot;
    readonly ValidatorAgent _agent;
    readonly IActorRef _holder;
    readonly Queue<(KeyOrder Order, IActorRef Asker)> _orders = new();
    ValidatorStatusRead _status = new(new(ValidatorStates.Off, 0));
    ValidatorChoice _choice;
    int _looks;
    bool _refreshes, _isBusy;

    ValidatorActor(NodeIdentity identity, HolderSale sale, IValidatorLedger host, IActorRef holder)
    {
        (_host, _slot) = (host, TimeSpan.FromMilliseconds(sale.Market.Genesis.Profile.SlotMilliseconds));
        (_agent, _holder) = (new ValidatorAgent(Context.System, identity, sale, host, Context.GetLogger()), holder);
        Receive<GetValidatorStatus>(OnGet);
        Receive<KeyOrder>(order =>
        {
            _orders.Enqueue((order, Sender));
            Begin();
        });
        Receive<OrderEnded>(ended =>
        {
            _orders.Dequeue().Asker.Tell(ended.Answer);
            _isBusy = false;
            Begin();
        });
        Receive<RoundDue>(_ => Begin());
        Receive<ValidatorStatusRead>(EndRound);
        Receive<Status.Failure>(failure =>
        {
            Context.GetLogger().Error(failure.Cause, "a round of the validator failed");
            EndRound(new(_status.View with { Problem = failure.Cause.Message }));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeIdentity identity, HolderSale sale, IValidatorLedger host, IActorRef holder)
        => NodeProps.Of(() => new ValidatorActor(identity, sale, host, holder));

    protected override void PreStart()
    {
        Adopt(_host.Choice);
        Self.Tell(new RoundDue());
    }

    void OnGet(GetValidatorStatus get)
    {
        try
        {
            _refreshes |= get.Refreshes;
            if (get.Choice is { } choice)
                Adopt(_host.Choice = choice);
            if (get.Level is { } level)
                _host.Level = level;
            Sender.Tell(_status);
        }
        catch (IOException e)
        {
            Sender.Tell(new Status.Failure(e));
        }
    }

    void Adopt(ValidatorChoice choice)
    {
        if (choice == _choice)
            return;
        if (_choice == ValidatorChoice.None)
            Self.Tell(new RoundDue());
        (_choice, _refreshes) = (choice, true);
        _status = _status with { View = _status.View with { State = ValidatorStates.Connecting } };
    }

    void Begin()
    {
        if (_isBusy)
            return;
        _isBusy = true;
        if (_orders.TryPeek(out var next))
        {
            Background.Pipe(() => _agent.CarryOutAsync(next.Order), Self,
                success: static done => new OrderEnded(done),
                failure: static cause => new OrderEnded(new Status.Failure(cause)));
            return;
        }
        (var choice, var refreshes, _refreshes) = (_choice, _refreshes, false);
        Background.Pipe(async () =>
        {
            var (client, copy) = await _holder.Ask<HolderChain>(new GetHolderChain(), HolderTimeout);
            return choice == ValidatorChoice.None ? await _agent.LookAsync(client)
                : await _agent.RunAsync(client, copy, choice, refreshes);
        }, Self);
    }

    void EndRound(ValidatorStatusRead status)
    {
        _isBusy = false;
        // The operator may have chosen during the round.
        if (_choice == ValidatorChoice.None || status.View.State != ValidatorStates.Off)
            _status = status;
        var slots = _choice == ValidatorChoice.None ? Math.Min(++_looks, LookSlotsMax) : 1;
        if (_orders.Count > 0)
            Begin();
        else if (_status.View is not { State: ValidatorStates.Off, Frame: > 0 })
            Timers.StartSingleTimer(nameof(RoundDue), new RoundDue(), slots * _slot);
    }

    sealed record RoundDue;

    sealed record OrderEnded(object Answer);
}

using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>/user/mix: owns the <see cref="MixRounds"/> and the send queues to other members. It handles
/// <see cref="SendMixed"/>, <see cref="WakeMix"/> and <see cref="GetMixStats"/>, and publishes
/// <see cref="BatchMixed"/>, <see cref="BatchEnded"/> and <see cref="MemberBlamed"/>. It stores nothing, and has no
/// timer or child while asleep.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class MixActor : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>The most queries and tickets that may wait for the chain's reply; further ones are refused.</summary>
    const int HeldMax = 1_024;

    const int HeldBytesMax = 1_024;

    readonly MixSettings _settings;
    readonly MixPorts _ports;
    readonly MixRounds _rounds;
    readonly MixSendQueues _queues;
    readonly List<(object Question, IActorRef Asker)> _held = [];
    (MixEpoch Epoch, IActorRef Actor)? _epoch;
    CommsRefused? _refusal;
    MixPhase _phase;
    Instant? _timer;
    long _batch;
    bool _isLooking;

    MixActor(MixSettings settings, MixPorts ports)
    {
        (_settings, _ports) = (settings, ports);
        _rounds = new MixRounds(settings.Rules, settings.Awake, ports.Entropy, Now);
        _queues = new MixSendQueues(ports.Net, Self, settings.Rules.Timeout);
        if (settings.Run == MixRun.Off)
            Off();
        else
            Running();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Now(Context.System);

    MixPhase Phase => _settings.Run == MixRun.Off ? MixPhase.Off
        : _rounds.IsInBatch ? _phase
        : _refusal is not null ? MixPhase.Unavailable
        : _timer is null ? MixPhase.Asleep
        : MixPhase.Resting;

    public static Props Props(MixSettings settings, MixPorts ports)
        => NodeProps.Of(() => new MixActor(settings, ports));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["phase"] = Phase,
        ["mixed"] = _rounds.Tally.Mixed,
        ["aborted"] = _rounds.Tally.Aborted,
    };

    protected override void PreStart()
    {
        if (_settings.Run == MixRun.Off)
            return;
        _ports.Net.Tell(PeerProtocols.Mix.ServedBy(Self) with { RequestBytesMax = _settings.Rules.LetterBytesMax });
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        Advance();
    }

    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    void Off()
    {
        _refusal = new(CommsError.MixUnavailable, "the mix is off on this node", "set quil.mix.run = on-demand");
        Receive<WakeMix>(wake => Answer(wake, Sender));
        Receive<GetMixStats>(query => Answer(query, Sender));
        Receive<SendMixed>(static _ => { });
    }

    void Running()
    {
        On<WakeMix>(OnQuestion);
        On<GetMixStats>(OnQuestion);
        On<RequestReceived>(OnQuestion);
        On<SendMixed>(send =>
        {
            if (send.IsReply)
                _rounds.SendReply(send.Box);
            else
                _rounds.Send(send.Box, Now);
        });
        On<EpochFound>(OnFound);
        On<Due>(_ =>
        {
            _timer = null;
            RefreshEpoch();
        });
        Receive<SendLetter>(_queues.Send);
        Receive<ResponseReceived>(answer => _queues.OnAnswer(answer.From));
        On<RequestFailed>(failed => _rounds.OnLost(MixSendQueues.KeyOf(failed.To), _queues.OnFailure(failed.To)));
        On<PeerDisconnected>(gone => _rounds.OnLost(MixSendQueues.KeyOf(gone.Peer), null));
        On<PhaseEntered>(entered => _phase = entered.Phase);
        On<MemberBlamed>(OnBlamed);
        On<BatchEnded>(OnEnded);
        On<Terminated>(_ =>
        {
            _epoch = null;
            OnEnded(MixEpochActor.Stopped(_batch));
        });
    }

    void On<T>(Action<T> handle) => Receive<T>(message =>
    {
        _rounds.Rewind(Now);
        handle(message);
        Advance();
    });

    /// <summary>While asleep the mix does not follow the chain, so it has to query it first.</summary>
    void OnQuestion(object question)
    {
        if (_rounds.Epoch is not null || _held.Count >= HeldMax
            || question is RequestReceived { Payload.Length: > HeldBytesMax })
        {
            Answer(question, Sender);
            return;
        }
        _held.Add((question, Sender));
        RefreshEpoch();
    }

    void Answer(object question, IActorRef asker)
    {
        switch (question)
        {
            case RequestReceived request:
                // A copy costs less than a new large object for each deal.
                var bytes = request.Lent is null ? request.Payload : request.Payload.ToArray();
                request.Lent?.GiveBack();
                var isTaken = Letter.TryRead(bytes, out var letter)
                    && _rounds.TryAccept(MixSendQueues.KeyOf(request.From), letter, Now);
                asker.Tell(isTaken ? new SendResponse(default) : new RefuseRequest("unknown mix batch"));
                break;
            case GetMixStats:
                asker.Tell(new MixStats(_settings, Phase, _rounds.Epoch, _refusal, _rounds.Waiting, _rounds.Tally));
                break;
            case WakeMix when _rounds.Epoch is null:
                asker.Tell(_refusal ?? EpochFinder.NotReady.Refusal);
                break;
            case WakeMix:
                _rounds.Wake(Now);
                asker.Tell(new MixAwake(_settings.Rules.Round));
                break;
        }
    }

    void RefreshEpoch()
    {
        if (_isLooking)
            return;
        _isLooking = true;
        Background.Pipe(() => EpochFinder.FindAsync(_settings.Rules, _ports), Self,
            failure: static _ => EpochFinder.NotReady);
    }

    void OnFound(EpochFound found)
    {
        _isLooking = false;
        // If the chain is busy, keep the last known members.
        if (found != EpochFinder.NotReady || _rounds.Epoch is null)
            (_rounds.Epoch, _refusal) = found;
        foreach (var (question, asker) in _held)
            Answer(question, asker);
        _held.Clear();
    }

    void OnBlamed(MemberBlamed blamed)
    {
        _rounds.On(blamed);
        Context.GetLogger().Warning("member {0} cheated in batch {1} of the mix: {2}",
            NodeIdentity.AddressOf(blamed.Key).ToShortString(), blamed.Batch, blamed.Offence);
        Context.System.EventStream.Publish(blamed);
    }

    void OnEnded(BatchEnded ended)
    {
        if (!_rounds.TryEnd(ended, _ports.Identity.PublicKey, Now))
            return;
        Context.System.EventStream.Publish(ended);
        if (ended.Abort is null)
            Context.System.EventStream.Publish(new BatchMixed(ended.Boxes));
    }

    void Advance()
    {
        var now = Now;
        if (_settings.Run == MixRun.Always)
            _rounds.Wake(now);
        if (_rounds.TryBegin(now) is { } plan)
            Begin(plan);
        while (_rounds.TryTake(out var input))
            _epoch?.Actor.Tell(input);
        if (!_rounds.IsAwake(now))
        {
            _rounds.Sleep();
            EndEpoch();
        }
        _settings.Metrics?.Set(_rounds.Tally);
        // A running timer is not moved, because its firing refreshes the epoch from the chain.
        Timers.SetDeadline(new Due(), ref _timer, _timer ?? _rounds.Deadline(now), now);
    }

    void Begin(BatchPlan plan)
    {
        var (epoch, ports) = (plan.Epoch, _ports);
        if ((_epoch?.Epoch.Number, _epoch?.Epoch.Id) != (epoch.Number, epoch.Id))
            EndEpoch();
        // Members may change within an epoch, so the name has the first batch too.
        _epoch ??= (epoch, Context.Watch(Context.ActorOf(
            NodeProps.Of(() => new MixEpochActor(epoch, ports)), $"epoch-{epoch.Number}-{plan.Number}")));
        (_batch, _phase) = (plan.Number, MixPhase.Tickets);
        _epoch.Value.Actor.Tell(plan);
    }

    void EndEpoch()
    {
        if (_epoch is { } over)
            Context.Unwatch(over.Actor).Tell(PoisonPill.Instance);
        _epoch = null;
    }

    sealed record Due;
}

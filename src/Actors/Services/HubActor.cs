using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Services;

/// <summary>To /user/os. Answer: <see cref="HubFound"/>.</summary>
/// <param name="RootSecret">Returns the secret for a root access key id, otherwise null.</param>
/// <param name="Dropped">Counts messages by reason.</param>
[Secret]
sealed record FindHub(Func<string, string?> RootSecret, Counter<long> Dropped)
{
    internal int SubscriptionsMax { get; init; } = MqttLimits.SubscriptionsMax;
}

/// <param name="Hub">Null during the backoff after a failure.</param>
sealed record HubFound(IActorRef? Hub) : IDeadLetterSuppression;

/// <summary>To the hub: a client connection opened. The hub echoes it once it owns the connection and is responsible
/// for closing it.</summary>
[Secret]
sealed record LineOpened(IClientLine Line) : IDeadLetterSuppression;

[Secret]
sealed record LineRead(IClientLine Line, byte[] Bytes) : IDeadLetterSuppression;

[Secret]
sealed record LineWritten(IClientLine Line, int Bytes) : IDeadLetterSuppression;

[Secret]
sealed record LineClosed(IClientLine Line) : IDeadLetterSuppression;

/// <summary>/user/os/services/mqtt: runs this node's MQTT front end, the <see cref="Hub"/>. It starts with the first
/// client, and its timer stops while it is idle.</summary>
sealed class HubActor : ReceiveActor, IWithTimers, IInspectable, IHubOutput
{
    readonly Hub _hub;
    readonly Counter<long> _dropped;
    readonly TableClient _table = new(Context.Parent);
    readonly Dictionary<long, CancellationTokenSource> _calls = [];
    bool _isFlushAsked, _isTicking;

    HubActor(ServicesSettings settings, FindHub found)
    {
        _dropped = found.Dropped;
        _hub = new Hub(settings.Account, found.RootSecret, settings.Ports.RandomBytes.Invoke, this)
        {
            SubscriptionsMax = found.SubscriptionsMax,
        };
        Input<LineOpened>(opened =>
        {
            Sender.Tell(opened);
            _hub.OnOpened(opened.Line);
        });
        Input<LineRead>(read => _hub.OnBytes(read.Line, read.Bytes));
        Input<LineWritten>(written => _hub.OnWritten(written.Line, written.Bytes));
        Input<LineClosed>(closed => _hub.OnClosed(closed.Line));
        Input<Tick>(_ => _hub.OnTick());
        Input<Answered>(answered =>
        {
            if (_calls.Remove(answered.Ticket, out var withdrawal))
                withdrawal.Dispose();
            _hub.OnAnswer(answered.Ticket, answered.Answer);
        });
        Receive<FlushDue>(_ => Flush());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServicesSettings settings, FindHub found)
        => NodeProps.Of(() => new HubActor(settings, found));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["connections"] = _hub.Connections,
        ["orders"] = _hub.Orders,
    };

    void IHubOutput.Ask(long ticket, Call call)
    {
        var withdrawal = _calls[ticket] = new CancellationTokenSource();
        Background.Pipe(
            () => _table.AskAsync(call, withdrawal.Token), Self, success: answer => new Answered(ticket, answer));
    }

    void IHubOutput.Withdraw(long ticket) => _calls.GetValueOrDefault(ticket)?.Cancel();

    void IHubOutput.Dropped(string reason, int count)
    {
        if (count > 0)
            _dropped.Add(count, new KeyValuePair<string, object?>(nameof(reason), reason));
    }

    void IHubOutput.GaveUp(string why) => Context.GetLogger().Warning("disconnecting all MQTT clients: {0}", why);

    protected override void PostStop() => _hub.Stop();

    /// <summary>The flush message queues after everything in the mailbox, which therefore forms one batch.</summary>
    void Input<T>(Action<T> take) => Receive<T>(message =>
    {
        SetTime();
        take(message);
        if (!_isFlushAsked)
            Self.Tell(new FlushDue());
        _isFlushAsked = true;
    });

    void SetTime() => (_hub.Now, _hub.Steady) = (Clock.Agreed(Context.System), Context.System.Scheduler.MonotonicClock);

    void Flush()
    {
        _isFlushAsked = false;
        SetTime();
        _hub.Flush();
        if (_isTicking != _hub.IsIdle)
            return;
        _isTicking = !_hub.IsIdle;
        if (_isTicking)
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), MqttLimits.Tick);
        else
            Timers.Cancel(nameof(Tick));
    }

    sealed record Tick;

    sealed record FlushDue : IDeadLetterSuppression;

    [Secret]
    sealed record Answered(long Ticket, Answer Answer) : IDeadLetterSuppression;
}

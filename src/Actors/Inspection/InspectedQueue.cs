using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using Akka.Persistence.Journal;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Inspection;

/// <summary>The instrumented mailbox of every actor in a node. It counts, times and traces messages, and runs
/// inspection requests on the actor's thread without delivering them.</summary>
sealed class InspectedMailbox(Settings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<InspectedQueue>
{
    /// <inheritdoc />
    public override IMessageQueue Create(IActorRef owner, ActorSystem system)
        => new InspectedQueue(owner, InspectedActors.Of(system));
}

/// <summary>An actor's message queue and statistics. Counters are read without synchronisation.</summary>
sealed class InspectedQueue : IMessageQueue, IUnboundedDequeBasedMessageQueueSemantics,
    IUnboundedMessageQueueSemantics
{
    readonly ConcurrentQueue<Envelope> _queue = new();
    readonly InspectedActors _all;
    readonly bool _isFollowed;
    readonly MailboxSpans? _spans;
    Stack<Envelope>? _first;
    ProcessingTimes? _times;
    long _begun;
    long _toldAt;
    int _thread;
    int _every = ProcessingTimes.Every;
    int _untilSample = 1;
    Type? _actorType;
    bool _hasBriefTurns;
    (long Processed, long At) _mark = (-1, 0);

    internal InspectedQueue(IActorRef? owner, InspectedActors all)
    {
        (_all, Owner) = (all, owner as ActorRefWithCell);
        if (Owner is null)
            return;
        Number = all.Add(this);
        _isFollowed = all.Observer?.Follows(Number) == true;
        _spans = TraceSpan.IsEnabled && !_isFollowed ? new(Path!) : null;
    }

    /// <summary>The actor's creation index in its system, from 1.</summary>
    public long Number { get; }

    /// <inheritdoc />
    public bool HasMessages
    {
        get
        {
            if (_begun != 0 && _thread == Environment.CurrentManagedThreadId)
                Ended();
            _spans?.EndIfOwnThread();
            return _first is { Count: > 0 } || !_queue.IsEmpty;
        }
    }

    /// <inheritdoc />
    public int Count => _queue.Count + (_first?.Count ?? 0);

    internal ActorRefWithCell? Owner { get; }

    internal string Path => field ??= Owner!.Path.ToStringWithoutAddress();

    internal ActorCell? Cell => Owner?.Underlying as ActorCell;

    /// <summary>False until the actor exists. Akka.Persistence nests the actor that orders a journal's replies.
    /// </summary>
    internal bool HasBriefTurns
    {
        get
        {
            if (_actorType is null && Cell is { } cell && CellAccess.ActorOf(cell) is { } actor)
            {
                _actorType = actor.GetType();
                _hasBriefTurns = actor is IHasBriefTurns || _actorType.DeclaringType == typeof(AsyncWriteJournal);
            }
            return _hasBriefTurns;
        }
    }

    internal long Processed { get; private set; }

    internal int Restarts { get; set; }

    internal FailureView? LastFailure { get; set; }

    /// <summary>How often an operator has suspended it.</summary>
    internal int Suspensions { get; set; }

    /// <summary>A lower bound on the time spent on the current message, counted from the first inspection.</summary>
    internal TimeSpan BusyFor => new(_mark.Processed == Processed ? _all.Now - _mark.At : 0);

    internal ActorTimesView? Times => _times?.Take();

    /// <inheritdoc />
    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        if (_isFollowed && envelope.Message is not InspectionRequest)
            _all.Observer!.OnTold(Owner!, Unwrap(envelope.Message), envelope.Sender);
        // The next message to be timed is likely to be this one when the queue is empty.
        if (_untilSample == 1 && _toldAt == 0 && _all.MeasuresTimes)
            _toldAt = _all.Now;
        _queue.Enqueue(_spans?.Attach(envelope) ?? envelope);
    }

    /// <inheritdoc />
    public void EnqueueFirst(Envelope envelope)
        => (_first ??= new()).Push(_spans?.AttachToUnstashed(envelope) ?? envelope);

    /// <inheritdoc />
    public bool TryDequeue(out Envelope envelope)
    {
        if (_begun != 0)
            Ended();
        while (_first is { Count: > 0 } ? _first.TryPop(out envelope) : TryDequeueNew(out envelope))
        {
            envelope = _spans?.Begin(envelope) ?? envelope;
            if (envelope.Message is InspectionRequest question)
            {
                question.Run(this, envelope.Sender);
                continue;
            }
            if (envelope.Message is WorkResult result)
            {
                if (result.Stopping.IsCancellationRequested)
                    continue;
                envelope = new Envelope(result.Message, envelope.Sender);
            }
            if (_hasBriefTurns)
                TurnChain.OfThisThread.BreakIfLate();
            Processed++;
            _all.CountMessage();
            _all.Observer?.OnMessage(Owner!, Number, Unwrap(envelope.Message), envelope.Sender);
            _all.Traces.See(Owner!, envelope.Message, envelope.Sender);
            if (_all.MeasuresTimes && --_untilSample == 0)
                Begin();
            return true;
        }
        _spans?.End();
        return false;
    }

    /// <inheritdoc />
    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        _all.Remove(this);
        while (TryDequeue(out var left))
            deadletters.Enqueue(owner, left);
    }

    /// <summary>Unwraps a message, such as one sent by a timer.</summary>
    internal static object Unwrap(object message)
    {
        while (message is IWrappedMessage { Message: { } inner } and not AllDeadLetters)
            message = inner;
        return message;
    }

    internal void Mark()
    {
        if (_mark.Processed != Processed)
            _mark = (Processed, _all.Now);
    }

    bool TryDequeueNew(out Envelope envelope)
    {
        if (!_queue.TryDequeue(out envelope))
            return false;
        if (_isFollowed && envelope.Message is not InspectionRequest)
            _all.Observer!.OnDequeued(Owner!, Unwrap(envelope.Message), envelope.Sender);
        return true;
    }

    void Begin()
    {
        _times ??= new ProcessingTimes();
        _begun = _all.Now;
        _thread = Environment.CurrentManagedThreadId;
        if (_toldAt != 0)
            Waited(_begun - _toldAt);
        _toldAt = 0;
    }

    void Ended()
    {
        var now = _all.Now;
        var ticks = now - _begun;
        _times!.Handled(ticks, _every);
        _all.Meters?.Timed(ticks);
        _every = _untilSample = _times.NextEvery(now, _every);
        _begun = 0;
    }

    void Waited(long ticks)
    {
        _times!.Waited(ticks);
        _all.Meters?.Waited(ticks);
    }
}

/// <summary>An inspection request that the mailbox runs on the actor's thread instead of delivering it.</summary>
sealed record InspectionRequest(Func<InspectedQueue, object?> Ask) : INoSerializationVerificationNeeded,
    INotInfluenceReceiveTimeout, IDeadLetterSuppression
{
    public void Run(InspectedQueue of, IActorRef replyTo)
    {
        object answer;
        try
        {
            answer = new InspectionReply(Ask(of));
        }
        catch (Exception e)
        {
            answer = new Status.Failure(e);
        }
        replyTo.Tell(answer, ActorRefs.NoSender);
    }
}

/// <summary>The reply to a <see cref="InspectionRequest"/>.</summary>
sealed record InspectionReply(object? Value);

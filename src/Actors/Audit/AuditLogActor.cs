using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Audit;

/// <summary>The buffer of a log is no longer empty.</summary>
sealed record AuditBuffered(string Kind);

/// <summary>Stores the buffer now. Like an <see cref="AuditRequest"/>, it is answered by an <see cref="AuditResponse"/>
/// or an <see cref="AuditFailed"/>.</summary>
sealed record FlushAudit(string Kind);

sealed record AuditFailed(string Reason);

/// <summary>/user/audit/KIND: appends to one log, and anchors it. Appending needs no other member. It has no timer
/// while everything is anchored.</summary>
sealed class AuditLogActor : ReceiveActor, IWithTimers
{
    public static readonly TimeSpan WriteAfter = TimeSpan.FromSeconds(1), AnchorAfter = TimeSpan.FromSeconds(5);

    readonly ActorSystem _system = Context.System;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly NodePorts _ports;
    readonly AuditTrail _trail;
    readonly AuditLogId _id;
    readonly AuditStore _store;
    readonly AuditAnchors _anchors;
    readonly Queue<AuditRecord[]> _unwritten = [];
    readonly List<IActorRef> _waiting = [];
    AuditPosition _start, _end;

    /// <summary>The end after a write whose outcome is not known.</summary>
    AuditPosition? _attempted;
    bool _isLoaded, _isAnchoring;

    AuditLogActor(ServicesSettings node, AuditTrail trail, string kind)
    {
        (_ports, _trail, _id) = (node.Ports, trail, new AuditLogId(node.Ports.Identity.PublicKey, kind));
        _store = new AuditStore(_system.Events().Journal!, kind, new AuditCipher(_ports.Keys, _id));
        _anchors = new AuditAnchors(_system, node);
        Receive<AuditBuffered>(_ => Schedule(new WriteDue(), WriteAfter));
        AfterWriting<WriteDue>(static _ => { });
        AfterWriting<FlushAudit>(_ => Sender.Tell(
            trail.Problems.TryGetValue(kind, out var problem) ? new AuditFailed(problem) : AuditResponse.Done));
        AfterWriting<AuditRequest.Search>(search => Reply(() => _store.SearchAsync(search)));
        Receive<AuditRequest.Read>(read => Reply(() => _store.ReadAsync(read)));
        AfterWriting<AnchorDue>(_ => Anchor());
        AfterWriting<AuditRequest.Anchor>(_ =>
        {
            _waiting.Add(Sender);
            Anchor();
        });
        Receive<Anchored>(OnAnchored);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServicesSettings node, AuditTrail trail, string kind)
        => NodeProps.Of(() => new AuditLogActor(node, trail, kind));

    protected override void PostRestart(Exception reason) => Schedule(new AnchorDue(), AnchorAfter);

    void Reply(Func<Task<AuditResponse>> answer)
        => Background.Pipe(answer, Sender, failure: static fault => new AuditFailed(fault.Message));

    void Schedule(object due, TimeSpan after)
    {
        if (!Timers.IsTimerActive(due))
            Timers.StartSingleTimer(due, due, after);
    }

    void AfterWriting<T>(Action<T> then) => ReceiveAsync(Background.Handler<T>(async message =>
    {
        try
        {
            await WriteAsync();
            _trail.Problems.TryRemove(_id.Kind, out _);
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            var problem = $"the audit log '{_id.Kind}' cannot be written: {fault.Message}";
            if (_trail.Problems.TryAdd(_id.Kind, problem))
                _log.Warning("{0}", problem);
            Schedule(new AnchorDue(), AnchorAfter);
        }
        then(message);
    }));

    async Task WriteAsync()
    {
        if (!_isLoaded)
            await LoadAsync();
        await AppendAsync();
        foreach (var batch in _trail.Take(_id.Kind).Chunk(AuditBatch.RecordsMax))
            _unwritten.Enqueue(batch);
        await AppendAsync();
    }

    async Task LoadAsync()
    {
        _end = await _store.FindEndAsync();
        _start = await _store.FindStartAsync() ?? _end;
        if (_attempted == _end)
            _unwritten.Dequeue();
        (_attempted, _isLoaded) = (null, true);
    }

    async Task AppendAsync()
    {
        while (_unwritten.TryPeek(out var records))
        {
            if (_end.Bytes - _start.Bytes > 2 * _ports.Audit!.BytesMax)
                throw new IOException("it is full, and old records expire only once a majority has its hash");
            var (row, end) = _store.Cipher.Encrypt(new AuditBatch(_end, records), _ports.RandomBytes.Invoke);
            (_attempted, _isLoaded) = (end, false);
            await _store.AppendAsync(row, Clock.Now(_system));
            (_end, _attempted, _isLoaded) = (end, null, true);
            _unwritten.Dequeue();
            Schedule(new AnchorDue(), AnchorAfter);
            if (_id.Kind == AuditKinds.Change)
                _trail.Actor.Tell(new AuditCopier.Appended(), ActorRefs.NoSender);
        }
    }

    void Anchor()
    {
        if (_isAnchoring)
            return;
        _isAnchoring = true;
        var round = new Anchored([.. _waiting]);
        _waiting.Clear();
        Background.Pipe(AnchorAsync, Self, success: anchor => round with { Anchor = anchor },
            failure: fault => round with { Failure = new(fault.Message) });
    }

    async Task<AuditAnchor> AnchorAsync()
    {
        if (!_isLoaded && _attempted is null)
            throw new IOException("the journal cannot be read");
        var first = _start.Batch;
        var anchor = await _anchors.AdvanceAsync(_id, _store, _end);
        if (anchor.Start.Batch > first)
            await _store.DeleteToAsync(anchor.Start);
        return anchor;
    }

    void OnAnchored(Anchored round)
    {
        (_isAnchoring, _start) = (false, round.Anchor?.Start ?? _start);
        foreach (var asker in round.Askers)
            asker.Tell((object?)round.Failure ?? AuditResponse.Done);
        if (_waiting.Count > 0)
            Anchor();
        else if (round.Anchor?.End != _end)
            Schedule(new AnchorDue(), AnchorAfter);
    }

    public sealed record AnchorDue;

    sealed record WriteDue;

    sealed record Anchored(IActorRef[] Askers, AuditAnchor? Anchor = null, AuditFailed? Failure = null);
}

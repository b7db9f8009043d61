using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;
using static QuilActors.Actors.Apps.DatabaseSession;

namespace QuilActors.Actors.Apps;

/// <summary>The primary's side of an app's database or volume, for one fencing token. It runs one step at a time: a
/// replication round, or a call of its <see cref="DatabaseSession"/>. Segments and snapshots are stored alongside. It
/// never restarts: after any failure, only a restore from the log is known to be right.</summary>
sealed class DatabaseActor : ReceiveActor, IWithTimers, IInspectable, IHasBriefTurns
{
    const string Name = "database";

    /// <summary>How long detaching waits for the last segment. The rows are safe without it.</summary>
    static readonly TimeSpan LastSegmentWait = TimeSpan.FromSeconds(2);

    readonly InstanceScope _scope;
    readonly DatabasePorts _ports;
    readonly DatabaseLease _lease;
    readonly DatabaseSession _session;
    readonly CancellationToken _stopping = ActorWork.OfThisTurn!.Stopping;
    readonly DatabaseStore _store;
    readonly LogWriter _writer;
    readonly VolumePrimary? _volume;
    IDatabaseFile _file = null!;
    DatabaseRow _database = null!;
    LogUpkeep _upkeep = null!;
    CancellationTokenSource? _snapshot;
    DatabasePhase _phase;
    Step? _wanted;
    TimeSpan? _busySince;
    bool _isPollDue, _isRowStale, _isCopyKept;

    DatabaseActor(InstanceScope scope, DatabaseLease lease, DatabaseSession session, VolumePrimary? volume)
    {
        (_scope, _ports, _lease, _session, _volume) = (scope, scope.Ports.Databases!, lease, session, volume);
        _store = new(scope.Os, scope.Ports.Objects, _stopping);
        _writer = new(_store, lease, scope.RandomBytes);
        On<StepWanted>(wanted => (_wanted, _store.StallMax) = (wanted.Step, DatabaseLimits.StallMax));
        On<RoundWanted>(static _ => { });
        On<WritersWait>(_ => _isPollDue = true);
        On<Tick>(_ => OnTick());
        On<HistoryTick>(_ => Background.Pipe(DescribeAsync, Self, failure: static _ => new Described(null)));
        On<Described>(OnDescribed);
        On<Opened>(OnOpened);
        On<RoundEnded>(OnRoundEnded);
        On<StepEnded>(OnStepEnded);
        On<SegmentEnded>(ended => _upkeep.EndSegment(ended.Failure, Now));
        On<SnapshotEnded>(OnSnapshotEnded);
        On<PassEnded>(OnPassEnded);
        Receive<Status.Failure>(failure => Fail(failure.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    TimeSpan Now => _scope.System.Scheduler.MonotonicClock;

    bool IsSnapshotDue
    {
        get
        {
            _upkeep.Extents = _volume?.Extents?.Estimate(_database, _upkeep.Snapshot);
            return _upkeep.IsSnapshotDue(_database, Now, Clock.Agreed(_scope.System)?.UnixMilliseconds);
        }
    }

    string? SizeWarning => _volume is not null ? _volume.Warning
        : DatabaseLimits.SizeWarning(_database.Head.Image.Bytes, _file.WalBytes, _ports.Files.BytesMax);

    /// <summary>Starts a session as a child. The parent receives <see cref="DatabaseLost"/> if it fails.</summary>
    public static IDatabaseSession Start(
        IActorContext parent, InstanceScope scope, string app, long serial, long token, VolumePrimary? volume)
    {
        var session = new DatabaseSession(scope.System, scope.Ports.Databases!.IsGated);
        session.Actor = parent.ActorOf(
            NodeProps.Of(() => new DatabaseActor(scope, new(app, serial, token), session, volume)),
            parent.Child(Name).IsNobody() ? Name : $"{Name}-{token}");
        return session;
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["phase"] = $"{_phase}".ToLowerInvariant(),
        ["token"] = _lease.Token,
        ["position"] = _session.Status.Sequence,
        ["bytes"] = _session.Status.Bytes,
        ["wal bytes"] = _session.Status.WalBytes,
        ["rounds"] = _session.Status.Rounds,
        ["storing a snapshot"] = _snapshot is not null,
        ["problem"] = _session.Status.Problem,
    };

    protected override void PreStart()
    {
        _ports.Sessions[_lease.App] = _session;
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), DatabaseLimits.Poll);
    }

    protected override void PreRestart(Exception reason, object message)
    {
        Fail(reason);
        base.PreRestart(reason, message);
    }

    protected override void PostStop()
    {
        _session.Dispose();
        _ports.Sessions.TryRemove(new(_lease.App, _session));
        if (_volume is null)
            _file?.Dispose();
        else
            Background.OfNode(_scope.System).Run(() => _volume.CloseAsync(_scope.System));
    }

    void Run<T>(Func<Task<T>> start) => Background.Pipe(() =>
    {
        TurnChain.OfThisThread.Break();
        var step = start();
        _volume?.Track(step);
        return step;
    }, Self);

    void On<T>(Action<T> handle) => Receive<T>(message =>
    {
        try
        {
            if (message is not RoundEnded)
                TurnChain.OfThisThread.Break();
            handle(message);
            if (_busySince is null && _session.Status.Phase != DatabasePhase.Ended)
                BeginNext();
        }
        catch (Exception fault)
        {
            Fail(fault);
        }
    });

    void BeginNext()
    {
        if (_wanted is { } step)
        {
            (_wanted, _busySince) = (null, Now);
            Begin(step);
        }
        else if (_phase is DatabasePhase.Detached or DatabasePhase.Replicating
            && (_isPollDue || _session.Gate.HasWaiters))
        {
            (_isPollDue, _busySince) = (false, Now);
            (var isRowStale, _isRowStale) = (_isRowStale, false);
            var checkpoint = _snapshot is not null ? CheckpointMode.Never
                : IsSnapshotDue ? CheckpointMode.Now : CheckpointMode.WhenDue;
            Run(() => RoundAsync(_session.Gate.BeginRound() || isRowStale, checkpoint));
        }
    }

    void Begin(Step step)
    {
        if (step == Step.Open)
        {
            Run(OpenAsync);
            return;
        }
        _snapshot?.Cancel();
        Run(() => (step, _phase) switch
        {
            (Step.Attach, DatabasePhase.Detached) => AttachAsync(),
            (Step.Stage, DatabasePhase.Detached) => StageAsync(),
            (Step.Resume, DatabasePhase.Staged) => ResumeAsync(),
            (Step.Detach, DatabasePhase.Replicating) => DetachAsync(_upkeep.HasRows),
            (Step.Detach, DatabasePhase.Detached) => Task.FromResult(new StepEnded(_phase, _database, null)),
            _ => throw new InvalidOperationException($"{step} is not possible in the phase {_phase}"),
        });
    }

    // The steps read the file, the database and the phase, which change only between steps.
    async Task<Opened> OpenAsync()
    {
        if (_volume is not null)
            return new(await _volume.OpenAsync(_store, _writer, _lease));
        _file = _ports.Files.Open(_lease.Serial);
        _session.Folder = _file.Folder;
        var plan = await _store.CallAsync<RestorePlan>(DatabaseCalls.Open(_lease));
        if (plan.Database.Head.Image.IsVolume)
            throw DatabaseException.Unavailable($"it has moved into a volume; run `quil app restart {_lease.App}`");
        await DatabaseRestore.ReuseOrRunAsync(_store, plan, _file);
        return new(plan);
    }

    async Task<RoundEnded> RoundAsync(bool mustConfirm, CheckpointMode checkpoint)
    {
        if (mustConfirm)
            _ports.RecentOutput.Record(_lease.Serial, Now);
        var hasOutput = mustConfirm || _ports.RecentOutput.IsFromOtherThan(_lease.Serial, Now);
        var needsPosition = _upkeep.NeedsPosition(_database);
        var batch = _phase == DatabasePhase.Detached ? null
            : await PrepareAsync(checkpoint, hasOutput) ?? (needsPosition ? LogWriter.EmptyBatch(_database) : null);
        if (!mustConfirm && batch is null)
            return new(null, null);
        var confirmed = await _writer.AppendAsync(_database, batch);
        TurnChain.OfThisThread.Resume();
        return new(confirmed, batch);
    }

    async Task<StepEnded> AttachAsync()
    {
        var batch = (await StageAsync()).Batch;
        return new(DatabasePhase.Replicating, await _writer.AppendAsync(_database, batch), batch);
    }

    async Task<StepEnded> StageAsync()
    {
        await _file.AttachAsync();
        var batch = await PrepareAsync(CheckpointMode.WhenDue);
        return new(DatabasePhase.Staged, _database with { Head = batch?.Position ?? _database.Head }, batch);
    }

    async Task<StepEnded> ResumeAsync()
        => new(DatabasePhase.Replicating, await _writer.AppendAsync(_database, null), null);

    async Task<StepEnded> DetachAsync(bool hasRows)
    {
        var batch = await PrepareAsync(CheckpointMode.Never);
        var database = await _writer.AppendAsync(_database, batch);
        _file.Detach();
        // The rows of a sleeping app would stay in every member's memory.
        if (hasRows || batch is not null)
            await Task.WhenAny(StoreSegmentsAsync(database), _scope.System.Delay(LastSegmentWait));
        return new(DatabasePhase.Detached, database, batch);
    }

    async Task<PageBatch?> PrepareAsync(CheckpointMode checkpoint, bool hasOutput = false)
    {
        var changes = await (_volume?.ReadChangesAsync(hasOutput) ?? _file.ReadChangesAsync(checkpoint));
        return await _writer.PrepareAsync(_database, changes);
    }

    /// <summary>A further round puts all that the upload has read into the log.</summary>
    async Task<SnapshotRow> CommitAsync(SnapshotUpload upload, LogWriter writer)
    {
        // The upload outlives this session, and the next one waits for it instead.
        var snapshot = await upload.Stored.WaitAsync(_stopping);
        var end = (await NextRoundAsync()).Head;
        return await writer.AddSnapshotAsync(snapshot with { Row = snapshot.Row with { End = end } });
    }

    async Task<DatabaseRow> NextRoundAsync()
    {
        await _session.Gate.WaitForRoundAsync();
        return _database;
    }

    async Task<SegmentEnded> StoreSegmentsAsync(DatabaseRow database)
    {
        try
        {
            await BackgroundWriter(_stopping).StoreSegmentsAsync(database);
            return new(Failure: null);
        }
        catch (Exception fault)
        {
            return new(fault.Message);
        }
    }

    /// <summary>Its progress does not count for that of the rounds.</summary>
    LogWriter BackgroundWriter(CancellationToken cancel)
        => new(new(_scope.Os, _scope.Ports.Objects, cancel), _lease, _scope.RandomBytes);

    void OnTick()
    {
        if (_store.StalledFor > _store.StallMax)
            throw DatabaseException.Unavailable($"no majority answered for {_store.StallMax.TotalSeconds} s");
        _isPollDue = _phase == DatabasePhase.Replicating;
        if (_isPollDue && _upkeep.TryBeginSegment(Now))
            Background.Pipe(() => StoreSegmentsAsync(_database), Self);
        if (_isPollDue && _database.Head.Image.IsVolume && _volume?.Extents is { } extents)
            BeginPassIfDue(extents);
    }

    void BeginPassIfDue(PrimaryExtents extents)
    {
        var (start, wantsSnapshot) = (_database, IsSnapshotDue && _volume!.Snapshot is null);
        if (!extents.TryBegin(start, _upkeep.Snapshot, wantsSnapshot, Now))
            return;
        var store = new DatabaseStore(_scope.Os, _scope.Ports.Objects, _stopping);
        Background.Pipe(() => _volume!.TrackPass(extents.RunAsync(store, start, wantsSnapshot ? NextRoundAsync : null)),
            Self, success: shared => new PassEnded(start, shared, null),
            failure: fault => new PassEnded(start, null, fault));
    }

    void OnPassEnded(PassEnded ended)
    {
        _volume!.Extents!.End(ended.Fault, Now);
        if (_volume.Extents.IsStale)
            throw DatabaseException.Unavailable("its copy names objects that are gone, and is loaded again");
        MeasureSpace();
        if (ended.Shared is not { } shared || _phase != DatabasePhase.Replicating || !IsSnapshotDue
            || ended.Start.Head.Sequence <= Math.Max(_upkeep.Snapshot.Position.Sequence, _database.DamagedUpTo ?? 0))
            return;
        shared = shared with { IsRepair = _upkeep.IsDamaged(_database), RepackBytes = _upkeep.RepackBytes(_database) };
        CommitWhenStored(_volume.BeginSnapshot(_scope.System, ended.Start, shared, BackgroundWriter, Admission()));
    }

    void CommitWhenStored(SnapshotUpload upload) => BeginSnapshot(writer => CommitAsync(upload, writer));

    async Task<Described> DescribeAsync() => new(
        DatabaseToolCalls.Read<DatabaseSummary>(await _scope.AskTableAsync(DatabaseToolCalls.Describe(_lease.App))));

    /// <summary>An idle primary makes no rounds, and would not learn of damage otherwise.</summary>
    void OnDescribed(Described described)
    {
        Timers.StartSingleTimer(nameof(HistoryTick), new HistoryTick(), DatabaseLimits.HistoryPoll);
        MeasureSpace();
        if (described.Summary is not { } summary)
            return;
        _session.Status = _session.Status with { History = summary.History };
        if (summary.CanShare)
            _volume?.Share(_store, _lease);
        _isRowStale = summary.Database.DamagedUpTo != _database.DamagedUpTo;
        if (summary.Newest is { } newest && newest.Position.Sequence <= _database.Head.Sequence
            && _upkeep.TryAdopt(newest))
            _volume?.EndSnapshot();
    }

    void MeasureSpace() => _upkeep.SpareBytes
        = _scope.Ports.Disks.Select(static disk => disk.SpareBytes).Append(_ports.SpareBytes(DiskUse.NewData)).Min();

    void OnOpened(Opened opened)
    {
        if (_volume?.File is { } file)
        {
            _file = _session.Volume = file;
            file.OnRoundWanted = () => _session.Actor.Tell(new WritersWait(), ActorRefs.NoSender);
        }
        (_upkeep, _isCopyKept) = (new(opened.Plan, Now), opened.Plan.HasDamage);
        Self.Tell(new HistoryTick());
        OnStepEnded(new(DatabasePhase.Detached, opened.Plan.Database, null));
    }

    void OnStepEnded(StepEnded ended)
    {
        _phase = ended.Phase;
        _store.StallMax = _phase == DatabasePhase.Replicating ? DatabaseLimits.PauseMax : DatabaseLimits.StallMax;
        Advance(ended.Database, ended.Batch);
        _session.CompleteCall(_phase == DatabasePhase.Staged ? new DatabaseRound(_lease, ended.Batch).Encode() : []);
    }

    void OnRoundEnded(RoundEnded ended)
    {
        if (ended.Confirmed is not null)
            _session.Status = _session.Status.AfterRound(Now - _busySince!.Value);
        Advance(ended.Confirmed ?? _database, ended.Batch);
        _session.Gate.EndRound();
        if (_phase != DatabasePhase.Replicating)
            return;
        // A snapshot prevents checkpoints, so it gives way before the write-ahead log reaches its limit.
        if (_volume is null && _file.WalBytes > _ports.Files.BytesMax / 2)
            _snapshot?.Cancel();
        if (!IsSnapshotDue)
            return;
        TurnChain.OfThisThread.Break();
        if (_volume?.Snapshot is { } upload)
            CommitWhenStored(upload);
        else if (_volume is { Extents: null })
            CommitWhenStored(_volume.BeginSnapshot(_scope.System, _database, null, BackgroundWriter, Admission()));
        else if (_volume is null && _file.ReadSnapshot() is { } pages)
            BeginSnapshot(writer => writer.StoreSnapshotAsync(_database, pages, Admission()));
    }

    /// <summary>The repair of a damaged history is always attempted, since the data has no other intact copy.</summary>
    SnapshotAdmission Admission()
    {
        var (isRepair, bytes) = (_upkeep.IsDamaged(_database), _upkeep.EstimateSnapshot(_database));
        return upload => isRepair ? upload() : _scope.WithRoomAsync(_lease.App, bytes, upload);
    }

    void Advance(DatabaseRow database, PageBatch? batch)
    {
        (_database, _busySince) = (database, null);
        _volume?.Confirm(database, _phase);
        if (batch is not null)
            _upkeep.OnAppended(batch, Now);
        else
            _volume?.Extents?.OnIdle(Now);
        if (batch is { Objects.Count: > 0 })
        {
            MeasureSpace();
            _volume?.Extents?.OnObjectsAppended(Now);
        }
        var isDamaged = _upkeep.IsDamaged(database);
        var hasLoss = isDamaged || _upkeep.Snapshot.Shared?.LostFiles is not null;
        if (hasLoss != _isCopyKept)
            _file.KeepCopy(_isCopyKept = hasLoss);
        _session.Status = _session.Status with
        {
            Phase = _phase,
            Sequence = database.Head.Sequence,
            Bytes = database.Head.Image.Bytes,
            WalBytes = _file.WalBytes,
            IsDamaged = hasLoss,
            Problem = !_ports.IsGated ? "the output gate is off, so acknowledged writes can be lost"
                : isDamaged ? DatabaseException.DamageWarning
                : SizeWarning ?? _upkeep.Problem ?? _volume?.Extents?.Problem,
        };
    }

    void BeginSnapshot(Func<LogWriter, Task<SnapshotRow>> store)
    {
        _upkeep.BeginSnapshot();
        _snapshot = CancellationTokenSource.CreateLinkedTokenSource(_stopping);
        Background.Pipe(() => store(BackgroundWriter(_snapshot.Token)), Self,
            success: stored => new SnapshotEnded(stored, null), failure: fault => new SnapshotEnded(null, fault));
    }

    void OnSnapshotEnded(SnapshotEnded ended)
    {
        using var snapshot = _snapshot!;
        _snapshot = null;
        // After any other failure, a finished upload can still be committed.
        if (ended.Fault is null or Refusal { Code: AppCalls.Conflict })
            _volume?.EndSnapshot();
        if (ended.Fault is DatabaseException fault && !snapshot.IsCancellationRequested)
            Fail(fault);
        if (ended.Stored is { } stored)
            _upkeep.EndSnapshot(stored, Clock.Agreed(_scope.System)?.UnixMilliseconds);
        else
            _upkeep.FailSnapshot(ended.Fault!.Message, Now);
    }

    void Fail(Exception fault)
    {
        var cause = DatabaseException.From(fault).About(_volume is null ? ImageKind.Database : ImageKind.Volume);
        if (!_session.TryEnd(cause))
            return;
        _ports.Failures.AddOrUpdate(cause.Fault, 1, static (_, count) => count + 1);
        if (cause.HasWrongBytes)
            _ports.DiskFaults.Note($"the {(_volume is null ? "database" : "volume")} of {_lease.App}");
        if (cause.Fault != DatabaseFault.Fenced)
            Context.GetLogger().Warning("app {0}: {1}", _lease.App, cause.Message);
        Context.Parent.Tell(new DatabaseLost(_session, cause));
    }

    sealed record Tick : IDeadLetterSuppression;

    sealed record WritersWait : IDeadLetterSuppression;

    sealed record HistoryTick : IDeadLetterSuppression;

    sealed record Described(DatabaseSummary? Summary) : IDeadLetterSuppression;

    sealed record Opened(RestorePlan Plan) : IDeadLetterSuppression;

    /// <param name="Confirmed">Null if the round had neither changes nor output.</param>
    [Secret]
    sealed record RoundEnded(DatabaseRow? Confirmed, PageBatch? Batch) : IDeadLetterSuppression;

    [Secret]
    sealed record StepEnded(DatabasePhase Phase, DatabaseRow Database, PageBatch? Batch) : IDeadLetterSuppression;

    [Secret]
    sealed record PassEnded(DatabaseRow Start, ManifestUpload? Shared, Exception? Fault) : IDeadLetterSuppression;

    sealed record SegmentEnded(string? Failure) : IDeadLetterSuppression;

    sealed record SnapshotEnded(SnapshotRow? Stored, Exception? Fault) : IDeadLetterSuppression;
}

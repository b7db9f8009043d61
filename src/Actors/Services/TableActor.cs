using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Services;

/// <summary>/user/os/services/table: runs this node's Raft replica and request router (<see cref="RequestRouter"/>).
/// Journal: <see cref="TableEvent"/>. A failed write stops it, and its parent restarts it.</summary>
sealed class TableActor : EventSourcedActor, IWithTimers, IInspectable, IRequestRouterOutput, IHasBriefTurns
{
    public const string Id = "os/table";

    /// <summary>The most events deleted at a time, since the chain writes to the same journal.</summary>
    const int TrimEvents = 128;
    const int TicksPerMembers = 4, TicksPerQuotas = 8;

    readonly ServicesSettings _settings;
    readonly TableLog _log;
    readonly RequestRouter _router;
    readonly TableReads _reads;
    readonly RollbackStatus _rollback = RollbackStatus.Of(Context.System);
    readonly FenceStatus _fence = FenceStatus.Of(Context.System);
    readonly DistanceStatus _distance = DistanceStatus.Of(Context.System);
    readonly LevelStatus _level = LevelStatus.Of(Context.System);
    readonly SortedDictionary<long, (MakeCall Made, IActorRef Sender)> _callers = [];
    long _ticket, _ticks;
    long? _trimmed;

    /// <summary>A verdict is confirmed to the replica only together with members that are at least as new.</summary>
    StateVerdict? _verdict;
    bool _isFlushAsked, _isTrimming, _isMirroring, _hasApps;

    TableActor(ServicesSettings settings)
    {
        var (ports, chance) = (settings.Ports, NodeRandomness.Of(Context.System).Random);
        _settings = settings;
        var key = settings.Account.JournalKeys();
        var pager = new RowPager(Messages.Prefix, ports.Indexes, key, ports.RandomBytes.Invoke)
        {
            BufferBytes = ports.FlushBytes / 2,
        };
        _log = new TableLog(key, ports.RandomBytes.Invoke, pager) { SlackBytes = ports.TableSlackBytes };
        _router = new RequestRouter(ports.Identity.PublicKey, _log, settings.Account, ports.RandomBytes.Invoke,
            new Random(unchecked((int)chance.Next())), this);
        _reads = new TableReads(_log, settings.Account, Self);
        // A random start keeps responses to an earlier incarnation of this actor from matching a call.
        _ticket = (long)(chance.Next() >> 2);
        Recover<TableEvent>(stored =>
        {
            _trimmed ??= LastSequenceNr - 1;
            _log.Replay(LastSequenceNr, stored);
        });
        Recover<RecoveryCompleted>(_ =>
        {
            settings.Consensus.Tell(GetMembers.Instance);
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TableLimits.Tick);
        });
        Input<MakeCall>(made =>
        {
            if (!made.TrySubmit())
            {
                Sender.Tell(Withdrawn);
                return;
            }
            _callers[++_ticket] = (made, Sender);
            _router.Submit(_ticket, made.Call);
        });
        Input<WithdrawCall>(withdraw
            => _router.Withdraw(_callers.FirstOrDefault(caller => caller.Value.Made == withdraw.Made).Key));
        Input<ReadTable>(_ => _reads.Begin(Sender, Steady));
        Input<TableReads.ReadIndexResponse>(told => _reads.On(told, Steady));
        Input<FromReplica>(heard => _router.On(heard.Key, heard.Message));
        Input<ReplicaGone>(gone => _router.OnGone(gone.Key));
        Input<LeaveTable>(_ =>
        {
            _router.Transfer.Leave();
            Sender.Tell(new LeavingTable(_router.Transfer.IsUnderWay, [.. _router.Transfer.LeavingPeers]));
        });
        Input<Tick>(_ => OnTick());
        Input<DeleteMessagesSuccess>(deleted => (_trimmed, _isTrimming) = (deleted.ToSequenceNr, false));
        Command<DeleteMessagesFailure>(_ => _isTrimming = false);
        Input<MembershipStatus>(OnMembers);
        Command<ResourcesMirrored>(_ => _isMirroring = false);
        Command<GetTableHealth>(_ => Sender.Tell(
            new TableHealth(_router.Leader is null, _router.SpaceProblem, BackupPlan.Of(_log.Rows))
            { Voters = RaftReplica.VotersOf(_log.Rows) ?? [], LongLivedTokens = TokenExpiry.LongLivedIn(_log.Rows) }));
        Command<GetLocalTable>(_ => Sender.Tell(new LocalTable(_router.LocalRows, _router.Leader)));
        Command<GetServerRows>(_ => Sender.Tell(JoinService.ServersIn(_router.LocalRows)));
        Command<FlushDue>(_ => Flush());
    }

    public static CallAnswered Stopped { get; } = new(Answer.Unavailable(
        "this node cannot use its journal now; try again or ask another node, and see `quil log`"));

    public static CallAnswered Withdrawn { get; } = new(Answer.Unavailable("the request was cancelled"));

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => Id;

    protected override bool BeginsAnywhere => true;

    protected override bool IsPaced => true;

    static TimeSpan Steady => Context.System.Scheduler.MonotonicClock;

    bool Leads => _router.Leader == _settings.Ports.Identity.PublicKey;

    public static Props Props(ServicesSettings settings) => NodeProps.Of(() => new TableActor(settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["leads"] = Leads,
        ["leader"] = _router.Leader?.ToShortString(),
        ["voters"] = string.Join(' ', _router.Voters.Select(key => key.ToShortString())),
        ["term"] = _log.Term,
        ["entries"] = _log.Position.Index,
        ["rows"] = _log.Rows.Count,
        ["bytes"] = _log.Rows.Bytes,
        ["queueBytes"] = _log.Rows.PagedBytes,
        ["queueBytesMax"] = _router.Quotas.Total,
        ["calls"] = _callers.Count,
    };

    void IRequestRouterOutput.Send(Bytes32 to, TableMessage message)
    {
        // It announces long work, and must not wait for that.
        if (message is TableMessage.ExtendTimeout)
            TurnChain.OfThisThread.Break();
        Context.Parent.Tell(new ToReplica(to, message));
    }

    void IRequestRouterOutput.Reply(long ticket, Answer answer)
    {
        if (_callers.Remove(ticket, out var caller))
            caller.Sender.Tell(new CallAnswered(answer));
    }

    void IRequestRouterOutput.Failed(string what, Exception fault) => Log.Error(fault, "{0} failed", what);

    /// <summary>Stops, since the state in memory is now permanently ahead of the journal.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    protected override void PostStop()
    {
        foreach (var (_, sender) in _callers.Values)
            sender.Tell(Stopped);
        base.PostStop();
    }

    /// <summary>The flush message queues after everything in the mailbox, which therefore commits as one
    /// group.</summary>
    void Input<T>(Action<T> take) => Command<T>(message =>
    {
        SetTime();
        _router.Level = _level.Level;
        _router.RootKey = _settings.Ports.RootKeyFingerprint();
        _router.ReadOnlyReason = _fence.Fence?.Message;
        if (!_rollback.Verdict.IsTrusted(StateParts.Table) && _verdict != _rollback.Verdict)
            _router.OnVerdict(_rollback.Verdict with { Check = StateCheck.Local });
        take(message);
        if (!_isFlushAsked)
            Self.Tell(new FlushDue());
        _isFlushAsked = true;
    });

    void SetTime() => _router.AtAgreed(Clock.Agreed(Context.System), Steady);

    void Flush()
    {
        _isFlushAsked = false;
        SetTime();
        _router.Flush();
        AnnounceApps();
        _reads.Flush(Steady);
        var events = _log.TakeWrite();
        PersistAllAsync(events, stored =>
        {
            if (!ReferenceEquals(stored, events[^1]))
                return;
            SetTime();
            _log.OnWritten();
            Self.Tell(new FlushDue());
        });
        if (_isTrimming || _log.Needless <= (_trimmed ?? 0))
            return;
        _isTrimming = true;
        DeleteMessages(Math.Min(_log.Needless, (_trimmed ?? 0) + TrimEvents));
    }

    void AnnounceApps()
    {
        if (_settings.Ports.Apps is { HasSources: false } apps && _log.Rows.CountUnder(AppSource.Prefix) > 0)
        {
            apps.HasSources = true;
            Context.System.EventStream.Publish(new SourcesFound());
        }
        if (_hasApps
            || !(AppRows.Any(_log.Rows) || DatabaseRetention.HasRows(_log.Rows) || JobStore.HasCommands(_log.Rows)))
            return;
        _hasApps = true;
        Context.System.EventStream.Publish(new AppsFound());
    }

    void OnTick()
    {
        if (_ticks % TicksPerQuotas == 0)
            MeasureSpace();
        _router.Distance = _distance.Distance;
        _router.OnTick();
        if (_router.Recovered is { } episode && _rollback.Verdict.IsLearner(StateParts.Table))
            _rollback.CaughtUp(StateParts.Table, episode);
        if (++_ticks % TicksPerMembers == 0 || _verdict != _rollback.Verdict)
            _settings.Consensus.Tell(GetMembers.Instance);
        if (_isMirroring || !Leads || _fence.Fence is not null || !Resources.ArePending(_log.Rows))
            return;
        _isMirroring = true;
        Background.Pipe(() => MirrorResourcesAsync(new TableClient(Self)), Self, success: () => new ResourcesMirrored(),
            failure: _ => new ResourcesMirrored());
    }

    void MeasureSpace()
    {
        _router.Quotas = _settings.Ports.QueueQuotas.On(_settings.Ports.SpareBytes(), _log.Rows.PagedBytes);
        if (!_hasApps || _settings.Ports.Apps is not { } apps)
            return;
        var rows = _router.LocalRows;
        var all = apps.Directory.All();
        apps.DataBytes = all.Where(static app => app.Manifest.Process is not null)
            .ToDictionary(static app => app.Name, app => app.Pool is null
                ? DatabaseRows.WorkingBytesOf(rows, app.Name) : HostUploadBudget.WorkingBytesOf(rows, app.Name));
        apps.ReceivedBytes = all.Where(static app => app.Pool is not null)
            .ToDictionary(static app => app.Name, app => HostUploadBudget.ReceivedBytesOf(rows, app.Name));
        apps.FootprintBytes = AppFootprint.OfFailover(all, name => apps.DataBytes[name]);
        apps.ShortHistories = [.. all.Where(static app => app.Manifest.Process is { IsStateful: true })
            .Select(app => ShortHistory.Find(rows, app.Name)).OfType<ShortHistory>()];
        _router.Disks = apps.Disks;
    }

    void OnMembers(MembershipStatus standing)
    {
        if (standing.Members.Count == 0)
            return;
        var active = standing.ActiveKeys;
        _router.Members = new TableMembers([.. active], [.. standing.CurrentKeys.Except(active)],
            active.Order().SequenceEqual(_settings.Ports.Genesis.MemberKeys.Order()))
        {
            Expelled = [.. standing.KeysOf(static state => state is MemberState.Evicted or MemberState.Kicked)],
        };
        _router.OnVerdict(_verdict = _rollback.Verdict);
    }

    /// <summary>Writes changed resources to the shards. What fails is still pending at the next tick.</summary>
    async Task MirrorResourcesAsync(TableClient table)
    {
        var genesis = _settings.Ports.Genesis;
        var shards = new ShardClient(_settings.Shards, genesis.Placement);
        // A write wins over those of an earlier leader only if this node has them.
        if (await shards.AskAsync(new SyncShards()) is { IsOk: false })
            return;
        var pending = await table.AskAsync(Resources.Pending);
        if (!pending.IsRefusal && await shards.WriteAsync(Resources.OpsOf(pending)) is null)
            await table.AskAsync(Resources.Done(pending));
    }

    sealed record Tick;

    sealed record FlushDue : IDeadLetterSuppression;

    sealed record ResourcesMirrored : IDeadLetterSuppression;
}

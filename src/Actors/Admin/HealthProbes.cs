using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Admin;

/// <param name="Answer">Null if none came in time.</param>
[Secret]
sealed record Probed(HealthProbes.Kind Kind, object? Answer);

/// <summary>Measures whether the node can serve by trying it, with one probe of each kind under way at most. Part of
/// the admin actor.</summary>
sealed class HealthProbes(
    AdminSettings settings, ProbeSettings node, NodeActors actors, AdminFeed feed, ActorSystem system, IActorRef self)
{
    static readonly TimeSpan Every = TimeSpan.FromSeconds(2), LagEvery = TimeSpan.FromSeconds(10);
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Counting the stored bytes lists every block, so a large store is counted less often.</summary>
    static readonly TimeSpan SpaceEvery = TimeSpan.FromSeconds(30), SpacePerBlock = TimeSpan.FromMilliseconds(5);

    readonly Dictionary<Kind, TimeSpan> _due = [];
    readonly AdminViews _views = new(settings);
    readonly HgClient _client = new(actors.Net, Deadlines.Replica);
    readonly ReplicationLag _lag = new();
    readonly CatchUpMeter _catchUp = new();
    readonly OlderMembers _older = new();
    readonly CounterWindow _repairs = new(HealthModel.RepairWindow);
    readonly CounterWindow _accepted = new(HealthModel.ProofWindow), _missed = new(HealthModel.ProofWindow);
    readonly MemberView[] _founders = [.. node.Founders.Select(static key => new MemberView
    {
        PublicKey = key,
        Address = NodeIdentity.AddressOf(key),
        PeerId = PeerId.FromEd25519(key.ToArray()).ToString(),
    })];
    BlockHealth _blocks = NodeVitals.None.Blocks;
    DiskSpace _space;
    long _committedBytes;
    string[] _olderNames = [];
    TimeSpan? _leaderlessSince;
    string? _tableProblem;
    BackupPlan? _backups;
    IReadOnlyList<AdminToken> _tokens = [];
    string? _readFailure, _appsProblem;
    IReadOnlyList<HealthIssue> _appIssues = [];
    bool _hasRead;

    public enum Kind
    {
        Read,
        Table,
        Blocks,
        Space,
        Lag,
        Apps,
    }

    TimeSpan Now => system.Scheduler.MonotonicClock;

    /// <summary>Starts the probes that are due, and sums up what is known.</summary>
    public NodeVitals OnTick(NodeStatus status, IReadOnlyList<ShardInfo> shards, ClockVerdict clock)
    {
        var active = feed.Members?.Items.Where(static one => one.State == nameof(MemberState.Active)).ToArray()
            ?? _founders;
        var heard = feed.HeardPeers();
        var others = active.Where(one => one.PeerId != status.PeerId).ToLookup(one => heard.Contains(one.PeerId));
        if (feed.AreShardsRead)
            StartDue(others[true], shards);
        // Ignore frames replayed during catch-up: they report proofs missed while the node was offline.
        if (status.EarningsPending || status.Phase is NodePhase.Starting or NodePhase.Recovering
            || status.FramesBehind > AdminActor.FramesPerTurnMax)
        {
            _accepted.Clear();
            _missed.Clear();
        }
        Bytes32[] unreachable = [.. others[false].Select(static one => one.Address)];
        var isLearner = RollbackStatus.Of(system).Verdict.IsLearner(StateParts.Shards | StateParts.Table);
        return new NodeVitals(new HealthFacts
        {
            IsStarting = !feed.AreShardsRead || !_hasRead,
            IsOutsider = feed.Members?.State is "None" or nameof(MemberState.Left) or nameof(MemberState.Kicked),
            ActiveMembers = active.Length,
            Unreachable = [.. unreachable.Select(_views.NameOrAddress)],
            Evicted = [.. FindEvicted(status, heard)],
            Uncompacted = (shards.Sum(static shard => shard.Log.Bytes),
                shards.Max(shard => Clock.Now(system) - shard.Log.Begun).GetValueOrDefault()),
            Lifetime = new(shards.Select(static shard => shard.Versions.Count).DefaultIfEmpty().Max(),
                node.Keys().ChangesInEpoch, node.Keys().Bytes),
            Uncounted = others[true].Count(static one => one.IsRevoked)
                + active.Count(one => isLearner && one.PeerId == status.PeerId),
            OlderMembers = FindOlder(others[true]),
            ReadFailure = _readFailure,
            LagBatches = _lag.Batches,
            Lag = _lag.Time,
            CatchUp = _catchUp.Progress,
            Leaderless = Now - _leaderlessSince,
            TableProblem = _tableProblem,
            AppsProblem = _appsProblem,
            LogProblem = actors.Logs?.Problem,
            LogExportProblem = actors.Logs?.ExportProblem,
            AlertIssues = feed.AlertIssues,
            AppIssues = _appIssues,
            Relays = feed.Relays,
            PortIssues = [.. feed.PortIssues?.Invoke() ?? []],
            AuditProblem = actors.Audit?.Problems.Values.Min(StringComparer.Ordinal),
            State = RollbackStatus.Of(system).Verdict,
            IsClockDisputed = clock.IsDisputed,
            HeadAhead = (status.Head?.Timestamp - Clock.Now(system)).GetValueOrDefault(),
            CertificateIssues = [.. feed.CertificateIssues?.Invoke(system.Scheduler.Now) ?? []],
            Disk = settings.Disk(),
            AppsDisk = settings.AppsDisk(),
            MissingBlocks = _blocks.Missing,
            LostBlocks = _blocks.Lost,
            SweeperLag = _blocks.SweeperLag,
            Fence = FenceStatus.Of(system).Fence is { } fence ? (fence.Reason, fence.Remedy) : null,
            StorageProblems = feed.Storage.Fence is null ? feed.Storage.Problems : feed.Storage.Market?.Problems ?? [],
            BackupProblem = _backups is { } plan ? BackupStatus.Problems(plan, Clock.Now(system)).FirstOrDefault()
                : null,
            SettingsIssues = [.. feed.SettingsIssues?.Invoke() ?? []],
            ReplacedLibrary = feed.ReplacedLibrary?.Invoke(),
            TokenExpires = TokenExpiry.Next(_tokens, Clock.Now(system).UnixMilliseconds),
            LastBackupMs = _backups?.State.Last?.Time ?? 0,
            RecentRepairs = _repairs.Growth(_blocks.Repaired, Now),
            ProofInterval = TimeSpan.FromMilliseconds(node.SlotMilliseconds) * feed.SlotsPerFrame * active.Length,
            RecentProofs =
                (_accepted.Growth((long)status.ProofsAccepted, Now), _missed.Growth((long)status.ProofsMissed, Now)),
        }, _blocks, _space, shards, unreachable);
    }

    public void On(Probed probed)
    {
        var pause = Every;
        switch (probed.Kind, probed.Answer)
        {
            case (Kind.Read, ShardsSynced):
                (_hasRead, _readFailure) = (true, null);
                break;
            case (Kind.Read, var failed):
                _readFailure = (failed as ShardFailed)?.Reason
                    ?? $"the shards did not answer within {(int)ProbeTimeout.TotalSeconds} s";
                pause = TimeSpan.Zero;
                break;
            case (Kind.Table, var table):
                _leaderlessSince = table is TableHealth { LacksLeader: false } ? null : _leaderlessSince ?? Now;
                _tableProblem = (table as TableHealth)?.SpaceProblem;
                _backups = table is TableHealth health ? health.Backups : _backups;
                _tokens = (table as TableHealth)?.LongLivedTokens ?? _tokens;
                if (table is TableHealth { LacksLeader: false, Backups: { } plan } && _readFailure is null)
                    actors.Storage.Tell(new BackupPlanSeen(plan), self);
                break;
            case (Kind.Apps, AppsHealth apps):
                (_appsProblem, _appIssues) = apps;
                break;
            case (Kind.Blocks, BlockHealth blocks):
                _blocks = blocks;
                break;
            case (Kind.Space, var space):
                _space = space as DiskSpace? ?? _space;
                if (_lag.Time > TimeSpan.Zero)
                    _catchUp.Measure(_lag.Batches, _space.BlobBytes, _committedBytes, Now);
                pause = SpaceEvery + SpacePerBlock * _space.Blobs;
                break;
            case (Kind.Lag, Versions versions):
                _lag.Measure(versions.Own.Items.Where(static shard => shard.Epoch != 0).Select(static shard
                    => (shard.ShardId, VersionVector.Of(shard.Versions.Select(one => (one.Author, one.Sequence))))),
                    versions.Others, Now);
                FollowCatchUp(versions.Own);
                pause = _lag.Batches > 0 ? Every : LagEvery;
                break;
        }
        _due[probed.Kind] = Now + pause;
    }

    /// <summary>While the node lags, it asks for the stored bytes after each measurement of the lag. The store limits
    /// how often it really counts them.</summary>
    void FollowCatchUp(ShardList own)
    {
        _committedBytes = own.Items.Sum(static shard => (long)shard.Bytes);
        if (_lag.Time == TimeSpan.Zero)
            _catchUp.OnCaughtUp();
        else if (_due.GetValueOrDefault(Kind.Space) != TimeSpan.MaxValue)
            _due[Kind.Space] = Now;
    }

    IEnumerable<string> FindEvicted(NodeStatus status, HashSet<string> heard) =>
        from member in feed.Members?.Items ?? []
        where member is { State: nameof(MemberState.Evicted), IsRevoked: false } && member.PeerId != status.PeerId
        where !heard.Contains(member.PeerId) && !node.IsGivenUp(member.PublicKey, member.Since)
        select _views.NameOrAddress(member.Address);

    /// <summary>Finds members on an older release, and logs a warning when a new one appears.</summary>
    string[] FindOlder(IEnumerable<MemberView> members)
    {
        var older = _older.Find(feed.Peers.IntersectBy(members.Select(static one => one.PeerId), peer => peer.Id),
            Now, LevelStatus.Of(system).Level);
        string[] names = [.. members.Where(one => older.Contains(one.PeerId))
            .Select(one => _views.NameOrAddress(one.Address))];
        if (names.Except(_olderNames).Any() && HealthModel.OlderRelease(names) is var issue)
            system.Log.Warning("{0}; {1}", issue.Message, issue.Fix);
        return _olderNames = names;
    }

    void StartDue(IEnumerable<MemberView> peers, IReadOnlyList<ShardInfo> shards)
    {
        Start(Kind.Read, () => actors.Shards.Ask<object>(new SyncShards(), ProbeTimeout));
        Start(Kind.Blocks, () => actors.Shards.Ask<object>(new GetBlockHealth(), ProbeTimeout));
        Start(Kind.Space, () => actors.Shards.Ask<object>(new GetDiskSpace(), TimeSpan.FromMinutes(10)));
        if (node.HasServices)
            Start(Kind.Table, () => actors.Files.Ask<object>(new GetTableHealth(), ProbeTimeout));
        if (node.RunsApps)
            Start(Kind.Apps, () => actors.Files.Ask<object>(new GetAppsHealth(), ProbeTimeout));
        if (shards.Count > 0)
            Start(Kind.Lag, () => VersionsAsync(peers, node.Placement.Around(shards[0].ShardId).Generation));
    }

    void Start(Kind kind, Func<Task<object>> probe)
    {
        if (_due.GetValueOrDefault(kind) > Now)
            return;
        _due[kind] = TimeSpan.MaxValue;
        Background.Pipe(() => probe(), self, success: answer => new Probed(kind, answer),
            failure: _ => new Probed(kind, null));
    }

    async Task<object> VersionsAsync(IEnumerable<MemberView> peers, uint generation)
    {
        var request = new GetVersions(generation);
        var replies = await Task.WhenAll(peers.Select(peer => _client.AskAsync(peer.PublicKey, request)));
        return new Versions(await actors.Shards.Ask<ShardList>(new GetShards(), ProbeTimeout),
            replies.OfType<VersionsReply>().SelectMany(static reply => reply.Shards)
                .ToLookup(static one => one.Shard, static one => one.Versions));
    }

    sealed record Versions(ShardList Own, ILookup<uint, VersionVector> Others);
}

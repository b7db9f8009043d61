using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>/user/shards/changeover, the resharding coordinator: records which generation of shards serves, migrates
/// the node to the generation that the chain has decided on, and erases the old one. Journal: <see cref="ShardsKept"/>.
/// A node that stops before the cutover restarts with the old shards.</summary>
sealed class ReshardingActor : NumberedJournal, IWithTimers, IInspectable
{
    /// <summary>A catch-up round with fewer ops leaves little for the final round, during which writes wait.</summary>
    const int FewOps = 8_192;

    /// <summary>Bounds the catch-up rounds when the load never falls below <see cref="FewOps"/>.</summary>
    const int RoundsMax = 16;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan QuietPollInterval = TimeSpan.FromMilliseconds(20);
    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);

    readonly ShardSettings _settings;
    readonly ShardPlacement _first;
    readonly HgClient _client;
    readonly IActorRef _region = Context.Parent;
    ShardsKept _kept;
    ShardPlan? _plan;
    ReplicaRing _ring;
    ShardMigration? _migration;
    ReshardingStage _stage;
    Instant _since;
    string _lastError = "";
    int _rounds;
    bool _isAtWork;
    bool _isClosed;

    /// <summary>Whether this node lost its disk: members hold its batches in the new shards and it holds none, so it
    /// would reuse sequence numbers. Null until a majority has answered.</summary>
    bool? _hasLostDisk;

    ReshardingActor(ShardSettings settings, SetMembers members)
    {
        (_settings, _first) = (settings, settings.Placement());
        (_kept, _ring) = (new ShardsKept(_first.First, []), new ReplicaRing(Own, members));
        _client = new HgClient(settings.Net, AnswerWithin);
        Recover<ShardsKept>(kept => _kept = kept);
        Recover<RecoveryCompleted>(_ =>
        {
            _region.Tell(new ServeShards(Serving));
            Step();
        });
        Command<SetMembers>(known => _ring = new ReplicaRing(Own, known));
        Command<ShardPlan>(plan =>
        {
            _plan = plan;
            if (_migration is null && !Timers.IsTimerActive(nameof(Look)))
                Step();
        });
        Command<Look>(_ => Step());
        Command<Props>(eraser => Sender.Tell(Context.ActorOf(eraser)));
        Command<Polled>(OnPolled);
        Command<Carried>(OnCarried);
        Command<Erased>(erased => Keep(_kept with { Others = [.. _kept.Others.Except([erased.First])] },
            () => Pause(TimeSpan.Zero)));
        Command<Status.Failure>(failure =>
        {
            if (failure.Cause.Message != _lastError)
                ShardLog.ReshardingDelayed(Context, _lastError = failure.Cause.Message);
            Pause(RetryAfter);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => $"shards/{_settings.App}";

    static Instant Now => Clock.Steady(Context.System);

    Bytes32 Own => _settings.Signer.PublicKey;

    ShardPlacement Serving => _first.Around(_kept.Serving);

    public static Props Props(ShardSettings settings, SetMembers members)
        => NodeProps.Of(() => new ReshardingActor(settings, members));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["generation"] = Serving.Generation,
        ["stage"] = _migration is null ? "none" : $"{_stage} for generation {_migration.To.Generation}",
        ["others on the disk"] = _kept.Others,
    };

    void Step()
    {
        if (_isAtWork)
            return;
        if (_migration is { } work)
            Run(() => PollAsync(work, _ring.Others, _stage == ReshardingStage.Quiet));
        else if (_plan is { IsDecided: true, Placement: var next } plan && next.Generation > Serving.Generation)
            Keep(_kept with { Others = [.. _kept.Others.Union([next.First])] }, () => Begin(plan));
        // Only older generations: a newer one belongs to a resharding that a restart interrupted.
        else if (_kept.Others.Where(first => first < _kept.Serving).ToArray() is [var old, ..])
            Run(() => ShardEraser.EraseAsync(Context, _settings, _first.Around(old)));
    }

    void Begin(ShardPlan plan)
    {
        var from = Serving;
        var cuts = from.Numbers.All(shard => plan.LastCutOf(shard) is not null)
            ? from.Numbers.ToDictionary(static shard => shard, shard => plan.LastCutOf(shard)!)
            : null;
        _migration = new ShardMigration(_region, _settings.Rules, from, plan.Placement, cuts);
        (_rounds, _hasLostDisk, _isClosed, _lastError) = (0, null, false, "");
        ShardLog.ReshardingStarted(Context, from, plan.Placement);
        _region.Tell(new PrepareShards(plan.Placement));
        Reach(ReshardingStage.Copying);
        Pause(PollInterval);
    }

    async Task<Polled> PollAsync(ShardMigration work, IReadOnlyList<Bytes32> others, bool isQuiet)
    {
        var (own, open) = (false, 0);
        foreach (var heir in _hasLostDisk is null ? work.To.Numbers : [])
            own |= (await work.LogStateAsync(heir)).Versions[Own] > 0;
        foreach (var parent in isQuiet ? work.From.Numbers : [])
            open += (await work.LogStateAsync(parent)).OpenWrites;
        var replies = await Task.WhenAll(others.Select(one => _client.AskAsync(one, new GetStage(work.To.Generation))));
        return new Polled([.. replies.OfType<StageReply>()], own, open);
    }

    void OnPolled(Polled polled)
    {
        var (work, waited) = (_migration!, Now - _since);
        var needed = (_ring.Members.Count / 2) + 1 - (_ring.Members.Contains(Own) ? 1 : 0);
        ReshardingStage[] others = [.. polled.Others.Select(static reply => reply.Stage)];
        if (others.Length >= needed)
            _hasLostDisk ??= !polled.HasOwn && polled.Others.Any(static reply => reply.HasYours);
        // The chain counts like a member's answer, and is the only source that a non-member has.
        if (_plan!.HasSettled(work.To.Generation))
            others = [.. others, ReshardingStage.Settled];
        var isSettled = others.Contains(ReshardingStage.Settled);
        // Once the new shards have entries, members may purge tombstones, so carried ops could resurrect atoms.
        var carries = !isSettled && _hasLostDisk == false && _ring.Members.Contains(Own);
        var next = _stage == ReshardingStage.Copying ? _stage
            : _isClosed ? ReshardingStage.Serving
            : ReshardingCutover.Next(_stage, others, needed, waited);
        if (_stage == ReshardingStage.Quiet && polled.OpenWrites == 0)
            _region.Tell(new StageReached(ReshardingStage.Quiet));
        else if (next == ReshardingStage.Serving && !_isClosed && waited < ReshardingCutover.QuietMax)
            next = ReshardingStage.Quiet;
        if (_hasLostDisk is null && !isSettled)
        {
            Pause(RetryAfter);
            return;
        }
        if (next == ReshardingStage.Serving)
        {
            _isClosed = true;
            _region.Tell(new CloseShards());
        }
        else if (next != _stage)
            Reach(next);
        Run(() => CarryAsync(work, _stage == ReshardingStage.Copying ? Clock.Now(Context.System) : null, carries));
    }

    static async Task<Carried> CarryAsync(ShardMigration work, Instant? copies, bool carries)
    {
        if (copies is { } now)
            await work.CopyAsync(now);
        return new Carried(carries ? await work.CarryAsync() : 0);
    }

    void OnCarried(Carried carried)
    {
        if (_isClosed)
        {
            var (from, to) = (_migration!.From, _migration.To);
            Keep(new ShardsKept(to.First, [.. _kept.Others.Except([to.First]), from.First]), () =>
            {
                _migration = null;
                _region.Tell(new ServeShards(to));
                ShardLog.ReshardingFinished(Context, to);
                Pause(RetryAfter);
            });
            return;
        }
        if (_stage == ReshardingStage.Copying && (carried.Ops < FewOps || ++_rounds == RoundsMax))
            Reach(ReshardingStage.Ready);
        Pause(_stage == ReshardingStage.Quiet ? QuietPollInterval : PollInterval);
    }

    // Quiet is announced only when no write is in flight.
    void Reach(ReshardingStage stage)
    {
        (_stage, _since) = (stage, Now);
        _region.Tell(new HoldWrites(stage == ReshardingStage.Quiet));
        if (stage != ReshardingStage.Quiet)
            _region.Tell(new StageReached(stage));
    }

    void Keep(ShardsKept kept, Action then)
    {
        _isAtWork = true;
        Persist(kept, _ =>
        {
            _kept = kept;
            then();
        });
    }

    void Run<T>(Func<Task<T>> step)
    {
        _isAtWork = true;
        Background.Pipe(step, Self);
    }

    void Pause(TimeSpan time)
    {
        _isAtWork = false;
        Timers.StartSingleTimer(nameof(Look), new Look(), time);
    }

    sealed record Look;

    sealed record Polled(IReadOnlyList<StageReply> Others, bool HasOwn, int OpenWrites);

    sealed record Carried(long Ops);
}

/// <summary>The resharding journal event: the stored shard generations, each identified by its first number.</summary>
/// <param name="Serving">The newest generation that the node has served.</param>
/// <param name="Others">The generations that are being filled or await deletion.</param>
sealed record ShardsKept(uint Serving, IReadOnlyList<uint> Others) : ICanonical<ShardsKept>
{
    public const string Manifest = "hg.kept";

    public void Write(CanonicalWriter writer)
    {
        writer.U32(Serving);
        writer.Count(Others.Count);
        foreach (var first in Others)
            writer.U32(first);
    }

    public static ShardsKept Read(ref CanonicalReader reader)
        => new(reader.U32(), reader.List((int)ShardPlacement.GenerationMax, sizeof(uint), static (ref r) => r.U32()));
}

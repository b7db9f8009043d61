using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Admin;

/// <summary>/user/admin: collects the admin API's data from events and other actors into the <see cref="AdminFeed"/>,
/// so that viewers add no load to the actors they watch. It polls the chain on every tick and the others once a second,
/// with one outstanding request of each kind.</summary>
sealed class AdminActor : ReceiveActor, IWithTimers
{
    /// <summary>The maximum number of missed frame events to emit in one tick.</summary>
    public const int FramesPerTurnMax = 16;

    const int TicksPerSecond = 4;
    const int TreeDepthMax = 8;

    /// <summary>The maximum number of actors in a tree event; upper levels come first.</summary>
    const int TreeActorsMax = 1000;

    const string LetterEvent = "deadletter";

    /// <summary>Reorganisations that are remembered.</summary>
    const int ReorgsMax = 32;

    /// <summary>Ticks after which an unanswered request is retried.</summary>
    const int RetryAfterTicks = 20;

    readonly AdminSettings _settings;
    readonly NodeActors _actors;
    readonly AdminFeed _feed;
    readonly AdminViews _views;
    readonly HealthProbes? _probes;
    readonly DeadLetterLog _deadLetters = new();
    readonly RecentRewardsCache _hour = new();
    readonly SortedDictionary<string, string> _degraded = new(StringComparer.Ordinal);
    readonly Dictionary<string, long> _asked = new(StringComparer.Ordinal);
    ChainStatus? _chain;
    bool _isMarketOpen;
    IReadOnlyList<ShardInfo> _shards = [];
    Dictionary<string, double> _scores = [];
    IReadOnlyDictionary<string, long> _refused = new Dictionary<string, long>();
    FilesStatus _files = new(0, 0);
    ClockVerdict _clock;
    UInt128 _emitted, _minted;
    ulong? _lastEmittedFrame;
    ulong _headSeen;
    long _turn, _memoryBytes;

    AdminActor(AdminSettings settings, NodeActors actors, AdminFeed feed)
    {
        (_settings, _actors, _feed, _views) = (settings, actors, feed, new AdminViews(settings));
        if (settings.Probes is { } node)
        {
            _probes = new HealthProbes(settings, node, actors, feed, Context.System, Self);
            Receive<Probed>(_probes.On);
        }
        Receive<Tick>(_ => OnTick());
        Receive<ChainStatus>(OnChain);
        Receive<ChainFrames>(OnFrames);
        Receive<ChainEarnings>(OnEarnings);
        Receive<PeerList>(OnPeers);
        Receive<ShardList>(answer =>
        {
            _asked.Remove(nameof(GetShards));
            _shards = answer.Items;
        });
        Receive<TopicList>(answer =>
        {
            _asked.Remove(nameof(GetTopics));
            _feed.Topics = answer;
        });
        Receive<MembershipStatus>(answer =>
        {
            _asked.Remove(nameof(GetMembers));
            _isMarketOpen = answer.IsMarketOpen;
            if (answer.Head > 0)
                _feed.Members = _views.MembersOf(answer);
        });
        Receive<FilesStatus>(answer =>
        {
            _asked.Remove(nameof(GetFilesStatus));
            (_files, _feed.AreShardsRead) = (answer, !answer.IsStarting);
        });
        Receive<HeadChanged>(fact =>
        {
            _headSeen = fact.Head.Number;
            if (fact.Undone.Count > 0)
                _feed.Reorgs = [new ReorgView(Clock.Now(Context.System), fact.Undone.Count, fact.Applied.Count,
                    fact.Head.Number, fact.HeadSelector), .. _feed.Reorgs.Take(ReorgsMax - 1)];
            // Emit events for the frames that replaced reverted ones.
            if (fact.Undone.Count > 0 && fact.Applied.Count > 0 && fact.Applied[0].Header.Number <= _lastEmittedFrame)
                _lastEmittedFrame = fact.Applied[0].Header.Number - 1;
        });
        Receive<PeerConnected>(fact => OnPeer(fact.Peer.ToString(), connected: true));
        Receive<PeerDisconnected>(fact => OnPeer(fact.Peer.ToString(), connected: false));
        Receive<ChainStopped>(fact => _feed.StopChain(fact));
        Receive<MeshChanged>(fact => Emit(
            AdminEvents.Mesh, _views.Mesh.EventOf(fact, Clock.Now(Context.System)), AdminJson.Default.MeshEvent));
        Receive<ClockCompared>(fact => _clock = fact.Verdict);
        Receive<ScoreList>(list => _scores = list.Items.ToDictionary(
            score => score.Peer.ToString(), score => score.Report.Score));
        Receive<SubjectDegraded>(fact => _degraded[fact.Subject] = fact.Reason);
        Receive<SubjectRestored>(fact => _degraded.Remove(fact.Subject));
        Receive<DeadLetter>(letter => Count(DeadLetterLog.ClassOf(letter), letter));
        Receive<Dropped>(letter => Count("Dropped", letter));
        Receive<UnhandledMessage>(letter => Count("Unhandled", letter.Recipient, letter.Sender, letter.Message));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AdminSettings settings, NodeActors actors, AdminFeed feed)
        => NodeProps.Of(() => new AdminActor(settings, actors, feed));

    protected override void PreStart()
    {
        foreach (var fact in (Type[])[
            typeof(HeadChanged), typeof(PeerConnected), typeof(PeerDisconnected), typeof(SubjectDegraded),
            typeof(MeshChanged), typeof(ScoreList), typeof(ClockCompared),
            typeof(SubjectRestored), typeof(ChainStopped), typeof(DeadLetter), typeof(Dropped),
            typeof(UnhandledMessage)])
            Context.System.EventStream.Subscribe(Self, fact);
        Timers.StartPeriodicTimer("turn", new Tick(), _settings.Turn);
        Publish();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    void OnTick()
    {
        _turn++;
        // An idle server that nobody watches only asks and then publishes, once a second.
        if (_chain is { IsIdle: true } && _feed.Events.Readers == 0 && _turn % TicksPerSecond > 1)
            return;
        // Capture the tree first, or this tick's requests would show up in mailbox depths.
        if (_turn % TicksPerSecond == 1 && _feed.Events.Readers > 0
            && Inspector.Of(Context.System).Tree("/user", TreeDepthMax, TreeActorsMax) is { } tree)
            Emit(AdminEvents.Actor, tree, AdminJson.Default.ActorView);
        Ask(_actors.Consensus, nameof(GetChainStatus), GetChainStatus.Instance);
        if (_turn % TicksPerSecond == 1)
        {
            Ask(_actors.Net, nameof(GetPeers), new GetPeers());
            Ask(_actors.Shards, nameof(GetShards), new GetShards());
            Ask(_actors.Topics, nameof(GetTopics), new GetTopics());
            Ask(_actors.Files, nameof(GetFilesStatus), new GetFilesStatus());
            Ask(_actors.Consensus, nameof(GetMembers), GetMembers.Instance);
        }
        if (_lastEmittedFrame is null || _headSeen > _lastEmittedFrame)
            Ask(_actors.Consensus, nameof(ListFrames), new ListFrames(null, FramesPerTurnMax));
        Publish();
    }

    /// <summary>Sends a request unless the previous one is still outstanding and has not timed out.</summary>
    void Ask(IActorRef actor, string name, object question)
    {
        if (_asked.TryGetValue(name, out var turn) && _turn - turn < RetryAfterTicks)
            return;
        _asked[name] = _turn;
        actor.Tell(question);
    }

    void OnChain(ChainStatus chain)
    {
        _asked.Remove(nameof(GetChainStatus));
        _chain = chain;
        _feed.SlotsPerFrame = chain.IsIdle ? FramePace.IdleSlots : 1;
        // Deleted blocks are freed, and replicas compared, frame by frame.
        if (chain.IsIdle && _feed.Status?.Health?.Issues.Any(static issue
            => issue.Check is HealthModel.Disk or HealthModel.Shards or HealthModel.Learner) == true)
            Context.System.EventStream.Publish(new FramesWanted());
        _headSeen = Math.Max(_headSeen, chain.Head?.Number ?? 0);
    }

    void OnFrames(ChainFrames frames)
    {
        _asked.Remove(nameof(ListFrames));
        if (frames.Items.Count == 0)
            return;
        foreach (var frame in frames.Items.Reverse().Where(frame => !(frame.Header.Number <= _lastEmittedFrame)))
            Emit(AdminEvents.Frame, _views.FrameOf(frame), AdminJson.Default.FrameView);
        _lastEmittedFrame = frames.Items[0].Header.Number;
        _headSeen = _lastEmittedFrame.Value;
        Ask(_actors.Consensus, nameof(GetEarnings), new GetEarnings(_hour.Missing(FramesPerTurnMax)));
    }

    void OnEarnings(ChainEarnings ledger)
    {
        _asked.Remove(nameof(GetEarnings));
        // The chain is restarting: keep the previous values until it has recovered.
        if (!ledger.IsRead)
            return;
        var phase = _chain is null ? NodePhase.Starting : AdminViews.PhaseOf(_chain.Phase);
        (_emitted, _minted) = (ledger.TotalEmittedUnits, ledger.MintedUnits);
        _hour.Take(ledger.History);
        var view = _views.EarningsOf(ledger, phase, _hour.Sum(Clock.Now(Context.System)));
        var isNew = _feed.Earnings?.Frame != view.Frame || _feed.Earnings.TotalUnits != view.TotalUnits;
        _feed.Earnings = view;
        if (isNew)
            Emit(AdminEvents.Earning, view, AdminJson.Default.EarningsView);
    }

    void OnPeers(PeerList peers)
    {
        _asked.Remove(nameof(GetPeers));
        (_feed.ConnectionEnds, _feed.Advertised) = (peers.Ends, peers.Advertised);
        _refused = peers.Refused;
        _feed.Peers = [.. peers.Items.Select(_views.PeerOf)
            .Select(view => view with { Score = _scores.TryGetValue(view.Id, out var score) ? score : null })];
    }

    void OnPeer(string peer, bool connected)
    {
        Emit(AdminEvents.Peer, new PeerEvent(peer, connected, Clock.Now(Context.System)), AdminJson.Default.PeerEvent);
        Ask(_actors.Net, nameof(GetPeers), new GetPeers());
    }

    void Count(string @class, AllDeadLetters letter)
        => Count(@class, letter.Recipient, letter.Sender, letter.Message);

    void Count(string @class, IActorRef recipient, IActorRef sender, object message)
    {
        var line = new DeadLetterLine(
            @class, PathOf(recipient), PathOf(sender), message.GetType().Name, Clock.Now(Context.System));
        _deadLetters.Add(line);
        InspectedActors.Of(Context.System).Meters?.DeadLetter(@class);
        _feed.Letters.Add(LetterEvent, JsonSerializer.SerializeToUtf8Bytes(line, AdminJson.Default.DeadLetterLine));
    }

    static string PathOf(IActorRef? actor) => actor is null ? "" : actor.Path.ToStringWithoutAddress();

    void Publish()
    {
        _feed.DeadLetters = _deadLetters.ToList();
        // It costs more than the rest of the status.
        if (_turn % TicksPerSecond == 0)
            _memoryBytes = _settings.MemoryBytes();
        var status = StatusNow();
        _feed.Vitals = _probes?.OnTick(status, _shards, _clock) ?? NodeVitals.None;
        _feed.Status = status = HealthModel.Apply(status, _feed.Vitals.Facts);
        // Without readers, the event only has to be recent enough for the next one to start with.
        if (_feed.Events.Readers > 0 || _turn % TicksPerSecond == 0)
            Emit(AdminEvents.Overview, status, AdminJson.Default.NodeStatus);
    }

    NodeStatus StatusNow()
    {
        var identity = _settings.Identity;
        var earnings = _feed.Earnings;
        return new NodeStatus
        {
            Name = identity.Name,
            PeerId = identity.PeerId.ToString(),
            Version = _settings.Version,
            Address = identity.Address,
            ChainAddress = _views.ChainAddressOf(identity.Address),
            Phase = _chain is null ? NodePhase.Starting
                : _degraded.Count > 0 ? NodePhase.Degraded
                : AdminViews.PhaseOf(_chain.Phase),
            PhaseReason = _degraded.Count > 0 ? string.Join("; ", _degraded.Values) : _chain?.Reason ?? "",
            Head = _chain is null ? null : _views.HeadOf(_chain),
            Final = _chain?.Finality is { } finality
                ? _views.FinalityOf(finality, _chain.Head?.Number ?? 0, _chain.Phase)
                : null,
            MasterNumber = _chain?.MasterNumber ?? 0,
            FramesBehind = _chain?.FramesBehind ?? 0,
            FramesMade = _chain?.FramesMade ?? 0,
            FramesFollowed = _chain?.FramesFollowed ?? 0,
            Peers = _feed.Peers.Count,
            ClockAheadSeconds = _clock.Peers == 0 ? null : _clock.Ahead.TotalSeconds,
            Clock = _clock.Text,
            ClockIsOff = _clock.IsOff,
            SilentPeers = _feed.Peers.Count(peer => peer.SilentSeconds is not null),
            InboundPeers = _feed.Peers.Count(peer => peer.Direction == "inbound"),
            InboundRefused = _refused,
            Meshes = [.. (_feed.Topics?.Items ?? []).Select(
                topic => new MeshSize(topic.Topic, topic.Mesh.Count, topic.Subscribers.Count))],
            GossipDropped = (ulong)(_feed.Topics?.Totals
                .Where(total => total.Key is "drop_own" or "drop_forward").Sum(total => total.Value) ?? 0),
            Shards = _shards.Count,
            Vdf = _chain is null ? null : _views.VdfOf(_chain) with { IsMarketOpen = _isMarketOpen },
            MemoryBytes = _memoryBytes,
            UptimeSeconds = Context.System.Uptime.TotalSeconds,
            Objects = _files.Objects,
            ProofsAccepted = earnings?.ProofsAccepted ?? 0,
            ProofsMissed = earnings?.ProofsMissed ?? 0,
            EarnedUnits = earnings?.TotalUnits ?? 0,
            EarningsPending = earnings is null,
            EmittedUnits = _emitted,
            MintedUnits = _minted,
            RevertedUnits = earnings?.RevertedUnits ?? 0,
            Degraded = [.. _degraded.Select(pair => $"{pair.Key}: {pair.Value}")],
        };
    }

    void Emit<T>(string type, T view, JsonTypeInfo<T> json)
        => _feed.Events.Add(type, JsonSerializer.SerializeToUtf8Bytes(view, json));

    sealed record Tick;
}

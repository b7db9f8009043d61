using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Keys;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Root;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.Sim.Hosts;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A simulated network of full nodes (<c>system = house</c> in scenarios). Each runs the production actor tree
/// on the <see cref="World"/>'s simulated disk, clock and network.</summary>
public sealed class HouseNetwork
{
    const int KeyBytes = 32;

    readonly World _world;
    readonly HouseSettings _settings;
    readonly List<NodeIdentity> _identities = [];
    readonly List<SimHolder> _holders = [];
    readonly Dictionary<int, Genesis> _genesisByNode = [];
    readonly Dictionary<int, int> _originals = [];
    readonly byte[] _clusterKey;
    readonly byte[] _vdfSecret;
    readonly SimSignatures _signatures = new();
    readonly Dictionary<int, int[]> _dials;
    readonly ChainProgress _progress;
    VdfArithmetics? _arithmetics;

    HouseNetwork(World world, int nodes, HouseSettings settings)
    {
        (_world, _settings) = (world, settings);
        _clusterKey = world.Stream("cluster-key").Bytes(KeyBytes);
        _vdfSecret = world.Stream("vdf").Bytes(KeyBytes);
        for (var i = 0; i < nodes; i++)
            AddIdentity();
        _dials = Topology(world.Stream("topology"), nodes, settings.Mix is null ? settings.Dials : nodes)
            .Index().ToDictionary();
        Genesis = new Genesis(
            settings.Crypto == CryptoMode.Real ? HouseSettings.RealProfile : settings.Chain,
            new Bytes32(world.Stream("filter").Bytes(KeyBytes)),
            new Instant(NodeClock.StartUtcTicks).UnixMilliseconds, world.Stream("genesis").Bytes(KeyBytes),
            Vocabulary.App, settings.ShardBits,
            [.. _identities.SkipLast(settings.Newcomers).Select(identity => identity.PublicKey).Order()])
        { Level = settings.Level };
        world.GenesisLevel = settings.Level;
        Invariants = new ChainInvariants(world, this);
        _progress = new ChainProgress(world);
        world.Progress = _progress.Of;
    }

    /// <summary>The genesis shared by all nodes.</summary>
    internal Genesis Genesis { get; private set; }

    /// <summary>Tells the checks that all members have lost the frames above this number.</summary>
    internal event Action<ulong>? Rewound;

    internal IReadOnlyList<SimHolder> Holders => _holders;

    internal ReadOnlyMemory<byte> ClusterKey => _clusterKey;

    internal SignatureScheme Signatures => IsReal ? SignatureScheme.Ed25519 : _signatures;

    /// <summary>The target of every schedule.</summary>
    internal MemoryBackupStore Backups { get; } = new();

    internal KeepRule Keep => _settings.Keep;

    internal ChainInvariants Invariants { get; }

    /// <summary>The nodes' identities, by index.</summary>
    internal IReadOnlyList<NodeIdentity> Identities => _identities;

    /// <summary>Adds nodes to an empty world, all of them members of one chain.</summary>
    public static HouseNetwork Build(World world, int nodes, HouseSettings? settings = null)
    {
        var network = new HouseNetwork(world, nodes, settings ?? new HouseSettings());
        world.AddNodes(nodes, network.Start);
        for (var i = 0; i < network._settings.Holders; i++)
            network.StartHolder();
        return network;
    }

    /// <summary>The number of the newest frame on a node's branch, as the node last announced it; 0 before the first.
    /// </summary>
    public ulong HeadOf(SimNode node) => _progress.Of(node).Head;

    /// <summary>The number of the newest frame that a node has announced as final; 0 before the first.</summary>
    public ulong FinalOf(SimNode node) => _progress.Of(node).Final;

    internal void Rewind(ulong frame) => Rewound?.Invoke(frame);

    /// <summary>Makes the chain of a restored account the one that is checked, and that new nodes follow.</summary>
    internal void Succeed(Genesis genesis)
    {
        Genesis = genesis;
        Rewind(0);
    }

    internal SimHolder StartHolder(SaleTerms? sale = null, SimValidator? validator = null)
    {
        var account = new AccountKey(_clusterKey, Signatures);
        _signatures.Register(account);
        AddIdentity($"h{_holders.Count + 1}");
        _holders.Add(new SimHolder(_world, _identities[^1], account, sale, validator));
        return _holders[^1];
    }

    /// <summary>Gives the key of a node to the next one that is added, as a copy of its folder would.</summary>
    internal NodeIdentity ShareIdentity(SimNode original)
    {
        IdentityOf(_world.Nodes[^1]);
        _identities.Add(IdentityOf(original));
        return _identities[^1];
    }

    /// <summary>Adds a stopped machine with a copy of a member's folder. It dials the same peers.</summary>
    internal SimNode AddCopy(SimNode member)
    {
        ShareIdentity(member);
        _originals[_world.Nodes.Count] = member.Index;
        var copy = _world.AddHolder(context =>
        {
            if (context.Node.Starts > 1)
                Start(context);
        }, $"{member}-copy");
        copy.ReplaceDisk(member.Backup());
        copy.StateMarker.Marker = member.StateMarker.Marker;
        return copy;
    }

    /// <summary>Starts a devnet of one member, which shares no secret with this network.</summary>
    internal (SimNode Node, Genesis Genesis, Bytes32 Account) StartForeign(
        string name, int level = ChainLevel.Highest, bool isFairLaunch = false)
    {
        AddIdentity(name);
        var random = _world.Stream($"network:{name}");
        var clusterKey = random.Bytes(KeyBytes);
        var account = new AccountKey(clusterKey, Signatures);
        _signatures.Register(account);
        var profile = HouseSettings.Devnet.Chain with { IsFairLaunch = isFairLaunch };
        var genesis = new Genesis(profile, new Bytes32(random.Bytes(KeyBytes)),
            Genesis.TimeMs + (long)_world.Now.TotalMilliseconds, random.Bytes(KeyBytes), Vocabulary.App, 0,
            [_identities[^1].PublicKey])
        { Level = level };
        var node = _world.AddHolder(context => Start(context, genesis, clusterKey), name);
        node.ForeignObserver = static _ => { };
        return (node, genesis, account.PublicKey);
    }

    /// <summary>A core of a holder, for a network with the fake VDF.</summary>
    internal Props TicketWorker(ConsensusProfile profile)
        => SimTicketWorker.Props(_vdfSecret, profile, _settings.SquaringTime);

    /// <summary>Makes this member publish two conflicting frames whenever it leads.</summary>
    internal void Equivocate(SimNode node)
    {
        var identity = _identities[node.Index];
        Invariants.Signed.Liars.Add(node);
        new Equivocator(_world, node, TwinOf, $"qa/{Genesis.ShortFilter}/frames", identity.Address).Start();

        Frame TwinOf(Frame frame)
        {
            var header = frame.Header with { TimestampMs = frame.Header.TimestampMs + 1 };
            return new Frame((header with
            {
                VdfOutput = SimVdf.Token(
                    _vdfSecret, header.VdfInput().ToArray(), header.Difficulty, header.VdfOutput.Length),
            }).Signed(identity.Seed, _signatures), frame.Body);
        }
    }

    /// <summary>Verifies a header's VDF proof independently of the nodes' verifiers.</summary>
    internal bool IsProved(FrameHeader header)
    {
        var (input, profile) = (header.VdfInput().ToArray(), VdfLink.Profile(Genesis.Profile));
        if (!IsReal)
            return header.VdfOutput.Span.SequenceEqual(
                SimVdf.Token(_vdfSecret, input, header.Difficulty, profile.ProofBytes));
        using var arithmetic = Arithmetics.Create();
        return new WesolowskiVerifier(profile, arithmetic, new DiscriminantCache(1))
            .Verify(input, header.Difficulty, header.VdfOutput.Span).IsValid;
    }

    /// <summary>The simulated VDF's output, at no cost.</summary>
    internal byte[] Prove(Bytes32 challenge, uint squarings, ConsensusProfile profile)
        => SimVdf.Token(_vdfSecret, challenge.ToArray(), squarings, profile.VdfOutputBytes);

    bool IsReal => _settings.Crypto == CryptoMode.Real;

    VdfArithmetics Arithmetics => _arithmetics ??= VdfArithmetics.Auto();

    Props VdfProver
        => IsReal ? VdfProverActor.Props(Arithmetics) : SimVdfProver.Props(_vdfSecret, _settings.SquaringTime);

    Props VdfVerifiers => IsReal ? VdfVerifierPool.Props(Arithmetics)
        : SimVdfVerifiers.Props(_vdfSecret, _settings.SquaringTime * _settings.CheckSquarings);

    TopicsSettings Topics => new()
    {
        Verifiers = 1,
        ScoresInterval = _settings.AdminTurn,
        Router = _settings.Mesh with
        {
            HeartbeatInterval = _settings.Heartbeat,
            Score = new PeerScoreSettings
            {
                DecayInterval = TimeSpan.FromMilliseconds(_settings.Chain.SlotMilliseconds),
            },
        },
    };

    internal NodeIdentity NewSigningKey(string name)
    {
        var seed = _world.Stream("signing-keys").Bytes(KeyBytes);
        var key = new NodeIdentity(name, seed, new OpSigner(seed).PublicKey);
        _signatures.Register(key.PublicKey, seed);
        return key;
    }

    internal LedgerPorts LedgerPortsOf(SimNodeContext context, NodeIdentity key, MarketFile market) => new(
        key, market, context.Transport(key.PeerId),
        new NetSettings { Listen = [SimNetwork.AddressOf(context.Node)], Signatures = Signatures })
    {
        Topics = Topics,
        VdfProver = VdfProver,
        VdfVerifiers = VdfVerifiers,
        RandomBytes = context.RandomBytes,
        Probe = address => Task.FromResult(_world.Nodes.Any(node => node.IsUp
            && SimNetwork.AddressOf(node) == address.WithPeer(null) && !_world.Net.IsBlocked(context.Node, node))),
        StateMarker = context.Node.StateMarker,
        Keep = Keep,
        ReelFrames = _settings.ReelFrames,
        SnapshotFrames = _settings.SnapshotFrames,
    };

    void AddIdentity(string? name = null)
    {
        var seed = SimNode.KeyOf(_world, _identities.Count);
        var identity = new NodeIdentity(name ?? $"n{_identities.Count + 1}", seed, new OpSigner(seed).PublicKey);
        _identities.Add(identity);
        _signatures.Register(identity.PublicKey, seed);
    }

    /// <summary>Makes a node dial these others from its next start on.</summary>
    internal void SetBootstrap(SimNode node, IEnumerable<Bytes32> keys)
    {
        var others = keys.Select(key => _identities.FindIndex(one => one.PublicKey == key)).Except([node.Index]);
        _dials[node.Index] = [.. others.Take(_settings.Dials)];
    }

    /// <summary>A node added later starts as a follower and dials the earlier nodes of its chain.</summary>
    int[] DialsOf(int index)
        => _dials.TryGetValue(index, out var dials) ? dials
            : [.. Enumerable.Range(1, index).Select(i => index - i)
                .Where(other => _genesisByNode.GetValueOrDefault(other)?.Filter == _genesisByNode[index].Filter)
                .Take(_settings.Dials)];

    internal NodeIdentity IdentityOf(SimNode node)
    {
        while (_identities.Count <= node.Index)
            AddIdentity();
        return _identities[node.Index];
    }

    void Start(SimNodeContext context) => Start(context, _genesisByNode.GetValueOrDefault(context.Node.Index, Genesis));

    internal void Start(SimNodeContext context, Genesis genesis, byte[]? foreignKey = null)
    {
        var (index, identity) = (context.Node.Index, IdentityOf(context.Node));
        _genesisByNode[index] = genesis;
        var history = context.Node.Journal.RowsNow(KeyJournal.Id) is [.., var last]
            ? KeyJournal.HistoryOf(last) : KeyHistory.Empty;
        var keys = KeyRing.Of(foreignKey ?? _clusterKey).FollowStored(history, identity.PublicKey, identity.Seed.Span);
        var life = context.Node.Starts;
        var ports = new NodePorts
        {
            Identity = identity,
            Genesis = genesis,
            Transport = context.Transport(identity.PeerId),
            Blobs = context.Node.Blobs,
            StateMarker = context.Node.StateMarker,
            Leases = context.Leases,
            SupportedLevel = () => _settings.SupportedLevel(context.Node),
            ClusterKey = keys.KeyOf(0),
            Keys = new NodeKeyRing(keys),
            MarketCheck = _ => MarketChecker.Trusting(Signatures),
            GarbageGrace = TimeSpan.FromSeconds(30),
            Keep = _settings.Keep,
            ReelFrames = _settings.ReelFrames,
            SnapshotFrames = _settings.SnapshotFrames,
            SlowsWhenIdle = _settings.SlowsWhenIdle,
            TableSlackBytes = _settings.TableSlackBytes,
            Mix = _settings.Mix,
            Audit = _settings.Audit,
            Alerts = _settings.Alerts?.Invoke(context.Node),
            Logs = _settings.Logs,
            LogCollector = _settings.LogCollector,
            Storage = _settings.Storage,
            Holder = _settings.OwnPieces?.Invoke(context.Node),
            Scrub = _settings.Scrub,
            OpenBackups = (_, _) => Backups.Until(() => !context.Node.IsUp || context.Node.Starts != life),
            SharedFiles = _settings.SharedFiles?.Invoke(context.Node),
            HasServices = _settings.HasServices,
            Apps = _settings.Apps?.PortsOf(context, () => ((HouseView)context.Node.View!).Actors.Files),
            RandomBytes = context.RandomBytes,
            Vault = _settings.Talks
                ? new(new SnapshotKeySlots(context.System.Events().Snapshots!),
                    identity.Seed, context.RandomBytes.Invoke)
                : null,
            VdfProver = VdfProver,
            VdfVerifiers = VdfVerifiers,
            Signatures = Signatures,
            Feed = new AdminFeed(),
            Admin = new AdminSettings
            {
                Identity = identity,
                Version = "sim",
                Turn = _settings.AdminTurn,
                Names = _identities.Where(_ => _settings.KnowsNames).DistinctBy(static one => one.Address)
                    .ToDictionary(static one => one.Address, static one => one.Name),
                Disk = () => context.Node.Blobs.Room,
            },
            Indexes = _settings.FlushBytes is { } bytes ? new(null, context.Node.Indexes, bytes) : IndexStore.InMemory,
            Topics = Topics,
            Net = new NetSettings
            {
                Listen = [SimNetwork.AddressOf(context.Node)],
                Bootstrap = [.. DialsOf(_originals.GetValueOrDefault(index, index)).Select(
                    other => SimNetwork.AddressOf(other).WithPeer(_identities[other].PeerId))],
            },
        };
        if (_settings.FlushBytes is { } flushBytes)
        {
            ports = ports with
            {
                Shelves = context.Node.Shelves,
                FlushBytes = flushBytes,
                SnapshotPageBytes = (int)(flushBytes / 2),
                SnapshotEveryOps = 64,
            };
        }
        ((Akka.Actor.ExtendedActorSystem)context.System)
            .SystemActorOf(NodeRestarter.Props(_world, context.Node), "keeper");
        var actors = NodeSupervisor.Start(context.System, ports);
        if (_settings.Apps is not null)
            SimHostDialer.Accept((SimTransport)ports.Transport, context.System, actors.Files);
        _settings.Builds?.Start(context, ports, actors.Files);
        _settings.SharedSettings?.Start(context, ports, actors.Files);
        context.Node.View = new HouseView(actors)
        {
            Feed = ports.Feed,
            Keys = ports.Keys,
            Ports = ports,
        };
    }

    /// <summary>A ring, which connects all, and random chords.</summary>
    static int[][] Topology(SimRandom random, int nodes, int dials)
    {
        var topology = new int[nodes][];
        for (var i = 0; i < nodes; i++)
        {
            var others = new SortedSet<int>();
            if (nodes > 1)
                others.Add((i + 1) % nodes);
            while (others.Count < Math.Min(dials, nodes - 1))
            {
                var other = random.Below(nodes);
                if (other != i)
                    others.Add(other);
            }
            topology[i] = [.. others];
        }
        return topology;
    }
}

/// <summary>Stands in for a service manager: restarts a node whose chain has stopped permanently.</summary>
sealed class NodeRestarter : ReceiveActor
{
    static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(5);

    NodeRestarter(World world, SimNode node) => Receive<ChainStopped>(_ =>
    {
        var life = node.Starts;
        world.After(RestartAfter, () =>
        {
            if (node.Starts != life)
                return;
            node.Crash(CrashMode.KeepJournal);
            node.Start();
        });
    });

    public static Props Props(World world, SimNode node) => NodeProps.Of(() => new NodeRestarter(world, node));

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(ChainStopped));
}

/// <summary>A test's handle on the top-level actors of a simulated full node.</summary>
/// <param name="Actors">The actors of the node's current process.</param>
sealed record HouseView(NodeActors Actors)
{
    internal AdminFeed? Feed { get; init; }

    internal NodeKeyRing? Keys { get; init; }

    internal NodePorts? Ports { get; init; }
}

using System.Diagnostics.Metrics;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Net;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Crypto.Sodium;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Mqtt;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Services;
using QuilActors.Host.Cluster;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Shelves;

namespace QuilActors.Host;

/// <summary>One running node: files, journal, sockets and the actor tree, put together and taken apart.</summary>
public sealed class Node : IAsyncDisposable
{
    /// <summary>The journal's name in a node's data folder.</summary>
    public const string JournalFile = "journal.db";

    /// <summary>Blocks of request bodies that are read at once, and as many that are on their way to the replicas: more
    /// would take memory and win no speed.</summary>
    const int BodyBlocksMax = 8;

    readonly Stack<Func<ValueTask>> _ends = new();

    /// <summary>Cancelled when it ends because another machine is the node, or none can be.</summary>
    readonly CancellationTokenSource _hurry = new();

    ActorSystem? _system;

    Node()
    {
    }

    /// <summary>Completes when the node cannot go on by itself: its chain stopped for good, its actor system ended, or
    /// another machine is this node now.</summary>
    public Task<NodeEnd> Ended { get; private set; } = null!;

    /// <summary>Starts a node, or nothing.</summary>
    /// <param name="settings">Its settings.</param>
    /// <param name="log">Gets a line for each thing worth telling.</param>
    /// <param name="isAgain">Whether it ran before in this process: then it waits for a database that is away.</param>
    /// <param name="cancel">Ends the waiting for its turn.</param>
    /// <param name="cluster">This machine among those of the node; null where it has no others.</param>
    /// <exception cref="SetupException">Files, ports or the disk are not as the node needs them.</exception>
    public static async Task<Node> StartAsync(
        NodeSettings settings, TextWriter log, bool isAgain, CancellationToken cancel, MachineCluster? cluster = null)
    {
        var node = new Node();
        try
        {
            await node.BuildAsync(settings, log, isAgain, cluster, cancel);
            return node;
        }
        catch (Exception e)
        {
            await node.DisposeAsync();
            throw Explain(e) ?? e;
        }
    }

    /// <summary>Stops in the reverse order of the start: edges, actors, sockets, journal.</summary>
    public async ValueTask DisposeAsync()
    {
        while (_ends.TryPop(out var end))
            await end();
    }

    async Task BuildAsync(
        NodeSettings settings, TextWriter log, bool isAgain, MachineCluster? cluster, CancellationToken cancel)
    {
        FreePort.Require(settings.P2p.Listen.Address, settings.P2p.Listen.Port, settings.Node.Name,
            "set quil.p2p.listen to another");
        PendingRestore.CheckDataFolder(settings);
        DataFolder.Make(settings.Node.Data);
        RequiredKeys.Check(settings.Node);
        var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
        var output = new NodeLog(log);
        StoreSetup store;
        await using (cluster is null ? null : await StandByServer.StartAsync(settings, cluster, cancel))
            store = await StoreSetup.OpenAsync(
                settings, identity, _ends.Push, output.Info, isAgain, cancel, cluster?.View);
        store.Node.Lost.Register(_hurry.Cancel);
        await PendingRestore.CompleteAsync(settings, store.KeySlots);
        var genesis = GenesisSetup.Read(settings.Node.GenesisFile);
        var vdf = VdfSetup.Arithmetics(settings.Vdf);
        VdfSetup.Require(settings.Vdf, genesis.Profile);

        var transport = new TcpTransport(new ConnectionIdentity(identity.PublicKey.ToArray(), identity.Seed.Span,
            RandomNumberGenerator.GetBytes(32), settings.P2p.Security), TimeProvider.System,
            new TcpSettings { Faults = settings.Links });
        _ends.Push(transport.DisposeAsync);
        var disk = cluster?.Disk ?? OwnDisk(settings.Node.Data);
        if (!DataFolder.TryClose(settings.Node.Data))
            output.Info($"other users of this machine may read what is in {settings.Node.Data}: its rights are fixed");

        var leases = store.Leases;
        if (cluster is not null && store.Shared is not null)
        {
            var spread = cluster.Spread(leases, genesis.Placement, store.Node.Epoch);
            _ends.Push(spread.DisposeAsync);
            leases = spread;
        }
        var feed = new AdminFeed();
        var home = new HomeWatcher(settings.Node.GenesisFile, genesis, identity);
        _ends.Push(home.DisposeAsync);
        var vdfMeter = new Meter("quil.vdf");
        var mixMeter = new Meter("quil.mix");
        Own(vdfMeter, mixMeter);
        var vdfMetrics = new VdfMetrics(vdfMeter);
        var prover = VdfProverActor.Props(vdf, VdfSetup.Prover(settings.Vdf, disk, vdfMetrics));
        var ports = new NodePorts
        {
            Identity = identity,
            Genesis = genesis,
            Transport = transport,
            Blobs = cluster?.Disks.Blobs ?? disk,
            Shelves = ShelfFolder.In(settings.Node.Data),
            StateMarker = await StateMarkerFile.OpenAsync(
                settings.Node.KeyFile, store.Shared is null ? settings.Node.Data : null, store.KeySlots),
            Leases = leases,
            ClusterKey = SecretFile.ReadKey(settings.Node.ClusterKeyFile),
            GarbageGrace = settings.Files.Gc.Grace,
            Quota = new(settings.Files.Quota.Bytes, settings.Files.Quota.Objects),
            Scrub = settings.Files.Scrub,
            ReplacedKeys = () => home.ReplacedKeys,
            Keep = settings.Journal.Keep,
            Vault = await OpenVaultAsync(settings, identity, store),
            Comms = settings.Comms,
            Mix = settings.Mix with { Metrics = new MixMetrics(mixMeter) },
            RandomBytes = RandomNumberGenerator.GetBytes,
            VdfProver = cluster is null ? prover : SharedProver.Props(prover, cluster.ProveElsewhere),
            VdfVerifiers = VdfVerifierPool.Props(vdf, VdfSetup.Verifiers(settings.Vdf.Verify, vdfMetrics) with
            {
                Elsewhere = cluster is null ? null : one => cluster.CheckElsewhere(one, WorkerChecks.Patience),
            }),
            Feed = feed,
            Net = Net(settings.P2p),
            Topics = settings.Gossip,
            Admin = new Actors.Admin.AdminSettings
            {
                Identity = identity,
                Version = Version(),
                VdfPath = vdf.Note,
                Names = home.Names,
                PeerNames = home.PeerNames,
                MemoryBytes = () => Environment.WorkingSet,
                Disk = () => DiskUsage.Of(settings.Node.Data),
            },
        };
        var moved = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeActors? actors = null;
        var host = NodeHost.Build(store.Actors, SystemSettings.Of(settings), system =>
        {
            _system = system.Inspected();
            system.LogTo(new LogFeed(output, feed));
            if (vdf.Faulty)
                system.Log.Error("{0}", vdf.Note);
            system.Log.Info(
                "{0} starts; VDF path: {1}; {2}", identity, vdf.Note, DelaySpeed.Measure(vdf, genesis.Profile));
            actors = NodeSupervisor.Start(system, ports);
            home.Start(system, feed);
            if (store.Actors.Database?.DurabilityWarning is { } warning)
                system.Log.Warning("{0}", warning);
        }, cancel => ServeAsync(settings, ports, actors!, HandoverOf(store, moved), cluster, cancel));
        _ends.Push(async () =>
        {
            await host.StopAsync(CancellationToken.None);
            host.Dispose();
        });
        // After the last request, and before the next machine can lead.
        _ends.Push(() =>
        {
            cluster?.Lead(0);
            return ValueTask.CompletedTask;
        });
        await host.StartAsync(cancel);
        if (cluster is not null)
        {
            cluster.Lead(store.Node.Epoch);
            var end = new CancellationTokenSource();
            var keeping = cluster.Disks.KeepAsync(end.Token);
            _ends.Push(async () =>
            {
                await end.CancelAsync();
                await keeping;
                end.Dispose();
            });
        }
        Ended = EndAsync(feed, moved.Task, store, cluster?.View, output);
    }

    static async Task<Vault> OpenVaultAsync(NodeSettings settings, NodeIdentity identity, StoreSetup store)
    {
        await RequiredKeys.CheckKeySlotsAsync(store.KeySlots, store.Actors.Database!.Journal, settings.Node.Data);
        var key = await Keystore.OpenAsync(store.KeySlots, identity.Seed, settings.PassphraseFile);
        File.Delete(Path.Combine(settings.Node.Data, RequiredKeys.ResetFile));
        return new Vault(store.KeySlots, key, RandomNumberGenerator.GetBytes);
    }

    BlobFolder OwnDisk(string data)
    {
        var folder = DataFolder.OpenBlobs(data);
        Own(folder);
        return folder;
    }

    /// <summary>A stopped chain is told to the log and to peers by the end of the node: a wrong chain would be worse.
    /// </summary>
    async Task<NodeEnd> EndAsync(
        AdminFeed feed, Task<string> moved, StoreSetup store, ClusterView? cluster, NodeLog log)
    {
        var end = await EndAsync(feed, moved, store, cluster);
        if (end.StandsBy)
            log.Info($"the node ends and starts again: {end.Reason}");
        return end;
    }

    async Task<NodeEnd> EndAsync(AdminFeed feed, Task<string> moved, StoreSetup store, ClusterView? cluster)
    {
        var lost = new TaskCompletionSource();
        await using var _ = store.Node.Lost.Register(lost.SetResult);
        using var ended = new CancellationTokenSource();
        var dropped = cluster?.WaitFor(static state => !state.IsMember, ended.Token) ?? lost.Task;
        var first = await Task.WhenAny(moved, lost.Task, feed.ChainStopped, _system!.WhenTerminated, dropped);
        await ended.CancelAsync();
        if (first != moved)
            await _hurry.CancelAsync();
        if (first == moved)
            return new NodeEnd($"{await moved} takes over", StandsBy: true);
        if (first == dropped && first != lost.Task)
            return new NodeEnd("the other machines go on without this one", StandsBy: true);
        if (first == lost.Task)
            return new NodeEnd("another machine took over, or the database did not answer for "
                + $"{LeaseTimes.LostAfter.TotalSeconds:0} s", StandsBy: true);
        if (store.Actors.Database?.Fault is { IsAway: true } away)
            return new NodeEnd(away.Message, StandsBy: true);
        if (store.Shared is { WasCutOff: true })
            return new NodeEnd("the database restarted", StandsBy: true);
        return new NodeEnd(first == feed.ChainStopped
            ? $"the chain stopped: {await feed.ChainStopped}"
            : "a part that it cannot do without failed", StandsBy: false)
        { IsForked = feed.IsForked };
    }

    static Handover? HandoverOf(StoreSetup store, TaskCompletionSource<string> moved)
        => store.Shared is { } shared
            ? new Handover(shared.StandingBy, machine =>
            {
                shared.LeaveTo(machine);
                moved.TrySetResult(machine);
            })
            : null;

    async Task<GatewayServer> ServeAsync(
        NodeSettings settings, NodePorts ports, NodeActors actors, Handover? handover, MachineCluster? cluster,
        CancellationToken cancel)
    {
        var logs = LoggerFactory.Create(builder =>
            builder.SetMinimumLevel(Microsoft.Extensions.Logging.LogLevel.Warning)
            .AddProvider(new ServerLog(_system!)));
        var meter = new Meter("quil");
        var metrics = new MetricsText(m => m.Name.StartsWith("quil", StringComparison.Ordinal));
        NodeMetrics.Register(meter, metrics, ports.Feed);
        Own(logs, meter, metrics, ActorMeters.Attach(_system!));
        var files = new FilesClient(async (message, cancellation) =>
        {
            try
            {
                return await actors.Files.Ask<object>(message, Deadlines.Files, cancellation);
            }
            catch (AskTimeoutException e)
            {
                throw new TimeoutException(e.Message, e);
            }
        })
        { System = _system };
        var rootKey = new RootAccessKey(AccessKey.Read(settings.Node.AccessKeyFile));
        var time = new NetworkTimeProvider(_system!);
        var s3 = new S3Gateway(
            new S3Settings
            {
                OwnerId = ports.Genesis.Filter.ToString(),
                FormerOwnerId = ports.Identity.Address.ToString(),
                Limits = new AdmissionLimits { BodyBlocksMax = BodyBlocksMax },
            },
            files, rootKey,
            () => IsLagging(ports, time), time, new GatewayMetrics(meter), logs.CreateLogger<S3Gateway>())
        { Services = ServicesClient.Of(actors.Files, new(ports.Genesis.Filter, ports.ClusterKey)) };
        var buffers = new BlockBuffers(BodyBlocksMax, TimeProvider.System);
        var graphs = GraphSetup.Open(settings.Node.Data, settings.Hg.Query, ports, actors.Shards, _system!);
        _ends.Push(graphs.DisposeAsync);
        var tls = cluster is null || settings.Mqtt.TlsListen is not null ? GatewayTls.Of(settings) : null;
        var mqtt = new MqttGateway(actors.Files, rootKey, meter, settings.Mqtt.Origins);
        OpenMqtt(settings.Mqtt.Listen, mqtt, null);
        OpenMqtt(settings.Mqtt.TlsListen, mqtt, tls);
        var admin = new AdminContext
        {
            Graphs = graphs,
            System = _system!,
            Actors = actors,
            Feed = ports.Feed,
            Views = new AdminViews(ports.Admin),
            Files = files,
            Services = s3.Services,
            RootKeys = rootKey,
            Mqtt = mqtt,
            Buffers = buffers,
            Metrics = metrics,
            Token = Token(settings.Admin.TokenFile),
            IsOpenToOthers = !System.Net.IPAddress.IsLoopback(settings.Admin.Listen.Address),
            AllowWrite = settings.Admin.AllowWrite,
            Handover = handover,
            Genesis = ports.Genesis,
            Cluster = cluster?.Access,
            DashboardUrl = DashboardUrl(settings.Admin.Listen),
            Config = settings.Listing,
            JournalBytes = () => new DirectoryInfo(settings.Node.Data).EnumerateFiles(JournalFile + "*")
                .Sum(file => file.Length),
        };
        if (cluster is not null)
            _ends.Push(cluster.Gateway.Serve(s3.HandleAsync, _hurry.Token).DisposeAsync);
        return await GatewayServer.StartAsync(
            new GatewayListeners(
                cluster is null ? settings.Gateway.Listen : null, settings.Admin.Listen, settings.Admin.Socket)
            { Tls = cluster is null ? tls : null },
            s3, admin, logs, cancel);
    }

    /// <summary>A port that is taken does not keep the node from starting: <c>quil up</c> gives one also to networks
    /// whose ports were chosen without it.</summary>
    void OpenMqtt(System.Net.IPEndPoint? listen, MqttGateway gateway, GatewayTls? tls)
    {
        try
        {
            if (listen is not null)
                _ends.Push(MqttPort.Open(listen, gateway, tls).DisposeAsync);
        }
        catch (ListenerException e)
        {
            _system!.Log.Warning("{0}; the node goes on without it, or set quil.mqtt.{1} to another", e.Message,
                tls is null ? "listen" : "tls-listen");
        }
    }

    /// <summary>Loopback also where the port is open to all: the guard lets in no other host.</summary>
    internal static string DashboardUrl(System.Net.IPEndPoint listen)
        => $"http://{new System.Net.IPEndPoint(
            listen.Address.Equals(System.Net.IPAddress.Any) ? System.Net.IPAddress.Loopback
            : listen.Address.Equals(System.Net.IPAddress.IPv6Any) ? System.Net.IPAddress.IPv6Loopback
            : listen.Address, listen.Port)}";

    void Own(params IDisposable[] parts)
        => _ends.Push(() =>
        {
            foreach (var part in parts)
                part.Dispose();
            return ValueTask.CompletedTask;
        });

    /// <summary>The newest frame is over two slots old.</summary>
    static bool IsLagging(NodePorts ports, TimeProvider time)
        => ports.Feed.Status?.Head is not { } head || time.GetUtcNow().UtcTicks - head.Timestamp.Ticks
            > 2 * ports.Genesis.Profile.SlotMilliseconds * TimeSpan.TicksPerMillisecond;

    static NetSettings Net(P2pSettings p2p) => new()
    {
        Listen = [new Multiaddr(
            p2p.Listen.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? HostKind.Ip6 : HostKind.Ip4,
            p2p.Listen.Address.ToString(), (ushort)p2p.Listen.Port)],
        Bootstrap = [.. p2p.Bootstrap.Select(text => Multiaddr.TryParse(text, out var address)
            ? address
            : throw new SetupException($"quil.p2p.bootstrap: '{text}' is no address",
                "write for example /ip4/10.0.0.2/tcp/8336/p2p/12D3Koo.."))],
        Announce = p2p.Announce,
        PeersMax = p2p.PeersMax,
        Discovery = new DiscoverySettings { Mode = p2p.Discovery, PeersWanted = p2p.PeersWanted },
    };

    internal static string Token(string path)
    {
        if (!File.Exists(path))
            SecretFile.Write(path, Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(32, lowercase: true)));
        return Encoding.ASCII.GetString(SecretFile.Read(path)).Trim();
    }

    static string Version()
        => typeof(Node).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion
            .Split('+')[0];

    /// <summary>The world's faults at the start, in words; null for a fault of ours.</summary>
    internal static SetupException? Explain(Exception e) => e switch
    {
        JournalFaultException fault => new SetupException(fault.Cause, fault.Mend ?? "see the node's log", fault switch
        {
            JournalCorruptException => SetupFault.Damaged,
            JournalFullException => SetupFault.DiskFull,
            _ => SetupFault.Setup,
        }),
        ListenerException or ListenFailedException => new SetupException(e.Message,
            "stop the program that holds it, or choose another port in the settings"),
        SodiumMissingException => new SetupException(e.Message, "run: apt-get install libsodium23"),
        IOException when FullDisk.Is(e) => new SetupException(
            $"the disk of the node is full: {e.Message}", FullDisk.Hint, SetupFault.DiskFull),
        IOException or UnauthorizedAccessException => new SetupException(e.Message,
            "make room on the disk, and make the data folder writable"),
        _ => null,
    };
}

/// <summary>Why a node ended by itself.</summary>
/// <param name="Reason">For people.</param>
/// <param name="StandsBy">Another machine is the node now: start again, and wait for the turn.</param>
public sealed record NodeEnd(string Reason, bool StandsBy)
{
    /// <summary>The members made two branches final: a new start would end the same way.</summary>
    public bool IsForked { get; init; }
}

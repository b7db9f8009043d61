using System.Diagnostics.Metrics;
using System.Reflection;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Keys;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Alerts;
using QuilActors.Host.Apps;
using QuilActors.Host.BackupTargets;
using QuilActors.Host.Cluster;
using QuilActors.Host.Joining;
using QuilActors.Host.Migrations;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Pieces;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;

namespace QuilActors.Host;

/// <summary>The composition root of a node: starts and stops its files, journal, sockets and actor tree.</summary>
sealed class Node : IAsyncDisposable
{
    /// <summary>The journal's name in a node's data folder.</summary>
    public const string JournalFile = DataFolder.JournalFile;

    readonly Stack<Func<ValueTask>> _cleanups = new();

    /// <summary>Cancelled to skip graceful draining when another machine has taken over, or none can lead.</summary>
    readonly CancellationTokenSource _skipDrain = new();

    ActorSystem? _system;

    Node()
    {
    }

    /// <summary>Completes when the node cannot continue: its chain stopped, its actor system terminated, or another
    /// machine took over.</summary>
    public Task<NodeEnd> Ended { get; private set; } = null!;

    /// <summary>Starts a node, and releases everything if that fails.</summary>
    /// <param name="settings">Its settings.</param>
    /// <param name="log">Receives the log.</param>
    /// <param name="isAgain">Whether this is a restart within the process; if so, it waits for an unreachable
    /// database.</param>
    /// <param name="cancel">Cancels waiting on standby.</param>
    /// <param name="cluster">This machine's cluster membership; null for a single machine.</param>
    /// <exception cref="SetupException">A file, port or disk is unusable.</exception>
    public static async Task<Node> StartAsync(
        NodeSettings settings, TextWriter log, bool isAgain, CancellationToken cancel, MachineCluster? cluster = null)
    {
        while (true)
        {
            var node = new Node();
            try
            {
                await node.BuildAsync(settings, log, isAgain, cluster, cancel);
                return node;
            }
            // This process has reached the database before, so the settings are right and the outage will pass.
            catch (JournalFaultException e) when (e.IsAway && (isAgain || cluster is not null))
            {
                await node.DisposeAsync();
                new NodeLog(log).Info($"lost its database while starting, and starts again; {e.Message}");
            }
            catch (Exception e)
            {
                await node.DisposeAsync();
                throw StartErrors.Explain(e) ?? e;
            }
            isAgain = true;
            await Task.Delay(LeaseTimes.RetryEvery, cancel);
        }
    }

    /// <summary>Stops in reverse startup order: gateways, actors, their tasks, sockets, journal.</summary>
    public async ValueTask DisposeAsync()
    {
        while (_cleanups.TryPop(out var end))
            await end();
    }

    /// <summary>Also works before the actors have started, and after they have stopped.</summary>
    void Warn(NodeLog output, string line)
    {
        if (_system is { WhenTerminated.IsCompleted: false } system)
            system.Log.Warning("{0}", line);
        else
            output.Warning(line);
    }

    async Task BuildAsync(
        NodeSettings settings, TextWriter log, bool isAgain, MachineCluster? cluster, CancellationToken cancel)
    {
        FreePort.Require(settings.P2p.Listen.Address, settings.P2p.Listen.Port, settings.Node.Name,
            "set quil.p2p.listen to another port");
        PendingRestore.CheckDataFolder(settings);
        RequiredData.CheckFolder(settings);
        DataFolder.Make(settings.Node.Data);
        RequiredKeys.Check(settings.Node);
        var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
        var output = new NodeLog(log);
        StoreSetup store;
        await using (cluster is null ? null : await StandByServer.StartAsync(settings, cluster, cancel))
            store = await StoreSetup.OpenAsync(settings, identity, _cleanups.Push, output.Info, isAgain, cancel,
                cluster?.View, DeferredJournalCheck.CheckedBytesMax(settings.Node.KeyFile));
        store.Node.Lost.Register(_skipDrain.Cancel);
        await PendingRestore.CompleteAsync(settings, store.KeySlots);
        await RequiredData.CheckJournalAsync(settings.Node, store.Actors.Database!.Journal, store.KeySlots);
        var genesis = GenesisSetup.Read(settings.Node.GenesisFile);
        var vdf = VdfSetup.Arithmetics(settings.Vdf);
        VdfSetup.Require(settings.Vdf, genesis.Profile);

        // Locks out the programs that cannot read what the services write from here on.
        await store.Actors.Database.RequireLevel(ChainLevel.Floor);

        var transport = Transport(settings, identity);
        _cleanups.Push(transport.DisposeAsync);
        var disk = cluster?.Disk ?? OwnDisk(settings.Node.Data);
        if (store.Actors.Database!.Appender is { } appender && !await disk.RecoverAsync(appender.Blobs))
            output.Info("cannot restore the newest blocks from the journal; free or repair the disk, and restart");
        if (!DataFolder.TryRestrict(settings.Node.Data))
            output.Info($"cannot restrict the permissions of {settings.Node.Data}: other users may read its contents");

        var storageKey = StorageEncryption.PrepareIndexes(store.Actors.Database, settings.Node.Data);
        var leases = store.Leases;
        if (cluster is not null && store.Shared is not null)
        {
            var spread = cluster.Spread(leases, genesis.Placement, store.Node.Epoch);
            _cleanups.Push(spread.DisposeAsync);
            leases = spread;
        }
        var feed = new AdminFeed();
        var home = new HomeWatcher(settings.Node.GenesisFile, genesis, identity);
        var vdfMeter = new Meter("quil.vdf");
        var mixMeter = new Meter("quil.mix");
        Own(vdfMeter, mixMeter);
        var vdfMetrics = new VdfMetrics(vdfMeter);
        var prover = VdfProverActor.Props(vdf, VdfSetup.Prover(settings.Vdf, disk, vdfMetrics));
        // After the runner has stopped, which ends the calls of apps.
        _cleanups.Push(() => NodeTasks.StopAsync(_system, output.Info));
        var apps = new NodeApps(settings, new(identity.Seed.Span), isEncrypted: storageKey is not null,
            () => DiskUsage.SpareOf(settings.Node.Data), line => Warn(output, line));
        apps.WarnAtEarlyExit(output.Warning);
        _cleanups.Push(apps.DisposeAsync);
        var keys = new NodeKeyRing(await OpenKeysAsync(settings, identity, store));
        var credentials = new NodeCredentials(keys, Path.GetDirectoryName(settings.Node.ClusterKeyFile)!,
            settings.Node.AccessKeyFile, settings.Admin.TokenFile);
        var marker = await StateMarkerFile.OpenAsync(
            settings.Node.KeyFile, store.Shared is null ? settings.Node.Data : null, store.KeySlots);
        var collector = LogExport.Start(settings.Logs.Collector, settings.Node.Name);
        if (collector is not null)
            Own(collector);
        var ports = new NodePorts
        {
            Identity = identity,
            Genesis = genesis,
            Transport = transport,
            Blobs = cluster?.Disks.Blobs ?? (IBlobStore)disk,
            Indexes = DataFolder.OpenIndexes(settings.Node.Data, storageKey),
            Shelves = LsmFolder.In(settings.Node.Data, storageKey),
            StateMarker = marker,
            Leases = leases,
            SupportedLevel = () => cluster?.View.Now.SupportedLevel ?? ChainLevel.Highest,
            RequireLevel = store.Actors.Database.RequireLevel,
            ClusterKey = keys.Current.KeyOf(0),
            Keys = keys,
            RootAccessKey = () => credentials.RootKey.ToJson(),
            RootKeyFingerprint = () => credentials.RootFingerprint,
            RefreshCredentials = credentials.Refresh,
            OpenBackups = BackupStores.Open,
            Storage = TuningOf(settings, genesis.Profile),
            // Pieces stay on one disk, so a node that can fail over to another machine holds none.
            Holder = store.Shared is null ? OwnPieces(settings) : null,
            GarbageGrace = settings.Files.Gc.Grace,
            Quota = new(settings.Files.Quota.Bytes, settings.Files.Quota.Objects),
            Audit = settings.Audit,
            Alerts = new AlertPorts(settings.Apps.Domain ?? "localhost", settings.Dns, TimeProvider.System),
            Logs = new(),
            LogCollector = collector,
            QueueQuotas = settings.Queues,
            SpareBytes = () => DiskUsage.SpareOf(settings.Node.Data),
            Scrub = settings.Files.Scrub,
            ReplacedKeys = () => home.ReplacedKeys,
            SharedFiles = new SharedFiles(settings.Node, genesis, home, keys, credentials),
            Keep = settings.Journal.Keep,
            SlowsWhenIdle = SlowsWhenIdle(settings, genesis.Profile),
            Vault = await OpenVaultAsync(settings, identity, store, output.Info),
            Comms = settings.Comms,
            Mix = settings.Mix with { Metrics = new MixMetrics(mixMeter) },
            RandomBytes = RandomNumberGenerator.GetBytes,
            VdfProver = cluster is null ? prover : SharedProver.Props(prover, cluster.ProveElsewhere),
            VdfVerifiers = VdfVerifierPool.Props(vdf, VdfSetup.Verifiers(settings.Vdf.Verify, vdfMetrics) with
            {
                Elsewhere = cluster is null ? null : one => cluster.CheckElsewhere(one, WorkerChecks.Patience),
            }),
            Apps = apps.Ports,
            Feed = feed,
            Net = Net(settings.P2p),
            Topics = settings.Gossip,
            Admin = new Actors.Ports.AdminSettings
            {
                Identity = identity,
                Version = Version(),
                Chain = genesis.Chain,
                VdfPath = vdf.Note,
                Names = home.Names,
                PeerNames = home.PeerNames,
                MemoryBytes = () => Environment.WorkingSet,
                Disk = () => DiskUsage.Of(settings.Node.Data),
                AppsDisk = apps.Disk,
            },
        };
        var moved = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeActors? actors = null;
        var host = NodeLifetime.Build(store.Actors, SystemSettings.Of(settings), system =>
        {
            _system = system.Inspected();
            system.LogTo(new LogFeed(output, feed));
            if (vdf.Faulty)
                system.Log.Error("{0}", vdf.Note);
            // Measuring delays the start, and any machine is fast enough for a development network.
            var speed = genesis.Profile.Secure ? $"; {DelaySpeed.Measure(vdf, genesis.Profile)}" : "";
            system.Log.Info("{0} starts; VDF path: {1}{2}", identity, vdf.Note, speed);
            actors = NodeSupervisor.Start(system, ports);
            home.Start(system, feed);
            if (!store.Encryption.IsComplete)
            {
                system.Log.Warning("the journal is only partly encrypted; stop the node and run `quil encryption {0}`",
                    store.Encryption.IsOn ? "enable" : "disable");
            }
            if (store.Actors.Database?.DurabilityWarning is { } warning)
                system.Log.Warning("{0}", warning);
        }, cancel => new NodeGateways(settings, ports, credentials, _system!, actors!, cluster, _cleanups.Push)
            .StartAsync(apps, transport, HandoverOf(store, moved), _skipDrain.Token, cancel));
        _cleanups.Push(async () =>
        {
            await host.StopAsync(CancellationToken.None);
            host.Dispose();
            if (_system is not null)
                Background.OfNode(_system).Stop();
        });
        // After the last request, and before the next machine can lead.
        _cleanups.Push(() =>
        {
            cluster?.Lead(0);
            return ValueTask.CompletedTask;
        });
        await host.StartAsync(cancel);
        NodeRelay.Start(settings, transport, _system!, actors);
        if (cluster is not null)
        {
            cluster.Lead(store.Node.Epoch);
            var disks = new BackgroundWork { OnFault = fault => output.Info($"copying blocks failed: {fault}") };
            disks.Run(() => cluster.Disks.KeepAsync(disks.Stopping));
            _cleanups.Push(disks.DisposeAsync);
        }
        var check = new DeferredJournalCheck(store.Actors.Database!, TimeProvider.System, output.Info);
        marker.OnAlone = check.RunNow;
        _cleanups.Push(check.DisposeAsync);
        Ended = EndAsync(feed, moved.Task, check.Failed, store, cluster?.View, output);
    }

    /// <summary>An adjusted difficulty would take slow frames for slow machines, and fall to its minimum.</summary>
    internal static bool SlowsWhenIdle(NodeSettings settings, ConsensusProfile profile)
        => profile.AdjustedDifficultyMax is null && ServerHome.Is(Path.GetDirectoryName(settings.Node.GenesisFile)!);

    /// <summary>Servers may have the development profile for its short slots, but hold real data.</summary>
    internal static StorageTuning TuningOf(NodeSettings settings, ConsensusProfile profile)
        => settings.Steward.Over(ServerHome.Is(Path.GetDirectoryName(settings.Node.GenesisFile)!)
            ? StorageTuning.Mainnet : StorageTuning.Of(profile));

    static async Task<KeyRing> OpenKeysAsync(NodeSettings settings, NodeIdentity identity, StoreSetup store)
    {
        var first = KeyRing.Of(SecretFile.ReadKey(settings.Node.ClusterKeyFile));
        try
        {
            var history = await KeyJournal.ReadAsync(store.Actors.Database!.Journal);
            return first.FollowStored(history, identity.PublicKey, identity.Seed.Span);
        }
        catch (InvalidDataException e)
        {
            throw new SetupException(e.Message,
                "put the node's own key files back, or replace its disk as in docs/operations/recovery.md",
                SetupFault.Damaged);
        }
    }

    static async Task<Vault> OpenVaultAsync(
        NodeSettings settings, NodeIdentity identity, StoreSetup store, Action<string> say)
    {
        await RequiredKeys.CheckKeySlotsAsync(store.KeySlots, store.Actors.Database!.Journal, settings.Node.Data);
        var key = await Keystore.OpenAsync(store.KeySlots, identity.Seed, settings.PassphraseFile);
        File.Delete(Path.Combine(settings.Node.Data, RequiredKeys.ResetFile));
        var vault = new Vault(store.KeySlots, key, RandomNumberGenerator.GetBytes);
        await ChatStreams.HideAsync(vault, store.Actors.Database, say);
        return vault;
    }

    HolderPorts OwnPieces(NodeSettings settings)
    {
        var folder = new PieceFolder(settings.Node.Data, DiskUse.Pieces, SecretFile.SyncName);
        Own(folder);
        return HolderNode.PortsOf(settings, folder);
    }

    BlobFolder OwnDisk(string data)
    {
        var folder = DataFolder.OpenBlobs(data);
        Own(folder);
        folder.UseSegments();
        return folder;
    }

    /// <summary>Waits for the node to end. A stopped chain ends the whole node, which the log and peers notice;
    /// following a wrong chain would be worse.</summary>
    async Task<NodeEnd> EndAsync(
        AdminFeed feed, Task<string> moved, Task<string> damage, StoreSetup store, ClusterView? cluster, NodeLog log)
    {
        var end = await EndAsync(feed, moved, damage, store, cluster);
        if (end.StandsBy)
            log.Info($"the node ends and starts again: {end.Reason}");
        return end;
    }

    async Task<NodeEnd> EndAsync(
        AdminFeed feed, Task<string> moved, Task<string> damage, StoreSetup store, ClusterView? cluster)
    {
        var lost = new TaskCompletionSource();
        await using var _ = store.Node.Lost.Register(lost.SetResult);
        using var ended = new CancellationTokenSource();
        var dropped = cluster?.WaitFor(static state => !state.IsMember, ended.Token) ?? lost.Task;
        var first = await Task.WhenAny(moved, damage, lost.Task, feed.ChainStopped, _system!.WhenTerminated, dropped);
        await ended.CancelAsync();
        if (first != moved)
            await _skipDrain.CancelAsync();
        if (first == moved)
            return new NodeEnd($"{await moved} takes over", StandsBy: true);
        if (first == damage)
            return new NodeEnd(await damage, StandsBy: true);
        if (first == dropped && first != lost.Task)
            return new NodeEnd("this machine was removed from the cluster", StandsBy: true);
        if (first == lost.Task)
            return new NodeEnd("another machine took over, or the database did not answer for "
                + $"{LeaseTimes.LostAfter.TotalSeconds:0} s", StandsBy: true);
        if (store.Actors.Database?.Fault is { IsAway: true } away)
            return new NodeEnd(away.Message, StandsBy: true);
        if (store.Shared is { WasCutOff: true })
            return new NodeEnd("the database restarted", StandsBy: true);
        return new NodeEnd(first == feed.ChainStopped
            ? $"the chain stopped: {await feed.ChainStopped}"
            : "an essential component failed", StandsBy: false)
        { IsForked = feed.IsForked, IsOutdated = feed.IsOutdated };
    }

    static Handover? HandoverOf(StoreSetup store, TaskCompletionSource<string> moved)
        => store.Shared is { } shared
            ? new Handover(shared.StandingBy, machine =>
            {
                shared.LeaveTo(machine);
                moved.TrySetResult(machine);
            })
            : null;

    void Own(params IDisposable[] parts)
        => _cleanups.Push(() =>
        {
            foreach (var part in parts)
                part.Dispose();
            return ValueTask.CompletedTask;
        });

    internal static TcpTransport Transport(NodeSettings settings, NodeIdentity identity) => new(
        new ConnectionIdentity(identity.PublicKey.ToArray(), identity.Seed.Span, RandomNumberGenerator.GetBytes(32),
            settings.P2p.Security), TimeProvider.System, new TcpSettings { Faults = settings.Links });

    internal static NetSettings Net(P2pSettings p2p) => new()
    {
        Listen = !p2p.IsListening ? [] : [new Multiaddr(
            p2p.Listen.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? HostKind.Ip6 : HostKind.Ip4,
            p2p.Listen.Address.ToString(), (ushort)p2p.Listen.Port)],
        Bootstrap = [.. p2p.Bootstrap.Select(text => Multiaddr.TryParse(text, out var address)
            ? address
            : throw new SetupException($"quil.p2p.bootstrap: '{text}' is not a valid multiaddress",
                "use a form like /ip4/10.0.0.2/tcp/8336/p2p/12D3Koo.."))],
        Announce = [.. p2p.Announce, .. p2p.Relays.Select(static relay => relay.ToCircuit())],
        Agent = $"quilactors/{Version()}",
        PeersMax = p2p.PeersMax,
        Discovery = new DiscoverySettings { Mode = p2p.Discovery, PeersWanted = p2p.PeersWanted },
    };

    internal static string Version()
        => typeof(Node).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion
            .Split('+')[0];
}

/// <summary>Why a node ended by itself.</summary>
/// <param name="Reason">A human-readable cause.</param>
/// <param name="StandsBy">Whether the node should restart on standby, as when another machine took over.</param>
sealed record NodeEnd(string Reason, bool StandsBy)
{
    /// <summary>The members made two branches final: a new start would end the same way.</summary>
    public bool IsForked { get; init; }

    /// <summary>The network runs at a level that this program does not support.</summary>
    internal bool IsOutdated { get; init; }
}

using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Cluster;

/// <summary>This machine's membership in its node's cluster. It lasts as long as the process, whichever machine leads,
/// and rejoins automatically after being removed.</summary>
sealed class MachineCluster : IAsyncDisposable
{
    static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>The ticks between join attempts.</summary>
    const int TurnsToJoin = 5;

    /// <summary>The ticks for which two clusters must coexist before the smaller one yields. A partition is resolved
    /// sooner.</summary>
    const int TurnsToYield = 15;

    /// <summary>The ticks between refreshes of the shard allocation on a standby.</summary>
    const int TurnsToAsk = 3;

    /// <summary>How long a leaving machine waits for the hand-off before it returns its shards to the leader.</summary>
    static readonly TimeSpan HandOffMax = TimeSpan.FromSeconds(3);

    const long RefusalsEvery = 10_000;

    readonly NodeLog _log;
    readonly MachineSelf _self;
    readonly MachineFinder _finder;
    readonly WorkerChecks _checks;
    readonly string _listen;
    readonly bool _hasDatabase;
    readonly Akka.Actor.Setup.Setup[] _setups;
    readonly Config _strategy;
    readonly (string Name, Props Props)[] _workerActors;
    readonly Stack<Func<ValueTask>> _ends;
    readonly BackgroundWork _work = new();
    readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly Task _running;
    volatile ActorSystem _system;
    volatile ShardAllocation _homes;
    volatile MachineShards? _shards;
    long _refused = -RefusalsEvery;

    MachineCluster(
        ClusterSettings settings, ClusterCertificate certificate, NodeLog log, SplitBrainLeaseSetup? side,
        MachineRegister? register, (string, Props)[] servants, Stack<Func<ValueTask>> ends)
    {
        (Certificate, _log, _workerActors, _ends) = (certificate, log, servants, ends);
        _self = new MachineSelf(settings);
        _finder = new MachineFinder(settings, _self.Now().Address, register);
        _checks = new WorkerChecks(VerifierOf);
        _listen = settings.Listen.Address.ToString();
        var ssl = new DotNettySslSetup(certificate.Own, suppressValidation: false, requireMutualAuthentication: true,
            (shown, _, peer, _, _) => certificate.IsOurs(shown) || IsRefused(peer));
        if (side is not null)
            side.View = View;
        _setups = side is null ? [ssl] : [ssl, side];
        _hasDatabase = side is not null;
        _strategy = StrategyOf(_hasDatabase);
        _system = Start();
        _homes = new ShardAllocation(_system);
        _running = RunAsync(_system);
    }

    /// <summary>What is known of all machines, and which one leads.</summary>
    public ClusterView View { get; } = new();

    /// <summary>For streams between machines.</summary>
    public ClusterCertificate Certificate { get; }

    /// <summary>This machine's HTTPS listener, if it has one.</summary>
    internal ServerCertificates? Tls { get; private set; }

    /// <summary>S3 on this machine.</summary>
    internal MachineGateway Gateway { get; private set; } = null!;

    /// <summary>This machine's blob store, whether or not it leads.</summary>
    internal BlobFolder Disk { get; private set; } = null!;

    /// <summary>The disks of all machines.</summary>
    internal MachineDisks Disks { get; private set; } = null!;

    /// <summary>This machine as it is now.</summary>
    public Machine Self => _self.Now();

    /// <summary>The cluster operations for the admin API.</summary>
    internal ClusterAccess Access => new(() => View.Now, View.Moves, machine => Ask(new AskToLeave(machine)),
        machine => Ask(new Drop(machine)))
    { Lost = View.Lost };

    /// <summary>Completes when this machine is asked to leave, after which the process should exit.</summary>
    public Task Told => _told.Task;

    /// <summary>Begins to join the others.</summary>
    /// <param name="settings">The settings of a node with a cluster.</param>
    /// <param name="log">Receives the log.</param>
    /// <exception cref="SetupException">A file, a port or the database is unusable.</exception>
    public static async Task<MachineCluster> StartAsync(NodeSettings settings, TextWriter log)
    {
        var cluster = settings.Cluster!;
        var ends = new Stack<Func<ValueTask>>();
        try
        {
            FreePort.Require(cluster.Listen.Address, cluster.Listen.Port, settings.Node.Name,
                "set quil.cluster.listen to another port");
            var certificate = ClusterCertificate.Read(cluster.Certificate);
            ends.Push(() =>
            {
                certificate.Dispose();
                return ValueTask.CompletedTask;
            });
            var output = new NodeLog(log);
            var servants = cluster.Roles.HasFlag(MachineRoles.Worker) ? VdfSetup.WorkerProps(settings.Vdf) : [];
            if (settings.Journal.Store != JournalStoreSetting.Postgres)
                return await new MachineCluster(cluster, certificate, output, null, null, servants, ends)
                    .ListenAsync(settings);
            var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
            var store = await StoreSetup.OpenToReadAsync(settings.Journal.Postgres, identity);
            ends.Push(store.DisposeAsync);
            var register = new MachineRegister(store);
            var self = new MachineSelf(cluster).Now();
            var leases = await PostgresPlacement.Open(store, self.Name, standsBy: false);
            ends.Push(leases.DisposeAsync);
            return await new MachineCluster(
                cluster, certificate, output, new SplitBrainLeaseSetup(leases, register, self.Address), register,
                servants, ends).ListenAsync(settings);
        }
        catch (Exception e)
        {
            await EndAsync(ends);
            throw StartErrors.Explain(e) ?? e;
        }
    }

    /// <summary>Announces that this machine leads under this epoch, or with 0 that it no longer does.</summary>
    internal void Lead(long epoch)
    {
        _self.Epoch = epoch;
        Ask(MachinesActor.TellNow);
    }

    /// <summary>Starts a proof on the least loaded worker; see <see cref="BeginElsewhere"/>.</summary>
    internal IActorRef? ProveElsewhere(StartVdf start, IActorRef owner)
    {
        var system = _system;
        if (Workers(system).MinBy(static one => one.Load) is not { } worker)
            return null;
        var address = MachineSystem.AddressOf(system, worker);
        return system.ActorOf(NodeProps.Of(() => new RemoteProofJob(address, start, owner)));
    }

    /// <summary>Verifies a proof on the next worker in rotation; see
    /// <see cref="Actors.Proving.CheckElsewhere"/>.</summary>
    /// <param name="request">The proof.</param>
    /// <param name="patience">The timeout, after which the proof is verified locally.</param>
    public Task<bool>? CheckElsewhere(VerifyVdf request, TimeSpan patience)
        => _checks.Begin(request, Workers(_system), patience);

    /// <summary>Creates the placement with which the leader distributes shards over all machines.</summary>
    /// <param name="leases">The leases for shards that run locally.</param>
    /// <param name="shards">The genesis placement.</param>
    /// <param name="epoch">The epoch of the node's lease.</param>
    internal SpreadPlacement Spread(IShardPlacement leases, ShardPlacement shards, long epoch)
        => new(new ReportedLeases(leases, _self), View, shards, epoch, () => _homes);

    /// <summary>Leaves the cluster gracefully, so that the others need not detect a failure.</summary>
    public async ValueTask DisposeAsync()
    {
        var homes = _homes;
        if (View.Now.Workers.Any())
            await homes.LeaveAsync(HandOffMax);
        if (_shards is not null)
            await _shards.DisposeAsync();
        await homes.EndAsync();
        // Its last requests go to the machine that took over.
        if (Gateway is not null)
            await Gateway.DisposeAsync();
        // Leaving the cluster has its own deadlines.
        _work.Stop();
        await _running;
        await _work.DisposeAsync();
        await EndAsync(_ends);
    }

    /// <summary>Runs an action after <see cref="Told"/>, unless this machine has stopped by then.</summary>
    internal void WhenTold(Func<Task> then) => _work.Run(async () =>
    {
        await Told.WaitAsync(_work.Stopping);
        await then();
    });

    ActorSelection VerifierOf(Machine worker)
    {
        var system = _system;
        return system.ActorSelection(
            new RootActorPath(MachineSystem.AddressOf(system, worker)) / "user" / VerificationWorker.Name);
    }

    Machine[] Workers(ActorSystem system) => system.WhenTerminated.IsCompleted ? [] : [.. View.Now.Workers];

    /// <returns>Always false, which rejects the connection.</returns>
    bool IsRefused(string? peer)
    {
        // Repeated attempts must not flood the log.
        var now = Environment.TickCount64;
        if (now - Interlocked.Exchange(ref _refused, now) > RefusalsEvery)
            _log.Info($"refused {peer ?? "a connection"}: its certificate does not belong to a machine of this node");
        return false;
    }

    async Task<MachineCluster> ListenAsync(NodeSettings settings)
    {
        try
        {
            PendingRestore.CheckDataFolder(settings);
            DataFolder.Make(settings.Node.Data);
            var folder = DataFolder.OpenBlobs(settings.Node.Data);
            folder.UseSegments();
            Disk = folder;
            Disks = new MachineDisks(View, Disk, settings.Cluster!.Copies, Certificate, _log);
            _ends.Push(() =>
            {
                Disks.Dispose();
                folder.Dispose();
                return ValueTask.CompletedTask;
            });
            Tls = ServerCertificates.Of(settings);
            Tls?.Warn = _log.Info;
            Gateway = await MachineGateway.StartAsync(
                settings.Gateway.PlainListen, settings.Cluster, View, Certificate, Disk, NullLoggerFactory.Instance,
                GatewayTls.At(settings.Gateway.Tls?.Listen, Tls));
            if (settings.Acme is not null)
            {
                // Not every machine has the node's key, so the machine's own key protects its copies.
                Tls!.Shared = Gateway.FollowCertificates(new(DataFolder.CertificatesOf(settings.Node.Data) + "-machine",
                    new(SecretFile.Read(settings.Cluster.Certificate)), _log.Warning));
            }
            await Gateway.OpenAppsAsync(settings.Apps, Tls, _log.Info);
            if (settings.Journal.Store == JournalStoreSetting.Postgres
                && settings.Cluster.Roles.HasFlag(MachineRoles.Worker))
                _shards = new MachineShards(settings, _self, Disks.Blobs, _log);
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    static async Task EndAsync(Stack<Func<ValueTask>> ends)
    {
        while (ends.TryPop(out var end))
            await end();
    }

    /// <summary>Chooses the split-brain strategy. With a database, the side that reaches it survives, or the larger one
    /// if both do. This needs no configured cluster size.</summary>
    static Config StrategyOf(bool hasLease) => ConfigurationFactory.ParseString(hasLease
        ? $$"""
          akka.cluster.split-brain-resolver {
            active-strategy = lease-majority
            lease-majority { lease-implementation = quil.side-lease, release-after = 10 s }
          }
          quil.side-lease.lease-class = "{{typeof(SplitBrainLease).FullName}}, {{typeof(SplitBrainLease)
              .Assembly.GetName().Name}}"
          """
        : "akka.cluster.split-brain-resolver.active-strategy = keep-majority");

    void Tell(ClusterState state)
    {
        foreach (var line in MachineLog.Changes(View.Now, state))
            _log.Info(line);
        // At once: the coordinator of the shards waits for every member.
        if (_hasDatabase && state.IsMember && !View.Now.IsMember)
            _work.Run(() => Task.Run(() => _homes.Begin()));
        View.Tell(state);
        _shards?.Tell(state);
    }

    void Ask(object message) => _system.ActorSelection($"/user/{MachinesActor.Name}").Tell(message);

    async Task RunAsync(ActorSystem system)
    {
        while (true)
        {
            await JoinAsync(system);
            if (_work.IsStopped)
            {
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
                await _finder.SignOffAsync();
                return;
            }
            View.Tell(ClusterState.Alone);
            _log.Info("this machine was removed from the cluster and is rejoining it");
            _system = system = Start();
            _homes = new ShardAllocation(system);
        }
    }

    ActorSystem Start()
    {
        var self = _self.Now();
        var settings = _strategy.WithFallback(
            MachineSystem.SettingsOf(self, _listen, _hasDatabase && self.Roles.HasFlag(MachineRoles.Worker)));
        var system = ActorSystem.Create(MachineSystem.Name, ActorSystemSetup.Create(
            [BootstrapSetup.Create().WithConfig(settings), .. _setups]));
        system.LogTo(new MachineLog(_log));
        var ports = new MachinePorts { Self = _self.Now, Tell = Tell, Leave = () => _told.TrySetResult() };
        system.ActorOf(NodeProps.Of(() => new MachinesActor(ports)), MachinesActor.Name);
        system.ActorOf(NodeProps.Of(() => new ShardChannelListener(Take)), ShardChannelListener.Name);
        foreach (var (name, props) in _workerActors)
            system.ActorOf(props, name);
        return system;
    }

    /// <summary>Another machine wants this one to run a shard.</summary>
    void Take(ShardWanted wanted, IActorRef line)
    {
        if (_shards is { } shards) shards.Take(wanted, line);
        else line.Tell(new CloseLine());
    }

    /// <summary>Discovers and joins the cluster and keeps registering, until this machine is removed or
    /// stops.</summary>
    async Task JoinAsync(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var (hasBegun, next, apart) = (false, 0, 0);
        for (var turn = 0; !system.WhenTerminated.IsCompleted && !_work.IsStopped; turn++)
        {
            var isMember = View.Now.IsMember;
            if (!isMember && !hasBegun && turn >= next && await _finder.FindAsync() is { } found)
            {
                (hasBegun, next) = (found.Count == 0, turn + TurnsToJoin);
                Join(cluster, found);
            }
            if (isMember && _hasDatabase)
                FollowHomes(turn);
            var others = await _finder.SignOnAsync(isMember || hasBegun);
            apart = View.Now.YieldsTo(others) ? apart + 1 : 0;
            if (apart == TurnsToYield)
            {
                await _homes.EndAsync();
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
            }
            await Task.WhenAny(system.WhenTerminated, Task.Delay(Turn, _work.Stopping));
        }
    }

    /// <summary>Caches the shard allocation, so that the next leader has it even if the coordinator fails with the old
    /// one.</summary>
    void FollowHomes(int turn)
    {
        _homes.Begin();
        var state = View.Now;
        if (turn % TurnsToAsk == 0 && state is { IsLeader: false, MayLead: true })
        {
            _work.Run(() => _homes.FindAllAsync(
                state.Machines.SelectMany(static one => ShardSpread.Read(one.Machine.Shards)), TurnsToAsk * Turn)
                .WaitAsync(_work.Stopping));
        }
    }

    /// <summary>Starts joining; the member list shows whether it succeeds.</summary>
    static void Join(Akka.Cluster.Cluster cluster, IReadOnlyList<string> machines)
    {
        if (machines.Count == 0)
            cluster.Join(cluster.SelfAddress);
        else
            cluster.JoinSeedNodes(
                machines.Select(one => MachineSystem.AddressOf(cluster.System, one)).ToImmutableList());
    }
}

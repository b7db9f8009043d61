using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Hosts;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>A simulated host, which runs the production actors. A wipe of its node takes its working copies, and leaves
/// its key and the members' addresses.</summary>
sealed class SimHost
{
    const int KeyBytes = 32;

    static readonly TimeSpan JoinPause = TimeSpan.FromSeconds(1), JoinMax = TimeSpan.FromSeconds(20);

    readonly World _world;
    readonly SimApps _apps;
    SimHostDialer? _dialer;
    JoinToken? _token;

    /// <summary>Adds a machine that has not joined yet.</summary>
    public SimHost(World world, HouseNetwork network, SimApps apps)
    {
        (_world, _apps) = (world, apps);
        Identity = NewIdentity();
        Node = world.AddHolder(Boot, $"host{world.Nodes.Count + 1}");
        // The network keeps one identity for each index.
        network.IdentityOf(Node);
    }

    public SimNode Node { get; }

    public NodeIdentity Identity { get; private set; }

    /// <summary>Null until it has joined.</summary>
    public string? Name { get; private set; }

    /// <summary>What it has saved.</summary>
    public IReadOnlyList<MemberContact> Members { get; set; } = [];

    /// <summary>Null while it has no process, or has not joined.</summary>
    public HostRuntime? Runtime => Node.View as HostRuntime;

    /// <summary>Sees all bytes that arrive from members.</summary>
    public Action<ReadOnlySpan<byte>>? OnReceived { get; set; }

    /// <summary>Restarts it with a new key, and presents the token until a member accepts it.</summary>
    public void Join(JoinToken token)
    {
        Node.Crash(CrashMode.KeepJournal);
        (Identity, Name, _token) = (NewIdentity(), null, token);
        Node.Start();
    }

    /// <summary>Makes it the same host as another, as a copy of that one's folder would.</summary>
    public void Imitate(SimHost original)
    {
        Node.Crash(CrashMode.KeepJournal);
        (Identity, Name, Members) = (original.Identity, original.Name, original.Members);
    }

    /// <inheritdoc cref="SimHostDialer.DropConnections"/>
    public void DropConnections() => _dialer!.DropConnections();

    /// <summary>Stops it as SIGTERM does.</summary>
    public Task StopAsync()
    {
        if (Node is not { IsUp: true, Process: { } process, System: { } system })
            return Task.CompletedTask;
        var (stopped, runtime) = (new TaskCompletionSource(), Runtime);
        process.OnGone(() => _world.After(TimeSpan.Zero, stopped.SetResult));
        system.Later(() => Background.OfNode(system).Run(async () =>
        {
            if (runtime is not null)
                await runtime.StopAsync(ProcessShutdown.Limit);
            _world.After(TimeSpan.Zero, () =>
            {
                if (!process.IsDead)
                    Node.Stop(null);
            });
        }));
        return stopped.Task;
    }

    public override string ToString() => Name ?? Node.Name;

    NodeIdentity NewIdentity()
    {
        var seed = _world.Stream("host-keys").Bytes(KeyBytes);
        return new("host", seed, new OpSigner(seed).PublicKey);
    }

    void Boot(SimNodeContext context)
    {
        var dialer = _dialer = new(context, Identity) { OnReceived = bytes => OnReceived?.Invoke(bytes) };
        if (Name is not null)
            Start(context, dialer);
        else if (_token is { } token)
            context.System.Later(() => Background.OfNode(context.System).Run(() => JoinAsync(context, dialer, token)));
    }

    async Task JoinAsync(SimNodeContext context, SimHostDialer dialer, JoinToken token)
    {
        Members = [.. token.Contacts.Select(one => new MemberContact(one.Key, one.Key.ToShortString(), one.Addresses))];
        for (var attempt = 0; Name is null; attempt++)
        {
            if (attempt > 0)
                await context.System.Delay(JoinPause);
            Name = await TryJoinAsync(context, dialer, token, Members[attempt % Members.Count]);
        }
        Start(context, dialer);
    }

    static void IgnoreStreams(IHostConnection connection)
        => Background.Run(() => connection.RunAsync(static (_, _, _) => Task.CompletedTask));

    static async Task<string?> TryJoinAsync(
        SimNodeContext context, SimHostDialer dialer, JoinToken token, MemberContact member)
    {
        using var limit = new TimeLimit(context.System, JoinMax, default);
        IHostConnection? connection = null;
        try
        {
            connection = await dialer.DialAsync(member.Key, member.Addresses[0], limit.Token);
            IgnoreStreams(connection);
            return (await HostJoining.JoinAsync(connection, token, onlyChecks: false, limit.Token)).Name;
        }
        catch (Exception fault) when (fault is Refusal || FrameStream.IsEnd(fault))
        {
            return null;
        }
        finally
        {
            connection?.Close("joined");
        }
    }

    void Start(SimNodeContext context, SimHostDialer dialer)
    {
        _apps.Processes.HostKeys.Add(Identity.PublicKey);
        context.Node.View = HostRuntime.Start(context.System, new()
        {
            Self = Identity.PublicKey,
            Name = Name!,
            Version = "sim",
            Dialer = dialer,
            Members = Members,
            SaveMembers = members => Members = members,
            Processes = archives => _apps.Processes.PortsOfHost(context, archives),
            Databases = _apps.DatabasesOf(context) with { HadVolumes = true, DeletesVolumesAtStop = false },
            ServeHttpAsync = (stream, cancel) => SimHostProxy.ServeAsync(Runtime!, stream, cancel),
            RandomBytes = context.RandomBytes,
        });
    }
}

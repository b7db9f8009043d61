using System.Net;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for a command of a process app, and returns its exit code.</summary>
delegate Task<int> SimProgram(SimInstance process);

/// <param name="Status">200, 502 if the request failed after it reached the app, or 503 if it never did.</param>
/// <param name="Text">The response, or the cause of the failure.</param>
sealed record SimResponse(int Status, string Text)
{
    public bool IsOk => Status == 200;
}

/// <summary>The sandboxes and the proxy of a simulated network. Placement, leases, rollouts, instances and routing are
/// the production code.</summary>
sealed class SimProcesses
{
    public const string NoSuchLink = "this host runs no app with that link";

    static readonly TimeSpan Hop = TimeSpan.FromMilliseconds(1), UnpackTime = TimeSpan.FromMilliseconds(100);

    readonly Dictionary<SimNode, Machine> _machines = [];

    /// <summary>By <see cref="SimInstance.Command"/>.</summary>
    public Dictionary<string, SimProgram> Programs { get; } = [];

    /// <summary>Every process so far, in the order of their starts.</summary>
    public List<SimInstance> Started { get; } = [];

    public IEnumerable<SimInstance> Running => Started.Where(process => process.IsRunning);

    public Func<SimNode, ProcessSupport> SupportOf { get; set; } = _ => new(null, "linux-x64", []);

    public long FreeMemory { get; set; } = long.MaxValue;

    /// <summary>The nodes whose disk for apps is full.</summary>
    public HashSet<SimNode> FullDisks { get; } = [];

    /// <summary>A planted bug: output does not wait for replication.</summary>
    public bool IgnoresGates { get; set; }

    /// <summary>A planted bug: a host may open tunnels in the name of any app.</summary>
    public bool TrustsHosts { get; set; }

    /// <summary>The content of archives, by hash. Any other is empty.</summary>
    public Dictionary<string, byte[]> Archives { get; } = [];

    /// <summary>Requests for these machines take their connections.</summary>
    public HashSet<Bytes32> HostKeys { get; } = [];

    public ProcessPorts PortsOf(SimNodeContext context, Func<IActorRef> os)
        => PortsOf(_machines[context.Node] = new Machine(this, context, os));

    public ProcessPorts PortsOfHost(SimNodeContext context, IAppArchives archives)
        => PortsOf(new Machine(this, context, os: null)) with { Archives = archives };

    /// <summary>Sends a request through a running node. The task never ends if that node dies.</summary>
    public Task<SimResponse> RequestAsync(SimNode node, string name, string request = "", Affinity? affinity = null)
        => RouteAsync(node, request, directory => (
            directory.Find(name) ?? throw new Refusal(Refusal.Unavailable, "the node does not know the app"), null),
            affinity);

    /// <summary>A request of a process to a service or a link, by the name that the process uses.</summary>
    /// <exception cref="IOException">It has failed, and may have had an effect.</exception>
    public async Task<string> CallAsync(SimInstance from, string host, string request)
    {
        if (from.Spec.FindService(host) is { } address)
            return await CallAsync(from, address, request);
        if (from.Spec.PrivateNames is not { } names || names.PortsOf(host) is not [var port, ..])
            throw new IOException($"the name {host} was not found");
        var use = new LinkUse(names.App, names.Serial, host, port);
        var response = await (from.Node.View is HostRuntime runtime ? SimHostProxy.TunnelAsync(runtime, use, request)
            : RelayAsync(from.Node, use, request));
        return response.IsOk ? response.Text : throw new IOException(response.Text);
    }

    /// <summary>A member's part of such a request, for a host or for a sandbox of its own.</summary>
    public Task<SimResponse> RelayAsync(SimNode member, LinkUse use, string request, HostRow? host = null)
        => RouteAsync(member, request, directory =>
        {
            if (host is not null && !TrustsHosts && !LinkRules.MayOpen(host, directory.Find(use.App), use))
                throw new Refusal(Refusal.Denied, NoSuchLink);
            var (app, target) = LinkRules.Resolve(use, directory.Find);
            return (app, target.Service == AppProcess.WebType ? null : target.Service);
        });

    /// <summary>A request of a process to an address in the network of its stack.</summary>
    public Task<string> CallAsync(SimInstance from, IPAddress address, string request)
        => (Running.LastOrDefault(one => one.Spec.Host?.Network == from.Spec.Host!.Network
            && StackHost.AddressOf(one.Spec.Host.Number).Equals(address))
                ?? throw new IOException("connection refused")).HandleAsync(request);

    /// <returns>Null if the request did not reach the app.</returns>
    public static async Task<SimResponse?> ServeAsync(IInstanceUse use, string request)
    {
        using (use)
        {
            try
            {
                return use.Link is SimInstance { IsRunning: true } app
                    ? new(200, await app.RespondAsync(request)) : null;
            }
            catch (IOException failure)
            {
                return new(502, failure.Message);
            }
        }
    }

    async Task<SimResponse> RouteAsync(
        SimNode node, string request, Func<AppDirectory, (DeployedApp App, string? Service)> find,
        Affinity? affinity = null)
    {
        if (await _machines[node].ScopeAsync() is not { } scope)
            return new(503, "the node does not know the app");
        try
        {
            var (app, service) = find(scope.Ports.Directory);
            for (ProcessRoute? route = null; ;)
            {
                route = await scope.Router.RouteAsync(app, route, default, service, affinity);
                if (await (route.Local is { } use ? ServeAsync(use, request)
                    : ForwardAsync(_machines[node], route.Member, app, service, request, route.Instance))
                    is { } response)
                    return response;
            }
        }
        catch (Refusal refusal)
        {
            return new(503, refusal.Message);
        }
    }

    ProcessPorts PortsOf(Machine machine)
        => new(machine, machine, machine, () => FreeMemory) { IsDiskFull = () => FullDisks.Contains(machine.Node) };

    /// <returns>Null if the request did not reach the app.</returns>
    async Task<SimResponse?> ForwardAsync(
        Machine from, Bytes32 member, DeployedApp app, string? service, string request, int? instance)
    {
        if (HostKeys.Contains(member))
            return await from.Hosts.ForwardAsync(member, app.Name, service, request);
        await Asking.Delay(from.System, Hop);
        var to = _machines.Values.FirstOrDefault(one => one.Key == member);
        if (to is not { Node: { IsUp: true, Process: { } life } } || from.IsCutOff(to))
            return null;
        var answered = new TaskCompletionSource<SimResponse?>();
        life.OnGone(() => Answer(new(502, $"{to.Node} has died")));
        _ = ServeThereAsync();
        return await answered.Task;

        async Task ServeThereAsync()
            => Answer((await to.ScopeAsync())?.Router.TryEnter(app, service, instance) is { } use
                ? await ServeAsync(use, request) : null);

        void Answer(SimResponse? response)
        {
            if (!answered.Task.IsCompleted)
                from.System.Later(() => answered.TrySetResult(response));
        }
    }

    /// <summary>The ports of one life of a node. A host has no /user/os.</summary>
    sealed class Machine(SimProcesses all, SimNodeContext context, Func<IActorRef>? os)
        : IProcessSandbox, IInstanceLinks, IAppArchives
    {
        public SimNode Node => context.Node;

        public ActorSystem System { get; } = context.System;

        /// <summary>The member's key, which is known once it has started a process.</summary>
        public Bytes32? Key { get; private set; }

        public SimHostProxy Hosts => field ??= new(os!);

        public bool IsCutOff(Machine other)
            => context.World.Net.IsBlocked(Node, other.Node) || context.World.Net.IsBlocked(other.Node, Node);

        public async Task<AppScope?> ScopeAsync()
            => os is null ? null : await Asking.Ask<object>(os(), new GetAppScope(), Deadlines.Files) as AppScope;

        public Task<ProcessSupport> SupportAsync(CancellationToken cancel) => Task.FromResult(all.SupportOf(Node));

        public Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
            => source.ReadAsync(archive, _ => Asking.Delay(System, UnpackTime), cancel);

        public Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
            => read(all.Archives.TryGetValue(file.Sha256, out var content) ? new MemoryStream(content) : Stream.Null);

        public async Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel)
            => (await StartAsync(this, spec, AppProcess.DefaultPort, gate: null, cancel)).Process;

        public async Task<IInstanceLink> StartAsync(
            IProcessSandbox sandbox, ProcessSpec spec, int port, Func<Task>? gate, CancellationToken cancel)
        {
            Key ??= (await ScopeAsync())?.Self;
            var process = new SimInstance(Node, System, spec, all.IgnoresGates ? null : gate);
            all.Started.Add(process);
            _ = process.RunAsync(all.Programs[process.Command]);
            return process;
        }
    }
}

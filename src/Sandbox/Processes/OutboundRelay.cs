using System.Net;
using System.Net.Sockets;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>What a node allows its apps to reach, and how it connects.</summary>
sealed record OutboundAccess(OutboundRules Rules, IOutboundNetwork Network)
{
    /// <summary>If false, it behaves as on a kernel without nftables.</summary>
    public bool Redirects { get; init; } = true;

    /// <summary>Null if the rules never change. A sandbox that runs loses entries at once, but gains none.</summary>
    public Func<OutboundRules>? Latest { get; init; }
}

/// <summary>A sandbox's only way out. The kernel redirects its connections here, and those that the lists allow are
/// relayed. TLS passes through unchanged.</summary>
/// <remarks>Without nftables, each allowed name gets an address inside, with a listener for each allowed port. In a
/// stack, those addresses are in the hub, so that a service can listen on the same ports.</remarks>
sealed class OutboundRelay(
    BrokerClient broker, OutboundNames names, OutboundAccess access, ProcessSpec spec, Action<string> note)
    : IAsyncDisposable
{
    const int ConnectionsMax = 1_024, SaidMax = 256;

    static readonly TimeSpan ConnectTimeMax = TimeSpan.FromSeconds(30), AcceptPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the last bytes of a process that has ended may take to leave.</summary>
    static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    readonly OutboundAddresses _addresses = new(names, access.Rules, isInStack: spec.Host is not null);

    // After the start, it guards the listeners, the assigned names and the kernel's complaint.
    readonly SemaphoreSlim _assigning = new(1);
    readonly Dictionary<string, List<Socket>> _listeners = [];
    readonly HashSet<string> _said = [];
    readonly List<Task> _tasks = [];
    readonly CancellationTokenSource _stop = new(), _abort = new();
    int _connections;
    bool _isRedirected;
    string? _complaint;

    SandboxResolver Resolver => field ??= new(spec, names, access.Network, LookUpAsync, Note);

    public async Task StartAsync(CancellationToken cancel)
    {
        // Stacks, pushed apps and builds ask for everything by default, so they hear only of what they try to reach.
        var asksForAll = spec is { Container.IsService: true } or { Outbound: ["*"] };
        foreach (var refusal in asksForAll ? [] : names.Refusals)
            Refuse(refusal);
        _isRedirected = access.Redirects && (spec.Outbound.Count > 0 || spec.PrivateNames?.HasAny == true)
            && (_complaint = await broker.TryRedirectAsync(cancel)) is null;
        if (_isRedirected)
            Own(AcceptAsync(await broker.ListenAsync(OutboundAddresses.RelayOf(spec.Host), cancel), target: null));
        foreach (var route in names.Fixed.Where(one => !_isRedirected || !_addresses.IsRedirected(one.Address)))
            await OpenAsync(route, isInHub: false, cancel);
        var resolver = new IPEndPoint(OutboundNames.ResolverOf(spec.Host), DnsStream.Port);
        Own(Resolver.ServeAsync(await broker.BindAsync(BrokerVerb.UdpSocket, resolver, cancel), Own, _stop.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _abort.CancelAfter(Linger);
        while (Running() is { } task)
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _abort.Dispose();
        _assigning.Dispose();

        Task? Running()
        {
            lock (_tasks)
                return _tasks.Find(task => !task.IsCompleted);
        }
    }

    static async Task PumpAsync(Stream source, Stream target, Socket? targetSocket, CancellationTokenSource both)
    {
        try
        {
            await source.CopyToAsync(target, 16 << 10, both.Token);
            targetSocket?.Shutdown(SocketShutdown.Send);
        }
        catch (Exception)
        {
            // Either end or the output gate has failed. The peer must not take that for the end of the data.
            targetSocket?.Close(0);
            await both.CancelAsync();
        }
    }

    void Refuse(string reason) => Note($"OutboundDenied: {reason}");

    /// <summary>A package manager repeats each connection many times, so a build's log has each line once.</summary>
    void Note(string line)
    {
        lock (_said)
        {
            if (spec.IsBuild && (_said.Count == SaidMax || !_said.Add(line)))
                return;
        }
        note(line);
    }

    void Own(Task task)
    {
        lock (_tasks)
        {
            _tasks.RemoveAll(earlier => earlier.IsCompleted);
            _tasks.Add(task);
        }
    }

    async Task<IPAddress[]> LookUpAsync(string name, IReadOnlyList<int>? privatePorts, CancellationToken cancel)
    {
        if (_isRedirected && privatePorts is not null)
            return [_addresses.TellPrivate(name)];
        if (_isRedirected)
            return _addresses.Tell(name, await access.Network.ResolveAsync(name, cancel).WaitAsync(cancel));
        await _assigning.WaitAsync(cancel);
        try
        {
            if (_complaint is not null)
            {
                note($"names get private addresses and only listed ports, because the node {_complaint}; "
                    + "its operator must run `modprobe -a nft_chain_nat nft_nat` as root");
            }
            _complaint = null;
            var route = names.Resolve(name, out var forgotten, privatePorts)!;
            if (forgotten is not null && _listeners.Remove(forgotten, out var unused))
                unused.ForEach(listener => listener.Dispose());
            await OpenAsync(route, isInHub: spec.Host is not null, cancel);
            return [route.Address];
        }
        finally
        {
            _assigning.Release();
        }
    }

    async Task OpenAsync(OutboundRoute route, bool isInHub, CancellationToken cancel)
    {
        if (!_listeners.TryAdd(route.Host, []))
            return;
        foreach (var port in route.Ports)
        {
            try
            {
                // Our listener would keep the app from listening on all addresses.
                if (!isInHub && $"{port}" == spec.Environment.GetValueOrDefault("PORT"))
                    throw new SocketException((int)SocketError.AddressAlreadyInUse);
                var at = new IPEndPoint(route.Address, port);
                var listener = isInHub
                    ? await broker.BindAsync(BrokerVerb.HubSocket, at, cancel) : await broker.ListenAsync(at, cancel);
                _listeners[route.Host].Add(listener);
                Own(AcceptAsync(listener, new(route.Host, port, IsPrivate: route.IsPrivate)));
            }
            catch (SocketException fault) when (fault.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                Refuse($"{route.Host}:{port} cannot be reached, because port {port} is in use inside the sandbox; "
                    + "connect to another port");
            }
        }
    }

    /// <param name="target">Null for redirected connections.</param>
    async Task AcceptAsync(Socket listener, OutboundTarget? target)
    {
        using var owned = listener;
        while (!listener.SafeHandle.IsClosed)
        {
            try
            {
                Own(RelayAsync(await listener.AcceptAsync(_stop.Token), target));
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptPause, _stop.Token);
            }
        }
    }

    async Task RelayAsync(Socket app, OutboundTarget? target)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(_abort.Token);
        try
        {
            if (Interlocked.Increment(ref _connections) > ConnectionsMax)
                throw new Refusal(Refusal.OverLimit, $"the instance already has {ConnectionsMax} outbound connections");
            app.NoDelay = true;
            target ??= TargetOf(TcpRedirect.DestinationOf(app));
            if (target is null)
            {
                await using var queries = new NetworkStream(app);
                await Resolver.ServeAsync(queries, _stop.Token);
                return;
            }
            if (target.IsPrivate)
            {
                await TunnelAsync(app, target);
                return;
            }
            await using var remote = await ConnectAsync(target);
            await using var local = spec.WrapOutbound(new NetworkStream(app));
            await Task.WhenAll(
                PumpAsync(local, remote, (remote as NetworkStream)?.Socket, both), PumpAsync(remote, local, app, both));
        }
        catch (Refusal refusal)
        {
            Refuse(refusal.Message);
            app.Close(0);
        }
        catch (Exception fault) when (fault is SocketException or IOException or OperationCanceledException)
        {
            if (target is not null)
            {
                note($"OutboundFailed: cannot connect to {target.Host}:{target.Port}: "
                    + (fault is OperationCanceledException ? "it did not answer" : fault.Message));
            }
            app.Close(0);
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            app.Dispose();
        }
    }

    async Task TunnelAsync(Socket app, OutboundTarget target)
    {
        var own = spec.PrivateNames!;
        try
        {
            if (!await OutboundGate.TryPassAsync(spec, _abort.Token))
                throw new IOException(OutboundGate.Failure);
            var use = new LinkUse(own.App, own.Serial, target.Host, target.Port);
            await own.ServeAsync(new NetworkStream(app), use, _abort.Token);
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Denied)
        {
            throw new IOException(refusal.Message, refusal);
        }
    }

    /// <returns>Null for the resolver.</returns>
    OutboundTarget? TargetOf(IPEndPoint destination)
        => destination.Address.Equals(OutboundNames.ResolverOf(spec.Host)) ? null : _addresses.Require(destination);

    /// <summary>It connects to the addresses that it has checked, which prevents DNS rebinding.</summary>
    async Task<Stream> ConnectAsync(OutboundTarget target)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_abort.Token);
        limit.CancelAfter(ConnectTimeMax);
        if (!await OutboundGate.TryPassAsync(spec, limit.Token))
            throw new IOException(OutboundGate.Failure);
        var (host, port, chosen, _) = target;
        var rules = access.Latest?.Invoke() ?? access.Rules;
        var allowed = rules == access.Rules ? names : new(rules, spec.Outbound, spec.Host);
        if (allowed != names && !allowed.Opens(host, port))
            throw new Refusal(Refusal.Denied, allowed.WhyNot(host, port));
        var members = allowed.OpensOnlyAsPublic(host, port) ? await access.Network.FindMembersAsync(limit.Token) : null;
        if (IPAddress.TryParse(host, out var literal))
            return await ConnectToAsync([literal]);
        try
        {
            return await ConnectToAsync(
                chosen is null ? await access.Network.ResolveAsync(host, limit.Token) : [chosen]);
        }
        catch (IOException) when (chosen is not null)
        {
            // A sandbox has only IPv4, but the node may have only IPv6.
            var all = await access.Network.ResolveAsync(host, limit.Token);
            var others = Array.FindAll(all, one => one.AddressFamily == AddressFamily.InterNetworkV6);
            if (others is [] || !all.Contains(chosen))
                throw;
            return await ConnectToAsync(others);
        }

        Task<Stream> ConnectToAsync(IPAddress[] found) => access.Network.ConnectAsync(
            rules.RequireAddresses(host, port, found, members), port, limit.Token);
    }
}

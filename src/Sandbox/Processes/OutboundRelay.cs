using System.Net;
using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>What a node allows its apps to reach, and how it connects.</summary>
sealed record OutboundAccess(OutboundRules Rules, IOutboundNetwork Network);

/// <summary>A sandbox's only way out. It answers DNS with a loopback address for each allowed name, listens there
/// on the allowed ports, and relays each connection to the real host. TLS passes through unchanged. In a stack,
/// those addresses are in the hub, so that a service can listen on the same ports.</summary>
sealed class OutboundRelay(
    BrokerClient broker, OutboundNames names, OutboundAccess access, ProcessSpec spec, Action<string> note)
    : IAsyncDisposable
{
    const int DnsPort = 53, ConnectionsMax = 1_024;

    static readonly TimeSpan ConnectTimeMax = TimeSpan.FromSeconds(30), AcceptPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the last bytes of a process that has ended may take to leave.</summary>
    static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    // Only one task uses it at a time: the start, and then the resolver.
    readonly Dictionary<string, List<Socket>> _listeners = [];
    readonly List<Task> _tasks = [];
    readonly CancellationTokenSource _stop = new(), _abort = new();
    int _connections;

    public async Task StartAsync(CancellationToken cancel)
    {
        // A stack asks for everything by default, so a service hears only of what it tries to reach.
        foreach (var refusal in spec.Container is { IsService: true } ? [] : names.Refusals)
            Refuse(refusal);
        foreach (var route in names.Fixed)
            await OpenAsync(route, isInHub: false, cancel);
        var resolver = new IPEndPoint(OutboundNames.ResolverOf(spec.Host), DnsPort);
        Own(ResolveAsync(await broker.BindAsync(BrokerVerb.UdpSocket, resolver, cancel)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _abort.CancelAfter(Linger);
        while (Running() is { } task)
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _abort.Dispose();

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

    void Refuse(string reason) => note($"OutboundDenied: {reason}");

    void Own(Task task)
    {
        lock (_tasks)
        {
            _tasks.RemoveAll(earlier => earlier.IsCompleted);
            _tasks.Add(task);
        }
    }

    async Task ResolveAsync(Socket socket)
    {
        using var owned = socket;
        var (packet, sender) = (new byte[DnsQuery.BytesMax], new SocketAddress(AddressFamily.InterNetwork));
        while (true)
        {
            try
            {
                var length = await socket.ReceiveFromAsync(packet, SocketFlags.None, sender, _stop.Token);
                if (DnsQuery.Parse(packet.AsSpan(0, length)) is { } query)
                    await socket.SendToAsync(await AnswerAsync(query), SocketFlags.None, sender, _stop.Token);
            }
            catch (SocketException)
            {
                // As with any lost datagram, the client asks again.
            }
        }
    }

    async Task<byte[]> AnswerAsync(DnsQuery query)
    {
        if (query.AnswerReverse(spec.FindName) is { } reverse)
            return reverse;
        if (spec.FindService(query.Name) is { } service)
            return query.Answer(service);
        if (names.Resolve(query.Name, out var forgotten) is not { } route)
        {
            if (query.WantsIpv4 && names.MeansService(query.Name))
                note($"the name {query.Name} was not found, because the stack has no such service");
            else if (query.WantsIpv4)
                Refuse(names.WhyNot(query.Name));
            return query.NoSuchName();
        }
        if (forgotten is not null && _listeners.Remove(forgotten, out var unused))
            unused.ForEach(listener => listener.Dispose());
        await OpenAsync(route, isInHub: spec.Host is not null, _stop.Token);
        return query.Answer(route.Address);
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
                Own(AcceptAsync(listener, route.Host, port));
            }
            catch (SocketException fault) when (fault.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                Refuse($"{route.Host}:{port} cannot be reached, because port {port} is in use inside the sandbox; "
                    + "connect to another port");
            }
        }
    }

    async Task AcceptAsync(Socket listener, string host, int port)
    {
        using var owned = listener;
        while (!listener.SafeHandle.IsClosed)
        {
            try
            {
                Own(RelayAsync(await listener.AcceptAsync(_stop.Token), host, port));
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptPause, _stop.Token);
            }
        }
    }

    async Task RelayAsync(Socket app, string host, int port)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(_abort.Token);
        try
        {
            if (Interlocked.Increment(ref _connections) > ConnectionsMax)
                throw new Refusal(Refusal.OverLimit, $"the instance already has {ConnectionsMax} outbound connections");
            app.NoDelay = true;
            await using var remote = await ConnectAsync(host, port);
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
            note($"OutboundFailed: cannot connect to {host}:{port}: "
                + (fault is OperationCanceledException ? "it did not answer" : fault.Message));
            app.Close(0);
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            app.Dispose();
        }
    }

    /// <summary>It connects to the addresses that it has checked, which prevents DNS rebinding.</summary>
    async Task<Stream> ConnectAsync(string host, int port)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_abort.Token);
        limit.CancelAfter(ConnectTimeMax);
        var found = IPAddress.TryParse(host, out var literal)
            ? [literal] : await access.Network.ResolveAsync(host, limit.Token);
        return await access.Network.ConnectAsync(access.Rules.RequireAddresses(host, port, found), port, limit.Token);
    }
}

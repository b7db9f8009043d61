using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using QuilActors.Actors.Net;
using QuilActors.Crypto.Net;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Net;

/// <summary><see cref="ITransport"/> over TCP with Noise and yamux. Dispose ends all connections and waits for them.
/// </summary>
sealed class TcpTransport : ITransport
{
    const int Backlog = 128;

    readonly BackgroundWork _work = new();
    readonly Lock _gate = new();
    readonly HashSet<TcpConnection> _connections = [];
    readonly List<Socket> _listeners = [];
    readonly Dictionary<long, CancellationTokenSource> _dials = [];
    readonly (Instant At, long Timestamp) _started;
    readonly InboundRate _inboundRate;
    readonly PendingHandshakes<TcpConnection> _handshakes;

    ITransportEvents? _events;
    long _lastId;

    public TcpTransport(ConnectionIdentity identity, TimeProvider time, TcpSettings? settings = null)
    {
        Identity = identity;
        Time = time;
        _started = (Wall, time.GetTimestamp());
        Settings = settings ?? new TcpSettings();
        _inboundRate = new InboundRate(Settings.InboundPerSecondMax);
        _handshakes = new PendingHandshakes<TcpConnection>(
            Settings.PendingHandshakesMax, Settings.PendingPerAddressMax, Settings.HandshakeYieldsAfter);
        Blocks = new TcpBlockTransport(this);
    }

    public PeerId Self => Identity.PeerId;

    /// <summary>Open or opening, both ways.</summary>
    internal int ConnectionCount
    {
        get
        {
            lock (_gate)
                return _connections.Count;
        }
    }

    /// <summary>Without AES instructions, the ChaCha20 of the peer connection is the faster cipher.</summary>
    IBlockTransport? ITransport.Blocks => System.Runtime.Intrinsics.X86.Aes.IsSupported
        || System.Runtime.Intrinsics.Arm.Aes.IsSupported ? Blocks : null;

    internal TcpBlockTransport Blocks { get; }

    internal ConnectionIdentity Identity { get; }

    internal TimeProvider Time { get; }

    internal TcpSettings Settings { get; }

    /// <summary>For deadlines: it does not step when the wall clock is set.</summary>
    internal Instant Now => _started.At + Time.GetElapsedTime(_started.Timestamp);

    internal Instant Wall => new(Time.GetUtcNow().UtcTicks);

    internal CancellationToken Stopping => _work.Stopping;

    /// <summary>The local address of this node's relay server, if it has one.</summary>
    internal Multiaddr? OwnRelay { get; set; }

    /// <summary>Takes the inbound connections for <see cref="ConnectionUse.Members"/>; null refuses them.</summary>
    internal Action<IPeerConnection>? OnDedicated { get; set; }

    /// <summary>The same for <see cref="ConnectionUse.Hosts"/>.</summary>
    internal Action<IPeerConnection>? OnHost { get; set; }

    ConnectionUse AcceptedUses => (OnDedicated is null ? ConnectionUse.Peers : ConnectionUse.Members)
        | (OnHost is null ? ConnectionUse.Peers : ConnectionUse.Hosts);

    public void Start(ITransportEvents events)
    {
        Invariant.Require(_events is null, "a transport is started once");
        _events = events;
    }

    public Multiaddr Listen(Multiaddr address)
    {
        Invariant.Require(_events is not null, "a transport is started before it listens");
        return ListenFor(address, _events!);
    }

    /// <summary>Binds a listener whose connections go to these callbacks.</summary>
    internal Multiaddr ListenFor(Multiaddr address, ITransportEvents events)
    {
        if (!IPAddress.TryParse(address.Host, out var ip))
            throw new ListenFailedException(address, false, "use an IP address, not a host name");
        var socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (ip.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(new IPEndPoint(ip, address.Port));
            socket.Listen(Backlog);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new ListenFailedException(
                address, e.SocketErrorCode == SocketError.AddressAlreadyInUse, e.Message);
        }
        lock (_gate)
            _listeners.Add(socket);
        Track(() => AcceptAsync(socket, events));
        var bound = (IPEndPoint)socket.LocalEndPoint!;
        return Multiaddr.Tcp(bound.Address, (ushort)bound.Port);
    }

    public void StopListening(Multiaddr bound)
    {
        lock (_gate)
        {
            var listener = _listeners.Find(
                l => l.LocalEndPoint is IPEndPoint at && Multiaddr.Tcp(at.Address, (ushort)at.Port) == bound);
            if (listener is null)
                return;
            _listeners.Remove(listener);
            listener.Dispose();
        }
    }

    public IReadOnlyList<IPAddress> LocalAddresses()
    {
        try
        {
            return [.. NetworkInterface.GetAllNetworkInterfaces()
                .Where(one => one.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
                .SelectMany(one => one.GetIPProperties().UnicastAddresses.Select(entry => entry.Address))];
        }
        catch (NetworkInformationException)
        {
            return [];
        }
    }

    public void Dial(Multiaddr address, long attempt)
    {
        Invariant.Require(_events is not null, "a transport is started before it dials");
        StartDial(address, attempt, _events!);
    }

    /// <summary>Dials a connection that the node's peer manager never sees.</summary>
    /// <exception cref="IOException">The dial has failed, or was cancelled.</exception>
    internal async Task<IPeerConnection> DialAsync(Multiaddr address, ConnectionUse use, CancellationToken cancel)
    {
        // Negative, unlike the node's own.
        var (attempt, outcome) = (-Interlocked.Increment(ref _lastId), new DialOutcome(cancel));
        StartDial(address, attempt, outcome, use);
        await using var stop = cancel.Register(() => StopDial(attempt));
        return await outcome.Connected.Task;
    }

    /// <summary>Takes an inbound circuit, whose handshake must prove the source that the relay named.</summary>
    internal bool TryAcceptCircuit(IWire circuit, Multiaddr remote, IPAddress relay, PeerId source)
    {
        if (_events is not { } events)
            return false;
        Accept(NewConnection(circuit, remote, PeerDirection.Inbound, source), relay, events);
        return true;
    }

    void StartDial(Multiaddr address, long attempt, ITransportEvents events, ConnectionUse use = default)
    {
        var stop = new CancellationTokenSource();
        lock (_gate)
            _dials.Add(attempt, stop);
        Track(() => DialAsync(address, attempt, stop, events, use));
    }

    public void StopDial(long attempt)
    {
        lock (_gate)
            _dials.GetValueOrDefault(attempt)?.Cancel();
    }

    public async ValueTask DisposeAsync()
    {
        TcpConnection[] connections;
        _work.Stop();
        lock (_gate)
        {
            foreach (var listener in _listeners)
                listener.Dispose();
            _listeners.Clear();
            connections = [.. _connections];
        }
        foreach (var connection in connections)
            connection.Close("node stops");
        await _work.DisposeAsync();
        Identity.Dispose();
    }

    async Task AcceptAsync(Socket listener, ITransportEvents events)
    {
        while (!_work.IsStopped)
        {
            Socket socket;
            try
            {
                socket = await listener.AcceptAsync(_work.Stopping);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException)
            {
                // A connection that was reset before it was accepted, or no descriptor left: the next may succeed.
                await Task.Delay(TimeSpan.FromMilliseconds(10), Time, CancellationToken.None);
                continue;
            }
            if (Remote(socket) is not { } remote)
            {
                socket.Dispose();
                continue;
            }
            var ip = IpReach.Plain(remote.Address);
            if (!IsInRate(ip))
            {
                socket.Dispose();
                events.OnInboundFailed(AddressOf(remote), "too many connections from its address");
                continue;
            }
            Accept(NewConnection(new SocketWire(socket), AddressOf(remote), PeerDirection.Inbound, null), ip, events);
        }
    }

    void Accept(TcpConnection connection, IPAddress from, ITransportEvents events)
    {
        if (TryAdmit(connection, from))
        {
            Track(() => RunAsync(connection, attempt: null, events));
            return;
        }
        connection.Dispose();
        events.OnInboundFailed(connection.RemoteAddress, "too many handshakes");
    }

    async Task DialAsync(
        Multiaddr address, long attempt, CancellationTokenSource stop, ITransportEvents events, ConnectionUse use)
    {
        using var owned = stop;
        IWire wire;
        Multiaddr remote;
        try
        {
            using var deadline = new CancellationTokenSource(Settings.ConnectDeadline, Time);
            using var any = CancellationTokenSource.CreateLinkedTokenSource(
                deadline.Token, _work.Stopping, stop.Token);
            (wire, remote) = await (address.Relay is null
                ? ConnectAsync(address, any.Token)
                : RelayDialer.OpenCircuitAsync(this, address, any.Token));
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException
            or ArgumentException)
        {
            Settle(attempt);
            events.OnDialFailed(attempt, e is OperationCanceledException ? "no connection in time" : e.Message);
            return;
        }
        var connection = NewConnection(wire, remote, PeerDirection.Outbound, address.Peer, use);
        await using var stopping = stop.Token.Register(() => connection.Close("another address was faster"));
        await RunAsync(connection, attempt, events);
    }

    internal async Task<(IWire Wire, Multiaddr Remote)> ConnectAsync(Multiaddr address, CancellationToken cancel)
    {
        var socket = await Connector.ConnectAsync(
            await ResolveAsync(address, cancel), address.Port, Settings.HeadStart, Time, cancel);
        return (new SocketWire(socket), AddressOf((IPEndPoint)socket.RemoteEndPoint!));
    }

    static async Task<IPAddress[]> ResolveAsync(Multiaddr address, CancellationToken cancel)
    {
        if (IPAddress.TryParse(address.Host, out var ip))
            return [ip];
        var family = address.Kind switch
        {
            HostKind.Dns4 => AddressFamily.InterNetwork,
            HostKind.Dns6 => AddressFamily.InterNetworkV6,
            _ => AddressFamily.Unspecified,
        };
        return await Dns.GetHostAddressesAsync(address.Host, family, cancel);
    }

    TcpConnection NewConnection(
        IWire wire, Multiaddr remote, PeerDirection direction, PeerId? expected, ConnectionUse use = default)
        => new(this, wire, Interlocked.Increment(ref _lastId), remote, direction, expected,
            RandomNumberGenerator.GetBytes(X25519.KeyBytes),
            direction == PeerDirection.Outbound ? use : AcceptedUses);

    static Multiaddr AddressOf(IPEndPoint remote)
        => Multiaddr.Tcp(IpReach.Plain(remote.Address), (ushort)remote.Port);

    async Task RunAsync(TcpConnection connection, long? attempt, ITransportEvents events)
    {
        using var owned = connection;
        var ready = false;
        lock (_gate)
            _connections.Add(connection);
        if (_work.IsStopped)
            connection.Close("node stops");
        var reason = await connection.RunAsync(() =>
        {
            ready = true;
            Settle(attempt, connection);
            if (connection.IsBlockLink)
                return;
            if (attempt is null && connection.Use != ConnectionUse.Peers)
                (connection.Use == ConnectionUse.Hosts ? OnHost : OnDedicated)!(connection);
            else
                events.OnConnection(connection, attempt);
        });
        lock (_gate)
            _connections.Remove(connection);
        if (ready)
            return;
        Settle(attempt, connection);
        if (attempt is { } number)
            events.OnDialFailed(number, reason);
        else
            events.OnInboundFailed(connection.RemoteAddress, reason);
    }

    /// <summary>A dial or an inbound handshake has succeeded or failed.</summary>
    void Settle(long? attempt, TcpConnection? connection = null)
    {
        lock (_gate)
        {
            if (attempt is { } number)
                _dials.Remove(number);
            else
                _handshakes.Remove(connection!);
        }
    }

    bool IsInRate(IPAddress address)
    {
        if (IPAddress.IsLoopback(address))
            return true;
        lock (_gate)
            return _inboundRate.TryTake(address, Now);
    }

    /// <summary>False when too many wait for their handshakes. An admitted one counts until it is settled.</summary>
    bool TryAdmit(TcpConnection connection, IPAddress address)
    {
        TcpConnection? yields;
        lock (_gate)
        {
            if (!_handshakes.TryAdd(connection, address, Now, out yields))
                return false;
        }
        yields?.Close("no handshake while others waited");
        return true;
    }

    /// <summary>Starts a task, which Dispose awaits.</summary>
    internal void Track(Func<Task> start) => _work.Run(start);

    static IPEndPoint? Remote(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint as IPEndPoint;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}

using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;

namespace QuilActors.Host.Net;

/// <summary>A circuit relay v2 server on a port of its own, until the transport is disposed. It joins peers that are
/// connected to that port as <see cref="RelayTable"/> permits, and never dials.</summary>
sealed class RelayServer : ITransportEvents
{
    const int StreamsPerLinkMax = 32, CopyBytes = 32 * 1024;

    readonly TcpTransport _transport;
    readonly RelaySettings _settings;

    /// <summary>Guards the four fields below. No connection is called while it is held.</summary>
    readonly Lock _gate = new();
    readonly Dictionary<long, RelayLink> _links = [];
    readonly RelayTable _table;
    readonly RelayPacer _pacer;
    readonly InboundRate _requests;

    public RelayServer(TcpTransport transport, RelaySettings settings)
    {
        (_transport, _settings) = (transport, settings);
        _table = new RelayTable(settings.CircuitsMax);
        _pacer = new RelayPacer(settings.BytesPerSecond);
        _requests = new InboundRate(transport.Settings.InboundPerSecondMax);
        Serve([]);
    }

    /// <summary>Where clients reach the relay, with its peer id, the widest scope first.</summary>
    public IReadOnlyList<Multiaddr> Addresses { get; private set; } = [];

    public (int Reservations, int Circuits) Usage
    {
        get
        {
            lock (_gate)
                return (_table.Reservations, _table.Circuits);
        }
    }

    /// <param name="announced">The node's announced addresses, whose hosts are also the relay's.</param>
    /// <exception cref="ListenFailedException">The port cannot be bound.</exception>
    public void Start(IEnumerable<Multiaddr> announced)
    {
        var bound = _transport.ListenFor(Multiaddr.Tcp(_settings.Listen.Address, (ushort)_settings.Listen.Port), this);
        var local = OwnAddresses.IsAny(bound) ? Multiaddr.Tcp(IPAddress.Loopback, bound.Port) : bound;
        _transport.OwnRelay = local.WithPeer(_transport.Self);
        Multiaddr[] hosts = [.. announced.Select(address => address with { Port = bound.Port })];
        Addresses = [.. OwnAddresses.For(Reach.Machine, hosts, [bound], _transport.LocalAddresses(), [])
            .OrderByDescending(static address => address.Reach).Select(address => address.WithPeer(_transport.Self))];
    }

    /// <summary>Replaces the peers that are served besides this node and those in the settings.</summary>
    public void Serve(IEnumerable<PeerId> peers)
    {
        long[] revoked;
        lock (_gate)
            revoked = _table.Serve([_transport.Self, .. _settings.Allow, .. peers]);
        foreach (var id in revoked)
            Find(id)?.Connection.Close("the peer is no longer served");
    }

    void ITransportEvents.OnConnection(IPeerConnection connection, long? attempt)
        => _transport.Track(() => RunAsync(new RelayLink(_transport, connection, RelayMessage.HopId)));

    void ITransportEvents.OnDialFailed(long attempt, string reason)
        => throw new InvalidOperationException("a relay does not dial");

    async Task RunAsync(RelayLink link)
    {
        var id = link.Connection.Id;
        long? evicted;
        lock (_gate)
        {
            _links.Add(id, link);
            evicted = _table.Add(id, link.Connection.Remote, HostOf(link));
        }
        if (evicted is { } other)
            Find(other)?.Connection.Close("too many idle connections");
        try
        {
            await link.ServeAsync(StreamsPerLinkMax, (stream, deadline) => AnswerAsync(link, stream, deadline));
        }
        finally
        {
            lock (_gate)
            {
                _links.Remove(id);
                _table.Remove(id);
            }
        }
    }

    async Task AnswerAsync(RelayLink link, RelayStream stream, CancellationToken deadline)
    {
        var request = await stream.ReceiveAsync(deadline);
        await (RelayMessage.ReadHop(request) switch
        {
            null => RefuseAsync(stream, RelayStatus.MalformedMessage, deadline),
            { Kind: RelayMessageKind.Reserve } => ReserveAsync(link, stream, deadline),
            { Peer: { } target } => ConnectAsync(link, stream, target, deadline),
            _ => RefuseAsync(stream, RelayStatus.UnexpectedMessage, deadline),
        });
    }

    Task ReserveAsync(RelayLink link, RelayStream stream, CancellationToken deadline)
    {
        RelayStatus status;
        lock (_gate)
            status = _table.Reserve(link.Connection.Id, _transport.Now);
        if (status != RelayStatus.Ok)
            return RefuseAsync(stream, status, deadline);
        var expires = (_transport.Wall + RelayTable.ReservationLifetime).UnixMilliseconds / 1000;
        var addresses = Addresses.Where(address => address.IsFor(link.Connection.RemoteAddress.Reach));
        return stream.SendLastAsync(RelayMessage.EncodeGrant((ulong)expires, addresses), deadline);
    }

    async Task ConnectAsync(RelayLink link, RelayStream hop, PeerId target, CancellationToken deadline)
    {
        var status = Admit(link, target, out var targetId);
        if (status != RelayStatus.Ok)
        {
            await RefuseAsync(hop, status, deadline);
            return;
        }
        try
        {
            await using var stop = await TryOpenStopAsync(targetId, link.Connection.Remote, deadline);
            if (stop is not null)
            {
                await hop.SendAsync(RelayMessage.Answer(RelayStatus.Ok).EncodeHop(), deadline);
                await Task.WhenAll(
                    CopyAsync(hop, stop), CopyAsync(stop, hop), PassResetAsync(hop, stop), PassResetAsync(stop, hop));
                return;
            }
        }
        finally
        {
            lock (_gate)
                _table.Release(link.Connection.Id, targetId);
        }
        await RefuseAsync(hop, RelayStatus.ConnectionFailed, deadline);
    }

    /// <summary>Each circuit costs its target a handshake, so strangers open them no faster than sockets.</summary>
    RelayStatus Admit(RelayLink link, PeerId target, out long targetId)
    {
        targetId = 0;
        lock (_gate)
        {
            return _table.Serves(link.Connection.Remote) || _requests.TryTake(HostOf(link), _transport.Now)
                ? _table.Connect(link.Connection.Id, target, _transport.Now, out targetId)
                : RelayStatus.ResourceLimitExceeded;
        }
    }

    /// <summary>Null unless the target accepts the circuit.</summary>
    async Task<RelayStream?> TryOpenStopAsync(long targetId, PeerId source, CancellationToken deadline)
    {
        if (Find(targetId) is not { } target)
            return null;
        RelayStream? stop = null;
        try
        {
            stop = target.Open(RelayMessage.StopId);
            await stop.SendAsync(new RelayMessage(RelayMessageKind.Connect, source).EncodeStop(), deadline);
            var answer = await stop.ReceiveAsync(deadline);
            if (RelayMessage.ReadStop(answer) is { Status: RelayStatus.Ok })
                return stop;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The source gets the same status as for a refusal.
        }
        stop?.Shutdown();
        return null;
    }

    async Task CopyAsync(RelayStream source, RelayStream destination)
    {
        var buffer = new byte[CopyBytes].AsMemory();
        while (await source.ReadAsync(buffer) is var bytes and > 0)
        {
            TimeSpan wait;
            lock (_gate)
                wait = _pacer.Take(bytes, _transport.Now);
            await Task.Delay(wait, _transport.Time, _transport.Stopping);
            await destination.WriteAsync(buffer[..bytes]);
        }
        destination.CloseWrite();
    }

    /// <summary>Separate from copying, which does not notice a reset while it waits for the other stream.</summary>
    static async Task PassResetAsync(RelayStream source, RelayStream destination)
    {
        if (await source.Closed is not null)
            destination.Shutdown();
    }

    static Task RefuseAsync(RelayStream stream, RelayStatus status, CancellationToken deadline)
        => stream.SendLastAsync(RelayMessage.Answer(status).EncodeHop(), deadline);

    static IPAddress HostOf(RelayLink link) => IPAddress.Parse(link.Connection.RemoteAddress.Host);

    RelayLink? Find(long id)
    {
        lock (_gate)
            return _links.GetValueOrDefault(id);
    }
}

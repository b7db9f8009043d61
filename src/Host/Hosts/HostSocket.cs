using System.Threading.Channels;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Net;
using QuilActors.Gateways.Http1;
using QuilActors.Host.Net;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Hosts;

/// <summary>Each kind has TCP connections of its own, so that none waits behind another in a send buffer. The numbers
/// are sent.</summary>
enum HostTraffic : byte
{
    Calls = 1,
    Content = 2,
    Visitors = 3,
}

/// <summary>One libp2p connection of a <see cref="HostConnection"/>, at either end. Its first stream carries the host's
/// greeting, and then keep-alives and requests for further connections. Every other begins with its kind.</summary>
sealed class HostSocket : IPeerConnectionEvents, IDisposable
{
    public const int IdBytes = 16;

    /// <summary>Each stream can hold a window of data, so those that nobody serves are few.</summary>
    const int WaitingStreamsMax = 4, LingeringStreamsMax = 64;

    const int SilentChecksMax = 4, IdleChecksMax = 120;

    static readonly string ProtocolId = PeerProtocols.Host.Id;
    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2.5), LingerMax = TimeSpan.FromMinutes(10);
    static readonly byte[] KeepAlive = [0];

    readonly IPeerConnection _peer;
    readonly TimeProvider _time;
    readonly ITimer _checks;
    readonly Channel<RelayStream> _inbound = Channel.CreateBounded<RelayStream>(TransportLimits.YamuxStreamsMax);
    readonly TaskCompletionSource<string> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    volatile RelayStream? _control;
    volatile bool _isServing;
    long _heard;
    int _silentChecks, _idleChecks, _lingering;

    public HostSocket(IPeerConnection peer, TimeProvider time)
    {
        (_peer, _time) = (peer, time);
        // All sockets check at the same moments, so that an idle process wakes once for them.
        var phase = TimeSpan.FromTicks(time.GetElapsedTime(0).Ticks % CheckInterval.Ticks);
        _checks = time.CreateTimer(_ => Check(), null, CheckInterval - phase, CheckInterval);
        peer.Start(this);
    }

    public IPeerConnection Peer => _peer;

    public HostTraffic Traffic { get; private set; }

    /// <summary>Completes with the reason.</summary>
    public Task<string> Closed => _closed.Task;

    bool IsAtHost => _peer.Direction == PeerDirection.Outbound;

    public static HostTraffic TrafficOf(HostStream kind) => kind switch
    {
        HostStream.Content or HostStream.Aws => HostTraffic.Content,
        HostStream.Http or HostStream.Tunnel => HostTraffic.Visitors,
        _ => HostTraffic.Calls,
    };

    /// <summary>Returns once the member has taken the connection.</summary>
    /// <param name="id">The same for all sockets of a <see cref="HostConnection"/>.</param>
    /// <exception cref="IOException">The member has refused it.</exception>
    public async Task GreetAsync(HostTraffic traffic, byte[] id, CancellationToken cancel)
    {
        Traffic = traffic;
        var control = await TryOpenAsync([(byte)traffic, .. id], cancel) ?? throw new IOException("it has closed");
        await control.ReadExactlyAsync(new byte[1], cancel);
        _control = control;
    }

    /// <returns>The id of the host's connection.</returns>
    /// <exception cref="IOException">The connection has ended first.</exception>
    public async Task<Guid> ReadGreetingAsync(CancellationToken cancel)
    {
        if (!await _inbound.Reader.WaitToReadAsync(cancel))
            throw new IOException(await Closed);
        var (control, greeting) = (await _inbound.Reader.ReadAsync(cancel), new byte[1 + IdBytes]);
        await control.ReadExactlyAsync(greeting, cancel);
        (Traffic, _control) = ((HostTraffic)greeting[0], control);
        return new(greeting.AsSpan(1));
    }

    public void Welcome() => _control!.TryWrite(KeepAlive);

    public void AskToDial(HostTraffic traffic) => _control!.TryWrite(new[] { (byte)traffic });

    /// <returns>A stream that the peer has accepted; null if the connection is full or has ended.</returns>
    public async Task<Stream?> TryOpenAsync(HostStream kind, CancellationToken cancel)
        => await TryOpenAsync([(byte)kind], cancel);

    /// <summary>Serves inbound streams until the connection has ended.</summary>
    /// <param name="dial">Gets the requests of <see cref="AskToDial"/>.</param>
    public async Task RunAsync(ServeHostStream serve, Action<HostTraffic> dial, BackgroundWork work)
    {
        _isServing = true;
        work.Run(() => ReadControlAsync(dial));
        await foreach (var stream in _inbound.Reader.ReadAllAsync(CancellationToken.None))
            work.Run(() => ServeAsync(stream, serve, work.Stopping));
    }

    /// <summary>It does not wait until the transport has given up sending what is left.</summary>
    public void Close(string reason)
    {
        _peer.Close(reason);
        OnClosed(reason);
    }

    public void Dispose() => Close("closed");

    bool IPeerConnectionEvents.Speaks(string protocolId) => protocolId == ProtocolId;

    IStreamSink? IPeerConnectionEvents.OnInboundStream(IPeerStream stream, string protocolId)
        => (_isServing || IsAtHost || _inbound.Reader.Count < WaitingStreamsMax)
            && new RelayStream(stream) is var accepted && _inbound.Writer.TryWrite(accepted) ? accepted : null;

    void IPeerConnectionEvents.OnClosed(string reason, bool isOurFault) => OnClosed(reason);

    void OnClosed(string reason)
    {
        _closed.TrySetResult(reason);
        _inbound.Writer.TryComplete();
        _checks.Dispose();
    }

    async Task<RelayStream?> TryOpenAsync(byte[] head, CancellationToken cancel)
    {
        RelayStream? opened = null;
        _idleChecks = 0;
        if (!_peer.OpenStream([ProtocolId], stream => opened = new RelayStream(stream)))
            return null;
        try
        {
            await opened!.WriteAsync(head, cancel);
            return opened;
        }
        catch
        {
            opened!.Shutdown();
            throw;
        }
    }

    /// <summary>Both ends send keep-alives by their own timers, since an answer could wait behind an upload. Counting
    /// checks instead of time keeps a pause of this process from looking like silence.</summary>
    void Check()
    {
        _silentChecks = _peer.Heard == _heard ? _silentChecks + 1 : 0;
        _heard = _peer.Heard;
        _idleChecks = _peer.StreamCount > 1 ? 0 : _idleChecks + 1;
        if (_silentChecks >= SilentChecksMax)
            Close($"nothing arrived for {(SilentChecksMax * CheckInterval).TotalSeconds:0} s");
        else if (IsAtHost && Traffic != HostTraffic.Calls && _idleChecks >= IdleChecksMax)
            Close("no longer needed");
        else
            _control?.TryWrite(KeepAlive);
    }

    async Task ReadControlAsync(Action<HostTraffic> dial)
    {
        var buffer = new byte[256];
        try
        {
            while (await _control!.ReadAsync(buffer) is > 0 and var count)
            {
                for (var i = 0; IsAtHost && i < count; i++)
                {
                    if ((HostTraffic)buffer[i] is HostTraffic.Content or HostTraffic.Visitors)
                        dial((HostTraffic)buffer[i]);
                }
            }
            Close("closed by the peer");
        }
        catch (IOException fault)
        {
            Close(fault.Message);
        }
    }

    async Task ServeAsync(RelayStream stream, ServeHostStream serve, CancellationToken stop)
    {
        await using var owned = stream;
        _idleChecks = 0;
        try
        {
            var head = new byte[1];
            using (var limit = new CancellationTokenSource(TransportLimits.NegotiationDeadline, _time))
                await stream.ReadExactlyAsync(head, limit.Token);
            // A member serves a host none of the services of members.
            var kind = (HostStream)head[0];
            if (TrafficOf(kind) != Traffic || (kind == HostStream.Http && !IsAtHost))
                return;
            await serve(kind, stream, stop);
            await LingerAsync(stream, stop);
        }
        catch (Exception e) when (e is TimeoutException || AsyncStream.IsDisconnect(e))
        {
            // The peer left or was too slow, which ends only this stream.
        }
    }

    /// <summary>A reset would discard the output that the peer has no room for yet.</summary>
    async Task LingerAsync(RelayStream stream, CancellationToken stop)
    {
        try
        {
            if (Interlocked.Increment(ref _lingering) > LingeringStreamsMax && !IsAtHost)
                return;
            stream.CloseWrite();
            await stream.Closed.WaitAsync(LingerMax, _time, stop);
        }
        finally
        {
            Interlocked.Decrement(ref _lingering);
        }
    }
}

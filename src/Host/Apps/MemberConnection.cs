using System.Security.Cryptography;
using System.Threading.Channels;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Gateways.Http1;
using QuilActors.Host.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>One connection of <see cref="MemberStreams"/>. Its handshake has proved the peer's key, and each stream
/// begins with a MAC of both peer ids, which proves the cluster key.</summary>
sealed class MemberConnection : IPeerConnectionEvents
{
    public static readonly string ProtocolId = PeerProtocols.AppHttp.Id;

    const int ProofBytes = 16, SilentChecksMax = 5;

    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1), LingerMax = TimeSpan.FromMinutes(10);

    readonly IPeerConnection _peer;
    readonly TimeProvider _time;
    readonly byte[] _ownProof, _peerProof;

    /// <summary>Yamux limits the open streams, but not those that are reset before they are served.</summary>
    readonly Channel<RelayStream> _inbound = Channel.CreateBounded<RelayStream>(TransportLimits.YamuxStreamsMax);

    long _heard;
    int _silentChecks;

    public MemberConnection(TcpTransport transport, IPeerConnection peer, Account account)
    {
        (_peer, _time) = (peer, transport.Time);
        (_ownProof, _peerProof) = (ProofOf(transport.Self, peer.Remote), ProofOf(peer.Remote, transport.Self));
        peer.Start(this);

        byte[] ProofOf(PeerId from, PeerId to)
            => account.WithMac(ProtocolId, [.. from.Bytes.Span, .. to.Bytes.Span], ProofBytes)[^ProofBytes..];
    }

    /// <returns>A stream that the peer has accepted; null if the connection is full or has ended.</returns>
    public async Task<Stream?> TryOpenAsync(CancellationToken cancel)
    {
        RelayStream? opened = null;
        if (!_peer.OpenStream([ProtocolId], stream => opened = new RelayStream(stream)))
            return null;
        try
        {
            await opened!.WriteAsync(_ownProof, cancel);
            return opened;
        }
        catch
        {
            opened!.Shutdown();
            throw;
        }
    }

    /// <summary>Serves inbound streams until the connection has ended.</summary>
    public async Task RunAsync(
        Func<Stream, CancellationToken, Task> serve, Func<AppMember?> findMember, BackgroundWork work)
    {
        await using var stopping = work.Stopping.Register(() => _peer.Close("node stops"));
        await using var checks = _time.CreateTimer(_ => Check(findMember()), null, CheckInterval, CheckInterval);
        await foreach (var stream in _inbound.Reader.ReadAllAsync(work.Stopping))
            work.Run(() => ServeAsync(stream, serve, work.Stopping));
    }

    bool IPeerConnectionEvents.Speaks(string protocolId) => protocolId == ProtocolId;

    IStreamSink? IPeerConnectionEvents.OnInboundStream(IPeerStream stream, string protocolId)
        => new RelayStream(stream) is var accepted && _inbound.Writer.TryWrite(accepted) ? accepted : null;

    void IPeerConnectionEvents.OnClosed(string reason, bool isOurFault) => _inbound.Writer.TryComplete();

    /// <summary>Yamux would take a minute to notice a frozen or partitioned peer, and its clients would wait.</summary>
    void Check(AppMember? member)
    {
        _silentChecks = member is { IsConnected: false } && _peer.Heard == _heard ? _silentChecks + 1 : 0;
        _heard = _peer.Heard;
        if (member is null || _silentChecks >= SilentChecksMax)
            _peer.Close(member is null ? "the peer is no longer a member" : $"{member.Name} is silent");
    }

    async Task ServeAsync(RelayStream stream, Func<Stream, CancellationToken, Task> serve, CancellationToken stop)
    {
        await using var owned = stream;
        try
        {
            var proof = new byte[ProofBytes];
            using (var limit = new CancellationTokenSource(TransportLimits.NegotiationDeadline, _time))
                await stream.ReadExactlyAsync(proof, limit.Token);
            if (!CryptographicOperations.FixedTimeEquals(proof, _peerProof))
            {
                _peer.Close("the peer has another cluster key");
                return;
            }
            await serve(stream, stop);
            // A reset would discard the output that the peer has no room for yet.
            stream.CloseWrite();
            await stream.Closed.WaitAsync(LingerMax, _time, stop);
        }
        catch (Exception e) when (e is TimeoutException || AsyncStream.IsDisconnect(e))
        {
            // The peer left or was too slow, which ends only this stream.
        }
    }
}

using System.Buffers;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>The state machine of one libp2p connection, without I/O: multistream-select, Noise XX, yamux and stream
/// negotiation. Feed it with <see cref="Receive"/> and drain it with <see cref="TakeOutput"/>. If TLS is negotiated, it
/// pauses in <see cref="ConnectionState.Tls"/>: the owner runs TLS, calls <see cref="OnCertificate"/> and
/// <see cref="OnTls"/>, and then exchanges plaintext with it. Neither it nor its streams are thread-safe.</summary>
sealed class Connection : IYamuxEvents, IDisposable
{
    const string NoiseId = "/noise", TlsId = "/tls/1.0.0";

    static readonly ConnectionUse[] Uses = Enum.GetValues<ConnectionUse>();

    readonly ConnectionIdentity _identity;
    readonly PeerId? _expected;
    readonly bool _dialler;
    readonly NoiseLink _noise;
    readonly ArrayBufferWriter<byte> _raw = new(256), _muxerAnswer = new(64);
    readonly List<ConnectionStream> _negotiating = [];
    readonly Instant _upgradeDeadline;

    Multistream _negotiation;
    bool _isTls;
    YamuxSession? _mux;
    PublicKey? _remote;
    Instant _now;
    byte[] _held = [];
    string? _fault;

    /// <param name="ephemeral">32 fresh bytes of key material, used for this connection only.</param>
    /// <param name="expected">The peer a dialler wants; another one is refused.</param>
    public Connection(
        bool dialler, ConnectionIdentity identity, ReadOnlySpan<byte> ephemeral, PeerId? expected,
        IConnectionEvents events, Instant now)
        : this(dialler, identity, ephemeral, expected, events, now, ConnectionUse.Peers)
    {
    }

    /// <param name="uses">The one that a dialler asks for, or those that a listener accepts.</param>
    internal Connection(
        bool dialler, ConnectionIdentity identity, ReadOnlySpan<byte> ephemeral, PeerId? expected,
        IConnectionEvents events, Instant now, ConnectionUse uses)
    {
        _dialler = dialler;
        _identity = identity;
        _expected = expected;
        Events = events;
        _now = now;
        _upgradeDeadline = now + TransportLimits.UpgradeDeadline;
        _noise = new NoiseLink(dialler, identity, ephemeral);
        string[] security =
        [
            .. from use in Uses
               where dialler ? use == uses : uses.HasFlag(use)
               from protocol in identity.Security
               select PrefixOf(use) + (protocol == SecurityProtocol.Tls ? TlsId : NoiseId),
        ];
        _negotiation = dialler ? Multistream.Propose(security) : Multistream.Answer(
            id => security.Contains(id) || (id == BlockLinkLimits.ProtocolId && ExpectsBlockLink?.Invoke() == true));
        _negotiation.Start(_raw);
    }

    /// <summary>The ALPN values offered, in order: the muxer, then "libp2p" to negotiate it later.</summary>
    public static IReadOnlyList<string> TlsMuxers { get; } = [ConnectionIdentity.YamuxId, "libp2p"];

    public ConnectionState State { get; private set; }

    /// <summary>Why the connection ended or is ending; null while it is open.</summary>
    public string? Fault => _fault ?? _mux?.Fault;

    /// <summary>Identifies the remote process by its Noise key or certificate, which a node regenerates at each start.
    /// Known once the connection is ready.</summary>
    public Bytes32 RemoteProcess { get; private set; }

    public int StreamCount => _mux?.StreamCount ?? 0;

    public bool HasOutput => _raw.WrittenCount > 0 || _muxerAnswer.WrittenCount > 0 || _mux is { HasOutput: true };

    /// <summary>Whether <see cref="OpenStream"/> would open one now.</summary>
    public bool CanOpenStream => State == ConnectionState.Ready && _mux is { CanOpen: true };

    /// <summary>When <see cref="OnDeadline"/> is due.</summary>
    public Instant? Deadline
    {
        get
        {
            if (State < ConnectionState.Ready)
                return _upgradeDeadline;
            var next = _mux?.Deadline;
            foreach (var stream in _negotiating)
                if (next is null || stream.NegotiationDeadline < next)
                    next = stream.NegotiationDeadline;
            return State == ConnectionState.Ready ? next : null;
        }
    }

    internal IConnectionEvents Events { get; }

    /// <summary>Known once the security protocol is agreed.</summary>
    internal ConnectionUse Use { get; private set; }

    /// <summary>Whether a listener accepts a block link in place of a security protocol.</summary>
    internal Func<bool>? ExpectsBlockLink { get; init; }

    /// <summary>Whether that was agreed. The owner then sends the last output, and keeps the socket for the link.
    /// </summary>
    internal bool IsBlockLink { get; private set; }

    /// <summary>Our protocols that the peer accepted when they were last proposed.</summary>
    internal HashSet<string> Accepted { get; } = [];

    /// <summary>Consumes whole frames and returns where the next one starts; pass the rest again with more data. It
    /// pauses once after <see cref="IConnectionEvents.OnReady"/>, so that the owner can prepare for streams. Call it
    /// again then, even if the rest is empty.</summary>
    public SequencePosition Receive(ReadOnlySequence<byte> input, Instant now)
    {
        _now = now;
        var upgrading = State < ConnectionState.Ready;
        TakeHeld();
        while (!input.IsEmpty && State <= ConnectionState.Ready && upgrading == State < ConnectionState.Ready)
        {
            if (State == ConnectionState.Security)
            {
                var taken = _negotiation.Receive(input.FirstSpan, _raw);
                input = input.Slice(taken);
                if (_negotiation.IsDone)
                    OnSecurity();
                continue;
            }
            if (State == ConnectionState.Tls)
                break;
            if (_isTls)
            {
                OnPlain(input.FirstSpan);
                input = input.Slice(input.FirstSpan.Length);
                continue;
            }
            if (!NoiseLink.TryTakeFrame(ref input, out var frame))
                break;
            OnFrame(frame);
        }
        _mux?.OnReceived(now);
        return input.Start;
    }

    /// <summary>Writes at most one frame into <paramref name="output"/> and returns its length, 0 when there is
    /// nothing to send. Call again until 0; then, with a <see cref="Fault"/>, close the socket.</summary>
    public int TakeOutput(Span<byte> output)
    {
        Invariant.Require(output.Length >= TransportLimits.WireFrameBytesMax, "the output buffer holds one frame");
        if (_raw.WrittenCount > 0)
        {
            var bytes = _raw.WrittenCount;
            _raw.WrittenSpan.CopyTo(output);
            _raw.ResetWrittenCount();
            return bytes;
        }
        if (State < ConnectionState.Muxer || State == ConnectionState.Closed)
            return 0;
        var plain = TakePlaintext(
            _isTls ? output[..TransportLimits.NoisePlaintextBytesMax] : NoiseLink.Plaintext(output));
        if (plain == 0)
        {
            if (Fault is not null)
                State = ConnectionState.Closed;
            return 0;
        }
        if (_isTls)
            return plain;
        var sealedBytes = _noise.Seal(plain, output);
        if (_noise.IsSpent)
            Close("nonces are used up");
        return sealedBytes;
    }

    /// <summary>Validates the peer's certificate during the TLS handshake. False, with <see cref="Fault"/> set, if it
    /// proves no identity or the wrong one; the owner must then fail the handshake.</summary>
    public bool OnCertificate(ReadOnlySpan<byte> der, Instant now) => CheckCertificate(der, now, now);

    /// <param name="date">For the certificate's validity, where <paramref name="now"/> is a monotonic time.</param>
    internal bool CheckCertificate(ReadOnlySpan<byte> der, Instant now, Instant date)
    {
        _now = now;
        if (State != ConnectionState.Tls)
            return false;
        if (TlsCertificate.TryRead(der, date, out var key, out var fault))
        {
            RemoteProcess = ConnectionIdentity.ProcessOf(der);
            return TryIdentify(key);
        }
        Close(fault);
        return false;
    }

    /// <summary>TLS is established, and <see cref="OnCertificate"/> accepted the peer.</summary>
    /// <param name="alpn">What both sides chose among <see cref="TlsMuxers"/>; null for a peer without ALPN.</param>
    public void OnTls(string? alpn, Instant now)
    {
        _now = now;
        if (State != ConnectionState.Tls)
            return;
        Invariant.Require(_remote is not null, "a TLS peer shows its certificate");
        _isTls = true;
        OnSecured(alpn == ConnectionIdentity.YamuxId);
    }

    /// <summary>Opens a stream and negotiates one of the ids. Null when too many are open or the connection is
    /// ending; the sink is then not called.</summary>
    public ConnectionStream? OpenStream(IReadOnlyList<string> protocolIds, IStreamSink sink, Instant now)
    {
        _now = now;
        if (State != ConnectionState.Ready || _mux?.Open() is not { } stream)
            return null;
        var opened = new ConnectionStream(
            this, stream, Multistream.Propose(protocolIds), sink, now + TransportLimits.NegotiationDeadline);
        _negotiating.Add(opened);
        return opened;
    }

    /// <summary>Closes the connection. Streams are notified now, the peer with the next output.</summary>
    public void Close(string reason)
    {
        if (State >= ConnectionState.Draining)
            return;
        _fault = reason;
        State = _mux is null ? ConnectionState.Closed : ConnectionState.Draining;
        _raw.ResetWrittenCount();
        _muxerAnswer.ResetWrittenCount();
        _mux?.Close(reason);
    }

    public void OnDeadline(Instant now)
    {
        _now = now;
        if (State < ConnectionState.Ready)
        {
            if (now >= _upgradeDeadline)
                Close($"not upgraded within {TransportLimits.UpgradeDeadline.TotalSeconds:0} s ({State})");
            return;
        }
        _mux?.OnDeadline(now);
        FollowMux();
        foreach (var stream in _negotiating.Where(s => now >= s.NegotiationDeadline).ToArray())
            stream.Reset("protocol not negotiated in time");
    }

    public void Dispose()
    {
        Close("disposed");
        _noise.Dispose();
    }

    void IYamuxEvents.OnStream(YamuxStream stream)
        => _negotiating.Add(new ConnectionStream(
            this, stream, Multistream.Answer(Events.Speaks), null, _now + TransportLimits.NegotiationDeadline));

    internal void OnNegotiationEnded(ConnectionStream stream) => _negotiating.Remove(stream);

    static string PrefixOf(ConnectionUse use) => use switch
    {
        ConnectionUse.Members => "/quilactors/dedicated",
        ConnectionUse.Hosts => "/quilactors/host",
        _ => "",
    };

    void OnSecurity()
    {
        if (_negotiation.Fault is { } fault)
        {
            Close(fault);
            return;
        }
        var protocol = _negotiation.Protocol!;
        if (protocol == BlockLinkLimits.ProtocolId)
        {
            (IsBlockLink, State) = (true, ConnectionState.Closed);
            return;
        }
        Use = Array.FindLast(Uses, use => protocol.StartsWith(PrefixOf(use), StringComparison.Ordinal));
        State = protocol == PrefixOf(Use) + TlsId ? ConnectionState.Tls : ConnectionState.Handshake;
        if (State == ConnectionState.Handshake && _dialler)
            AnswerHandshake();
    }

    /// <summary>Rents the plaintext buffer for this frame only, so an idle connection holds none.</summary>
    void OnFrame(ReadOnlySequence<byte> frame)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(TransportLimits.NoiseMessageBytesMax);
        try
        {
            var message = frame.FirstSpan;
            if (!frame.IsSingleSegment)
            {
                frame.CopyTo(buffer);
                message = buffer.AsSpan(0, (int)frame.Length);
            }
            if (State == ConnectionState.Handshake)
                OnHandshake(message);
            else if (_noise.TryUnseal(message, buffer, out var plain))
                OnPlain(plain);
            else
                Close("forged or torn frame");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    void OnHandshake(ReadOnlySpan<byte> message)
    {
        if (!_noise.TryRead(message, out var fault))
            Close(fault);
        else if (_noise.Remote is null || TryIdentify(_noise.Remote))
            AnswerHandshake();
    }

    void AnswerHandshake()
    {
        if (!_noise.TryAnswer(_raw, out var fault))
            Close(fault);
        else if (_noise.IsSecured)
        {
            RemoteProcess = new Bytes32(_noise.RemoteStatic.Span);
            OnSecured(_noise.RemoteMuxers.Contains(ConnectionIdentity.YamuxId));
        }
    }

    bool TryIdentify(PublicKey key)
    {
        var id = PeerId.FromPublicKey(key);
        if (_expected is { } expected && expected != id)
        {
            Close($"peer is {id}, not {expected}");
            return false;
        }
        _remote = key;
        return true;
    }

    /// <summary>We always offer yamux in the handshake. If the peer does not, it is negotiated afterwards.</summary>
    void OnSecured(bool muxerKnown)
    {
        if (muxerKnown)
        {
            OnMuxer();
            return;
        }
        State = ConnectionState.Muxer;
        _negotiation = _dialler
            ? Multistream.Propose([ConnectionIdentity.YamuxId])
            : Multistream.Answer(id => id == ConnectionIdentity.YamuxId);
        _negotiation.Start(_muxerAnswer);
    }

    void OnMuxer()
    {
        _mux = new YamuxSession(_dialler, this);
        _mux.OnDeadline(_now);
        State = ConnectionState.Ready;
        Events.OnReady(_remote!);
    }

    void OnPlain(ReadOnlySpan<byte> plain)
    {
        if (State != ConnectionState.Muxer)
        {
            _mux!.Receive(plain);
            FollowMux();
            return;
        }
        plain = plain[_negotiation.Receive(plain, _muxerAnswer)..];
        if (_negotiation.Fault is { } fault)
            Close(fault);
        else if (_negotiation.IsDone)
            OnMuxer();
        _held = plain.ToArray();
    }

    void TakeHeld()
    {
        if (_held.Length == 0 || State != ConnectionState.Ready)
            return;
        var held = _held;
        _held = [];
        _mux!.Receive(held);
        FollowMux();
    }

    void FollowMux()
    {
        if (_mux?.Fault is not null && State == ConnectionState.Ready)
            State = ConnectionState.Draining;
    }

    int TakePlaintext(Span<byte> output)
    {
        if (_muxerAnswer.WrittenCount == 0)
            return _mux?.TakeOutput(output) ?? 0;
        var bytes = _muxerAnswer.WrittenCount;
        _muxerAnswer.WrittenSpan.CopyTo(output);
        _muxerAnswer.ResetWrittenCount();
        return bytes;
    }
}

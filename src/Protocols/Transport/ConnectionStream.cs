using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>One stream of a <see cref="Connection"/>: negotiates its protocol, then carries bytes for its sink. Not
/// thread-safe: the connection's owner serialises calls.</summary>
sealed class ConnectionStream : IYamuxStreamEvents
{
    readonly Connection _connection;
    readonly YamuxStream _stream;
    readonly Multistream _negotiation;
    readonly ArrayBufferWriter<byte> _answer = new(64);
    IStreamSink? _sink;
    bool _isOptimistic;

    internal ConnectionStream(
        Connection connection, YamuxStream stream, Multistream negotiation, IStreamSink? sink, Instant deadline)
    {
        _connection = connection;
        _stream = stream;
        _negotiation = negotiation;
        _sink = sink;
        NegotiationDeadline = deadline;
        stream.Events = this;
        if (sink is not null)
            negotiation.Start(_answer);
        SendAnswer();
    }

    public bool IsInbound => _stream.IsInbound;

    /// <summary>Null until negotiated.</summary>
    public string? Protocol { get; private set; }

    public bool IsClosed => _stream.IsClosed;

    /// <summary>Bytes written and not yet sent.</summary>
    public int UnsentBytes => _stream.UnsentBytes;

    internal Instant NegotiationDeadline { get; }

    public bool TryWrite(ReadOnlyMemory<byte> bytes) => TryWrite(default, bytes);

    /// <summary>Queues both buffers in order; they must not change afterwards. False if the stream is not open for
    /// writing, or while <see cref="TransportLimits.StreamSendBufferBytes"/> are unsent. Only the latter is followed by
    /// <see cref="IStreamSink.OnWritable"/>.</summary>
    public bool TryWrite(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> bytes)
    {
        if (Protocol is null && !_isOptimistic)
            return false;
        if (_stream.UnsentBytes < TransportLimits.StreamSendBufferBytes)
            return _stream.Write(head) && _stream.Write(bytes);
        _stream.AwaitDrain();
        return false;
    }

    /// <summary>Half-close after what is queued.</summary>
    public void CloseWrite() => _stream.CloseWrite();

    public void Reset(string fault) => _stream.Reset(fault);

    /// <summary>Gives the peer credit for bytes that are used.</summary>
    public void Consume(int bytes) => _stream.Consume(bytes);

    /// <inheritdoc cref="YamuxStream.Widen"/>
    internal void Widen() => _stream.Widen();

    /// <summary>Opens an <see cref="IOptimisticSink"/> now, if the peer has accepted its protocol on this connection
    /// before. Its data then follows the proposal directly, as multistream-select allows.</summary>
    internal void OpenOptimistically()
    {
        if (_sink is not IOptimisticSink || _negotiation.OnlyProposal is not { } id
            || !_connection.Accepted.Contains(id))
            return;
        _isOptimistic = true;
        _sink.OnOpened(id);
    }

    void IYamuxStreamEvents.OnData(ReadOnlySpan<byte> bytes)
    {
        if (Protocol is null)
        {
            var taken = _negotiation.Receive(bytes, _answer);
            _stream.Consume(taken);
            SendAnswer();
            if (_negotiation.Fault is { } fault)
                Reset(fault);
            else if (_negotiation.Protocol is { } protocol)
                OnNegotiated(protocol);
            bytes = bytes[taken..];
        }
        if (!bytes.IsEmpty && !IsClosed)
            _sink?.OnData(bytes);
    }

    void IYamuxStreamEvents.OnReadClosed()
    {
        if (Protocol is null)
            Reset("closed during negotiation");
        else
            _sink?.OnReadClosed();
    }

    void IYamuxStreamEvents.OnDrained() => _sink?.OnWritable();

    void IYamuxStreamEvents.OnClosed(string? fault)
    {
        _connection.OnNegotiationEnded(this);
        if (_isOptimistic && Protocol is null)
            _connection.Accepted.Remove(_negotiation.OnlyProposal!);
        _sink?.OnClosed(fault);
        _sink = null;
    }

    void OnNegotiated(string protocol)
    {
        Protocol = protocol;
        _connection.OnNegotiationEnded(this);
        if (!IsInbound)
        {
            _connection.Accepted.Add(protocol);
            if (!_isOptimistic)
                _sink!.OnOpened(protocol);
            return;
        }
        var sink = _connection.Events.OnInboundStream(this, protocol);
        if (sink is null)
            Reset("refused");
        else if (!IsClosed)
            _sink = sink;
        else
            sink.OnClosed("reset");
    }

    void SendAnswer()
    {
        if (_answer.WrittenCount == 0)
            return;
        _stream.Write(_answer.WrittenSpan.ToArray());
        _answer.ResetWrittenCount();
    }
}

using Akka.Actor;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Net;

/// <summary>A one-way stream of frames to a peer, with three byte-bounded priority queues (lanes) in front of the
/// stream's send buffer. Only its session uses it; the sink just sends messages to the session.</summary>
sealed class OutboundChannel(IReadOnlyList<string> protocolIds, IActorRef owner)
{
    static readonly int[] LaneBytesMax =
        [NetLimits.ControlLaneBytesMax, NetLimits.OwnLaneBytesMax, NetLimits.ForwardLaneBytesMax];

    readonly Queue<(ReadOnlyMemory<byte> Frame, TraceSpan? Span)>[] _lanes = [new(), new(), new()];
    readonly int[] _bytes = new int[3];

    internal IReadOnlyList<string> ProtocolIds { get; } = protocolIds;

    internal IActorRef Owner { get; set; } = owner;

    internal IPeerStream? Stream { get; set; }

    /// <summary>Null until negotiated.</summary>
    internal string? ProtocolId { get; set; }

    /// <summary>Whether the <see cref="TracedProtocol"/> variant was negotiated.</summary>
    internal bool IsTraced { get; set; }

    internal bool Closing { get; set; }

    /// <summary>Whether it is, or may become, a channel of one of these protocols.</summary>
    internal bool Serves(IReadOnlyList<string> wanted)
        => ProtocolId is { } id ? wanted.Contains(id) : ProtocolIds.Intersect(wanted).Any();

    internal int QueuedBytes(FramePriority lane) => _bytes[(int)lane];

    /// <summary>False if the lane is full; the new frame is then dropped.</summary>
    internal bool TryQueue(ReadOnlyMemory<byte> frame, FramePriority lane)
    {
        var at = (int)lane;
        if (Closing || _bytes[at] + frame.Length > LaneBytesMax[at])
            return false;
        _lanes[at].Enqueue((frame, TraceSpan.Current));
        _bytes[at] += frame.Length;
        return true;
    }

    /// <summary>Hands frames to the stream until it takes no more, the highest lane first; returns their bytes.
    /// </summary>
    internal int Pump()
    {
        var written = 0;
        if (ProtocolId is null || Stream is not { } stream)
            return written;
        for (var lane = 0; lane < _lanes.Length; lane++)
            while (_lanes[lane].TryPeek(out var next))
            {
                var (frame, header) = (next.Frame, IsTraced ? TracedProtocol.AddHeader(next.Span, []) : []);
                var length = Uvarint.Encode((ulong)(header.Length + frame.Length));
                if (!stream.TryWrite(IsTraced ? [.. length, .. header] : length, frame))
                    return written;
                _lanes[lane].Dequeue();
                _bytes[lane] -= frame.Length;
                written += frame.Length;
            }
        if (Closing)
            stream.CloseWrite();
        return written;
    }

    /// <summary>Tells the session what happens; a peer that sends back on a one-way stream is reset.</summary>
    internal sealed class Sink(OutboundChannel channel, IPeerStream stream, IActorRef session) : IStreamSink
    {
        public void OnOpened(string protocolId)
            => session.Tell(new ChannelReady(channel, protocolId), ActorRefs.NoSender);

        public void OnData(ReadOnlySpan<byte> bytes) => stream.Reset("data on a one-way channel");

        public void OnReadClosed()
        {
        }

        public void OnWritable() => session.Tell(new ChannelWritable(channel), ActorRefs.NoSender);

        public void OnClosed(string? fault) => session.Tell(new ChannelEnded(channel, fault), ActorRefs.NoSender);
    }
}

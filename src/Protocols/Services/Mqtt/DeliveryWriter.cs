using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Os.Mqtt;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The outbound side of a connection. It sends deliveries in order, limited by the client's Receive Maximum
/// and the socket. The leader sends at most one window of unacknowledged deliveries.</summary>
/// <param name="order">Sends a command to the leader, with a callback for when it is committed.</param>
sealed class DeliveryWriter(
    IClientLine line, PacketCodec codec, Action<HubCommandKind, long, Action?> order, Action<string> dropped)
{
    const int UnwrittenBytesMax = 128 << 10;

    readonly Queue<(Delivery Delivery, Publication Message)> _waiting = [];
    readonly Dictionary<ushort, Delivery> _flying = [];
    long _next;
    int _unwritten;

    public int ReceiveMax { get; set; }

    public long PacketBytesMax { get; set; }

    /// <summary>The client is not even reading its acknowledgements.</summary>
    public bool IsBackedUp => _unwritten > UnwrittenBytesMax + (2 * MqttLimits.PacketBytesMax);

    public void Send(MqttPacket packet) => Send(codec.Write(packet));

    public void OnWritten(int bytes) => _unwritten -= bytes;

    public void Take(Delivery delivery, Publication message)
    {
        if (delivery.Number < _next)
            return;
        _next = delivery.Number + 1;
        _waiting.Enqueue((delivery, message));
    }

    public void Pump(Func<string, bool> mayReceive)
    {
        while (_unwritten < UnwrittenBytesMax && _waiting.TryPeek(out var next)
            && (next.Delivery.Qos == 0 || _flying.Count < ReceiveMax))
        {
            var (delivery, message) = _waiting.Dequeue();
            if (delivery.IsReleased)
                Send(new MqttPubRelPacket { PacketIdentifier = delivery.PacketId });
            else if (!TrySend(delivery, message, mayReceive) || delivery.Qos == 0)
            {
                order(HubCommandKind.Done, delivery.Number, null);
                continue;
            }
            _flying[delivery.PacketId] = delivery;
        }
    }

    /// <summary>PUBACK, PUBCOMP, or a PUBREC that refuses.</summary>
    public void OnDone(ushort id)
    {
        if (_flying.Remove(id, out var delivery))
            order(HubCommandKind.Done, delivery.Number, null);
    }

    /// <summary>PUBREL is sent only after the commit, since the client would then treat a repeated PUBLISH as
    /// new.</summary>
    public void OnReceived(ushort id)
    {
        if (_flying.TryGetValue(id, out var delivery))
            order(HubCommandKind.Received, delivery.Number, () => Send(new MqttPubRelPacket { PacketIdentifier = id }));
        else
        {
            Send(new MqttPubRelPacket
            {
                PacketIdentifier = id,
                ReasonCode = MqttPubRelReasonCode.PacketIdentifierNotFound,
            });
        }
    }

    bool TrySend(Delivery delivery, Publication message, Func<string, bool> mayReceive)
    {
        if (!mayReceive(message.Topic))
        {
            dropped("denied");
            return false;
        }
        var encoded = codec.Write(Packets.Publish(delivery, message));
        var fits = encoded.Head.Length + encoded.Payload.Length <= PacketBytesMax;
        if (fits)
            Send(encoded);
        else
            dropped("too_large");
        return fits;
    }

    void Send((byte[] Head, ReadOnlyMemory<byte> Payload) packet)
    {
        _unwritten += packet.Head.Length + packet.Payload.Length;
        line.Send(packet.Head);
        if (!packet.Payload.IsEmpty)
            line.Send(packet.Payload);
    }
}

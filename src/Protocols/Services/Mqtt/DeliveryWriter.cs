using MQTTnet.Packets;
using MQTTnet.Protocol;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The outbound side of a connection. It sends deliveries in order, limited by the client's Receive Maximum
/// and the socket. The leader sends at most one window of unacknowledged deliveries.</summary>
/// <param name="order">Sends a command to the leader, with a callback for when it is committed.</param>
sealed class DeliveryWriter(
    IClientLine line, PacketCodec codec, Action<HubCommandKind, long, Action?> order, Action<string> dropped)
{
    const int UnwrittenBytesMax = 128 << 10;

    readonly Queue<Waiting> _waiting = [];
    readonly Queue<long> _returning = [];
    readonly Dictionary<ushort, Delivery> _flying = [];
    long _next;
    int _unwritten;

    public int ReceiveMax { get; set; }

    public long PacketBytesMax { get; set; }

    /// <summary>The client is not even reading its acknowledgements.</summary>
    public bool IsBackedUp => _unwritten > UnwrittenBytesMax + (2 * MqttLimits.PacketBytesMax);

    public void Send(MqttPacket packet) => Send(codec.Write(packet));

    public void OnWritten(int bytes) => _unwritten -= bytes;

    /// <param name="now">Monotonic time.</param>
    public void Take(Delivery delivery, Publication message, TimeSpan now)
    {
        if (delivery.Number < _next)
            return;
        _next = delivery.Number + 1;
        TimeSpan? expires = delivery.MillisecondsLeft is { } left ? now + TimeSpan.FromMilliseconds(left) : null;
        _waiting.Enqueue(new(delivery, message, expires));
    }

    public void Pump(ClientRights rights, TimeSpan now)
    {
        while (_unwritten < UnwrittenBytesMax && _waiting.TryPeek(out var next)
            && (next.Delivery.Qos == 0 || _flying.Count < ReceiveMax))
        {
            var (delivery, message, expires) = _waiting.Dequeue();
            if (delivery.IsReleased)
            {
                _flying[delivery.PacketId] = delivery;
                Send(new MqttPubRelPacket { PacketIdentifier = delivery.PacketId });
            }
            else if (expires <= now)
                Drop(delivery, "expired");
            else if (rights.MayReceive(message.Topic))
                Publish(delivery, message, (uint)Math.Ceiling((expires - now)?.TotalSeconds ?? 0));
            else if (delivery.CanReturn && !MayAwaitRelease(delivery))
                _returning.Enqueue(delivery.Number);
            else
                Drop(delivery, "denied");
        }
    }

    /// <summary>Returns denied deliveries to their groups. This waits for a tick, because the leader sends them again
    /// for as long as it disagrees about the client's rights.</summary>
    public void ReturnDenied()
    {
        while (_returning.TryDequeue(out var number))
            order(HubCommandKind.Return, number, null);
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

    static bool MayAwaitRelease(Delivery delivery) => delivery is { Qos: 2, IsAgain: true };

    void Publish(Delivery delivery, Publication message, uint secondsLeft)
    {
        var encoded = codec.Write(Packets.Publish(delivery, message, secondsLeft));
        if (encoded.Head.Length + encoded.Payload.Length > PacketBytesMax)
        {
            Drop(delivery, "too_large");
            return;
        }
        Send(encoded);
        if (delivery.Qos == 0)
            order(HubCommandKind.Done, delivery.Number, null);
        else
            _flying[delivery.PacketId] = delivery;
    }

    /// <summary>A client that got a QoS 2 message on an earlier connection still needs PUBREL. Otherwise it would
    /// discard the next message with that packet id as a duplicate.</summary>
    void Drop(Delivery delivery, string reason)
    {
        dropped(reason);
        if (MayAwaitRelease(delivery))
        {
            _flying[delivery.PacketId] = delivery;
            OnReceived(delivery.PacketId);
        }
        else
            order(HubCommandKind.Done, delivery.Number, null);
    }

    void Send((byte[] Head, ReadOnlyMemory<byte> Payload) packet)
    {
        _unwritten += packet.Head.Length + packet.Payload.Length;
        line.Send(packet.Head);
        if (!packet.Payload.IsEmpty)
            line.Send(packet.Payload);
    }

    readonly record struct Waiting(Delivery Delivery, Publication Message, TimeSpan? Expires);
}

using System.Buffers;
using MQTTnet.Adapter;
using MQTTnet.Exceptions;
using MQTTnet.Formatter;
using MQTTnet.Packets;

namespace QuilActors.Protocols.Services.Mqtt;

enum PacketFault
{
    None,
    Malformed,
    TooLarge,

    /// <summary>The first packet is a CONNECT with an unsupported protocol version.</summary>
    Version,
}

/// <summary>Frames a stream of MQTT packets. MQTTnet decodes a packet only once it is complete and within the size
/// limit. Memory grows with the bytes received, not with the declared length.</summary>
sealed class PacketCodec
{
    const int ConnectHeader = 0x10, PublishType = 3;

    readonly MqttPacketFormatterAdapter _formatter;
    byte[] _bytes = [];
    int _start, _end;

    /// <param name="version">Unknown detects it from the first packet.</param>
    public PacketCodec(MqttProtocolVersion version = MqttProtocolVersion.Unknown)
    {
        var writer = new MqttBufferWriter(128, 4_096);
        _formatter = version == MqttProtocolVersion.Unknown ? new(writer) : new(version, writer);
    }

    public bool IsVersion5 => _formatter.ProtocolVersion == MqttProtocolVersion.V500;

    public PacketFault Fault { get; private set; }

    /// <summary>Whether the packets come from a client, and are scanned.</summary>
    internal bool IsServer { get; init; }

    /// <summary>Describes the packet that was read last.</summary>
    internal PacketScan Scan { get; private set; }

    public void Append(ReadOnlySpan<byte> more)
    {
        var held = _end - _start;
        if (_end + more.Length > _bytes.Length)
        {
            var room = held + more.Length <= _bytes.Length ? _bytes : new byte[Math.Max(2 * held, held + more.Length)];
            Array.Copy(_bytes, _start, room, 0, held);
            (_bytes, _start, _end) = (room, 0, held);
        }
        more.CopyTo(_bytes.AsSpan(_end));
        _end += more.Length;
    }

    /// <summary>Null if more bytes are needed, and always after a <see cref="Fault"/>.</summary>
    public MqttPacket? Read(int bytesMax)
    {
        var (length, at) = (0, _start + 1);
        if (Fault != PacketFault.None || _start == _end)
            return null;
        if (!IsHeader(_bytes[_start]))
            return Fail(PacketFault.Malformed);
        for (var shift = 0; at == _start + 1 || _bytes[at - 1] >= 0x80; shift += 7)
        {
            if (shift > 21)
                return Fail(PacketFault.Malformed);
            if (at == _end)
                return null;
            length |= (_bytes[at++] & 0x7F) << shift;
        }
        if (at - _start + length > bytesMax)
            return Fail(PacketFault.TooLarge);
        if (at + length > _end)
            return null;
        var whole = new ReceivedMqttPacket(_bytes[_start], new(_bytes, at, length), at - _start + length);
        (_bytes, _start, _end) = at + length == _end ? ([], 0, 0) : (_bytes, at + length, _end);
        return Decode(whole);
    }

    /// <summary>The payload is not copied.</summary>
    public (byte[] Head, ReadOnlyMemory<byte> Payload) Write(MqttPacket packet)
    {
        var encoded = _formatter.Encode(packet);
        var head = encoded.Packet.ToArray();
        _formatter.Cleanup();
        return (head, encoded.Payload.IsSingleSegment ? encoded.Payload.First : encoded.Payload.ToArray());
    }

    bool IsHeader(byte header) => _formatter.ProtocolVersion == MqttProtocolVersion.Unknown ? header == ConnectHeader
        : header >> 4 == PublishType ? (header & 6) != 6 && (header & 14) != 8
        : (header & 15) == (header >> 4 is 6 or 8 or 10 ? 2 : 0);

    MqttPacket? Decode(ReceivedMqttPacket whole)
    {
        try
        {
            if (_formatter.ProtocolVersion == MqttProtocolVersion.Unknown)
                _formatter.DetectProtocolVersion(whole);
            var packet = _formatter.Decode(whole);
            if (IsServer)
                Scan = new PacketScanner(whole.Body, IsVersion5).Scan(whole.FixedHeader);
            return packet;
        }
        catch (Exception e) when (e is MqttProtocolViolationException or ArgumentException or IndexOutOfRangeException)
        {
            return Fail(_formatter.ProtocolVersion == MqttProtocolVersion.Unknown
                ? PacketFault.Version : PacketFault.Malformed);
        }
    }

    MqttPacket? Fail(PacketFault fault)
    {
        (Fault, _bytes, _start, _end) = (fault, [], 0, 0);
        return null;
    }
}

using System.Text.Unicode;
using MQTTnet.Protocol;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The MQTT 5 properties that a packet or a will contains.</summary>
readonly record struct PropertySet(ulong Bits)
{
    public bool Has(MqttPropertyId id) => (Bits & (1UL << (int)id)) != 0;

    public PropertySet With(MqttPropertyId id) => new(Bits | (1UL << (int)id));
}

/// <param name="Violation">Success if the packet is valid.</param>
readonly record struct PacketScan(Reason Violation, PropertySet Properties, PropertySet WillProperties);

/// <summary>Finds what decoding hides. MQTTnet replaces invalid UTF-8, keeps the last of a repeated property, and does
/// not distinguish a property that is zero or empty from a missing one.</summary>
ref struct PacketScanner(ReadOnlySpan<byte> body, bool isVersion5)
{
    const int QosBits = 6, WillFlag = 4;

    CanonicalReader _reader = new(body);
    PropertySet _properties, _willProperties;
    Reason _violation;

    /// <param name="header">The first byte of a client's packet.</param>
    public PacketScan Scan(byte header)
    {
        switch ((MqttControlPacketType)(header >> 4))
        {
            case MqttControlPacketType.Connect:
                Connect();
                break;
            case MqttControlPacketType.Publish:
                Text();
                PropertiesAfter((header & QosBits) == 0 ? 0 : 2);
                break;
            case MqttControlPacketType.Subscribe:
                Filters(optionBytes: 1);
                break;
            case MqttControlPacketType.Unsubscribe:
                Filters(optionBytes: 0);
                break;
            case MqttControlPacketType.Disconnect when _reader.Remaining > 1:
                PropertiesAfter(1);
                break;
            case >= MqttControlPacketType.PubAck and <= MqttControlPacketType.PubComp when _reader.Remaining > 3:
                PropertiesAfter(3);
                break;
        }
        return new(_reader.Failed ? Reason.Malformed : _violation, _properties, _willProperties);
    }

    void Connect()
    {
        Text();
        _reader.U8();
        var flags = _reader.U8();
        PropertiesAfter(2);
        Text();
        if ((flags & WillFlag) == 0)
            return;
        _willProperties = Properties();
        Text();
    }

    void Filters(int optionBytes)
    {
        PropertiesAfter(2);
        while (_reader.Remaining > 0)
        {
            Text();
            _reader.Raw(optionBytes);
        }
    }

    void PropertiesAfter(int bytes)
    {
        _reader.Raw(bytes);
        _properties = Properties();
    }

    PropertySet Properties()
    {
        var length = isVersion5 ? VariableInteger() : 0;
        var (end, found) = (_reader.Remaining - length, default(PropertySet));
        while (_reader.Remaining > Math.Max(0, end))
        {
            var id = (MqttPropertyId)_reader.U8();
            if (!IsValidValue(id) || (found.Has(id) && id != MqttPropertyId.UserProperty))
                _violation = id == MqttPropertyId.TopicAlias && !found.Has(id) ? Reason.BadAlias : Reason.ProtocolError;
            found = found.With(id);
        }
        if (_reader.Remaining != end)
            _reader.Fail();
        return found;
    }

    bool IsValidValue(MqttPropertyId id) => id switch
    {
        MqttPropertyId.PayloadFormatIndicator or MqttPropertyId.RequestProblemInformation
            or MqttPropertyId.RequestResponseInformation => _reader.U8() <= 1,
        MqttPropertyId.ReceiveMaximum or MqttPropertyId.TopicAlias => _reader.U16() > 0,
        MqttPropertyId.MaximumPacketSize => _reader.U32() > 0,
        MqttPropertyId.SubscriptionIdentifier => VariableInteger() > 0,
        MqttPropertyId.TopicAliasMaximum => Skip(2),
        MqttPropertyId.MessageExpiryInterval or MqttPropertyId.SessionExpiryInterval
            or MqttPropertyId.WillDelayInterval => Skip(4),
        MqttPropertyId.CorrelationData or MqttPropertyId.AuthenticationData => Skip(_reader.U16()),
        MqttPropertyId.ContentType or MqttPropertyId.ResponseTopic or MqttPropertyId.AuthenticationMethod
            or MqttPropertyId.ReasonString or MqttPropertyId.ServerReference => Text(),
        MqttPropertyId.UserProperty => Text() && Text(),
        _ => false,
    };

    bool Skip(int bytes) => _reader.Raw(bytes).Length == bytes;

    bool Text()
    {
        var length = _reader.U16();
        if (!Utf8.IsValid(_reader.Raw(length)))
            _reader.Fail();
        return !_reader.Failed;
    }

    int VariableInteger()
    {
        for (var (value, shift) = (0, 0); shift <= 21; shift += 7)
        {
            var next = _reader.U8();
            value |= (next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }
        _reader.Fail();
        return 0;
    }
}

using System.Buffers;
using System.Text;
using MQTTnet.Packets;
using MQTTnet.Protocol;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Converts between MQTTnet's packets and the broker's types.</summary>
static class Packets
{
    /// <summary>The 3.1.1 CONNACK for an unsupported protocol version.</summary>
    public static byte[] BadVersion => [0x20, 2, 0, 1];

    /// <param name="keepsEmpty">Whether the packet has correlation data that is kept even if it is empty.</param>
    public static Publication MessageOf(MqttPublishPacket packet, string topic, bool keepsEmpty)
        => new(topic, packet.Payload.ToArray(), (byte)packet.QualityOfServiceLevel, packet.Retain)
        {
            ExpirySeconds = packet.MessageExpiryInterval,
            IsText = packet.PayloadFormatIndicator == MqttPayloadFormatIndicator.CharacterData,
            ContentType = packet.ContentType ?? "",
            ResponseTopic = packet.ResponseTopic ?? "",
            Correlation = Publication.CorrelationOf(packet.CorrelationData, keepsEmpty),
            Properties = PropertiesOf(packet.UserProperties),
        };

    public static Publication? WillOf(MqttConnectPacket packet, bool keepsEmpty) => !packet.WillFlag ? null
        : new(packet.WillTopic, packet.WillMessage, (byte)packet.WillQoS, packet.WillRetain)
        {
            ExpirySeconds = packet.WillMessageExpiryInterval,
            IsText = packet.WillPayloadFormatIndicator == MqttPayloadFormatIndicator.CharacterData,
            ContentType = packet.WillContentType ?? "",
            ResponseTopic = packet.WillResponseTopic ?? "",
            Correlation = Publication.CorrelationOf(packet.WillCorrelationData, keepsEmpty),
            Properties = PropertiesOf(packet.WillUserProperties),
        };

    /// <summary>Subscribers disconnect on invalid text, and would be sent the message again after each
    /// reconnect.</summary>
    public static bool IsWellFormed(Publication message) => message.Qos <= 2 && Topics.IsText(message.ContentType)
        && (message.ResponseTopic.Length == 0 || IsTopic(message.ResponseTopic))
        && message.Properties.All(one => Topics.IsText(one.Name) && Topics.IsText(Encoding.UTF8.GetString(one.Value)));

    public static bool IsTopic(string text) => Topics.IsName(text) && Topics.IsText(text);

    public static MqttPublishPacket Publish(Delivery delivery, Publication message, uint secondsLeft) => new()
    {
        Topic = message.Topic,
        PayloadSegment = message.Payload,
        QualityOfServiceLevel = (MqttQualityOfServiceLevel)delivery.Qos,
        PacketIdentifier = delivery.Qos == 0 ? default : delivery.PacketId,
        Dup = delivery is { IsAgain: true, Qos: > 0 },
        Retain = delivery.Retain,
        MessageExpiryInterval = secondsLeft,
        SubscriptionIdentifiers = delivery.Id == 0 ? null : [delivery.Id],
        PayloadFormatIndicator = message.IsText
            ? MqttPayloadFormatIndicator.CharacterData : MqttPayloadFormatIndicator.Unspecified,
        ContentType = message.ContentType is "" ? null : message.ContentType,
        ResponseTopic = message.ResponseTopic is "" ? null : message.ResponseTopic,
        CorrelationData = message.Correlation,
        UserProperties = message.Properties is [] ? null
            : [.. message.Properties.Select(one => new MqttUserProperty(one.Name, new ArraySegment<byte>(one.Value)))],
    };

    public static MqttConnAckPacket ConnAck(Reason reason) => new()
    {
        ReasonCode = (MqttConnectReasonCode)reason,
        ReturnCode = reason switch
        {
            Reason.Success => MqttConnectReturnCode.ConnectionAccepted,
            Reason.BadClientId => MqttConnectReturnCode.ConnectionRefusedIdentifierRejected,
            Reason.BadPassword => MqttConnectReturnCode.ConnectionRefusedBadUsernameOrPassword,
            Reason.NotAllowed => MqttConnectReturnCode.ConnectionRefusedNotAuthorized,
            _ => MqttConnectReturnCode.ConnectionRefusedServerUnavailable,
        },
        ReceiveMaximum = MqttLimits.ReceiveMax,
        TopicAliasMaximum = MqttLimits.AliasesMax,
        MaximumPacketSize = MqttLimits.PacketBytesMax,
        MaximumQoS = MqttQualityOfServiceLevel.ExactlyOnce,
        RetainAvailable = true,
        WildcardSubscriptionAvailable = true,
        SubscriptionIdentifiersAvailable = true,
        SharedSubscriptionAvailable = true,
    };

    public static MqttPacket Ack(byte qos, ushort id, Reason reason) => qos == 1
        ? new MqttPubAckPacket { PacketIdentifier = id, ReasonCode = (MqttPubAckReasonCode)reason }
        : new MqttPubRecPacket { PacketIdentifier = id, ReasonCode = (MqttPubRecReasonCode)reason };

    static (string, byte[])[] PropertiesOf(List<MqttUserProperty>? properties)
        => properties is null ? [] : [.. properties.Select(one => (one.Name, one.ValueBuffer.ToArray()))];
}

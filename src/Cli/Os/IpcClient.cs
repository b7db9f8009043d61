using System.Net.WebSockets;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Cli.Os;

/// <summary>A minimal MQTT 5 client for <c>quil ipc</c>, over the admin API's WebSocket.</summary>
sealed class IpcClient(WebSocket socket) : IDisposable
{
    const ushort SubscribeId = 1, PublishId = 2;

    readonly PacketCodec _codec = new(MqttProtocolVersion.V500);
    readonly byte[] _buffer = new byte[32 << 10];

    /// <param name="session">The client id of a persistent session; null for a clean session.</param>
    /// <param name="filters">Subscribed to with QoS 1.</param>
    /// <param name="cancel">Cancels the operation.</param>
    public async Task SubscribeAsync(string? session, IReadOnlyList<string> filters, CancellationToken cancel)
    {
        await SendAsync(new MqttConnectPacket
        {
            ClientId = session ?? "",
            CleanSession = session is null,
            SessionExpiryInterval = session is null ? 0 : MqttLimits.ExpirySecondsMax,
        }, cancel);
        Require((int)((MqttConnAckPacket)await ReadAsync(cancel)).ReasonCode, "the connection");
        await SendAsync(new MqttSubscribePacket
        {
            PacketIdentifier = SubscribeId,
            TopicFilters = [.. filters.Select(filter => new MqttTopicFilter
            {
                Topic = filter,
                QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce,
                RetainHandling = MqttRetainHandling.SendAtSubscribeIfNewSubscriptionOnly,
            })],
        }, cancel);
    }

    /// <summary>Publishes a request. Call it after subscribing, so that no response is missed.</summary>
    public Task AskAsync(string topic, byte[] payload, string responseTopic, CancellationToken cancel)
        => SendAsync(new MqttPublishPacket
        {
            PacketIdentifier = PublishId,
            Topic = topic,
            PayloadSegment = payload,
            QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce,
            ResponseTopic = responseTopic,
        }, cancel);

    /// <param name="subscribed">Called when the subscription is acknowledged.</param>
    /// <param name="cancel">Cancels the operation.</param>
    public async Task<MqttPublishPacket> NextAsync(Action? subscribed, CancellationToken cancel)
    {
        while (true)
        {
            switch (await ReadAsync(cancel))
            {
                case MqttPublishPacket message:
                    return message;
                case MqttSubAckPacket answer:
                    Require((int)answer.ReasonCodes.Max(), "a filter");
                    subscribed?.Invoke();
                    break;
                case MqttPubAckPacket answer:
                    Require((int)answer.ReasonCode, "the message");
                    break;
                case MqttPubRelPacket release:
                    await SendAsync(new MqttPubCompPacket { PacketIdentifier = release.PacketIdentifier }, cancel);
                    break;
            }
        }
    }

    public Task AcknowledgeAsync(MqttPublishPacket message, CancellationToken cancel)
        => message.QualityOfServiceLevel switch
        {
            MqttQualityOfServiceLevel.AtMostOnce => Task.CompletedTask,
            MqttQualityOfServiceLevel.AtLeastOnce
                => SendAsync(new MqttPubAckPacket { PacketIdentifier = message.PacketIdentifier }, cancel),
            _ => SendAsync(new MqttPubRecPacket { PacketIdentifier = message.PacketIdentifier }, cancel),
        };

    /// <summary>Disconnects, and completes once the node has read everything that was sent.</summary>
    public async Task LeaveAsync(CancellationToken cancel)
    {
        await SendAsync(new MqttDisconnectPacket(), cancel);
        try
        {
            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, cancel);
        }
        catch (WebSocketException)
        {
            // The node closed the connection first.
        }
    }

    public void Dispose() => socket.Dispose();

    static CliException Broken() => new(ExitCode.Unavailable, "Broken", "the node ended the connection",
        "see `quil status`; with --session no message is lost meanwhile");

    static void Require(int code, string what)
    {
        if (code < (int)MqttDisconnectReasonCode.UnspecifiedError)
            return;
        var (exit, why) = code switch
        {
            0x83 or 0x88 => (ExitCode.Unavailable, "a majority of the members cannot be reached"),
            0x8B => (ExitCode.Unavailable, "the node is shutting down"),
            0x8E => (ExitCode.Conflict, "another client took the session over"),
            0x97 => (ExitCode.Conflict, "a quota is used up"),
            0x98 => (ExitCode.Conflict, "the session was removed"),
            0x85 => (ExitCode.Usage, "the session name is too long or is not valid text"),
            0x95 => (ExitCode.Usage, "the message is too large"),
            _ => (ExitCode.Failed, $"{(MqttDisconnectReasonCode)code}"),
        };
        throw new CliException(exit, "Refused", $"{what} failed: {why} (0x{code:X2})", null);
    }

    async Task SendAsync(MqttPacket packet, CancellationToken cancel)
    {
        var (head, payload) = _codec.Write(packet);
        try
        {
            await socket.SendAsync(
                (byte[])[.. head, .. payload.Span], WebSocketMessageType.Binary, endOfMessage: true, cancel);
        }
        catch (WebSocketException)
        {
            throw Broken();
        }
    }

    async Task<MqttPacket> ReadAsync(CancellationToken cancel)
    {
        while (true)
        {
            if (_codec.Read(2 * MqttLimits.PacketBytesMax) is { } packet)
            {
                Require((int)((packet as MqttDisconnectPacket)?.ReasonCode ?? 0), "the connection");
                return packet;
            }
            try
            {
                var got = await socket.ReceiveAsync(_buffer.AsMemory(), cancel);
                if (got.MessageType == WebSocketMessageType.Close || _codec.Fault != PacketFault.None)
                    throw Broken();
                _codec.Append(_buffer.AsSpan(0, got.Count));
            }
            catch (WebSocketException)
            {
                throw Broken();
            }
        }
    }
}

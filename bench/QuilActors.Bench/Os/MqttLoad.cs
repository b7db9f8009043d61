using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Bench.Os;

/// <summary>Pairs of a publisher and a subscriber with QoS 1, the same for any broker. A message counts when it is
/// acknowledged and received, and a publisher stays near its subscriber, so no broker gains by dropping.</summary>
static class MqttLoad
{
    const int Pairs = 16, BodyBytes = 256;

    /// <summary>What mosquitto allows a publisher.</summary>
    const int Window = 20;

    public static double Rate(int publishPort, int subscribePort, AccessKey key, TimeSpan length)
        => Blocking.Get(RateAsync(publishPort, subscribePort, key, length));

    static async Task<double> RateAsync(int publishPort, int subscribePort, AccessKey key, TimeSpan length)
    {
        using var limit = new CancellationTokenSource(length + TimeSpan.FromMinutes(1));
        var pairs = await Task.WhenAll(Enumerable.Range(0, Pairs).Select(async _ =>
        {
            var topic = $"bench/{Guid.NewGuid():N}";
            var reader = await Client.ConnectAsync(subscribePort, key, limit.Token);
            reader.Send(new MqttSubscribePacket
            {
                PacketIdentifier = 1,
                TopicFilters = [new() { Topic = topic, QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce }],
            });
            await reader.ReadAsync();
            return (Topic: topic, Reader: reader, Writer: await Client.ConnectAsync(publishPort, key, limit.Token));
        }));
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(pairs.Select(async pair =>
        {
            using Client reader = pair.Reader, writer = pair.Writer;
            using var ahead = new SemaphoreSlim(4 * Window);
            var receiving = ReceiveAsync(reader, ahead);
            var (sent, answered, body) = (0, 0, new byte[BodyBytes]);
            for (var isLast = false; !isLast || answered < sent;)
            {
                if (isLast || sent - answered == Window)
                {
                    answered += await writer.ReadAsync() is MqttPubAckPacket { ReasonCode: 0 }
                        ? 1 : throw new InvalidOperationException("a message was refused");
                    continue;
                }
                if (ahead.CurrentCount == 0)
                    await writer.FlushAsync();
                await ahead.WaitAsync(limit.Token);
                isLast = watch.Elapsed >= length;
                writer.Send(new MqttPublishPacket
                {
                    PacketIdentifier = (ushort)((sent++ % ushort.MaxValue) + 1),
                    Topic = pair.Topic,
                    QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce,
                    PayloadSegment = isLast ? [] : body,
                });
            }
            return await receiving == sent ? sent : throw new InvalidOperationException("messages were lost");
        }));
        return counts.Sum() / watch.Elapsed.TotalSeconds;
    }

    /// <summary>Up to the empty message.</summary>
    static async Task<int> ReceiveAsync(Client reader, SemaphoreSlim ahead)
    {
        for (var count = 1; ; count++)
        {
            var message = (MqttPublishPacket)await reader.ReadAsync();
            reader.Send(new MqttPubAckPacket { PacketIdentifier = message.PacketIdentifier });
            ahead.Release();
            if (message.Payload.IsEmpty)
                return count;
        }
    }

    /// <summary>It writes when it has to wait.</summary>
    sealed class Client(CancellationToken cancel) : IDisposable
    {
        readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        readonly PacketCodec _codec = new(MqttProtocolVersion.V500);
        readonly System.Buffers.ArrayBufferWriter<byte> _unsent = new();
        readonly byte[] _buffer = new byte[32 << 10];

        public static async Task<Client> ConnectAsync(int port, AccessKey key, CancellationToken cancel)
        {
            var client = new Client(cancel);
            await client._socket.ConnectAsync(IPAddress.Loopback, port, cancel);
            client.Send(new MqttConnectPacket
            {
                CleanSession = true,
                Username = key.AccessKeyId,
                Password = Encoding.UTF8.GetBytes(key.SecretAccessKey),
                ReceiveMaximum = MqttLimits.ReceiveMax,
            });
            return await client.ReadAsync() is MqttConnAckPacket { ReasonCode: MqttConnectReasonCode.Success }
                ? client : throw new InvalidOperationException("the connection was refused");
        }

        public void Send(MqttPacket packet)
        {
            var (head, payload) = _codec.Write(packet);
            System.Buffers.BuffersExtensions.Write(_unsent, head);
            System.Buffers.BuffersExtensions.Write(_unsent, payload.Span);
        }

        public async Task FlushAsync()
        {
            if (_unsent.WrittenCount > 0)
                await _socket.SendAsync(_unsent.WrittenMemory, cancel);
            _unsent.ResetWrittenCount();
        }

        public async ValueTask<MqttPacket> ReadAsync()
        {
            while (true)
            {
                if (_codec.Read(MqttLimits.PacketBytesMax) is { } packet)
                    return packet;
                await FlushAsync();
                var count = await _socket.ReceiveAsync(_buffer, cancel);
                _codec.Append(count > 0 ? _buffer.AsSpan(0, count) : throw new IOException("the broker has closed"));
            }
        }

        public void Dispose() => _socket.Dispose();
    }
}

using System.Buffers;
using System.Text.Json;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The binary encoding of the two hub calls that carry messages.</summary>
static class CompactCalls
{
    /// <summary>The first byte, with which no JSON begins.</summary>
    public const byte Version = 1;

    const int ItemBytes = 64;

    public static byte[] Encode(Batch batch)
    {
        var buffer = new ArrayBufferWriter<byte>(
            ItemBytes + batch.Orders.Sum(command => ItemBytes + (command.Message?.Length ?? 0)));
        var writer = new CanonicalWriter(buffer);
        writer.U8(Version);
        writer.I64(batch.Hub);
        writer.I64(batch.Number);
        writer.I64(batch.Seen);
        writer.U32((uint)batch.SubscriptionsMax);
        writer.Count(batch.Orders.Length);
        foreach (var command in batch.Orders)
            Write(writer, command);
        return buffer.WrittenSpan.ToArray();
    }

    public static Batch DecodeBatch(byte[] bytes) => Fields.Split(bytes, static (ref r) =>
    {
        r.Version(Version);
        var (hub, number, seen, limit) = (r.I64(), r.I64(), r.I64(), (int)r.U32());
        return new Batch(hub, number, seen, r.List<HubCommand>(int.MaxValue, 5, ReadCommand), limit);
    });

    public static byte[] Encode(FetchResponse news)
    {
        var buffer = new ArrayBufferWriter<byte>(
            (ItemBytes * (1 + news.Deliveries.Count)) + news.Messages.Sum(message => message.Length));
        var writer = new CanonicalWriter(buffer);
        writer.U8(Version);
        writer.I64(news.UpTo);
        writer.Count(news.Deliveries.Count);
        foreach (var delivery in news.Deliveries)
            Write(writer, delivery);
        writer.Count(news.Messages.Count);
        foreach (var message in news.Messages)
            writer.Bytes(message);
        writer.Count(news.Ends.Count);
        foreach (var end in news.Ends)
        {
            writer.I64(end.Link);
            writer.U8((byte)end.End);
        }
        return buffer.WrittenSpan.ToArray();
    }

    public static FetchResponse DecodeResponse(byte[] bytes) => Fields.Split(bytes, static (ref r) =>
    {
        r.Version(Version);
        return new FetchResponse(r.I64(), [.. r.List<Delivery>(int.MaxValue, 34, ReadDelivery)],
            [.. r.List(int.MaxValue, 4, static (ref one) => one.Bytes(int.MaxValue).ToArray())],
            [.. r.List(int.MaxValue, 9, static (ref one) => new Notice(one.I64(), 0, 0, (Reason)one.U8()))]);
    });

    /// <summary>These have at most a number and a message. The others are rare, and stay JSON.</summary>
    static bool IsPerMessage(HubCommandKind kind)
        => kind is HubCommandKind.Publish or HubCommandKind.Release or HubCommandKind.Received or HubCommandKind.Done;

    static void Write(CanonicalWriter writer, HubCommand command)
    {
        writer.U8((byte)command.Kind);
        if (!IsPerMessage(command.Kind))
        {
            writer.Bytes(JsonSerializer.SerializeToUtf8Bytes(command, MqttJson.Default.HubCommand));
            return;
        }
        writer.I64(command.Link);
        writer.I64(command.Number);
        writer.Bytes(command.Message);
    }

    static HubCommand ReadCommand(ref CanonicalReader r)
    {
        var kind = (HubCommandKind)r.U8();
        return IsPerMessage(kind)
            ? new HubCommand(kind, r.I64()) { Number = r.I64(), Message = r.Bytes(int.MaxValue).ToArray() }
            : JsonSerializer.Deserialize(r.Bytes(int.MaxValue), MqttJson.Default.HubCommand)!;
    }

    static void Write(CanonicalWriter writer, Delivery delivery)
    {
        writer.I64(delivery.Link);
        writer.I64(delivery.Number);
        writer.U32((uint)delivery.Message);
        writer.U8(delivery.Qos);
        writer.Flag(delivery.Retain);
        writer.U32(delivery.Id);
        writer.U32(delivery.SecondsLeft);
        writer.Flag(delivery.IsAgain);
        writer.Flag(delivery.IsReleased);
        writer.Flag(delivery.MillisecondsLeft is not null);
        if (delivery.MillisecondsLeft is { } left)
            writer.I64(left);
        writer.Flag(delivery.CanReturn);
    }

    static Delivery ReadDelivery(ref CanonicalReader r) => new(r.I64(), r.I64(), (int)r.U32(), r.U8(), r.Flag(),
        r.U32(), r.U32(), r.Flag(), r.Flag(), r.Flag() ? r.I64() : null, r.Flag());
}

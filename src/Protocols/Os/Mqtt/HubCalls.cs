using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Os.Mqtt;

/// <summary>What a hub asks of the table, in the JSON of the records below. No client reaches this service.</summary>
static class HubCalls
{
    public const string Service = "mqtt-hub", BatchAction = "Batch", FetchAction = "Fetch";

    const string Field = "Value";

    public static Call Of(Batch batch) => Of(BatchAction, batch);

    public static Call Of(Fetch fetch) => Of(FetchAction, fetch);

    public static T Read<T>(Call call) => JsonSerializer.Deserialize(call.Input, TypeOf<T>())!;

    public static JsonObject Output<T>(T value) => new() { [Field] = JsonValue.Create(value, TypeOf<T>()) };

    public static T Read<T>(Answer answer)
    {
        var reader = new Utf8JsonReader(answer.Output);
        while (reader.Read() && reader.TokenType != JsonTokenType.PropertyName)
            continue;
        return JsonSerializer.Deserialize(ref reader, TypeOf<T>())!;
    }

    static Call Of<T>(string action, T input)
        => new(Service, action, Call.Root, "", JsonSerializer.SerializeToUtf8Bytes(input, TypeOf<T>()));

    static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)RowJson.Default.GetTypeInfo(typeof(T))!;
}

/// <summary>What the clients of one hub did, in their order. Sent again under the same number it is answered again and
/// changes nothing, so a change of the leader costs no client anything.</summary>
/// <param name="Seen">The hub has all notices up to this one.</param>
sealed record Batch(long Hub, long Number, long Seen, Order[] Orders);

/// <param name="Codes">One for each order that was carried out; the others must come again.</param>
/// <param name="Access">Changes whenever a user, a key or a policy does.</param>
/// <param name="IsGone">The hub was silent for too long, and its connections count as lost.</param>
sealed record Receipt(byte[] Codes, long Access, int Overflowed = 0, int Expired = 0, bool IsGone = false);

enum OrderKind
{
    /// <summary>Only keeps an answer in its place among the others.</summary>
    Pass,
    Connect,
    Disconnect,
    Publish,

    /// <summary>PUBREL of a message from the client.</summary>
    Release,
    Subscribe,
    Unsubscribe,

    /// <summary>PUBREC of a delivery.</summary>
    Received,

    /// <summary>A delivery has come to its end.</summary>
    Done,
}

/// <param name="Link">The connection's number at its hub.</param>
sealed record Order(OrderKind Kind, long Link)
{
    /// <summary>The answer to Connect when the session was there.</summary>
    public const Reason Present = (Reason)1;

    /// <summary>Of the packet or the delivery.</summary>
    public long Number { get; init; }

    /// <summary>A <see cref="Publication"/>: the message, or the will.</summary>
    public byte[]? Message { get; init; }

    public Greeting? Greeting { get; init; }

    public Subscription? Subscription { get; init; }

    public string? Filter { get; init; }

    public bool DropsWill { get; init; }

    public uint? ExpirySeconds { get; init; }

    /// <summary>No less than it takes in a call.</summary>
    public int Bytes => 128 + (2 * (Message?.Length ?? 0)) + (6 * (Filter?.Length ?? 0))
        + (Greeting is null ? 0 : 8 * MqttLimits.ClientIdBytesMax);
}

sealed record Greeting(
    string ClientId, string User, bool IsClean, uint ExpirySeconds, uint WillDelaySeconds, int ReceiveMax,
    long UserSerial = 0);

/// <summary>Waits for notices. It changes nothing, so it may be lost or repeated.</summary>
sealed record Fetch(long Hub, long After);

/// <param name="Messages">Each once, however many get it.</param>
sealed record News(long UpTo, List<Delivery> Deliveries, List<byte[]> Messages, List<Notice> Ends);

/// <param name="Number">Counts the deliveries of a session, and yields the packet id.</param>
/// <param name="Message">Its place in <see cref="News.Messages"/>.</param>
/// <param name="IsReleased">The client has it; only PUBREL is due.</param>
sealed record Delivery(
    long Link, long Number, int Message, byte Qos, bool Retain, uint Id, uint SecondsLeft, bool IsAgain,
    bool IsReleased)
{
    public ushort PacketId => (ushort)((Number % ushort.MaxValue) + 1);
}

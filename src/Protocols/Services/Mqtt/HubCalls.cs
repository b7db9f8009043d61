using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Encodes a hub's calls to the service table, as JSON or as <see cref="CompactCalls"/>. Clients cannot
/// reach this service.</summary>
static class HubCalls
{
    public const string Service = "mqtt-hub", BatchAction = "Batch", FetchAction = "Fetch";

    const string Field = "Value";

    public static Call Of(Batch batch) => new(Service, BatchAction, Call.Root, "", CompactCalls.Encode(batch));

    public static Call Of(Fetch fetch)
        => new(Service, FetchAction, Call.Root, "", JsonSerializer.SerializeToUtf8Bytes(fetch, TypeOf<Fetch>()));

    public static T Read<T>(Call call) => JsonSerializer.Deserialize(call.Input, TypeOf<T>())!;

    /// <summary>A member of the previous level sends JSON until it knows the level of its chain.</summary>
    public static Batch ReadBatch(Call call)
        => call.Input is [CompactCalls.Version, ..] ? CompactCalls.DecodeBatch(call.Input) : Read<Batch>(call);

    public static FetchResponse ReadResponse(Answer answer) => CompactCalls.DecodeResponse(answer.Output);

    public static Answer Output<T>(T value) => Answer.Of(new() { [Field] = JsonValue.Create(value, TypeOf<T>()) });

    public static T Read<T>(Answer answer)
    {
        var reader = new Utf8JsonReader(answer.Output);
        while (reader.Read() && reader.TokenType != JsonTokenType.PropertyName)
            continue;
        return JsonSerializer.Deserialize(ref reader, TypeOf<T>())!;
    }

    static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)MqttJson.Default.GetTypeInfo(typeof(T))!;
}

/// <summary>The ordered commands of one hub's clients. Resending it with the same number is idempotent, so clients do
/// not notice a leader change.</summary>
/// <param name="Seen">The hub has all notices up to this one.</param>
/// <param name="SubscriptionsMax">The hub's limit for each session.</param>
sealed record Batch(
    long Hub, long Number, long Seen, HubCommand[] Orders, int SubscriptionsMax = MqttLimits.SubscriptionsMax);

/// <param name="Codes">A reason code for each command that ran; the rest must be resent.</param>
/// <param name="Access">Changes whenever a user, a key or a policy does.</param>
/// <param name="IsGone">The hub's lease has expired, and its connections count as lost.</param>
sealed record Receipt(byte[] Codes, long Access, int Overflowed = 0, int Expired = 0, bool IsGone = false);

enum HubCommandKind
{
    /// <summary>A no-op that keeps a response in order with the others.</summary>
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

    /// <summary>A delivery is complete.</summary>
    Done,

    /// <summary>The client may not receive a delivery, so it returns to its group.</summary>
    Return,
}

/// <summary>One client action for the leader to execute.</summary>
/// <param name="Link">The connection's number at its hub.</param>
sealed record HubCommand(HubCommandKind Kind, long Link)
{
    /// <summary>The result of Connect that means Session Present.</summary>
    public const Reason Present = (Reason)1;

    /// <summary>The packet id or delivery number.</summary>
    public long Number { get; init; }

    /// <summary>A <see cref="Publication"/>: the message, or the will.</summary>
    public byte[]? Message { get; init; }

    public ConnectParameters? Greeting { get; init; }

    public Subscription? Subscription { get; init; }

    public string? Filter { get; init; }

    public bool DropsWill { get; init; }

    public uint? ExpirySeconds { get; init; }

    /// <summary>An upper bound on the encoded size.</summary>
    public int Bytes => 128 + (2 * (Message?.Length ?? 0)) + (6 * (Filter?.Length ?? 0))
        + (Greeting is null ? 0 : 8 * MqttLimits.ClientIdBytesMax);
}

sealed record ConnectParameters(
    string ClientId, string User, bool IsClean, uint ExpirySeconds, uint WillDelaySeconds, int ReceiveMax,
    long UserSerial = 0, RequestContext? Origin = null);

/// <summary>A long poll for notices. It changes nothing, so it may be lost or repeated.</summary>
/// <param name="IsCompact">Without it, a leader of the previous level responds in JSON.</param>
sealed record Fetch(long Hub, long After, bool IsCompact = true);

/// <param name="Messages">The encoded messages; deliveries of one stored body share an item.</param>
sealed record FetchResponse(long UpTo, List<Delivery> Deliveries, List<byte[]> Messages, List<Notice> Ends);

/// <param name="Number">Counts the deliveries of a session, and yields the packet id.</param>
/// <param name="Message">Its index in <see cref="FetchResponse.Messages"/>.</param>
/// <param name="IsReleased">The client has it; only PUBREL is due.</param>
/// <param name="MillisecondsLeft">The time until it expires, which may have passed. Null if it never does.</param>
/// <param name="CanReturn">It is a group's, so <see cref="HubCommandKind.Return"/> applies.</param>
sealed record Delivery(
    long Link, long Number, int Message, byte Qos, bool Retain, uint Id, uint SecondsLeft, bool IsAgain,
    bool IsReleased, long? MillisecondsLeft = null, bool CanReturn = false)
{
    public ushort PacketId => (ushort)((Number % ushort.MaxValue) + 1);
}

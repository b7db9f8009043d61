using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The head of a request or response between the app runtimes of two members. A request sets one property.
/// On the wire it is a line of JSON, followed by the payload for or from an actor class.</summary>
sealed record AppPeerMessage
{
    public const string ProtocolId = "/quilactors/apps/1";

    public ActorClassAddress? Actor { get; init; }

    public AppLogRequest? GetLog { get; init; }

    public AppLogSlice? Log { get; init; }

    /// <summary>The name of an app, or empty for all apps.</summary>
    public string? GetUsage { get; init; }

    public IReadOnlyList<AppUsage>? Usage { get; init; }

    /// <summary>Asks for a connection for streams, which the sender may be unable to open itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DialBack { get; init; }

    /// <summary>Asks for room on a full disk, for the snapshot of a prune.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LendReserve { get; init; }

    /// <summary>Asks for the <see cref="Report"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GetReport { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberReport? Report { get; init; }

    [JsonIgnore]
    public ReadOnlyMemory<byte> Payload { get; set; }

    /// <returns>Null if it is malformed.</returns>
    public static AppPeerMessage? Decode(byte[] bytes)
    {
        var parts = new GuestMessage(bytes);
        try
        {
            return JsonSerializer.Deserialize(parts.Head.Span, AppPeerJson.Default.AppPeerMessage) is { } head
                ? head with { Payload = parts.Body } : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode() =>
        [.. JsonSerializer.SerializeToUtf8Bytes(this, AppPeerJson.Default.AppPeerMessage), (byte)'\n', .. Payload.Span];
}

/// <param name="Revision">The oldest revision of the app that may handle the request.</param>
sealed record ActorClassAddress(string App, long Serial, long Revision, string Class);

/// <param name="Position">The recipient's position in the query's cursor.</param>
sealed record AppLogRequest(AppLogQuery Query, long? Position);

[JsonSourceGenerationOptions(
    IgnoreReadOnlyProperties = true, UseStringEnumConverter = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AppPeerMessage))]
sealed partial class AppPeerJson : JsonSerializerContext;

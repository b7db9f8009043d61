using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The complete state of one actor, as it is exported and imported.</summary>
/// <param name="State">JSON values by key.</param>
/// <param name="Alarm">In milliseconds since 1970.</param>
sealed record ActorDocument(string Class, string Id, IReadOnlyDictionary<string, byte[]> State, long? Alarm = null)
{
    internal ActorKey Key => new(Class, Id);

    internal int Bytes => State.Sum(entry => ActorLimits.BytesOf(entry.Key, entry.Value));

    /// <summary>Reads JSON Lines. Indented objects and an array of objects are accepted too.</summary>
    /// <exception cref="Refusal">A document is invalid. The message has its line.</exception>
    public static List<ActorDocument> ParseAll(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(
            json, new() { AllowMultipleValues = true, MaxDepth = ActorLimits.DocumentDepthMax });
        var (documents, seen, start) = (new List<ActorDocument>(), new HashSet<ActorKey>(), 0);
        try
        {
            for (; reader.Read(); start = (int)reader.BytesConsumed)
            {
                if (reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray)
                    continue;
                var document = JsonSerializer.Deserialize(ref reader, ActorDocumentJson.Default.ActorDocument)
                    ?? throw new JsonException();
                documents.Add(seen.Add(document.Key) ? document.Validated()
                    : throw Input.Wrong($"the actor {document.Key}", "listed only once"));
            }
            return documents;
        }
        catch (Exception fault) when (fault is JsonException or Refusal)
        {
            var line = 1 + json[..^json[start..].TrimStart(", \t\r\n"u8).Length].Count((byte)'\n');
            throw new Refusal(Refusal.Invalid, $"line {line}: " + (fault is Refusal ? fault.Message
                : """an actor must be JSON like {"class":"Cart","id":"ann","state":{"items":[]}}, """
                    + "with an optional alarm in milliseconds since 1970"));
        }
    }

    public string ToLine() => Encoding.UTF8.GetString(ActorCalls.Encode(this, ActorDocumentJson.Default.ActorDocument));

    public bool HasStateOf(ActorDocument other) => Alarm == other.Alarm && State.Count == other.State.Count
        && State.All(entry => entry.Value.AsSpan().SequenceEqual(other.State.GetValueOrDefault(entry.Key)));

    ActorDocument Validated()
    {
        var actor = ActorKey.Of(Class, Id);
        if (Alarm is < 0 or > ActorLimits.AlarmTimeMax)
            throw Input.Wrong($"the alarm {Alarm}", "a time in milliseconds since 1970");
        var compact = this with
        {
            State = State.ToDictionary(entry => ActorValues.RequireKey(entry.Key),
                entry => ActorValues.Compact($"the value of '{entry.Key}'", entry.Value, int.MaxValue)),
        };
        ActorValues.RequireSize($"the state of {actor}", compact.Bytes, ActorLimits.StateBytesMax);
        return compact;
    }
}

/// <summary>A page of actors with their state.</summary>
/// <param name="Items">Sorted by class and id.</param>
/// <param name="Next">The parameter <c>after</c> for the next page; absent on the last.</param>
sealed record AppActorStatePageView(IReadOnlyList<ActorDocument> Items, string? Next = null);

/// <summary>Embeds bytes that are JSON, unchanged.</summary>
sealed class EmbeddedJsonConverter : JsonConverter<byte[]>
{
    public override bool HandleNull => true;

    public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => JsonMarshal.GetRawUtf8Value(JsonElement.ParseValue(ref reader)).ToArray();

    public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options)
        => writer.WriteRawValue(value, skipInputValidation: true);
}

/// <summary>The format of exported files.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, PropertyNameCaseInsensitive = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, MaxDepth = ActorLimits.DocumentDepthMax,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, Converters = [typeof(EmbeddedJsonConverter)],
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AppActorStatePageView))]
sealed partial class ActorDocumentJson : JsonSerializerContext;

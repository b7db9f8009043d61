using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Builds and parses the calls of <see cref="ActorStateService"/>, and the messages between members.</summary>
static class ActorCalls
{
    public const string Service = "app-actors";

    /// <summary>Response: <see cref="ActorState"/>.</summary>
    public static Call Load(DeployedApp app, ActorKey actor) => Of(nameof(Load), app.Name, actor, app.Serial);

    /// <summary>Response: <see cref="ActorCommitResult"/>.</summary>
    public static Call Commit(DeployedApp app, ActorCommit commit) => Of(nameof(Commit), app.Name, commit, app.Serial);

    /// <summary>Response: a batch of <see cref="ActorSummary"/>.</summary>
    public static Call List(string app, ActorSelection which) => Of(nameof(List), app, which);

    /// <summary>Response: a batch of <see cref="ActorDocument"/>.</summary>
    public static Call Export(string app, ActorSelection which) => Of(nameof(Export), app, which);

    /// <summary>Response: a batch of <see cref="ActorKey"/>.</summary>
    public static Call Import(string app, ActorImport import) => Of(nameof(Import), app, import);

    /// <summary>Response: a batch of <see cref="ActorKey"/>.</summary>
    public static Call Remove(string app, ActorSelection which) => Of(nameof(Remove), app, which);

    /// <exception cref="Refusal">The call was refused.</exception>
    public static T Read<T>(Answer answer) => answer.IsRefusal ? throw new Refusal(answer.Code, answer.Message)
        : JsonSerializer.Deserialize(answer.Output, TypeOf<T>())!;

    public static T RequestOf<T>(Input input)
        => JsonSerializer.Deserialize(input.Object("Request").ToString(), TypeOf<T>())!;

    public static JsonObject ToOutput<T>(T value) => JsonSerializer.SerializeToNode(value, TypeOf<T>())!.AsObject();

    public static byte[] Encode<T>(T value, JsonTypeInfo<T>? type = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Answer.Compact))
            JsonSerializer.Serialize(writer, value, type ?? TypeOf<T>());
        return buffer.WrittenSpan.ToArray();
    }

    /// <returns>Null if it is malformed.</returns>
    public static T? Decode<T>(ReadOnlySpan<byte> json) where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, TypeOf<T>());
        }
        catch (JsonException)
        {
            return null;
        }
    }

    static Call Of<T>(string action, string app, T request, long? serial = null)
        => Call.Of(Service, action, new() { ["App"] = app, ["Serial"] = serial, ["Request"] = ToOutput(request) });

    static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)ActorStateJson.Default.GetTypeInfo(typeof(T))!;
}

/// <summary>The JSON of actors' rows and messages. Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ActorRow))]
[JsonSerializable(typeof(ActorUsageRow))]
[JsonSerializable(typeof(ActorRequest))]
[JsonSerializable(typeof(ActorCommit))]
[JsonSerializable(typeof(ActorCommitResult))]
[JsonSerializable(typeof(ActorSelection))]
[JsonSerializable(typeof(ActorImport))]
[JsonSerializable(typeof(ActorBatch<ActorKey>))]
[JsonSerializable(typeof(ActorBatch<ActorSummary>))]
[JsonSerializable(typeof(ActorBatch<ActorDocument>))]
sealed partial class ActorStateJson : JsonSerializerContext;

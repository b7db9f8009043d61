using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services;

/// <summary>Converts between records and the JSON of calls, for services that only nodes can reach.</summary>
static class TypedCalls
{
    public static byte[] Encode<T>(this JsonSerializerContext json, T value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Answer.Compact))
            JsonSerializer.Serialize(writer, value, typeof(T), json);
        return buffer.WrittenSpan.ToArray();
    }

    public static JsonObject ToOutput<T>(this JsonSerializerContext json, T value)
        => JsonNode.Parse(json.Encode(value))!.AsObject();

    public static T Decode<T>(this JsonSerializerContext json, Input input)
        => (T)JsonSerializer.Deserialize(input.ToString(), typeof(T), json)!;

    /// <exception cref="Refusal">The call was refused.</exception>
    public static T Decode<T>(this JsonSerializerContext json, Answer answer) => answer.IsRefusal
        ? throw new Refusal(answer.Code, answer.Message)
        : (T)JsonSerializer.Deserialize(answer.Output, typeof(T), json)!;
}

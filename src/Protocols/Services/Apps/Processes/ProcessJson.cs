using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows and calls of process apps. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true, Converters = [typeof(MemberKeyConverter)],
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ProcessPlan))]
[JsonSerializable(typeof(ProcessRequest))]
[JsonSerializable(typeof(RolloutProgress))]
[JsonSerializable(typeof(LaunchPermit))]
[JsonSerializable(typeof(OneOffTicket))]
[JsonSerializable(typeof(InstanceRequest))]
[JsonSerializable(typeof(InstanceResponse))]
[JsonSerializable(typeof(DrainRequest))]
[JsonSerializable(typeof(DrainState))]
[JsonSerializable(typeof(ScheduleList))]
sealed partial class ProcessJson : JsonSerializerContext;

sealed class MemberKeyConverter : JsonConverter<Bytes32>
{
    public override Bytes32 Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => Bytes32.TryParse(reader.GetString(), out var key) ? key : throw new JsonException("not a member's key");

    public override void Write(Utf8JsonWriter writer, Bytes32 value, JsonSerializerOptions options)
        => writer.WriteStringValue(value.ToString());
}

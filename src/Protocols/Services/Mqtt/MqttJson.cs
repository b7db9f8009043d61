using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The broker's rows and the hubs' calls. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HubRow))]
[JsonSerializable(typeof(Session))]
[JsonSerializable(typeof(Backlog))]
[JsonSerializable(typeof(GroupCursor))]
[JsonSerializable(typeof(Job))]
[JsonSerializable(typeof(Batch))]
[JsonSerializable(typeof(Fetch))]
[JsonSerializable(typeof(FetchResponse))]
sealed partial class MqttJson : JsonSerializerContext;

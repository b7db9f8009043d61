using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows and calls of triggers. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ScheduleTriggerRow))]
[JsonSerializable(typeof(BucketTriggerRow))]
[JsonSerializable(typeof(BucketTriggerPage))]
[JsonSerializable(typeof(RoutedBucketEvent))]
[JsonSerializable(typeof(SignalPage))]
[JsonSerializable(typeof(FunctionArn))]
[JsonSerializable(typeof(AsyncInvocation))]
[JsonSerializable(typeof(ReceiveRequest))]
[JsonSerializable(typeof(ReceiveResponse))]
[JsonSerializable(typeof(SettleRequest))]
sealed partial class TriggerJson : JsonSerializerContext;

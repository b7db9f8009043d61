using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The stored JSON form of manifests and site indexes.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AppManifest))]
[JsonSerializable(typeof(AppFile[]))]
sealed partial class AppJson : JsonSerializerContext;

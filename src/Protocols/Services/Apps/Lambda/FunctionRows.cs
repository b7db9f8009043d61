using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A published version of a function. Lambda numbers these separately from the app's versions.</summary>
sealed record PublishedVersionRow(long Number, int AppVersion, string? Description);

/// <param name="Version">A published version's number, or <c>$LATEST</c>.</param>
sealed record FunctionAliasRow(string Name, string Version, string Description, long Revision);

sealed record FunctionTagsRow(Dictionary<string, string> Tags);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PublishedVersionRow))]
[JsonSerializable(typeof(FunctionAliasRow))]
[JsonSerializable(typeof(FunctionTagsRow))]
sealed partial class FunctionJson : JsonSerializerContext;

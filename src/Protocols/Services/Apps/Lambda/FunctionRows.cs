using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A published version of a function. Lambda numbers these separately from the app's versions.</summary>
sealed record PublishedVersionRow(long Number, int AppVersion, string? Description);

/// <param name="Version">A published version's number, or <c>$LATEST</c>.</param>
sealed record FunctionAliasRow(string Name, string Version, string Description, long Revision);

sealed record FunctionTagsRow(Dictionary<string, string> Tags);

/// <param name="Policy">A stored policy with one statement. Each has its own access version, so that adding a
/// permission does not pass an older one to a later user of the same name.</param>
sealed record FunctionPermission(string Id, string Policy);

/// <summary>The resource policy of a function, version or alias.</summary>
sealed record FunctionPolicyRow(FunctionPermission[] Permissions, long Revision);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PublishedVersionRow))]
[JsonSerializable(typeof(FunctionAliasRow))]
[JsonSerializable(typeof(FunctionTagsRow))]
[JsonSerializable(typeof(FunctionPolicyRow))]
sealed partial class FunctionJson : JsonSerializerContext;

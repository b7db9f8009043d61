using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Admin;

/// <summary>Adds a holder, or changes a known one.</summary>
/// <param name="Address">A multiaddress with a peer id, or the name of a member or known holder.</param>
/// <param name="Name">Default: the first free one of h1, h2 and so on.</param>
/// <param name="Zone">A name shared by holders that can fail together.</param>
/// <param name="SizeBytes">The most to store there. Default: what the holder offers.</param>
sealed record AddHolderRequest(string Address, string? Name = null, string? Zone = null, long? SizeBytes = null);

/// <summary>Sets the erasure code.</summary>
/// <param name="Code">Such as 4/6.</param>
sealed record StorageCodeRequest(string Code);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AddHolderRequest))]
[JsonSerializable(typeof(StorageCodeRequest))]
sealed partial class StorageRequestJson : JsonSerializerContext;

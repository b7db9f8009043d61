using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.AdminTokens;

/// <summary>Builds the calls of <see cref="AdminTokenService"/>, which only nodes can reach. Each returns the tokens
/// that it concerns.</summary>
static class AdminTokenCalls
{
    public const string Service = "admin-tokens";

    /// <summary>Error codes.</summary>
    public const string TokenExists = "TokenExists", NoSuchToken = "NoSuchToken";

    public static Call Create(string name, string hash, string scope, long seconds, string createdBy)
        => Call.Of(Service, nameof(Create), new()
        {
            ["Name"] = name,
            ["Hash"] = hash,
            ["Scope"] = scope,
            ["Seconds"] = seconds,
            ["CreatedBy"] = createdBy,
        }).Idempotent();

    public static Call Find(string hash) => Call.Of(Service, nameof(Find), new() { ["Hash"] = hash }).Idempotent();

    public static Call List() => Call.Of(Service, nameof(List), []).Idempotent();

    public static Call Revoke(string name) => Call.Of(Service, nameof(Revoke), new() { ["Name"] = name });

    /// <param name="token">The hash of the admin token that asks for the link.</param>
    public static Call AddLink(string hash, string token)
        => Call.Of(Service, nameof(AddLink), new() { ["Hash"] = hash, ["Token"] = token }).Idempotent();

    public static Call UseLink(string hash) => Call.Of(Service, nameof(UseLink), new() { ["Hash"] = hash });

    /// <exception cref="Refusal">The call was refused.</exception>
    public static AdminTokenList Read(Answer answer) => AdminTokenJson.Default.Decode<AdminTokenList>(answer);
}

/// <param name="Now">The table's time, so that no node's clock decides whether a token has expired.</param>
sealed record AdminTokenList(IReadOnlyList<AdminToken> Tokens, long Now);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(IgnoreReadOnlyProperties = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AdminTokenList))]
[JsonSerializable(typeof(DashboardLink))]
sealed partial class AdminTokenJson : JsonSerializerContext;

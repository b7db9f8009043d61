using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Compromise;

/// <summary>Builds the calls of <see cref="CompromiseService"/>, which only nodes can reach.</summary>
static class CompromiseCalls
{
    public const string Service = "compromise";

    /// <summary>Takes the next step for the rotation of this epoch. Answer: <see cref="ReplacedSecrets"/>.</summary>
    public static Call Replace(uint keyEpoch)
        => Call.Of(Service, nameof(Replace), new() { ["KeyEpoch"] = keyEpoch }).Idempotent();

    /// <summary>Answer: <see cref="ExposedSecrets"/>.</summary>
    public static Call List(SecretKind kind, string? next)
        => Call.Of(Service, nameof(List), new() { ["Kind"] = (int)kind, ["Next"] = next }).Idempotent();
}

/// <summary>The secrets of the service table, in the order of their replacement: first those that give access, so that
/// a thief cannot use the new ones. The numbers are stored.</summary>
enum SecretKind
{
    AdminTokens,
    AccessKeys,
    Roles,
    Apps,
    KmsKeys,
    Certificates,
}

/// <summary>How far the replacement has come.</summary>
/// <param name="Kind">Null once it is complete.</param>
/// <param name="Next">The token of the next page of that kind.</param>
/// <param name="Counts">The rows that were changed, indexed by kind.</param>
sealed record ReplacedSecrets(uint KeyEpoch, SecretKind? Kind, string? Next, long[] Counts)
{
    /// <summary>All hosts are removed, since any of them may be the thief's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int RemovedHosts { get; init; }
}

/// <summary>A page of the names of secrets that only an operator can replace.</summary>
sealed record ExposedSecrets(IReadOnlyList<string> Names, string? Next);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ReplacedSecrets))]
[JsonSerializable(typeof(ExposedSecrets))]
sealed partial class CompromiseJson : JsonSerializerContext;

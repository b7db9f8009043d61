using System.Text.Json.Serialization;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Joining;

/// <summary>Builds the calls of <see cref="JoinService"/>, which only nodes can reach. All are idempotent.</summary>
static class JoinCalls
{
    public const string Service = "joins";

    /// <summary>Error codes.</summary>
    public const string NotFound = "NotFound", Conflict = "Conflict";

    public static Call Invite(NewInvitation invitation) => Of(nameof(Invite), invitation);

    /// <summary>Refuses what <see cref="Claim"/> would refuse, and changes nothing.</summary>
    public static Call Check(InvitationClaim claim) => Of(nameof(Check), claim);

    public static Call Claim(InvitationClaim claim) => Of(nameof(Claim), claim);

    public static Call List() => Call.Of(Service, nameof(List), []).Idempotent();

    public static Call Revoke(string id) => Call.Of(Service, nameof(Revoke), new() { ["Id"] = id }).Idempotent();

    /// <exception cref="Refusal">The call was refused.</exception>
    public static JoinRows Read(Answer answer) => JoinJson.Default.Decode<JoinRows>(answer);

    static Call Of<T>(string action, T input)
        => Call.Of(Service, action, JoinJson.Default.ToOutput(input)).Idempotent();
}

/// <summary>An invitation of one server. Times are milliseconds since 1970.</summary>
/// <param name="Hash">Of the token, which is stored nowhere.</param>
/// <param name="Exclusions">The account's revocations and rotations so far. One more ends the invitation.</param>
/// <param name="Key">Of the server that has claimed it, in hex.</param>
/// <param name="Server">The name of that server.</param>
sealed record InvitationRow(
    string Hash, long Created, long Expires, string CreatedBy, int Exclusions, bool IsRevoked = false,
    string? Key = null, string? Server = null)
{
    public string Id => IdOf(Hash);

    public static string IdOf(string hash) => hash[..12];

    /// <returns>Null while the invitation lasts.</returns>
    public (string State, string Cause)? EndAt(long now, int exclusions)
        => IsRevoked ? ("revoked", "was revoked")
            : Expires <= now ? ("expired", $"expired on {DateTimeOffset.FromUnixTimeMilliseconds(Expires):u}")
            : Exclusions < exclusions ? ("ended", "ended when a key was rotated or revoked")
            : null;
}

/// <summary>The newest bearer of a server's name.</summary>
/// <param name="Key">In hex.</param>
/// <param name="Addresses">Multiaddresses of its peer port.</param>
sealed record ServerRow(string Name, string Key, IReadOnlyList<string> Addresses)
{
    public Bytes32 PublicKey() => new(Convert.FromHexString(Key));

    public static string[] TextsOf(IEnumerable<Multiaddr> addresses) => [.. addresses.Select(static one => $"{one}")];
}

/// <param name="Members">Those that the inviting member knows by name, however they have joined.</param>
sealed record NewInvitation(
    string Hash, long Seconds, string CreatedBy, int Exclusions, IReadOnlyList<ServerRow> Members);

/// <param name="Exclusions">As the calling member counts them.</param>
sealed record InvitationClaim(string Hash, int Exclusions, string Key, IReadOnlyList<string> Addresses);

/// <param name="Invitations">Those that the call concerns.</param>
/// <param name="Servers">All whose key is not revoked.</param>
/// <param name="Now">The table's time, so that no node's clock decides whether a token has expired.</param>
sealed record JoinRows(IReadOnlyList<InvitationRow> Invitations, IReadOnlyList<ServerRow> Servers, long Now);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(IgnoreReadOnlyProperties = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NewInvitation))]
[JsonSerializable(typeof(InvitationClaim))]
[JsonSerializable(typeof(JoinRows))]
[JsonSerializable(typeof(JoinGrant))]
sealed partial class JoinJson : JsonSerializerContext;

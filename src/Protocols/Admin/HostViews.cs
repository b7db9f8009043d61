using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A machine that runs the apps of one pool without the network's keys.</summary>
/// <param name="IsLost">No member has heard from it lately, so its apps move if they can.</param>
/// <param name="IsConnected">To the answering node.</param>
/// <param name="Apps">The number of apps with instances on it.</param>
sealed record HostView(
    string Name, string Pool, Bytes32 PublicKey, Instant Joined, bool IsLost, bool IsConnected, bool IsDrained,
    int Apps)
{
    /// <summary>Each request to an app with data takes two such round trips.</summary>
    public const int FarMilliseconds = 20;

    /// <summary>Those apps, sorted.</summary>
    public IReadOnlyList<string>? AppNames { get; init; }

    /// <summary>What the host says.</summary>
    public string? Version { get; init; }

    /// <summary>The IP address from which it has connected.</summary>
    public string? Address { get; init; }

    /// <summary>From the answering node.</summary>
    public double? RoundTripMilliseconds { get; init; }

    /// <summary>What the host says; absent if it does not answer.</summary>
    public ServerUsage? Usage { get; init; }
}

/// <summary>A host that was removed.</summary>
/// <param name="Apps">Those of its pool, whose secrets and data it may have kept.</param>
sealed record HostRemovalView(string Name, string Pool, IReadOnlyList<string> Apps);

/// <summary>Invites hosts.</summary>
/// <param name="Pool">The pool that they join. It need not exist yet.</param>
/// <param name="Count">How many hosts may join with the token; by default one.</param>
/// <param name="Seconds">How long the token is valid, up to seven days; by default an hour.</param>
sealed record HostInviteRequest(string? Pool, int? Count = null, long? Seconds = null);

/// <summary>An invitation of hosts.</summary>
/// <param name="State"><c>open</c>, <c>used</c>, <c>expired</c>, <c>revoked</c>, or <c>ended</c> by the rotation or
/// revocation of a key.</param>
/// <param name="Count">How many hosts may join with it.</param>
/// <param name="Hosts">The names of those that have.</param>
/// <param name="CreatedBy">The name of the caller that created it.</param>
/// <param name="Token">The secret. Only the response that creates it has this field.</param>
sealed record HostInvitationView(
    string Id, string State, string Pool, int Count, IReadOnlyList<string> Hosts, Instant Created, Instant Expires,
    string CreatedBy, string? Token = null)
{
    /// <summary>What to run on each new host. It contains the token.</summary>
    public string? Command => Token is null ? null : $"quil host join {Token}";
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<HostView>))]
[JsonSerializable(typeof(HostProcessView))]
[JsonSerializable(typeof(HostRemovalView))]
[JsonSerializable(typeof(HostInviteRequest))]
[JsonSerializable(typeof(ItemList<HostInvitationView>))]
sealed partial class HostViewJson : JsonSerializerContext;

using System.Text.Json.Serialization;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Builds the calls of <see cref="PoolService"/>, which only members make. All are idempotent.</summary>
static class PoolCalls
{
    public const string Service = "app-pools";

    /// <summary>The response has the invitation.</summary>
    public static Call Invite(NewHostInvitation invitation) => Of(nameof(Invite), invitation);

    /// <summary>Refuses what <see cref="Claim"/> would refuse, and changes nothing. The response has the invitation,
    /// and the host if the key is already one's.</summary>
    public static Call Check(HostClaim claim) => Of(nameof(Check), claim);

    /// <summary>The response has the invitation and the host.</summary>
    public static Call Claim(HostClaim claim) => Of(nameof(Claim), claim);

    /// <summary>The response has the invitation.</summary>
    public static Call Revoke(string id) => Of(nameof(Revoke), new PoolRequest { Id = id });

    public static Call ListInvitations() => Of(nameof(ListInvitations), new PoolRequest());

    /// <summary>The response has all hosts, and the keys of those that were removed.</summary>
    public static Call List() => Of(nameof(List), new PoolRequest());

    /// <summary>The response has all hosts, with their levels.</summary>
    public static Call ListLevels() => Of(nameof(ListLevels), new PoolRequest());

    /// <summary>The response has the host, and the apps of its pool.</summary>
    public static Call Remove(Bytes32 host) => Of(nameof(Remove), new PoolRequest { Keys = [host] });

    /// <summary>Tells the leader which hosts have just answered a member.</summary>
    public static Call Heard(IReadOnlyList<Bytes32> hosts) => Of(nameof(Heard), new PoolRequest { Keys = hosts });

    /// <exception cref="Refusal">The call was refused.</exception>
    public static HostListing Read(Answer answer) => PoolJson.Default.Decode<HostListing>(answer);

    static Call Of<T>(string action, T input)
        => new Call(Service, action, Call.Root, "", PoolJson.Default.Encode(input)).Idempotent();
}

sealed record PoolRequest
{
    public string? Id { get; init; }

    public IReadOnlyList<Bytes32> Keys { get => field ?? []; init; }
}

/// <param name="Hash">Of the token.</param>
/// <param name="Count">How many hosts may join with it.</param>
sealed record NewHostInvitation(string Hash, string Pool, int Count, long Seconds, string CreatedBy);

/// <param name="Hash">Of the token.</param>
/// <param name="Key">What the handshake of the host's connection has proved.</param>
sealed record HostClaim(string Hash, Bytes32 Key);

/// <param name="Terms">Its token, lifetime and author.</param>
/// <param name="Hosts">The names of those that have joined with it.</param>
sealed record HostInvitationRow(InvitationRow Terms, string Pool, int Count, IReadOnlyList<string> Hosts)
{
    public bool IsUsedUp => Hosts.Count >= Count;
}

/// <param name="State"><c>open</c>, <c>used</c>, or why it has ended.</param>
sealed record ListedInvitation(HostInvitationRow Row, string State);

/// <param name="Apps">The number of apps with instances on it.</param>
sealed record ListedHost(HostRow Row, int Apps, bool IsDrained, bool IsLost)
{
    /// <summary>See <see cref="HostSupport.Level"/>. Only <see cref="PoolCalls.ListLevels"/> sets it.</summary>
    public int? Level { get; init; }
}

/// <summary>What a call of <see cref="PoolCalls"/> concerns.</summary>
sealed record HostListing
{
    public IReadOnlyList<ListedHost> Hosts { get => field ?? []; init; }

    public IReadOnlyList<Bytes32> Removed { get => field ?? []; init; }

    public IReadOnlyList<ListedInvitation> Invitations { get => field ?? []; init; }

    public IReadOnlyList<string> Apps { get => field ?? []; init; }
}

/// <summary>The rows and calls of pools. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    Converters = [typeof(MemberKeyConverter)], GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PoolRequest))]
[JsonSerializable(typeof(NewHostInvitation))]
[JsonSerializable(typeof(HostClaim))]
[JsonSerializable(typeof(HostListing))]
sealed partial class PoolJson : JsonSerializerContext;

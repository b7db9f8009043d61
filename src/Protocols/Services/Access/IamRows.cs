using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Access;

/// <summary>A user, group, role or managed policy. Optional properties are null until they are used.</summary>
/// <param name="Serial">Distinguishes it from earlier and later ones of the same name. It is 0 for a user that
/// was stored without one, and so matches the rows that name that user without a serial.</param>
abstract record IamRow(string Name, string Id, long Created, long Serial)
{
    /// <summary>Null for the path <c>/</c>.</summary>
    public string? Path { get; init; }

    public Dictionary<string, string>? Tags { get; init; }
}

/// <summary>A user, group or role.</summary>
/// <param name="Policies">The inline policies, by name.</param>
abstract record IdentityRow(string Name, string Id, long Created, long Serial, Dictionary<string, string> Policies)
    : IamRow(Name, Id, Created, Serial)
{
    /// <summary>The ARNs of its managed policies.</summary>
    public string[]? Attached { get; init; }

    /// <summary>The names of the inline policies in which an Allow for another region applies. Saving a policy adds it.
    /// In the others, such an Allow has no effect.</summary>
    public string[]? AnyRegionPolicies { get; init; }
}

/// <param name="PredecessorDeleted">The <see cref="Users.Version"/> at which the previous user of this name was
/// deleted; 0 if there was none. An older key or bucket policy means that user.</param>
/// <param name="IsManaged">It belongs to an app, and IAM can only read it.</param>
sealed record UserRow(
    string Name, string Id, long Created, Dictionary<string, string> Policies, string[] Keys, long Serial = 0,
    long PredecessorDeleted = 0, bool IsManaged = false) : IdentityRow(Name, Id, Created, Serial, Policies)
{
    /// <summary>The serials of its groups.</summary>
    public long[]? Groups { get; init; }

    /// <summary>A Deny for one of these names still applies to the user.</summary>
    public string[]? FormerNames { get; init; }
}

sealed record AccessKeyRow(string Id, string User, string Secret, string Status, long Created);

sealed record UserGroupRow(string Name, string Id, long Created, long Serial, Dictionary<string, string> Policies)
    : IdentityRow(Name, Id, Created, Serial, Policies);

/// <param name="Trust">A <see cref="StoredPolicy"/> that says who may assume the role.</param>
/// <param name="Secret">The key from which temporary credentials are derived.</param>
sealed record RoleRow(
    string Name, string Id, long Created, long Serial, Dictionary<string, string> Policies, string Trust, byte[] Secret,
    long PredecessorDeleted, long SessionSecondsMax, string? Description)
    : IdentityRow(Name, Id, Created, Serial, Policies)
{
    /// <summary>The fingerprint of the root key from which its sessions with an id of version 1 stem, if any.</summary>
    public uint? RootKey { get; init; }
}

/// <param name="LastVersion">Version numbers are never used again.</param>
sealed record ManagedPolicyRow(
    string Name, string Id, long Created, long Serial, string? Description, long DefaultVersion, long LastVersion,
    long Updated) : IamRow(Name, Id, Created, Serial);

sealed record PolicyVersionRow(long Number, long Created, string Document);

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(UserRow))]
[JsonSerializable(typeof(AccessKeyRow))]
[JsonSerializable(typeof(UserGroupRow))]
[JsonSerializable(typeof(RoleRow))]
[JsonSerializable(typeof(ManagedPolicyRow))]
[JsonSerializable(typeof(PolicyVersionRow))]
sealed partial class IamJson : JsonSerializerContext;

namespace QuilActors.Protocols.Services.Access;

/// <summary>One of the policies of a principal.</summary>
/// <param name="Source">Where it comes from, like "inline policy read of group staff".</param>
/// <param name="AllowsAnyRegion">See <see cref="IdentityRow.AnyRegionPolicies"/>.</param>
sealed record HeldPolicy(string Source, string Document, bool AllowsAnyRegion = true)
{
    /// <summary>A copy with another source shares it.</summary>
    public Policy Parsed { get; } = Policy.Read(Document, AllowsAnyRegion);
}

/// <summary>Who makes a request: the root key, a user or a session of a role.</summary>
/// <param name="Name">As in <see cref="Call.User"/>: empty, a user name, or <c>role:ROLE/SESSION</c>.</param>
/// <param name="Id">The value of aws:userid; empty for the root key.</param>
/// <param name="Serial">Distinguishes the user or role from earlier and later ones of the same name.</param>
sealed record Principal(string Name, string Id, long Serial)
{
    const string RolePrefix = "role:";

    public static Principal Root { get; } = new(Call.Root, "", 0);

    /// <summary>See <see cref="UserRow"/>.</summary>
    public long PredecessorDeleted { get; init; }

    /// <inheritdoc cref="UserRow.FormerNames"/>
    public IReadOnlyList<string> FormerNames { get; init; } = [];

    public string Path { get; init; } = "/";

    public IReadOnlyDictionary<string, string> Tags { get; init; } = new Dictionary<string, string>();

    /// <summary>Its inline and attached policies, and those of its groups.</summary>
    public IReadOnlyList<HeldPolicy> Held
    {
        get;
        init => (field, Policies) = (value, [.. value.Select(held => held.Parsed)]);
    } = [];

    /// <summary>The documents of <see cref="Held"/>, in the same order.</summary>
    public IReadOnlyList<Policy> Policies { get; private init; } = [];

    /// <summary>The session under which a function's user acts. Every Deny for it applies to the user too. If
    /// several are possible, each links to the next.</summary>
    public Principal? ExecutionRole { get; init; }

    public bool IsRoot => Name == Call.Root;

    /// <summary>The value of aws:username, which only users have.</summary>
    public string? UserName => IsRoot || RoleName is not null ? null : Name;

    public string? RoleName => RoleOf(Name);

    /// <summary>The value of aws:PrincipalType.</summary>
    public string Type => IsRoot ? "Account" : RoleName is null ? "User" : "AssumedRole";

    /// <summary>What the names of all sessions of a role have before the slash.</summary>
    public static string NameOfRole(string role) => RolePrefix + role;

    public static string NameOfSession(string role, string session) => $"{RolePrefix}{role}/{session}";

    /// <summary>Null for the name of a user or of the root key.</summary>
    public static string? RoleOf(string name)
        => name.StartsWith(RolePrefix, StringComparison.Ordinal) ? name[RolePrefix.Length..].Split('/')[0] : null;

    /// <summary>"root key", "user NAME" or "role NAME", for messages.</summary>
    public static string Describe(string name)
        => name == Call.Root ? "root key" : RoleOf(name) is { } role ? $"role {role}" : $"user {name}";

    /// <summary>The value of aws:PrincipalArn. For a session it is the ARN of the role.</summary>
    public string Arn(string account) => $"arn:aws:iam::{account}:"
        + (IsRoot ? "root" : RoleName is { } role ? $"role{Path}{role}" : $"user{Path}{Name}");

    /// <summary>Unlike <see cref="Arn"/>, it names the session of a role.</summary>
    public string CallerArn(string account)
        => RoleName is null ? Arn(account) : $"arn:aws:sts::{account}:assumed-role/{Name[RolePrefix.Length..]}";
}

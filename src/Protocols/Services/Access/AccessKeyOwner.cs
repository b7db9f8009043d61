using System.Text.Json.Nodes;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The owner of an active access key, with the secret and policies that a gateway
/// needs.</summary>
sealed class AccessKeyOwner
{
    internal const string Find = "FindSigner";

    const string IdFront = "AKQA", IdPurpose = "access key";
    const int IdRandomBytes = 6, IdMarkBytes = 4;

    AccessKeyOwner(Principal principal, string secret)
        => (Principal, Secret, Requester) = (principal, secret, new Requester(principal, "", null));

    public string User => Principal.Name;

    public string UserId => RoleId ?? Principal.Id;

    public string Secret { get; }

    internal Principal Principal { get; }

    /// <summary>Until <see cref="From"/> supplies them, the client and the time are unknown.</summary>
    internal Requester Requester { get; private init; }

    /// <summary>Null unless it is a session. A role's sessions share one graph and one share of each limit.</summary>
    internal string? RoleId => Principal.RoleName is null ? null : Principal.Id.Split(':')[0];

    /// <summary>The session token; empty for a permanent key.</summary>
    internal string Token { get; private init; } = "";

    /// <summary>How long temporary credentials remained valid when they were looked up.</summary>
    internal TimeSpan? Lifetime { get; private init; }

    /// <inheritdoc cref="RequestContext.TokenIssued"/>
    internal long? Issued { get; private init; }

    /// <summary>See <see cref="RequestContext.RootKey"/>; null if only the leader can tell.</summary>
    internal uint? RootKey { get; private init; }

    /// <summary>Null unless the key is an <see cref="AppKeyId"/>.</summary>
    internal int? AppVersion { get; private init; }

    /// <summary>Whether it is the key that a host has for an app.</summary>
    internal bool IsOfHost { get; private init; }

    /// <summary>The app of an admin client's deploy token; null for every other signer.</summary>
    internal string? OnlyApp { get; private init; }

    /// <summary>Whether that token has the scope <c>app:</c>.</summary>
    internal bool IsManager { get; private init; }

    /// <summary>Null unless it is a build, which also has <see cref="OnlyApp"/>.</summary>
    internal BuildClaim? Build { get; private init; }

    internal long Serial => Principal.Serial;

    internal IReadOnlyList<Policy> Policies => Principal.Policies;

    public static AccessKeyOwner Root(string secret) => new(Principal.Root, secret);

    /// <summary>An admin client that changes apps.</summary>
    internal static AccessKeyOwner Deployer(string? onlyApp, BuildClaim? build = null, bool isManager = false)
        => new(Principal.Root, "") { OnlyApp = onlyApp, Build = build, IsManager = isManager };

    /// <summary>The call that looks a key up. Null for an id that this network never issued, so that guessed ids put no
    /// load on the service table.</summary>
    public static Call? Question(Account account, string id)
        => WasIssued(account, id) || TemporaryKeys.WasIssued(account, id) || AppKeyId.Decode(account, id) is not null
            ? Call.Of(Call.Inner, Find, new() { ["AccessKeyId"] = id }) : null;

    /// <summary>Null for a key that is revoked.</summary>
    /// <exception cref="Refusal">The lookup failed.</exception>
    public static AccessKeyOwner? Of(Answer answer) => answer.Open() is { Count: > 0 } found ? Read(found) : null;

    /// <summary>The context of a call to STS.</summary>
    internal RequestContext? ContextWithRootKey() => Requester.Context is not { } context ? null
        : context with { RootKey = Principal.IsRoot ? TemporaryKeys.FingerprintOf(Secret) : RootKey };

    internal static JsonObject Write(Principal principal, string secret, string? token = null, long? lifetimeMs = null)
        => new JsonObject
        {
            [nameof(User)] = principal.Name,
            [nameof(UserId)] = principal.Id,
            [nameof(Serial)] = principal.Serial,
            ["PredecessorDeleted"] = principal.PredecessorDeleted,
            [nameof(Secret)] = secret,
            [nameof(Policies)] = principal.Held.ToJson(held => held.Document),
            ["Sources"] = principal.Held.ToJson(held => held.Source),
            ["FormerNames"] = principal.FormerNames.ToJson(name => name).UnlessEmpty(),
            ["AnyRegion"] = principal.Held.ToJson(held => held.AllowsAnyRegion),
            ["Path"] = principal.Path,
            ["Tags"] = principal.Tags.ToJson().UnlessEmpty(),
            ["ExecutionRole"] = principal.ExecutionRole is { } role ? Write(role, "") : null,
            [nameof(Token)] = token,
            [nameof(Lifetime)] = lifetimeMs,
        }.Tidy();

    internal static AccessKeyOwner Read(JsonObject found) => new(ReadPrincipal(found), (string)found[nameof(Secret)]!)
    {
        Token = (string?)found[nameof(Token)] ?? "",
        Issued = (long?)found[nameof(Issued)],
        RootKey = (uint?)found[nameof(RootKey)],
        AppVersion = (int?)found[nameof(AppVersion)],
        IsOfHost = (bool?)found[nameof(IsOfHost)] ?? false,
        Lifetime = (long?)found[nameof(Lifetime)] is { } left ? TimeSpan.FromMilliseconds(left) : null,
    };

    /// <summary>The same signer as the maker of one request.</summary>
    internal AccessKeyOwner From(string account, RequestContext? context, Func<long?>? clock) => new(Principal, Secret)
    {
        Token = Token,
        Lifetime = Lifetime,
        Issued = Issued,
        RootKey = RootKey,
        AppVersion = AppVersion,
        IsOfHost = IsOfHost,
        OnlyApp = OnlyApp,
        IsManager = IsManager,
        Build = Build,
        Requester = new Requester(Principal, account, context?.IssuedAt(Issued).OfApp(AppVersion)) { Clock = clock },
    };

    /// <summary>Null when it is allowed, else why not.</summary>
    public string? Denial(string action, string resource)
        => Requester.Decide(action, resource).IsAllowed ? null : Policy.Denial(User, action, resource);

    /// <summary>The decision of the user's own policies, to be combined with a resource policy.</summary>
    public PolicyDecision Judge(string action, string resource)
        => Principal.IsRoot ? PolicyDecision.Silent : Requester.Decide(action, resource).Result;

    /// <summary>Whether one of the user's policies allows an action on anything.</summary>
    public bool MayEver(string action) => Policies.Any(policy => policy.MayEver(action));

    /// <summary>The answer to GetCallerIdentity.</summary>
    public JsonObject Identity(Account account) => new()
    {
        [nameof(UserId)] = User == Call.Root ? account.Number : Principal.Id,
        ["Account"] = account.Number,
        ["Arn"] = Principal.CallerArn(account.Number),
    };

    internal static string NewId(TableTransaction tx) => IdFront + Base32.Encode(
        tx.Account.WithMac(IdPurpose, tx.RandomBytes(IdRandomBytes), IdMarkBytes)).ToUpperInvariant();

    static bool WasIssued(Account account, string id)
        => id.Length == 20 && id.StartsWith(IdFront, StringComparison.Ordinal) && !id.Any(char.IsLower)
            && Base32.TryDecode(id[IdFront.Length..].ToLowerInvariant(), out var marked)
            && account.HasValidMac(IdPurpose, marked, IdMarkBytes);

    static Principal ReadPrincipal(JsonObject found)
        => new((string)found[nameof(User)]!, (string)found[nameof(UserId)]!, (long?)found[nameof(Serial)] ?? 0)
        {
            PredecessorDeleted = (long?)found["PredecessorDeleted"] ?? 0,
            FormerNames = found["FormerNames"]?.AsArray().Select(name => (string)name!).ToArray() ?? [],
            ExecutionRole = found["ExecutionRole"] is JsonObject role ? ReadPrincipal(role) : null,
            Path = (string?)found["Path"] ?? "/",
            Tags = found["Tags"]?.AsObject().ToDictionary(tag => tag.Key, tag => (string)tag.Value!) ?? [],
            Held = [.. found[nameof(Policies)]!.AsArray().Select((text, at)
                => new HeldPolicy((string?)found["Sources"]?[at] ?? "inline policy", (string)text!,
                    (bool?)found["AnyRegion"]?[at] ?? false))],
        };
}

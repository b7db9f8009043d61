using System.Globalization;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Who makes a request, from where and when. It supplies the global condition keys.</summary>
/// <param name="Principal">Null for an anonymous caller or a <see cref="Service"/>.</param>
/// <param name="AccountNumber">Empty if it is unknown.</param>
/// <param name="Context">Null if it is unknown.</param>
sealed record Requester(Principal? Principal, string AccountNumber, RequestContext? Context)
{
    /// <summary>Milliseconds since 1970, or null if unknown. It is read only if a policy tests the time.</summary>
    public Func<long?>? Clock { get; init; }

    /// <summary>A service principal, like <c>scheduler.amazonaws.com</c>.</summary>
    public string? Service { get; init; }

    /// <summary>The resource for which the service acts.</summary>
    public string? SourceArn { get; init; }

    public IReadOnlyList<Policy> Policies => Principal?.Policies ?? [];

    public bool IsRoot => Principal is { IsRoot: true };

    /// <summary>Null unless the principal has a <see cref="Principal.ExecutionRole"/>.</summary>
    public Requester? AsExecutionRole => Principal?.ExecutionRole is { } role ? this with { Principal = role } : null;

    public bool HasConditions => Policies.Any(policy => policy.Statements.Any(one => one.Keys.Length > 0))
        || AsExecutionRole?.HasConditions == true;

    /// <summary>Whether decisions can change merely because time passes.</summary>
    public bool UsesTime => Uses("aws:currenttime") || Uses("aws:epochtime");

    /// <param name="policy">The policy of the resource, if it has one.</param>
    public Decision Decide(string action, string resource, RequestKeys? keys = null, ResourcePolicy? policy = null)
        => PolicyEngine.Decide(new PolicyRequest(this, action, resource, keys), policy);

    /// <summary>Whether the principal's own policies allow an action on anything.</summary>
    public bool MayEver(string action) => IsRoot || Policies.Any(policy => policy.MayEver(action));

    /// <summary>Whether the principal's own policies use a condition key or prefix.</summary>
    public bool Uses(string stem) => Policies.Any(policy => policy.Statements.Any(one => one.Keys.Contains(stem)))
        || AsExecutionRole?.Uses(stem) == true;

    public string[] ValuesOf(string key) => ConditionKeys.StemOf(key) switch
    {
        "aws:username" => RequestKeys.One(Principal?.UserName),
        "aws:userid" => IsRoot ? InAccount(AccountNumber) : [Principal?.Id ?? Service ?? "anonymous"],
        "aws:principalarn" => InAccount(Principal?.Arn(AccountNumber)),
        "aws:principalaccount" or "kms:calleraccount"
            => Principal is null && Service is null ? ["anonymous"] : InAccount(AccountNumber),
        "aws:principaltype" => [Principal?.Type ?? (Service is null ? "Anonymous" : "Service")],
        ConditionKeys.PrincipalTag => Principal is null ? [] : RequestKeys.OfTag(Principal.Tags, key),
        // A service assumes its role anew for each request, so there are no credentials to revoke.
        ConditionKeys.TokenIssueTime => Principal?.RoleName is null || Context is { IsInternal: true } ? []
            : Context?.TokenIssued is { } issued ? [Labels.Time(issued)] : RequestKeys.Unknown,
        "aws:principalisawsservice" => RequestKeys.One(Service is not null),
        "aws:principalservicename" => RequestKeys.One(Service),
        "aws:sourcearn" => RequestKeys.One(SourceArn),
        "aws:sourceaccount" or "aws:sourceowner" => Service is null ? [] : InAccount(AccountNumber),
        "aws:resourceaccount" or "s3:resourceaccount" => InAccount(AccountNumber),
        "aws:currenttime" => Clock?.Invoke() is { } now ? [Labels.Time(now)] : RequestKeys.Unknown,
        "aws:epochtime" => Clock?.Invoke() is { } now
            ? [(now / 1000).ToString(CultureInfo.InvariantCulture)] : RequestKeys.Unknown,
        "aws:sourceip" => OfClient(client => client is { SourceIp: null, IsInternal: false }
            ? RequestKeys.Unknown : RequestKeys.One(client.SourceIp)),
        "aws:securetransport" => OfClient(client => RequestKeys.One(client.IsSecure)),
        "aws:useragent" => OfClient(client => RequestKeys.One(client.UserAgent)),
        "aws:referer" => OfClient(client => RequestKeys.One(client.Referer)),
        "aws:viaawsservice" => OfClient(client => RequestKeys.One(client.IsInternal || client.Via is not null)),
        "kms:viaservice"
            => OfClient(client => client.Via is null ? [] : [$"{client.Via}.{Account.Region}.amazonaws.com"]),
        _ => [],
    };

    /// <summary>The values of all execution roles under which it may be acting.</summary>
    public string[] RoleValuesOf(string key) => AsExecutionRole is not { } role ? []
        : role.ValuesOf(key) is var own && own == RequestKeys.Unknown ? own : [.. own, .. role.RoleValuesOf(key)];

    string[] InAccount(string? value)
        => value is not null && AccountNumber.Length == 0 ? RequestKeys.Unknown : RequestKeys.One(value);

    string[] OfClient(Func<RequestContext, string[]> read) => Context is null ? RequestKeys.Unknown : read(Context);
}

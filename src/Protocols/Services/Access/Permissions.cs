namespace QuilActors.Protocols.Services.Access;

/// <summary>Asks the policy engine about the actions of a transaction.</summary>
static class Permissions
{
    /// <summary>Only the caller has the client's context. For anybody else, the node itself is acting.</summary>
    public static Requester RequesterOf(this TableTransaction tx, string user)
    {
        var context = user == tx.User ? tx.Context : RequestContext.Internal;
        // An app's user has the policies of several versions, but its access key has those of one.
        var principal = context is { IsInternal: false, AppVersion: { } version } && Users.Find(tx, user) is { } row
            ? Principals.OfApp(row, tx.FindAppPolicy?.Invoke(tx, user, version)) : Principals.Find(tx, user);
        if (principal is not null && tx.FindExecutionRoles is { } find)
            principal = ExecutionRoles.UnderAnyOf(tx, principal, find(tx, principal.Name, context?.AppVersion));
        return new(principal, tx.Account.Number, context) { Clock = () => tx.Now };
    }

    /// <param name="policy">The policy of the resource. That of a queue is found automatically.</param>
    public static Decision Decide(
        this TableTransaction tx, string user, string action, string resource, RequestKeys? keys = null,
        ResourcePolicy? policy = null)
        => tx.RequesterOf(user) is { Principal: not null } requester
            ? Evaluate(tx, new PolicyRequest(requester, action, resource, keys), policy)
            : new Decision(PolicyDecision.Deny, $"there is no {Principal.Describe(user)}");

    /// <param name="service">A service principal, like <c>s3.amazonaws.com</c>.</param>
    /// <param name="sourceArn">The resource for which it acts.</param>
    public static Decision DecideForService(
        this TableTransaction tx, string service, string? sourceArn, string action, string resource,
        ResourcePolicy? policy = null)
    {
        var requester = new Requester(null, tx.Account.Number, RequestContext.Internal)
        {
            Service = service,
            SourceArn = sourceArn,
            Clock = () => tx.Now,
        };
        return Evaluate(tx, new PolicyRequest(requester, action, resource, null), policy);
    }

    public static bool Allows(
        this TableTransaction tx, string user, string action, string resource, RequestKeys? keys = null)
        => tx.Decide(user, action, resource, keys).IsAllowed;

    public static void Authorize(this TableTransaction tx, string action, string resource, RequestKeys? keys = null)
    {
        if (tx.Decide(tx.User, action, resource, keys) is { IsAllowed: false } decision)
            throw Denied(tx, action, resource, decision);
    }

    public static void Authorize(this TableTransaction tx, PolicyRequest request)
    {
        if (Evaluate(tx, request, null) is { IsAllowed: false } decision)
            throw Denied(tx, request.Action, request.Resource, decision);
    }

    /// <summary>For a secondary action of a call, which needs no Allow of its own.</summary>
    public static void RequireNotDenied(
        this TableTransaction tx, string action, string resource, RequestKeys? keys = null)
    {
        if (tx.Decide(tx.User, action, resource, keys) is { Result: PolicyDecision.Deny } decision)
            throw Denied(tx, action, resource, decision);
    }

    static Decision Evaluate(TableTransaction tx, PolicyRequest request, ResourcePolicy? policy)
    {
        var tags = new RequestKeys(key => ConditionKeys.IsTag(key)
            ? tx.FindTags?.Invoke(tx, request.Resource, key) ?? RequestKeys.Unknown : null);
        var keys = request.Keys?.Or(tags) ?? tags;
        return PolicyEngine.Decide(request with { Keys = keys.For(request.Action), Unfiltered = keys },
            policy ?? QueuePolicies.For(tx, request.Requester, request.Action, request.Resource));
    }

    static Refusal Denied(TableTransaction tx, string action, string resource, Decision decision)
        => new(Refusal.Denied, decision.Statement?.Principals is null ? Policy.Denial(tx.User, action, resource)
            : $"{decision.Source} denies {action} on {resource}");
}

namespace QuilActors.Protocols.Services.Access;

/// <summary>A request as statements see it.</summary>
sealed record PolicyRequest(Requester Requester, string Action, string Resource, RequestKeys? Keys)
{
    /// <summary>A second ARN of the same resource.</summary>
    public string? Alias { get; init; }

    /// <summary>The ARN of an event source mapping of the function. Unlike an <see cref="Alias"/>, it exempts from no
    /// Deny.</summary>
    public string? Mapping { get; init; }

    /// <summary>The keys including those that the operation's row does not list. A Deny that matches them applies too,
    /// since stored policies may rely on them.</summary>
    public RequestKeys? Unfiltered { get; init; }

    /// <summary>A further ARN by which a Deny, but no Allow, can name the resource.</summary>
    public string? ImpliedResource { get; init; }

    /// <summary>Values that the operation acts on although the request does not state them, such as defaults. A Deny
    /// that names one applies. Other conditions do not see them, so a policy can still demand a header.</summary>
    public RequestKeys? Implied { get; init; }

    /// <returns>Empty if the request has no such value. It can also be <see cref="RequestKeys.Unknown"/>.</returns>
    public string[] ValuesOf(string key) => Keys?.Find(key) ?? Requester.ValuesOf(key);

    /// <summary>The <see cref="Implied"/> values, and those of an execution role.</summary>
    public string[] ImpliedValuesOf(string key)
        => (ConditionKeys.IsOfPrincipal(key) ? Requester.RoleValuesOf(key) : Implied?.Find(key)) ?? [];
}

/// <summary>A ruling and its cause.</summary>
/// <param name="Source">The policy that has the statement. Without a statement, the rule that decided.</param>
readonly record struct Decision(PolicyDecision Result, string? Source = null, Statement? Statement = null)
{
    public bool IsAllowed => Result == PolicyDecision.Allow;

    public string Reason => Statement is null ? Source ?? "no statement allows it"
        : $"{Statement.Name} of {Source} {(IsAllowed ? "allows" : "denies")} it";

    /// <summary>A Deny wins over an Allow. Of equal rulings, this one is kept.</summary>
    public Decision Combine(Decision other) => other.Result > Result ? other : this;
}

/// <summary>Evaluates policies for every service, by the rules that AWS has within one account.</summary>
static class PolicyEngine
{
    public static Decision ForRoot => new(PolicyDecision.Allow, "the root key needs no Allow");

    public static Decision Decide(PolicyRequest request, ResourcePolicy? policy)
        => Combine(JudgeOwn(request), request, policy);

    /// <summary>The decision of the principal's own policies.</summary>
    public static Decision JudgeOwn(PolicyRequest request)
    {
        if (request.Requester.Principal is not { } principal)
            return default;
        var decision = principal.IsRoot ? ForRoot : default;
        for (var i = 0; i < principal.Policies.Count; i++)
            decision = decision.Combine(Judge(principal.Policies[i].Statements, principal.Held[i].Source, request));
        return request.Requester.AsExecutionRole is { } role
            && JudgeOwn(request with { Requester = role }) is { Result: PolicyDecision.Deny } denied
            ? denied : decision;
    }

    /// <summary>Adds the policy of the resource to the decision of the principal's own policies.</summary>
    public static Decision Combine(Decision own, PolicyRequest request, ResourcePolicy? policy)
    {
        if (policy is null)
            return own;
        if (own.IsAllowed && policy.Scope.MustAllowAccount && !policy.AllowsAccount(request))
            own = new(
                PolicyDecision.Silent, $"{policy.Scope.Name} allows it neither to this principal nor to the account");
        return own.Combine(policy.Judge(request));
    }

    /// <summary>The first Deny that applies, or else the first Allow.</summary>
    public static Decision Judge(IEnumerable<Statement> statements, string source, PolicyRequest request)
    {
        Decision decision = default;
        foreach (var statement in statements)
        {
            if (statement.Result > decision.Result && statement.Applies(request))
                decision = new(statement.Result, source, statement);
        }
        return decision;
    }
}

namespace QuilActors.Protocols.Services.Access;

/// <summary>Evaluates statements for a whole set of resources, written as an ARN with stars, before a user passes a
/// right on. In case of doubt, an Allow does not apply and a Deny does.</summary>
static class Delegation
{
    /// <summary>Nothing is known about the later requests, except that they never travel unencrypted and use no
    /// temporary credentials.</summary>
    public static RequestKeys Keys { get; }
        = RequestKeys.Any.With("aws:SecureTransport", "true").With(ConditionKeys.TokenIssueTime, null);

    /// <param name="policy">The policy of the resource. Only its Deny statements count.</param>
    public static bool AllowsAll(Requester user, string action, string resources, ResourcePolicy? policy = null)
    {
        var request = new PolicyRequest(user, action, resources, Keys);
        return OwnStatements(user).Any(one => one.Allows && Covers(one, request))
            && !MayDeny(OwnStatements(user).Concat(policy?.StatementsFor(user) ?? []), user, action, resources);
    }

    public static IEnumerable<Statement> OwnStatements(Requester user)
        => user.Policies.SelectMany(policy => policy.Statements);

    public static bool MayDeny(IEnumerable<Statement> statements, Requester user, string action, string resources)
        => statements.Any(one => !one.Allows && Covers(one, new PolicyRequest(user, action, resources, Keys)));

    /// <summary>Whether an Allow covers all of the resources, or a Deny may cover any.</summary>
    static bool Covers(Statement statement, PolicyRequest request)
    {
        var mustInclude = statement.Allows != statement.IsNotResource;
        return statement.CoversAction(request.Action) && statement.MeetsConditions(request)
            && statement.Resources.Any(IsListed) != statement.IsNotResource;

        bool IsListed(PolicyText resource) => resource.TryResolve(request, out var pattern) switch
        {
            null => !mustInclude,
            false => false,
            true => mustInclude ? !pattern.HasLiteralWildcard && Includes(pattern.Text, request.Resource)
                : MayOverlap(pattern.Text, request.Resource),
        };
    }

    /// <summary>Only a star includes a star. A question mark would match it as a single character.</summary>
    static bool Includes(string pattern, string resources) => Statement.Matches(pattern, resources)
        && !(pattern.Contains('?', StringComparison.Ordinal) && resources.Contains('*', StringComparison.Ordinal));

    /// <summary>Two patterns with stars are disjoint if they differ before the first star.</summary>
    static bool MayOverlap(string pattern, string resources)
    {
        if (!resources.Contains('*', StringComparison.Ordinal))
            return Statement.Matches(pattern, resources);
        for (var i = 0; resources[i] != '*'; i++)
        {
            if (i == pattern.Length || (pattern[i] != '?' && pattern[i] != resources[i]))
                return i < pattern.Length && pattern[i] == '*';
        }
        return true;
    }
}

using QuilActors.Protocols.Os.Access;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Evaluates statements for a whole set of resources, written as an ARN with stars, before a user passes a
/// right on. In case of doubt, an Allow does not apply and a Deny does.</summary>
static class Delegation
{
    /// <param name="statements">Those of a user's policies.</param>
    public static bool AllowsAll(IReadOnlyList<Statement> statements, string action, string resources)
        => statements.Any(one => one.Allows && one.CoversAction(action)
                && one.Resources.Any(pattern => Includes(pattern, resources)))
            && !statements.Any(one => !one.Allows && one.MayCoverAny(action, resources, null));

    /// <param name="user">The value of <see cref="Statement.UserVariable"/>.</param>
    public static bool MayCoverAny(this Statement statement, string action, string resources, string? user)
    {
        var patterns = statement.Resources.Select(pattern => Statement.For(user, pattern)).OfType<string>();
        return statement.CoversAction(action) && (statement.IsNotResource
            ? !patterns.Any(pattern => Includes(pattern, resources))
            : patterns.Any(pattern => MayOverlap(pattern, resources)));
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

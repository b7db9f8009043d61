namespace QuilActors.Protocols.Os.Access;

/// <summary>A policy decision; Silent means that no statement applies. When combined, the highest value wins.</summary>
public enum Ruling
{
    Silent,
    Allow,
    Deny,
}

/// <summary>The effect, actions and resources of a statement in any kind of policy.</summary>
/// <param name="Actions">In upper case.</param>
sealed record Statement(bool Allows, IReadOnlyList<string> Actions, IReadOnlyList<string> Resources)
{
    /// <summary>The policy variable for the caller's user name.</summary>
    public const string UserVariable = "${aws:username}";

    /// <summary>It applies to all actions except those listed.</summary>
    public bool IsNotAction { get; init; }

    public bool IsNotResource { get; init; }

    public Ruling Ruling => Allows ? Ruling.Allow : Ruling.Deny;

    /// <param name="user">The value of <see cref="UserVariable"/>; null if the caller is not a user.</param>
    public bool Covers(string action, string resource, string? user = null)
    {
        // User names ignore case, so another spelling must not escape a Deny.
        var ignoresCase = !Allows && action.StartsWith("iam:", StringComparison.OrdinalIgnoreCase);
        return CoversAction(action)
            && Resources.Any(pattern => For(user, pattern) is { } own && (ignoresCase
                ? Matches(own.ToUpperInvariant(), resource.ToUpperInvariant())
                : Matches(own, resource))) != IsNotResource;
    }

    public bool CoversAction(string action)
    {
        var upper = action.ToUpperInvariant();
        return Actions.Any(pattern => Matches(pattern, upper)) != IsNotAction;
    }

    /// <summary>The text with the user's name in it; null where it needs one and there is none.</summary>
    public static string? For(string? user, string text) => !text.Contains(UserVariable, StringComparison.Ordinal)
        ? text : user is null ? null : text.Replace(UserVariable, user, StringComparison.Ordinal);

    public static bool HasOtherVariable(string text) => For("", text)!.Contains("${", StringComparison.Ordinal);

    /// <summary>Glob matching with * and ?; it backtracks only to the last star.</summary>
    public static bool Matches(string pattern, string text)
    {
        var (p, t, star, resume) = (0, 0, -1, 0);
        while (t < text.Length)
        {
            if (p < pattern.Length && pattern[p] == '*')
                (star, resume) = (p++, t);
            else if (p < pattern.Length && (pattern[p] == '?' || pattern[p] == text[t]))
                (p, t) = (p + 1, t + 1);
            else if (star >= 0)
                (p, t) = (star + 1, ++resume);
            else
                return false;
        }
        return !pattern.AsSpan(p).ContainsAnyExcept('*');
    }
}

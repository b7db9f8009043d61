namespace QuilActors.Protocols.Os.Access;

/// <summary>What policies say of a request. Of several the highest counts.</summary>
public enum Ruling
{
    Silent,
    Allow,
    Deny,
}

/// <summary>What a statement of any policy has: which actions on which resources it allows or denies.</summary>
/// <param name="Actions">In upper case.</param>
sealed record Statement(bool Allows, IReadOnlyList<string> Actions, IReadOnlyList<string> Resources)
{
    /// <summary>Stands for the name of who asks.</summary>
    public const string UserVariable = "${aws:username}";

    /// <summary>It is about all actions but those named.</summary>
    public bool IsNotAction { get; init; }

    public bool IsNotResource { get; init; }

    public Ruling Ruling => Allows ? Ruling.Allow : Ruling.Deny;

    /// <param name="user">For <see cref="UserVariable"/>; null for who is none.</param>
    public bool Covers(string action, string resource, string? user = null)
    {
        var upper = action.ToUpperInvariant();
        // User names ignore case, so another spelling must not escape a Deny.
        var ignoresCase = !Allows && upper.StartsWith("IAM:", StringComparison.Ordinal);
        return Actions.Any(pattern => Matches(pattern, upper)) != IsNotAction
            && Resources.Any(pattern => For(user, pattern) is { } own && (ignoresCase
                ? Matches(own.ToUpperInvariant(), resource.ToUpperInvariant())
                : Matches(own, resource))) != IsNotResource;
    }

    /// <summary>The text with the user's name in it; null where it needs one and there is none.</summary>
    public static string? For(string? user, string text) => !text.Contains(UserVariable, StringComparison.Ordinal)
        ? text : user is null ? null : text.Replace(UserVariable, user, StringComparison.Ordinal);

    public static bool HasOtherVariable(string text) => For("", text)!.Contains("${", StringComparison.Ordinal);

    /// <summary>With * and ?; only the last star is ever gone back to.</summary>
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

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The names of pools. A pool exists for as long as a host, an invitation or an app names it.</summary>
static class PoolNames
{
    /// <summary>What users call the members as a place for apps. Rows have null for it.</summary>
    public const string Members = "members";

    const int CharsMax = 32;

    /// <summary>Ignores case and surrounding spaces.</summary>
    /// <returns>Null for <see cref="Members"/>.</returns>
    /// <exception cref="Refusal">The name is malformed.</exception>
    public static string? Parse(string text)
    {
        var name = text.Trim().ToLowerInvariant();
        if (name is not [>= 'a' and <= 'z', ..] || name.Length > CharsMax
            || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        {
            throw new Refusal(Refusal.Invalid, $"the name of a pool begins with a letter, and has up to {CharsMax} "
                + "letters, digits and hyphens; choose a name such as web");
        }
        return name == Members ? null : name;
    }
}

namespace QuilActors.Protocols.Services.Access;

/// <summary>The shape of the ARNs of one kind of resource.</summary>
/// <param name="Path">The ARN's last field. A word in capitals stands for a name; a star stands for itself.</param>
sealed record ResourceForm(string Service, string Path)
{
    /// <summary>For an operation that has no resource.</summary>
    public static ResourceForm None { get; } = new("", "*");

    /// <summary>Replaces the account's number.</summary>
    public string? Owner { get; init; }

    public string In(string account) => Service switch
    {
        "" => Path,
        "s3" or "graph" => $"arn:aws:{Service}:::{Path}",
        _ => $"arn:aws:{Service}:{(Service == "iam" ? "" : Account.Region)}:{Owner ?? account}:{Path}",
    };

    /// <summary>Whether a pattern with * and ? matches some ARN of this form. It runs the pattern on the form's
    /// nondeterministic automaton, whose state is the number of parts begun.</summary>
    public bool CanMatch(string pattern, string account)
    {
        var parts = PartsOf(In(account));
        var states = new bool[parts.Count + 1];
        var (colons, previous) = (0, ' ');
        states[0] = true;
        foreach (var c in Service == "iam" ? pattern.ToLowerInvariant() : pattern)
        {
            // In arn:aws:iot:*:topic/a, the star is meant for fields of the ARN, not for the start of a name.
            var endsField = c == ':' && ++colons <= 5 && previous == '*';
            if (c == '*')
                states.AsSpan(Array.IndexOf(states, true)).Fill(true);
            else if (!Advance(states, parts, c, endsField))
                return false;
            previous = c;
        }
        return states[^1];
    }

    /// <returns>False if no state is left.</returns>
    static bool Advance(bool[] states, List<string> parts, char c, bool endsField)
    {
        for (var i = parts.Count; i > 0; i--)
        {
            states[i] = parts[i - 1] is [var literal] ? states[i - 1] && (c == '?' || c == literal)
                : (states[i - 1] || states[i]) && !endsField && (c == '?' || CanContain(parts[i - 1], c));
        }
        states[0] = false;
        return states.Contains(true);
    }

    static bool CanContain(string name, char c) => name switch
    {
        "BUCKET" => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '.',
        "ID" => char.IsAsciiHexDigitLower(c) || c == '-',
        "NAME" or "GROUP" or "QUALIFIER" => c is not (':' or '/'),
        "TOPIC" => c is not ('+' or '#'),
        _ => true,
    };

    /// <summary>Splits an ARN into single characters and words in capitals.</summary>
    static List<string> PartsOf(string arn)
    {
        List<string> parts = [];
        for (var at = 0; at < arn.Length; at += parts[^1].Length)
            parts.Add(arn.Substring(at, Math.Max(1, arn[at..].TakeWhile(char.IsAsciiLetterUpper).Count())));
        return parts;
    }
}

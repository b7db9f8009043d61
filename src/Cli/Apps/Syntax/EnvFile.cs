using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Reads .env and the files of <c>env_file</c>. No message repeats a line, which may hold a secret.</summary>
sealed partial class EnvFile(Interpolator interpolator, Diagnostics report)
{
    /// <summary>Whether it refuses the lines from which Compose would drop characters, or to which it would add some
    /// that the user may not have meant.</summary>
    public bool IsExact { get; init; }

    /// <summary>Adds a file's variables to <paramref name="values"/>.</summary>
    /// <param name="outer">In a reference, these take precedence over the file's own.</param>
    /// <param name="isRaw">Whether quotes, comments and references in values are plain text.</param>
    public void Read(
        string text, SourceLine file, Variables outer, Dictionary<string, string> values, bool isRaw = false)
    {
        var at = file with { Line = 1 };
        foreach (Match entry in (isRaw ? RawEntry() : Entry()).Matches(text))
        {
            var name = entry.Groups["name"].Value;
            if (entry.Groups["invalid"].Success)
                report.Refuse(at, "this line is not NAME=value, or its quote is not closed");
            else if (IsExact && Inexactness(entry, text) is { } cause)
                report.Refuse(at, $"{cause}; put the whole value in single quotes");
            else if (name != "" && (ValueOf(entry, Expand) ?? outer(name)) is { } value)
                values[name] = value;
            at = at with { Line = at.Line + entry.ValueSpan.Count('\n') };
        }

        string Expand(string value)
            => interpolator.Expand(value, at, name => outer(name) ?? values.GetValueOrDefault(name));
    }

    [GeneratedRegex("""
        \s+ | \#.*
        | (export[\ \t]+)? (?<name>(?>[\w.\[\]-]+)) (?>[^\S\n]*)
          ( $ | [=:] (?>[^\S\n]*)
            ( '(?<single>(?>([^'\\]|\\[\s\S])*))' | "(?<double>(?>([^"\\]|\\[\s\S])*))" | (?!["'])(?<plain>.*) ) )
        | (?<invalid>.+)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\s+|#.*|(?<name>[^\s=]+)($|=(?<raw>.*))|(?<invalid>.+)", RegexOptions.Multiline)]
    private static partial Regex RawEntry();

    [GeneratedRegex("""\\([abfnrtv$"\\]|0[0-3][0-7]{2})""")]
    private static partial Regex Escape();

    /// <summary>Only a reference in braces is clearly meant as one. A backslash escapes only in double quotes.
    /// </summary>
    [GeneratedRegex(@"\$[$A-Za-z_]")]
    private static partial Regex BareDollar();

    [GeneratedRegex(@"\G(?>[^\S\n]*)[^#\n]")]
    private static partial Regex FurtherText();

    static string? Inexactness(Match entry, string text)
    {
        var (plain, quoted) = (entry.Groups["plain"], entry.Groups["double"]);
        var isQuoted = quoted.Success || entry.Groups["single"].Success;
        return isQuoted && FurtherText().IsMatch(text, entry.Index + entry.Length) ? "text follows the closing quote"
            : BareDollar().IsMatch(plain.Success ? plain.Value.Split(" #")[0] : Escape().Replace(quoted.Value, " "))
                ? "a $ would change the value, and a reference is written ${NAME}" : null;
    }

    /// <returns>Null for a name without a value.</returns>
    static string? ValueOf(Match entry, Func<string, string> expand)
    {
        if (entry.Groups["plain"] is { Success: true, Value: var plain })
            return expand(plain.Split(" #")[0].TrimEnd());
        if (entry.Groups["double"] is { Success: true, Value: var quoted })
            return expand(Escape().Replace(quoted, Unescape));
        if (entry.Groups["single"] is { Success: true, Value: var literal })
            return literal.Replace(@"\'", "'", StringComparison.Ordinal);
        return entry.Groups["raw"] is { Success: true, Value: var raw } ? raw : null;
    }

    static string Unescape(Match escape) => escape.Value switch
    {
        @"\$" => "$$",
        [_, '0', .. var octal] => $"{(char)Convert.ToByte(octal, 8)}",
        var other => Regex.Unescape(other),
    };
}

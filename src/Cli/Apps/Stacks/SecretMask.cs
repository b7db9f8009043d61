using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Keeps secrets out of a printed plan, which may end up in the log of a CI job. Names do not tell which
/// variables are secret, so it hides all their values.</summary>
sealed partial class SecretMask(bool showsSecrets, ComposeProject? project)
{
    public const string Hidden = "***";

    /// <summary>Shorter values, such as 1 or yes, occur in commands by chance.</summary>
    const int CharsMin = 4;

    /// <summary>The longest come first. Splitting a command can tear a value apart, so its words count too.</summary>
    readonly string[] _secrets =
    [
        .. (project?.Services ?? []).SelectMany(static service => service.Settings.Environment)
            .Where(static one => SecretName().IsMatch(one.Key))
            .Concat(project?.Inserted.AsEnumerable() ?? [])
            .SelectMany(static one => one.Value.Split([.. " \t\n\"'\\;&|<>"]).Append(one.Value))
            .Where(static value => value.Length >= CharsMin).Distinct().OrderByDescending(static value => value.Length),
    ];

    public string Value(string value) => showsSecrets || value == "" ? value : Hidden;

    /// <summary>Hides what was interpolated, and what looks like a password.</summary>
    public IReadOnlyList<string>? Command(IReadOnlyList<string>? words)
    {
        if (showsSecrets || words is not [_, ..])
            return words;
        var text = _secrets.Aggregate(
            string.Join('\0', words), static (all, secret) => all.Replace(secret, Hidden, StringComparison.Ordinal));
        return Password().Replace(text, $"${{before}}{Hidden}").Split('\0');
    }

    [GeneratedRegex("pass|secret|token|key", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    [GeneratedRegex("""
        (?<before> (pass|password|secret|token|key) [=\ \0] ["']? ) [^-\s\0"'] [^\s\0"']*
        | (?<before> ://\w*: ) [^\s\0@/]+ (?=@)
        """, RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Password();
}

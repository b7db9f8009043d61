using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Patterns in the syntax of .gitignore. The last one that matches a path decides.</summary>
sealed partial class IgnoreRules(IEnumerable<string> lines)
{
    public const string FileName = ".quilignore";

    /// <summary>What stays on the developer's machine, unless a later pattern says otherwise.</summary>
    public static readonly string[] Private = [".git", ".env*", ".quil/"];

    readonly List<Rule> _rules =
        [.. lines.Select(static line => line.Trim()).Where(static line => line is not ("" or ['#', ..])).Select(Parse)];

    [GeneratedRegex(@"(?<=^|/)\*\*(/|$)|\*+|\\.|\[[^\]/]+\]|.")]
    private static partial Regex Token();

    /// <summary>Does not look at the folders above the path.</summary>
    public bool Omits(string path, bool isFolder)
        => _rules.FindLast(rule => (isFolder || !rule.IsForFolders) && rule.Pattern.IsMatch(path)) is { Keeps: false };

    static Rule Parse(string line)
    {
        var glob = line.TrimStart('!').TrimEnd('/');
        var start = glob.Contains('/', StringComparison.Ordinal) ? "^" : "(^|/)";
        glob = glob is ['.', '/', .. var rest] ? rest : glob.TrimStart('/');
        try
        {
            return new(new($"{start}{Token().Replace(glob, Translate)}$"), line[0] == '!', line[^1] == '/');
        }
        catch (RegexParseException)
        {
            throw new CliException(ExitCode.Usage, "Settings", $"'{line}' in {FileName} is not a valid pattern",
                @"write a literal bracket as \[");
        }
    }

    static string Translate(Match token) => token.Value switch
    {
        "**/" => "(.*/)?",
        ['*', ..] => token.Groups[1].Success ? ".+" : "[^/]*",
        "?" => "[^/]",
        ['\\', var escaped] => Regex.Escape($"{escaped}"),
        ['[', '!' or '^', .. var set, ']'] => $"[^/{set}]",
        ['[', .., ']'] => token.Value,
        var literal => Regex.Escape(literal),
    };

    sealed record Rule(Regex Pattern, bool Keeps, bool IsForFolders);
}

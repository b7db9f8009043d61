using System.Text.RegularExpressions;

namespace QuilActors.Sandbox;

/// <summary>Patterns in the syntax of .gitignore. The last one that matches a path decides.</summary>
/// <exception cref="FormatException">Its message is a line that is no pattern.</exception>
sealed partial class PathPatterns(IEnumerable<string> lines)
{
    static readonly TimeSpan MatchMax = TimeSpan.FromSeconds(5);

    readonly List<Rule> _rules =
        [.. lines.Select(static line => line.Trim()).Where(static line => line is not ("" or ['#', ..])).Select(Parse)];

    [GeneratedRegex(@"(?<=^|/)\*\*(/|$)|\*+|\\.|\[[^\]/]+\]|.")]
    private static partial Regex Token();

    /// <summary>Does not look at the folders above the path.</summary>
    public bool Omits(string path, bool isFolder) => Decide(path, isFolder) == true;

    /// <returns>True if a pattern omits the path, false if one with <c>!</c> keeps it, and otherwise null.</returns>
    public bool? Decide(string path, bool isFolder)
        => !_rules.FindLast(rule => (isFolder || !rule.IsForFolders) && rule.Pattern.IsMatch(path))?.Keeps;

    /// <summary>Whether the path or a folder above it is omitted.</summary>
    public bool Covers(string path, bool isFolder) => Omits(path, isFolder)
        || (path.LastIndexOf('/') is > 0 and var slash && Covers(path[..slash], isFolder: true));

    static Rule Parse(string line)
    {
        var glob = line.TrimStart('!').TrimEnd('/');
        var start = glob.Contains('/', StringComparison.Ordinal) ? "^" : "(^|/)";
        glob = glob is ['.', '/', .. var rest] ? rest : glob.TrimStart('/');
        try
        {
            var pattern = new Regex($"{start}{Token().Replace(glob, Translate)}$", RegexOptions.None, MatchMax);
            return new(pattern, line[0] == '!', line[^1] == '/');
        }
        catch (RegexParseException)
        {
            throw new FormatException(line);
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

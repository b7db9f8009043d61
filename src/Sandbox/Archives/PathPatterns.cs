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
    {
        var name = path.AsSpan(path.LastIndexOf('/') + 1);
        for (var at = _rules.Count - 1; at >= 0; at--)
        {
            var rule = _rules[at];
            if ((isFolder || !rule.IsForFolders) && rule.Matches(rule.IsForNames ? name : path))
                return !rule.Keeps;
        }
        return null;
    }

    /// <summary>Whether the path or a folder above it is omitted.</summary>
    public bool Covers(string path, bool isFolder) => Omits(path, isFolder)
        || (path.LastIndexOf('/') is > 0 and var slash && Covers(path[..slash], isFolder: true));

    static Rule Parse(string line)
    {
        var glob = line.TrimStart('!').TrimEnd('/');
        var isForNames = !glob.Contains('/', StringComparison.Ordinal);
        glob = glob is ['.', '/', .. var rest] ? rest : glob.TrimStart('/');
        try
        {
            var pattern = new Regex($"^{Token().Replace(glob, Translate)}$", RegexOptions.None, MatchMax);
            var start = glob.IndexOfAny(['*', '?', '[', '\\']) is >= 0 and var special ? glob[..special] : glob;
            return new(pattern, start, line[0] == '!', line[^1] == '/', isForNames);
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

    /// <param name="Start">The pattern's literal beginning, which rules out most paths quickly.</param>
    sealed record Rule(Regex Pattern, string Start, bool Keeps, bool IsForFolders, bool IsForNames)
    {
        public bool Matches(ReadOnlySpan<char> text)
            => text.StartsWith(Start, StringComparison.Ordinal) && Pattern.IsMatch(text);
    }
}

using System.Text.RegularExpressions;

namespace QuilActors.Architecture.Tests;

/// <summary>Extracts code and heading anchors from the repository's Markdown pages.</summary>
static partial class Markdown
{
    public static IEnumerable<SourceFile> Pages
        => Repository.Files.Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal));

    /// <summary>The lines of fenced blocks and the inline code spans, with their line numbers.</summary>
    public static IEnumerable<(int Number, string Text)> Code(string page)
    {
        foreach (var (number, line, isFenced) in Lines(page))
        {
            if (isFenced)
            {
                yield return (number, line);
                continue;
            }
            foreach (Match match in CodeSpan.Matches(line))
                yield return (number, match.Value);
        }
    }

    /// <summary>The anchors that GitHub gives the headings. A repeated heading gets a numeric suffix.</summary>
    public static HashSet<string> Anchors(string page)
    {
        var anchors = new HashSet<string>();
        foreach (var (_, line, isFenced) in Lines(page))
        {
            if (isFenced || Heading.Match(line) is not { Success: true } heading)
                continue;
            var name = NotInAnchor.Replace(heading.Groups[1].Value.Trim().ToLowerInvariant(), "").Replace(' ', '-');
            var anchor = name;
            for (var repeat = 1; !anchors.Add(anchor); repeat++)
                anchor = $"{name}-{repeat}";
        }
        return anchors;
    }

    static IEnumerable<(int Number, string Line, bool IsFenced)> Lines(string page)
    {
        var (number, isFenced) = (0, false);
        foreach (var line in page.Split('\n'))
        {
            isFenced ^= line.TrimStart().StartsWith("```", StringComparison.Ordinal);
            yield return (++number, line, isFenced);
        }
    }

    [GeneratedRegex("`[^`]+`")]
    static partial Regex CodeSpan { get; }

    [GeneratedRegex("^#{1,6} +(.+)")]
    static partial Regex Heading { get; }

    /// <summary>Link targets and punctuation.</summary>
    [GeneratedRegex(@"\]\([^)]*\)|[^\w -]")]
    static partial Regex NotInAnchor { get; }
}

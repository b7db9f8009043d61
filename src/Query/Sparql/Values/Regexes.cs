using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>A per-query cache of regular expressions with XPath flags.</summary>
sealed partial class Regexes(TimeSpan matchTime)
{
    const int KeptMax = 64;
    const int PatternCharsMax = 8192;

    /// <summary>Counted repetitions of groups take memory even where they match nothing.</summary>
    const int RepeatsMax = 100_000;

    readonly Dictionary<(string Pattern, string Flags, bool IsWide), Regex?> _kept = [];

    public static GraphException Over(string limit)
        => GraphException.Over("regex", limit, "avoid nested repetition, like (a+)+, which is very slow");

    /// <summary>Returns null if the pattern or flags are invalid.</summary>
    /// <param name="text">What it will match. Only characters above U+FFFF need the slower form.</param>
    public Regex? Find(string pattern, string flags, string text)
    {
        var isWide = HasPairs(text) || HasPairs(pattern);
        if (_kept.TryGetValue((pattern, flags, isWide), out var kept))
            return kept;
        if (pattern.Length + flags.Length > PatternCharsMax)
            throw Over($"{PatternCharsMax} characters");
        if (_kept.Count == KeptMax)
            _kept.Clear();
        return _kept[(pattern, flags, isWide)]
            = flags.All("smixq".Contains) ? Make(pattern, flags.Contains, isWide) : null;
    }

    static bool HasPairs(string text) => text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF');

    // Unlike in XPath, in .NET a dot matches CR, $ matches before a final LF, and with x a # starts a comment.
    static string Translate(string pattern, Func<char, bool> has)
    {
        var (translated, classes) = (new StringBuilder(), 0);
        for (var at = 0; at < pattern.Length; at++)
        {
            var c = pattern[at];
            classes = c == '[' && (classes == 0 || pattern[at - 1] == '-') ? classes + 1
                : c == ']' && classes > 0 ? classes - 1
                : classes;
            translated.Append(c switch
            {
                '\\' when at + 1 < pattern.Length => pattern.Substring(at++, 2),
                _ when classes > 0 => $"{c}",
                '.' when !has('s') => @"[^\n\r]",
                '$' when !has('m') => @"\z",
                ' ' or '\t' or '\n' or '\r' when has('x') => "",
                _ => $"{c}",
            });
        }
        return translated.ToString();
    }

    Regex? Make(string pattern, Func<char, bool> has, bool isWide)
    {
        pattern = has('q') ? Regex.Escape(pattern) : Translate(pattern, has);
        if (Counted.Matches(pattern).Aggregate(1.0, static (all, count)
            => all * Math.Max(1, double.Parse(count.Groups[1].ValueSpan, CultureInfo.InvariantCulture))) > RepeatsMax)
            throw Over($"{RepeatsMax} repetitions");
        try
        {
            pattern = isWide ? CodePointPattern.Of(pattern) : pattern;
            return new Regex(pattern, RegexOptions.CultureInvariant | (has('s') ? RegexOptions.Singleline : 0)
                | (has('m') ? RegexOptions.Multiline : 0) | (has('i') ? RegexOptions.IgnoreCase : 0), matchTime);
        }
        catch (Exception fault) when (fault is RegexParseException or FormatException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"(?:[)>'\s]|\\[0-9]+)\{([0-9]+)")]
    static partial Regex Counted { get; }
}

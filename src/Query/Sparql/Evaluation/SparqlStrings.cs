using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>SPARQL string functions. Those that can lengthen a string enforce the length limit as it grows.</summary>
static class SparqlStrings
{
    public static Term EncodeForUri(Term text)
    {
        var encoded = Uri.EscapeDataString(text.Text);
        QueryBudget.RequireString(encoded.Length);
        return Term.Literal(encoded);
    }

    /// <summary>The invariant mapping lacks the sharp s, the dotless i and the long s.</summary>
    public static Term Upper(Term text) => WithText(text, text.Text.ToUpperInvariant()
        .Replace("\u00DF", "SS", StringComparison.Ordinal).Replace('\u0131', 'I').Replace('\u017F', 'S'));

    /// <summary>The invariant mapping lacks the dotted I.</summary>
    public static Term Lower(Term text)
        => WithText(text, text.Text.Replace("\u0130", "i\u0307", StringComparison.Ordinal).ToLowerInvariant());

    public static Term Before(Term text, string part)
        => text.Text.IndexOf(part, StringComparison.Ordinal) is >= 0 and var at
            ? WithText(text, text.Text[..at])
            : Term.Literal("");

    public static Term After(Term text, string part)
        => text.Text.IndexOf(part, StringComparison.Ordinal) is >= 0 and var at
            ? WithText(text, text.Text[(at + part.Length)..])
            : Term.Literal("");

    /// <summary>The basic filtering of RFC 4647.</summary>
    public static bool LanguageMatches(string tag, string range) => range == "*" ? tag.Length > 0
        : tag.StartsWith(range, StringComparison.OrdinalIgnoreCase)
            && (tag.Length == range.Length || tag[range.Length] == '-');

    public static Term Hash(string algorithm, string text) => Term.Literal(Convert.ToHexStringLower(
        CryptographicOperations.HashData(new HashAlgorithmName(algorithm), Encoding.UTF8.GetBytes(text))));

    /// <summary>Positions count characters, from 1.</summary>
    public static Term? Substring(Arguments given)
    {
        var length = given.Count == 3 ? Position(given[2]) : double.PositiveInfinity;
        if (given[0] is not { IsText: true } text || Position(given[1]) is not { } first || length is null)
            return null;
        var (part, position) = (new StringBuilder(), 0);
        foreach (var c in text.Text)
        {
            position += char.IsLowSurrogate(c) ? 0 : 1;
            if (position >= first && position < first + length)
                part.Append(c);
        }
        return Term.Tagged(part.ToString(), text.Language);
    }

    public static Term? Concat(Arguments given)
    {
        var (whole, language) = (new StringBuilder(), "");
        for (var i = 0; i < given.Count; i++)
        {
            if (given[i] is not { IsText: true } part)
                return null;
            Append(whole, part.Text);
            language = i == 0 || part.Language == language ? part.Language : "";
        }
        return Term.Tagged(whole.ToString(), language);
    }

    public static Term? Matches(Arguments given)
        => WithRegex(given, flagsAt: 2, static (regex, text) => Term.Of(regex.IsMatch(text.Text)));

    public static Term? Replace(Arguments given) => WithRegex(given, flagsAt: 3, (regex, text) =>
    {
        if (given.Plain(2) is not { } replacement || regex.IsMatch(""))
            return null;
        var isVerbatim = given.Count > 3 && given.Plain(3)?.Contains('q', StringComparison.Ordinal) == true;
        var (whole, done) = (new StringBuilder(), 0);
        for (var match = regex.Match(text.Text); match.Success; match = match.NextMatch())
        {
            given.Run.Budget.CheckTime();
            Append(whole, text.Text.AsSpan(done..match.Index));
            if (isVerbatim) Append(whole, replacement);
            else if (!TryExpand(replacement, match, whole)) return null;
            done = match.Index + match.Length;
        }
        Append(whole, text.Text.AsSpan(done));
        // An escape such as \uD83D, which .NET allows, can match half of a character.
        return Term.Tagged(Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(whole.ToString())), text.Language);
    });

    public static void Append(StringBuilder whole, ReadOnlySpan<char> part)
    {
        QueryBudget.RequireString(whole.Length + part.Length);
        whole.Append(part);
    }

    static Term WithText(Term original, string text)
    {
        QueryBudget.RequireString(text.Length);
        return Term.Tagged(text, original.Language);
    }

    static double? Position(Term? term) => Numeric.Of(term)?.Round().Near;

    static bool TryExpand(ReadOnlySpan<char> replacement, Match match, StringBuilder whole)
    {
        while (replacement.IndexOfAny('\\', '$') is >= 0 and var at)
        {
            Append(whole, replacement[..at]);
            var end = at + 2;
            if (replacement[at..] is ['\\', '\\' or '$', ..])
            {
                whole.Append(replacement[at + 1]);
            }
            else if (replacement[at..] is ['$', >= '0' and <= '9', ..])
            {
                var group = replacement[at + 1] - '0';
                for (; replacement[end..] is [>= '0' and <= '9' and var digit, ..]
                    && 10 * group + digit - '0' < match.Groups.Count; end++)
                    group = 10 * group + digit - '0';
                Append(whole, match.Groups[group].ValueSpan);
            }
            else
            {
                return false;
            }
            replacement = replacement[end..];
        }
        Append(whole, replacement);
        return true;
    }

    static Term? WithRegex(Arguments given, int flagsAt, Func<Regex, Term, Term?> use)
    {
        try
        {
            return given[0] is { IsText: true } text && given.Plain(1) is { } pattern
                && (given.Count > flagsAt ? given.Plain(flagsAt) : "") is { } flags
                && given.Run.Regexes.Find(pattern, flags, text.Text) is { } regex ? use(regex, text) : null;
        }
        catch (RegexMatchTimeoutException slow)
        {
            throw Regexes.Over($"{slow.MatchTimeout.TotalMilliseconds} ms for one match");
        }
    }
}

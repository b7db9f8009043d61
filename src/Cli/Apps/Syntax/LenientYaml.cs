using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Docker Compose accepts three things in quoted values and brackets that YAML 1.2 forbids: continuation lines
/// without indentation, a bare dash as an item, and a comment without a space. This rewrites them, and keeps each
/// value and line number.</summary>
static partial class LenientYaml
{
    const int TimeoutMilliseconds = 10_000;

    const RegexOptions Options
        = RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    const string Quoted = """ (?> "([^"\\]|\\[\s\S])*" | ('[^']*')+ ) """;

    public static string ToStrict(string text)
    {
        try
        {
            return Value().Replace(text, Rewrite);
        }
        catch (RegexMatchTimeoutException)
        {
            return text;
        }
    }

    /// <summary>It matches a block scalar only to skip that.</summary>
    [GeneratedRegex($$"""
        ^(?<start> (?<indent>\ {0,40}) (-\ )? ([\w.-]+:\ +)? ([&!]\S+\ +)* )
        ( [|>].* (\n(\k<indent>\ .*|\ *$))*
        | (?<value> {{Quoted}}
          | [\[{] (?> {{Quoted}} | (?<=\s)\#.* | (?<open>[\[{]) | (?<-open>[\]}]) | [^\[\]{}] )* (?(open)(?!)) [\]}] ) )
        """, Options, TimeoutMilliseconds)]
    private static partial Regex Value();

    [GeneratedRegex($@"{Quoted} | -(?=\s*[,\]])(?<=[\[,]\s*-)", Options, TimeoutMilliseconds)]
    private static partial Regex QuotedOrDash();

    static string Rewrite(Match match)
    {
        if (match.Groups["value"] is not { Success: true, Value: var value })
            return match.Value;
        value = QuotedOrDash().Replace(value, static part => part.Value == "-" ? "'-'" : part.Value)
            .Replace("\n", $"\n{match.Groups["indent"]}    ", StringComparison.Ordinal);
        return $"{match.Groups["start"]}{value} ";
    }
}

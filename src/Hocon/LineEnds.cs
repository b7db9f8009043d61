using System.Text.RegularExpressions;

namespace QuilActors.Hocon;

/// <summary>Normalises line endings, so that LF, CRLF and a lone CR all end a line.</summary>
static partial class LineEnds
{
    /// <summary>Replaces each lone CR with LF; offsets do not change.</summary>
    public static string Of(string text) => Alone().Replace(text, "\n");

    [GeneratedRegex("\r(?!\n)")]
    private static partial Regex Alone();
}

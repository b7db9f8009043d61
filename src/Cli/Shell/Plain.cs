using System.Buffers;
using System.Text;

namespace QuilActors.Cli.Shell;

/// <summary>Escapes untrusted text for a terminal. Names, log lines and errors come from users and peers, and could
/// otherwise move the cursor, set colours or reverse the text direction. The escapes are those of JSON, so JSON output
/// keeps its meaning.</summary>
static class Plain
{
    static readonly SearchValues<char> Controls = SearchValues.Create([.. All(
        // C0 controls (including ESC), DEL and C1 controls (U+009B is equivalent to "ESC [").
        ('\0', '\x1f'), ('\x7f', '\x9f'),
        // Bidirectional controls, line separators and zero-width characters.
        ('\u061c', '\u061c'), ('\u200b', '\u200b'), ('\u200e', '\u200f'), ('\u2028', '\u202e'), ('\u2060', '\u206f'),
        ('\ufeff', '\ufeff'))]);

    static readonly SearchValues<char> ControlsExceptLayout = SearchValues.Create([.. Enumerable.Range(0, char.MaxValue)
        .Select(code => (char)code).Where(c => c is not ('\n' or '\t') && Controls.Contains(c))]);

    /// <summary>One line: line breaks and tabs are escaped too.</summary>
    public static string Line(string text) => Escape(text, Controls);

    /// <summary>Keeps line feeds and tabs.</summary>
    public static string Lines(string text) => Escape(text, ControlsExceptLayout);

    static string Escape(string text, SearchValues<char> steering)
    {
        if (!text.AsSpan().ContainsAny(steering))
            return text;
        var escaped = new StringBuilder(text.Length + 16);
        foreach (var c in text)
        {
            if (!steering.Contains(c))
                escaped.Append(c);
            else if (c is '\n' or '\r' or '\t')
                escaped.Append(c switch { '\n' => "\\n", '\r' => "\\r", _ => "\\t" });
            else
                escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }
        return escaped.ToString();
    }

    static IEnumerable<char> All(params (char First, char Last)[] ranges)
        => ranges.SelectMany(range => Enumerable.Range(range.First, range.Last - range.First + 1))
            .Select(code => (char)code);
}

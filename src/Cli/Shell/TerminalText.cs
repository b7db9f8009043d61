using System.Text;
using Spectre.Console.Rendering;

namespace QuilActors.Cli.Shell;

/// <summary>Measures and wraps text in terminal columns. Control characters must already be escaped.</summary>
static class TerminalText
{
    const int EmojiSelector = 0xfe0f;

    /// <summary>East Asian characters take two columns and combining marks none. Terminals disagree about emoji
    /// sequences, so these get their largest width.</summary>
    public static int Width(ReadOnlySpan<char> text)
    {
        var width = 0;
        foreach (var rune in text.EnumerateRunes())
            width += Width(rune);
        return width;
    }

    public static string Pad(string text, int width, bool alignRight = false)
    {
        var padding = new string(' ', Math.Max(0, width - Width(text)));
        return alignRight ? padding + text : text + padding;
    }

    /// <summary>Wraps at spaces and returns at least one line.</summary>
    /// <param name="splitWords">Whether a word that is too long for a line is split, after a slash if possible.
    /// Otherwise it stays whole, so that it can be copied.</param>
    public static List<string> Wrap(ReadOnlySpan<char> text, int width, bool splitWords = false)
    {
        var lines = new List<string>();
        do
        {
            var end = LineEnd(text, width, splitWords);
            lines.Add(text[..end].TrimEnd(' ').ToString());
            text = text[end..].TrimStart(' ');
        }
        while (!text.IsEmpty);
        return lines;
    }

    /// <summary>A label followed by text with a hanging indent. A long word gets less indentation instead of being
    /// split.</summary>
    public static IEnumerable<string> Labelled(string label, string text, int width)
    {
        var indent = Width(label);
        var lines = Wrap(text, width - indent);
        var startsBeside = indent + Width(lines[0]) <= width || Width(lines[0]) > width;
        yield return (startsBeside ? label + lines[0] : label).TrimEnd();
        foreach (var line in lines.Skip(startsBeside ? 1 : 0))
            yield return new string(' ', Math.Clamp(width - Width(line), 0, indent)) + line;
    }

    static int Width(Rune rune) => rune.Value switch
    {
        < 0x80 or EmojiSelector => 1,
        >= char.MaxValue => 2,
        _ => Math.Max(0, new Segment(rune.ToString()).CellCount()),
    };

    static int LineEnd(ReadOnlySpan<char> text, int width, bool splitWords)
    {
        var end = FittingLength(text, width);
        if (end == text.Length)
            return end;
        if (text[..(end + 1)].LastIndexOf(' ') is > 0 and var space)
            return space;
        if (splitWords)
            return text[..end].LastIndexOf('/') is > 0 and var slash ? slash + 1 : end;
        return text[end..].IndexOf(' ') is >= 0 and var rest ? end + rest : text.Length;
    }

    /// <summary>Includes at least one grapheme cluster, so that wrapping ends at any width.</summary>
    static int FittingLength(ReadOnlySpan<char> text, int width)
    {
        var end = 0;
        while (end < text.Length)
        {
            var length = StringInfo.GetNextTextElementLength(text[end..]);
            width -= Width(text.Slice(end, length));
            if (width < 0 && end > 0)
                break;
            end += length;
        }
        return end;
    }
}

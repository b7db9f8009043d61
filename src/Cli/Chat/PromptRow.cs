namespace QuilActors.Cli.Chat;

/// <summary>Renders the line being edited into one terminal row, scrolling sideways to keep the cursor visible. A
/// single row can always be erased to print an incoming message.</summary>
sealed class PromptRow
{
    public const string Erase = "\r\e[K";

    /// <summary>Two columns for the prompt, one for the trailing ellipsis, and the last, which could wrap.</summary>
    const int Reserved = 4;

    int _firstVisible;

    /// <summary>The output that redraws the row. It places the cursor by printing the text before it again, which is
    /// correct however wide the terminal draws each character.</summary>
    public string Render(string text, int cursor, int width)
    {
        int[] starts = [.. StringInfo.ParseCombiningCharacters(text), text.Length];
        var (count, at) = (starts.Length - 1, Array.FindIndex(starts, start => start >= cursor));
        string Slice(int from, int to) => Plain.Line(text[starts[from]..starts[to]]);
        bool Fits(int from, int to) => TerminalText.Width(Slice(from, to)) <= width - Reserved;

        var (first, end) = (at, Math.Min(at + 1, count));
        // Keep the scroll position if possible, then fill the row to the right, then to the left.
        while (first > _firstVisible && Fits(first - 1, end))
            first--;
        while (end < count && Fits(first, end + 1))
            end++;
        while (first > 0 && Fits(first - 1, end))
            first--;
        _firstVisible = first;
        var before = (first > 0 ? ">…" : "> ") + Slice(first, at);
        return at == count ? Erase + before : $"{Erase}{before}{Slice(at, end)}{(end < count ? "…" : "")}\r{before}";
    }
}

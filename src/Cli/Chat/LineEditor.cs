namespace QuilActors.Cli.Chat;

/// <summary>A line editor without I/O: text, cursor and history. It moves and deletes by grapheme cluster, so an emoji
/// or a letter with its accents is one character. The history is never stored, because messages are private.</summary>
sealed class LineEditor
{
    public const int HistoryMax = 200;

    readonly List<string> _history = [];
    int _historyIndex;
    string _draft = "", _clipboard = "";

    public string Text { get; private set; } = "";

    /// <summary>An index into <see cref="Text"/>.</summary>
    public int Cursor { get; private set; }

    int Previous => StringInfo.ParseCombiningCharacters(Text).LastOrDefault(start => start < Cursor);

    int Next => Cursor + StringInfo.GetNextTextElementLength(Text, Cursor);

    int WordStart => Text.AsSpan(0, Cursor).TrimEnd(' ').LastIndexOf(' ') + 1;

    int WordEnd => Text.IndexOf(' ', Text.Length - Text.AsSpan(Cursor).TrimStart(' ').Length) is >= 0 and var space
        ? space
        : Text.Length;

    /// <returns>The finished line if the key submits it, otherwise null.</returns>
    public string? Press(ConsoleKeyInfo key)
    {
        switch (EditKeys.ActionOf(key))
        {
            case EditAction.Submit: return Submit();
            case EditAction.Insert: Replace(Cursor, Cursor, key.KeyChar == '\t' ? " " : $"{key.KeyChar}"); break;
            case EditAction.Left: Cursor = Previous; break;
            case EditAction.Right: Cursor = Next; break;
            case EditAction.WordLeft: Cursor = WordStart; break;
            case EditAction.WordRight: Cursor = WordEnd; break;
            case EditAction.Home: Cursor = 0; break;
            case EditAction.End: Cursor = Text.Length; break;
            case EditAction.Backspace: Replace(Previous, Cursor, ""); break;
            case EditAction.Delete or EditAction.DeleteOrQuit: Replace(Cursor, Next, ""); break;
            case EditAction.CutWordLeft: Cut(WordStart, Cursor); break;
            case EditAction.CutWordRight: Cut(Cursor, WordEnd); break;
            case EditAction.CutToStart: Cut(0, Cursor); break;
            case EditAction.CutToEnd: Cut(Cursor, Text.Length); break;
            case EditAction.Paste: Replace(Cursor, Cursor, _clipboard); break;
            case EditAction.Older: Recall(_historyIndex - 1); break;
            case EditAction.Newer: Recall(_historyIndex + 1); break;
        }
        return null;
    }

    void Replace(int start, int end, string text)
        => (Text, Cursor) = (string.Concat(Text.AsSpan(0, start), text, Text.AsSpan(end)), start + text.Length);

    void Cut(int start, int end)
    {
        if (start < end)
            _clipboard = Text[start..end];
        Replace(start, end, "");
    }

    /// <summary>The position after the newest entry holds the unsent draft.</summary>
    void Recall(int index)
    {
        if (index < 0 || index > _history.Count)
            return;
        if (_historyIndex == _history.Count)
            _draft = Text;
        _historyIndex = index;
        Replace(0, Text.Length, index == _history.Count ? _draft : _history[index]);
    }

    string Submit()
    {
        var line = Text;
        if (!string.IsNullOrWhiteSpace(line) && line != _history.LastOrDefault())
            _history.Add(line);
        if (_history.Count > HistoryMax)
            _history.RemoveAt(0);
        (Text, Cursor, _historyIndex) = ("", 0, _history.Count);
        return line;
    }
}

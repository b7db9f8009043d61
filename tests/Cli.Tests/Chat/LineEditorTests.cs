using QuilActors.Cli.Chat;

namespace QuilActors.Cli.Tests.Chat;

public sealed class LineEditorTests
{
    readonly LineEditor _editor = new();

    string State => _editor.Text.Insert(_editor.Cursor, "|");

    [Theory]
    [InlineData("wrld{LeftArrow}{LeftArrow}{LeftArrow}o", "wo|rld")]
    [InlineData("b{Home}a{End}c{Control+A}{Control+F}-{Control+E}{Control+B}", "a-b|c")]
    [InlineData("abc{Home}{Delete}{RightArrow}{Control+D}", "b|")]
    [InlineData("{LeftArrow}{RightArrow}{Backspace}{Delete}{Control+W}{Alt+D}{UpArrow}{DownArrow}", "|")]
    [InlineData("one two  three{Control+LeftArrow}{Alt+B}", "one |two  three")]
    [InlineData("one  two three{Home}{Control+RightArrow}{Alt+F}", "one  two| three")]
    [InlineData("one two three {Control+W}{Alt+Backspace}", "one |")]
    [InlineData("one two{Home}{Alt+D}", "| two")]
    [InlineData("one two{Alt+B}{Control+U}{End}{Control+Y}", "twoone |")]
    [InlineData("one two{Alt+B}{Control+K}{Control+K}{Home}{Control+Y}", "two|one ")]
    [InlineData("a\tb\e{F5}", "a b|")]
    [InlineData("ae\u0301{Backspace}", "a|")]
    [InlineData("日本😀{LeftArrow}{LeftArrow}{Delete}", "日|😀")]
    [InlineData("👨\u200d👩\u200d👧🇩🇪{Home}{Delete}{RightArrow}", "🇩🇪|")]
    [InlineData("a{Enter}b{Enter}b{Enter} {Enter}{UpArrow}{Control+P}", "a|")]
    [InlineData("a{Enter}draft{UpArrow}{UpArrow}{DownArrow}{Control+N}", "draft|")]
    [InlineData("a{Enter}{UpArrow}b{Enter}{UpArrow}{UpArrow}", "a|")]
    public void Keys_edit_the_line(string keys, string expected)
    {
        Press(keys);
        Assert.Equal(expected, State);
    }

    [Fact]
    public void Enter_submits_the_whole_line_wherever_the_cursor_is()
    {
        Assert.Equal(["hello"], Press("hello{Home}{Enter}"));
        Assert.Equal("|", State);
    }

    [Fact]
    public void The_history_drops_its_oldest_line()
    {
        for (var line = 0; line <= LineEditor.HistoryMax; line++)
            Press(line + "{Enter}");
        Press(string.Concat(Enumerable.Repeat("{UpArrow}", LineEditor.HistoryMax + 1)));
        Assert.Equal("1|", State);
    }

    [Theory]
    [InlineData("", 0, "> ")]
    [InlineData("world", 2, "> world\r> wo")]
    [InlineData("0123456789", 0, "> 012345…\r> ")]
    [InlineData("一二三四五", 5, ">…三四五")]
    [InlineData("abcde\u0301f", 7, "> abcde\u0301f")]
    public void The_row_shows_the_text_around_the_cursor(string text, int cursor, string expected)
        => Assert.Equal(PromptRow.Erase + expected, new PromptRow().Render(text, cursor, 10));

    [Fact]
    public void The_row_scrolls_only_when_the_cursor_leaves_it()
    {
        var row = new PromptRow();
        string At(int cursor) => row.Render("0123456789", cursor, 10)[PromptRow.Erase.Length..];
        Assert.Equal(">…456789", At(10));
        Assert.Equal(">…456789\r>…4", At(5));
        Assert.Equal(">…345678…\r>…", At(3));
    }

    [Fact]
    public void The_help_fits_80_columns()
        => Assert.All(ChatRoom.Help.Split('\n'), line => Assert.InRange(line.Length, 1, 79));

    /// <summary>Types text in which braces name keys, and returns the submitted lines.</summary>
    List<string> Press(string keys) => [.. keys.Split('{', '}')
        .SelectMany((part, at) => at % 2 == 0 ? part.Select(Character) : [Named(part.Split('+'))])
        .Select(_editor.Press).OfType<string>()];

    static ConsoleKeyInfo Character(char typed) => new(typed, ConsoleKey.None, false, false, false);

    static ConsoleKeyInfo Named(string[] parts)
        => new('\0', Enum.Parse<ConsoleKey>(parts[^1]), false, alt: parts[0] == "Alt", control: parts[0] == "Control");
}

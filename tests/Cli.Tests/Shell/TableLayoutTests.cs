using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Shell;

public sealed class TableLayoutTests
{
    static readonly string Id = new('f', 64);

    static string[] Layout(int width, params string[][] rows) => [.. TableLayout.Lines(rows,
        [.. rows[0].Select((_, at) => new Column<string[]>($"{(char)('A' + at)}", row => row[at]))], width)];

    [Fact]
    public void Columns_are_aligned_by_display_width()
        => Assert.Equal(["A    B", "日本 1", "e\u0301    2"], Layout(80, ["日本", "1"], ["e\u0301", "2"]));

    [Theory]
    [InlineData("the disk has too little free space", "the disk has too", "little free space")]
    [InlineData("photos/2026/january/beach.jpg", "photos/2026/january/", "beach.jpg")]
    [InlineData("一二三四五六七八九十百", "一二三四五六七八九十", "百")]
    public void Text_wraps_within_its_column(string text, string first, string second)
        => Assert.Equal(["A  B", $"n1 {first}", $"   {second}"], Layout(24, ["n1", text]));

    [Fact]
    public void An_id_that_does_not_fit_moves_below_its_row_in_one_piece()
        => Assert.Equal(["B             C", "512.0000 QUIL 17", $"  A {Id}"], Layout(80, [Id, "512.0000 QUIL", "17"]));

    [Fact]
    public void A_long_name_in_the_first_column_gets_its_own_line() => Assert.Equal(
        [$"hg/{Id}", "2026-01-31 20:05:09".PadLeft(80)], Layout(80, [$"hg/{Id}", "2026-01-31 20:05:09"])[1..]);

    [Fact]
    public void A_labelled_value_wraps_but_its_words_stay_whole()
    {
        Assert.Equal(["fault  one two", "       three"], TerminalText.Labelled("fault  ", "one two three", 14));
        Assert.Equal(["address", $"  {Id}"], TerminalText.Labelled("address  ", Id, 66));
        Assert.Equal([$"address  {Id}"], TerminalText.Labelled("address  ", Id, 5));
    }

    [Fact]
    public void Random_tables_fit_and_lose_no_character()
    {
        var random = new Random(1);
        static string Content(IEnumerable<string> texts)
            => string.Concat(string.Concat(texts).Where(c => c != ' ' && !char.IsAsciiLetterUpper(c)).Order());
        string Cell() => string.Join(' ', Enumerable.Range(0, random.Next(4))
            .Select(_ => random.GetString("abc123/語\uffff", random.Next(1, 90))));

        for (var round = 0; round < 100; round++)
        {
            var columns = Enumerable.Range(0, random.Next(1, 12));
            string[][] rows = [[.. columns.Select(_ => Cell())], [.. columns.Select(_ => Cell())]];
            var lines = Layout(80, rows);
            Assert.All(lines, line => Assert.InRange(TerminalText.Width(line), 0, 80));
            Assert.Equal(Content(rows.SelectMany(row => row)), Content(lines));
        }
    }
}

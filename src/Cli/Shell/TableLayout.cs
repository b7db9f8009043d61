namespace QuilActors.Cli.Shell;

/// <summary>Fits a table into a terminal. It first uses the short forms of the columns, then wraps text within its
/// column, and finally moves columns to labelled lines below each row. A number or an id is split only if it is wider
/// than the terminal.</summary>
static class TableLayout
{
    /// <summary>Text is not wrapped to less than this, which keeps a timestamp on one line.</summary>
    const int WrapWidthMin = 19;

    /// <summary>The header line, followed by the lines of all rows.</summary>
    public static IEnumerable<string> Lines<T>(IReadOnlyList<T> items, IReadOnlyList<Column<T>> columns, int width)
    {
        List<SizedColumn> Measure(Func<Column<T>, Func<T, string>> form) => [.. columns.Select(
            column => new SizedColumn(column.Title, [.. items.Select(form(column)).Select(Plain.Line)], column.Right))];

        var all = Measure(static column => column.OnTerminal);
        if (Total(all, static column => column.Width) > width)
            all = Measure(static column => column.Short ?? column.OnTerminal);
        var inline = Fit(all, width);
        var below = all.Except(inline).ToList();
        yield return Join(inline, inline.Select(static column => column.Title));
        for (var row = 0; row < items.Count; row++)
        {
            foreach (var line in RowLines(inline, row, width).Concat(DetailLines(below, row, width)))
                yield return line;
        }
    }

    /// <summary>Chooses the columns that stay in the table, and narrows the widest of them until they fit.</summary>
    static List<SizedColumn> Fit(List<SizedColumn> all, int width)
    {
        var inline = all.ToList();
        while (inline.Count > 1 && Total(inline, static column => column.WidthMin) > width)
        {
            var widest = inline.MaxBy(static column => column.WidthMin)!;
            inline.Remove(widest.WidthMin > width / 2 ? widest : inline[^1]);
        }
        foreach (var column in inline)
            column.Width = Math.Max(column.WidthMin, Math.Min(column.Width, width));
        while (Total(inline, static column => column.Width) > width
            && inline.Where(static one => one.Width > one.WidthMin).MaxBy(static one => one.Width) is { } flexible)
            flexible.Width--;
        return inline;
    }

    static IEnumerable<string> RowLines(List<SizedColumn> columns, int row, int width)
    {
        var cells = columns.ConvertAll(column => TerminalText.Wrap(column.Cells[row], column.Width, splitWords: true));
        // As df does, give a long name a line of its own: other commands take it as an argument.
        if (cells is [{ Count: > 1 }, _, ..] && TerminalText.Width(columns[0].Cells[row]) <= width)
        {
            yield return columns[0].Cells[row];
            cells[0] = [];
        }
        for (var line = 0; cells.Exists(cell => line < cell.Count); line++)
            yield return Join(columns, cells.Select(cell => cell.ElementAtOrDefault(line) ?? ""));
    }

    static IEnumerable<string> DetailLines(List<SizedColumn> columns, int row, int width)
        => columns.Where(column => column.Cells[row].Length > 0)
            .SelectMany(column => TerminalText.Labelled($"  {column.Title} ", column.Cells[row], width))
            .SelectMany(line => TerminalText.Width(line) <= width
                ? [line]
                : TerminalText.Wrap(line.TrimStart(), width - 2, splitWords: true).Select(static part => "  " + part));

    static string Join(List<SizedColumn> columns, IEnumerable<string> cells) => string.Join(' ',
        columns.Zip(cells, static (column, cell) => TerminalText.Pad(cell, column.Width, column.Right))).TrimEnd();

    static int Total(List<SizedColumn> columns, Func<SizedColumn, int> width) => columns.Sum(width) + columns.Count - 1;

    sealed class SizedColumn
    {
        public SizedColumn(string title, string[] cells, bool right)
        {
            (Title, Cells, Right) = (title, cells, right);
            Width = cells.Append(title).Max(static cell => TerminalText.Width(cell));
            var holdsIds = cells.All(static cell => cell.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-'));
            WidthMin = right || holdsIds ? Width : Math.Min(Width, Math.Max(WrapWidthMin, TerminalText.Width(title)));
        }

        public string Title { get; }

        public string[] Cells { get; }

        public bool Right { get; }

        public int WidthMin { get; }

        public int Width { get; set; }
    }
}

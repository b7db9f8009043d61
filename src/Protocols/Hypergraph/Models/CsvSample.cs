using System.Globalization;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The first non-empty rows of a file under one separator, and which of them is the header.</summary>
sealed class CsvSample
{
    const int RowsMax = 200;

    /// <param name="findsTitles">False if the table is known to start with the first row.</param>
    /// <param name="isUsualSeparator">Whether a file of one column would have to quote the separator.</param>
    public CsvSample(IEnumerable<CsvRow> rows, bool findsTitles, bool isUsualSeparator)
    {
        List<CsvRow> all = [.. rows.Where(static row => row.Filled > 0 || row.Fault is not null).Take(RowsMax)];
        Titles = all[..(findsTitles ? CountTitles(all, isUsualSeparator) : 0)];
        First = all.ElementAtOrDefault(Titles.Count);
        Below = [.. all.Skip(Titles.Count + 1)];
    }

    /// <summary>Titles and comments above the table.</summary>
    public List<CsvRow> Titles { get; }

    /// <summary>The first row of the table; null in an empty file.</summary>
    public CsvRow? First { get; }

    public List<CsvRow> Below { get; }

    /// <summary>R's write.table starts each row with its quoted name, for which the header has no cell.</summary>
    public bool HasRowNames => First is { IsQuoted: true, Fault: null } first && Below.Count > 0
        && Below.TrueForAll(row => row.Width == first.Width + 1 && row[0].IsQuoted);

    public int Width => (First?.Width ?? 0) + (HasRowNames ? 1 : 0);

    /// <summary>Greater for a likelier separator: rows as wide as the header, then rows with regular quotes.</summary>
    public (int Even, int Regular) Score => (Below.Count(row => row.Width == Width),
        Below.Prepend(First).Count(static row => row is { Fault: null, HasBareQuote: false }));

    /// <summary>Whether some columns hold numbers or dates, and the first row has such a value in each.</summary>
    public bool StartsWithData => First is { } first && !HasRowNames
        && TypedColumns(first, Below) is { Count: > 0 } typed
        && typed.Exists(one => CellKind.FamilyOf(first[one.Place].Text) == one.Family)
        && typed.TrueForAll(one => IsAbsent(first[one.Place])
            || CellKind.FamilyOf(first[one.Place].Text) == one.Family);

    /// <summary>Whether the numbers in the first row may be names, as in a pivot table: they follow a label, or they
    /// rise. pandas calls an unnamed column 0.</summary>
    public bool HasNumberedColumns
    {
        get
        {
            var numbers = First!.Cells.Select(NumberOf).TakeWhile(static number => number is not null).ToList();
            return CellKind.FamilyOf(First[0].Text) is null || First.Cells is [{ Text: "0" }]
                || (numbers.Count > 1 && numbers.SequenceEqual(numbers.Distinct().Order()));
        }
    }

    /// <summary>Decides between separators of equal <see cref="Score"/>.</summary>
    public (int All, int Typed) ColumnCounts => (Width, TypedColumns(First!, Below).Count);

    // A single cell above wider rows may also be the header of one column, so a title needs further evidence.
    static int CountTitles(List<CsvRow> rows, bool isUsualSeparator)
    {
        var usual = rows.Where(static row => !IsComment(row)).CountBy(static row => row.Width)
            .Select(static one => (Rows: one.Value, Width: one.Key)).DefaultIfEmpty().Max().Width;
        var count = rows.FindIndex(row => row.Filled > 1 && (!IsComment(row) || row.Width == usual));
        if (count <= 0 || usual < 2)
            return 0;
        var (title, header, below) = (rows[count - 1], rows[count], rows[(count + 1)..]);
        var isSetApart = below.Count > 0 && header.Line - title.Line > below[0].Line - header.Line;
        var namesValues = TypedColumns(header, below).Exists(
            one => !IsAbsent(header[one.Place]) && !header[one.Place].Text.Any(char.IsAsciiDigit));
        var isTextTable = below.Count > 0 && below.TrueForAll(row => row.Width == header.Width)
            && Array.TrueForAll(header.Cells, static cell => CellKind.FamilyOf(cell.Text) is null)
            && (isUsualSeparator || title.Width > 1 || title[0].Text.Contains(' ', StringComparison.Ordinal));
        return IsComment(title) || title.Width > 2 || isSetApart || namesValues || isTextTable ? count : 0;
    }

    static double? NumberOf(CsvCell cell)
        => double.TryParse(cell.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    static bool IsComment(CsvRow row) => row[0] is { IsQuoted: false, Text: ['#', ..] };

    static bool IsAbsent(CsvCell cell) => cell.Text == "" || CellKind.IsMissingMarker(cell.Text);

    static List<(int Place, string Family)> TypedColumns(CsvRow header, List<CsvRow> below)
    {
        var typed = new List<(int Place, string Family)>();
        foreach (var place in Enumerable.Range(0, header.Width))
        {
            var families = below.Select(row => row[place]).Where(static cell => !IsAbsent(cell))
                .Select(static cell => CellKind.FamilyOf(cell.Text)).Distinct().ToList();
            if (families is [{ } family])
                typed.Add((place, family));
        }
        return typed;
    }
}

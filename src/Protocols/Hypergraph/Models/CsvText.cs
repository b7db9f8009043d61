using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>A CSV file with its separator, quoting and header. Each is stated by the user or detected; a file with two
/// equally good readings is refused.</summary>
sealed class CsvText
{
    const string Candidates = "\t,;|";
    const string HeaderRemedy = "name the header's line with --header LINE, or use --header none";

    readonly Stream _bytes;
    readonly CsvOptions _options;
    readonly LoadReport _report;
    readonly CsvQuoting _quoting;
    readonly long _firstLine;
    readonly int _width;

    /// <param name="bytes">Is read several times.</param>
    public CsvText(Stream bytes, CsvOptions options, LoadReport report)
    {
        (_bytes, _options, _report) = (bytes, options, report);
        var named = NamedSeparator();
        _firstLine = Math.Max(options.HeaderLine ?? 0, named is null ? 1 : 2);
        Separator = options.Separator ?? named ?? DetectSeparator();
        var tableLine = Sample(Separator, options.Quoting).First?.Line ?? _firstLine;
        _quoting = options.Quoting ?? (Separator != '\t' ? CsvQuoting.Double
            : TabQuoting.Detect(quoting => Read('\t', quoting, tableLine), report));
        var sample = Sample(Separator, _quoting);
        Header = HeaderOf(sample);
        _width = Header.Width;
        // Data under unnamed last columns suggests that the line is a title, unless the user chose it.
        if (options.HeaderLine is null)
            Header = Header with { Cells = Header.Cells[..Header.Filled] };
        report.Choices.Add($"separator {CsvOptions.NameOf(Separator)}");
        report.Choices.Add($"quotes {_quoting.ToString().ToLowerInvariant()}");
        report.Choices.Add(HasHeader ? $"header in line {Header.Line}" : "no header");
    }

    public char Separator { get; }

    /// <summary>Has empty cells if the file has no header.</summary>
    public CsvRow Header { get; }

    bool HasHeader => _options.HeaderLine != CsvOptions.NoHeader;

    /// <summary>The non-empty rows below the header.</summary>
    public IEnumerable<CsvRow> Rows() => Body().Where(static row => row.Filled > 0);

    /// <summary>Visits <see cref="Rows"/>, and reports their number and the lines that are empty or uneven.</summary>
    public void Survey(Action<CsvRow> visit)
    {
        var (empty, uneven, joined) = (new LineTally(), new LineTally(), new LineTally());
        foreach (var row in Body())
        {
            if (row.Filled == 0)
            {
                empty.Add(row.Line);
                continue;
            }
            if (row.Width < Header.Width || row.Width > _width)
                uneven.Add(row.Line);
            if (MayBeSeveralRows(row))
                joined.Add(row.Line);
            _report.Count++;
            visit(row);
        }
        _report.SkipEmpty(empty);
        if (uneven.Count > 0)
        {
            _report.Warn($"the number of cells is not {_width} in {uneven.Lines}",
                "cells fill the columns from the left, so check for a footer, a broken row or a wrong --separator");
        }
        if (joined.Count > 0)
        {
            _report.Warn($"a quoted cell in {joined.Lines} spans complete lines, and may be several rows",
                "use --quotes none if the quotes are text, or confirm with --quotes double");
        }
    }

    /// <summary>Two stray quotes, such as ditto marks, enclose the rows between them. <see cref="TabQuoting"/> checks
    /// this for tabs.</summary>
    bool MayBeSeveralRows(CsvRow row) => _options.Quoting is null && Separator != '\t' && _width > 1
        && Array.Exists(row.Cells, static cell => cell.IsQuoted && cell.Text.Contains('\n', StringComparison.Ordinal))
        && string.Join(Separator, row.Cells.Select(static cell => cell.Text)).Split('\n')
            .All(line => line.AsSpan().Count(Separator) == _width - 1);

    static CsvRow WellFormed(CsvRow row) => row.Fault is null ? row
        : throw new GraphException(GraphFault.Syntax, $"line {row.Line} {row.Fault}",
            "a quote inside a quoted cell is written twice; for other forms use --quotes backslash, --quotes none "
            + "or --separator; store long texts as files, through S3");

    IEnumerable<CsvRow> Body() => Read(Separator, _quoting, Header.Line).Skip(HasHeader ? 1 : 0).Select(row
        => WellFormed(row).Filled <= Header.Width ? row
            : throw new GraphException(GraphFault.Syntax,
                $"line {row.Line} has {row.Filled} cells, but line {Header.Line} has {Header.Width}",
                "put a cell that contains the separator in double quotes, name the header's line with --header LINE, "
                + $"or replace {CsvOptions.NameOf(Separator)} with --separator, which is none for one column"));

    /// <summary>Reads Excel's <c>sep=;</c> line.</summary>
    char? NamedSeparator()
    {
        using var text = Open();
        var start = new char[6];
        return text.ReadBlock(start) == start.Length && !char.IsLetterOrDigit(start[4])
            && new string(start).StartsWith("sep=", StringComparison.OrdinalIgnoreCase) ? start[4] : null;
    }

    char DetectSeparator()
    {
        var all = Candidates.Select(mark => (Mark: mark, Sample: Sample(mark, _options.Quoting))).ToList();
        var tabs = all[0].Sample;
        if (_options.PrefersTabs && (tabs.Width > 1 || tabs.Below.Exists(static row => row.Filled > 1)))
            return '\t';
        var best = all.Where(static one => one.Sample.Width > 1).OrderByDescending(static one => one.Sample.Score)
            .ThenByDescending(static one => (one.Mark == '\t', one.Sample.ColumnCounts)).ToList();
        // Text seldom contains tabs, so they win a tie.
        if (best is [var first, var second, ..] && first.Mark != '\t' && first.Sample.Score == second.Sample.Score)
        {
            var (name, other) = (CsvOptions.NameOf(first.Mark), CsvOptions.NameOf(second.Mark));
            var doubt = $"both {name} and {other} divide line {first.Sample.First!.Line} and the rows below it";
            var remedy = $"choose with --separator {name} or --separator {other}";
            if (first.Sample.ColumnCounts == second.Sample.ColumnCounts)
                throw new GraphException(GraphFault.Syntax, doubt, remedy);
            _report.Warn($"{doubt}; {name} is used, since it gives more columns or numbers", remedy);
        }
        return best.Count > 0 ? best[0].Mark : SeparatorOfOneColumn(all);
    }

    char SeparatorOfOneColumn(List<(char Mark, CsvSample Sample)> all)
    {
        var usual = _options.PrefersTabs ? '\t' : ',';
        foreach (var (mark, sample) in all)
        {
            if (mark == usual || sample.Below.Count(static row => row.Filled > 1) * 2 <= sample.Below.Count)
                continue;
            _report.Warn($"the file is read as one column, since its header has no {CsvOptions.NameOf(mark)}",
                "confirm with --separator none, or skip a title with --header LINE");
        }
        return usual;
    }

    CsvRow HeaderOf(CsvSample sample)
    {
        var first = WellFormed(sample.First ?? throw new GraphException(GraphFault.Syntax,
            $"the table has no header or row from line {_firstLine} on", "name the columns in the first row"));
        if (!HasHeader)
            return new CsvRow(_firstLine, [.. Enumerable.Repeat(CsvCell.Empty, first.Width)]);
        if (_options.HeaderLine is null)
            CheckGuess(sample, first);
        if (!sample.HasRowNames)
            return first;
        _report.Warn($"line {first.Line} has one cell fewer than the rows, so column1 is taken for row names",
            "if it is a title, use --header LINE");
        return first with { Cells = [CsvCell.Empty, .. first.Cells] };
    }

    void CheckGuess(CsvSample sample, CsvRow header)
    {
        var titles = new LineTally();
        sample.Titles.ForEach(title => titles.Add(title.Line, title[0].Text));
        if (titles.Count > 0)
            _report.Warn($"skipped above the header: {titles.Lines} ('{titles.Example}')", HeaderRemedy);
        if (!sample.StartsWithData)
            return;
        var doubt = $"line {header.Line} has numbers or dates like the rows below it";
        var remedy = $"use --header {header.Line} if it names the columns, or --header none if it is data";
        if (!sample.HasNumberedColumns)
            throw new GraphException(GraphFault.Syntax, doubt, remedy);
        _report.Warn($"{doubt}, and is taken for the header", remedy);
    }

    CsvSample Sample(char separator, CsvQuoting? quoting)
        => new(Read(separator, quoting ?? CsvQuoting.Double, _firstLine), findsTitles: _options.HeaderLine is null,
            isUsualSeparator: separator is ',' or '\t' || separator == _options.Separator);

    IEnumerable<CsvRow> Read(char separator, CsvQuoting quoting, long firstLine)
    {
        using var text = Open();
        foreach (var row in new CsvReader(text, separator, quoting).Rows(firstLine))
            yield return row;
    }

    TextReader Open()
    {
        _bytes.Position = 0;
        return SavedText.Open(_bytes);
    }
}

using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Decides what quotes mean in a tab-separated file. Spreadsheets and pandas quote cells as in CSV, while
/// databases and the registered format treat quotes as text. The whole file counts as evidence.</summary>
static class TabQuoting
{
    const string Remedy = "use --quotes none if quotes are text, or --quotes double if they enclose cells";

    /// <param name="rows">The rows from the header on, under a given quoting.</param>
    /// <exception cref="GraphException">Both readings are valid and give different rows.</exception>
    public static CsvQuoting Detect(Func<CsvQuoting, IEnumerable<CsvRow>> rows, LoadReport report)
    {
        var (opensQuote, isEven) = SurveyLines(rows(CsvQuoting.None), report);
        if (!opensQuote)
            return CsvQuoting.None;
        if (isEven && rows(CsvQuoting.Double).First() is not { IsQuoted: true, Fault: null })
            return Compare(rows(CsvQuoting.Double), report);
        var joined = new LineTally();
        foreach (var row in rows(CsvQuoting.Double).Where(static row => Array.Exists(row.Cells, ResemblesRows)))
            joined.Add(row.Line);
        if (joined.Count > 0)
            report.Warn($"a quoted cell in {joined.Lines} has tabs and line breaks, and may be several rows", Remedy);
        return CsvQuoting.Double;
    }

    /// <summary>Decides for a file that is also a regular table if its quotes are text.</summary>
    static CsvQuoting Compare(IEnumerable<CsvRow> quoted, LoadReport report)
    {
        var (joined, needless) = (new LineTally(), new LineTally());
        foreach (var row in quoted)
        {
            if (row.Fault is not null || row.HasBareQuote)
            {
                report.Warn($"quotes are kept as text, since those in line {row.Line} enclose no cell", Remedy);
                return CsvQuoting.None;
            }
            if (Array.Exists(row.Cells, static cell => cell.Text.AsSpan().ContainsAny('\n', '\t')))
                joined.Add(row.Line);
            if (Array.Exists(row.Cells, IsNeedlesslyQuoted))
                needless.Add(row.Line);
        }
        if (joined.Count > 0)
        {
            throw new GraphException(GraphFault.Syntax,
                $"the quotes in {joined.Lines} would join rows or cells that are complete without them", Remedy);
        }
        if (needless.Count > 0)
            report.Warn($"the quotes around cells in {needless.Lines} are removed", Remedy);
        return CsvQuoting.Double;
    }

    static bool ResemblesRows(CsvCell cell)
        => cell.Text.Contains('\t', StringComparison.Ordinal) && cell.Text.Contains('\n', StringComparison.Ordinal);

    static bool IsNeedlesslyQuoted(CsvCell cell)
        => cell is { IsQuoted: true, Text: not "" } && !cell.Text.AsSpan().ContainsAny('"', ',');

    static (bool OpensQuote, bool IsEven) SurveyLines(IEnumerable<CsvRow> lines, LoadReport report)
    {
        var (opensQuote, widths, escapes) = (false, new HashSet<int>(), new LineTally());
        foreach (var line in lines.Where(static line => line.Filled > 0))
        {
            widths.Add(line.Width);
            opensQuote |= Array.Exists(line.Cells, static cell => cell.Text.StartsWith('"'));
            if (Array.Exists(line.Cells, static cell => HasEscape(cell.Text)))
                escapes.Add(line.Line);
        }
        if (escapes.Count > 0)
        {
            report.Warn($"backslashes in {escapes.Lines} are kept as text",
                "use --quotes postgres if they are escapes");
        }
        return (opensQuote, widths.Count == 1);
    }

    static bool HasEscape(string text) => text.IndexOf('\\', StringComparison.Ordinal) is >= 0 and var at
        && text.AsSpan(at + 1) is ['n' or 'r' or 't' or '\\', ..];
}

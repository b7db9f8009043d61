using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Converts CSV to statements. The header decides whether rows are table records, or nodes or relationships of
/// a property graph.</summary>
static class Tables
{
    /// <param name="bytes">Is read several times.</param>
    /// <param name="doubt">Receives warnings about skipped titles and about guesses that may be wrong.</param>
    /// <exception cref="GraphException">The input is invalid or ambiguous; the message names the line.</exception>
    public static IEnumerable<DataRecord> Read(Stream bytes, DataShape shape, BlankNodes blanks, Action<string> doubt)
        => Read(bytes, shape, blanks, new CsvOptions(), new LoadReport(doubt));

    internal static IEnumerable<DataRecord> Read(
        Stream bytes, DataShape shape, BlankNodes blanks, CsvOptions options, LoadReport report)
    {
        var text = new CsvText(bytes, options, report);
        List<Column> columns = [.. ColumnHeaders.Read(text.Header, options.Style, report)
            .Select((header, place) => new Column(header, place, text, options))];
        var values = columns.FindAll(static column => column.Name != "" && column.Role != ColumnRole.Ignored);
        var counts = values.CountBy(static column => column.Property);
        if (counts.FirstOrDefault(static one => one.Value > 1).Key is { } twice)
        {
            throw new GraphException(GraphFault.Syntax,
                $"line {text.Header.Line} has two columns {TermText.Prefixed(twice)}",
                "give each its own name, or choose another header with --header");
        }
        text.Survey(row => values.ForEach(column => column.Look(row)));
        values.ForEach(column => column.Describe(report));
        report.Choices.AddRange(columns.Where(static column => column.Role == ColumnRole.Ignored)
            .Select(static column => $"column {column.Place + 1} ignored"));
        return report.IsPropertyGraph ? new PropertyGraph(columns, values, report).Read(text, shape)
            : Rows(text, values, shape, new Records(shape, blanks), report);
    }

    static IEnumerable<DataRecord> Rows(
        CsvText text, List<Column> columns, DataShape shape, Records records, LoadReport report)
    {
        var names = columns.ConvertAll(static column => column.Name);
        Column[] key = [.. shape.KeyIn(names, $"the header in line {text.Header.Line}").Select(at => columns[at])];
        var tables = names.ConvertAll(shape.TableOf);
        report.Unit = "row";
        report.Choices.Add(key.Length == 0 ? "no key" : "key " + string.Join(',', key.Select(static one => one.Name)));
        foreach (var row in text.Rows())
        {
            var quads = records.Begin([.. key.Select(column => column.KeyOf(row))], "line", row.Line);
            var subject = quads[0].Subject;
            foreach (var (column, table) in columns.Zip(tables))
            {
                quads.AddRange(table is null ? column.Of(subject, row) : column.Cells(row).Select(
                    cell => new Quad(subject, column.Property, DataNames.Record(table, column.KeyOf(cell)))));
            }
            yield return records.End(quads);
        }
    }
}

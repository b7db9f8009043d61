using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Converts CSV to statements. The header decides whether rows are table records, or nodes or relationships of
/// a property graph.</summary>
public static class Tables
{
    static readonly Term Subject = Term.Iri(RdfNames.Prefix + "subject"), Object = Term.Iri(RdfNames.Prefix + "object"),
        Predicate = Term.Iri(RdfNames.Prefix + "predicate");

    /// <param name="bytes">Is read several times.</param>
    /// <param name="doubt">Receives warnings about text columns that look like numbers or dates.</param>
    /// <exception cref="GraphException">The input is invalid; the message names the line.</exception>
    public static IEnumerable<DataRecord> Read(Stream bytes, DataShape shape, BlankNodes blanks, Action<string> doubt)
    {
        var text = new CsvText(bytes);
        List<Column> columns = [.. text.Header.Cells.Select((cell, place) => new Column(cell, place, text.Separator))];
        var values = columns.FindAll(static column => column.Name != "" && column.Role != ColumnRole.Ignored);
        var counts = values.CountBy(static column => column.Property);
        if (counts.FirstOrDefault(static one => one.Value > 1).Key is { } twice)
        {
            throw new GraphException(GraphFault.Syntax,
                $"line {text.Header.Line} has two columns {TermText.Prefixed(twice)}", "give each its own name");
        }
        foreach (var row in text.Rows())
            values.ForEach(column => column.Look(row));
        values.Select(static column => column.Doubt).OfType<string>().ToList().ForEach(doubt);
        var roles = columns.ToLookup(static column => column.Role);
        return roles.Contains(ColumnRole.From) || roles.Contains(ColumnRole.To)
            ? Relationships(text, roles, values, shape)
            : roles.Contains(ColumnRole.Id) ? Nodes(text, roles, values)
            : Rows(text, values, shape, new Records(shape, blanks));
    }

    static IEnumerable<DataRecord> Rows(CsvText text, List<Column> columns, DataShape shape, Records records)
    {
        var names = columns.ConvertAll(static column => column.Name);
        Column[] key = [.. shape.KeyIn(names, $"the header in line {text.Header.Line}").Select(at => columns[at])];
        var tables = names.ConvertAll(shape.TableOf);
        foreach (var row in text.Rows())
        {
            var quads = records.Begin([.. key.Select(column => column.KeyOf(row[column.Place]))], "line", row.Line);
            var subject = quads[0].Subject;
            foreach (var (column, table) in columns.Zip(tables))
            {
                quads.AddRange(table is null ? column.Of(subject, row) : column.Cells(row).Select(
                    cell => new Quad(subject, column.Property, DataNames.Record(table, column.KeyOf(cell)))));
            }
            yield return Records.End(quads);
        }
    }

    // Other files may describe the same nodes, so these records replace nothing.
    static IEnumerable<DataRecord> Nodes(CsvText text, ILookup<ColumnRole, Column> roles, List<Column> values)
        => text.Rows().Select(row =>
        {
            var node = NodeOf(roles, ColumnRole.Id, row);
            return new DataRecord([.. Labels(roles, row).Select(label => new Quad(node, RdfNames.Type, label)),
                .. values.SelectMany(column => column.Of(node, row))], Replaces: false);
        });

    // A relationship is one statement. If it has an id or properties, it is also reified to hold them.
    static IEnumerable<DataRecord> Relationships(
        CsvText text, ILookup<ColumnRole, Column> roles, List<Column> values, DataShape shape)
        => text.Rows().Select(row =>
        {
            var (from, to) = (NodeOf(roles, ColumnRole.From, row), NodeOf(roles, ColumnRole.To, row));
            var kind = Labels(roles, row).FirstOrDefault() ?? DataNames.Word(shape.Table);
            var id = roles[ColumnRole.Id].SelectMany(column => column.Cells(row)).FirstOrDefault();
            List<Quad> quads = [new(from, kind, to)];
            if (id is null && !values.Exists(column => column.Cells(row).Any()))
                return new DataRecord(quads, Replaces: false);
            // Parallel relationships are distinguished by their properties.
            var it = DataNames.Record("relationship", id ?? Hashes.Sha256(System.Text.Encoding.UTF8.GetBytes(
                string.Join('\n', values.SelectMany(column => column.Of(from, row)).Concat(quads)))).ToString()[..32]);
            quads.AddRange([new(it, Subject, from), new(it, Predicate, kind), new(it, Object, to),
                .. values.SelectMany(column => column.Of(it, row))]);
            return new DataRecord(quads, Replaces: false);
        });

    static IEnumerable<Term> Labels(ILookup<ColumnRole, Column> roles, CsvRow row)
        => roles[ColumnRole.Label].SelectMany(column => column.Cells(row)).Select(DataNames.Word);

    static Term NodeOf(ILookup<ColumnRole, Column> roles, ColumnRole role, CsvRow row)
        => roles[role].FirstOrDefault() is { } column && row[column.Place] is not "" and var id
            ? DataNames.Record(column.Space, id)
            : throw new GraphException(GraphFault.Syntax, $"line {row.Line} is missing a node id",
                "a node needs :ID or ~id; a relationship needs :START_ID and :END_ID, or ~from and ~to");
}

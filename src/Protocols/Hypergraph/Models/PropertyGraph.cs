using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>Converts rows to the nodes or relationships of a property graph. Other files may describe the same nodes,
/// so these records replace nothing.</summary>
/// <param name="values">The columns that are properties.</param>
sealed class PropertyGraph(List<Column> columns, List<Column> values, LoadReport report)
{
    static readonly Term Subject = Term.Iri(RdfNames.Prefix + "subject"), Object = Term.Iri(RdfNames.Prefix + "object"),
        Predicate = Term.Iri(RdfNames.Prefix + "predicate");

    readonly ILookup<ColumnRole, Column> _roles = columns.ToLookup(static column => column.Role);
    readonly HashSet<ulong> _identities = [];
    readonly LineTally _repeated = new();

    public IEnumerable<DataRecord> Read(CsvText text, DataShape shape)
    {
        if (_roles.Any(static one => one.Key is ColumnRole.Id or ColumnRole.From or ColumnRole.To && one.Count() > 1))
        {
            throw new GraphException(GraphFault.Syntax, $"line {text.Header.Line} has several columns for one node id",
                "join them into one column, or load a table with --header-style plain and --key");
        }
        var hasEnds = _roles.Contains(ColumnRole.From) || _roles.Contains(ColumnRole.To);
        report.Unit = hasEnds ? "relationship" : "node";
        foreach (var row in text.Rows())
            yield return new DataRecord(hasEnds ? Relationship(row, shape) : Node(row), Replaces: false);
        if (_repeated.Count > 0)
        {
            report.Warn($"an earlier {report.Unit} is repeated in {_repeated.Lines}, and they are merged",
                "give each its own id, or load a table with --header-style plain");
        }
    }

    List<Quad> Node(CsvRow row)
    {
        var node = NodeOf(ColumnRole.Id, row);
        Identify(node.Text, row);
        return [.. Labels(row).Select(label => new Quad(node, RdfNames.Type, label)), .. Properties(node, row)];
    }

    // A relationship is one statement. If it has an id or properties, it is also reified to hold them.
    List<Quad> Relationship(CsvRow row, DataShape shape)
    {
        var (from, to) = (NodeOf(ColumnRole.From, row), NodeOf(ColumnRole.To, row));
        var kind = Labels(row) switch
        {
            [] => DataNames.Word(shape.Table),
            [var one] => one,
            _ => throw new GraphException(GraphFault.Syntax,
                $"line {row.Line} gives a relationship several types", "write one row for each type"),
        };
        var id = _roles[ColumnRole.Id].SelectMany(column => column.Cells(row)).FirstOrDefault();
        var statement = new Quad(from, kind, to);
        // Parallel relationships are distinguished by their properties.
        var digest = Identify(id ?? string.Join('\n', Properties(from, row).Append(statement)), row);
        if (id is null && !Properties(from, row).Any())
            return [statement];
        var it = DataNames.Record("relationship", id ?? digest);
        return [statement, new(it, Subject, from), new(it, Predicate, kind), new(it, Object, to),
            .. Properties(it, row)];
    }

    /// <summary>Notes whether an earlier row had this identity, and returns its digest.</summary>
    string Identify(string identity, CsvRow row)
    {
        var hash = Hashes.Sha256(Encoding.UTF8.GetBytes(identity));
        if (!_identities.Add(hash.Prefix))
            _repeated.Add(row.Line);
        return hash.ToString()[..32];
    }

    IEnumerable<Quad> Properties(Term subject, CsvRow row) => values.SelectMany(column => column.Of(subject, row));

    List<Term> Labels(CsvRow row)
        => [.. _roles[ColumnRole.Label].SelectMany(column => column.Cells(row)).Select(DataNames.Word)];

    Term NodeOf(ColumnRole role, CsvRow row)
        => _roles[role].FirstOrDefault() is { } column && column.Cells(row) is [var id]
            ? DataNames.Record(column.Space, id)
            : throw new GraphException(GraphFault.Syntax, $"line {row.Line} is missing a node id",
                "a node needs :ID or ~id; a relationship needs :START_ID and :END_ID, or ~from and ~to");
}

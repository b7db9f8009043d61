using QuilActors.Protocols.Hypergraph.Rdf;
using static QuilActors.Protocols.Hypergraph.Schemas.SchemaVocabulary;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>A schema violation in one field of a record.</summary>
sealed record Misfit(Term Graph, Term Record, Term Field, string Message);

/// <summary>Validates data against a schema, graph by graph. A record is a subject whose type is a schema class; it may
/// have extra properties. Only statements that use the schema's terms are kept in memory.</summary>
sealed class SchemaCheck(Schema schema)
{
    readonly Dictionary<Term, SchemaClass> _classes = schema.Classes.ToDictionary(static one => one.Iri);
    readonly HashSet<Term> _fields = [.. schema.Classes.SelectMany(static one => one.Fields).Select(one => one.Iri)];
    readonly HashSet<Quad> _records = [];
    readonly HashSet<Quad> _values = [];

    public int Records => _records.Count;

    public void Add(Quad quad)
    {
        if (quad.Predicate.Equals(RdfNames.Type) && _classes.ContainsKey(quad.Object))
            _records.Add(quad);
        if (_fields.Contains(quad.Predicate))
            _values.Add(quad);
    }

    /// <summary>By graph and record.</summary>
    public IEnumerable<Misfit> Misfits()
    {
        var values = _values.ToLookup(static one => (one.Graph, one.Subject, one.Predicate), static one => one.Object);
        return from record in _records.OrderBy(static one => one.Graph.Text, StringComparer.Ordinal)
                .ThenBy(static one => one.Subject.Text, StringComparer.Ordinal)
               from field in _classes[record.Object].Fields
               let message = Fault(field, [.. values[(record.Graph, record.Subject, field.Iri)]], record.Graph)
               where message is not null
               select new Misfit(record.Graph, record.Subject, field.Iri, message);
    }

    string? Fault(SchemaField field, Term[] values, Term graph) => values switch
    {
        [] => field.Default is null ? "is missing" : null,
        [{ Kind: not TermKind.Literal } other] when field.Type.Target is { } target
            => _records.Contains(new Quad(other, RdfNames.Type, target, graph)) ? null
                : $"refers to {Short(other)}, which is not of class {Short(target)}",
        [var value] => field.Type.Read(value) is null ? $"is {Short(value)}, which is not a valid {field.Type}" : null,
        _ when field.IsRole => values.Select(member => Fault(field, [member], graph)).Min(StringComparer.Ordinal),
        _ => $"has {values.Length} values",
    };
}

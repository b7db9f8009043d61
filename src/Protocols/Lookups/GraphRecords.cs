using System.Globalization;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Stores;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Lookups;

/// <summary>The records of a <see cref="LookupScope"/>: each key with its value in UTF-8, or each subject's IRI with
/// its predicates and objects as length-prefixed <see cref="Term.Pack"/> texts.</summary>
static class GraphRecords
{
    /// <summary>Estimates of the memory used beside the content, until the table is built.</summary>
    const int RecordOverhead = 160, StatementOverhead = 40;

    static readonly Term Key = KeyValueSparql.Key, Version = KeyValueSparql.Version, Value = KeyValueSparql.Value;

    /// <param name="source">The stored graphs. The caller has checked the permission to read the scope.</param>
    /// <param name="scope">What to read.</param>
    /// <param name="spend">Charges bytes of memory and checks the time; it throws to abandon the build.</param>
    /// <exception cref="GraphException">The table would be too large.</exception>
    public static PageTable Build(IQuadSource source, LookupScope scope, Action<long> spend)
    {
        var packing = new PagePacking(scope.Store is { } store
            ? OfStore(source, scope.Graph, store, spend)
            : OfSubjects(source, scope.Graph, spend));
        spend(packing.Layout.TableBytes);
        return new PageTable(packing, () => spend(0));
    }

    /// <summary>Whether adding or removing this statement can change the scope's records.</summary>
    public static bool Affects(Quad quad, LookupScope scope) => quad.Graph.Equals(scope.Graph)
        && (scope.Store is null || scope.Store.Equals(quad.Object)
            || Key.Equals(quad.Predicate) || Version.Equals(quad.Predicate) || Value.Equals(quad.Predicate));

    /// <summary>Decodes a subject's record; null if it is malformed.</summary>
    public static List<Quad>? StatementsOf(Term subject, byte[] record)
    {
        var reader = new CanonicalReader(record);
        var quads = new List<Quad>();
        while (!reader.Complete)
        {
            if (Term.Unpack(reader.Text(record.Length)) is not { } predicate
                || Term.Unpack(reader.Text(record.Length)) is not { } value || reader.Failed)
                return null;
            quads.Add(new Quad(subject, predicate, value));
        }
        return quads;
    }

    static IEnumerable<PageRecord> OfSubjects(IQuadSource source, Term graph, Action<long> spend)
    {
        var subjects = new Dictionary<Bytes32, List<byte[]>>();
        foreach (var quad in source.All(graph))
        {
            spend(0);
            if (!Statements.IsUsers(quad) || quad.Subject.Kind != TermKind.Iri)
                continue;
            var (name, pair) = (PageRecord.NameOf(quad.Subject.Text), Encode(quad));
            if (!subjects.TryGetValue(name, out var pairs))
                subjects[name] = pairs = [];
            spend(pair.Length + StatementOverhead + (pairs.Count == 0 ? RecordOverhead : 0));
            pairs.Add(pair);
        }
        foreach (var (name, pairs) in subjects)
        {
            // The index's order depends on a secret salt and on the number of shards.
            pairs.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
            yield return new PageRecord(name, Concatenate(pairs));
            pairs.Clear();
        }
    }

    static byte[] Encode(Quad quad) => Fields.Join(writer =>
    {
        writer.Text(quad.Predicate.Pack());
        writer.Text(quad.Object.Pack());
    });

    static byte[] Concatenate(List<byte[]> parts) => Fields.Join(writer =>
    {
        foreach (var part in parts)
            writer.Raw(part);
    });

    static IEnumerable<PageRecord> OfStore(IQuadSource source, Term graph, Term store, Action<long> spend)
    {
        var newest = new Dictionary<Bytes32, Entry>();
        foreach (var typed in source.Match(null, RdfNames.Type, store, graph))
        {
            spend(0);
            if (!Statements.IsUsers(typed) || ReadEntry(source, typed.Subject, graph) is not { } entry)
                continue;
            spend(entry.Record.Bytes + RecordOverhead);
            if (!newest.TryGetValue(entry.Record.Name, out var other) || entry.Supersedes(other))
                newest[entry.Record.Name] = entry;
        }
        return newest.Values.Select(static entry => entry.Record);
    }

    /// <summary>Null unless all of the entry's statements are there.</summary>
    static Entry? ReadEntry(IQuadSource source, Term subject, Term graph)
    {
        string? key = null, version = null, value = null;
        foreach (var quad in source.Match(subject, null, null, graph))
        {
            if (Key.Equals(quad.Predicate) && quad.Object.Datatype == Xsd.String)
                key = quad.Object.Text;
            else if (Version.Equals(quad.Predicate))
                version = quad.Object.Text;
            else if (Value.Equals(quad.Predicate))
                value = quad.Object.Text;
        }
        if (key is null || version is null || value is null)
            return null;
        return new Entry(subject, long.TryParse(version, CultureInfo.InvariantCulture, out var number) ? number : 0,
            new PageRecord(PageRecord.NameOf(key), Encoding.UTF8.GetBytes(value)));
    }

    sealed record Entry(Term Subject, long Number, PageRecord Record)
    {
        /// <summary>The order by which a plain read chooses among concurrent puts.</summary>
        public bool Supersedes(Entry other) => Number == other.Number
            ? string.CompareOrdinal(Subject.Text, other.Subject.Text) > 0
            : Number > other.Number;
    }
}

using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The statements of one row, document, node or relationship.</summary>
/// <param name="Replaces">They take the place of all that was said of their subjects.</param>
public sealed record DataRecord(IReadOnlyList<Quad> Quads, bool Replaces);

/// <summary>What the user says of a file beside its content.</summary>
/// <param name="Table">The class of its records, and the beginning of their names.</param>
public sealed record DataShape(string Table)
{
    /// <summary>Columns or fields that name a record together; null: <c>id</c> or <c>_id</c>, if it is there.
    /// </summary>
    public IReadOnlyList<string>? Key { get; init; }

    /// <summary>Columns or fields that hold the key of a record, and that one's table.</summary>
    public IReadOnlyList<(string Column, string Table)> References { get; init; } = [];

    /// <summary>Is told of each column or field that <see cref="References"/> could name.</summary>
    public Action<string>? Meet { get; init; }

    public static bool IsSame(string one, string other)
        => DataNames.Word(one).Text.Equals(DataNames.Word(other).Text, StringComparison.OrdinalIgnoreCase);

    internal string? TableOf(string column)
    {
        Meet?.Invoke(column);
        return References.FirstOrDefault(one => IsSame(one.Column, column)).Table;
    }

    /// <summary>The places of the key among these names; none for records without one.</summary>
    internal int[] KeyIn(IReadOnlyList<string> names, string where)
    {
        if (Key is not null)
            return [.. Key.Select(wanted => PlaceOf(wanted, names, where))];
        return [.. names.Index().Where(name => IsSame(name.Item, "id") || name.Item == "_id").Take(1)
            .Select(static name => name.Index)];
    }

    static int PlaceOf(string wanted, IReadOnlyList<string> names, string where)
        => names.Index().Where(name => IsSame(name.Item, wanted)).OrderBy(name => name.Item != wanted)
            .Select(static name => (int?)name.Index).FirstOrDefault()
            ?? throw new GraphException(GraphFault.Syntax, $"{where} has no '{GraphException.Excerpt(wanted)}'",
                $"it has {GraphException.Excerpt(string.Join(", ", names))}");
}

/// <summary>Names the records of one file. One with a key is stored in place of the last with that key; those without
/// are added, as the events of a log are.</summary>
sealed class Records(DataShape shape, BlankNodes blanks)
{
    readonly Term _class = DataNames.Word(shape.Table);
    readonly Dictionary<ulong, long> _keys = [];
    long _count;

    /// <param name="key">Empty for none.</param>
    /// <param name="unit">What <paramref name="number"/> counts, for messages.</param>
    /// <returns>Its first statements.</returns>
    public List<Quad> Begin(IReadOnlyList<string> key, string unit, long number)
    {
        _count++;
        if (key.Count == 0)
        {
            var blank = blanks.Fresh();
            return [new(blank, RdfNames.Type, _class), new(blank, DataNames.Position, Term.Of(_count))];
        }
        if (key.Contains(""))
        {
            throw new GraphException(
                GraphFault.Syntax, $"{unit} {number} has no key", "fill it in, or name another by --key");
        }
        var subject = DataNames.Record(shape.Table, key);
        var hash = Hashes.Sha256(Encoding.UTF8.GetBytes(subject.Text)).Prefix;
        if (!_keys.TryAdd(hash, number))
        {
            var text = GraphException.Excerpt(string.Join(", ", key));
            throw new GraphException(GraphFault.Syntax,
                $"{unit} {number} has the key '{text}' of {unit} {_keys[hash]}",
                "--key names the columns that tell records apart; --key none stores each as it is");
        }
        return [new(subject, RdfNames.Type, _class)];
    }

    public static DataRecord End(List<Quad> quads) => new(quads, Replaces: quads[0].Subject.Kind == TermKind.Iri);
}

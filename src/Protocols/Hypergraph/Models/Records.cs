using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>The statements of one row, document, node or relationship.</summary>
/// <param name="Replaces">Whether they replace all existing statements about their subjects.</param>
sealed record DataRecord(IReadOnlyList<Quad> Quads, bool Replaces);

/// <summary>The import options for a file.</summary>
/// <param name="Table">The class of its records and the prefix of their IRIs.</param>
sealed record DataShape(string Table)
{
    /// <summary>The columns or fields of the primary key; null for <c>id</c> or <c>_id</c>, if present.</summary>
    public IReadOnlyList<string>? Key { get; init; }

    /// <summary>The foreign keys: a column or field, and the table that it refers to.</summary>
    public IReadOnlyList<(string Column, string Table)> References { get; init; } = [];

    /// <summary>Called for each column or field that <see cref="References"/> could name.</summary>
    public Action<string>? Meet { get; init; }

    /// <summary>The JSON fields whose arrays keep their order and repetitions; <c>*</c> stands for all.</summary>
    internal IReadOnlyList<string> Ordered { get; init; } = [];

    /// <summary>Those of <see cref="References"/> that hold members, and so make a record a hyperedge.</summary>
    internal IReadOnlyList<string> Roles { get; init; } = [];

    public static bool IsSame(string one, string other)
        => DataNames.Word(one).Text.Equals(DataNames.Word(other).Text, StringComparison.OrdinalIgnoreCase);

    internal static bool IsDefaultKey(string name) => IsSame(name, "id") || name == "_id";

    internal string? TableOf(string column)
    {
        Meet?.Invoke(column);
        return References.FirstOrDefault(one => IsSame(one.Column, column)).Table;
    }

    /// <summary>The indices of the key columns; empty if there is no key.</summary>
    internal int[] KeyIn(IReadOnlyList<string> names, string where)
    {
        if (Key is not null)
            return [.. Key.Select(wanted => PlaceOf(wanted, names, where))];
        return [.. names.Index().Where(static name => IsDefaultKey(name.Item)).Take(1)
            .Select(static name => name.Index)];
    }

    static int PlaceOf(string wanted, IReadOnlyList<string> names, string where)
        => names.Index().Where(name => IsSame(name.Item, wanted)).OrderBy(name => name.Item != wanted)
            .Select(static name => (int?)name.Index).FirstOrDefault()
            ?? throw new GraphException(GraphFault.Syntax, $"{where} has no '{GraphException.Excerpt(wanted)}'",
                $"it has {GraphException.Excerpt(string.Join(", ", names))}");
}

/// <summary>Assigns subjects to the records of one file. A record with a key replaces the stored one with that key;
/// records without a key are appended like log events.</summary>
sealed class Records(DataShape shape, BlankNodes blanks)
{
    readonly Term _class = DataNames.Word(shape.Table);
    readonly Dictionary<ulong, long> _keys = [];
    readonly HashSet<string> _roles
        = shape.Roles.Select(static role => DataNames.Word(role).Text).ToHashSet(StringComparer.OrdinalIgnoreCase);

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
                GraphFault.Syntax, $"{unit} {number} has no key", "fill it in, or choose another key with --key");
        }
        var subject = DataNames.Record(shape.Table, key);
        var hash = Hashes.Sha256(Encoding.UTF8.GetBytes(subject.Text)).Prefix;
        if (!_keys.TryAdd(hash, number))
        {
            var text = GraphException.Excerpt(string.Join(", ", key));
            throw new GraphException(GraphFault.Syntax,
                $"{unit} {number} repeats the key '{text}' of {unit} {_keys[hash]}",
                "use --key to name the columns that identify a record, or --key none to store every record");
        }
        return [new(subject, RdfNames.Type, _class)];
    }

    public bool IsRole(Term property) => _roles.Contains(property.Text);

    public DataRecord End(List<Quad> quads) => new(_roles.Count == 0 ? quads : EdgeStatements.Declare(quads, IsRole),
        Replaces: quads[0].Subject.Kind == TermKind.Iri);
}

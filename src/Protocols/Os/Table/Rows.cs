using System.Collections.Immutable;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os.Table;

/// <summary>A row of the table, or as a change its removal: then it has no value.</summary>
public sealed record Row(string Key, byte[]? Value)
{
    /// <summary>Of the objects and the node of the tree that hold a row.</summary>
    const int OverheadBytes = 128;
    const int KeyBytesMax = 4_096;

    /// <summary>About what it takes in memory; never less than in a message.</summary>
    public int Bytes => OverheadBytes + (2 * Key.Length) + (Value?.Length ?? 0);

    internal static void WriteAll(CanonicalWriter writer, IReadOnlyList<Row> rows)
    {
        writer.Count(rows.Count);
        foreach (var row in rows)
        {
            writer.Text(row.Key);
            writer.Flag(row.Value is not null);
            if (row.Value is not null)
                writer.Bytes(row.Value);
        }
    }

    internal static Row[] ReadAll(ref CanonicalReader reader) => reader.List(int.MaxValue, 5, static (ref r)
        => new Row(r.Text(KeyBytesMax), r.Flag() ? r.Bytes(TableLimits.MessageBytesMax).ToArray() : null));
}

/// <summary>All rows at one moment, ordered by key. They never change, so that a copy for another replica and the
/// undoing of a refused call cost nothing.</summary>
public sealed class Rows
{
    readonly ImmutableSortedSet<Row> _rows;

    Rows(ImmutableSortedSet<Row> rows, long bytes) => (_rows, Bytes) = (rows, bytes);

    public static Rows Empty { get; } = new(ImmutableSortedSet.Create<Row>(
        Comparer<Row>.Create(static (a, b) => string.CompareOrdinal(a.Key, b.Key))), 0);

    public long Bytes { get; }

    public int Count => _rows.Count;

    public byte[]? this[string key] => _rows.TryGetValue(new Row(key, null), out var row) ? row.Value : null;

    public Rows With(params IEnumerable<Row> changes)
    {
        var (rows, bytes) = (_rows.ToBuilder(), Bytes);
        foreach (var change in changes)
        {
            if (rows.TryGetValue(change, out var old) && rows.Remove(old))
                bytes -= old.Bytes;
            if (change.Value is not null && rows.Add(change))
                bytes += change.Bytes;
        }
        return new Rows(rows.ToImmutable(), bytes);
    }

    /// <summary>Those whose keys begin with a prefix, and go on with no less than <paramref name="from"/>.</summary>
    public IEnumerable<Row> Under(string prefix, string from = "")
    {
        for (var (at, end) = (PlaceOf(prefix + from), PlaceOf(prefix + char.MaxValue)); at < end; at++)
            yield return _rows[at];
    }

    /// <summary>Takes logarithmic time.</summary>
    public int CountUnder(string prefix) => PlaceOf(prefix + char.MaxValue) - PlaceOf(prefix);

    /// <summary>How many rows stand before a key.</summary>
    public int PlaceOf(string key) => _rows.IndexOf(new Row(key, null)) is var at && at < 0 ? ~at : at;

    /// <summary>As many from a place on as one message or event takes.</summary>
    internal List<Row> PartAt(int place)
        => TableLimits.OnePart(Enumerable.Range(place, Count - place).Select(at => _rows[at]), row => row.Bytes);
}

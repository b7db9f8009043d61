using System.Collections.Immutable;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os.Table;

/// <summary>A key-value row of the service table. In a list of changes, a null value deletes the key.</summary>
public sealed record Row(string Key, byte[]? Value)
{
    /// <summary>The memory taken by a row's objects and its tree node.</summary>
    const int OverheadBytes = 128;
    const int KeyBytesMax = 4_096;

    /// <summary>The approximate size in memory; never less than the encoded size.</summary>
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

/// <summary>The Raft state machine's state: all rows, ordered by key. It is immutable, so snapshots and rollbacks cost
/// nothing.</summary>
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

    /// <summary>The rows whose keys have the prefix, starting at prefix + <paramref name="from"/>.</summary>
    public IEnumerable<Row> Under(string prefix, string from = "")
    {
        for (var (at, end) = (PlaceOf(prefix + from), PlaceOf(prefix + char.MaxValue)); at < end; at++)
            yield return _rows[at];
    }

    /// <summary>Takes logarithmic time.</summary>
    public int CountUnder(string prefix) => PlaceOf(prefix + char.MaxValue) - PlaceOf(prefix);

    /// <summary>The number of rows that sort before a key.</summary>
    public int PlaceOf(string key) => _rows.IndexOf(new Row(key, null)) is var at && at < 0 ? ~at : at;

    /// <summary>The rows from an offset on that fit into one message or journal event.</summary>
    internal List<Row> PartAt(int place)
        => TableLimits.OnePart(Enumerable.Range(place, Count - place).Select(at => _rows[at]), row => row.Bytes);
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>A key-value row of the service table. In a list of changes, a null value deletes the key.</summary>
sealed record Row(string Key, byte[]? Value)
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
sealed class Rows
{
    /// <summary>The changes between two chances to page out, which bounds the leaves that they bring into memory.
    /// </summary>
    const int BatchRows = 128;

    readonly RowNode _root;
    readonly RowPager? _pager;

    Rows(RowNode root, RowPager? pager) => (_root, _pager) = (root, pager);

    public static Rows Empty { get; } = EmptyWith(null);

    public long Bytes => _root.Bytes;

    public int Count => _root.Count;

    internal bool IsPaged => _pager is not null;

    /// <summary>The part of <see cref="Bytes"/> that belongs on disk.</summary>
    internal long PagedBytes => _pager is null ? 0 : BytesUnder(_pager.Prefix);

    /// <summary>Consecutive parts of the rows. Later versions share the parts that did not change.</summary>
    internal IEnumerable<RowNode> Sections => RowBranch.SectionsOf(_root);

    public byte[]? this[string key] => _root.Find(key);

    /// <summary>Of several changes to a row, the last one counts.</summary>
    public Rows With(params IEnumerable<Row> changes)
    {
        var rows = this;
        foreach (var batch in changes.Chunk(BatchRows))
        {
            var buffer = new RowBuffer();
            buffer.Add(batch);
            rows = rows.With(buffer);
        }
        return rows;
    }

    public Rows With(RowBuffer buffer)
    {
        var (root, hasRoom, changes) = (_root, true, buffer.Sorted());
        var nodes = new List<RowNode>();
        for (var at = 0; at < changes.Length; at += BatchRows, nodes.Clear())
        {
            root.Apply(changes.AsSpan(at, Math.Min(BatchRows, changes.Length - at)), nodes);
            root = RowBranch.RootOf(nodes) ?? new RowLeaf([], 0, _pager);
            hasRoom = hasRoom && TryTrim(root);
        }
        return new Rows(root, _pager);
    }

    /// <summary>The rows whose keys have the prefix, starting at prefix + <paramref name="from"/>.</summary>
    public IEnumerable<Row> Under(string prefix, string from = "")
        => _root.Scan(PlaceOf(prefix + from), prefix + char.MaxValue);

    /// <summary>Takes logarithmic time.</summary>
    public int CountUnder(string prefix) => PlaceOf(prefix + char.MaxValue) - PlaceOf(prefix);

    /// <summary>The number of rows that sort before a key.</summary>
    public int PlaceOf(string key) => _root.CountBefore(key);

    /// <param name="pager">Null to keep all rows in memory.</param>
    internal static Rows EmptyWith(RowPager? pager) => new(new RowLeaf([], 0, pager), pager);

    /// <summary>Takes logarithmic time.</summary>
    internal long BytesUnder(string prefix) => _root.BytesBefore(prefix + char.MaxValue) - _root.BytesBefore(prefix);

    /// <summary>The rows from an offset on that fit into one message or journal event.</summary>
    internal List<Row> PartAt(int place) => TableLimits.OnePart(_root.Scan(place), row => row.Bytes);

    /// <summary>False while rows stay in memory because the disk does not take them.</summary>
    internal bool TryTrim() => TryTrim(_root);

    bool TryTrim(RowNode root) => _pager is null || root.DirtyBytes <= _pager.BufferBytes || root.TryPageOut();
}

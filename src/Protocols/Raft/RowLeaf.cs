using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Raft;

/// <summary>A leaf of the row tree. Its rows are in memory, in a page on disk, or both.</summary>
sealed class RowLeaf : RowNode
{
    /// <summary>A larger row has a leaf of its own.</summary>
    const int BytesMax = 64 << 10;
    const int RowsMax = 128;

    readonly RowPager? _pager;
    volatile Row[]? _rows;
    StoredArray<byte> _page;

    public RowLeaf(Row[] rows, long bytes, RowPager? pager)
    {
        _rows = rows;
        (_pager, Count, Bytes) = (pager, rows.Length, bytes);
        if (rows.Length == 0)
            return;
        FirstKey = rows[0].Key;
        DirtyBytes = pager is not null && pager.Covers(FirstKey) && pager.Covers(rows[^1].Key) ? bytes : 0;
    }

    public Row[] Load()
    {
        if (_rows is { } loaded)
            return loaded;
        var rows = _pager!.Read(_page);
        _rows = rows;
        _pager.Cache(this);
        return rows;
    }

    /// <summary>Only for a leaf that has a page.</summary>
    public void Unload() => _rows = null;

    public override RowNode[] With(Row change)
    {
        var rows = Load();
        var (at, isFound) = Seek(rows, change.Key);
        if (!isFound && change.Value is null)
            return [this];
        var (rest, bytes) = isFound ? (at + 1, Bytes - rows[at].Bytes) : (at, Bytes);
        return change.Value is null ? LeavesOf([.. rows.AsSpan(0, at), .. rows.AsSpan(rest)], bytes)
            : LeavesOf([.. rows.AsSpan(0, at), change, .. rows.AsSpan(rest)], bytes + change.Bytes, at + 1);
    }

    public override RowNode? TryMerge(RowNode next)
        => next is RowLeaf other && Count + other.Count <= RowsMax / 2 && Bytes + other.Bytes <= BytesMax / 2
            ? new RowLeaf([.. Load(), .. other.Load()], Bytes + other.Bytes, _pager) : null;

    public override byte[]? Find(string key)
    {
        var rows = Load();
        return Seek(rows, key) is (var at, true) ? rows[at].Value : null;
    }

    // A single row may be large, so it is not loaded.
    public override int CountBefore(string key)
        => Count != 1 ? Seek(Load(), key).At : string.CompareOrdinal(FirstKey, key) < 0 ? 1 : 0;

    public override long BytesBefore(string key)
        => CountBefore(key) is var at && at == Count ? Bytes : BytesOf(Load().AsSpan(0, at));

    public override (RowLeaf Leaf, int Offset) LeafAt(int offset) => (this, offset);

    public override bool TryPageOut()
    {
        if (_pager!.TryWrite(Load()) is not { } page)
            return false;
        (_page, DirtyBytes) = (page, 0);
        Unload();
        return true;
    }

    static long BytesOf(ReadOnlySpan<Row> rows)
    {
        var bytes = 0L;
        foreach (var row in rows)
            bytes += row.Bytes;
        return bytes;
    }

    static (int At, bool IsFound) Seek(Row[] rows, string key)
    {
        var at = rows.AsSpan().BinarySearch(new SoughtKey(key));
        return at < 0 ? (~at, false) : (at, true);
    }

    /// <param name="splitAt">Splitting after the new row leaves full leaves behind ascending keys.</param>
    RowNode[] LeavesOf(Row[] rows, long bytes, int splitAt = 0)
    {
        if (rows.Length == 0)
            return [];
        if (rows.Length == 1 || (rows.Length <= RowsMax && bytes <= BytesMax))
            return [new RowLeaf(rows, bytes, _pager)];
        var at = Math.Clamp(splitAt, rows.Length / 2, rows.Length - 1);
        var lower = BytesOf(rows.AsSpan(0, at));
        return [.. LeavesOf(rows[..at], lower, splitAt), .. LeavesOf(rows[at..], bytes - lower)];
    }

    readonly struct SoughtKey(string key) : IComparable<Row>
    {
        public int CompareTo(Row? other) => string.CompareOrdinal(key, other?.Key);
    }
}

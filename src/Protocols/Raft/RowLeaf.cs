using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph;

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

    public override void Apply(ReadOnlySpan<Row> changes, List<RowNode> result)
    {
        ReadOnlySpan<Row> rest = Load();
        var merged = new List<Row>(rest.Length + changes.Length);
        var (bytes, splitAt, isChanged) = (Bytes, 0, false);
        foreach (var change in changes)
        {
            var (at, isFound) = Seek(rest, change.Key);
            merged.AddRange(rest[..at]);
            bytes -= isFound ? rest[at].Bytes : 0;
            rest = rest[(isFound ? at + 1 : at)..];
            isChanged |= isFound || change.Value is not null;
            if (change.Value is null)
                continue;
            merged.Add(change);
            (bytes, splitAt) = (bytes + change.Bytes, merged.Count);
        }
        merged.AddRange(rest);
        if (isChanged)
            AddLeaves(CollectionsMarshal.AsSpan(merged), bytes, splitAt, result);
        else
            result.Add(this);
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

    /// <param name="splitAt">Splitting after the last new row leaves full leaves behind ascending keys.</param>
    void AddLeaves(ReadOnlySpan<Row> rows, long bytes, int splitAt, List<RowNode> result)
    {
        while (rows.Length > 1 && (rows.Length > RowsMax || bytes > BytesMax))
        {
            var countMax = Math.Min(RowsMax, Math.Clamp(splitAt, rows.Length / 2, rows.Length - 1));
            var (count, taken) = (1, (long)rows[0].Bytes);
            while (count < countMax && taken + rows[count].Bytes <= BytesMax)
                taken += rows[count++].Bytes;
            result.Add(new RowLeaf([.. rows[..count]], taken, _pager));
            rows = rows[count..];
            (bytes, splitAt) = (bytes - taken, splitAt - count);
        }
        if (!rows.IsEmpty)
            result.Add(new RowLeaf([.. rows], bytes, _pager));
    }
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A blob and the vertex that names it; all vertices of a shard are of one application.</summary>
readonly record struct NamedBlob(Bytes32 Data, ushort Segment, BlobRef Blob)
{
    public (Bytes32, ushort) Vertex => (Data, Segment);

    public int CompareTo(AtomId id) => Data.CompareTo(id.Data) is not 0 and var order ? order
        : Segment.CompareTo(id.Segment);
}

/// <summary>The blobs of a shard's live vertices, sorted by address and updated incrementally from cut to cut. Each
/// layout shares the rows of the previous one, so it takes four bytes per blob, and only changed atoms are
/// read.</summary>
sealed class ShardContent
{
    /// <summary>Bounds both the rows beyond twice the blob count and the removed rows that are kept for
    /// reuse.</summary>
    const int SpareMax = 4096;

    readonly Dictionary<(Bytes32, ushort), int> _left = [];
    PagedRows<NamedBlob> _rows = new();
    int[] _order;

    /// <summary>Reads all atoms.</summary>
    public ShardContent(ShardCut cut)
    {
        foreach (var (id, blob) in cut.Blobs())
            _rows.Add(new NamedBlob(id.Data, id.Segment, blob));
        _order = [.. Enumerable.Range(0, _rows.Count)];
        Array.Sort(_order, (one, other) => _rows[one].Vertex.CompareTo(_rows[other].Vertex));
        (Cut, Layout) = (cut.Versions, new ChunkLayout(_rows, _order));
    }

    public VersionVector Cut { get; private set; }

    public ChunkLayout Layout { get; private set; }

    /// <param name="cut">May be earlier than, later than or concurrent with the current cut.</param>
    /// <param name="changed">A superset of the vertices whose blob differs there, without duplicates.</param>
    public void MoveTo(VersionVector cut, IEnumerable<(AtomId Id, BlobRef? Blob)> changed)
    {
        var edits = new List<(int Place, bool IsThere, int? Row)>();
        foreach (var (id, blob) in changed.OrderBy(static one => one.Id))
        {
            var (place, isThere) = Find(id);
            if ((isThere ? _rows[_order[place]].Blob : null) == blob)
                continue;
            edits.Add((place, isThere, blob is { } named ? RowOf(new NamedBlob(id.Data, id.Segment, named)) : null));
            if (isThere && _left.Count == SpareMax)
                _left.Clear();
            if (isThere)
                _left[(id.Data, id.Segment)] = _order[place];
        }
        Cut = cut;
        if (edits.Count == 0)
            return;
        _order = Edited(edits);
        if (_rows.Count > 2L * _order.Length + SpareMax)
            Compact();
        Layout = new ChunkLayout(_rows, _order);
    }

    (int Place, bool IsThere) Find(AtomId id)
    {
        var (low, high) = (0, _order.Length);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_rows[_order[middle]].CompareTo(id) < 0) low = middle + 1;
            else high = middle;
        }
        return (low, low < _order.Length && _rows[_order[low]].CompareTo(id) == 0);
    }

    // Reusing a row also reuses its hashes.
    int RowOf(NamedBlob blob) => _left.Remove(blob.Vertex, out var row) && _rows[row] == blob ? row : _rows.Add(blob);

    int[] Edited(List<(int Place, bool IsThere, int? Row)> edits)
    {
        var order = new int[_order.Length + edits.Sum(static one => (one.Row is null ? 0 : 1) - (one.IsThere ? 1 : 0))];
        var (from, to) = (0, 0);
        foreach (var (place, isThere, row) in edits)
        {
            _order.AsSpan(from..place).CopyTo(order.AsSpan(to));
            (from, to) = (isThere ? place + 1 : place, to + place - from);
            if (row is { } added)
                order[to++] = added;
        }
        _order.AsSpan(from).CopyTo(order.AsSpan(to));
        return order;
    }

    void Compact()
    {
        var rows = new PagedRows<NamedBlob>();
        (_order, _rows) = ([.. _order.Select(row => rows.Add(_rows[row]))], rows);
        _left.Clear();
    }
}

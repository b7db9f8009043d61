using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Keeps the leaves under one key prefix in encrypted temporary pages, with a FIFO cache. The pages only stand
/// in for memory: the journal makes rows durable, and its replay writes the pages again. Thread-safe.</summary>
sealed class RowPager(string prefix, IndexStore store, RotatingKey key, Entropy entropy)
{
    readonly Lock _gate = new();
    readonly Queue<RowLeaf> _cached = [];
    long _cachedBytes;

    public string Prefix => prefix;

    /// <summary>The limit for the changed leaves of a tree, and also for the cache.</summary>
    public required long BufferBytes { get; init; }

    static ReadOnlySpan<byte> AssociatedData => "page"u8;

    public bool Covers(string rowKey) => rowKey.StartsWith(prefix, StringComparison.Ordinal);

    /// <returns>Null if the disk is full.</returns>
    public StoredArray<byte>? TryWrite(Row[] rows) => store.TryStore<byte>(
        key.Wrap(Fields.Join(writer => Row.WriteAll(writer, rows)), AssociatedData, entropy));

    public Row[] Read(StoredArray<byte> page)
    {
        var reader = new CanonicalReader(key.Unwrap(page.Read(), AssociatedData)
            ?? throw new InvalidDataException("a page of the service table is damaged; restart the node"));
        return Row.ReadAll(ref reader);
    }

    /// <summary>Registers a leaf that was just loaded, and unloads the oldest ones.</summary>
    public void Cache(RowLeaf leaf)
    {
        lock (_gate)
        {
            while (_cachedBytes > BufferBytes && _cached.TryDequeue(out var oldest))
            {
                oldest.Unload();
                _cachedBytes -= oldest.Bytes;
            }
            _cached.Enqueue(leaf);
            _cachedBytes += leaf.Bytes;
        }
    }
}

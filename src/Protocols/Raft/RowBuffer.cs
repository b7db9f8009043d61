using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Raft;

/// <summary>Collects changes, to apply only the last one of each row, in key order. Applied one by one, each would copy
/// a path of the tree, and one with a random key, such as a FIFO deduplication id, would read and write a page.
/// </summary>
sealed class RowBuffer
{
    readonly Dictionary<string, Row> _changes = [];

    public long Bytes { get; private set; }

    /// <summary>The last change of a row; null if there is none.</summary>
    public Row? this[string key] => _changes.GetValueOrDefault(key);

    public void Add(params ReadOnlySpan<Row> changes)
    {
        foreach (var change in changes)
        {
            ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_changes, change.Key, out _);
            Bytes += change.Bytes - (last?.Bytes ?? 0);
            last = change;
        }
    }

    public Row[] Sorted()
    {
        Row[] changes = [.. _changes.Values];
        Array.Sort(changes, static (left, right) => string.CompareOrdinal(left.Key, right.Key));
        return changes;
    }
}

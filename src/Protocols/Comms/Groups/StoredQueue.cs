using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>A persistent queue that stores each item as a separate part, so writes stay small as it grows.</summary>
sealed class StoredQueue(string prefix)
{
    /// <summary>The approximate overhead per item, so that empty items count too.</summary>
    const int ItemBytes = 40;

    readonly SortedDictionary<long, byte[]> _items = [];
    readonly List<long> _removed = [];
    long _unstored = 1;

    public long Next { get; set; } = 1;

    public int Bytes { get; private set; }

    public bool IsEmpty => _items.Count == 0;

    public IEnumerable<KeyValuePair<long, byte[]>> Items => _items;

    public long Add(byte[] item)
    {
        _items[Next] = item;
        Bytes += item.Length + ItemBytes;
        return Next++;
    }

    public void Remove(long number)
    {
        if (!_items.Remove(number, out var item))
            return;
        Bytes -= item.Length + ItemBytes;
        CryptographicOperations.ZeroMemory(item);
        if (number < _unstored)
            _removed.Add(number);
    }

    public void Store(IParts parts)
    {
        _removed.ForEach(number => parts.Erase(PartNames.Of(prefix, number)));
        _removed.Clear();
        for (var number = Math.Max(_unstored, _items.Keys.FirstOrDefault(Next)); number < Next; number++)
        {
            if (_items.TryGetValue(number, out var item))
                parts.Put(PartNames.Of(prefix, number), item);
        }
        if (_unstored != Next)
            parts.Put(prefix, Fields.Join(writer => writer.I64(Next)));
        _unstored = Next;
    }

    public void Restore(IReadOnlyDictionary<string, byte[]> parts)
    {
        foreach (var (number, item) in parts.Numbered(prefix))
        {
            Next = number;
            Add([.. item]);
        }
        _unstored = Next = parts.TryGetValue(prefix, out var next) ? Fields.Split(next, static (ref r) => r.I64()) : 1;
    }
}

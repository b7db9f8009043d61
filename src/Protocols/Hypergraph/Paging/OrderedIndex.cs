using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A table of an <see cref="IndexDatabase"/>: an ordered map of byte strings. Changes wait in a sorted buffer,
/// which reads merge with the file. Callers must not change the arrays that they pass or receive.</summary>
sealed class OrderedIndex
{
    /// <summary>The memory of a buffered row besides its key and value.</summary>
    const int RowOverheadBytes = 136;

    /// <summary>Most scans want one row, so their reads start small and double.</summary>
    const int FirstReadRows = 2, ReadRowsMax = 256;

    readonly IndexDatabase _database;
    readonly string _name;
    readonly IndexCounter _count;
    readonly SortedSet<BufferedRow> _buffer = new(BufferedRow.ByKey);
    bool _hasStoredRows, _isCleared;
    long _version;

    /// <summary>A lookup often precedes a change of the same row.</summary>
    (byte[] Key, byte[]? Value)? _lastRead;

    public OrderedIndex(IndexDatabase database, string name)
    {
        (_database, _name, _count) = (database, name, database.Counter($"rows of {name}"));
        _hasStoredRows = Count > 0;
    }

    public long Count => _count.Value;

    public long BufferedBytes { get; private set; }

    /// <summary>Null if the file is up to date.</summary>
    public TableChanges? Changes => _isCleared || _buffer.Count > 0 ? new(_name, _isCleared, _buffer) : null;

    public byte[]? Find(byte[] key)
        => _buffer.TryGetValue(new BufferedRow(key), out var row) ? row.Value : FindStored(key);

    /// <returns>The value that was replaced, if any.</returns>
    public byte[]? Put(byte[] key, ReadOnlySpan<byte> value) => Set(key, value.ToArray());

    /// <returns>The value that was removed, if any.</returns>
    public byte[]? Remove(byte[] key) => Set(key, null);

    /// <summary>Reads a value of <see cref="PutRow"/>.</summary>
    public T? FindRow<T>(byte[] key) where T : unmanaged => RowOf<T>(Find(key));

    /// <summary>Stores a struct in its memory layout, which is thereby part of <see cref="IndexDatabase.Format"/>. It
    /// must have no padding.</summary>
    public T? PutRow<T>(byte[] key, T row) where T : unmanaged
        => RowOf<T>(Put(key, MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in row))));

    public T? RemoveRow<T>(byte[] key) where T : unmanaged => RowOf<T>(Remove(key));

    public IEnumerable<(byte[] Key, T Row)> ScanRows<T>(byte[] prefix, byte[]? from = null) where T : unmanaged
        => ScanRows<T>(ScanRange.Under(prefix, from));

    public IEnumerable<(byte[] Key, T Row)> ScanRows<T>(ScanRange range) where T : unmanaged
        => Scan(range).Select(static entry => (entry.Key, MemoryMarshal.Read<T>(entry.Value)));

    public IEnumerable<(byte[] Key, byte[] Value)> Scan(byte[] prefix, byte[]? from = null)
        => Scan(ScanRange.Under(prefix, from));

    /// <summary>Reads rows lazily. The table may change meanwhile.</summary>
    public IEnumerable<(byte[] Key, byte[] Value)> Scan(ScanRange range)
    {
        for (long? version = null; version != _version && Count > 0;)
        {
            version = _version;
            foreach (var row in Merge(range))
            {
                yield return row;
                if (version == _version)
                    continue;
                range = range.After(row.Key);
                break;
            }
        }
    }

    public void Clear()
    {
        var isCleared = _isCleared || _hasStoredRows;
        _count.Value = 0;
        DropBuffer();
        _isCleared = isCleared;
    }

    /// <summary>The file now has exactly the table's rows.</summary>
    public void DropBuffer()
    {
        _buffer.Clear();
        (_hasStoredRows, _isCleared, BufferedBytes, _lastRead) = (Count > 0, false, 0, null);
        _version++;
    }

    static T? RowOf<T>(byte[]? value) where T : unmanaged => value is null ? null : MemoryMarshal.Read<T>(value);

    static int SizeOf(BufferedRow row) => RowOverheadBytes + row.Key.Length + (row.Value?.Length ?? 0);

    byte[]? FindStored(byte[] key)
    {
        if (_hasStoredRows && _lastRead?.Key.AsSpan().SequenceEqual(key) != true)
            _lastRead = (key, _database.File!.Find(_name, key));
        return _lastRead?.Value;
    }

    byte[]? Set(byte[] key, byte[]? value)
    {
        var fresh = new BufferedRow(key);
        var before = _buffer.TryGetValue(fresh, out var row) ? row.Value : FindStored(key);
        if (before is null ? value is null : value is not null && before.AsSpan().SequenceEqual(value))
            return before;
        if (row is null)
        {
            fresh.IsStored = before is not null;
            _buffer.Add(row = fresh);
        }
        else
            BufferedBytes -= SizeOf(row);
        row.Value = value;
        if (value is null && !row.IsStored) _buffer.Remove(row);
        else BufferedBytes += SizeOf(row);
        _count.Value += (value is null ? 0 : 1) - (before is null ? 0 : 1);
        _version++;
        _database.SpillIfFull();
        return before;
    }

    IEnumerable<(byte[] Key, byte[] Value)> Merge(ScanRange range)
    {
        using var stored = ReadStored(range).GetEnumerator();
        var hasStored = stored.MoveNext();
        foreach (var row in range.Of(_buffer))
        {
            for (; hasStored && range.Compare(stored.Current.Key, row.Key) < 0; hasStored = stored.MoveNext())
                yield return stored.Current;
            if (row.Value is not null)
                yield return (row.Key, row.Value);
            if (hasStored && range.Compare(stored.Current.Key, row.Key) == 0)
                hasStored = stored.MoveNext();
        }
        for (; hasStored; hasStored = stored.MoveNext())
            yield return stored.Current;
    }

    IEnumerable<(byte[] Key, byte[] Value)> ReadStored(ScanRange range)
    {
        for (var max = FirstReadRows; _hasStoredRows; max = Math.Min(2 * max, ReadRowsMax))
        {
            var rows = _database.File!.Read(_name, range, max);
            foreach (var row in rows)
                yield return row;
            if (rows.Count < max)
                yield break;
            range = range.After(rows[^1].Key);
        }
    }
}

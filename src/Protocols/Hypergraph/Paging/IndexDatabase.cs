using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A number that is committed with the tables of an <see cref="IndexDatabase"/>.</summary>
sealed class IndexCounter
{
    public long Value { get; set; }
}

/// <summary>The derived tables and counters of one owner. A commit stores them with a mark, which says what they were
/// derived from. After a restart the owner either confirms that mark and continues from it, or clears the database.
/// Changes never fail for lack of space: they stay in memory. Only one thread at a time may use it.</summary>
sealed class IndexDatabase
{
    /// <summary>Increase this when the layout or the meaning of any owner's rows, counters or mark changes. Files of
    /// another format are rebuilt.</summary>
    public const int Format = 1;

    readonly Dictionary<string, OrderedIndex> _tables = [];
    readonly SortedDictionary<string, IndexCounter> _counters = new(StringComparer.Ordinal);
    readonly long _bufferBytes;

    /// <summary>The size of the buffers when the disk last refused them.</summary>
    long _refusedBytes;

    /// <param name="file">Null to keep everything in memory.</param>
    /// <param name="bufferBytes">The memory of changes at which a commit is due.</param>
    public IndexDatabase(IIndexFile? file = null, long bufferBytes = 0)
    {
        (File, _bufferBytes) = (file, bufferBytes);
        if (file?.ReadHeader() is not { } header || !TryLoad(header))
            Clear();
    }

    public IIndexFile? File { get; }

    /// <summary>That of the last commit; null if the file is not in a committed state.</summary>
    public byte[]? Mark { get; private set; }

    public bool HasFile { get; private set; }

    /// <summary>The owner should commit as soon as its tables are consistent.</summary>
    public bool IsCommitDue
        => File is not null && (NewBytes >= _bufferBytes || (HasFile && Mark is null && _refusedBytes == 0));

    /// <summary>A small database is rebuilt so quickly that it needs no file.</summary>
    public bool IsWorthKeeping => File is not null && (HasFile || NewBytes >= _bufferBytes / 16);

    long NewBytes
    {
        get
        {
            var bytes = -_refusedBytes;
            foreach (var table in _tables.Values)
                bytes += table.BufferedBytes;
            return bytes;
        }
    }

    /// <param name="name">Lower-case letters and underscores.</param>
    public OrderedIndex Table(string name)
        => _tables.TryGetValue(name, out var table) ? table : _tables[name] = new OrderedIndex(this, name);

    public IndexCounter Counter(string name)
        => _counters.TryGetValue(name, out var counter) ? counter : _counters[name] = new IndexCounter();

    public void Commit(byte[] mark) => Write(mark);

    /// <summary>Bounds the memory of a long change. A crash before the next commit then costs a rebuild.</summary>
    public void SpillIfFull()
    {
        if (File is not null && NewBytes >= 2 * _bufferBytes)
            Write(mark: null);
    }

    /// <summary>Empties all tables and counters, and deletes the file.</summary>
    public void Clear()
    {
        File?.Delete();
        foreach (var counter in _counters.Values)
            counter.Value = 0;
        DropBuffers();
        (Mark, HasFile) = (null, false);
    }

    /// <summary>Uncommitted changes are lost.</summary>
    public void Close() => File?.Close();

    void Write(byte[]? mark)
    {
        if (File is null)
            return;
        TableChanges[] changes = [.. _tables.Values.Select(static table => table.Changes).OfType<TableChanges>()];
        if (!File.TryWrite(changes, Fields.Join(writer => WriteHeader(writer, mark))))
        {
            _refusedBytes += NewBytes;
            return;
        }
        DropBuffers();
        (Mark, HasFile) = (mark, true);
    }

    void DropBuffers()
    {
        _refusedBytes = 0;
        foreach (var table in _tables.Values)
            table.DropBuffer();
    }

    // Rows use the machine's byte order, so the format number does too.
    void WriteHeader(CanonicalWriter writer, byte[]? mark)
    {
        writer.Raw(BitConverter.GetBytes(Format));
        writer.Flag(mark is not null);
        writer.Bytes(mark);
        foreach (var (name, counter) in _counters.Where(static pair => pair.Value.Value != 0))
        {
            writer.Text(name);
            writer.I64(counter.Value);
        }
    }

    bool TryLoad(byte[] header)
    {
        var reader = new CanonicalReader(header);
        if (!reader.Raw(sizeof(int)).SequenceEqual(BitConverter.GetBytes(Format)) || !reader.Flag())
            return false;
        (Mark, HasFile) = (reader.Bytes(int.MaxValue).ToArray(), true);
        while (reader is { Failed: false, Remaining: > 0 })
            Counter(reader.Text(ushort.MaxValue)).Value = reader.I64();
        return reader.Complete;
    }
}

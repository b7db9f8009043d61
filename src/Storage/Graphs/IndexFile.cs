using QuilActors.Storage.Encryption;
using QuilActors.Storage.Indexes;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>One shard's open index file, with its connections and Bloom filter. One thread writes; any thread may
/// borrow a reader.</summary>
/// <param name="shards">The number of files that share the memory budget.</param>
sealed class IndexFile(string path, int shards, StorageKey? key) : IDisposable
{
    const int WriterCacheBytes = 32 << 20;

    /// <summary>For each snapshot.</summary>
    const int ReaderCacheBytes = 16 << 20;

    const int FilterBytes = 16 << 20;

    const int LogBytes = 16 << 20;

    /// <summary>Readers that stay open for the next snapshots.</summary>
    const int SpareReaders = 256;

    /// <summary>Fewer free pages than this do not justify a rebuild.</summary>
    const int FreePagesMax = 32;

    readonly Stack<IndexConnection> _readers = [];
    bool _isClosed;

    public string Path => path;

    public IndexConnection Writer { get; } = new(path, raw.SQLITE_OPEN_READWRITE, WriterCacheBytes / shards, key);

    /// <summary>Covers all rows once it has been set or <see cref="Scan"/> has run.</summary>
    public TermFilter Filter { get; set; } = NewFilter(0, shards);

    /// <summary>The approximate row count.</summary>
    public long Rows { get; set; }

    /// <summary>Most of its pages are free.</summary>
    public bool IsMostlyFree => Writer.Run("PRAGMA freelist_count") is > FreePagesMax and var free
        && 2 * free > Writer.Run("PRAGMA page_count");

    public static TermFilter NewFilter(long rows, int shards) => new(rows, FilterBytes / shards);

    /// <summary>Creates an empty file with owner-only permissions, replacing any existing one.</summary>
    public static void Create(string path)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        foreach (var ending in (string[])["", "-wal", "-shm", "-journal"])
            File.Delete(path + ending);
        File.WriteAllBytes(path, []);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Rebuilds the Bloom filter, sized for <see cref="Rows"/>.</summary>
    /// <param name="take">Called for each row.</param>
    public void Scan(Action<IndexRow>? take = null)
    {
        var filter = NewFilter(Rows, shards);
        using var rows = Writer.Open(IndexSchema.Rows);
        for (Rows = 0; rows.Next(); Rows++)
        {
            var row = IndexRow.At(rows);
            filter.Add(row);
            take?.Invoke(row);
        }
        Filter = filter;
    }

    public void BeginChange()
    {
        IndexSchema.LimitLog(Writer, LogBytes / shards);
        Writer.Run("BEGIN");
    }

    public IndexConnection TakeReader()
    {
        lock (_readers)
        {
            if (_readers.TryPop(out var reader))
                return reader;
        }
        return new IndexConnection(path, raw.SQLITE_OPEN_READONLY, ReaderCacheBytes / shards, key);
    }

    public void TakeBack(IndexConnection reader)
    {
        lock (_readers)
        {
            if (!_isClosed && _readers.Count * shards < SpareReaders && reader.TryEndTransaction())
                _readers.Push(reader);
            else
                reader.Dispose();
        }
    }

    /// <summary>Borrowed readers remain usable.</summary>
    public void Dispose()
    {
        lock (_readers)
        {
            _isClosed = true;
            while (_readers.TryPop(out var reader))
                reader.Dispose();
        }
        Writer.Dispose();
    }
}

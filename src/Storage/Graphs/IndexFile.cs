using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>The open file of one shard: its connections, and what is known of it in memory. One thread writes;
/// readers are taken and given back by any.</summary>
/// <param name="shards">Of the index, whose files share its memory.</param>
sealed class IndexFile(string path, int shards) : IDisposable
{
    const int WriterCacheBytes = 32 << 20;

    /// <summary>For each snapshot.</summary>
    const int ReaderCacheBytes = 16 << 20;

    const int FilterBytes = 16 << 20;

    const int LogBytes = 16 << 20;

    /// <summary>Readers that stay open for the next snapshots.</summary>
    const int SpareReaders = 256;

    /// <summary>Less than that is not worth a new file.</summary>
    const int FreePagesMax = 32;

    readonly Stack<IndexConnection> _readers = [];
    bool _isClosed;

    public string Path => path;

    public IndexConnection Writer { get; } = new(path, raw.SQLITE_OPEN_READWRITE, WriterCacheBytes / shards);

    /// <summary>Has all rows, once it was set or <see cref="Scan"/> has run.</summary>
    public TermFilter Filter { get; set; } = NewFilter(0, shards);

    /// <summary>About how many.</summary>
    public long Rows { get; set; }

    /// <summary>Most of its pages are free.</summary>
    public bool IsHollow => Writer.Run("PRAGMA freelist_count") is > FreePagesMax and var free
        && 2 * free > Writer.Run("PRAGMA page_count");

    public static TermFilter NewFilter(long rows, int shards) => new(rows, FilterBytes / shards);

    /// <summary>An empty file in the place of what is there, for its owner alone.</summary>
    public static void Create(string path)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        foreach (var ending in (string[])["", "-wal", "-shm", "-journal"])
            File.Delete(path + ending);
        File.WriteAllBytes(path, []);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Makes a new filter of its rows, for so many as <see cref="Rows"/> says.</summary>
    /// <param name="take">Sees each.</param>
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
        return new IndexConnection(path, raw.SQLITE_OPEN_READONLY, ReaderCacheBytes / shards);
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

    /// <summary>Readers that are out go on.</summary>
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

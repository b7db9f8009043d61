using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Os;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>One SQLite file with the statements of all shards, so that a join is a lookup and not one for each shard.
/// It holds nothing that they do not: it may be behind, ahead, of another node, or gone. One caller at a time, who
/// disposes it after any failure; its snapshots are read beside that, and may outlive it.</summary>
public sealed class GraphIndex : IDisposable
{
    /// <summary>A new file is written from beginning to end, and sorts are fastest in the processor's cache.</summary>
    const int BuilderCacheBytes = 2 << 20;
    const int WriterCacheBytes = 48 << 20;
    const int ReaderCacheBytes = 24 << 20;

    /// <summary>So many new statements, and half as many as there are, are written sooner with all others into a new
    /// file than each to its place in this one.</summary>
    const int ManyStatements = 5_000;

    readonly Stack<IndexConnection> _readers = [];
    readonly string _path;
    readonly bool _isTrusted;
    readonly byte[] _salt;
    IndexConnection _writer;
    TermNumbers? _numbers;
    GraphView? _shown;
    int _snapshots;
    bool _isClosed;

    /// <param name="path">Made if it is not there.</param>
    /// <param name="isTrusted">This process has checked the file before.</param>
    /// <param name="salt">16 bytes for a new file; a secret, wherever users write.</param>
    public GraphIndex(string path, bool isTrusted = false, byte[]? salt = null)
    {
        (_path, _isTrusted, _salt) = (Path.GetFullPath(path), isTrusted, salt ?? new byte[TermNumbers.SaltBytes]);
        if (!File.Exists(_path))
            Create(_path);
        _writer = new IndexConnection(_path, SqliteOpenMode.ReadWrite, WriterCacheBytes);
    }

    /// <summary>Whether a new file would mend it.</summary>
    public static bool IsDamage(Exception fault) => fault is InvalidDataException or SqliteException
    {
        SqliteErrorCode: raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR or raw.SQLITE_CONSTRAINT
            or raw.SQLITE_READONLY,
    };

    /// <summary>An empty file in the place of what is there, for its owner alone.</summary>
    public static void Create(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        foreach (var ending in (string[])["", "-wal", "-shm", "-journal"])
            File.Delete(path + ending);
        File.WriteAllBytes(path, []);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Makes it show a view. From the second time on that takes as long as there are changes.</summary>
    /// <returns>How many atoms it had otherwise.</returns>
    public long Follow(GraphView view, CancellationToken cancel = default)
    {
        long held;
        using (cancel.Register(_writer.Interrupt))
        {
            _numbers ??= IndexSchema.Open(_writer, check: !_isTrusted);
            held = _shown?.StatementCount ?? (_numbers is null ? 0 : _writer.Run("SELECT count(*) FROM atoms") ?? 0);
        }
        var isNew = _numbers is null
            || (view.StatementCount - held >= Math.Max(ManyStatements, held / 2) && Volatile.Read(ref _snapshots) == 0);
        if (isNew)
            BeginAnew();
        using var interrupt = cancel.Register(_writer.Interrupt);
        using var writer = new IndexWriter(_writer, _numbers!, _path, cancel);
        if (isNew)
        {
            writer.Fill(view);
            IndexSchema.Complete(_writer);
            _writer.Cache(WriterCacheBytes);
        }
        else if (_shown?.Placement == view.Placement) writer.Apply(view.Since(_shown));
        else writer.Compare(view);
        _writer.Execute("PRAGMA shrink_memory");
        _shown = view;
        return writer.Changed;
    }

    /// <summary>Of the view that it followed last.</summary>
    public IndexSnapshot Snapshot()
    {
        IndexConnection? reader;
        lock (_readers)
            _readers.TryPop(out reader);
        reader ??= new IndexConnection(_path, SqliteOpenMode.ReadOnly, ReaderCacheBytes);
        try
        {
            var snapshot = new IndexSnapshot(reader, _numbers!, TakeBack);
            Interlocked.Increment(ref _snapshots);
            return snapshot;
        }
        catch (SqliteException)
        {
            reader.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        lock (_readers)
            _isClosed = true;
        CloseAll();
    }

    void BeginAnew()
    {
        CloseAll();
        Create(_path);
        _writer = new IndexConnection(_path, SqliteOpenMode.ReadWrite, BuilderCacheBytes);
        _numbers = IndexSchema.Begin(_writer, _salt);
    }

    void CloseAll()
    {
        lock (_readers)
        {
            while (_readers.TryPop(out var reader))
                reader.Dispose();
        }
        _writer.Dispose();
    }

    void TakeBack(IndexConnection reader)
    {
        lock (_readers)
        {
            if (!_isClosed && reader.TryEndTransaction()) _readers.Push(reader);
            else reader.Dispose();
            Interlocked.Decrement(ref _snapshots);
        }
    }
}

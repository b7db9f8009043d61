using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Os;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>One SQLite file with the statements of all shards, so that a join is a lookup and not one for each shard.
/// It holds nothing that they do not: it may be behind, ahead, of another node, or gone. One caller at a time, who
/// disposes it after any failure; its snapshots are read beside that, and may outlive it.</summary>
public sealed class GraphIndex : IDisposable
{
    const int WriterCacheBytes = 48 << 20;
    const int ReaderCacheBytes = 24 << 20;

    readonly Stack<IndexConnection> _readers = [];
    readonly IndexConnection _writer;
    readonly string _path;
    readonly bool _isTrusted;
    GraphView? _shown;
    bool _isClosed;

    /// <param name="path">Made if it is not there.</param>
    /// <param name="isTrusted">This process has checked the file before.</param>
    public GraphIndex(string path, bool isTrusted = false)
    {
        (_path, _isTrusted) = (Path.GetFullPath(path), isTrusted);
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
        using var interrupt = cancel.Register(_writer.Interrupt);
        var writer = new IndexWriter(_writer, cancel);
        if (_shown is null)
            IndexSchema.Bring(_writer, check: !_isTrusted);
        if (_shown?.Placement == view.Placement) writer.Apply(view.Since(_shown));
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
            return new IndexSnapshot(reader, TakeBack);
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
        {
            _isClosed = true;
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
        }
    }
}

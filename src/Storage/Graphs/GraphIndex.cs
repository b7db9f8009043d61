using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Indexes;
using QuilActors.Storage.Migrations;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>The quad index: one SQLite file per shard, holding only derived data. A file that is stale, ahead, from
/// another node, missing or damaged is repaired individually when opened. Not thread-safe; dispose it after any
/// failure. Its snapshots may be read concurrently and may outlive it.</summary>
/// <param name="folder">Created if missing.</param>
sealed class GraphIndex(string folder) : IDisposable
{
    const int ManyRows = 5_000;

    IndexFile?[] _files = [];
    TermNumbers? _numbers;
    GraphView? _shown;
    int _snapshots;

    /// <summary>This process has checked the files before.</summary>
    public bool IsTrusted { get; init; }

    /// <summary>16 bytes, used if no file has a salt yet. Must be secret wherever users can write.</summary>
    public byte[]? Salt { get; init; }

    /// <summary>Gets a line for each file that is found damaged when it is opened.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Null if the files are not encrypted. Those with another key are rebuilt.</summary>
    internal StorageKey? Key { get; init; }

    TermNumbers Numbers => _numbers ??= new TermNumbers(Salt ?? new byte[TermNumbers.SaltBytes]);

    bool IsRead => Volatile.Read(ref _snapshots) > 0;

    /// <summary>Whether rebuilding the index would fix this error.</summary>
    public static bool IsDamage(Exception fault) => fault is InvalidDataException or SqliteException
    {
        SqliteErrorCode: raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR or raw.SQLITE_CONSTRAINT
            or raw.SQLITE_READONLY,
    };

    /// <summary>Deletes the files of an index.</summary>
    /// <param name="kept">The shards whose files are kept.</param>
    public static void Delete(string folder, ShardPlacement? kept = null)
    {
        var names = kept?.Numbers.Select(NameOf).ToHashSet() ?? [];
        var files = Directory.CreateDirectory(folder);
        SingleGraphIndex.Delete(files);
        foreach (var file in files.GetFiles("shard-*")
            .Where(file => !names.Contains(Path.ChangeExtension(file.Name, ".db"))))
            file.Delete();
    }

    /// <summary>Updates the index to match a view. After the first call, the cost is proportional to the
    /// changes.</summary>
    /// <returns>How many rows it wrote or removed.</returns>
    public long Follow(GraphView view, CancellationToken cancel = default)
    {
        if (IsCurrent(view))
            return 0;
        var earlier = _shown?.Placement == view.Placement ? _shown : null;
        var changed = earlier is null ? Open(view, cancel) : Change(view, earlier, cancel);
        if (changed > 0 && !IsRead)
            Close(static file => file.IsMostlyFree);
        _shown = view;
        return changed + Build(view, cancel);
    }

    /// <summary>A read snapshot of the view last passed to <see cref="Follow"/>.</summary>
    public IndexSnapshot Snapshot()
    {
        Interlocked.Increment(ref _snapshots);
        return new IndexSnapshot(_files!, Numbers, () => Interlocked.Decrement(ref _snapshots));
    }

    public void Dispose() => Close(static _ => true);

    /// <summary>Whether a bulk rebuild is faster than changing this many rows in place.</summary>
    internal static bool AreMany(long rows, long held) => rows >= Math.Max(ManyRows, held / 8);

    /// <summary>Whether <see cref="Follow"/> has nothing to do.</summary>
    internal bool IsCurrent(GraphView view) => _shown is not null && _shown.Placement == view.Placement
        && _shown.Overlay == view.Overlay && _shown.Shards.SequenceEqual(view.Shards)
        && Array.TrueForAll(_files, static file => File.Exists(file?.Path));

    static string NameOf(uint shard) => $"shard-{shard}.db";

    string PathOf(GraphView view, int shard) => Path.Combine(folder, NameOf(view.Placement.First + (uint)shard));

    long Open(GraphView view, CancellationToken cancel)
    {
        Dispose();
        Delete(folder, view.Placement);
        _files = new IndexFile?[view.Placement.ShardCount];
        for (var shard = 0; shard < _files.Length; shard++)
            Open(shard, PathOf(view, shard), cancel);
        var writer = new IndexWriter(_files, Numbers, cancel);
        var comparison = new IndexComparison(Numbers, writer, cancel);
        for (var shard = 0; shard < _files.Length; shard++)
        {
            if (_files[shard] is { } file && !comparison.TryRepair(file, view.All(shard)))
                Close(shard);
        }
        writer.Commit();
        return writer.Changed;
    }

    void Open(int shard, string path, CancellationToken cancel)
    {
        try
        {
            if (!File.Exists(path)
                || IsFit((_files[shard] = new IndexFile(path, _files.Length, Key)).Writer, cancel))
                return;
        }
        catch (Exception fault) when (IsDamage(fault))
        {
            Warn?.Invoke($"rebuilding the index {path} from its shard: {fault.Message}");
        }
        Close(shard);
    }

    bool IsFit(IndexConnection connection, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        using var interrupt = cancel.Register(connection.Interrupt);
        if (IndexSchema.Open(connection) is not { } numbers)
            return false;
        if (!IsTrusted)
            IndexSchema.Check(connection, numbers);
        return (_numbers ??= numbers).Salt.SequenceEqual(numbers.Salt);
    }

    long Change(GraphView view, GraphView earlier, CancellationToken cancel)
    {
        var areAllNew = !IsRead && AreMany(view.AtomCount - earlier.AtomCount, _files.Sum(static file => file!.Rows));
        Close(file => areAllNew || !File.Exists(file.Path));
        if (Array.TrueForAll(_files, static file => file is null))
            return 0;
        var writer = new IndexWriter(_files, Numbers, cancel);
        foreach (var (shard, statement, isTrue) in view.Since(earlier))
        {
            if (_files[shard] is not { } file) continue;
            if (isTrue) writer.Add(file, statement.Span);
            else writer.Remove(file, Numbers.RowOf(statement.Span));
        }
        writer.Commit();
        return writer.Changed;
    }

    /// <summary>Rebuilds every file that is not open.</summary>
    long Build(GraphView view, CancellationToken cancel)
    {
        if (Enumerable.Range(0, _files.Length).Where(shard => _files[shard] is null).ToList() is not [_, ..] shards)
            return 0;
        using var builder = new IndexBuilder(folder, _files.Length, Numbers, cancel) { Key = Key };
        shards.ForEach(shard => builder.Add(PathOf(view, shard), view.All(shard)));
        foreach (var (shard, file) in shards.Zip(builder.Complete()))
            IndexSchema.Complete((_files[shard] = file).Writer);
        return shards.Sum(shard => _files[shard]!.Rows);
    }

    void Close(Func<IndexFile, bool> which)
    {
        for (var shard = 0; shard < _files.Length; shard++)
        {
            if (_files[shard] is { } file && which(file))
                Close(shard);
        }
    }

    void Close(int shard)
    {
        _files[shard]?.Dispose();
        _files[shard] = null;
    }
}

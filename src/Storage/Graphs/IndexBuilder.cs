using System.Buffers;
using System.Runtime.InteropServices;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Graphs.Pages;
using QuilActors.Storage.Indexes;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>Bulk-loads new index files: sorts the rows for each index order and writes the pages sequentially. The
/// terms of all files are sorted together to detect hash collisions.</summary>
/// <param name="folder">The index folder, also used for temporary sort files.</param>
/// <param name="shards">The number of shards in the index.</param>
sealed class IndexBuilder(string folder, int shards, TermNumbers numbers, CancellationToken cancel) : IDisposable
{
    readonly ExternalSorter<TermKey> _terms = new(Path.Combine(folder, "shard-terms"), runBytes: 8 << 20);
    readonly ExternalSorter<IndexRow> _bySubject = new(Path.Combine(folder, "shard-s"));
    readonly ExternalSorter<IndexRow> _byPredicate = new(Path.Combine(folder, "shard-p"));
    readonly ExternalSorter<IndexRow> _byObject = new(Path.Combine(folder, "shard-o"));
    readonly ExternalSorter<IndexRow> _byGraph = new(Path.Combine(folder, "shard-g"));
    readonly ExternalSorter<(IndexRow Leading, long Subject)> _byValue = new(Path.Combine(folder, "shard-v"));
    readonly List<PendingIndexFile> _files = [];
    readonly List<IndexConnection> _connections = [];

    /// <summary>A direct-mapped cache of recent term numbers, since most statements repeat some terms.</summary>
    readonly long[] _met = new long[4096];
    bool _isWritten;

    public StorageKey? Key { get; init; }

    /// <summary>Deletes incomplete files, which may have filled the disk.</summary>
    public void Dispose()
    {
        foreach (var one in (IDisposable[])[_terms, _bySubject, _byPredicate, _byObject, _byGraph, _byValue])
            one.Dispose();
        _connections.ForEach(static connection => connection.Dispose());
        foreach (var file in _isWritten ? [] : _files)
            File.Delete(file.Path);
    }

    /// <summary>Starts a file, replacing any existing one.</summary>
    public void Add(string path, IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        IndexFile.Create(path);
        var connection = new IndexConnection(path, raw.SQLITE_OPEN_READWRITE, cacheBytes: 1 << 16, Key);
        _connections.Add(connection);
        var roots = IndexSchema.Begin(connection);
        var rows = Gather(statements);
        var pages = new PageFile(path, connection.Handle);
        var file = new PendingIndexFile(path, pages, new PageTree(pages, roots["terms"], hasRowids: true),
            IndexFile.NewFilter(rows, shards), rows);
        _files.Add(file);
        WriteQuads(TreeOf("quads"), file.Filter);
        WriteIndex(TreeOf("by_predicate"), _byPredicate);
        WriteIndex(TreeOf("by_object"), _byObject);
        WriteIndex(TreeOf("by_graph"), _byGraph);
        WriteValueIndex(TreeOf("by_value"));

        PageTree TreeOf(string name) => new(pages, roots[name], hasRowids: false);
    }

    /// <summary>Finishes and opens the files, in the order in which they were added.</summary>
    public IEnumerable<IndexFile> Complete()
    {
        WriteTerms();
        foreach (var file in _files)
        {
            file.Terms.Complete();
            file.Pages.Complete();
        }
        _isWritten = true;
        return _files.Select(file => new IndexFile(file.Path, shards, Key) { Filter = file.Filter, Rows = file.Rows });
    }

    long Gather(IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        var (rows, note) = (0L, (TermNumbers.Taker)Note);
        Array.Clear(_met);
        Span<byte> columns = stackalloc byte[sizeof(long) + PageTree.KeyBlobBytesMax];
        foreach (var statement in statements)
        {
            cancel.ThrowIfCancellationRequested();
            var (s, p, o, g) = numbers.RowOf(statement.Span, note);
            var literal = IndexSchema.LiteralOf(statement.Span);
            MemoryMarshal.Write(columns, IndexSchema.ValueOf(statement.Span));
            literal.CopyTo(columns[sizeof(long)..]);
            _bySubject.Add(new IndexRow(s, g, p, o), columns[..(sizeof(long) + literal.Length)]);
            rows++;
        }
        return rows;
    }

    void Note(long number, ReadOnlySpan<byte> packed)
    {
        ref var met = ref _met[number & (_met.Length - 1)];
        if (met != number)
            _terms.Add(new TermKey(met = number, _files.Count), packed);
    }

    /// <summary>Writes the table, and passes each distinct row to the sorters of the indexes.</summary>
    void WriteQuads(PageTree tree, TermFilter filter)
    {
        var last = default(IndexRow);
        _bySubject.Drain((key, columns) =>
        {
            cancel.ThrowIfCancellationRequested();
            if (key == last)
                return;
            last = key;
            var (s, g, p, o) = key;
            var value = MemoryMarshal.Read<long>(columns);
            tree.Add([s, g, p, o, value], columns[sizeof(long)..]);
            filter.Add(new IndexRow(s, p, o, g));
            _byPredicate.Add(new IndexRow(p, o, s, g));
            _byObject.Add(new IndexRow(o, g, s, p));
            if (g != IndexSchema.DefaultGraph)
                _byGraph.Add(new IndexRow(g, p, o, s));
            if (value != ValueKey.None)
                _byValue.Add((new IndexRow(p, g, value, o), s));
        });
        tree.Complete();
    }

    void WriteIndex(PageTree tree, ExternalSorter<IndexRow> order)
    {
        order.Drain((key, _) =>
        {
            cancel.ThrowIfCancellationRequested();
            tree.Add([key.S, key.P, key.O, key.G], default);
        });
        tree.Complete();
    }

    void WriteValueIndex(PageTree tree)
    {
        _byValue.Drain((key, _) =>
        {
            cancel.ThrowIfCancellationRequested();
            var (p, g, value, o) = key.Leading;
            tree.Add([p, g, value, o, key.Subject], default);
        });
        tree.Complete();
    }

    void WriteTerms()
    {
        _files.ForEach(file => file.Terms.Add(0, numbers.Salt));
        var (last, lastBytes) = (default(TermKey), new ArrayBufferWriter<byte>());
        _terms.Drain((key, packed) =>
        {
            cancel.ThrowIfCancellationRequested();
            if (key.Number == last.Number)
                TermNumbers.RequireSame(packed, lastBytes.WrittenSpan);
            if (key == last)
                return;
            last = key;
            lastBytes.ResetWrittenCount();
            lastBytes.Write(packed);
            _files[key.File].Terms.Add(key.Number, packed);
        });
    }

    sealed record PendingIndexFile(string Path, PageFile Pages, PageTree Terms, TermFilter Filter, long Rows);

    [StructLayout(LayoutKind.Sequential, Pack = sizeof(int))]
    readonly record struct TermKey(long Number, int File) : IComparable<TermKey>
    {
        public int CompareTo(TermKey other)
            => Number != other.Number ? (Number < other.Number ? -1 : 1) : File - other.File;
    }
}

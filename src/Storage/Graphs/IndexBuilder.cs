using System.Buffers;
using System.Runtime.InteropServices;
using QuilActors.Storage.Graphs.Pages;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>Bulk-loads new index files: sorts the rows for each index order and writes the pages sequentially. The
/// terms of all files are sorted together to detect hash collisions.</summary>
/// <param name="folder">The index folder, also used for temporary sort files.</param>
/// <param name="shards">The number of shards in the index.</param>
sealed class IndexBuilder(string folder, int shards, TermNumbers numbers, CancellationToken cancel) : IDisposable
{
    /// <summary>The write buffer in pages: the total for all files, and the minimum for one.</summary>
    const int WaitingPages = 256, WaitingPagesMin = 8;

    readonly ExternalSorter<TermKey> _terms = new(Path.Combine(folder, "shard-terms"), runBytes: 8 << 20);
    readonly ExternalSorter<IndexRow> _bySubject = new(Path.Combine(folder, "shard-s"));
    readonly ExternalSorter<IndexRow> _byPredicate = new(Path.Combine(folder, "shard-p"));
    readonly ExternalSorter<IndexRow> _byObject = new(Path.Combine(folder, "shard-o"));
    readonly ExternalSorter<IndexRow> _byGraph = new(Path.Combine(folder, "shard-g"));
    readonly List<PendingIndexFile> _files = [];

    /// <summary>A direct-mapped cache of recent term numbers, since most statements repeat some terms.</summary>
    readonly long[] _met = new long[4096];
    bool _isWritten;

    /// <summary>Deletes incomplete files, which may have filled the disk.</summary>
    public void Dispose()
    {
        foreach (var one in (IDisposable[])[_terms, _bySubject, _byPredicate, _byObject, _byGraph])
            one.Dispose();
        foreach (var file in _isWritten ? [] : _files)
        {
            file.Pages.Dispose();
            File.Delete(file.Path);
        }
    }

    /// <summary>Starts a file, replacing any existing one.</summary>
    public void Add(string path, IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        IndexFile.Create(path);
        Dictionary<string, uint> roots;
        using (var empty = new IndexConnection(path, raw.SQLITE_OPEN_READWRITE, cacheBytes: 1 << 16))
            roots = IndexSchema.Begin(empty);
        var rows = Gather(statements);
        var pages = new PageFile(path, Math.Max(WaitingPagesMin, WaitingPages / shards));
        var file = new PendingIndexFile(path, pages, new PageTree(pages, roots["terms"], hasRowids: true),
            IndexFile.NewFilter(rows, shards), rows);
        _files.Add(file);
        Write(_bySubject, "quads", row =>
        {
            file.Filter.Add(row);
            _byPredicate.Add(new IndexRow(row.P, row.O, row.S, row.G));
            _byObject.Add(new IndexRow(row.O, row.S, row.P, row.G));
            if (row.G != IndexSchema.DefaultGraph)
                _byGraph.Add(new IndexRow(row.G, row.P, row.O, row.S));
        });
        Write(_byPredicate, "by_predicate");
        Write(_byObject, "by_object");
        Write(_byGraph, "by_graph");

        void Write(ExternalSorter<IndexRow> order, string name, Action<IndexRow>? also = null)
        {
            var (tree, last) = (new PageTree(pages, roots[name], hasRowids: false), default(IndexRow));
            order.Drain((row, literal) =>
            {
                cancel.ThrowIfCancellationRequested();
                if (row == last)
                    return;
                tree.Add([row.S, row.P, row.O, row.G], literal);
                last = row;
                also?.Invoke(row);
            });
            tree.Complete();
        }
    }

    /// <summary>Finishes and opens the files, in the order in which they were added.</summary>
    public IEnumerable<IndexFile> Complete()
    {
        WriteTerms();
        foreach (var file in _files)
        {
            file.Terms.Complete();
            file.Pages.Complete();
            file.Pages.Dispose();
        }
        _isWritten = true;
        return _files.Select(file => new IndexFile(file.Path, shards) { Filter = file.Filter, Rows = file.Rows });
    }

    long Gather(IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        var (rows, note) = (0L, (TermNumbers.Taker)Note);
        Array.Clear(_met);
        foreach (var statement in statements)
        {
            cancel.ThrowIfCancellationRequested();
            _bySubject.Add(numbers.RowOf(statement.Span, note), IndexSchema.LiteralOf(statement.Span));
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

using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Graphs;

/// <summary>Updates index files in place, in transactions of sorted rows with removals first. After an interruption,
/// the next <see cref="IndexComparison"/> finds the remaining work.</summary>
/// <param name="files">By shard; null for a file that will be rebuilt.</param>
sealed class IndexWriter(IReadOnlyList<IndexFile?> files, TermNumbers numbers, CancellationToken cancel)
{
    const int BatchBytesMax = 8 << 20;

    /// <summary>What a row or a term takes in a batch, besides its text.</summary>
    const int EntryBytes = 64;

    /// <summary>How many other files are checked for a hash collision with a new term.</summary>
    const int FilesAskedMax = 8;

    static readonly BatchInserter.Table Terms = new("terms", 2), Quads = new("quads", 6);

    readonly Dictionary<IndexFile, Batch> _batches = [];
    int _bytes;

    /// <summary>Rows that were written or removed.</summary>
    public long Changed { get; private set; }

    public void Add(IndexFile file, ReadOnlySpan<byte> statement)
    {
        var batch = BatchOf(file);
        var row = numbers.RowOf(statement, (number, packed) =>
        {
            if (batch.Terms.TryGetValue(number, out var known))
            {
                TermNumbers.RequireSame(packed, known);
                return;
            }
            batch.Terms.Add(number, packed.ToArray());
            _bytes += EntryBytes + packed.Length;
        });
        batch.Added.Add((row, IndexSchema.ValueOf(statement), !IndexSchema.LiteralOf(statement).IsEmpty));
    }

    public void Remove(IndexFile file, IndexRow row) => BatchOf(file).Removed.Add(row);

    public void Commit()
    {
        foreach (var (file, batch) in _batches)
        {
            using var interrupt = cancel.Register(file.Writer.Interrupt);
            Write(file, batch);
            if (file.Filter.NeedsRebuild)
                file.Scan();
            file.Writer.Execute("PRAGMA shrink_memory");
        }
        _batches.Clear();
        _bytes = 0;
    }

    static bool Has(IndexFile file, long number, byte[] packed)
    {
        using var row = file.Writer.Open(IndexSchema.Term, number);
        var isStored = row.Next();
        if (isStored)
            TermNumbers.RequireSame(packed, row.Bytes(0));
        return isStored;
    }

    /// <summary>The batch for the next row; commits first if the batches are full.</summary>
    Batch BatchOf(IndexFile file)
    {
        cancel.ThrowIfCancellationRequested();
        if ((_bytes += EntryBytes) > BatchBytesMax)
            Commit();
        Changed++;
        return _batches.TryGetValue(file, out var batch) ? batch : _batches[file] = new Batch([], [], []);
    }

    void Write(IndexFile file, Batch batch)
    {
        var connection = file.Writer;
        file.BeginChange();
        foreach (var (s, p, o, g) in batch.Removed.Order())
        {
            cancel.ThrowIfCancellationRequested();
            connection.Run("DELETE FROM quads WHERE s = ? AND p = ? AND o = ? AND g = ?", s, p, o, g);
        }
        WriteTerms(file, batch);
        var rows = new BatchInserter(connection, Quads);
        foreach (var (row, value, hasLiteral) in batch.Added.Order())
        {
            cancel.ThrowIfCancellationRequested();
            file.Filter.Add(row);
            rows.Add(row.S).Add(row.P).Add(row.O).Add(row.G).Add(value).Add(hasLiteral ? batch.Terms[row.O] : []);
        }
        rows.Flush();
        DropUnusedTerms(connection, batch.Removed);
        connection.Run("COMMIT");
        file.Rows += batch.Added.Count - batch.Removed.Count;
    }

    void WriteTerms(IndexFile file, Batch batch)
    {
        var rows = new BatchInserter(file.Writer, Terms);
        foreach (var (number, packed) in batch.Terms.OrderBy(static term => term.Key))
        {
            cancel.ThrowIfCancellationRequested();
            if (file.Filter.MayHave(number) && Has(file, number, packed))
                continue;
            // A number means the same term in all files, so the first file that has it settles the check.
            var asked = 0;
            foreach (var other in files)
            {
                if (other != file && other?.Filter.MayHave(number) == true
                    && (Has(other, number, packed) || ++asked == FilesAskedMax))
                    break;
            }
            rows.Add(number).Add(packed);
        }
        rows.Flush();
    }

    void DropUnusedTerms(IndexConnection connection, List<IndexRow> removed)
    {
        foreach (var number in removed.SelectMany(static row => (long[])[row.S, row.P, row.O, row.G])
            .Where(static number => number != IndexSchema.DefaultGraph).Distinct().Order())
        {
            cancel.ThrowIfCancellationRequested();
            connection.Run("""
                DELETE FROM terms WHERE id = ?1
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE s = ?1) AND NOT EXISTS (SELECT 1 FROM quads WHERE o = ?1)
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE p = ?1)
                    AND NOT EXISTS (SELECT 1 FROM quads WHERE g = ?1 AND g <> 0)
                """, number);
        }
    }

    sealed record Batch(
        List<IndexRow> Removed, List<(IndexRow Row, long Value, bool HasLiteral)> Added,
        Dictionary<long, byte[]> Terms);
}

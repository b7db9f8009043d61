using System.Runtime.InteropServices;

namespace QuilActors.Storage.Graphs;

/// <summary>Reconciles an index file in an unknown state with its shard. Both are checksummed by subject range, and
/// only ranges whose checksums differ are compared row by row.</summary>
sealed class IndexComparison(TermNumbers numbers, IndexWriter writer, CancellationToken cancel)
{
    const int RangeBits = 18;

    /// <summary>The most rows held in memory for comparison, about 50 bytes each.</summary>
    const int ComparedMax = 400_000;

    readonly Dictionary<int, RangeChecksum> _ranges = [];

    /// <param name="statements">The shard's statements; enumerated once or twice.</param>
    /// <returns>False, with the file unchanged, if a rebuild would be faster.</returns>
    public bool TryRepair(IndexFile file, IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        var wrong = WrongRanges(file, statements);
        if (wrong.Count == 0)
            return true;
        if (wrong.Values.Sum(static range => (long)range.Stored) > ComparedMax || GraphIndex.AreMany(
            wrong.Values.Sum(static range => Math.Max(1L, Math.Abs(range.Wanted - range.Stored))), file.Rows))
            return false;
        var unwanted = wrong.Keys.Order().SelectMany(range => Stored(file, range)).ToHashSet();
        foreach (var statement in statements)
        {
            cancel.ThrowIfCancellationRequested();
            var row = numbers.RowOf(statement.Span);
            if (wrong.ContainsKey(RangeOf(row)) && !unwanted.Remove(row))
                writer.Add(file, statement.Span);
        }
        foreach (var row in unwanted)
            writer.Remove(file, row);
        return true;
    }

    static int RangeOf(IndexRow row) => (int)(row.S >> (TermNumbers.Bits - RangeBits));

    static IEnumerable<IndexRow> Stored(IndexFile file, long range)
    {
        const string Between = IndexSchema.Rows + " WHERE s BETWEEN ? AND ?";
        const int Below = TermNumbers.Bits - RangeBits;
        using var rows = file.Writer.Open(Between, range << Below, range << Below | (1L << Below) - 1);
        while (rows.Next())
            yield return IndexRow.At(rows);
    }

    Dictionary<int, RangeChecksum> WrongRanges(IndexFile file, IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        _ranges.Clear();
        foreach (var statement in statements)
        {
            var row = numbers.RowOf(statement.Span);
            Count(row, new RangeChecksum(row.Sum, Wanted: 1, Stored: 0));
            file.Rows++;
        }
        file.Scan(row => Count(row, new RangeChecksum(0 - row.Sum, Wanted: 0, Stored: 1)));
        return _ranges.Where(static range => range.Value.Sum != 0).ToDictionary();

        void Count(IndexRow row, RangeChecksum more)
        {
            cancel.ThrowIfCancellationRequested();
            ref var range = ref CollectionsMarshal.GetValueRefOrAddDefault(_ranges, RangeOf(row), out _);
            range = new RangeChecksum(range.Sum + more.Sum, range.Wanted + more.Wanted, range.Stored + more.Stored);
        }
    }

    readonly record struct RangeChecksum(ulong Sum, int Wanted, int Stored);
}

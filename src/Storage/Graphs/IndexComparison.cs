using System.Runtime.InteropServices;

namespace QuilActors.Storage.Graphs;

/// <summary>Holds a file of which nothing is known against its shard. Both are summed up by ranges of subjects, and
/// ranges with two sums are written again.</summary>
sealed class IndexComparison(TermNumbers numbers, IndexWriter writer, CancellationToken cancel)
{
    const int RangeBits = 16;

    /// <param name="statements">Of the shard; read once or twice.</param>
    /// <returns>False, with the file left alone, where a new one is written sooner.</returns>
    public bool TryMend(IndexFile file, IEnumerable<ReadOnlyMemory<byte>> statements)
    {
        var ranges = new Dictionary<long, (ulong Sum, long Rows)>();
        foreach (var statement in statements)
        {
            var row = numbers.RowOf(statement.Span);
            Count(row, row.Sum);
            file.Rows++;
        }
        var rows = file.Rows;
        file.Scan(row => Count(row, 0 - row.Sum));
        var wrong = ranges.Where(static range => range.Value.Sum != 0).ToDictionary();
        if (GraphIndex.AreMany(wrong.Values.Sum(static range => range.Rows), rows))
            return false;
        foreach (var range in wrong.Keys)
            Stored(file, range).ForEach(row => writer.Remove(file, row));
        foreach (var statement in wrong.Count == 0 ? [] : statements)
        {
            cancel.ThrowIfCancellationRequested();
            if (wrong.ContainsKey(RangeOf(numbers.RowOf(statement.Span))))
                writer.Add(file, statement.Span);
        }
        return true;

        void Count(IndexRow row, ulong sum)
        {
            cancel.ThrowIfCancellationRequested();
            ref var range = ref CollectionsMarshal.GetValueRefOrAddDefault(
                ranges, RangeOf(row), out _);
            range = (range.Sum + sum, range.Rows + 1);
        }
    }

    static long RangeOf(IndexRow row) => row.S >> (TermNumbers.Bits - RangeBits);

    // As a list: no cursor is open while the table is written.
    static List<IndexRow> Stored(IndexFile file, long range)
    {
        const string Between = IndexSchema.Rows + " WHERE s BETWEEN ? AND ?";
        const int Below = TermNumbers.Bits - RangeBits;
        using var rows = file.Writer.Open(Between, range << Below, range << Below | (1L << Below) - 1);
        var found = new List<IndexRow>();
        while (rows.Next())
            found.Add(IndexRow.At(rows));
        return found;
    }
}

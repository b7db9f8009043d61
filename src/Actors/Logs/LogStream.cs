using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Logs;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Logs;

/// <summary>A batch with its number in the journal.</summary>
sealed record LogRow(long Number, LogBatch Batch)
{
    public LogRow WithoutPayload() => this with { Batch = Batch with { Payload = [] } };
}

/// <summary>The rows of one series in the journal at one moment. Only its ends are in memory; anything else is found
/// by binary search. Damaged and deleted rows are skipped.</summary>
/// <param name="Slot">Names the journal's stream.</param>
/// <param name="End">The offset of the next row.</param>
sealed record LogStream(IJournal Journal, int Slot, LogRow First, LogRow Last, long End)
{
    const int FirstPageRows = 4, PageRowsMax = 64;

    public SeriesId Series => Last.Batch.Series;

    public long Bytes => End - First.Batch.Offset;

    public SeriesRange Range => new(Series, Last.Batch.Node, Bytes, Last.Batch.Sequence);

    public static string IdOf(int slot) => $"logs/{slot}";

    /// <returns>Null if the slot has no readable row.</returns>
    public static async Task<LogStream?> OpenAsync(IJournal journal, int slot, long highest)
    {
        if (await NextAsync(journal, slot, 1, highest) is not { } first)
            return null;
        var stream = Of(journal, slot, first);
        return stream.With(await stream.BackwardsAsync(highest).FirstAsync());
    }

    public static LogStream Of(IJournal journal, int slot, LogRow first)
        => new LogStream(journal, slot, first.WithoutPayload(), first, 0).With(first);

    public LogStream With(LogRow last)
        => this with { Last = last.WithoutPayload(), End = last.Batch.Offset + last.Batch.Bytes };

    /// <summary>The first row from which on a condition holds; null if it does not hold for the last.</summary>
    /// <param name="holds">It must not read the payload.</param>
    public async Task<LogRow?> FindAsync(Func<LogBatch, bool> holds)
    {
        if (!holds(Last.Batch))
            return null;
        if (holds(First.Batch))
            return First;
        var (low, high, found) = (First.Number + 1, Last.Number - 1, Last);
        // Followers and copies want the newest rows, so the search gallops back from the end.
        for (var stride = 1L; low <= high; stride = Math.Min(4 * stride, Last.Number))
        {
            var probe = Math.Max(high - stride + 1, (low + high) / 2);
            var row = await NextAsync(Journal, Slot, probe, high);
            if (row is null || holds(row.Batch))
                (high, found) = (probe - 1, row ?? found);
            else
                low = row.Number + 1;
        }
        return found.WithoutPayload();
    }

    /// <inheritdoc cref="FindAsync"/>
    public async IAsyncEnumerable<LogBatch> FromAsync(Func<LogBatch, bool> holds)
    {
        if (await FindAsync(holds) is not { } start)
            yield break;
        await foreach (var row in ReadAsync(start.Number, Last.Number))
            yield return row.Batch;
    }

    /// <summary>The journal reads only forwards, so this takes pages.</summary>
    public async IAsyncEnumerable<LogRow> BackwardsAsync(long last)
    {
        for (var size = FirstPageRows; last >= First.Number; last -= size, size = Math.Min(2 * size, PageRowsMax))
        {
            await foreach (var row in ReadAsync(Math.Max(First.Number, last - size + 1), last).Reverse())
                yield return row;
        }
    }

    static async Task<LogRow?> NextAsync(IJournal journal, int slot, long from, long to)
    {
        while (from <= to && await journal.Replay(IdOf(slot), from, to, 1).FirstOrDefaultAsync() is { } stored)
        {
            if (Decode(stored) is { } row)
                return row;
            from = stored.SequenceNumber + 1;
        }
        return null;
    }

    static LogRow? Decode(JournalRow row) => row.Manifest == LogBatch.Manifest
        && Canonical.TryRead<LogBatch>(row.Message, out var batch) && batch.Payload is not []
            ? new(row.SequenceNumber, batch) : null;

    async IAsyncEnumerable<LogRow> ReadAsync(long from, long to)
    {
        await foreach (var stored in Journal.Replay(IdOf(Slot), from, to, long.MaxValue))
        {
            if (Decode(stored) is { } row)
                yield return row;
        }
    }
}

using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Logs;

/// <summary>A member's stored logs and its copies of the others'. The journal never forgets a stream's name, so the
/// series take numbered slots, which are reused. One task writes, and any may read <see cref="Streams"/>. Open it anew
/// if the journal fails.</summary>
sealed class LogStore(IJournal journal, LogRetention retention)
{
    /// <summary>The highest row number of each slot.</summary>
    readonly List<long> _highest = [];

    volatile Dictionary<SeriesId, LogStream> _streams = [];

    public static CanonicalCodec<LogBatch> Codec { get; } = new(LogBatch.Manifest);

    public IReadOnlyDictionary<SeriesId, LogStream> Streams => _streams;

    public async Task OpenAsync()
    {
        var streams = new Dictionary<SeriesId, LogStream>();
        _highest.Clear();
        for (var slot = 0; await journal.Highest(LogStream.IdOf(slot)) is > 0 and var highest; slot++)
        {
            _highest.Add(highest);
            if (await LogStream.OpenAsync(journal, slot, highest) is { } stream)
                streams[stream.Series] = stream;
        }
        _streams = streams;
    }

    /// <summary>The sequence number at which a series ends here; 0 if nothing of it is stored.</summary>
    public long EndOf(SeriesId series) => _streams.GetValueOrDefault(series)?.Last.Batch.Sequence ?? 0;

    /// <summary>Stores the batches in one commit, except those that are stored already.</summary>
    /// <exception cref="IOException">They may or may not be stored.</exception>
    public async Task AppendAsync(IEnumerable<LogBatch> batches)
    {
        var (streams, rows) = (_streams.ToDictionary(), new List<(int Slot, LogRow Row)>());
        foreach (var batch in batches)
        {
            var stream = streams.GetValueOrDefault(batch.Series);
            if (batch.Sequence <= stream?.Last.Batch.Sequence)
                continue;
            var slot = stream?.Slot ?? FreeSlot(streams.Values);
            var row = new LogRow(++_highest[slot], batch with { Offset = stream?.End ?? 0 });
            streams[batch.Series] = stream?.With(row) ?? LogStream.Of(journal, slot, row);
            rows.Add((slot, row));
        }
        await WriteAsync(rows);
        _streams = streams;
    }

    /// <summary>Deletes what exceeds the sizes, and what has expired.</summary>
    /// <param name="now">0 while the time is in doubt.</param>
    public async Task TrimAsync(long now)
    {
        var allotted = retention.Allot(_streams.Values.Select(static one => (one.Series, one.Bytes)));
        foreach (var stream in _streams.Values.OrderBy(static one => one.Slot))
        {
            var offset = Math.Min(stream.End - allotted[stream.Series], stream.Last.Batch.Offset);
            var oldest = now - LogRetention.KeepMs;
            if (stream.First.Batch.Offset < offset || stream.First.Batch.Time < oldest - LogRetention.SlackMs)
                await CutAsync(stream, await stream.FindAsync(one => one.Offset >= offset && one.Time >= oldest));
        }
    }

    static JournalRow Encode(LogRow row) => new(row.Number, Instant.FromUnixMilliseconds(row.Batch.Time).Ticks,
        Canonical.ToArray(row.Batch), Codec.Identifier, Codec.Manifest, "logs");

    /// <param name="first">The first row that stays; null for none.</param>
    async Task CutAsync(LogStream stream, LogRow? first)
    {
        var streams = _streams.ToDictionary();
        if (first is null)
        {
            // The journal keeps the last row of a stream as a tombstone, which should hold no lines.
            await WriteAsync([(stream.Slot, stream.Last with { Number = ++_highest[stream.Slot] })]);
            streams.Remove(stream.Series);
        }
        else
            streams[stream.Series] = stream with { First = first };
        await journal.DeleteTo(LogStream.IdOf(stream.Slot), first?.Number - 1 ?? _highest[stream.Slot]);
        _streams = streams;
    }

    int FreeSlot(IEnumerable<LogStream> streams)
    {
        var slot = Enumerable.Range(0, _highest.Count + 1).Except(streams.Select(static one => one.Slot)).First();
        if (slot == _highest.Count)
            _highest.Add(0);
        return slot;
    }

    async Task WriteAsync(List<(int Slot, LogRow Row)> rows)
    {
        StoredWrite[] writes = [.. rows.GroupBy(static one => one.Slot, static one => Encode(one.Row))
            .Select(static slot => new StoredWrite(LogStream.IdOf(slot.Key), [.. slot], null, 0))];
        foreach (var result in writes is [] ? [] : await journal.Write(writes))
        {
            if (result.Error is { } error)
                throw new IOException(error);
        }
    }
}

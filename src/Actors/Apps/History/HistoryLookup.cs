using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Finds the position that a user has named. It downloads only the segments around a time.</summary>
sealed class HistoryLookup(DatabaseStore store, string app)
{
    /// <param name="now">In milliseconds since 1970.</param>
    /// <returns>A sequence; null for the newest state.</returns>
    /// <exception cref="Refusal">The history has no such position, or the time is ambiguous.</exception>
    public async Task<long?> ResolveAsync(RestoreTarget target, long now)
    {
        var newest = await LocateAsync(new());
        var (head, steps) = (newest.Database.Head.Sequence, newest.ClockSteps ?? []);
        if (target.Sequence > head)
            throw new Refusal(Refusal.Invalid, $"the history of '{app}' ends at position {head}");
        if (target.Time is not { } time)
            return target.Sequence;
        var (ranges, matches) = (RestoreTimes.RangesFor(time, steps, head).ToList(), new List<TimeMatch>());
        foreach (var range in ranges)
        {
            try
            {
                matches.Add(await FindAsync(range));
            }
            catch (Refusal early) when (early.Code == DatabaseCalls.TooEarly && range != ranges[^1])
            {
                // The time occurs again after the clock was set back.
            }
        }
        return RestoreTimes.Choose(matches, steps, now);
    }

    Task<RestorePlan> LocateAsync(RestoreTarget target)
        => store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, target));

    async Task<TimeMatch> FindAsync(RestoreTarget range)
    {
        var plan = await LocateAsync(range);
        var last = plan.Snapshot.ValidFrom;
        while (last.Sequence < range.Sequence)
        {
            var following = await ReadAfterAsync(plan.Database.Id, last.Sequence, range);
            last = following.TakeWhile(range.Includes).LastOrDefault(last);
            if (following.Find(one => !range.Includes(one)) is not { } next)
                continue;
            if (next.Sequence > last.Sequence + 1)
                next = await ReplacementAtAsync(last.Sequence + 1);
            return new(last.Sequence, last.Time, next.Time);
        }
        return new(last.Sequence, last.Time, Until: null);
    }

    /// <returns>At least one later position. It skips only positions that are within the range.</returns>
    async Task<List<DatabasePosition>> ReadAfterAsync(long id, long after, RestoreTarget range)
    {
        var page = await store.CallAsync<LogPage>(DatabaseCalls.Read(id, after));
        var ends = page.Segments.Select(static one => new DatabasePosition(one.Last, one.LastTime, default));
        if (ends.TakeWhile(range.Includes).LastOrDefault() is { } end)
            return [end];
        var positions = PositionsIn(page.Batches, long.MaxValue);
        await store.DownloadAsync(page.Segments.Take(1), static segment => segment.Key, (segment, content) =>
        {
            positions = PositionsIn(content.Span, segment.Last);
            return Task.CompletedTask;
        });
        return positions.Count > 0 ? positions : [await ReplacementAtAsync(after + 1)];

        List<DatabasePosition> PositionsIn(ReadOnlySpan<byte> batches, long last) => PageBatch.DecodeAll(batches)
            .ConvertAll(static batch => batch.Position).FindAll(one => one.Sequence > after && one.Sequence <= last);
    }

    /// <summary>A position without a batch is that of an import or a restore.</summary>
    async Task<DatabasePosition> ReplacementAtAsync(long sequence)
    {
        var position = (await LocateAsync(new(sequence))).Snapshot.Position;
        return position.Sequence == sequence ? position
            : throw DatabaseException.Damaged($"batch {sequence} is missing");
    }
}

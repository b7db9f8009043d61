using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Holds a <see cref="HistoryRead"/> while a tool restores a state. If the lease is refused, the tool goes on
/// without it.</summary>
/// <param name="reader">Unique for each read.</param>
sealed class HistoryReader(DatabaseStore store, string app, string reader)
{
    /// <param name="sequence">Null for the newest position.</param>
    public async Task<T> ReadAsync<T>(long? sequence, Func<RestorePlan, Task<T>> read)
    {
        // At first it covers the whole history, since the plan is not known yet.
        await SetAsync(from: 0);
        try
        {
            var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new(sequence)));
            var from = plan.Snapshot.Source is null ? plan.Snapshot.Position.Sequence : 0;
            await SetAsync(from);
            var reading = read(plan);
            while (await Task.WhenAny(reading, store.DelayAsync(HistoryReads.Lease / 4)) != reading)
                await SetAsync(from);
            return await reading;
        }
        finally
        {
            await SetAsync(from: null);
        }
    }

    async Task SetAsync(long? from) => await store.AskAsync(DatabaseToolCalls.SetRead(new(app, reader, from)));
}

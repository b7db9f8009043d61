using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Fetches the objects of absent extents for a copy. It outlasts a short outage and follows a repair, so that
/// neither gives the app an error for content that the network still has.</summary>
static class ExtentSource
{
    /// <summary>Outlasts the restart of the member or the holders that have a block.</summary>
    const int AttemptsMax = 20;

    static readonly TimeSpan Retry = TimeSpan.FromSeconds(3);

    /// <summary>A helper that fetches under its lock cannot adopt anything meanwhile.</summary>
    static readonly TimeSpan AdoptionWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>Lets a copy fetch objects, and so have extents.</summary>
    /// <returns>Null for a copy that always has all of its content.</returns>
    public static ExtentState? Connect(IVolumeFile file, DatabaseStore store, RestorePlan? plan)
    {
        if (file.Extents is not { } copy)
            return null;
        var state = new ExtentState(copy) { Plan = plan };
        copy.Source = key => store.OnNodeAsync(own => FetchAsync(own, state, key));
        return state;
    }

    /// <summary>Lets a copy rebuild the dirty blocks that its disk damages.</summary>
    /// <param name="target">The position of a copy that does not follow the log.</param>
    public static void ConnectHistory(IVolumeFile file, DatabaseStore store, string app, RestoreTarget target)
        => file.Extents?.History = writer => store.OnNodeAsync(own
            => OutlastOutageAsync(own, AttemptsMax, () => DatabaseRestore.RunAsync(own, app, target, writer)));

    /// <summary>If the object is gone, the newest manifest may name another one, which the helper then asks for.
    /// </summary>
    static async Task<ReadOnlyMemory<byte>> FetchAsync(DatabaseStore store, ExtentState state, string key)
    {
        if (ObjectPart.Parse(key) is { } part)
            return state.MayRead(part.Key) ? await store.TryFetchAsync(part) : default;
        try
        {
            if (!state.MayRead(key))
                throw DatabaseException.Missing(key);
            return await OutlastOutageAsync(store, state.HasOutwaited ? 1 : AttemptsMax, () => store.FetchAsync(key));
        }
        catch (DatabaseException failure)
        {
            if (failure.MayBeTemporary)
                state.OnOutwaited();
            if (state.InUseAt is not { } log)
                throw;
            var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(log.App, new(log.Head.Sequence)));
            if (plan.Database.Id == log.Id && plan.Snapshot is { Shared: not null } newest
                && newest.Position.Sequence > state.Base?.Snapshot)
            {
                var adoption = store.OnNodeAsync(own => Task.WhenAny(new ExtentRebaser(own, state).AdoptAsync(newest)));
                await Task.WhenAny(adoption, store.DelayAsync(AdoptionWaitMax));
            }
            throw;
        }
    }

    static async Task<T> OutlastOutageAsync<T>(DatabaseStore store, int attempts, Func<Task<T>> read)
    {
        for (store.AwaitsHolders = false; ; await store.DelayAsync(Retry))
        {
            try
            {
                return await read();
            }
            catch (DatabaseException doubt) when (doubt.MayBeTemporary && --attempts > 0)
            {
                // The next attempt may find it.
            }
        }
    }
}

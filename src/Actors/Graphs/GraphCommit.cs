using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services.Graphs;

namespace QuilActors.Actors.Graphs;

/// <summary>The steps of one update request in the <see cref="GraphLog"/> and the shards. Disposal releases its lease.
/// </summary>
sealed class GraphCommit(GraphLogClient log, RegionAtoms shards, string owner) : IDisposable
{
    /// <summary>How long a writer that died delays other writers.</summary>
    const int LeaseSeconds = 5;

    /// <summary>Shards throttle large writes.</summary>
    const int LargeLeaseSeconds = 15;

    const int LeaseSecondsMax = 120, FencesMax = 4;

    bool _mayHoldLease;

    /// <summary>Waits for the lease, and applies the transaction that another writer left unfinished.</summary>
    /// <param name="work">How long the caller's previous attempt took.</param>
    public async Task AcquireAsync(TimeSpan work)
    {
        var seconds = Math.Min(LeaseSeconds + (long)(2 * work.TotalSeconds), LeaseSecondsMax);
        var request = new GraphLogRequest(owner, seconds);
        _mayHoldLease = true;
        // Two long polls outlast an update that uses all of the default time budget.
        var head = await log.CallAsync(GraphLogService.Acquire, request)
            ?? await log.CallAsync(GraphLogService.Acquire, request)
            ?? throw GraphLogClient.Unavailable(
                $"other updates have been running for {2 * GraphLogService.WaitMax.TotalSeconds} s");
        if (!head.IsPending)
            return;
        var rows = await log.RowsAsync();
        if (GraphLog.Head(rows).Lease?.Owner != owner)
            return;
        // The timestamps must also be above those of loads, which do not pass through the log.
        await shards.SyncAsync();
        if (await ApplyAsync(GraphLog.Since(rows, head.Applied)!, head))
            await log.CallAsync(GraphLogService.Finish, request);
    }

    /// <param name="version">The version that the transaction read. It was applied before that read began.</param>
    /// <param name="parts">At least one.</param>
    /// <returns>False after a conflict.</returns>
    public async Task<bool> TryCommitAsync(long version, IReadOnlyList<byte[]> parts)
    {
        if (version == 0)
            await shards.WriteAsync([new AddAtom(GraphLog.Marker(shards.App))]);
        _mayHoldLease = true;
        if (await AppendAsync(version, parts) is not { } head)
            return false;
        try
        {
            if (await ApplyAsync(parts, head))
                await log.CallAsync(GraphLogService.Finish, new GraphLogRequest(owner, 0));
            _mayHoldLease = false;
        }
        catch (GraphException)
        {
            // It is committed: readers find it in the log, and the next request applies it.
        }
        return true;
    }

    public void Dispose()
    {
        if (_mayHoldLease)
            log.Release(owner);
    }

    GraphLogRequest RequestFor(IReadOnlyList<byte[]> parts)
        => new(owner, parts.Count > 1 ? LargeLeaseSeconds : LeaseSeconds);

    async Task<GraphHead?> AppendAsync(long version, IReadOnlyList<byte[]> parts)
    {
        for (var number = 0; ; number++)
        {
            var isLast = number == parts.Count - 1;
            var head = await log.CallAsync(isLast ? GraphLogService.Commit : GraphLogService.Stage,
                RequestFor(parts) with { Version = version, PartNumber = number, Part = parts[number] });
            if (isLast || head is null)
                return head;
        }
    }

    /// <returns>False if another writer has taken over.</returns>
    async Task<bool> ApplyAsync(IReadOnlyList<byte[]> parts, GraphHead first)
    {
        var request = RequestFor(parts);
        foreach (var part in parts)
        {
            var head = parts.Count == 1 ? first : await log.CallAsync(GraphLogService.Renew, request);
            if (!await WriteAsync([.. WriteSet.Read(part).SelectMany(write => write.Ops(shards.App))], head, request))
                return false;
        }
        return true;
    }

    async Task<bool> WriteAsync(OpBody[] ops, GraphHead? head, GraphLogRequest request)
    {
        for (var fences = 0; head is not null; fences++)
        {
            if (await shards.WriteBetweenAsync(ops, head.After, head.Limit) is not WriteStatus.OutOfRange passed)
                return true;
            if (fences == FencesMax)
                throw GraphLogClient.Unavailable("the shards are too slow to apply an earlier update");
            head = await log.CallAsync(GraphLogService.Fence, request with { Hlc = passed.Hlc });
        }
        return false;
    }
}

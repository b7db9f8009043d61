using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The end of a task at a worker.</summary>
/// <param name="Result">An encoded <see cref="SignedResult"/>.</param>
/// <param name="Compiling">The time that its module took, if that was new.</param>
sealed record FinishedWork(ReadOnlyMemory<byte> Result, ulong Cost, TimeSpan Compiling = default);

/// <summary>Admits the tasks of a holder's accounts. A task gets a core, and only then any memory, if its account has
/// paid in advance for the most that it can cost. Only the charges are stored.</summary>
/// <param name="start">Runs a task whose blobs are complete. <see cref="Finish"/> must follow.</param>
sealed class WorkerCore(ComputeOffer offer, Action<AdmittedTask> start)
{
    /// <summary>For modules and shared files that no task uses at present.</summary>
    public const int CacheBytesMax = TaskLimits.ModuleBytesMax + TaskLimits.DataBytesMax, CachedBlobsMax = 64;

    /// <summary>A task that is given up costs one part in this many of its limit.</summary>
    const int AbandonedShare = 8;

    /// <summary>Compiling is not paid for, so an account gets one part in this many of each window for it.</summary>
    const int CompileShare = 6;

    /// <summary>The longest wait for the next chunk, and for all chunks in one direction.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), TransferTimeMax = TimeSpan.FromMinutes(10);

    static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(10), CompileWindow = TimeSpan.FromHours(1);

    readonly List<AdmittedTask> _tasks = [];
    readonly Dictionary<(HeldDeal Deal, WorkBlob Blob), StagedBlob> _cache = [];

    // A leaky bucket for each account: the time at which it is empty.
    readonly Dictionary<HeldDeal, Instant> _compiled = [];
    long _finished;

    public WorkerView View => new(offer.Cores, OnCores.Count(), _finished,
        UsedBlobs.Union(_cache.Values).Sum(static blob => (long)blob.Content.Length)
            + _tasks.Sum(static task => (long)task.Unsent.Length));

    IEnumerable<AdmittedTask> OnCores => _tasks.Where(static task => task.State != WorkState.Done);

    IEnumerable<StagedBlob> UsedBlobs => _tasks.SelectMany(static task => task.Blobs);

    public WorkStatus Run(HeldDeal deal, WorkRequest.Run order, Instant now)
    {
        if (Find(deal, order) is { } known)
            return StartIfStaged(known);
        if (RefusalOf(deal, order, now) is { } refusal)
            return new(refusal);
        StagedBlob[] blobs = [new(order.Task.Length), Cached(deal, order.Module, now), Cached(deal, order.Shared, now)];
        _tasks.Add(new(deal, order, blobs) { TransferFrom = now, AdvancedAt = now });
        TrimCache(now);
        return StartIfStaged(_tasks[^1]);
    }

    /// <summary>Ignores a chunk that is not the next, since another task may have sent it.</summary>
    public WorkStatus Stage(HeldDeal deal, WorkRequest.Stage stage, Instant now)
    {
        if (Find(deal, stage) is not { } task)
            return new(WorkState.Declined);
        if (StartIfStaged(task) == new WorkStatus(WorkState.Staging, stage.Blob, stage.Offset)
            && task.Blobs[stage.Blob] is var blob
            && stage.Chunk.Length == WorkRequest.ChunkOf(blob.Content, stage.Offset).Length)
        {
            stage.Chunk.CopyTo(blob.Content.AsMemory(stage.Offset));
            blob.Received += stage.Chunk.Length;
            _tasks.FindAll(one => one.Blobs.Contains(blob)).ForEach(one => one.AdvancedAt = now);
        }
        return StartIfStaged(task);
    }

    /// <returns>Nothing if there is no result.</returns>
    public ReadOnlyMemory<byte> Fetch(HeldDeal deal, WorkRequest.Fetch fetch, Instant now)
    {
        if (Find(deal, fetch) is not { State: WorkState.Done } task)
            return default;
        var chunk = WorkRequest.ChunkOf(task.Unsent, 0);
        (task.Unsent, task.AdvancedAt) = (task.Unsent[chunk.Length..], now);
        if (task.Unsent.IsEmpty)
            _tasks.Remove(task);
        return chunk;
    }

    /// <returns>The task if it is running. It should be stopped, and <see cref="Finish"/> must still follow.</returns>
    /// <exception cref="HolderDiskException">The charge could not be stored.</exception>
    public AdmittedTask? Cancel(HeldDeal deal, WorkRequest.Cancel cancel)
    {
        if (Find(deal, cancel) is not { } task)
            return null;
        task.IsCancelled = true;
        if (task.State == WorkState.Running)
            return task;
        Drop(task);
        return null;
    }

    /// <exception cref="HolderDiskException">The charge could not be stored.</exception>
    public void Finish(AdmittedTask task, FinishedWork work, Instant now)
    {
        (task.State, task.Unsent, task.TransferFrom, task.AdvancedAt) = (WorkState.Done, work.Result, now, now);
        _compiled[task.Deal] = _compiled.GetValueOrDefault(task.Deal, now) + (CompileShare * work.Compiling);
        _finished++;
        if (task.IsCancelled)
            _tasks.Remove(task);
        task.Deal.Core.Billing.Charge(task.IsCancelled ? task.Order.CostMax / AbandonedShare : work.Cost);
    }

    /// <summary>Drops what its account has left behind.</summary>
    /// <exception cref="HolderDiskException">A charge could not be stored.</exception>
    public void Expire(Instant now)
    {
        _tasks.FindAll(one => IsOverdue(one, now)).ForEach(Drop);
        foreach (var (deal, _) in _compiled.Where(one => one.Value <= now))
            _compiled.Remove(deal);
        TrimCache(now);
    }

    void Drop(AdmittedTask task)
    {
        _tasks.Remove(task);
        if (task.State == WorkState.Staging)
            task.Deal.Core.Billing.Charge(task.Order.CostMax / AbandonedShare);
    }

    static bool IsOverdue(AdmittedTask task, Instant now) => task.State != WorkState.Running
        && (now - task.AdvancedAt > Patience || now - task.TransferFrom > TransferTimeMax);

    AdmittedTask? Find(HeldDeal deal, WorkRequest request)
        => _tasks.Find(task => task.Deal == deal && task.Order.Ticket == request.Ticket);

    WorkState? RefusalOf(HeldDeal deal, WorkRequest.Run order, Instant now)
    {
        if (deal.Record is not { End: DealEnd.None } || order.Engine != offer.EngineId
            || order.FuelPrice < offer.FuelPrice)
            return WorkState.Declined;
        var mayCompile = _compiled.GetValueOrDefault(deal, now) - now < CompileWindow;
        if (OnCores.Count() >= offer.Cores || _tasks.Count >= 2 * offer.Cores
            || !(mayCompile || _cache.GetValueOrDefault((deal, order.Module)) is { IsCompiled: true }))
            return WorkState.Busy;
        var reserved = OnCores.Where(task => task.Deal == deal).Sum(static task => (long)task.Order.CostMax);
        return deal.Core.Billing.WorkBalance - reserved < (long)order.CostMax ? WorkState.Unpaid : null;
    }

    WorkStatus StartIfStaged(AdmittedTask task)
    {
        if (task.State == WorkState.Staging && task.Blobs.All(static blob => blob.Received == blob.Content.Length))
        {
            task.State = WorkState.Running;
            start(task);
        }
        return task.Status;
    }

    StagedBlob Cached(HeldDeal deal, WorkBlob name, Instant now)
    {
        if (!_cache.TryGetValue((deal, name), out var blob))
            _cache[(deal, name)] = blob = new(name.Length);
        blob.UsedAt = now;
        return blob;
    }

    void TrimCache(Instant now)
    {
        foreach (var blob in UsedBlobs)
            blob.UsedAt = now;
        var (count, bytes) = (0, 0L);
        foreach (var (key, blob) in _cache.ExceptBy(UsedBlobs, static one => one.Value)
            .OrderByDescending(static one => one.Value.UsedAt))
        {
            (count, bytes) = (count + 1, bytes + blob.Content.Length);
            if (count > CachedBlobsMax || bytes > CacheBytesMax || now - blob.UsedAt > CacheTime)
                _cache.Remove(key);
        }
    }
}

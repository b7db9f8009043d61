using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>Access to the rows and objects of databases. It repeats requests after transient failures, and transfers a
/// few objects at a time, so its memory use is fixed. Failures are a <see cref="Refusal"/> or a
/// <see cref="DatabaseException"/>. Thread-safe.</summary>
/// <param name="os">/user/os.</param>
sealed class DatabaseStore(IActorRef os, IAppObjects objects, CancellationToken cancel)
{
    const int UploadsMax = 3, DownloadsMax = 6;

    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    readonly ActorSystem _system = Asking.SystemOf(os)!;
    readonly TableClient _table = new(os);
    readonly Lock _gate = new();
    TimeSpan _progressed;
    int _pending;

    /// <summary>How long requests have been pending without any of them finishing.</summary>
    public TimeSpan StalledFor
    {
        get
        {
            lock (_gate)
                return _pending == 0 ? TimeSpan.Zero : Now - _progressed;
        }
    }

    /// <summary>How long requests are repeated without any progress.</summary>
    public TimeSpan StallMax { get; set; } = DatabaseLimits.StallMax;

    /// <summary>Whether that includes a block whose holders are out of reach. It then counts as damage that may be
    /// temporary.</summary>
    public bool AwaitsHolders { get; set; } = true;

    /// <summary>Cancels the next request, like the token.</summary>
    public Func<bool>? IsUnwanted { get; init; }

    /// <summary>If set, it answers the calls instead of the service table, as for the rows of a backup.</summary>
    public Func<Call, Answer>? Table { get; init; }

    public bool IsOfHost => objects.IsOfHost;

    public TimeSpan Now => _system.Scheduler.MonotonicClock;

    /// <param name="call">One of <see cref="DatabaseCalls"/>.</param>
    public Task<T> CallAsync<T>(Call call)
        => RetryAsync(async () => DatabaseJson.Default.Decode<T>(await AskAsync(call)));

    /// <param name="call">An idempotent one of <see cref="DatabaseToolCalls"/>.</param>
    public Task<T> CallToolAsync<T>(Call call)
        => RetryAsync(async () => DatabaseToolCalls.Read<T>(await AskAsync(call)));

    /// <summary>Returns a refusal instead of throwing it.</summary>
    public Task<Answer> AskAsync(Call call)
        => Table is null ? _table.AskAsync(call, cancel) : Task.FromResult(Table(call));

    /// <summary>A refusal is ignored so that it does not hide the damage.</summary>
    public Task ReportDamageAsync(RestorePlan plan) => AskAsync(DatabaseCalls.ReportDamage(plan).Idempotent());

    /// <summary>It also works after a cancellation. If it fails, the upload is deleted later.</summary>
    public Task AbandonAsync(DatabaseDeletion upload)
        => _table.AskAsync(DatabaseToolCalls.Abandon(upload), CancellationToken.None);

    public Task DelayAsync(TimeSpan time) => _system.Delay(time);

    public void ThrowIfCancelled()
    {
        cancel.ThrowIfCancellationRequested();
        if (IsUnwanted?.Invoke() == true)
            throw new OperationCanceledException();
    }

    public async Task RunAsync(Call call) => await RetryAsync(async () => (await AskAsync(call)).Open());

    /// <summary>Runs work that belongs to the node, since a copy outlives its users.</summary>
    public Task<T> OnNodeAsync<T>(Func<DatabaseStore, Task<T>> work) => Background.OfNode(_system).RunAsync(
        () => work(new(os, objects, Background.Stopping) { StallMax = DatabaseLimits.PauseMax, Table = Table }));

    public Task<ReadOnlyMemory<byte>> FetchAsync(string key)
        => GetAsync(key, static size => GC.AllocateUninitializedArray<byte>(size));

    /// <returns>Empty after any failure, which only a read of the whole object may judge.</returns>
    public async Task<ReadOnlyMemory<byte>> TryFetchAsync(ObjectPart part)
    {
        try
        {
            return await objects.GetRangeAsync(
                IAppObjects.Root, AppNames.Bucket, part.Key, part.From, part.Length, cancel);
        }
        catch (Refusal)
        {
            return default;
        }
    }

    public Task<IReadOnlyList<AppObjectInfo>> ListAsync(string prefix, string after)
        => RetryAsync(() => objects.ListAsync(IAppObjects.Root, AppNames.Bucket, prefix, after, cancel));

    /// <returns>The size of the deleted objects.</returns>
    public async Task<long> DeleteAsync(ObjectRange range, Func<string, bool> isKept)
    {
        var bytes = 0L;
        for (var after = range.After; after is not null;)
        {
            var page = (await ListAsync(range.Prefix, after)).Where(one => range.Contains(one.Key)).ToList();
            var garbage = page.FindAll(one => !isKept(one.Key));
            await DeleteAsync(garbage.Select(static one => one.Key));
            (bytes, after) = (bytes + garbage.Sum(static one => one.Size), page.LastOrDefault()?.Key);
        }
        return bytes;
    }

    public async Task DeleteAsync(IEnumerable<string> keys)
    {
        foreach (var some in keys.Chunk(DownloadsMax))
            await Task.WhenAll(some.Select(DeleteAsync));
    }

    public Task PutAsync(string key, ReadOnlyMemory<byte> content) => RetryAsync(
        () => objects.PutAsync(IAppObjects.Root, AppNames.Bucket, key, content, onlyIfAbsent: false, cancel));

    /// <summary>Stores the remaining pages of a reader.</summary>
    /// <param name="prefix">See <see cref="DatabaseObjects"/>.</param>
    /// <param name="first">A chunk that the caller has already read.</param>
    public async Task<ChunkObjects> UploadAsync(string prefix, IPageReader pages, ReadOnlyMemory<byte>? first = null)
    {
        try
        {
            return await UploadChunksAsync(prefix, pages, first);
        }
        catch (Refusal refusal) when (DatabaseException.From(refusal).Fault == DatabaseFault.NoSpace)
        {
            // No row refers to these chunks, and they would keep the disk full.
            await DeleteAsync(ObjectRange.Under(prefix), static _ => false);
            throw;
        }
    }

    async Task<ChunkObjects> UploadChunksAsync(string prefix, IPageReader pages, ReadOnlyMemory<byte>? first)
    {
        var (stored, running) = (new ChunkObjects(prefix, 0, 0), new Queue<Task>());
        try
        {
            for (var chunk = first ?? await pages.ReadAsync(); chunk.Length > 0; chunk = await pages.ReadAsync())
            {
                running.Enqueue(PutAsync(stored.KeyOf(stored.Count), chunk));
                stored = new(prefix, stored.Count + 1, stored.Bytes + chunk.Length);
                if (running.Count == UploadsMax)
                    await running.Dequeue();
            }
        }
        finally
        {
            await Task.WhenAll(running);
        }
        return stored;
    }

    /// <summary>Passes on the contents of objects in order, while the next ones are being fetched.</summary>
    /// <param name="consume">Must not keep the content. Its buffer is reused, since large arrays cause full garbage
    /// collections.</param>
    /// <param name="tolerates">If it accepts the damage of an object, that is passed on as empty.</param>
    public async Task DownloadAsync<T>(
        IEnumerable<T> items, Func<T, string> keyOf, Func<T, ReadOnlyMemory<byte>, Task> consume,
        Func<DatabaseException, bool>? tolerates = null)
    {
        var running = new Queue<(T Item, Task<ReadOnlyMemory<byte>> Content)>();
        var buffers = new byte[]?[DownloadsMax];
        try
        {
            foreach (var (index, item) in items.Index())
            {
                running.Enqueue((item, ReadAsync(keyOf(item), index % DownloadsMax)));
                if (running.Count == DownloadsMax)
                    await ConsumeNextAsync();
            }
            while (running.Count > 0)
                await ConsumeNextAsync();
        }
        finally
        {
            await Task.WhenAll(running.Select(static one => one.Content));
        }
        Array.ForEach(buffers, ObjectBuffers.Return);

        async Task<ReadOnlyMemory<byte>> ReadAsync(string key, int buffer)
        {
            try
            {
                return await GetAsync(key, size => Reuse(ref buffers[buffer], size));
            }
            catch (DatabaseException damage) when (tolerates?.Invoke(damage) == true)
            {
                return default;
            }
        }

        async Task ConsumeNextAsync()
        {
            var (item, content) = running.Dequeue();
            await consume(item, await content);
        }
    }

    static byte[] Reuse(ref byte[]? buffer, int size)
        => buffer?.Length >= size ? buffer : buffer = ObjectBuffers.Take(size);

    async Task<ReadOnlyMemory<byte>> GetAsync(string key, Func<int, byte[]> allocate)
    {
        try
        {
            var found = await RetryAsync(() => objects.GetAsync(
                IAppObjects.Root, AppNames.Bucket, key, DatabaseLimits.ObjectBytesMax, cancel, allocate));
            return found?.Content ?? throw DatabaseException.Missing(key);
        }
        catch (Refusal lost) when (lost.Code == IAppObjects.Unreadable || BlockFailures.MayBeTemporary(lost.Reason))
        {
            throw DatabaseException.Unreadable(lost.Message, lost.Reason);
        }
    }

    Task<bool> DeleteAsync(string key) => RetryAsync(async () =>
    {
        await objects.DeleteAsync(IAppObjects.Root, AppNames.Bucket, key, cancel);
        return true;
    });

    async Task<T> RetryAsync<T>(Func<Task<T>> request)
    {
        lock (_gate)
            _progressed = _pending++ == 0 ? Now : _progressed;
        try
        {
            while (true)
            {
                ThrowIfCancelled();
                try
                {
                    return await request();
                }
                catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable
                    && (AwaitsHolders || !BlockFailures.MayBeTemporary(refusal.Reason))
                    && StalledFor + (3 * Pause) < StallMax)
                {
                    await _system.Delay(Pause);
                }
            }
        }
        finally
        {
            lock (_gate)
                (_pending, _progressed) = (_pending - 1, Now);
        }
    }
}

using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Os.Services.Answer;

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

    TimeSpan Now => _system.Scheduler.MonotonicClock;

    /// <param name="call">One of <see cref="DatabaseCalls"/>.</param>
    public Task<T> CallAsync<T>(Call call)
        => RetryAsync(async () => DatabaseJson.Default.Decode<T>(await _table.AskAsync(call, cancel)));

    /// <param name="call">An idempotent one of <see cref="DatabaseToolCalls"/>.</param>
    public Task<T> CallToolAsync<T>(Call call)
        => RetryAsync(async () => DatabaseToolCalls.Read<T>(await _table.AskAsync(call, cancel)));

    /// <summary>Returns a refusal instead of throwing it.</summary>
    public Task<Answer> AskAsync(Call call) => _table.AskAsync(call, cancel);

    /// <summary>A refusal, as by a leader of version 0.4.0, is ignored so that it does not hide the damage.</summary>
    public Task ReportDamageAsync(RestorePlan plan) => AskAsync(DatabaseCalls.ReportDamage(plan).Idempotent());

    /// <summary>It also works after a cancellation. If it fails, the upload is deleted later.</summary>
    public Task AbandonAsync(DatabaseDeletion upload)
        => _table.AskAsync(DatabaseToolCalls.Abandon(upload), CancellationToken.None);

    public Task DelayAsync(TimeSpan time) => _system.Delay(time);

    /// <summary>Deletes the objects that a deletion names, and then the deletion.</summary>
    /// <returns>Their size.</returns>
    public async Task<long> DeleteAsync(DatabaseDeletion deletion)
    {
        var bytes = 0L;
        foreach (var range in deletion.Ranges())
            bytes += await DeleteAsync(range);
        await RetryAsync(async () => (await _table.AskAsync(DatabaseToolCalls.Deleted(deletion), cancel)).Open());
        return bytes;
    }

    public Task PutAsync(string key, ReadOnlyMemory<byte> content) => RetryAsync(
        () => objects.PutAsync(IAppObjects.Root, AppNames.Bucket, key, content, onlyIfAbsent: false, cancel));

    /// <summary>Stores the remaining pages of a reader.</summary>
    /// <param name="prefix">See <see cref="DatabaseObjects"/>.</param>
    /// <param name="first">A chunk that the caller has already read.</param>
    public async Task<ChunkObjects> UploadAsync(string prefix, IPageReader pages, byte[]? first = null)
    {
        try
        {
            return await UploadChunksAsync(prefix, pages, first);
        }
        catch (Refusal refusal) when (DatabaseException.From(refusal).Fault == DatabaseFault.NoSpace)
        {
            // No row refers to these chunks, and they would keep the disk full.
            await DeleteAsync(ObjectRange.Under(prefix));
            throw;
        }
    }

    async Task<ChunkObjects> UploadChunksAsync(string prefix, IPageReader pages, byte[]? first)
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
    public async Task DownloadAsync<T>(
        IEnumerable<T> items, Func<T, string> keyOf, Func<T, ReadOnlyMemory<byte>, Task> consume)
    {
        var running = new Queue<(T Item, Task<ReadOnlyMemory<byte>> Content)>();
        var buffers = new byte[]?[DownloadsMax];
        try
        {
            foreach (var (index, item) in items.Index())
            {
                running.Enqueue((item, GetAsync(keyOf(item), size => Reuse(ref buffers[index % DownloadsMax], size))));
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

        async Task ConsumeNextAsync()
        {
            var (item, content) = running.Dequeue();
            await consume(item, await content);
        }
    }

    static byte[] Reuse(ref byte[]? buffer, int size)
        => buffer?.Length >= size ? buffer : buffer = new byte[size + (size / 8)];

    async Task<ReadOnlyMemory<byte>> GetAsync(string key, Func<int, byte[]> allocate)
    {
        try
        {
            var found = await RetryAsync(() => objects.GetAsync(
                IAppObjects.Root, AppNames.Bucket, key, DatabaseLimits.ObjectBytesMax, cancel, allocate));
            return found?.Content ?? throw DatabaseException.Damaged($"the object {AppNames.Bucket}/{key} is missing");
        }
        catch (Refusal lost) when (lost.Code == IAppObjects.Unreadable)
        {
            throw DatabaseException.Unreadable(lost.Message, lost.Reason);
        }
    }

    async Task<long> DeleteAsync(ObjectRange range)
    {
        var bytes = 0L;
        for (var after = range.After; after is not null;)
        {
            var page = await RetryAsync(
                () => objects.ListAsync(IAppObjects.Root, AppNames.Bucket, range.Prefix, after, cancel));
            var garbage = page.Where(one => range.Contains(one.Key)).ToList();
            foreach (var some in garbage.Chunk(DownloadsMax))
                bytes += (await Task.WhenAll(some.Select(DeleteAsync))).Sum();
            after = garbage.LastOrDefault()?.Key;
        }
        return bytes;
    }

    Task<long> DeleteAsync(AppObjectInfo garbage) => RetryAsync(async () =>
    {
        await objects.DeleteAsync(IAppObjects.Root, AppNames.Bucket, garbage.Key, cancel);
        return garbage.Size;
    });

    async Task<T> RetryAsync<T>(Func<Task<T>> request)
    {
        lock (_gate)
            _progressed = _pending++ == 0 ? Now : _progressed;
        try
        {
            while (true)
            {
                cancel.ThrowIfCancellationRequested();
                try
                {
                    return await request();
                }
                catch (Refusal refusal) when (
                    refusal.Code == Refusal.Unavailable && StalledFor + (3 * Pause) < DatabaseLimits.StallMax)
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

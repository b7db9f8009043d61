using System.Runtime.CompilerServices;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>One space on this device, as a log of data entries. Any number of threads and processes can use it: each
/// call takes the folder's lock and loads the state, and none holds the lock while it waits for news.</summary>
/// <param name="personal">Null if this is the personal space itself.</param>
sealed class Space(SpaceId id, DeviceFolder device, SpaceFolder folder, PersonalSpace? personal, PrivateOptions options)
    : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public SpaceId Id => id;

    public string Label { get; set; } = "";

    /// <summary>How messages name it.</summary>
    public string Title
        => personal is null ? "your personal space" : Label == "" ? "the space" : $"'{SpaceNames.Show(Label)}'";

    /// <summary>Null until the device has read the first entry.</summary>
    public SpaceSettings? Settings { get; private set; }

    /// <summary>As this process saw it last.</summary>
    public SpaceProgress Progress { get; private set; } = new(0, 0);

    /// <summary>As the relay reported it last.</summary>
    public (long Bytes, long BytesMax) Usage { get; set; }

    public TimeProvider Time => options.Time;

    public DeviceClock Clock => device.Clock;

    public Entropy Entropy => options.Entropy;

    public SpaceFolder Folder => folder;

    public PersonalSpace? Personal => personal;

    public SpaceRelayClient Relay { get; } = new(device.Relay, device.Clock, id, options);

    public void Notice(string text) => options.OnNotice?.Invoke(text);

    public void Saw(StoredSpace stored)
        => (Settings, Progress) = (stored.State.Settings, new(stored.State.Next, stored.State.Floor));

    public async Task<SpaceVisit> VisitAsync(CancellationToken cancel)
    {
        var held = folder.Exists ? await folder.LockAsync(cancel) : throw SpaceErrors.Gone(this);
        try
        {
            var stored = folder.Load() ?? throw SpaceErrors.Gone(this);
            Saw(stored);
            return new SpaceVisit(this, stored, held);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>The stored state, without a request.</summary>
    public async Task<StoredSpace> LoadAsync(CancellationToken cancel)
    {
        using var visit = await VisitAsync(cancel);
        return visit.Stored;
    }

    /// <summary>Reads to the end of the log, and finishes what an earlier call has left undone.</summary>
    public async Task SyncAsync(CancellationToken cancel)
    {
        using var visit = await VisitAsync(cancel);
        var author = new SpaceAuthor(this, visit);
        await author.SyncAsync(null, cancel);
        await author.TrimAsync(cancel);
    }

    /// <summary>Returns once the device has read the entry at this position. It outlasts outages of the relay.
    /// </summary>
    public async Task WaitAsync(long next, CancellationToken cancel)
    {
        for (var failures = 0; ;)
        {
            var stored = await LoadAsync(cancel);
            var (from, started) = (stored.State.Next, Time.GetTimestamp());
            if (from > next)
                return;
            try
            {
                var page = stored.HasEnded ? null : await Relay.ReadAsync(from, SpaceLimits.WaitMax, cancel);
                using var visit = await VisitAsync(cancel);
                var author = new SpaceAuthor(this, visit);
                if (visit.State.Next == from)
                    await author.SyncAsync(page, cancel);
                await author.TrimAsync(cancel);
                failures = 0;
            }
            catch (PrivateException e) when (e.Error is PrivateError.Unavailable or PrivateError.Limited)
            {
                if (failures++ == 0)
                    Notice($"{e.Message}; waiting for it");
            }
            if (Progress.Next > next)
                return;
            // A relay need not wait as long as it was asked to.
            if (failures > 0 || Time.GetElapsedTime(started) < Second)
                await options.Pause(Second * Math.Clamp(failures, 1, 10), cancel);
        }
    }

    /// <summary>The cached entries from a position on, without a request. Where they are gone, and at the start of a
    /// trimmed graph, a gap says where reading goes on.</summary>
    public async IAsyncEnumerable<SpaceItem> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (var isAtEnd = false; !isAtEnd;)
        {
            List<SpaceItem> items;
            using (var visit = await VisitAsync(cancel))
            {
                var stored = visit.Stored;
                // The floor of a chat rests on another device's clock.
                var start = Math.Max(stored.HistoryStart, Settings?.Use == SpaceUse.Chat ? 0 : stored.State.Floor);
                items = from < (from == 0 ? start : stored.HistoryStart)
                    ? [SpaceItem.GapUpTo(start)] : folder.ReadSegment(stored, from);
                from = items is [.., var last] ? last.Next : long.MaxValue;
                isAtEnd = stored.History is not [.., var newest] || from >= newest.End;
            }
            foreach (var item in items)
                yield return item;
        }
    }

    /// <returns>The entry's position; null if the draft's condition no longer holds.</returns>
    public async Task<long?> TryAppendAsync(SpaceDraft draft, CancellationToken cancel)
    {
        using var visit = await VisitAsync(cancel);
        var author = new SpaceAuthor(this, visit);
        await author.PrepareAsync(hasJustRead: draft.After is not null, cancel);
        return await author.AppendAsync(draft, cancel);
    }

    /// <summary>Synchronizes, builds a draft and appends it, until no other data entry has come in between.</summary>
    /// <param name="build">Runs without the lock. Returns null if there is nothing to write.</param>
    public async Task<long?> UpdateAsync(Func<CancellationToken, Task<SpaceDraft?>> build, CancellationToken cancel)
    {
        for (var attempt = 0; ; attempt++)
        {
            await SyncAsync(cancel);
            if (await build(cancel) is not { } draft)
                return null;
            if (await TryAppendAsync(draft, cancel) is { } position)
                return position;
            await BackOffAsync(attempt, cancel);
        }
    }

    /// <summary>A random pause that grows, so that competing writers fall out of step.</summary>
    public Task BackOffAsync(int attempt, CancellationToken cancel)
        => options.Pause(TimeSpan.FromMilliseconds(Entropy(1)[0] * Math.Min(attempt, 16) / 16.0), cancel);

    public void StorePart(Bytes32 hash, byte[] part) => folder.StorePart(hash, part);

    public async Task<byte[]> GetPartAsync(Bytes32 hash, CancellationToken cancel)
    {
        if (folder.ReadPart(hash) is { } cached)
            return cached;
        var part = await Relay.GetPartAsync(hash, cancel);
        if (SpaceParts.HashOf(part) != hash)
        {
            throw new PrivateException(
                PrivateError.Invalid, $"the relay has altered a part of {Title}", "tell the relay's operator");
        }
        folder.StorePart(hash, part);
        return part;
    }

    /// <summary>Runs changes of members or keys at the end of the log, under the lock.</summary>
    public async Task ChangeAsync(Func<SpaceAuthor, Task> change, CancellationToken cancel)
    {
        using var visit = await VisitAsync(cancel);
        var author = new SpaceAuthor(this, visit);
        await author.PrepareAsync(hasJustRead: false, cancel);
        await change(author);
    }

    public void Dispose() => Relay.Dispose();
}

using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>/user/shards/sweeper, the blob garbage collector. Blobs that the shards release are deleted immediately; a
/// slow sweep, in steps of limited size, finds the orphans of crashes and abandoned uploads.</summary>
sealed class BlobSweeper : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>The grace period for unreferenced blobs. An upload references its blob within a minute. This also
    /// protects VDF checkpoints, which no atom references and which the prover replaces every few seconds.</summary>
    public static readonly TimeSpan UnnamedMax = TimeSpan.FromMinutes(10);

    static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(10);
    static readonly TimeSpan SweepAfter = TimeSpan.FromSeconds(5);
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Blobs in one question to the shards. A shard reads an atom for each, and its writes wait meanwhile.
    /// </summary>
    public const int PageMax = 128;

    /// <summary>A periodic step ends with the first hash prefix that reaches this many blobs.</summary>
    public const int StepBlobs = 1 << 15;

    const int ManyOrphans = 4096;

    const int Prefixes = byte.MaxValue + 1;

    readonly IBlobStore _store;
    readonly IActorRef _region;
    readonly BlobHold _hold = BlobHold.Of(Context.System);
    readonly OrphanWatch _orphans = new(UnnamedMax * 0.8);
    readonly Instant _started = NetworkTime.Of(Context.System).Wall;
    readonly Func<BlobWalk>? _newWalk;
    readonly BlobWrites? _writes;
    readonly SweeperBacklog _backlog;

    /// <summary>Released blobs that the shards could not be asked about yet.</summary>
    readonly List<Bytes32> _released = [];

    /// <summary>Garbage that a running backup may need. The periodic sweep finds what does not fit.</summary>
    readonly HashSet<Bytes32> _held = [];

    /// <summary>Orphans according to the stored indexes.</summary>
    readonly HashSet<Bytes32> _unconfirmed = [];
    OrphanFloor? _floor;
    long _deleted, _kept, _keptBefore;
    int _prefix;

    /// <summary>Released blobs were dropped from the list, and no full sweep has looked for them yet.</summary>
    bool _hasDropped;

    /// <summary>A sweep has gone on beyond one step. Releases wait in the mailbox meanwhile.</summary>
    bool _isSweepLong;

    BlobSweeper(IBlobStore store, Func<BlobWalk>? newWalk, BlobWrites? writes, SweeperBacklog backlog)
    {
        (_store, _newWalk, _writes, _backlog, _region) = (store, newWalk, writes, backlog, Context.Parent);
        UpdateBacklog();
        ReceiveAsync(Background.Handler<BlobsReleased>(message => ReleaseAsync(message.Hashes)));
        ReceiveAsync(Background.Handler<ReleaseOrphans>(_ => ReleaseOrphansAsync()));
        Receive<CheckHold>(_ => ReleaseHeld());
        Receive<SweepSoon>(_ => PlanSweep());
        ReceiveAsync(Background.Handler<Sweep>(async sweep =>
        {
            await SweepAsync(sweep);
            _isSweepLong = false;
            UpdateBacklog();
        }));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Whether so much space can be freed that a step goes on to the end of the sweep.</summary>
    bool HasManyOrphans => _orphans.Count - _keptBefore >= ManyOrphans;

    static ulong Episode => RollbackStatus.Of(Context.System).Verdict.Episode;

    /// <param name="newWalk">Reads the atoms before an orphan is deleted; null if no index is stored.</param>
    public static Props Props(
        IBlobStore store, Func<BlobWalk>? newWalk = null, BlobWrites? writes = null, SweeperBacklog? backlog = null)
        => NodeProps.Of(() => new BlobSweeper(store, newWalk, writes, backlog ?? new SweeperBacklog()));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["deleted"] = _deleted,
        ["released"] = _released.Count,
    };

    protected override void PreStart()
        => Timers.StartPeriodicTimer(nameof(Sweep), new Sweep(IsFull: false), SweepEvery, SweepEvery);

    void PlanSweep() => Timers.StartSingleTimer(nameof(SweepSoon), new Sweep(IsFull: true), SweepAfter);

    void Hold(Bytes32 hash)
    {
        if (_held.Count == 0)
            Timers.StartPeriodicTimer(nameof(CheckHold), new CheckHold(), SweepAfter);
        if (_held.Count < 4 * StepBlobs)
            _held.Add(hash);
    }

    void ReleaseHeld()
    {
        if (_hold.IsHeld)
            return;
        Timers.Cancel(nameof(CheckHold));
        Self.Tell(new BlobsReleased([.. _held]));
        _held.Clear();
    }

    async Task ReleaseAsync(IReadOnlyList<Bytes32> hashes)
    {
        _released.AddRange(hashes);
        UpdateBacklog();
        while (_released.Count > 0 && await DeleteAsync([.. _released.Take(PageMax)], static (_, _) => false))
            _released.RemoveRange(0, Math.Min(PageMax, _released.Count));
        if (_released.Count > 4 * StepBlobs)
        {
            _released.Clear();
            _hasDropped = true;
            PlanSweep();
        }
        else if (_released.Count > 0)
            Timers.StartSingleTimer(nameof(BlobsReleased), new BlobsReleased([]), SweepAfter);
        if (_released is { Count: 0, Capacity: > SweeperBacklog.BlobsMin })
            _released.TrimExcess();
        UpdateBacklog();
    }

    void UpdateBacklog()
        => _backlog.IsLarge = _hasDropped || _isSweepLong || _released.Count >= SweeperBacklog.BlobsMin;

    async Task SweepAsync(Sweep sweep)
    {
        // A member that is behind has not heard of the atoms of new blobs.
        var isCurrent = !_orphans.IsEmpty && await AskAsync(new SyncShards()) is ShardsSynced;
        if (isCurrent)
            await UpdateFloorAsync(floor => floor.Episode == Episode ? floor : new OrphanFloor(Episode, _started));
        if (sweep.IsFull)
            (_prefix, _kept) = (0, 0);
        for (var visited = 0L; _prefix < Prefixes && (sweep.IsFull || visited < StepBlobs || HasManyOrphans); _prefix++)
        {
            _isSweepLong = visited >= StepBlobs;
            UpdateBacklog();
            var count = await SweepAsync((byte)_prefix,
                (hash, written) => isCurrent && IsAboveFloor(written) && !NeedsConfirmation(hash));
            if (count is null)
            {
                Timers.StartSingleTimer(sweep, sweep, SweepAfter);
                return;
            }
            visited += count.Value;
        }
        if (_prefix < Prefixes)
            return;
        if (isCurrent && _unconfirmed.Count > 0)
            await DeleteConfirmedAsync(_newWalk!());
        _hasDropped &= !sweep.IsFull;
        EndSweep();
    }

    /// <param name="mayGo">Decides on an old blob without an atom, given when it was written.</param>
    /// <returns>The number of blobs with this prefix; null if nothing may be deleted yet.</returns>
    async Task<int?> SweepAsync(byte prefix, Func<Bytes32, Instant, bool> mayGo)
    {
        try
        {
            var stored = await _store.ListAsync(prefix);
            // Ages are measured on the wall clock. If that is wrong, the earlier of the two times keeps more.
            var time = NetworkTime.Of(Context.System);
            var (now, steady) = (time.Wall < time.Now ? time.Wall : time.Now, time.Steady);
            foreach (var page in stored.Chunk(PageMax))
            {
                // A blob that is older than every known op may belong to a journal that was moved away.
                bool IsOrphan(int i, Instant? begun) => now - page[i].Age > begun
                    && _orphans.Observe(page[i].Hash, page[i].Age, steady) && page[i].Age >= UnnamedMax
                    && mayGo(page[i].Hash, now - page[i].Age);
                if (!await DeleteAsync([.. page.Select(blob => blob.Hash)], IsOrphan))
                    return null;
            }
            return stored.Count;
        }
        catch (BlobStoreException e)
        {
            ShardLog.NotSwept(Context, e.Message);
            return 0;
        }
    }

    bool IsAboveFloor(Instant written)
    {
        var isAbove = written >= _floor?.Since;
        _kept += isAbove ? 0 : 1;
        return isAbove;
    }

    bool NeedsConfirmation(Bytes32 orphan)
    {
        if (_newWalk is not null)
            _unconfirmed.Add(orphan);
        return _newWalk is not null;
    }

    // The lack of a row in a stored index justifies no deletion, so all atoms are read once for a sweep's orphans.
    async Task DeleteConfirmedAsync(BlobWalk walk)
    {
        try
        {
            while (walk.Cursor is not null)
            {
                if ((await walk.PeekAsync())?.ToList() is not { } named)
                    return;
                _unconfirmed.ExceptWith(named.Select(static blob => blob.Hash));
                walk.Advance(named.Count);
            }
        }
        catch (AskTimeoutException)
        {
            return;
        }
        foreach (var prefix in _unconfirmed.Select(static hash => hash.ToArray()[0]).Distinct().Order())
            await SweepAsync(prefix, (hash, written) => _unconfirmed.Contains(hash) && IsAboveFloor(written));
    }

    void EndSweep()
    {
        _orphans.EndSweep();
        _unconfirmed.Clear();
        if (_kept > _keptBefore)
        {
            Context.GetLogger().Warning("{0} blocks of no known object are kept, since a newer journal may name them; "
                + "if there is none, run `quil fs gc --orphans`", _keptBefore = _kept);
        }
        (_prefix, _kept) = (0, 0);
    }

    Task ReleaseOrphansAsync()
    {
        _keptBefore = 0;
        return UpdateFloorAsync(_ => new OrphanFloor(Episode, default));
    }

    async Task UpdateFloorAsync(Func<OrphanFloor, OrphanFloor> change)
    {
        try
        {
            var before = _floor ?? await OrphanFloor.ReadAsync(_store);
            if ((_floor = change(before)) != before)
                await _floor.Value.KeepAsync(_store);
        }
        catch (BlobStoreException e)
        {
            ShardLog.NotSwept(Context, e.Message);
        }
    }

    // On any thread. The shards are asked again before the blob is deleted.
    void ReleaseAgain(Bytes32 hash) => _region.Tell(new BlobsReleased([hash]), ActorRefs.NoSender);

    Task<object?> AskAsync(object question) => _region.TryAsk(question, Patience);

    /// <param name="hashes">The candidates for deletion.</param>
    /// <param name="isOrphan">Whether the blob at an index goes although no atom ever named it, given the time of the
    /// oldest op in the shards.</param>
    /// <returns>False if nothing may be deleted yet: the member is read-only, or a shard did not answer.</returns>
    async Task<bool> DeleteAsync(Bytes32[] hashes, Func<int, Instant?, bool> isOrphan)
    {
        if (FenceStatus.Of(Context.System).Fence is not null)
            return false;
        if (await AskAsync(new FindStandings(hashes)) is not BlobStandings standings)
            return false;
        for (var i = 0; i < hashes.Length; i++)
        {
            var isNeeded = standings.Items[i] switch
            {
                BlobStanding.Gone or BlobStanding.Striped => false,
                BlobStanding.Unknown => !isOrphan(i, standings.Begun),
                _ => true,
            };
            if (isNeeded)
                continue;
            if (_hold.IsHeld && standings.Items[i] != BlobStanding.Striped)
            {
                Hold(hashes[i]);
                continue;
            }
            try
            {
                _writes?.OnDeleting(hashes[i], ReleaseAgain);
                await _store.DeleteAsync(hashes[i]);
                _deleted++;
            }
            catch (BlobStoreException e)
            {
                ShardLog.NotSwept(Context, e.Message);
            }
        }
        if (standings.Items.Contains(BlobStanding.Striped))
            _region.Tell(new StripedBlobsFreed());
        return true;
    }

    sealed record CheckHold;

    sealed record Sweep(bool IsFull);
}

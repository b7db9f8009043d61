using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The result of an LSM flush.</summary>
/// <param name="Work">The flush.</param>
/// <param name="Listed">The last event of the manifest that it wrote; null if it wrote none.</param>
/// <param name="Fault">The error, if it failed.</param>
sealed record LsmFlushed(LsmFlush Work, long? Listed, Exception? Fault);

/// <summary>Schedules a shard's LSM flushes and manifests, which determine where recovery starts in the journal. A
/// manifest is confirmed only when all members hold its batches, because a replica that recovers from it cannot serve
/// them. Part of the shard actor; a small shard never flushes.</summary>
sealed class LsmFlusher(ILsmFiles files, ShardReplica replica, ShardSettings settings)
{
    /// <summary>Idle frames after which a partly filled memtable is flushed.</summary>
    const int QuietFrames = 8;

    /// <summary>The same if a start would replay a quarter of a memtable, as after a burst of writes.</summary>
    const int BurstQuietFrames = 3;

    /// <summary>The additional delay in frames after a failed flush.</summary>
    const int FaultFrames = 60;

    (long Event, VersionVector Versions)? _proposed;
    long? _confirmed;
    long? _proposing;
    long _unlisted;
    int _quiet;
    bool _isManifestRequested;

    public ILsmFiles Files => files;

    public FlushPolicy Policy { get; } = new(settings.MemtableBytesMax);

    /// <summary>Whether the shard has atoms in LSM files.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>The first journal event that recovery may need.</summary>
    public long FirstNeeded => _confirmed ?? _proposed?.Event ?? _proposing ?? (IsUsed ? 1 : long.MaxValue);

    /// <summary>The replica has recovered from a manifest.</summary>
    public void OnManifestLoaded(JournalMark mark) => (_confirmed, IsUsed) = (mark.Number, true);

    /// <summary>Abandons an unconfirmed manifest: recovery from it would lack the batches that continue the installed
    /// snapshot.</summary>
    public void OnSnapshotInstalled() => (_proposed, _proposing) = (null, null);

    /// <summary>Writes a manifest soon, even in a busy shard, so that a start skips the events so far.</summary>
    public void RequestManifest() => _isManifestRequested = true;

    /// <summary>Counts the bytes of ops that were applied or purged.</summary>
    public void OnChanged(long bytes)
    {
        Policy.Add(bytes);
        (_unlisted, _quiet) = (_unlisted + bytes, 0);
    }

    /// <summary>Flushes a full memtable synchronously. Used during recovery, when the actor receives no
    /// replies.</summary>
    /// <returns>The error, or null.</returns>
    public Exception? FlushNow()
    {
        if (!Policy.IsFull)
            return null;
        var work = replica.Shelve();
        Policy.Begin(work);
        var done = Write(work, null);
        OnFlushed(done);
        return done.Fault;
    }

    /// <summary>Starts a background flush if one is due. Answer: <see cref="LsmFlushed"/>.</summary>
    /// <param name="mark">The newest event; null when that is not known.</param>
    public void Write(Func<JournalMark?> mark, IActorRef shard)
    {
        if (Policy.IsDue)
            Begin(mark(), shard);
    }

    /// <summary>Confirms the pending manifest once log compaction has reached it, and flushes an idle shard.</summary>
    /// <param name="mark">The newest event; null when that is not known.</param>
    /// <param name="saved">Events up to here are in a snapshot, and wait to be deleted.</param>
    /// <param name="shard">Gets <see cref="LsmFlushed"/>.</param>
    public void OnFrame(Func<JournalMark?> mark, long saved, IActorRef shard)
    {
        if (_proposed is var (number, versions) && replica.Past.Covers(versions))
        {
            files.Confirm();
            (_confirmed, _proposed) = (number, null);
        }
        var quietMin = _unlisted >= settings.MemtableBytesMax / 4 ? BurstQuietFrames : QuietFrames;
        var isEarly = ++_quiet < quietMin && !_isManifestRequested;
        if (isEarly || !IsUsed || Policy.IsWriting || _proposed is not null || mark() is not { } newest)
            return;
        if (_isManifestRequested || _unlisted >= settings.MemtableBytesMax / 16
            || (saved >= _confirmed && newest.Number > _confirmed))
            Begin(newest, shard);
    }

    public void OnFlushed(LsmFlushed done)
    {
        if (!Policy.TryEnd(done.Work))
            return;
        (var expected, _proposing) = (_proposing, null);
        if (done.Work.After is not null)
        {
            replica.Adopt(done.Work);
            IsUsed = true;
        }
        if (done.Listed is { } number && number == expected)
            _proposed = (number, done.Work.Past.Versions);
        if (done.Fault is not null)
            _quiet = -FaultFrames;
    }

    void Begin(JournalMark? mark, IActorRef shard)
    {
        mark = _proposed is null ? mark : null;
        _proposing = mark?.Number;
        if (mark is not null)
            (_unlisted, _isManifestRequested) = (0, false);
        var work = replica.Shelve();
        Policy.Begin(work);
        Background.Pipe(() => files.RunAsync(() => Write(work, mark)), shard,
            failure: fault => new LsmFlushed(work, null, fault));
    }

    // On any thread.
    LsmFlushed Write(LsmFlush work, JournalMark? mark)
    {
        try
        {
            work.Write(files.Create);
            if (mark is { } last)
                files.Propose(new LsmManifest(last, work.Past, work.After!));
            return new LsmFlushed(work, mark?.Number, null);
        }
        catch (IOException fault)
        {
            return new LsmFlushed(work, null, fault);
        }
    }
}

using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>What a shard had in memory is in files, or could not be written.</summary>
/// <param name="Work">What it was.</param>
/// <param name="Listed">The event up to which a list of it was stored; null when none was.</param>
/// <param name="Fault">Why not.</param>
sealed record Shelved(Shelving Work, long? Listed, Exception? Fault);

/// <summary>When a shard's atoms and batches leave memory, and from which event on its next start reads the journal. A
/// list of the shelves counts only once all members hold what it has, because nobody can be given those batches after
/// such a start. Part of the shard's actor; a small shard never gets here.</summary>
sealed class ShardShelves(IShelfFiles files, ShardReplica replica, ShardSettings settings) : IDisposable
{
    /// <summary>Frames without a write after which less is worth while.</summary>
    const int QuietFrames = 8;

    /// <summary>So many more after files could not be written.</summary>
    const int FaultFrames = 60;

    (long Event, VersionVector Versions)? _proposed;
    long? _confirmed;
    long? _proposing;
    long _unlisted;
    int _quiet;

    public IShelfFiles Files => files;

    public ShelfPace Pace { get; } = new(settings.LooseBytesMax);

    /// <summary>Atoms have gone to the shelves.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>A start may need the events from here on.</summary>
    public long FirstNeeded => _confirmed ?? _proposed?.Event ?? _proposing ?? (IsUsed ? 1 : long.MaxValue);

    public void Dispose() => files.Dispose();

    /// <summary>The replica began with a list.</summary>
    public void OnFound(JournalMark mark) => (_confirmed, IsUsed) = (mark.Number, true);

    /// <summary>The replica installed a snapshot. A start from an earlier list that is not confirmed yet would lack
    /// the batches that go on from that snapshot.</summary>
    public void OnSnapshotInstalled() => (_proposed, _proposing) = (null, null);

    /// <summary>So many bytes of ops were applied or forgotten.</summary>
    public void OnChanged(long bytes)
    {
        Pace.Add(bytes);
        (_unlisted, _quiet) = (_unlisted + bytes, 0);
    }

    /// <summary>While the journal is read, and no answer can be heard.</summary>
    /// <returns>Why it failed; null when it did not.</returns>
    public Exception? WriteNow()
    {
        if (!Pace.IsFull)
            return null;
        var work = replica.Shelve();
        Pace.Begin(work);
        var done = Write(work, null);
        OnShelved(done);
        return done.Fault;
    }

    /// <summary>Answer, if it is time: <see cref="Shelved"/>.</summary>
    /// <param name="mark">The newest event; null when that is not known.</param>
    public void Write(Func<JournalMark?> mark, IActorRef shard)
    {
        if (Pace.IsDue)
            Begin(mark(), shard);
    }

    /// <summary>The past may have grown.</summary>
    /// <param name="mark">The newest event; null when that is not known.</param>
    /// <param name="saved">Events up to here are in a snapshot, and wait to be deleted.</param>
    /// <param name="shard">Gets <see cref="Shelved"/>.</param>
    public void OnFrame(Func<JournalMark?> mark, long saved, IActorRef shard)
    {
        if (_proposed is var (number, versions) && replica.Past.Covers(versions))
        {
            files.Confirm();
            (_confirmed, _proposed) = (number, null);
        }
        if (++_quiet < QuietFrames || !IsUsed || Pace.IsWriting || _proposed is not null
            || mark() is not { } newest)
            return;
        if (_unlisted >= settings.LooseBytesMax / 16 || (saved >= _confirmed && newest.Number > _confirmed))
            Begin(newest, shard);
    }

    public void OnShelved(Shelved done)
    {
        if (!Pace.TryEnd(done.Work))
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
        _unlisted = mark is null ? _unlisted : 0;
        var work = replica.Shelve();
        Pace.Begin(work);
        _ = files.RunAsync(() => Write(work, mark)).PipeTo(shard, failure: fault => new Shelved(work, null, fault));
    }

    // On any thread.
    Shelved Write(Shelving work, JournalMark? mark)
    {
        try
        {
            work.Write(files.Create);
            if (mark is { } last)
                files.Propose(new ShelfList(last, work.Past, work.After!));
            return new Shelved(work, mark?.Number, null);
        }
        catch (IOException fault)
        {
            return new Shelved(work, null, fault);
        }
    }
}

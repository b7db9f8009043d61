using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Chain;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Shards;

/// <summary>The journal of a shard: batches, and when many of them are past, a snapshot of the past in their place. One
/// snapshot is enough: what it has all members hold, and a replica without a past gets it from them. A shard
/// that has a list of its shelves begins with that, as if it were a snapshot, and reads the list's last event once more
/// to see that both are of the same journal.</summary>
abstract class ShardJournal : NumberedJournal, ISnapshotting, IDisposable
{
    /// <summary>Ops that are past before a snapshot is worth while, however small it is.</summary>
    const int StaleMin = 128;

    /// <summary>A snapshot is one row, which takes some hundred bytes for each atom, and several times that of memory.
    /// </summary>
    const int AtomsMax = 200_000;

    /// <summary>About what an atom that is forgotten takes until it is shelved.</summary>
    const int ForgottenBytes = 128;

    /// <summary>Events deleted at once, so that others are journalled in between.</summary>
    const int StepEvents = 1_024;

    readonly Queue<(long Number, Bytes32 Author, ulong Sequence, int Ops)> _events = new();
    readonly ShardSettings _settings;
    readonly ShardShelves? _shelves;

    /// <summary>Until its last event was read.</summary>
    ShelfList? _found;
    PastGatherer? _parts;
    (long Number, Bytes32 Hash)? _newest;

    /// <summary>What was here when a past came. Its events are among those that a snapshot takes the place of.
    /// </summary>
    VersionVector _beforePast = VersionVector.Empty;
    long _covered;
    long? _first;
    long _stale;
    int _savedAtoms;
    long _saved;
    bool _isSaving;
    bool _isDeleting;

    protected ShardJournal(ShardReplica replica, ShardSettings settings)
    {
        (Replica, _settings) = (replica, settings);
        var self = Self;
        if (settings.Shelves is { } store && !Context.System.Events().IsCopy)
        {
            _shelves = new ShardShelves(
                store.Open(replica.Shard.Number, () => self.Tell(new ShelvesDamaged())), replica, settings);
            _found = _shelves.Files.TakeFound();
        }
        Recover<SnapshotOffer>(Begin);
        Recover<PastPart>(part => GathererOf(part.Page).Add(part.Page));
        Recover<ShardPast>(past => Replay(past, isMerge: false));
        Recover<MergedPast>(merged => Replay(merged.Page, isMerge: true));
        Recover<Batch>(batch =>
        {
            if (IsFoundEvent(batch.Hash))
                return;
            if (batch.Sequence > Replica.Versions[batch.Author])
                Replica.Apply(batch);
            Remember(batch);
        });
        Command<Shelved>(done =>
        {
            _shelves!.OnShelved(done);
            Report(done.Fault);
            OnShelved();
            _shelves.Write(() => Mark, Self);
        });
        Command<ShelvesDamaged>(_ =>
        {
            if (_shelves?.Files.IsDiscarded == true)
                throw new InvalidDataException("a file of its atoms is damaged: it is made anew from the journal");
        });
        Command<SaveSnapshotSuccess>(OnSaved);
        Command<SaveSnapshotFailure>(_ =>
        {
            _isSaving = false;
            _stale = int.MaxValue;
        });
        Command<DeleteMessagesSuccess>(_ => DeleteNext());
        Command<DeleteMessagesFailure>(_ => { (_first, _isDeleting) = (null, false); });
        Command<FirstEvent>(first =>
        {
            _first = first.Number;
            DeleteNext();
        });
    }

    /// <inheritdoc />
    public override long SnapshotSequenceNr => _covered;

    public override Recovery Recovery => _found is null ? Recovery.Default : new(SnapshotSelectionCriteria.None);

    protected ShardReplica Replica { get; }

    protected override bool IsPaced => _shelves is not null;

    JournalMark? Mark => _newest is var (number, hash)
        ? new JournalMark(number, hash, _stale + _events.Sum(static one => (long)one.Ops), _savedAtoms)
        : null;

    /// <inheritdoc />
    public object TakeSnapshot() => _covered == 0 || !Replica.Past.Covers(_beforePast)
        ? throw new NotSupportedException("no event of the shard is past yet: some member may still ask for it")
        : Replica.PastAtoms > 4 * AtomsMax
            ? throw new NotSupportedException("the shard has too many atoms for a snapshot, and keeps its events")
            : Replica.PastAt(Replica.Past);

    /// <summary>Before the next life of the actor begins.</summary>
    public void Dispose() => _shelves?.Dispose();

    /// <summary>The state's atoms are the same in another form.</summary>
    protected abstract void OnShelved();

    protected override bool AroundReceive(Receive receive, object message) => base.AroundReceive(receive,
        message is LoadSnapshotResult none && _found is { } list
            ? new LoadSnapshotResult(new SelectedSnapshot(
                new SnapshotMetadata(PersistenceId, list.Mark.Number - 1, default), list), none.ToSequenceNr)
            : message);

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        if (_found is not null)
            _shelves!.Files.Discard();
        base.OnRecoveryFailure(reason, message);
    }

    /// <summary>When no more events come, or the next one is not the last of the list that was found.</summary>
    protected void RequireFoundEvent()
    {
        _parts = null;
        if (_found is null)
            return;
        _shelves!.Files.Discard();
        throw new InvalidDataException("its atoms in the index are of another journal: it is made anew from this one");
    }

    /// <inheritdoc cref="ShelfPace.PauseAfter"/>
    protected TimeSpan PauseAfter(Batch batch) => _shelves?.Pace.PauseAfter(batch.Length) ?? TimeSpan.Zero;

    protected PastGatherer Gatherer(VersionVector cut) => new(cut, _shelves?.Files, _settings);

    /// <summary>Journals a past in place of all events before, and begins with it. No command comes in between.
    /// </summary>
    /// <param name="salvage">Those of a fork's repair, stored atomically with the past; else null.</param>
    protected void PersistPast(ShardPast past, PastGatherer gathered, IReadOnlyList<Batch>? salvage, Action then)
    {
        var pages = new PastPages(past, gathered.Atoms);
        Next();

        void Next()
        {
            var page = pages.Next(_settings.PastEventBytes);
            if (pages.HasMore)
            {
                Persist(new PastPart(page), _ => Next());
                return;
            }
            object[] events = salvage is null ? [page] : [new MergedPast(page), .. salvage];
            PersistAll(events, stored =>
            {
                if (stored is Batch batch)
                {
                    Replica.Apply(batch);
                    Remember(batch);
                }
                else
                    Begin(past, gathered, isMerge: salvage is not null);
                if (ReferenceEquals(stored, events[^1]))
                    then();
            });
        }
    }

    /// <summary>The batch was journalled.</summary>
    protected void Remember(Batch batch)
    {
        _events.Enqueue((LastSequenceNr, batch.Author, batch.Sequence, batch.Ops.Count));
        _newest = (LastSequenceNr, batch.Hash);
        Loosened(batch.Length);
    }

    /// <summary>The past may have grown or shrunk.</summary>
    protected void Tidy(int forgotten)
    {
        if (forgotten > 0)
            Loosened(forgotten * ForgottenBytes);
        if (_shelves is not null)
        {
            _shelves.OnFrame(() => Mark, _saved, Self);
            if (!_isDeleting)
                DeleteNext();
        }
        while (_events.TryPeek(out var next) && next.Sequence <= Replica.Past[next.Author])
        {
            _covered = next.Number;
            _stale += next.Ops;
            _events.Dequeue();
        }
        var atoms = Replica.PastAtoms;
        var fewer = Math.Max(0, _savedAtoms - atoms);
        var isNew = _covered > _saved || (_covered > 0 && fewer > 0);
        // Where a start goes on from the shelves, a snapshot is only for room: when the journal has twice its ops.
        var isDue = _shelves is { IsUsed: true }
            ? _stale + 2L * _savedAtoms >= StaleMin + 4L * atoms
            : _stale + fewer >= StaleMin + atoms / 2;
        if (_isSaving || !isNew || atoms > AtomsMax || !isDue || !Replica.Past.Covers(_beforePast))
            return;
        _isSaving = true;
        SaveSnapshot(TakeSnapshot());
        (_stale, _savedAtoms) = (0, atoms);
    }

    void Begin(SnapshotOffer offer)
    {
        if (offer.Snapshot is ShelfList list)
        {
            Replica.Begin(list.Past, list.Atoms);
            (_covered, _stale, _savedAtoms) = (list.Mark.Number, list.Mark.Stale, list.Mark.SavedAtoms);
            _shelves!.OnFound(list.Mark);
            return;
        }
        var past = (ShardPast)offer.Snapshot;
        _covered = _saved = offer.Metadata.SequenceNr;
        Replica.Begin(past);
        _savedAtoms = Replica.PastAtoms;
        Loosened(past.Ops.Length);
    }

    void Replay(ShardPast past, bool isMerge)
    {
        if (IsFoundEvent(past.EndsHash))
            return;
        GathererOf(past).Add(past);
        Begin(past with { Ops = OpSequence.Of([]) }, _parts!, isMerge);
    }

    void Begin(ShardPast past, PastGatherer gathered, bool isMerge)
    {
        if (isMerge) Replica.Merge(past, gathered.Atoms);
        else Replica.Begin(past, gathered.Atoms);
        _shelves?.OnSnapshotInstalled();
        _events.Clear();
        _beforePast = Replica.Versions;
        (_covered, _newest, _parts) = (LastSequenceNr, (LastSequenceNr, past.EndsHash), null);
        _stale += gathered.Atoms.Count;
        Loosened(gathered.Bytes);
    }

    // Parts of another cut are of a copy that a crash has ended.
    PastGatherer GathererOf(ShardPast page)
        => _parts = _parts?.Versions.Equals(page.Versions) == true ? _parts : Gatherer(page.Versions);

    bool IsFoundEvent(Bytes32 hash)
    {
        if (_found?.Mark is not { } mark)
            return false;
        if ((mark.Number, mark.Hash) == (LastSequenceNr, hash))
            (_found, _newest) = (null, (mark.Number, hash));
        RequireFoundEvent();
        return true;
    }

    void Loosened(long bytes)
    {
        _shelves?.OnChanged(bytes);
        if (IsRecovering) Report(_shelves?.WriteNow());
        else _shelves?.Write(() => Mark, Self);
    }

    void Report(Exception? fault)
    {
        if (fault is not null)
            ShardLog.NotShelved(Context, Replica.Shard, fault);
    }

    void OnSaved(SaveSnapshotSuccess saved)
    {
        _isSaving = false;
        if (saved.Metadata.SequenceNr < _saved)
            return;
        _saved = saved.Metadata.SequenceNr;
        DeleteSnapshots(new SnapshotSelectionCriteria(_saved - 1));
        if (_first is null)
        {
            _ = JournalReads.FirstAsync(Context.System.Events(), PersistenceId).PipeTo(
                Self, success: first => new FirstEvent(first?.SequenceNumber ?? long.MaxValue));
        }
        DeleteNext();
    }

    void DeleteNext()
    {
        var last = Math.Min(_saved, (_shelves?.FirstNeeded ?? long.MaxValue) - 1);
        _isDeleting = _first <= last;
        if (_first is not { } first || !_isDeleting)
            return;
        var end = Math.Min(last, first + StepEvents - 1);
        _first = end + 1;
        DeleteMessages(end);
    }

    sealed record FirstEvent(long Number);

    sealed record ShelvesDamaged;
}

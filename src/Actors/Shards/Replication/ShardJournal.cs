using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Shards;

/// <summary>A shard's persistence and log compaction: the journal holds batches, and a snapshot replaces them once
/// enough are compacted. One snapshot suffices, because all members hold its contents and can supply it. If there is an
/// LSM manifest, recovery starts from it instead and rereads its last event to verify that it matches the
/// journal.</summary>
abstract class ShardJournal : NumberedJournal, ISnapshotting
{
    /// <summary>The minimum number of compacted ops that justifies a snapshot, however small.</summary>
    const int StaleMin = 128;

    /// <summary>A snapshot on request is a single page, which must fit in memory.</summary>
    const int SinglePageAtomsMax = 800_000;

    /// <summary>The pause after a failed snapshot.</summary>
    const int RetryFrames = 60;

    /// <summary>An idle shard that has more to purge waits this long, rather than snapshot its tombstones.</summary>
    const int PurgingFrames = 16;

    /// <summary>The approximate memtable size of a purged atom.</summary>
    const int ForgottenBytes = 128;

    /// <summary>A removal is short, but brings the earlier ops of its atom into the memtable.</summary>
    const int RemovedBytes = 400;

    readonly Queue<(long Number, Bytes32 Author, ulong Sequence, int Ops)> _events = new();
    readonly ShardSettings _settings;
    readonly LsmFlusher? _flusher;
    readonly JournalTrimmer _trimmer;

    /// <summary>The LSM manifest found at startup, until its last event has been verified.</summary>
    LsmManifest? _manifest;
    SnapshotReceiver? _parts;
    (long Number, Bytes32 Hash)? _newest;

    /// <summary>The versions right after a received snapshot was installed. A saved snapshot replaces their events too,
    /// so it must cover them.</summary>
    VersionVector _versionsAtInstall = VersionVector.Empty;
    long _covered;
    long _stale;
    int _savedAtoms;
    long _saved;
    long _lastSavedPage;
    SnapshotWriter? _writer;
    int _pausedFrames;
    bool _isLoading;

    protected ShardJournal(ShardReplica replica, ShardSettings settings)
    {
        (Replica, _settings, _trimmer) = (replica, settings, new(FindFirst, DeleteMessages));
        var self = Self;
        if (settings.Shelves is { } store && !Context.System.Events().IsCopy)
        {
            _flusher = new LsmFlusher(
                store.Open(replica.Shard.Number, () => self.Tell(new LsmDamaged())), replica, settings);
            _manifest = _flusher.Files.TakeFound();
        }
        Recover<SnapshotOffer>(Begin);
        Recover<ShardSnapshotPart>(part => ReceiverOf(part.Page).Add(part.Page));
        Recover<ShardSnapshot>(past => Replay(past, isMerge: false));
        Recover<MergedSnapshot>(merged => Replay(merged.Page, isMerge: true));
        Recover<SnapshotPage>(page =>
        {
            if (page.Hash() is var hash && !IsManifestEvent(hash))
                RememberPage(hash);
        });
        Recover<Batch>(batch =>
        {
            if (IsManifestEvent(batch.Hash))
                return;
            if (batch.Sequence > Replica.Versions[batch.Author])
                Replica.Apply(batch);
            Remember(batch);
        });
        Command<LsmFlushed>(done =>
        {
            _flusher!.OnFlushed(done);
            Report(done.Fault);
            OnFlushed();
            _flusher.Write(() => Mark, Self);
        });
        Command<LsmDamaged>(_ =>
        {
            if (_flusher?.Files.IsDiscarded == true)
                throw new InvalidDataException("an LSM file is damaged; rebuilding the shard from its journal");
        });
        Command<SnapshotStep>(OnStep);
        Command<SaveSnapshotSuccess>(OnSaved);
        Command<SaveSnapshotFailure>(failed => Postpone(failed.Cause));
        Command<SnapshotFound>(found => TrimTo(found.Covered));
        Command<DeleteMessagesSuccess>(deleted => OnFirst(deleted.ToSequenceNr + 1));
        Command<FirstEvent>(first => OnFirst(first.Number));
        Command<DeleteMessagesFailure>(failed =>
        {
            _trimmer.OnFailed();
            ShardLog.NotCompacted(Context, Replica.Shard, failed.Cause.Message);
        });
    }

    /// <inheritdoc />
    public override long SnapshotSequenceNr => _covered;

    public override Recovery Recovery => _manifest is null ? Recovery.Default : new(SnapshotSelectionCriteria.None);

    protected ShardReplica Replica { get; }

    protected override bool IsPaced => _flusher is not null;

    StoredSnapshots Stored => new(Context.System.Events(), PersistenceId);

    JournalMark? Mark => _newest is var (number, hash)
        ? new JournalMark(number, hash, _stale + _events.Sum(static one => (long)one.Ops), _savedAtoms)
        : null;

    /// <inheritdoc />
    public object TakeSnapshot() => _covered == 0 || !Replica.Past.Covers(_versionsAtInstall)
        ? throw new NotSupportedException("the shard cannot be compacted yet: a member may still need its events")
        : Replica.PastAtoms > SinglePageAtomsMax
            ? throw new NotSupportedException("the shard is too large for a snapshot on request; it compacts by itself")
            : Replica.PastAt(Replica.Past);

    /// <summary>Called when an LSM flush has finished, which may have replaced the atom map.</summary>
    protected abstract void OnFlushed();

    /// <summary>Closes the LSM files before the next incarnation opens them. <see cref="IDisposable"/> would be too
    /// late: Akka disposes an actor after it has notified the parent.</summary>
    protected override void PostStop()
    {
        _flusher?.Files.Dispose();
        base.PostStop();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        switch (message)
        {
            case LoadSnapshotResult none when _manifest is { } list:
                var position = new SnapshotMetadata(PersistenceId, list.Mark.Number - 1, default);
                return base.AroundReceive(receive, new LoadSnapshotResult(new(position, list), none.ToSequenceNr));
            case LoadSnapshotResult { Snapshot: { Snapshot: PagedSnapshot paged } row } found:
                _isLoading = true;
                Background.Pipe(() => Stored.LoadAsync(paged, NewReceiver), Self,
                    success: loaded => new LoadSnapshotResult(new(row.Metadata, loaded), found.ToSequenceNr),
                    failure: fault => new LoadSnapshotFailed(fault));
                return true;
            // Akka's time limit for loading a snapshot would limit the size of a shard.
            case RecoveryTick when _isLoading:
                return true;
            default:
                return base.AroundReceive(receive, message);
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        if (_manifest is not null)
            _flusher!.Files.Discard();
        base.OnRecoveryFailure(reason, message);
    }

    /// <summary>Discards the manifest and fails recovery if the manifest's last event was not found.</summary>
    protected void RequireManifestEvent()
    {
        _parts = null;
        if (_manifest is null)
            return;
        _flusher!.Files.Discard();
        throw new InvalidDataException("the shard's LSM manifest does not match its journal; rebuilding the shard");
    }

    /// <summary>Continues a deletion of obsolete events that a stop interrupted.</summary>
    protected void ResumeTrimming()
    {
        if (_covered == 0)
            return;
        Background.Pipe(Stored.FindUntrimmedAsync, Self,
            success: covered => new SnapshotFound(covered), failure: _ => new SnapshotFound(0));
    }

    /// <inheritdoc cref="FlushPolicy.PauseAfter"/>
    protected TimeSpan PauseAfter(Batch batch) => _flusher?.Policy.PauseAfter(batch.Length) ?? TimeSpan.Zero;

    /// <summary>Runs work that may read LSM files on another thread.</summary>
    protected async Task<T> RunAsync<T>(Func<T> work)
        => _flusher is null ? work() : await _flusher.Files.RunAsync(work);

    protected SnapshotReceiver NewReceiver(VersionVector cut) => new(cut, _flusher?.Files, _settings);

    /// <summary>Journals and installs a snapshot that supersedes all earlier events. No command runs in
    /// between.</summary>
    /// <param name="salvage">The batches of a fork repair, stored atomically with the snapshot; otherwise null.</param>
    protected void PersistReceivedSnapshot(
        ShardSnapshot past, SnapshotReceiver gathered, IReadOnlyList<Batch>? salvage, Action then)
    {
        var pages = new SnapshotPages(past, gathered.Atoms);
        Next();

        void Next()
        {
            var page = pages.Next(_settings.PastEventBytes);
            if (pages.HasMore)
            {
                Persist(new ShardSnapshotPart(page), _ => Next());
                return;
            }
            object[] events = salvage is null ? [page] : [new MergedSnapshot(page), .. salvage];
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
        AddUnflushed(batch.Length + (long)batch.Ops.Count(static op => op.Body is RemoveAtom) * RemovedBytes);
    }

    /// <summary>Runs after log compaction: saves a snapshot if one is due, and deletes obsolete events.</summary>
    protected void CompactJournal(int forgotten)
    {
        if (forgotten > 0)
            AddUnflushed(forgotten * ForgottenBytes);
        _flusher?.OnFrame(() => Mark, _saved, Self);
        _trimmer.OnFrame();
        DeleteNext();
        while (_events.TryPeek(out var next) && next.Sequence <= Replica.Past[next.Author])
        {
            _covered = next.Number;
            _stale += next.Ops;
            _events.Dequeue();
        }
        if (forgotten >= ShardReplica.IdlePurgeMax / 2 && Replica.Past.Equals(Replica.Versions))
            _pausedFrames = Math.Max(_pausedFrames, PurgingFrames);
        if (_pausedFrames > 0)
            _pausedFrames--;
        else if (_writer is null && IsSnapshotDue())
            StartSnapshot();
    }

    bool IsSnapshotDue()
    {
        var atoms = Replica.PastAtoms;
        var fewer = Math.Max(0, _savedAtoms - atoms);
        var isNew = _covered > _saved || (_covered > 0 && fewer > 0);
        // With an LSM manifest a snapshot only saves space, so it waits until the journal has twice its ops.
        var isDue = _flusher is { IsUsed: true }
            ? _stale + 2L * _savedAtoms >= StaleMin + 4L * atoms
            : _stale + fewer >= StaleMin + atoms / 2;
        return isNew && (isDue || _stale >= _settings.SnapshotEveryOps) && Replica.Past.Covers(_versionsAtInstall);
    }

    void StartSnapshot()
    {
        _writer = new SnapshotWriter(Replica.PagesAt(Replica.Past), _settings.PastEventBytes, _settings.Disk)
        {
            Covered = _covered,
            StaleOps = _stale,
            Atoms = Replica.PastAtoms,
        };
        EncodeNext(_writer);
    }

    void EncodeNext(SnapshotWriter writer) => Background.Pipe(
        () => RunAsync(writer.Next), Self,
        success: next => new SnapshotStep(writer, next), failure: fault => new SnapshotStep(writer, fault));

    // A restart leaves the stashed steps of the previous writer in the mailbox.
    void OnStep(SnapshotStep step)
    {
        if (step.Writer != _writer)
            return;
        if (step.Result is Exception fault)
            Postpone(fault);
        else if (step.Result is SnapshotPage page)
            Persist(page, _ => OnPageJournalled(step.Writer, page.Hash()));
        else
            SaveSnapshot(step.Result, step.Writer.Covered);
    }

    void OnPageJournalled(SnapshotWriter writer, Bytes32 hash)
    {
        RememberPage(hash);
        writer.OnJournalled(LastSequenceNr, hash);
        EncodeNext(writer);
    }

    // Every cut covers sequence number 0, so the next snapshot replaces the page with the batches before it.
    void RememberPage(Bytes32 hash)
    {
        _events.Enqueue((LastSequenceNr, Bytes32.Zero, Sequence: 0, Ops: 0));
        _newest = (LastSequenceNr, hash);
    }

    void Postpone(Exception fault)
    {
        (_writer, _pausedFrames) = (null, RetryFrames);
        ShardLog.NotCompacted(Context, Replica.Shard, fault.Message);
    }

    void Begin(SnapshotOffer offer)
    {
        if (offer.Snapshot is LsmManifest list)
        {
            Replica.Begin(list.Past, list.Atoms);
            (_covered, _stale, _savedAtoms) = (list.Mark.Number, list.Mark.Stale, list.Mark.SavedAtoms);
            _flusher!.OnManifestLoaded(list.Mark);
            return;
        }
        var loaded = offer.Snapshot as LoadedSnapshot;
        var past = loaded?.Header ?? (ShardSnapshot)offer.Snapshot;
        _covered = _saved = offer.Metadata.SequenceNr;
        Replica.Begin(past, loaded?.Gathered.Atoms);
        (_savedAtoms, _isLoading) = (Replica.PastAtoms, false);
        AddUnflushed(loaded?.Gathered.Bytes ?? past.Ops.Length);
    }

    void Replay(ShardSnapshot past, bool isMerge)
    {
        if (IsManifestEvent(past.EndsHash))
            return;
        ReceiverOf(past).Add(past);
        Begin(past with { Ops = OpSequence.Of([]) }, _parts!, isMerge);
    }

    void Begin(ShardSnapshot past, SnapshotReceiver gathered, bool isMerge)
    {
        if (isMerge) Replica.Merge(past, gathered.Atoms);
        else Replica.Begin(past, gathered.Atoms);
        _flusher?.OnSnapshotInstalled();
        _events.Clear();
        _versionsAtInstall = Replica.Versions;
        (_covered, _newest, _parts) = (LastSequenceNr, (LastSequenceNr, past.EndsHash), null);
        _stale += gathered.Atoms.Count;
        AddUnflushed(gathered.Bytes);
    }

    // Pages of a different cut belong to a transfer that a crash interrupted.
    SnapshotReceiver ReceiverOf(ShardSnapshot page)
        => _parts = _parts?.Versions.Equals(page.Versions) == true ? _parts : NewReceiver(page.Versions);

    bool IsManifestEvent(Bytes32 hash)
    {
        if (_manifest?.Mark is not { } mark)
            return false;
        if ((mark.Number, mark.Hash) == (LastSequenceNr, hash))
            (_manifest, _newest) = (null, (mark.Number, hash));
        RequireManifestEvent();
        return true;
    }

    void AddUnflushed(long bytes)
    {
        _flusher?.OnChanged(bytes);
        if (IsRecovering) Report(_flusher?.FlushNow());
        else _flusher?.Write(() => Mark, Self);
    }

    void Report(Exception? fault)
    {
        if (fault is not null)
            ShardLog.FlushFailed(Context, Replica.Shard, fault);
    }

    void OnSaved(SaveSnapshotSuccess saved)
    {
        if (_writer is { } writer && writer.Covered == saved.Metadata.SequenceNr)
        {
            // The previous snapshot's pages stay if they follow a batch that this one does not replace.
            if (_lastSavedPage > writer.Covered && _flusher is { IsUsed: true })
                _stale += _savedAtoms;
            (_writer, _stale, _savedAtoms) = (null, _stale - writer.StaleOps, writer.Atoms);
            _lastSavedPage = writer.LastPage;
            if (writer.IsPaged)
                _flusher?.RequestManifest();
        }
        TrimTo(saved.Metadata.SequenceNr);
    }

    void TrimTo(long saved)
    {
        if (saved == 0 || saved < _saved)
            return;
        _saved = saved;
        DeleteSnapshots(new SnapshotSelectionCriteria(_saved - 1));
        DeleteNext();
    }

    void DeleteNext() => _trimmer.TrimTo(Math.Min(_saved, (_flusher?.FirstNeeded ?? long.MaxValue) - 1));

    void FindFirst()
    {
        var next = LastSequenceNr + 1;
        Background.Pipe(() => JournalRows.FirstAsync(Context.System.Events(), PersistenceId), Self,
            success: first => new FirstEvent(first?.SequenceNumber ?? next),
            failure: fault => new DeleteMessagesFailure(fault, 0));
    }

    void OnFirst(long number)
    {
        _trimmer.OnFirst(number);
        DeleteNext();
    }

    /// <param name="Result">What <see cref="SnapshotWriter.Next"/> returned or threw.</param>
    sealed record SnapshotStep(SnapshotWriter Writer, object Result);

    sealed record SnapshotFound(long Covered);

    sealed record FirstEvent(long Number);

    sealed record LsmDamaged;
}

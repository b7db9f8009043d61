using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Actors.Chain;

/// <summary>The part of <see cref="ProofChain"/> that decides in which form a snapshot is saved. It starts a
/// <see cref="StateLog"/> when the state first outgrows a page.</summary>
sealed class SnapshotPreparer(ChainSettings settings)
{
    /// <summary>The first page of each snapshot that may be in the store, by the snapshot's sequence number.</summary>
    readonly SortedList<long, long> _firstPages = [];

    IncrementalSnapshot? _stored;
    IActorRef? _log;
    bool _isWriting;

    /// <summary>Takes the snapshot that recovery offers, in either form.</summary>
    public SnapshotPoint Recover(object offered, long sequenceNr)
    {
        if (offered is not IncrementalSnapshot incremental)
            return new SnapshotPoint((ChainSnapshot)offered, sequenceNr);
        (_stored, _firstPages[sequenceNr]) = (incremental, incremental.Pages.First);
        return new SnapshotPoint(incremental.Snapshot, sequenceNr);
    }

    /// <summary>What to save; null while its records are not stored.</summary>
    public object? FormOf(ChainSnapshot snapshot)
    {
        if (_stored is not null)
            return ReferenceEquals(_stored.Snapshot, snapshot) ? _stored : null;
        return StatePage.IsNeededFor(snapshot.Root.State, settings.PageRecords) ? null : snapshot;
    }

    /// <summary>Like <see cref="FormOf"/>, but also has missing records stored.</summary>
    public object? Prepare(SnapshotPoint point, IActorContext context)
    {
        var form = FormOf(point.Snapshot);
        if (form is IncrementalSnapshot incremental)
            _firstPages[point.SequenceNr] = incremental.Pages.First;
        if (form is not null || _isWriting)
            return form;
        _log ??= context.Watch(context.ActorOf(NodeProps.Of(() => new StateLog(settings)), "state"));
        _log.Tell(new StoreState(point.Snapshot, _stored), context.Self);
        _isWriting = true;
        return null;
    }

    public void OnStored(IncrementalSnapshot stored) => (_stored, _isWriting) = (stored, false);

    /// <summary>The next snapshot tries again.</summary>
    public void OnLogStopped() => (_log, _isWriting) = (null, false);

    /// <summary>Deletes the pages that no snapshot from this sequence number on needs.</summary>
    public void KeepFrom(long sequenceNr)
    {
        while (_firstPages.Count > 0 && _firstPages.GetKeyAtIndex(0) < sequenceNr)
            _firstPages.RemoveAt(0);
        if (_firstPages.Count > 0)
            _log?.Tell(new TrimState(_firstPages.GetValueAtIndex(0)));
    }
}

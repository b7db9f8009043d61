using Akka.Persistence;
using QuilActors.Storage.Events;

namespace QuilActors.TestKit.Sim;

/// <summary>A simulated snapshot store that shares the journal's file: when a save completes, the snapshot and all
/// earlier events are durable.</summary>
sealed class SimSnapshots : ISnapshots
{
    static readonly TraceName SaveName = new("snapshot-save");

    readonly SimDisk _disk;
    readonly SimJournal _journal;
    MemorySnapshots _stored = new();

    internal SimSnapshots(SimDisk disk, SimJournal journal)
    {
        (_disk, _journal) = (disk, journal);
        disk.OnWipe += () => _stored = new MemorySnapshots();
    }

    /// <summary>Lists them without simulated I/O.</summary>
    internal ISnapshotCatalog Catalog => _stored;

    /// <returns>Puts the current snapshots on the wiped disk.</returns>
    internal Action<SimNode> Backup()
    {
        var copy = _stored.Copy();
        return node => node.Snapshots._stored = copy.Copy();
    }

    /// <inheritdoc />
    public async ValueTask Save(SnapshotRow row)
    {
        _disk.Record(SaveName, Trace.HashOf(row.Snapshot));
        await _journal.SyncAsync();
        if (_disk.Has(DiskFaultKind.WriteError) || _disk.Has(DiskFaultKind.Full))
            throw new IOException("cannot write to the disk");
        await _stored.Save(row);
    }

    /// <inheritdoc />
    public async ValueTask<SnapshotRow?> Load(string id, SnapshotSelectionCriteria criteria)
    {
        await _disk.DelayAsync(_disk.Latency());
        if (_disk.Has(DiskFaultKind.ReadError))
            throw new IOException("cannot read from the disk");
        return await _stored.Load(id, criteria);
    }

    /// <inheritdoc />
    public async ValueTask Delete(string id, SnapshotSelectionCriteria criteria)
    {
        await _disk.DelayAsync(_disk.Latency());
        await _stored.Delete(id, criteria);
    }
}

using Akka.Persistence;
using QuilActors.Protocols.Comms;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Events;

/// <summary>Key slots as snapshots, for a node whose machines share nothing but their database. What was overwritten
/// stays in that database's own log and backups for as long as its operator keeps them.</summary>
public sealed class SnapshotKeySlots(ISnapshots snapshots) : IKeySlots
{
    /// <summary>Before the name of a slot in the name of its snapshot.</summary>
    public const string Prefix = "keyslot/";

    internal const int CanonicalBinary = 1001;

    /// <inheritdoc />
    public async Task<byte[]?> Read(string id)
        => (await snapshots.Load(Prefix + id, SnapshotSelectionCriteria.Latest))?.Snapshot;

    /// <inheritdoc />
    public async Task Write(string id, byte[] slot)
        => await snapshots.Save(new SnapshotRow(Prefix + id, 0, 0, slot, CanonicalBinary, SealedEvent.Manifest));
}

using Akka.Persistence;
using QuilActors.Protocols.Comms;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Events;

/// <summary>Stores key slots as snapshots, for a node whose machines share only a database. Overwritten keys remain in
/// the database's log and backups for as long as its operator keeps those.</summary>
sealed class SnapshotKeySlots(ISnapshots snapshots) : IKeySlots
{
    /// <summary>The prefix that turns a slot name into a snapshot id.</summary>
    public const string Prefix = "keyslot/";

    internal const int CanonicalBinary = 1001;

    /// <inheritdoc />
    public async Task<byte[]?> Read(string id)
        => (await snapshots.Load(Prefix + id, SnapshotSelectionCriteria.Latest))?.Snapshot;

    /// <inheritdoc />
    public async Task Write(string id, byte[] slot)
        => await snapshots.Save(new SnapshotRow(Prefix + id, 0, 0, slot, CanonicalBinary, EncryptedEvent.Manifest));
}

using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Assembles a snapshot from pages, sent by a replica or read from the journal. It spills to LSM files to
/// bound its memory. Not thread-safe.</summary>
/// <param name="versions">The snapshot's cut.</param>
/// <param name="files">Null to keep everything in memory.</param>
sealed class SnapshotReceiver(VersionVector versions, ILsmFiles? files, ShardSettings settings)
{
    long _unflushedBytes;

    public VersionVector Versions => versions;

    public AtomMap Atoms { get; private set; } = AtomMap.Empty();

    /// <summary>The total size of the pages so far.</summary>
    public long Bytes { get; private set; }

    public void Add(ShardSnapshot page)
    {
        Atoms = Atoms.With(page.Ops);
        Bytes += page.Ops.Length;
        if ((_unflushedBytes += page.Ops.Length) < settings.MemtableBytesMax || files is null)
            return;
        _unflushedBytes = 0;
        try
        {
            Atoms = LsmWriter.Write(Atoms, settings.Rules, files.Create());
        }
        catch (IOException)
        {
            // The shard retries the flush after installing the snapshot, and logs any failure then.
        }
    }

    /// <summary>Runs work on a background thread if it may touch files, otherwise inline.</summary>
    public Task<T> RunAsync<T>(Func<T> work) => files?.RunAsync(work) ?? Task.FromResult(work());
}

/// <summary>A base page has been merged in the background.</summary>
sealed record BasePageMerged(InstallBasePage Taken, SnapshotReceiver Gatherer, IActorRef ReplyTo);

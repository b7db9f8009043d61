namespace QuilActors.Storage.Events;

/// <summary>An optional interface of an <see cref="IJournal"/> for inspection. I/O faults throw.</summary>
interface IJournalCatalog
{
    /// <summary>The number of events waiting to be written, read without synchronisation.</summary>
    int WaitingEvents { get; }

    /// <summary>Payload bytes of <see cref="WaitingEvents"/>.</summary>
    long WaitingBytes { get; }

    /// <summary>Up to <paramref name="max"/> streams with ids after <paramref name="after"/>, in byte order.</summary>
    ValueTask<IReadOnlyList<StreamSummary>> Streams(string after, int max);

    /// <summary>Checks the integrity of the whole store and returns one line per problem.</summary>
    ValueTask<IReadOnlyList<string>> Check();
}

/// <summary>An optional interface of an <see cref="ISnapshots"/> for inspection. I/O faults throw.</summary>
interface ISnapshotCatalog
{
    /// <summary>The snapshots of one id, oldest first.</summary>
    ValueTask<IReadOnlyList<SnapshotSummary>> List(string id);
}

/// <summary>Statistics of one event stream.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Events">Events that can be replayed.</param>
/// <param name="First">The lowest number of them; 0 without events.</param>
/// <param name="Highest">The highest number ever stored, also after deletion.</param>
/// <param name="Bytes">Payload bytes.</param>
/// <param name="Created">When the last event was stored: UTC, 100 ns ticks since 0001-01-01.</param>
sealed record StreamSummary(string Id, long Events, long First, long Highest, long Bytes, long Created);

/// <summary>One snapshot without its state.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="SequenceNumber">The last event contained in the state.</param>
/// <param name="Created">UTC, 100 ns ticks since 0001-01-01.</param>
/// <param name="Manifest">Names the payload's type within its codec.</param>
/// <param name="Bytes">Payload bytes.</param>
sealed record SnapshotSummary(string Id, long SequenceNumber, long Created, string Manifest, long Bytes);

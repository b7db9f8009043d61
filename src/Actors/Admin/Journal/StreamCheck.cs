using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>Checks that a stream can be replayed: all events and snapshots decode, sequence numbers increase, and no
/// superseded writer reappears (except in shards). Gaps are allowed, since a rejected event leaves one.</summary>
static class StreamCheck
{
    /// <summary>The maximum number of faults listed per stream; the rest are only counted.</summary>
    public const int FaultsMax = 10;

    public static async Task<JournalCheckView> RunAsync(
        EventStores store, IJournal journal, StreamSummary stream)
    {
        var faults = new List<string>();
        var writers = new HashSet<string>(StringComparer.Ordinal);
        var (last, writer, events, gaps, more) = (0L, "", 0L, 0L, 0L);
        await foreach (var row in journal.Replay(stream.Id, 1, long.MaxValue, long.MaxValue))
        {
            events++;
            if (row.SequenceNumber <= last)
                Fault($"event {row.SequenceNumber} comes after event {last}");
            else if (last > 0)
                gaps += row.SequenceNumber - last - 1;
            last = row.SequenceNumber;
            if (row.WriterUuid != writer && !writers.Add(row.WriterUuid) && !Writers.TakeTurns(stream.Id))
                Fault($"event {last} was written by {row.WriterUuid} after {writer} had taken over");
            writer = row.WriterUuid;
            if (Unreadable(store, row.Identifier, row.Manifest, row.Message) is { } why)
                Fault($"event {last} cannot be read: {why}");
        }
        await foreach (var row in SnapshotAdmin.AllAsync(store, stream.Id))
        {
            if (await UnreadableAsync(store, journal, row) is { } why)
                Fault($"snapshot {row.SequenceNumber} cannot be read: {why}");
        }
        if (more > 0)
            faults.Add($"{more} more");
        return new JournalCheckView(stream.Id, events, faults, gaps);

        void Fault(string text)
        {
            if (faults.Count < FaultsMax)
                faults.Add(text);
            else
                more++;
        }
    }

    /// <summary>Why recovery could not use a snapshot; null if it could.</summary>
    public static async Task<string?> UnreadableAsync(EventStores store, IJournal journal, SnapshotRow row)
    {
        try
        {
            var snapshot = store.Decode(row.Identifier, row.Manifest, row.Snapshot);
            if (snapshot is IIncrementalSnapshot part)
                await part.CompleteAsync(journal);
            else if (snapshot is PagedSnapshot paged)
                await paged.VerifyAsync(store, row.Id);
            return null;
        }
        catch (Exception e) when (e is not IStoreFault { IsDamage: false })
        {
            return e.Message;
        }
    }

    static string? Unreadable(EventStores store, int identifier, string manifest, byte[] payload)
    {
        try
        {
            store.Decode(identifier, manifest, payload);
            return null;
        }
        catch (Exception e)
        {
            return e.Message;
        }
    }
}

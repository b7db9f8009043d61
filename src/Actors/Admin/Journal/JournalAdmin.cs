using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>Journal administration: lists, verifies and imports event streams while their actors keep
/// running.</summary>
sealed class JournalAdmin
{
    /// <summary>Items of one page.</summary>
    public const int PageMax = 1000;

    /// <summary>Payload bytes after which a page of events ends.</summary>
    const long PageBytesMax = 16 << 20;

    readonly ActorSystem _system;
    readonly EventStores _store;
    readonly IJournal _journal;
    readonly IJournalCatalog _catalog;

    JournalAdmin(ActorSystem system, IJournal journal, IJournalCatalog catalog)
        => (_system, _store, _journal, _catalog) = (system, system.Events(), journal, catalog);

    /// <summary>Returns null if the system has no journal or the journal has no catalog.</summary>
    public static JournalAdmin? Of(ActorSystem system)
        => system.Events().Journal is { } journal and IJournalCatalog catalog
            ? new JournalAdmin(system, journal, catalog)
            : null;

    /// <summary>Returns a page of the streams whose ids sort after <paramref name="after"/>.</summary>
    public async Task<JournalView> ListAsync(string after, int limit)
    {
        var streams = await _catalog.Streams(after, limit);
        var actors = PersistentActors.Of(_system).Paths();
        return new JournalView
        {
            Items = [.. streams.Select(stream => new StreamView
            {
                Id = stream.Id,
                Events = stream.Events,
                First = stream.First,
                Highest = stream.Highest,
                Bytes = stream.Bytes,
                At = new Instant(stream.Created),
                Actor = actors.GetValueOrDefault(stream.Id, ""),
            })],
            Next = streams.Count == limit ? streams[^1].Id : null,
            WaitingRecoveries = PersistentActors.Of(_system).Recovering,
            WaitingEvents = _catalog.WaitingEvents,
            WaitingBytes = _catalog.WaitingBytes,
        };
    }

    /// <summary>Events of one stream; null for an unknown id.</summary>
    public async Task<JournalPageView?> EventsAsync(string id, long from, long to, int limit)
    {
        var events = new List<JournalEventView>();
        var bytes = 0L;
        await foreach (var row in _journal.Replay(id, from, to, limit))
        {
            events.Add(ViewOf(row));
            bytes += row.Message.Length;
            if (bytes >= PageBytesMax)
                break;
        }
        if (events.Count == 0 && await _journal.Highest(id) == 0)
            return null;
        var isLast = events.Count < limit && bytes < PageBytesMax;
        return new JournalPageView(events, isLast ? null : events[^1].Number + 1);
    }

    /// <summary>Rebuilds an actor's state after event <paramref name="at"/>; null if no running actor has this
    /// id.</summary>
    /// <exception cref="JournalFailedException">An event cannot be read or applied.</exception>
    public Task<ReplayedStateView?> ReplayAsync(string id, long at) => PersistentActors.Of(_system).Replay(id, at);

    /// <summary>Checks the database file, then each stream.</summary>
    public async IAsyncEnumerable<JournalCheckView> CheckAsync()
    {
        yield return new JournalCheckView("", 0, await _catalog.Check(), 0);
        await foreach (var stream in StreamsAsync())
            yield return await StreamCheck.RunAsync(_store, _journal, stream);
    }

    /// <summary>Compares all records with what is there, then stores those that are new.</summary>
    /// <param name="records">The output of a <see cref="JournalExport"/>; enumerated twice.</param>
    /// <exception cref="ImportRefusedException">A stream has a running writer or a conflicting history, and nothing was
    /// stored; or a write failed, and only the earlier events were stored.</exception>
    public Task<ImportedView> ImportAsync(IAsyncEnumerable<JournalRecord> records)
        => new JournalImport(_system).RunAsync(records);

    /// <summary>All streams, in the order of their ids.</summary>
    public async IAsyncEnumerable<StreamSummary> StreamsAsync()
    {
        IReadOnlyList<StreamSummary> page;
        var after = "";
        do
        {
            page = await _catalog.Streams(after, PageMax);
            foreach (var stream in page)
                yield return stream;
            if (page.Count > 0)
                after = page[^1].Id;
        }
        while (page.Count == PageMax);
    }

    JournalEventView ViewOf(JournalRow row) => new(
        row.SequenceNumber, new Instant(row.Created), row.Manifest, row.Message.Length, row.WriterUuid,
        row.Tags ?? [], TextOf(row));

    string TextOf(JournalRow row)
    {
        try
        {
            return StateText.Of(_store.Decode(row.Identifier, row.Manifest, row.Message));
        }
        catch (Exception e)
        {
            // Show the error instead: one bad event must not hide the others.
            return $"unreadable: {e.Message}";
        }
    }
}

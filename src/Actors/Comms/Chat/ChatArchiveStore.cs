using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Comms.Chat;

/// <summary>Stores older chat messages in the journal: one stream per archive, one event per page. Pages are read by
/// number and never replayed.</summary>
sealed class ChatArchiveStore(IJournal journal)
{
    /// <summary>Does not overwrite an existing page.</summary>
    public async Task<bool> TryPutAsync(ChatArchive shelf, long page, EncryptedEvent box, Instant now)
    {
        if (await journal.Highest(IdOf(shelf)) >= page)
            return true;
        var row = new JournalRow(page, now.Ticks, box.Box.ToArray(), CanonicalCodec<EncryptedEvent>.CanonicalBinary,
            EncryptedEvent.Manifest, shelf.Name);
        return await journal.Write([new StoredWrite(IdOf(shelf), [row], null, 0)])
            is [{ Outcome: WriteOutcome.Stored }];
    }

    /// <summary>Null when a page is missing or damaged.</summary>
    public async Task<List<ChatLine>?> ReadAsync(ChatArchive shelf, long first, long last)
    {
        var lines = new List<ChatLine>();
        if (first > last)
            return lines;
        await foreach (var row in journal.Replay(IdOf(shelf), shelf.PageOf(first), shelf.PageOf(last), long.MaxValue))
            lines.AddRange(shelf.Open(row.SequenceNumber, row.Message) ?? []);
        lines.RemoveAll(line => line.Number < first || line.Number > last);
        return lines.Count == last - first + 1 ? lines : null;
    }

    public async Task DeleteAsync(ChatArchive shelf)
        => await journal.DeleteTo(IdOf(shelf), await journal.Highest(IdOf(shelf)));

    static string IdOf(ChatArchive shelf) => $"comms/shelf/{shelf.Name}";
}

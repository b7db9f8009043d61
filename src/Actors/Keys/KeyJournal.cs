using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Keys;

/// <summary>The stream of <see cref="KeysActor"/>, for use before the actors start: they need the keys to read their
/// own streams. Each event has the whole state. A node without the stream is in epoch 0.</summary>
static class KeyJournal
{
    public const string Id = "keys";

    public static CanonicalCodec<KeyState> Codec { get; } = new(KeyState.Manifest);

    /// <exception cref="InvalidDataException">The row is damaged.</exception>
    public static KeyHistory HistoryOf(JournalRow row) => Fields.Split(row.Message, KeyState.Read).History;

    public static async Task<KeyHistory> ReadAsync(IJournal journal)
    {
        var last = await journal.Highest(Id);
        await foreach (var row in journal.Replay(Id, last, last, 1))
            return HistoryOf(row);
        return KeyHistory.Empty;
    }

    /// <summary>Begins the stream of a new member of a restored account.</summary>
    public static async Task WriteAsync(IJournal journal, KeyHistory history)
    {
        var row = new JournalRow(1, 0, Canonical.ToArray(KeyState.Of(history)), Codec.Identifier, Codec.Manifest, Id);
        if (await journal.Write([new StoredWrite(Id, [row], null, 0)]) is [{ Error: { } error }])
            throw new IOException(error);
    }
}

using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Systems;

/// <summary>A stream of the journal in which each event holds the whole state, and only the newest is kept.</summary>
sealed class NewestEvent<T>(IJournal journal, string id, CanonicalCodec<T> codec)
    where T : class, ICanonical<T>
{
    byte[] _stored = [];

    /// <returns>Null when the stored event is damaged.</returns>
    public async Task<T?> LoadAsync(T initial)
    {
        await foreach (var row in journal.Replay(id, 1, long.MaxValue, long.MaxValue))
            _stored = row.Message;
        return _stored.Length == 0 ? initial : Canonical.TryRead<T>(_stored, out var state) ? state : null;
    }

    /// <summary>Writes nothing if the state is unchanged.</summary>
    /// <returns>Why it could not be stored; null when it is durable.</returns>
    public async Task<string?> SaveAsync(T state, Instant now)
    {
        var bytes = Canonical.ToArray(state);
        if (bytes.AsSpan().SequenceEqual(_stored))
            return null;
        try
        {
            var last = await journal.Highest(id);
            var row = new JournalRow(last + 1, now.Ticks, bytes, codec.Identifier, codec.Manifest, id);
            var result = (await journal.Write([new StoredWrite(id, [row], null, 0)]))[0];
            if (result.Outcome != WriteOutcome.Stored)
                return result.Error ?? $"{result.Outcome}";
            _stored = bytes;
            await journal.DeleteTo(id, last);
            return null;
        }
        catch (Exception e)
        {
            return e.Message;
        }
    }
}

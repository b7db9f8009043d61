using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Ledger;

/// <summary>The wallet's orders in the journal. Each event holds the whole book, and only the newest is kept.</summary>
sealed class OrderStore(IJournal journal)
{
    const string Id = "wallet";

    byte[] _stored = [];

    public static CanonicalCodec<OrderBook> Codec { get; } = new("wallet.orders.1");

    /// <returns>Null when the stored book is damaged.</returns>
    public async Task<OrderBook?> LoadAsync()
    {
        await foreach (var row in journal.Replay(Id, 1, long.MaxValue, long.MaxValue))
            _stored = row.Message;
        return _stored.Length == 0 ? new() : Canonical.TryRead<OrderBook>(_stored, out var book) ? book : null;
    }

    /// <summary>Writes nothing if the book is unchanged.</summary>
    /// <returns>Why it could not be stored; null when it is durable.</returns>
    public async Task<string?> SaveAsync(OrderBook book, Instant now)
    {
        var bytes = Canonical.ToArray(book);
        if (bytes.AsSpan().SequenceEqual(_stored))
            return null;
        try
        {
            var last = await journal.Highest(Id);
            var row = new JournalRow(last + 1, now.Ticks, bytes, Codec.Identifier, Codec.Manifest, Id);
            var result = (await journal.Write([new StoredWrite(Id, [row], null, 0)]))[0];
            if (result.Outcome != WriteOutcome.Stored)
                return result.Error ?? $"{result.Outcome}";
            _stored = bytes;
            await journal.DeleteTo(Id, last);
            return null;
        }
        catch (Exception e)
        {
            return e.Message;
        }
    }
}

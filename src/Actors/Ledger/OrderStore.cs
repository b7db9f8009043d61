using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Ledger;

/// <summary>The book as it is stored, or why it could not be read or written.</summary>
readonly record struct StoredBook(OrderBook? Book, string? Failure = null);

/// <summary>Where a wallet keeps its <see cref="OrderBook"/>. Thread-safe.</summary>
interface IOrderStore
{
    /// <summary>Changes a copy of the book and stores it durably, while no other change runs.</summary>
    Task<StoredBook> UpdateAsync(Action<OrderBook> change);
}

/// <summary>A wallet's orders in the journal.</summary>
/// <param name="level">The network's, which decides the format.</param>
/// <param name="warn">Tells the operator.</param>
sealed class OrderStore(IJournal journal, string id, Func<int> level, Func<Instant> now, Action<string> warn)
    : IOrderStore
{
    public const string Own = "wallet", OnMarket = "wallet/market";

    readonly NewestEvent<OrderBook> _event = new(journal, id, Codec);
    readonly Lock _gate = new();
    Task _previous = Task.CompletedTask;

    public static CanonicalCodec<OrderBook> Codec { get; } = new("wallet.orders.2");

    /// <summary>Null until it has been read. It must not be changed.</summary>
    public OrderBook? Book { get; private set; }

    public static OrderStore Of(ActorSystem system, string id, ILoggingAdapter log) => new(system.Events().Journal!, id,
        () => LevelStatus.Of(system).Level, () => Clock.Now(system), line => log.Warning(line));

    public async Task<StoredBook> UpdateAsync(Action<OrderBook> change)
    {
        var turn = new TaskCompletionSource();
        Task previous;
        lock (_gate)
            (previous, _previous) = (_previous, turn.Task);
        try
        {
            await previous;
            return await LoadAsync() is { } fault ? new(null, fault) : await ChangeAsync(change);
        }
        finally
        {
            turn.SetResult();
        }
    }

    async Task<StoredBook> ChangeAsync(Action<OrderBook> change)
    {
        var book = Book!.Copy();
        book.HasCoinIds |= level() >= ChainLevel.Defaults;
        var before = Canonical.ToArray(book);
        change(book);
        if (!Canonical.ToArray(book).AsSpan().SequenceEqual(before) && await _event.SaveAsync(book, now()) is { } fault)
            return new(null, $"the journal cannot be written: {fault}");
        return new(Book = book);
    }

    async Task<string?> LoadAsync()
    {
        if (Book is not null)
            return null;
        try
        {
            var book = await _event.LoadAsync(new());
            if (book is null)
                warn("the stored orders are damaged and are no longer followed; see `quil token balance`");
            Book = book ?? new();
            return null;
        }
        catch (Exception e)
        {
            return $"the journal cannot be read: {e.Message}";
        }
    }
}

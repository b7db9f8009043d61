using QuilActors.Actors.Systems;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Ledger;

/// <summary>The wallet's orders in the journal.</summary>
static class OrderStore
{
    public static CanonicalCodec<OrderBook> Codec { get; } = new("wallet.orders.1");

    public static NewestEvent<OrderBook> In(IJournal journal) => new(journal, "wallet", Codec);
}

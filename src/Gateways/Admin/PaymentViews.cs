using System.Globalization;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Gateways.Admin;

/// <summary>What the routes of a member's wallet and of money on a market have in common.</summary>
static class PaymentViews
{
    public static ItemList<CoinView> CoinsOf(IEnumerable<Coin> largestFirst) => new([.. largestFirst
        .Take(TokenRoutes.CoinsMax).Select(static coin => new CoinView(coin.Id, coin.Amount, coin.OriginFrame))]);

    public static OrderView Of(OrderState order)
        => new(order.Id, $"{order.Phase}", order.Reason, order.Frame, order.Fee > 0 ? order.Fee : null)
        {
            IsFinal = order.IsFinal,
            Reverts = order.Reverts,
            Description = order.Description,
            Coin = order.Coin,
        };

    public static long OrderIdOf(HttpContext http)
        => long.TryParse(http.PathValue(TokenRoutes.Id), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? id : throw AdminException.BadRequest("an order id must be a non-negative integer");

    public static OrderGoal GoalOf(TransferRequest? asked) => asked switch
    {
        { To: { } to, All: true, Units: var most } when most != 0 => OrderGoal.PayAll(to, most ?? 0),
        { To: { } to, All: not true, Units: { } units } when units > 0 => OrderGoal.Pay(to, units),
        _ => throw AdminException.BadRequest(
            "'to' must be an address, and either 'units' must be greater than zero or 'all' must be true"),
    };

    /// <summary>A request keeps only the 32 bytes of its payee, so this cannot miss a checksum.</summary>
    public static void Check(Payee payee, ChainId chain)
    {
        if (payee.Refusal(hasChecksum: true, chain) is { } refusal)
            throw AdminException.BadRequest(refusal);
    }

    /// <summary>The payment of a quote, whose fee does not depend on the payee.</summary>
    public static OrderGoal QuotedGoalOf(HttpContext http) => http.OptionalText(TokenRoutes.Units) switch
    {
        null => OrderGoal.PayAll(default),
        var text when UInt128.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var units)
            && units > 0 => OrderGoal.Pay(default, units),
        _ => throw AdminException.BadRequest("'units' must be an integer greater than zero"),
    };

    public static QuoteView Quote(OrderBook book, Funds funds, OrderGoal goal) => book.Quote(goal, funds) is { } quote
        ? new(quote.Units, quote.Fee)
        : throw new AdminException(409, AdminErrors.Conflict, funds.Shortage(goal), "see `quil token balance`");
}

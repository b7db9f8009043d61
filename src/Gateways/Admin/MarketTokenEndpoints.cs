using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for money on a market, at members and at holders.</summary>
/// <param name="find">Throws an <see cref="AdminException"/> if the node has no market.</param>
sealed class MarketTokenEndpoints(Func<Task<MarketWallet>> find, Func<MarketPayer?> payer) : ICommandPalette
{
    const string Kept = "see `quil token balance --market`; `quil account leave` frees an account's budget and "
        + "reserved rent, and `quil holder leave` a bond";

    public string Name => "market";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        MarketRoutes.GetBalance.Handle(BalanceAsync),
        MarketRoutes.ListCoins.Handle(async http => PaymentViews.CoinsOf((await ReadAsync(http)).Coins.Coins)),
        MarketRoutes.ListOrders.Handle(async _
            => new ItemList<OrderView>([.. Require(await Payer.ReadAsync()).Orders.Reverse().Select(ViewOf)])),
        MarketRoutes.GetOrder.Handle(OrderAsync),
        MarketRoutes.GetHistory.Handle(_ => HistoryAsync()),
        MarketRoutes.GetQuote.Handle(QuoteAsync),
        MarketRoutes.Pay.Handle(async http => ViewOf(await PlaceAsync(await GoalAsync(http)))),
        MarketRoutes.Withdraw.Handle(async _ => ViewOf(await PlaceAsync(OrderGoal.Claim))),
    ];

    MarketPayer Payer => payer() ?? throw AdminException.NotFound("this node keeps no orders on a market");

    public static T Require<T>(MarketResult<T> result)
        where T : class
        => result.IsOk ? result.Value : throw new AdminException(503, AdminErrors.Unavailable, result.Failure,
            "check that the market's nodes run and can be reached");

    async Task<MarketBalanceView> BalanceAsync(HttpContext http)
    {
        var (wallet, coins) = await ReadAsync(http);
        return ViewOf(coins, coins.Escrow.Owner == wallet.Address ? wallet : wallet with { KeepUnits = 0 });
    }

    async Task<OrderView> OrderAsync(HttpContext http)
    {
        var id = PaymentViews.OrderIdOf(http);
        return Require(await Payer.ReadAsync()).Find(id) is { } order ? ViewOf(order)
            : PaymentViews.Of(new(id, OrderPhase.Unknown, "", 0));
    }

    async Task<HistoryList> HistoryAsync()
    {
        var wallet = await find();
        var (state, chain) = (await Payer.AdvanceAsync(wallet), wallet.Client.Genesis.Chain);
        return state.IsOk ? HistoryList.Of(state.Value.Book.History, chain, state.Value.Coins.Warning)
            : HistoryList.Of(Require(await Payer.ReadAsync()).History, chain, $"it may be outdated: {state.Failure}");
    }

    async Task<QuoteView> QuoteAsync(HttpContext http)
    {
        var (goal, wallet) = (PaymentViews.QuotedGoalOf(http), await find());
        if (http.Address(TokenRoutes.To, wallet.Client.Genesis.Chain) is { } to)
            PaymentViews.Check(Require(await wallet.Client.PayeeAsync(to)), wallet.Client.Genesis.Chain);
        var coins = Require(await wallet.Client.CoinsAsync(wallet.Address));
        return PaymentViews.Quote(Require(await Payer.ReadAsync()), wallet.FundsOf(coins), goal);
    }

    async Task<OrderGoal> GoalAsync(HttpContext http)
    {
        var client = (await find()).Client;
        var goal = PaymentViews.GoalOf(await MarketRoutes.Pay.ReadAsync(http, client.Genesis.Chain));
        PaymentViews.Check(Require(await client.PayeeAsync(goal.To)), client.Genesis.Chain);
        return goal;
    }

    async Task<TrackedOrder> PlaceAsync(OrderGoal goal)
        => Require(await Payer.PlaceAsync(await find(), goal)) is var order && order.Status == OrderStatus.Failed
            ? throw new AdminException(409, AdminErrors.Conflict, order.Reason, Kept) : order;

    async Task<(MarketWallet Wallet, CoinStatement Coins)> ReadAsync(HttpContext http)
    {
        var wallet = await find();
        var address = http.Address(TokenRoutes.Address, wallet.Client.Genesis.Chain) ?? wallet.Address;
        return (wallet, Require(await wallet.Client.CoinsAsync(address)));
    }

    static OrderView ViewOf(TrackedOrder order) => PaymentViews.Of(OrderState.Of(order));

    static MarketBalanceView ViewOf(CoinStatement coins, MarketWallet wallet)
    {
        var escrow = coins.Escrow;
        return new MarketBalanceView(escrow.Owner, coins.Head.Frame, [.. coins.Coins.Select(static coin => coin.Id)],
            coins.Units, escrow.Balance, wallet.FundsOf(coins).Claimable, escrow.Bond, escrow.Funded, escrow.Withdrawn,
            escrow.RentPaid, escrow.RentEarned, escrow.Vouchers.Paid, escrow.Vouchers.Earned, escrow.FeesPaid)
        {
            ChainAddress = CoinAddress.Format(escrow.Owner, coins.Head.Chain),
            Warning = coins.Warning,
        };
    }
}

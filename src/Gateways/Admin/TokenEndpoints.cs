using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for balances, coins and the orders of this node's wallet.</summary>
sealed class TokenEndpoints(AdminContext context) : ICommandPalette
{
    const int LightAttempts = 5;

    static readonly TimeSpan LightPause = TimeSpan.FromMilliseconds(200);

    public string Name => "token";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        TokenRoutes.GetBalance.Handle(BalanceAsync),
        TokenRoutes.ListCoins.Handle(CoinsAsync),
        TokenRoutes.ListOrders.Handle(_ => OrdersAsync()),
        TokenRoutes.GetOrder.Handle(http => AnswerAsync(new GetOrder(PaymentViews.OrderIdOf(http)))),
        TokenRoutes.GetHistory.Handle(_ => HistoryAsync()),
        TokenRoutes.GetQuote.Handle(QuoteAsync),
        TokenRoutes.GetProof.Handle(LightAsync),
        TokenRoutes.Transfer.Handle(TransferAsync),
        TokenRoutes.Split.Handle(SplitAsync),
        TokenRoutes.Merge.Handle(MergeAsync),
        TokenRoutes.Claim.Handle(_ => AnswerAsync(new ClaimOrder())),
    ];

    Bytes32 Own => context.Feed.Status?.Address ?? throw Starting();

    async Task<BalanceView> BalanceAsync(HttpContext http)
    {
        var (address, list) = await ListAsync(http);
        var confirmed = (await context.EarningsAsync()).ConfirmedUnits;
        return new BalanceView
        {
            Address = address,
            ChainAddress = context.Views.ChainAddressOf(address),
            Units = list.Owned.Units,
            Coins = list.Items.Count,
            ClaimableUnits = address != Own ? null : confirmed > list.Claimed ? confirmed - list.Claimed : 0,
            CirculatingUnits = list.Circulating,
            Frame = list.ExecutedUpTo!.Value,
            IsKnown = list.IsKnown,
            FramesBehind = context.Feed.Status!.FramesBehind,
            Warning = WhyStale(context.Feed.Status) is { } why ? $"{why}, so these amounts may be out of date" : null,
        };
    }

    /// <summary>A node that follows the chain can be a frame behind for a moment; that is not reported.</summary>
    internal static string? WhyStale(NodeStatus status) => status switch
    {
        { FramesBehind: > 1 } => $"this node is {status.FramesBehind} frames behind",
        { Phase: NodePhase.Starting or NodePhase.Recovering or NodePhase.Syncing } or { EarningsPending: true }
            => "this node is behind and still catching up",
        { Phase: NodePhase.Degraded } => $"this node is degraded ({status.PhaseReason})",
        _ => null,
    };

    async Task<ItemList<CoinView>> CoinsAsync(HttpContext http)
    {
        var (_, list) = await ListAsync(http);
        return PaymentViews.CoinsOf(list.Items.OrderByDescending(static coin => coin.Amount));
    }

    /// <summary>Returns a balance proof for light clients. It retries, because the newest certificate can briefly be
    /// older or newer than the newest final frame.</summary>
    async Task<LightView> LightAsync(HttpContext http)
    {
        var owner = AddressIn(http) ?? Own;
        for (var left = LightAttempts; left > 0; left--)
        {
            var proof = await AskAsync<FinalProof>(context.Actors.Consensus, GetFinalProof.Instance);
            if (proof.Certificate is { } certificate && await AskAsync<LightRead>(
                context.Actors.Consensus, new GetLight(owner, certificate)) is ({ } balance, var trail))
            {
                if (trail is null)
                {
                    throw new AdminException(503, AdminErrors.Unavailable,
                        "this node lacks the proof of the membership changes since genesis",
                        "ask a node that followed the chain when the members changed");
                }
                var links = trail.Links.Count == 0 ? null : Canonical.ToArray(trail);
                return new LightView(Canonical.ToArray(balance), links);
            }
            await Task.Delay(LightPause, http.RequestAborted);
        }
        throw Starting();
    }

    async Task<OrderView> TransferAsync(HttpContext http)
    {
        var goal = PaymentViews.GoalOf(await ReadAsync(http, TokenRoutes.Transfer));
        await CheckPayeeAsync(goal.To);
        return await AnswerAsync(goal.Kind == GoalKind.Pay
            ? new PayOrder(goal.To, goal.Units) : new PayAllOrder(goal.To) { Most = goal.Units });
    }

    async Task CheckPayeeAsync(Bytes32 to)
    {
        var asKey = await AskAsync<CoinList>(context.Actors.Consensus, new GetCoins(ChainHashes.AddressOf(to)));
        var asAddress = await AskAsync<CoinList>(context.Actors.Consensus, new GetCoins(to));
        var payee = new Payee(to, asAddress.IsKnown, asKey.IsKnown, asKey.HasSigned) { IsCoin = asAddress.IsCoin };
        PaymentViews.Check(payee, context.Views.Chain);
    }

    async Task<QuoteView> QuoteAsync(HttpContext http)
    {
        var goal = PaymentViews.QuotedGoalOf(http);
        if (http.Address(TokenRoutes.To, context.Views.Chain) is { } to)
            await CheckPayeeAsync(to);
        var (book, funds) = await WalletAsync();
        return PaymentViews.Quote(book, funds, goal);
    }

    async Task<HistoryList> HistoryAsync() => HistoryList.Of((await WalletAsync()).Book.History, context.Views.Chain,
        context.Feed.Status is { } status && WhyStale(status) is { } why ? $"{why}, so it may be out of date" : null);

    async Task<WalletRead> WalletAsync()
    {
        var answer = await AskAsync<object>(context.Actors.Wallet, new GetWallet());
        return answer as WalletRead ?? throw new AdminException(
            503, AdminErrors.Unavailable, ((WalletUnread)answer).Reason, "see `quil status`");
    }

    async Task<OrderView> SplitAsync(HttpContext http)
    {
        var asked = await ReadAsync(http, TokenRoutes.Split);
        if (asked is not { Coin: { } coin, Units: { Count: >= 2 and <= Coin.AtOnceMax } units }
            || units.Contains(UInt128.Zero))
            throw AdminException.BadRequest($"a split needs a coin and 2 to {Coin.AtOnceMax} amounts above zero");
        return await AnswerAsync(new CoinOrder(new Split(coin, units)));
    }

    async Task<OrderView> MergeAsync(HttpContext http)
    {
        var coins = (await ReadAsync(http, TokenRoutes.Merge)).Coins ?? [];
        if (coins.Count == 0)
        {
            coins = [.. (await AskAsync<CoinList>(context.Actors.Consensus, new GetCoins(Own))).Items
                .OrderBy(static coin => coin.Amount).Take(Coin.AtOnceMax).Select(static coin => coin.Id)];
        }
        if (coins.Count is < 2 or > Coin.AtOnceMax || coins.Distinct().Count() < coins.Count)
            throw AdminException.BadRequest($"a merge needs 2 to {Coin.AtOnceMax} coins, without duplicates");
        return await AnswerAsync(new CoinOrder(new Merge(coins)));
    }

    async Task<ItemList<OrderView>> OrdersAsync()
    {
        var orders = await AskAsync<OrderState[]>(context.Actors.Wallet, new ListOrders());
        return new ItemList<OrderView>([.. orders.Select(PaymentViews.Of)]);
    }

    async Task<OrderView> AnswerAsync(object question)
        => PaymentViews.Of(await AskAsync<OrderState>(context.Actors.Wallet, question));

    Bytes32? AddressIn(HttpContext http) => http.Address(TokenRoutes.Address, context.Views.Chain);

    async Task<(Bytes32 Address, CoinList List)> ListAsync(HttpContext http)
    {
        var address = AddressIn(http) ?? Own;
        var list = await AskAsync<CoinList>(context.Actors.Consensus, new GetCoins(address));
        return list.ExecutedUpTo is null ? throw Starting() : (address, list);
    }

    async Task<T> ReadAsync<T>(HttpContext http, AdminRoute<T, OrderView> route) where T : class
        => await route.ReadAsync(http, context.Views.Chain)
            ?? throw AdminException.BadRequest($"the body is not a valid {typeof(T).Name}; see docs/openapi.json");

    static AdminException Starting()
        => new(503, AdminErrors.Unavailable, "the node is still loading the chain", "try again in a second");

    Task<T> AskAsync<T>(IActorRef actor, object question) => actor.Ask<T>(question, context.AskTimeout);
}

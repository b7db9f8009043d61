using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Market;
using QuilActors.Actors.Stripes;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes of a standalone holder: probes, metrics, its state and its money.</summary>
/// <param name="findWallet">Gives null while the holder knows no chain.</param>
sealed class HolderAdmin(
    Func<GetHolderView, Task<HolderProcessView>> ask, Func<Task<MarketWallet?>> findWallet,
    ValidatorAccess? validator = null)
{
    readonly OfferSurveyor _surveyor = new(TimeProvider.System);

    public MarketPayer? Payer { get; init; }

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ProbeEndpoints.Live,
        ProbeRoutes.Ready.HandleRaw(http => ProbeAsync(http, static _ => null)),
        ProbeRoutes.Health.HandleRaw(http => ProbeAsync(http, HolderHealth.ProblemOf)),
        ProbeRoutes.Metrics.HandleRaw(MetricsAsync),
        HolderRoutes.GetStatus.Handle(async _ => await _surveyor.ExplainAsync(
            await StatusAsync(leave: null), async () => (await WalletAsync()).Client)),
        HolderRoutes.ListPayouts.Handle(PayoutsAsync),
        HolderRoutes.Leave.Handle(_ => StatusAsync(leave: true)),
        HolderRoutes.Stay.Handle(_ => StatusAsync(leave: false)),
        HolderRoutes.Prune.Handle(http => OrderAsync(http, TrashOrder.Prune)),
        HolderRoutes.RestoreTrash.Handle(http => OrderAsync(http, TrashOrder.Restore)),
        HolderRoutes.EmptyTrash.Handle(http => OrderAsync(http, TrashOrder.Empty)),
        MarketRoutes.Get.Handle(_ => MarketAsync()),
        .. new MarketTokenEndpoints(WalletAsync, () => Payer).Handlers,
        .. new ValidatorEndpoints(validator, WalletAsync).Handlers,
    ];

    /// <param name="page">Serves the dashboard's files.</param>
    public RequestDelegate Handler(string token, bool isOpenToOthers, string dashboardUrl, RequestDelegate page)
    {
        var pipeline = new AdminPipeline(
            new(token), false, hasCluster: false, isOpenToOthers, TimeProvider.System, NullLogger.Instance);
        return pipeline.Handler([.. Handlers, .. pipeline.SessionHandlers(dashboardUrl, isHolder: true)],
            static _ => throw AdminException.NotFound(
                "this node is a holder, not a member", "use `quil holder status`, or send the request to a member"),
            page);
    }

    async Task<HolderProcessView> StatusAsync(bool? leave)
    {
        var view = await ViewAsync(new GetHolderView(Refreshes: true, leave));
        if (leave is not null && view.Market is null or { State: OfferStates.Own })
        {
            throw new AdminException(409, AdminErrors.Conflict, "this holder serves one account, not a market",
                "run `quil storage drain NAME` at a member");
        }
        return view;
    }

    async Task<PayoutsView> PayoutsAsync(HttpContext http)
    {
        var span = TimeSpan.MaxValue;
        if (http.OptionalText(HolderRoutes.Since) is { } text && !Since.TryParse(text, out span))
            throw AdminException.BadRequest("since must be a number followed by s, m, h or d, such as 30d");
        var all = (await ViewAsync(new GetHolderView(Refreshes: true) { WithPayouts = true })).Payouts!;
        var now = new Protocols.Wire.Instant(TimeProvider.System.GetUtcNow().UtcTicks);
        return all with { Items = [.. all.Items.Where(one => now - one.Time <= span)] };
    }

    async Task<HolderProcessView> OrderAsync(HttpContext http, TrashOrder order)
    {
        var question = new GetHolderView(Refreshes: true);
        if (http.Query(HolderRoutes.Account) is { } digits)
            question = question with { Account = AccountOf(await ViewAsync(question), digits.Trim()) };
        return await ViewAsync(question with { Order = order });
    }

    static string AccountOf(HolderProcessView view, string digits)
        => (view.Market?.Deals ?? []).Select(static deal => $"{deal.Account}").Union([$"{view.Account}"])
            .Where(key => digits.Length > 0 && key.StartsWith(digits, StringComparison.OrdinalIgnoreCase))
            .ToList() is [var account] ? account
            : throw new AdminException(409, AdminErrors.Conflict, $"'{digits}' does not name exactly one account",
                "give the first digits of a key from `quil holder status`");

    /// <summary>All offers, and this holder's deals.</summary>
    async Task<MarketView> MarketAsync()
    {
        var wallet = await WalletAsync();
        var list = MarketTokenEndpoints.Require(await wallet.Client.OffersAsync());
        var accounts = ((await ViewAsync(new GetHolderView())).Market?.Deals ?? []).Select(static deal => deal.Account);
        var deals = new List<ChainDeal>();
        foreach (var some in accounts.Chunk(MarketQuery.AccountsMax))
            deals.AddRange(MarketTokenEndpoints.Require(await wallet.Client.HolderAsync(wallet.Key, some)).Deals);
        var view = MarketViews.Of(wallet.Client.Genesis, list.Head.Frame, list.Head.Totals, list.Offers, deals);
        return view with { Holder = wallet.Key };
    }

    async Task<MarketWallet> WalletAsync() => await findWallet() ?? throw new AdminException(
        503, AdminErrors.Unavailable, "this holder has not read its account's chain yet",
        "run `quil storage check` at a member to make it call; the chain must be at level 4 (`quil upgrade`)");

    async Task MetricsAsync(HttpContext http)
    {
        var view = await ViewAsync(new GetHolderView());
        using var meter = new Meter("QuilActors.Holder");
        using var text = new MetricsText(one => one == meter);
        HolderMetrics.Register(meter, () => view);
        await ProbeEndpoints.MetricsAsync(http, text);
    }

    async Task ProbeAsync(HttpContext http, Func<HolderProcessView, string?> check)
    {
        var view = await ViewAsync(new GetHolderView());
        var problem = check(view);
        var ok = view.Market?.Tickets is { State: not TicketStates.Stopped } tickets
            ? $"ok\n{TicketViews.Describe(tickets)}" : "ok";
        http.Response.StatusCode = problem is null ? 200 : 503;
        await http.Response.WriteAsync($"{problem ?? ok}\n", http.RequestAborted);
    }

    async Task<HolderProcessView> ViewAsync(GetHolderView question)
    {
        try
        {
            var view = await ask(question);
            return validator is not null && view.Market is { } market
                && await validator.AskAsync(new(question.Refreshes)) is { View: { State: not ValidatorStates.Off } own }
                ? view with { Market = market with { Validator = own } } : view;
        }
        catch (HolderDiskException e)
        {
            // Only an operator's question comes with a token, and may learn a path.
            throw new AdminException(503, AdminErrors.Unavailable,
                question.Refreshes ? e.Message : "the holder cannot use its data folder",
                (question.Refreshes ? e.Remedy : null) ?? "check that its disk is mounted, and see its log");
        }
    }
}

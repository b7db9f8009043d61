using System.Diagnostics;
using System.Net.Http.Json;
using QuilActors.Cli.Market;
using QuilActors.Cli.Stripes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Up;

/// <summary>Opens a local market, joins its accounts, and pays them and the holders from the earnings of its first
/// member. It does only what is missing, so it can follow an interrupted start.</summary>
sealed class MarketFunding(Devnet devnet, LocalMarket market, Action<string> say, CancellationToken cancel)
{
    const ulong Budget = Emission.UnitsPerQuil, AccountFunds = 5 * Budget;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5), Pause = TimeSpan.FromSeconds(1);

    NodeLayout Payer => devnet.Layout.Nodes[0];

    /// <exception cref="CliException">A node refused, or stayed unavailable.</exception>
    public async Task RunAsync()
    {
        say("opening the market; a first start takes a few minutes, because each step waits for finality ...");
        await Task.WhenAll(devnet.Layout.Nodes.Select(
            node => UntilAsync(node, admin => MarketCommand.VoteAsync(admin, LocalMarket.Bond, cancel))));
        var payments = new List<(NodeLayout Node, Bytes32 To, UInt128 Units)>();
        foreach (var account in market.AccountNodes)
        {
            await UntilAsync(account, JoinAsync);
            if (await UntilAsync(account, BalanceAsync) is var money && money.FundedUnits + money.CoinUnits == 0)
                payments.Add((account, money.Address, AccountFunds));
        }
        foreach (var holder in market.Holders)
        {
            var offer = await UntilAsync(holder, OfferAsync,
                static view => view.State is not (OfferStates.Connecting or OfferStates.Closed));
            if (offer.NeededUnits > 0)
                payments.Add((holder, (await UntilAsync(holder, BalanceAsync)).Address, offer.NeededUnits));
        }
        if (payments.Count > 0)
            await PayAsync(payments);
    }

    async Task PayAsync(List<(NodeLayout Node, Bytes32 To, UInt128 Units)> payments)
    {
        var total = payments.Aggregate(UInt128.Zero, static (sum, payment) => sum + payment.Units);
        say($"sending {Units.Quil(total)} of {Payer.Name}'s earnings to the accounts and holders ...");
        var own = await UntilAsync(Payer, admin => admin.GetAsync("token", AdminJson.Default.BalanceView, cancel),
            view => view.Units + (view.ClaimableUnits ?? 0) >= total);
        if (own.Units < total)
            await OrderAsync("claim", null);
        foreach (var (_, to, units) in payments)
        {
            using var body = JsonContent.Create(new TransferRequest(to, units), AdminJson.Default.TransferRequest);
            await OrderAsync("transfer", body);
        }
        say("waiting for the holders' offers ...");
        foreach (var (node, _, _) in payments)
        {
            if (market.Holders.Contains(node))
                await UntilAsync(node, OfferAsync, static view => view.State == OfferStates.Offered);
            else
                await UntilAsync(node, BalanceAsync, static view => view.FundedUnits > 0);
        }
    }

    async Task OrderAsync(string verb, HttpContent? body)
    {
        using var client = AdminClient.ForSocket(Payer.AdminSocket, Patience);
        var placed = await client.PostAsync($"token/{verb}", body, AdminJson.Default.OrderView, cancel);
        var order = await UntilAsync(Payer,
            admin => admin.GetAsync($"token/orders/{placed.Id}", AdminJson.Default.OrderView, cancel),
            static view => view.Phase != "Waiting");
        if (order.Phase != "Done")
            throw new CliException(ExitCode.Failed, order.Phase, $"a {verb} failed: {order.Reason}");
    }

    async Task<StorageStatusView> JoinAsync(AdminClient admin)
    {
        var storage = new StorageClient(admin, cancel);
        var status = await storage.StatusAsync();
        // Repeated at each start, since the market's ports may have changed.
        var request = new JoinMarketRequest(market.File.ToJson(), status.Market?.BudgetUnits ?? Budget);
        using var body = JsonContent.Create(request, PurchaseJson.Default.JoinMarketRequest);
        await admin.DoAsync(HttpMethod.Put, "account/market", body, cancel);
        return status.Code is null && HolderRegistration.SuggestCode(market.Holders.Count) is { } code
            ? await storage.SetCodeAsync(code)
            : status;
    }

    Task<MarketBalanceView> BalanceAsync(AdminClient admin)
        => admin.GetAsync("market/token", MarketJson.Default.MarketBalanceView, cancel);

    async Task<HolderMarketView> OfferAsync(AdminClient admin)
        => (await admin.GetAsync("holder", HolderProcessJson.Default.HolderProcessView, cancel)).Market
            ?? new HolderMarketView(OfferStates.Connecting, "", 0);

    /// <summary>Repeats a call while its node or the market is starting, or the result is not the awaited one.
    /// </summary>
    async Task<T> UntilAsync<T>(NodeLayout node, Func<AdminClient, Task<T>> call, Func<T, bool>? isAwaited = null)
    {
        using var admin = AdminClient.ForSocket(node.AdminSocket, Patience);
        var reason = $"see {node.LogFile}";
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Patience; await Task.Delay(Pause, cancel))
        {
            try
            {
                var result = await call(admin);
                if (isAwaited?.Invoke(result) != false)
                    return result;
            }
            catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout)
            {
                if (devnet.Find(node.Name) is { HasEnded: true } ended)
                    throw ended.WhyEnded();
                reason = e.Message;
            }
        }
        throw new CliException(ExitCode.Timeout, "Timeout", $"{node.Name} did not get ready: {reason}");
    }
}

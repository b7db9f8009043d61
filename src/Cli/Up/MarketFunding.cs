using System.Diagnostics;
using QuilActors.Cli.Market;
using QuilActors.Cli.Stripes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;

namespace QuilActors.Cli.Up;

/// <summary>Opens a local market, joins its accounts, and pays them and the holders from the earnings of its first
/// member. After a fair launch the holders mine their bonds and the accounts' money. It does only what is missing, so
/// it can follow an interrupted start.</summary>
sealed class MarketFunding(Devnet devnet, LocalMarket market, Action<string> say, CancellationToken cancel)
{
    const ulong Budget = Emission.UnitsPerQuil;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5), Pause = TimeSpan.FromMilliseconds(500);

    readonly LocalConsensus _consensus = new(devnet.Layout, market);

    NodeLayout Payer => devnet.Layout.Nodes[0];

    /// <exception cref="CliException">A node refused, or stayed unavailable.</exception>
    public async Task RunAsync()
    {
        say("opening the market; a first start takes a few minutes, because each step waits for finality ...");
        var unpaid = market.Grants.Where(static grant => !File.Exists(MarkerOf(grant))).ToList();
        var payable = unpaid.FindAll(static grant => grant.Units > 0);
        if (payable.Count < unpaid.Count)
            say("the holders earn their bonds from tickets ...");
        await Task.WhenAll(OpenAsync(), payable.Count == 0 ? Task.CompletedTask
            : market.File.Genesis.Profile.IsFairLaunch ? Task.WhenAll(payable.Select(PayFromTicketsAsync))
            : PayAsync(payable));
        foreach (var grant in unpaid)
        {
            if (market.Holders.Contains(grant.Node))
                await UntilAsync(grant.Node, HolderAsync, static view => IsBonded(view.Market));
            else
                await UntilAsync(grant.Node, BalanceAsync, static view => view.FundedUnits > 0);
            if (grant.Units == 0)
                SettingsFile.WriteIfRoom(MarkerOf(grant), grant.Key.ToArray());
        }
        if (market.Validators.Count > 0 && await UntilAsync(Payer, SeatsAsync) is { Validators: [] })
        {
            await UntilAsync(market.AccountNodes[^1], admin => _consensus.StoreSampleAsync(admin, cancel));
            say("the validators take the seats within a few minutes; `quil market seats` shows the handover");
        }
    }

    static bool IsBonded(HolderMarketView? view) => view?.State == OfferStates.Offered && view.NeededUnits == 0;

    static string MarkerOf(MarketGrant grant) => Path.Combine(grant.Node.Folder, "funded");

    async Task OpenAsync()
    {
        await Task.WhenAll(devnet.Layout.Nodes.Select(
            node => UntilAsync(node, admin => MarketCommand.VoteAsync(admin, LocalMarket.Bond, cancel))));
        var file = await UntilAsync(Payer, _ => _consensus.RenewFileAsync(cancel), static found => found is not null);
        foreach (var account in market.AccountNodes)
            await UntilAsync(account, admin => JoinAsync(admin, file!));
        if (market.Validators.Count > 0 && await UntilAsync(Payer, SeatsAsync) is { State: SeatsView.Closed })
        {
            await Task.WhenAll(devnet.Layout.Nodes.Select(
                node => UntilAsync(node, admin => ConsensusVerbs.VoteAsync(admin, _consensus.Terms, cancel))));
        }
    }

    async Task PayAsync(List<MarketGrant> grants)
    {
        var total = grants.Aggregate(UInt128.Zero, static (sum, grant) => sum + grant.Units);
        await UntilAsync(Payer, admin => TryClaimAsync(admin, total), static isEnough => isEnough);
        say($"sending {Units.Quil(total)} of {Payer.Name}'s earnings to "
            + $"{string.Join(", ", grants.Select(static grant => grant.Node.Name))} ...");
        // One split for all, since each transfer would otherwise wait for its own.
        var coins = await UntilAsync(Payer, admin => admin.CallAsync(TokenRoutes.ListCoins, cancel));
        if (coins.Items.FirstOrDefault(one => one.Units > total) is { } coin)
        {
            var split = new SplitRequest(coin.Id, [.. grants.Select(static grant => grant.Units), coin.Units - total]);
            await OrderAsync("split", admin => admin.CallAsync(TokenRoutes.Split, split, cancel));
        }
        foreach (var grant in grants)
        {
            var transfer = new TransferRequest(ChainHashes.AddressOf(grant.Key), grant.Units);
            await OrderAsync("transfer", admin => admin.CallAsync(TokenRoutes.Transfer, transfer, cancel));
            SettingsFile.WriteIfRoom(MarkerOf(grant), grant.Key.ToArray());
        }
        say("waiting until the payments and the holders' offers are final ...");
    }

    /// <summary>The founders of a fair launch earn too little, so each account is paid by a holder.</summary>
    async Task PayFromTicketsAsync(MarketGrant grant, int index)
    {
        var holder = market.Holders[index % market.Holders.Count];
        await UntilAsync(holder, HolderAsync,
            view => IsBonded(view.Market) && view.Market!.AvailableUnits > grant.Units);
        say($"sending {Units.Quil(grant.Units)} of {holder.Name}'s earnings to {grant.Node.Name} ...");
        using var admin = AdminClient.ForSocket(holder.AdminSocket, Patience);
        var transfer = new TransferRequest(ChainHashes.AddressOf(grant.Key), grant.Units);
        await admin.CallAsync(MarketRoutes.Pay, transfer, cancel);
        // The holder has stored the order, and continues it after a restart.
        SettingsFile.WriteIfRoom(MarkerOf(grant), grant.Key.ToArray());
    }

    /// <summary>A claim takes only what the chain itself records as final. That can be less than the node shows, or
    /// nothing, so it may have to be repeated.</summary>
    /// <returns>Whether the coins exceed the total.</returns>
    async Task<bool> TryClaimAsync(AdminClient admin, UInt128 total)
    {
        var balance = await admin.CallAsync(TokenRoutes.GetBalance, cancel);
        if (balance.Units <= total && balance.Units + balance.ClaimableUnits > total)
            await OutcomeAsync(client => client.CallAsync(TokenRoutes.Claim, cancel));
        return balance.Units > total;
    }

    async Task OrderAsync(string verb, Func<AdminClient, Task<OrderView>> place)
    {
        if (await OutcomeAsync(place) is { Phase: not "Done" } order)
            throw new CliException(ExitCode.Failed, order.Phase, $"a {verb} failed: {order.Reason}");
    }

    async Task<OrderView> OutcomeAsync(Func<AdminClient, Task<OrderView>> place)
    {
        using var client = AdminClient.ForSocket(Payer.AdminSocket, Patience);
        var placed = await place(client);
        return await UntilAsync(Payer,
            admin => admin.CallAsync(TokenRoutes.GetOrder.With(TokenRoutes.Id, placed.Id), cancel),
            static view => view.Phase != "Waiting");
    }

    async Task<StorageStatusView> JoinAsync(AdminClient admin, MarketFile file)
    {
        var storage = new StorageClient(admin, cancel);
        var status = await storage.StatusAsync();
        // Repeated at each start, since the market's ports may have changed.
        var request = new JoinMarketRequest(file.ToJson(), status.Market?.BudgetUnits ?? Budget);
        await admin.CallAsync(AccountRoutes.JoinMarket, request, cancel);
        return status.Code is null && HolderRegistration.SuggestCode(market.Holders.Count) is { } code
            ? await storage.SetCodeAsync(code)
            : status;
    }

    Task<MarketBalanceView> BalanceAsync(AdminClient admin)
        => admin.CallAsync(MarketRoutes.GetBalance, cancel);

    Task<SeatsView> SeatsAsync(AdminClient admin) => admin.CallAsync(MarketRoutes.GetSeats, cancel);

    Task<HolderProcessView> HolderAsync(AdminClient admin)
        => admin.CallAsync(HolderRoutes.GetStatus, cancel);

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

using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Token;

/// <summary>One run of a <c>quil token</c> verb, for a member's own coins or for the money of an account or holder on a
/// market.</summary>
sealed class TokenVerbs(
    CliContext context, ParseResult parsed, AdminClient admin, bool isOnMarket, CancellationToken cancel)
{
    const int FailuresMax = 60;

    TimeSpan PollEvery => TimeSpan.FromMilliseconds(isOnMarket ? 1_000 : 500);

    string Where => (isOnMarket ? " --market" : "")
        + (parsed.GetValue(context.Options.Node) is { } name ? $" --node {name}" : "");

    /// <summary>A verb with --market. A holder has no other coins, so the option is implied there.</summary>
    public static Command Of(
        CliContext context, string name, string description, Func<ParseResult, TokenVerbs, Task> run,
        params Symbol[] parameters)
    {
        var market = new Option<bool>("--market")
        { Description = "use the account's money on the market that it has joined; implied at a holder" };
        return Verb.Ask(context, name, description, async (parsed, admin, _, cancel) =>
        {
            try
            {
                if (!parsed.GetValue(market))
                {
                    await run(parsed, new(context, parsed, admin, isOnMarket: false, cancel));
                    return;
                }
            }
            catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
            {
                if (!await IsHolderAsync(admin, cancel))
                    throw;
            }
            await run(parsed, new(context, parsed, admin, isOnMarket: true, cancel));
        }, [.. parameters, market]);
    }

    public async Task BalanceAsync(string? address)
    {
        var owner = await OwnerAsync(address);
        if (isOnMarket)
        {
            Print(await CallAsync(MarketRoutes.GetBalance.With(TokenRoutes.Address, owner?.ToString())));
            return;
        }
        var view = await CallAsync(TokenRoutes.GetBalance.With(TokenRoutes.Address, owner?.ToString()));
        context.Printer(parsed).One(view, AdminJson.Default.BalanceView,
            ("address", view.ShownAddress),
            ("in hex", view.Address.ToString()),
            ("balance", $"{Units.Quil(view.Units)}  ({Units.Count(view.Coins, "coin")})"),
            ("to claim", view.ClaimableUnits is { } units ? Units.Quil(units) : "-"),
            ("of all", Units.Quil(view.CirculatingUnits)),
            ("frame", $"{view.Frame}{(view.Warning is null ? "" : $"; {view.Warning}")}"));
    }

    public async Task CoinsAsync(string? address)
    {
        var route = isOnMarket ? MarketRoutes.ListCoins : TokenRoutes.ListCoins;
        var coins = (await CallAsync(route.With(TokenRoutes.Address, (await OwnerAsync(address))?.ToString()))).Items;
        if (coins.Count == TokenRoutes.CoinsMax)
            context.Say(parsed, $"only the {coins.Count} largest coins are listed; `quil token balance` counts all");
        context.Printer(parsed).List(coins, AdminJson.Default.CoinView,
            new("COIN", coin => coin.Id.ToString()),
            new("AMOUNT", coin => Units.Quil(coin.Units), Right: true),
            new("FRAME", coin => coin.Frame.ToString(CultureInfo.InvariantCulture), Right: true));
    }

    public async Task OrdersAsync() => context.Printer(parsed).List(
        (await CallAsync(isOnMarket ? MarketRoutes.ListOrders : TokenRoutes.ListOrders)).Items,
        AdminJson.Default.OrderView,
        new("ORDER", order => $"{order.Id}", Right: true),
        new("STATE", StateOf),
        new("FRAME", order => order.Frame == 0 ? "-" : $"{order.Frame}", Right: true),
        new("WHAT", order => order.Description + (order.Reason.Length > 0 ? $": {order.Reason}" : "")));

    public async Task HistoryAsync() => HistoryVerb.Print(
        context, parsed, await CallAsync(isOnMarket ? MarketRoutes.GetHistory : TokenRoutes.GetHistory));

    public async Task WaitAsync(long id) => Print(await FollowAsync(await OrderAsync(id), untilFinal: true));

    public async Task ClaimAsync(bool untilFinal)
        => await FinishAsync(await CallAsync(isOnMarket ? MarketRoutes.Withdraw : TokenRoutes.Claim), untilFinal);

    /// <param name="units">Null for everything.</param>
    public async Task QuoteAsync(string to, UInt128? units)
    {
        var payee = await CheckPayeeAsync(to, isAgreed: true);
        var quote = await CallAsync(QuoteRoute(units).With(TokenRoutes.To, $"{payee}"));
        context.Printer(parsed).One(quote, PaymentJson.Default.QuoteView,
            ("amount", Units.Quil(quote.Units)), ("fee", FeeOf(quote)));
    }

    /// <param name="units">Null for everything.</param>
    public async Task TransferAsync(string to, UInt128? units, bool isAgreed, bool untilFinal)
    {
        var (payee, quote) = (await CheckPayeeAsync(to, isAgreed), await TryQuoteAsync(units));
        var amount = (quote?.Units ?? units) is { } known ? Units.Quil(known) : "everything";
        if (quote is not null && (quote.FeeUnits > 0 || units is null))
            context.Say(parsed, $"the payee gets {amount}; the fee is {FeeOf(quote)}");
        if (context.IsInteractive && !isAgreed && units is null)
            await ConfirmAsync($"Send the whole balance, {amount}?");
        var request = new TransferRequest(payee, units ?? quote?.Units) { All = units is null ? true : null };
        var left = await FinishAsync(
            await PlaceAsync(isOnMarket ? MarketRoutes.Pay : TokenRoutes.Transfer, request), untilFinal);
        if (units is null && left > 0)
        {
            context.Say(parsed, $"{Units.Quil(left)} stay in the escrow for now; once `quil token balance --market` "
                + "shows them as claimable, repeat this command");
        }
    }

    public async Task<OrderView> PlaceAsync<TRequest>(AdminRoute<TRequest, OrderView> route, TRequest request)
    {
        try
        {
            return await admin.CallAsync(route, request, cancel);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Timeout)
        {
            throw new CliException(e.ExitCode, e.Code, $"{e.Message}; the node may have taken the order",
                $"see `quil token orders{Where}` before you repeat it");
        }
    }

    /// <summary>A market shows only final frames, so an order there is always followed to the end.</summary>
    /// <returns>The balance of the escrow on a market, if that is known; otherwise zero.</returns>
    public async Task<UInt128> FinishAsync(OrderView order, bool untilFinal)
    {
        order = await FollowAsync(order, untilFinal);
        if (!isOnMarket)
        {
            Print(order);
            return 0;
        }
        try
        {
            var money = await CallAsync(MarketRoutes.GetBalance);
            context.Say(parsed, $"order {order.Id} is final, {Outcome(order)}");
            Print(money with { Order = order });
            return money.EscrowUnits;
        }
        catch (CliException)
        {
            // The order has succeeded, whether or not the balance can be read.
            Print(order);
            return 0;
        }
    }

    static async Task<bool> IsHolderAsync(AdminClient node, CancellationToken stop)
    {
        try
        {
            await node.DoAsync(HolderRoutes.GetStatus, null, stop);
            return true;
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            return false;
        }
    }

    async Task<OrderView> FollowAsync(OrderView order, bool untilFinal)
    {
        var (said, failures) = ("", 0);
        while (order.Phase == "Waiting" || (untilFinal && order is { Phase: "Done", IsFinal: false }))
        {
            var progress = order.Phase == "Done"
                ? $"included in frame {order.Frame}; waiting until it is final (see `quil status`)"
                : order.Reason.Length > 0 ? order.Reason
                : isOnMarket ? "stored; waiting until it is final" : "accepted; waiting for a frame";
            if (progress != said)
                context.Say(parsed, $"order {order.Id}: {said = progress} ...");
            await Task.Delay(PollEvery, cancel);
            try
            {
                (order, failures) = (await OrderAsync(order.Id), 0);
            }
            catch (CliException e) when (isOnMarket && e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout
                && ++failures < FailuresMax)
            {
                // The node may be restarting, and an error would invite a second payment.
            }
            catch (CliException e)
            {
                throw new CliException(e.ExitCode == ExitCode.NotFound ? ExitCode.Unavailable : e.ExitCode, e.Code,
                    $"{e.Message}; order {order.Id} is stored, and may still be carried out",
                    $"do not repeat it, but run `quil token wait {order.Id}{Where}`");
            }
        }
        return order.Phase == "Done" ? order : throw new CliException(ExitCode.Failed, order.Phase,
            order.Reason.Length > 0 ? order.Reason : $"the node has no record of order {order.Id}",
            $"see `quil token orders{Where}` and `quil token balance{Where}`");
    }

    /// <summary>Without a quote the order is still placed: coins may be on their way.</summary>
    async Task<QuoteView?> TryQuoteAsync(UInt128? units)
    {
        try
        {
            return await admin.CallAsync(QuoteRoute(units), cancel);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Conflict && units is not null)
        {
            return null;
        }
    }

    async Task<Bytes32> CheckPayeeAsync(string text, bool isAgreed)
    {
        var to = await PayeeAsync(text);
        // The node itself refuses a coin's id and a key that has signed, in a payment and in its quote.
        if (CoinAddress.HasChecksum(text))
            return to;
        var (asAddress, asKey) = (await LookUpAsync(to), await LookUpAsync(ChainHashes.AddressOf(to)));
        await PayeeCheck.RequireAsync(context, new(to, asAddress.IsSeen, asKey.IsSeen, HasSignedAsKey: false), text,
            CoinAddress.ChainOf(asKey.Shown) ?? default, isAgreed, cancel);
        return to;
    }

    async Task<(bool IsSeen, string Shown)> LookUpAsync(Bytes32 owner)
    {
        if (isOnMarket)
        {
            var money = await CallAsync(MarketRoutes.GetBalance.With(TokenRoutes.Address, $"{owner}"));
            return (money.CoinUnits + money.EscrowUnits + money.BondUnits > 0, money.ShownAddress);
        }
        var view = await CallAsync(TokenRoutes.GetBalance.With(TokenRoutes.Address, $"{owner}"));
        return (view.IsKnown, view.ShownAddress);
    }

    async Task ConfirmAsync(string question)
    {
        if (!await context.AgreesAsync(question, cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was sent", "check the address, or add --yes");
    }

    AdminRoute<QuoteView> QuoteRoute(UInt128? units) => (isOnMarket ? MarketRoutes.GetQuote : TokenRoutes.GetQuote)
        .With(TokenRoutes.Units, units?.ToString(CultureInfo.InvariantCulture));

    Task<OrderView> OrderAsync(long id)
        => CallAsync((isOnMarket ? MarketRoutes.GetOrder : TokenRoutes.GetOrder).With(TokenRoutes.Id, id));

    Task<Bytes32> PayeeAsync(string text) => isOnMarket
        ? AddressInput.OnMarketAsync(admin, text, cancel) : AddressInput.OnOwnChainAsync(admin, text, cancel);

    async Task<Bytes32?> OwnerAsync(string? text) => string.IsNullOrEmpty(text) ? null : await PayeeAsync(text);

    Task<T> CallAsync<T>(AdminRoute<T> route) => admin.CallAsync(route, cancel);

    void Print(OrderView order)
    {
        context.Printer(parsed).One(order, AdminJson.Default.OrderView, (StateOf(order), Outcome(order)));
        if (!order.IsFinal)
            context.Say(parsed, $"to wait until it is final: `quil token wait {order.Id}{Where}`, or --wait next time");
    }

    void Print(MarketBalanceView view) => context.Printer(parsed).One(view, MarketJson.Default.MarketBalanceView,
        ("address", view.ShownAddress),
        ("coins", $"{Units.Quil(view.CoinUnits)}  ({Units.Count(view.Coins.Count, "coin")})"
            + (view.Warning is null ? "" : $"; {view.Warning}")),
        ("escrow", Units.Quil(view.EscrowUnits)),
        ("to claim", Units.Quil(view.ClaimableUnits)),
        ("bond", Units.Quil(view.BondUnits)),
        ("frame", $"{view.Frame} of the market, final"));

    static string FeeOf(QuoteView quote) => quote.FeeUnits == 0 ? "none" : Units.Quil(quote.FeeUnits);

    static string Outcome(OrderView order) => $"in frame {order.Frame}{(order.IsFinal ? "" : ", not final yet")}"
        + (order.FeeUnits is { } fee ? $", for a fee of {Units.Quil(fee)}" : "")
        + (order.Coin is { } coin ? $"; the payment's id is {HistoryVerb.ShortId($"{coin}")}" : "");

    static string StateOf(OrderView order)
        => order.Phase != "Done" ? order.Phase.ToLowerInvariant() : order.IsFinal ? "final" : "included";
}

using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Token;

/// <summary><c>quil token</c>: the coins of a node.</summary>
static class TokenCommand
{
    public static Command Build(CliContext context) => Verb.Group("token", "Show, claim and send coins",
        Balance(context), Coins(context), Transfer(context), Claim(context), Split(context), Merge(context),
        OrderVerbs.List(context), OrderVerbs.Wait(context), VerifiedBalance.Build(context));

    static Argument<string?> AddressArgument() => new("address")
    {
        Description = "owner's address; defaults to the node's own",
        Arity = ArgumentArity.ZeroOrOne,
    };

    static Command Balance(CliContext context)
    {
        var whose = AddressArgument();
        var verb = Verb.Ask(context, "balance", "Show the balance and claimable earnings", async (parsed, admin, print,
            cancel) =>
        {
            var owner = await OwnerAsync(admin, parsed.GetValue(whose), cancel);
            var view = await admin.CallAsync(TokenRoutes.GetBalance.With(TokenRoutes.Address, owner), cancel);
            print.One(view, AdminJson.Default.BalanceView,
                ("address", view.ShownAddress),
                ("in hex", view.Address.ToString()),
                ("balance", $"{Units.Quil(view.Units)}  ({Units.Count(view.Coins, "coin")})"),
                ("to claim", view.ClaimableUnits is { } units ? Units.Quil(units) : "-"),
                ("of all", Units.Quil(view.CirculatingUnits)),
                ("frame", $"{view.Frame}{(view.Warning is null ? "" : $"; {view.Warning}")}"));
        }, whose);
        return MarketTokenVerbs.AddTo(verb, context, (parsed, market) => market.BalanceAsync(parsed.GetValue(whose)));
    }

    static Command Coins(CliContext context)
    {
        var whose = AddressArgument();
        return Verb.Ask(context, "coins", "List coins, largest first", async (parsed, admin, print, cancel)
            => print.List(
                (await admin.CallAsync(TokenRoutes.ListCoins.With(
                    TokenRoutes.Address, await OwnerAsync(admin, parsed.GetValue(whose), cancel)), cancel)).Items,
                AdminJson.Default.CoinView,
                new("COIN", coin => coin.Id.ToString()),
                new("AMOUNT", coin => Units.Quil(coin.Units), Right: true),
                new("FRAME", coin => coin.Frame.ToString(CultureInfo.InvariantCulture), Right: true)), whose);
    }

    static Command Transfer(CliContext context)
    {
        var to = new Argument<string>("address")
        { Description = "recipient's address, shown by `quil token balance` on its node" };
        var amount = new Argument<string>("amount") { Description = "amount in QUIL, e.g. 1.5" };
        var yes = new Option<bool>("--yes") { Description = "do not ask before paying an unknown address" };
        var verb = OrderVerbs.Placing(context, "transfer", "Send coins to another node", async (
            parsed, admin, cancel) =>
        {
            var payee = await AddressInput.OnOwnChainAsync(admin, parsed.GetValue(to)!, cancel);
            var units = Amount(parsed.GetValue(amount)!);
            if (context.IsInteractive && !parsed.GetValue(yes)
                && await admin.CallAsync(TokenRoutes.GetBalance.With(TokenRoutes.Address, $"{payee}"), cancel)
                    is { IsKnown: false } unknown)
                await ConfirmAsync(context, unknown, parsed.GetValue(amount)!.Trim(), cancel);
            return await admin.CallAsync(TokenRoutes.Transfer, new TransferRequest(payee, units), cancel);
        }, to, amount, yes);
        return MarketTokenVerbs.AddTo(verb, context, (parsed, market) => market.TransferAsync(
            parsed.GetValue(to)!, Amount(parsed.GetValue(amount)!)));
    }

    static async Task ConfirmAsync(CliContext context, BalanceView payee, string amount, CancellationToken cancel)
    {
        context.Complain($"The chain has no record of this address:\n  {payee.ShownAddress}\n  {payee.Address}");
        if (payee.Warning is not null)
            context.Complain("This node may be behind; see `quil status`.");
        if (!await context.AgreesAsync($"Coins sent to a wrong address are lost. Send {amount} QUIL?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was sent", "check the address, or add --yes");
    }

    static Command Claim(CliContext context) => MarketTokenVerbs.AddTo(
        OrderVerbs.Placing(context, "claim", "Turn the earnings of final frames into a coin",
            static (_, admin, cancel) => admin.CallAsync(TokenRoutes.Claim, cancel)),
        context, static (_, market) => market.ClaimAsync());

    static Command Split(CliContext context)
    {
        var coin = new Argument<string>("coin") { Description = "coin id from `quil token coins`" };
        var amounts = new Argument<string[]>("amounts")
        {
            Description = "2 to 100 amounts in QUIL that add up to the coin's value",
            Arity = new ArgumentArity(2, Coin.AtOnceMax),
        };
        return Order(context, "split", TokenRoutes.Split, "Split a coin into several", parsed
            => new SplitRequest(Id(parsed.GetValue(coin)!, "coin"), [.. parsed.GetValue(amounts)!.Select(Amount)]),
            coin, amounts);
    }

    static Command Merge(CliContext context)
    {
        var coins = new Argument<string[]>("coins")
        {
            Description = "2 to 100 coin ids; defaults to the smallest coins",
            Arity = new ArgumentArity(0, Coin.AtOnceMax),
        };
        return Order(context, "merge", TokenRoutes.Merge, "Merge several coins into one", parsed
            => new MergeRequest([.. parsed.GetValue(coins)!.Select(static coin => Id(coin, "coin"))]), coins);
    }

    static Command Order<TRequest>(
        CliContext context, string name, AdminRoute<TRequest, OrderView> route, string description,
        Func<ParseResult, TRequest> request, params Symbol[] parameters)
        => OrderVerbs.Placing(context, name, description,
            (parsed, admin, cancel) => admin.CallAsync(route, request(parsed), cancel), parameters);

    static async Task<string?> OwnerAsync(AdminClient admin, string? text, CancellationToken cancel)
        => string.IsNullOrEmpty(text) ? null : $"{await AddressInput.OnOwnChainAsync(admin, text, cancel)}";

    static Bytes32 Id(string text, string what) => Bytes32.TryParse(text.Trim(), out var id) ? id
        : throw new CliException(ExitCode.Usage, "BadId", $"'{text}' is not a valid {what} id", "use 64 hex digits");

    /// <summary>An amount in QUIL as exact units: 1 QUIL has 8,000,000,000.</summary>
    internal static UInt128 Amount(string text)
    {
        if (decimal.TryParse(text.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var quil)
            && quil > 0 && quil < decimal.MaxValue / Emission.UnitsPerQuil
            && quil * Emission.UnitsPerQuil is var units && units == decimal.Truncate(units))
            return (UInt128)units;
        throw new CliException(ExitCode.Usage, "BadAmount", $"'{text}' is not a valid amount of QUIL",
            "use a positive number like 1.5, in multiples of 0.000000000125");
    }
}

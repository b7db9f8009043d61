using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Token;

/// <summary><c>quil token</c>: the coins of a node.</summary>
static class TokenCommand
{
    public static Command Build(CliContext context) => Verb.Group("token", "Show, claim and send coins",
        Balance(context), Coins(context), Transfer(context), Claim(context), Split(context), Merge(context),
        TokenVerbs.Of(context, "orders", "List recent orders and their state", static (_, run) => run.OrdersAsync()),
        Wait(context),
        TokenVerbs.Of(context, "history", "List what was received and spent", static (_, run) => run.HistoryAsync()),
        VerifiedBalance.Build(context));

    static Argument<string?> AddressArgument() => new("address")
    {
        Description = "owner's address; defaults to the node's own",
        Arity = ArgumentArity.ZeroOrOne,
    };

    static Option<bool> WaitOption()
        => new("--wait") { Description = "wait until the order is final, not just included in a frame" };

    static Command Balance(CliContext context)
    {
        var whose = AddressArgument();
        return TokenVerbs.Of(context, "balance", "Show the balance and claimable earnings",
            (parsed, run) => run.BalanceAsync(parsed.GetValue(whose)), whose);
    }

    static Command Coins(CliContext context)
    {
        var whose = AddressArgument();
        return TokenVerbs.Of(context, "coins", "List coins, largest first",
            (parsed, run) => run.CoinsAsync(parsed.GetValue(whose)), whose);
    }

    static Command Transfer(CliContext context)
    {
        var to = new Argument<string>("address")
        { Description = "recipient's address, shown by `quil wallet address` or `quil token balance`" };
        var amount = new Argument<string?>("amount")
        { Description = "amount in QUIL, e.g. 1.5", Arity = ArgumentArity.ZeroOrOne };
        var all = new Option<bool>("--all") { Description = "send the whole balance, less the fees" };
        var dryRun = new Option<bool>("--dry-run") { Description = "show the amount and the fee, and send nothing" };
        var yes = new Option<bool>("--yes")
        { Description = "do not ask before paying an unknown address, or sending the whole balance" };
        var wait = WaitOption();
        return TokenVerbs.Of(context, "transfer", "Send coins to an address", (parsed, run) =>
        {
            if (parsed.GetValue(all) == (parsed.GetValue(amount) is not null))
                throw new CliException(ExitCode.Usage, "Usage", "give either an amount or --all");
            var units = parsed.GetValue(amount) is { } text ? Amount(text) : (UInt128?)null;
            return parsed.GetValue(dryRun) ? run.QuoteAsync(parsed.GetValue(to)!, units) : run.TransferAsync(
                parsed.GetValue(to)!, units, parsed.GetValue(yes), parsed.GetValue(wait));
        }, to, amount, all, dryRun, yes, wait);
    }

    static Command Claim(CliContext context)
    {
        var wait = WaitOption();
        return TokenVerbs.Of(context, "claim", "Turn the earnings of final frames into a coin",
            (parsed, run) => run.ClaimAsync(parsed.GetValue(wait)), wait);
    }

    static Command Wait(CliContext context)
    {
        var id = new Argument<long>("order") { Description = "order number from `quil token orders`" };
        return TokenVerbs.Of(context, "wait", "Wait until an order is final",
            (parsed, run) => run.WaitAsync(parsed.GetValue(id)), id);
    }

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
    {
        var wait = WaitOption();
        return Verb.Ask(context, name, description, async (parsed, admin, _, cancel) =>
        {
            var run = new TokenVerbs(context, parsed, admin, isOnMarket: false, cancel);
            await run.FinishAsync(await run.PlaceAsync(route, request(parsed)), parsed.GetValue(wait));
        }, [.. parameters, wait]);
    }

    static Bytes32 Id(string text, string what) => Bytes32.TryParse(text.Trim(), out var id) ? id
        : throw new CliException(ExitCode.Usage, "BadId", $"'{text}' is not a valid {what} id", "use 64 hex digits");

    /// <summary>An amount in QUIL as exact units: 1 QUIL has 8,000,000,000.</summary>
    internal static UInt128 Amount(string text)
    {
        var number = text.Trim();
        if (number.EndsWith("QUIL", StringComparison.OrdinalIgnoreCase))
            number = number[..^4].TrimEnd();
        if (decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var quil)
            && quil > 0 && quil < decimal.MaxValue / Emission.UnitsPerQuil
            && quil * Emission.UnitsPerQuil is var units && units == decimal.Truncate(units))
            return (UInt128)units;
        throw new CliException(ExitCode.Usage, "BadAmount", $"'{text}' is not a valid amount of QUIL",
            "use a positive number like 1.5, in multiples of 0.000000000125");
    }
}

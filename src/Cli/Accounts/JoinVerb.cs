using QuilActors.Cli.Token;

namespace QuilActors.Cli.Accounts;

/// <summary><c>quil account join</c>: lets the steward rent holders on a market.</summary>
static class JoinVerb
{
    public static Command Build(CliContext context)
    {
        var file = new Argument<string?>("market")
        { Description = "market.json or its URL; omit it to change the budget", Arity = ArgumentArity.ZeroOrOne };
        var budget = new Option<string>("--budget")
        {
            Description = "the most for rent and reads in 30 days (devnet: 10 minutes); 0 drains all rented holders",
            HelpName = "QUIL",
            Required = true,
        };
        return Verb.Ask(context, "join", "Rent holders on a market (experimental), or change the budget",
            async (parsed, admin, printer, cancel) =>
        {
            var units = BudgetOf(parsed.GetValue(budget)!);
            var json = parsed.GetValue(file) is { } path ? (await MarketSource.ReadAsync(path, cancel)).ToJson() : null;
            var view = await admin.CallAsync(AccountRoutes.JoinMarket, new JoinMarketRequest(json, units), cancel);
            printer.One(view, PurchaseJson.Default.PurchaseView, [.. Describe(printer, view)]);
            if (units == 0)
                context.Say(parsed, LeaveVerb.Outlook);
            else if (view.Deals.Count == 0)
                context.Say(parsed, "Holders are rented once there is money and a code: `quil storage code K/N`.");
        }, file, budget);
    }

    public static IEnumerable<(string, string)> Describe(Printer printer, PurchaseView? view)
    {
        if (view is null)
            yield break;
        var term = view.TermSeconds >= 86_400
            ? Units.Count(view.TermSeconds / 86_400, "day") : Units.Count(view.TermSeconds / 60, "minute");
        yield return ("market", $"{view.Filter.ToShortString()} (experimental), "
            + (view.AsOf is { } time ? $"as of {printer.Time(time)}" : "not read yet"));
        yield return ("pay to", view.ChainAddress);
        yield return ("budget", $"{Units.Quil(view.BudgetUnits)} per {term}");
        if (view.AsOf is not null)
        {
            yield return ("cost", $"{Units.Quil(view.CostUnits)} per {term}, for "
                + $"{Units.Bytes(view.Deals.Sum(static deal => deal.PaidBytes))} in "
                + Units.Count(view.Deals.Count(static deal => deal.LimitBytes > 0), "deal"));
            yield return ("escrow balance", Units.Quil(view.BalanceUnits));
            yield return ("rent paid", Units.Quil(view.PaidUnits));
        }
        if (view.Vouchers is { } vouchers)
        {
            yield return ("reads paid", $"{Units.Quil(vouchers.ReadUnits)}; in this term "
                + $"{Units.Quil(vouchers.TermReadUnits)} of {Units.Quil(vouchers.TermReadBudgetUnits)}");
            yield return ("jobs paid", Units.Quil(vouchers.WorkUnits));
            yield return ("locked", $"{Units.Quil(vouchers.LockedUnits)} of the balance, for reads and jobs");
        }
        if (view.ArrearsUnits > 0)
            yield return ("rent overdue", Units.Quil(view.ArrearsUnits));
        if (view.CostUnits > 0)
            yield return ("money ends", view.MoneyEnds is { } end ? printer.Time(end) : "in over 100 years");
        foreach (var problem in view.Problems)
            yield return ("problem", problem);
    }

    static UInt128 BudgetOf(string text)
        => decimal.TryParse(text, CultureInfo.InvariantCulture, out var quil) && quil == 0
            ? UInt128.Zero : TokenCommand.Amount(text);
}

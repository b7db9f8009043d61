using QuilActors.Cli.Wallet;
using QuilActors.Host.Wallets;

namespace QuilActors.Cli.Market;

/// <summary>Builds the verbs that show a market through a node, or without one from its file.</summary>
static class PublicFacts
{
    public static Command Verb(CliContext context, string name, string description, Action<Printer, MarketView> show)
    {
        var market = new Option<string?>("--market")
        { Description = "ask the market of this market.json or URL, without a node", HelpName = "file" };
        return Shell.Verb.Plain(name, description, async (parsed, cancel) =>
        {
            show(context.Printer(parsed), parsed.GetValue(market) is { } source
                ? await MarketVisit.ReadOffersAsync(await MarketSource.ReadAsync(source, cancel), [], cancel)
                : await AskAsync(context, parsed, cancel));
            return ExitCode.Ok;
        }, market);
    }

    static async Task<MarketView> AskAsync(CliContext context, ParseResult parsed, CancellationToken cancel)
    {
        try
        {
            using var admin = context.Admin(parsed);
            return await MarketCommand.ReadAsync(admin, cancel);
        }
        catch (CliException e) when (e.Code == "NoNode" && !context.IsRemote(parsed)
            && parsed.GetValue(context.Options.Node) is null)
        {
            if (new WalletChoice(context).All(parsed).DistinctBy(static one => one.Chain).ToList() is not [var wallet])
                throw new CliException(e.ExitCode, e.Code, e.Message, $"{e.Hint}; or add --market FILE");
            context.Say(parsed, $"no node runs here, so this is the market of the wallet '{wallet.Name}'");
            return await MarketVisit.ReadOffersAsync(wallet.ReadMarket(), wallet.Checkpoints.Load(), cancel);
        }
    }
}

using QuilActors.Cli.Token;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;

namespace QuilActors.Cli.Market;

/// <summary><c>quil market</c>: opens a network's storage market, and shows its offers and deals.</summary>
static class MarketCommand
{
    const string PerTiB = "/TiB";

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Command Build(CliContext context) => Verb.Group(
        "market", "Open or inspect a storage market (experimental)",
        PublicFacts.Verb(
            context, "status", "Show the market that this node has joined, or else the network's own", Print),
        Offers(context), Deals(context), Open(context), ConsensusVerbs.Open(context), ConsensusVerbs.Seats(context),
        ConsensusVerbs.Upgrade(context),
        Verb.Ask(context, "file", "Print the public file with which others join the own or the joined market",
            async (parsed, admin, _, cancel)
                => context.Print((await FileAsync(context, parsed, admin, cancel)).ToJson().TrimEnd())));

    public static Task<MarketView> ReadAsync(AdminClient admin, CancellationToken cancel)
        => admin.CallAsync(MarketRoutes.Get, cancel);

    /// <summary>Returns once this member's vote is final.</summary>
    public static async Task<MarketView> VoteAsync(AdminClient admin, UInt128 bond, CancellationToken cancel)
    {
        while (true)
        {
            var view = await admin.CallAsync(MarketRoutes.Open, new OpenMarketRequest(bond), cancel);
            if (view.IsOpen || view.Votes.Any(vote => vote.IsOwn && vote.BondUnits == bond))
                return view;
            await Task.Delay(PollInterval, cancel);
        }
    }

    static Command Offers(CliContext context) => PublicFacts.Verb(
        context, "offers", $"List the {MarketView.ItemsMax} offers with the largest bonds",
        static (print, view) => print.List(view.Offers, MarketJson.Default.MarketOfferView,
            new("HOLDER", offer => offer.Holder.ToShortString()),
            new("SIZE", offer => offer.SizeBytes == 0 ? "leaving" : Units.Bytes(offer.SizeBytes), Right: true),
            new("PRICE/TIB", offer => Units.Quil(offer.PriceUnits), Right: true),
            new("BOND", offer => Units.Quil(offer.BondUnits), Right: true),
            new("READ/TIB", offer => Units.Quil(offer.ReadPriceUnits), Right: true),
            new("CORES", offer => $"{offer.Cores}", Right: true),
            new("FUEL/10^12", offer => offer.Cores == 0 ? "-" : Units.Quil(offer.FuelPriceUnits), Right: true),
            new("ADDRESSES", offer => string.Join(' ', offer.Addresses), WideOnly: true)));

    static Command Deals(CliContext context) => Verb.Ask(
        context, "deals", $"List up to {MarketView.ItemsMax} deals of this account, holder or market",
        async (_, admin, print, cancel) => print.List(
            (await ReadAsync(admin, cancel)).Deals, MarketJson.Default.MarketDealView,
            new("ACCOUNT", deal => deal.Account.ToShortString()),
            new("HOLDER", deal => deal.Holder.ToShortString()),
            new("STATE", deal => deal.State),
            new("SIZE", deal => Units.Bytes(deal.PaidBytes), Right: true),
            new("LIMIT", deal => Units.Bytes(deal.LimitBytes), Right: true),
            new("RENT/TERM", deal => Units.Quil(deal.CostUnits), Right: true),
            new("READS", deal => Units.Quil(deal.ReadUnits), Right: true),
            new("JOBS", deal => Units.Quil(deal.WorkUnits), Right: true)));

    static Command Open(CliContext context)
    {
        var bond = new Option<string?>("--bond")
        {
            Description = "QUIL that a holder locks for each TiB, such as 100/TiB; with a fair launch, 10 by default",
            HelpName = "QUIL",
        };
        var yes = new Option<bool>("--yes") { Description = "on servers, vote without being asked" };
        const string what = "Vote to open this network's market to everyone; it cannot be closed again";
        return Verb.Ask(context, "open", what, async (parsed, admin, print, cancel) =>
        {
            var units = parsed.GetValue(bond)?.Trim() is { } text
                ? TokenCommand.Amount(
                    text.EndsWith(PerTiB, StringComparison.OrdinalIgnoreCase) ? text[..^PerTiB.Length] : text)
                : await SuggestedBondAsync(admin, cancel);
            if (await admin.TryReadMarketAsync(cancel) is { IsOwn: false, Holder: null })
                context.Complain("warning: this opens the account's own network, not the market that it has joined");
            await OpeningQuestion.AskAsync(context, parsed, admin, parsed.GetValue(yes), cancel);
            context.Say(parsed, "voting, and waiting until the vote is final ...");
            var view = await VoteAsync(admin, units, cancel);
            Print(print, view);
            context.Say(parsed, view.IsOpen ? $"give holders and accounts the public file: {SourceOf(context, parsed)}"
                : "the market opens once more than two thirds of the Active members have voted for the same bond");
        }, bond, yes);
    }

    static string SourceOf(CliContext context, ParseResult parsed)
        => !context.IsRemote(parsed) && ServerSettings.Read(context.HomeOf(parsed)) is { Domain: var domain }
            ? $"https://{domain}/{MarketFile.Name}" : $"quil market file > {MarketFile.Name}";

    static async Task<UInt128> SuggestedBondAsync(AdminClient admin, CancellationToken cancel)
        => await ReadAsync(admin, cancel) is { IsOwn: true, Launch: not null } ? FairLaunch.SuggestedBond
            : throw new CliException(ExitCode.Usage, "NoBond", "--bond is required without a fair launch",
                "for example: `quil market open --bond 100/TiB`");

    static async Task<MarketFile> FileAsync(
        CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel)
    {
        var view = await admin.CallAsync(MarketRoutes.GetFile, cancel);
        var file = MarketFile.Parse(view.Text);
        if (file.Checkpoint is null && await admin.TryReadMarketAsync(cancel) is { IsOwn: true, IsOpen: false })
            context.Complain("warning: this describes a private network; nobody can join before `quil market open`");
        if (file.Nodes[0].Reach < Reach.Everywhere)
        {
            context.Say(parsed, "the addresses are not public; for the internet, set quil.p2p.announce at the members, "
                + "as with `quil server init --address IP`");
        }
        if (file.Checkpoint is { Time: var time })
        {
            var expiry = Units.Time(time + TrustedCheckpoint.Lifetime(file.Genesis.Profile));
            context.Say(parsed, $"newcomers can use this file until {expiry}");
        }
        return file;
    }

    static void Print(Printer print, MarketView view) => print.One(view, MarketJson.Default.MarketView,
    [
        ("market", view.Filter.ToShortString()
            + (view.IsOwn ? ", this network's own" : view.IsVisited ? "" : ", joined") + " (experimental)"),
        ("state", view.IsOpen ? $"open, with a bond of {Units.Quil(view.BondUnits)}{PerTiB}" : "closed"),
        .. view.Votes.Select(static vote => ("vote", $"{vote.Member} for {Units.Quil(vote.BondUnits)}{PerTiB}")),
        ("term", Units.Duration(TimeSpan.FromSeconds(view.TermSeconds))),
        ("offers", $"{view.OfferCount}"),
        ("deals", view.IsVisited ? "only its nodes and their parties list them"
            : view.DealCount + (view.IsOwn ? "" : view.Holder is null ? " of this account" : " of this holder")),
        ("stored", $"{Units.Bytes(view.PaidBytes)} by all accounts"),
        .. LaunchText.Lines(view),
        ("frame", $"{view.Frame}, final"),
    ]);
}

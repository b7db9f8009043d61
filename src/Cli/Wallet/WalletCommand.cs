using QuilActors.Cli.Accounts;
using QuilActors.Cli.Token;
using QuilActors.Host.Wallets;

namespace QuilActors.Cli.Wallet;

/// <summary><c>quil wallet</c>: coins on a market, without a node.</summary>
sealed class WalletCommand(CliContext context)
{
    readonly WalletChoice _choice = new(context);

    public Command Build()
    {
        var setup = new SetupVerbs(context, _choice);
        return Verb.Group("wallet", "Keep, receive and send coins on a market, without a node",
            setup.BuildNew(), Address(), Balance(), new SendVerb(context, _choice).Build(), History(),
            new MineVerb(context, _choice).Build(), Phrase(), setup.BuildRestore(), setup.BuildRenew(), List());
    }

    Command Address() => Local("address", "Print the address at which the wallet is paid", (parsed, wallet) =>
    {
        wallet.CheckKey();
        context.Printer(parsed).Line(
            WalletView.Of(wallet), WalletJson.Default.WalletView, static view => view.ChainAddress);
    });

    Command Phrase() => Local("phrase", "Print the 24 words that restore the wallet", (parsed, wallet)
        => PhraseOutput.Print(context, parsed, !wallet.Record.IsOfAccount ? wallet.ReadKey().Seed.ToArray()
            : throw new CliException(ExitCode.Conflict, "OfAccount",
                "this wallet is from an account's words, which it does not store because they also open the data",
                "keep those words, or send the money to a new wallet"), SetupVerbs.Advice));

    Command List() => Verb.Plain("ls", "List the wallets", (parsed, _) =>
    {
        context.Printer(parsed).List([.. _choice.All(parsed).Select(WalletView.Of)], WalletJson.Default.WalletView,
            new("NAME", static one => one.Name), new("ADDRESS", static one => one.ChainAddress));
        return Task.FromResult(ExitCode.Ok);
    });

    Command Balance() => Online("balance", "Show the wallet's proved balance",
        (parsed, session) => PrintBalance(context.Printer(parsed), session));

    public static void PrintBalance(Printer print, WalletSession session)
    {
        var (wallet, coins, book) = (session.Wallet, session.Link.Coins, session.Link.Book);
        var escrow = coins.Escrow;
        var view = new WalletBalanceView(wallet.Name, wallet.Record.ChainAddress, wallet.Address)
        {
            Units = coins.SpendableUnits,
            Coins = coins.Coins.Count,
            ClaimableUnits = escrow.Available,
            LockedUnits = escrow.Bond + escrow.Balance - escrow.Available,
            OpenPayments = book.Open.Count(),
            Frame = coins.Head.Frame,
            Warning = coins.Warning,
        };
        print.One(view, WalletJson.Default.WalletBalanceView, [.. Lines(view)]);
    }

    Command History() => Online("history", "List what the wallet has received and sent", (parsed, session)
        => HistoryVerb.Print(context, parsed,
            HistoryList.Of(session.Link.Book.History, session.Wallet.Chain, session.Link.Coins.Warning)));

    static IEnumerable<(string, string)> Lines(WalletBalanceView view)
    {
        yield return ("address", view.ChainAddress);
        yield return ("balance", $"{Units.Quil(view.Units)}  ({Units.Count(view.Coins, "coin")}"
            + (view.ClaimableUnits > 0 ? $", and {Units.Quil(view.ClaimableUnits)} in the escrow)" : ")"));
        if (view.LockedUnits > 0)
            yield return ("locked", $"{Units.Quil(view.LockedUnits)} more, as a holder's bond or for deals");
        if (view.OpenPayments > 0)
            yield return ("not final", $"{Units.Count(view.OpenPayments, "payment")}, not yet deducted");
        yield return ("frame", $"{view.Frame}, final");
        if (view.Warning is { } warning)
            yield return ("warning", warning);
    }

    Command Local(string name, string description, Action<ParseResult, WalletFolder> run)
        => Verb.Plain(name, description, (parsed, _) =>
        {
            MarketVisit.RequireSodium();
            run(parsed, _choice.Existing(parsed));
            return Task.FromResult(ExitCode.Ok);
        }, _choice.Option);

    Command Online(string name, string description, Action<ParseResult, WalletSession> show)
        => Verb.Plain(name, description, (parsed, cancel) =>
        {
            var wallet = _choice.Existing(parsed);
            return WalletSession.RunAsync(context, parsed, wallet, async session =>
            {
                await new InterruptedSends(session).ReportAsync(cancel);
                show(parsed, session);
            }, cancel);
        }, _choice.Option);
}

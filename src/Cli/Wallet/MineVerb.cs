using QuilActors.Cli.Holder;
using QuilActors.Cli.Token;
using QuilActors.Host.Settings;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Wallet;

/// <summary><c>quil wallet mine</c>. It succeeds only on proof that the wallet has the amount.</summary>
sealed class MineVerb(CliContext context, WalletChoice choice)
{
    readonly Option<string?> _until = new("--until")
    { Description = "stop when the balance is this much; default: go on until Ctrl-C", HelpName = "quil" };
    readonly Option<int> _cores = NumberOption.Of(
        "--cores", "the cores that make tickets, at a low priority", 1, HolderSettings.CoresMax, 1);

    public Command Build() => Verb.Plain("mine", "Earn coins by proof of work, on a market with a fair launch",
        RunAsync, _until, _cores, choice.Option);

    /// <summary>What the miner does, and how long it will take.</summary>
    static string Describe(HolderTicketsView view)
    {
        var pending = view.Won - view.Paid - view.Expired;
        return (view.State == TicketStates.Waiting ? TicketViews.Describe(view)
                : view.State != TicketStates.Making ? "waiting until the winners' pay is final"
                : TicketReport.Rate(view) ?? "measuring the speed")
            + $"; {view.Paid} paid, {pending} not final"
            + (view.SecondsToBond is { } rest ? $"; the rest in about {TicketReport.Duration(rest)}"
                : view is { TriesPerSecond: > 0, TriesPerWinner: { } odds }
                    ? $"; a winner about every {TicketReport.Duration(odds / view.TriesPerSecond)}" : "");
    }

    async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var until = parsed.GetValue(_until) is { } text ? TokenCommand.Amount(text) : (UInt128?)null;
        var wallet = choice.Existing(parsed);
        MarketVisit.RequireSodium();
        if (!wallet.ReadMarket().Genesis.Profile.IsFairLaunch)
        {
            throw new CliException(ExitCode.Conflict, "NoFairLaunch",
                "this market was founded without a fair launch, so it pays no tickets",
                "give the output of `quil wallet address` to somebody who has coins");
        }
        var key = wallet.ReadKey();
        return await WalletSession.RunAsync(context, parsed, wallet, async session =>
        {
            await new InterruptedSends(session).ReportAsync(cancel);
            try
            {
                await MineAsync(session, key, until, parsed.GetValue(_cores), cancel);
            }
            catch (OperationCanceledException)
            {
                session.Say("stopped; the wallet keeps what it has mined, and the same command goes on from there");
                throw;
            }
            WalletCommand.PrintBalance(context.Printer(parsed), session);
        }, cancel);
    }

    static async Task MineAsync(
        WalletSession session, WalletKey key, UInt128? until, int cores, CancellationToken cancel)
    {
        var (link, goal) = (session.Link, until is { } all ? $" of {Units.Quil(all)}" : "");
        var (mining, slot) = (link.Mine(key, until, cores), TimeSpan.FromMilliseconds(link.Profile.SlotMilliseconds));
        (object? Said, string? Problem, bool IsCutOff) last = default;
        while (until is null || link.Coins.SpendableUnits < until)
        {
            if (!key.SignsFor(link.Coins.Escrow))
            {
                throw new CliException(ExitCode.Denied, "OtherKey", "another key signs for this account on the market",
                    "mine into a wallet of its own, from `quil wallet new --name NEW --market FILE`");
            }
            mining.Observe(link.Coins);
            // Only a new checkpoint changes the final state.
            await Task.Delay(slot * link.Profile.CheckpointFrames / 4, cancel);
            var (view, units) = (await mining.ViewAsync(cancel), link.Coins.SpendableUnits);
            var said = (units, view.State, view.Won, view.TriesPerSecond > 0);
            if (!said.Equals(last.Said))
                session.Say($"{Units.Quil(units)}{goal}: {Describe(view)}");
            if (view.Problem is { } problem && last.Problem is null)
                session.Warn($"warning: {problem}");
            var failure = await link.AdvanceAsync().WaitAsync(cancel);
            if (failure is not null && !last.IsCutOff)
                session.Warn($"warning: {failure}; mining goes on when the market answers again");
            last = (said, view.Problem, failure is not null);
        }
    }
}

using QuilActors.Cli.Token;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Market;

/// <summary>The verbs of <c>quil market</c> for open consensus.</summary>
static class ConsensusVerbs
{
    /// <summary>The default for the least bond is the target divided by this.</summary>
    const uint BondDivisor = 1_000;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Command Seats(CliContext context) => Verb.Ask(
        context, "seats", "Show who has the seats of the market's consensus, with their power and missed votes",
        async (_, admin, print, cancel) => Print(print, await admin.CallAsync(MarketRoutes.GetSeats, cancel)));

    public static Command Open(CliContext context)
    {
        var target = new Option<string>("--target")
        { Description = "the validators' power at which the members keep no seat", HelpName = "QUIL", Required = true };
        var bond = new Option<string?>("--min-bond")
        { Description = "the least bond of a validator; default: a thousandth of the target", HelpName = "QUIL" };
        var yes = new Option<bool>("--yes") { Description = "with a fair launch, vote without being asked" };
        const string what = "Vote to hand this market's ledger over to bonded validators; it cannot be undone";
        return Verb.Ask(context, "open-consensus", what, async (parsed, admin, print, cancel) =>
        {
            var power = TokenCommand.Amount(parsed.GetValue(target)!);
            var least = parsed.GetValue(bond) is { } text ? TokenCommand.Amount(text)
                : UInt128.Max(1, power / BondDivisor);
            if (await admin.TryReadMarketAsync(cancel) is { IsOwn: true, Launch: { } launch })
            {
                context.Complain(LaunchText.ConsensusWarning(launch));
                if (!parsed.GetValue(yes) && context.IsInteractive
                    && !await context.AgreesAsync("Vote to open consensus?", cancel))
                    throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
            }
            context.Say(parsed, "voting, and waiting until the vote is final ...");
            var view = await VoteAsync(admin, new OpenConsensusRequest(power, least), cancel);
            Print(print, view);
            context.Say(parsed, view.State == SeatsView.Closed
                ? "the notice begins once more than two thirds of the Active members have voted for the same terms"
                : $"consensus opens at frame {view.OpensAt}; from then on, publish `quil market file` regularly, "
                    + "because it expires");
        }, target, bond, yes);
    }

    public static Command Upgrade(CliContext context)
    {
        var withdraw = new Option<bool>("--withdraw") { Description = "take the vote back" };
        const string what = "Vote to raise an open ledger's level; older versions cannot validate afterwards";
        return Verb.Ask(context, "upgrade", what, async (parsed, admin, print, cancel) =>
        {
            var withdraws = parsed.GetValue(withdraw);
            var route = withdraws ? MarketRoutes.WithdrawLevelVote : MarketRoutes.VoteForLevel;
            var view = await admin.CallAsync(route, cancel);
            Print(print, view);
            context.Say(parsed, withdraws ? $"the vote stops counting within {LevelBallot.LifetimeFrames} frames"
                : view.Upgrade?.Level >= view.Upgrade?.Highest ? "the ledger has this version's highest level already"
                : "the vote is stored, and counts whenever this node has a seat; the notice begins once more than two "
                    + "thirds of the seats vote, which `quil market seats` shows");
            if (!withdraws && view.Upgrade is { } vote && vote.Level + 1 < vote.Highest)
            {
                context.Say(parsed, $"the level rises one at a time, up to {vote.Highest}; "
                    + "at a founder, repeat this command after each rise");
            }
        }, withdraw);
    }

    /// <summary>Returns once this member's vote is final.</summary>
    public static async Task<SeatsView> VoteAsync(
        AdminClient admin, OpenConsensusRequest terms, CancellationToken cancel)
    {
        while (true)
        {
            var view = await admin.CallAsync(MarketRoutes.OpenConsensus, terms, cancel);
            if (view.State != SeatsView.Closed || view.Votes.Any(
                vote => vote.IsOwn && terms == new OpenConsensusRequest(vote.TargetUnits, vote.BondMinUnits)))
                return view;
            await Task.Delay(PollInterval, cancel);
        }
    }

    static void Print(Printer print, SeatsView view)
    {
        print.One(view, MarketJson.Default.SeatsView, [.. Lines(view)]);
        if (!print.IsTable || view.Validators is [])
            return;
        print.Table(view.Validators,
            new("VALIDATOR", one => one.Owner.ToShortString()),
            new("SEATS", one => $"{one.Seats}", Right: true),
            new("DRAWN", one => $"{one.Draws}", Right: true),
            new("POWER", one => Units.Quil(one.PowerUnits), Right: true),
            new("VOTES", one => $"{one.Votes.Count}", Right: true),
            new("MISSED", one => $"{one.MissedVotes}", Right: true),
            new("FRAMES", one => $"{one.Frames.Count}", Right: true),
            new("KEY", one => one.Key.ToShortString()),
            new("UPGRADE", one => view.Upgrade?.Supporters.Contains(one.Owner) == true ? "yes" : "", WideOnly: true),
            new("ADDRESSES", one => string.Join(' ', one.Addresses), WideOnly: true));
    }

    static string Describe(SeatLevelView vote)
    {
        if (vote.Seats == 0)
            return $"{vote.Level}" + (vote.Level < vote.Highest ? "; `quil market upgrade` votes for the next" : "");
        return $"{vote.Level}; level {vote.Level + 1} has {Units.Count(vote.Seats, "seat")} and needs "
            + $"{vote.SeatsNeeded}" + (vote.RisesAt > 0 ? $"; validators must upgrade by frame {vote.RisesAt}" : "");
    }

    static IEnumerable<(string, string)> Lines(SeatsView view)
    {
        var notice = TimeSpan.FromMilliseconds(view.SlotMilliseconds) * Math.Max(0, (double)view.OpensAt - view.Frame);
        yield return ("consensus", "(experimental) " + view.State switch
        {
            SeatsView.Closed => "closed: only the members vote",
            SeatsView.Scheduled => $"opens at frame {view.OpensAt}, in {Units.Duration(notice)}",
            _ => $"open; the founders have {view.FounderSeats} of {view.Seats.Count} seats",
        });
        foreach (var vote in view.Votes)
            yield return ("vote", $"{vote.Member.ToShortString()} for {Terms(vote.TargetUnits, vote.BondMinUnits)}");
        if (view.State != SeatsView.Closed)
            yield return ("terms", Terms(view.TargetUnits, view.BondMinUnits));
        if (view is { State: SeatsView.Open, PowerUnits: { } power })
            yield return ("power", Units.Quil(power));
        if (view.Upgrade is { } upgrade)
            yield return ("level", Describe(upgrade));
        yield return ("frame", $"{view.Frame}, final");

        static string Terms(UInt128 target, UInt128 bond)
            => $"a target of {Units.Quil(target)}, and bonds from {Units.Quil(bond)}";
    }
}

using QuilActors.Cli.Journal;

namespace QuilActors.Cli.Earn;

/// <summary><c>quil earn</c>: what a node earned, and why.</summary>
static class EarnCommand
{
    public static Command Build(CliContext context)
    {
        var watch = new Option<bool>("--watch", "-w")
        { Description = "repeat every second; at a holder, for each new final frame" };
        return Verb.Group("earn", "Earnings: score x unit reward",
            HolderEarnings.AddTo(Now(context, watch), context, HolderEarnings.Now, watch), History(context),
            HolderEarnings.AddTo(ExplainCommand.Build(context), context, HolderEarnings.Explain));
    }

    static Command Now(CliContext context, Option<bool> watch) => Verb.Ask(context, "now",
        "Earned so far, with the newest frame's formula; at a holder, by kind of work",
        (parsed, admin, print, cancel) => Verb.Repeat(parsed.GetValue(watch), async () =>
        {
            var e = await admin.CallAsync(EarningRoutes.Get, cancel);
            if (print.IsTable && e.Pending)
            {
                print.One(e, AdminJson.Default.EarningsView,
                    ("earned", "not known yet, the journal is being read"));
                return;
            }
            if (print.IsTable && e.Phase is NodePhase.Starting or NodePhase.Recovering or NodePhase.Syncing)
            {
                print.One(e, AdminJson.Default.EarningsView, ("earned", $"not synced yet ({e.Phase})"));
                return;
            }
            print.One(e, AdminJson.Default.EarningsView,
            [
                ("of", "this member, on its network's own chain; for a holder, add its --node"),
                ("total", Units.Quil(e.TotalUnits)),
                ("accrued", $"{Units.Quil(e.AccruedUnits)}  (not final)"),
                ("confirmed", Units.Quil(e.ConfirmedUnits)),
                ("reverted", $"{Units.Quil(e.RevertedUnits)}  (in frames that left the chain)"),
                ("frame", e.Frame.ToString(CultureInfo.InvariantCulture)),
                ("earned by it", print.IsFitted ? Units.Quil(e.NowUnits) : $"{e.NowUnits} units"),
                ("score", $"{Units.Score(e.Score)} of {Units.Score(e.ScoreTotal)}"),
                .. e.Terms.Select(t => ($"  {t.Name}", $"{Units.Score(t.Score)}  {t.Detail}")),
                ("emission", print.IsFitted ? Units.Quil(e.EmissionUnits) : $"{e.EmissionUnits} units"),
                ("formula", e.Formula),
                ("proofs", $"{e.ProofsAccepted} accepted, {e.ProofsMissed} missed"),
            ]);
        }, cancel), watch);

    static Column<EarningEntryView> Amount(string title, Func<EarningEntryView, UInt128> units)
        => new(title, e => $"{units(e)}", Right: true) { OnTerminal = e => Units.Quil(units(e)).Split(' ')[0] };

    static Command History(CliContext context)
    {
        var since = DurationOption.Create(
            "--since", "how far back [default: 1h; at a holder: all]", TimeSpan.Zero, TimeSpan.FromDays(Since.Most));
        var verb = JournalCommand.On(context, "history", "Earnings frame by frame; at a holder, each payout",
            async (parsed, journal, print, cancel) =>
        {
            print.List(
                await journal.HistoryAsync(Since.Format(parsed.GetValue(since) ?? TimeSpan.FromHours(1)), cancel),
                AdminJson.Default.EarningEntryView,
                new("FRAME", e => e.Frame.ToString(CultureInfo.InvariantCulture), Right: true),
                new("STATE", e => e.State),
                Amount(print.IsFitted ? "QUIL" : "UNITS", e => e.Units),
                new("SCORE", e => $"{Units.Score(e.Score)} of {Units.Score(e.ScoreTotal)}", Right: true),
                Amount("EMISSION", e => e.EmissionUnits),
                new("PROOFS", e => e.ProofsAccepted.ToString(CultureInfo.InvariantCulture), Right: true),
                new("TIME", e => e.Timestamp),
                new("REASON", e => e.Reason ?? ""));
            return ExitCode.Ok;
        }, since);
        return HolderPayouts.AddTo(verb, context, since);
    }
}

using System.CommandLine.Invocation;

namespace QuilActors.Cli.Earn;

/// <summary><c>quil earn history</c> at a standalone holder: its payouts with their reasons.</summary>
static class HolderPayouts
{
    /// <summary>Makes the member's verb list a holder's payouts if the chosen node is a holder.</summary>
    public static Command AddTo(Command verb, CliContext context, Option<TimeSpan?> since)
    {
        var atMember = (AsynchronousCommandLineAction)verb.Action!;
        verb.SetAction(async (parsed, cancel) =>
        {
            // The verb's other option selects a journal.
            if (verb.Options.Any(option => option != since && parsed.GetResult(option) is { Implicit: false })
                || await HolderEarnings.FindAsync(context, parsed, cancel) is null)
                return await atMember.InvokeAsync(parsed, cancel);
            using var admin = context.Admin(parsed);
            var span = parsed.GetValue(since) is { } given ? Since.Format(given) : null;
            var view = await admin.CallAsync(HolderRoutes.ListPayouts.With(HolderRoutes.Since, span), cancel);
            Print(context.Printer(parsed), view.Items);
            if (view.Items is [])
                context.Say(parsed, "no payouts; `quil holder status` says what the holder waits for");
            else if (view.Dropped > 0 && span is null)
                context.Say(parsed, $"{view.Dropped} older payouts are no longer kept; `quil earn now` has the totals");
            return ExitCode.Ok;
        });
        return verb;
    }

    static void Print(Printer print, IReadOnlyList<PayoutView> payouts) => print.List(
        payouts, HolderProcessJson.Default.PayoutView,
        new("FRAME", one => $"{one.Frame}", Right: true),
        new("TIME", one => print.Time(one.Time)),
        new("AMOUNT", one => Units.Quil(one.Units), Right: true),
        new("UNITS", one => $"{one.Units}", Right: true, WideOnly: true),
        new("REASON", one => one.IsEarlier ? $"{one.Reason}, in all until then" : one.Reason),
        new("ACCOUNT", one => one.Account?.ToShortString() ?? "-"));
}

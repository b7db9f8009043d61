using System.CommandLine.Invocation;

namespace QuilActors.Cli.Earn;

/// <summary><c>quil earn</c> at a standalone holder. It has no frames, only its verified escrow and deals.</summary>
static class HolderEarnings
{
    /// <summary>Makes a member's verb print a holder's earnings if the chosen node is a holder.</summary>
    public static Command AddTo(Command verb, CliContext context, Action<Printer, HolderMarketView> show)
    {
        var atMember = (AsynchronousCommandLineAction)verb.Action!;
        verb.SetAction(async (parsed, cancel) =>
        {
            // The verbs' own options select a journal or its frames.
            if (verb.Options.Any(option => parsed.GetResult(option) is { Implicit: false })
                || await FindAsync(context, parsed, cancel) is not { } holder)
                return await atMember.InvokeAsync(parsed, cancel);
            show(context.Printer(parsed), holder.Market is { Frame: > 0 } market ? market : throw new CliException(
                ExitCode.Unavailable, "NoChain", "this holder has not read its chain yet", "see `quil holder status`"));
            return ExitCode.Ok;
        });
        return verb;
    }

    public static void Now(Printer print, HolderMarketView view) => print.One(
        view, HolderProcessJson.Default.HolderMarketView,
        [
            ("total", Units.Quil(view.EarnedUnits)),
            ("rent", Units.Quil(view.RentUnits)),
            ("reads", Units.Quil(view.ReadUnits)),
            ("jobs", Units.Quil(view.WorkUnits)),
            ("emission", Units.Quil(view.EmissionUnits)),
            .. ValidatorPay(view).Select(static part => ($"  for {part.Name}", Units.Quil(part.Pay.Units))),
            ("tickets", Units.Quil(view.TicketUnits)),
            ("to claim", Units.Quil(view.AvailableUnits)),
            ("to redeem", Units.Quil(view.UnredeemedUnits)),
            ("paid for", Units.Bytes(view.Deals.Sum(static deal => (double)deal.PaidBytes))),
            ("frame", $"{view.Frame}  (final)"),
        ]);

    public static void Explain(Printer print, HolderMarketView view)
    {
        print.One(view, HolderProcessJson.Default.HolderMarketView,
        [
            Line("  funded", view.FundedUnits),
            Line("+ rent", view.RentUnits),
            Line("+ reads", view.ReadUnits),
            Line("+ jobs", view.WorkUnits),
            Line("+ emission", view.EmissionUnits),
            Line("+ tickets", view.TicketUnits),
            Line("- fees", view.FeeUnits),
            Line("- claimed", view.ClaimedUnits),
            Line("- bond", view.BondUnits),
            Line("= to claim", view.AvailableUnits),
            Line("  to redeem", view.UnredeemedUnits),
            ("rent", $"byte-frames x price / (2^40 bytes x {view.TermFrames} frames)"),
            ("reads", "bytes x read price / 2^40 bytes, in vouchers that are redeemed once a period"),
            ("jobs", "fuel x fuel price / 10^12, with the tasks' bytes and any advance, in the same vouchers"),
            ("emission", "the score of all deals x unit reward, divided among them by bytes"),
            .. ValidatorLines(view),
        ]);
        PrintVouchers(print, [.. view.Deals.Where(static deal => deal.Vouchers is not null)]);
        var periods = view.Deals.Where(static deal => deal.LastPeriod is not null)
            .Select(static deal => (Deal: deal, Last: deal.LastPeriod!)).ToList();
        if (!print.IsTable || periods.Count == 0)
            return;
        print.Table(periods,
            new("ACCOUNT", row => row.Deal.Account.ToShortString()),
            new("PERIOD END", row => $"{row.Last.Frame}", Right: true),
            new("BYTE-FRAMES", row => $"{row.Last.ByteFrames}", Right: true),
            new("PRICE", row => $"{row.Deal.PriceUnits}", Right: true),
            new("RENT", row => $"{row.Last.RentUnits}", Right: true),
            new("EMISSION", row => $"{row.Last.EmissionUnits}", Right: true),
            new("ARREARS", row => $"{row.Deal.ArrearsUnits}", Right: true),
            new("PROOF", row => row.Last.IsProved ? "final" : row.Last.HasFailed ? "failed" : "pending"));

        static (string, string) Line(string name, UInt128 units)
            => (name, $"{units,16} units  {Units.Quil(units)}");
    }

    static void PrintVouchers(Printer print, List<HolderDealView> deals)
    {
        if (!print.IsTable || deals.Count == 0)
            return;
        print.Table(deals,
            new("ACCOUNT", deal => deal.Account.ToShortString()),
            new("READ PRICE", deal => $"{deal.Vouchers!.ReadPriceUnits}", Right: true),
            new("READS", deal => $"{deal.Vouchers!.ReadUnits}", Right: true),
            new("JOBS", deal => $"{deal.Vouchers!.WorkUnits}", Right: true),
            new("REDEEMED", deal => $"{deal.Vouchers!.RedeemedUnits}", Right: true),
            new("ALLOWANCE", deal => $"{deal.Vouchers!.AllowanceUnits}", Right: true),
            new("SLOWED READS", deal => $"{deal.Vouchers!.SlowedReads}", Right: true));
    }

    static (string Name, ValidatorPayView Pay)[] ValidatorPay(HolderMarketView view)
        => view.Validator?.Record is { } record ? [("votes", record.Votes), ("frames", record.Frames)] : [];

    static IEnumerable<(string, string)> ValidatorLines(HolderMarketView view)
    {
        foreach (var (name, (count, score, units)) in ValidatorPay(view))
        {
            var reward = score > 0 ? (double)units / score : 0;
            yield return ($"  + {name}", FormattableString.Invariant(
                $"{count} with score {score:0.######} x mean unit reward {reward:0} = {units} units"));
        }
        if (view.Validator?.Record is { MissedVotes: > 0 and var missed })
            yield return ("missed", $"{Units.Count((long)missed, "vote")}, whose pay was burned");
        if (view.Validator?.Record is { SlashedUnits: var burned } && burned > 0)
            yield return ("penalty", $"{burned} units; the burned part counts as fees, and the reporter's as claimed");
    }

    /// <returns>Null unless the chosen node is a running holder.</returns>
    public static async Task<HolderProcessView?> FindAsync(
        CliContext context, ParseResult parsed, CancellationToken cancel)
    {
        try
        {
            using var admin = context.Admin(parsed);
            return await admin.CallAsync(HolderRoutes.GetStatus, cancel);
        }
        catch (CliException e) when (e.ExitCode != ExitCode.Timeout)
        {
            return null;
        }
    }
}

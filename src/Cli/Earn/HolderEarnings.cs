using System.CommandLine.Invocation;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Earn;

/// <summary><c>quil earn</c> at a standalone holder. It has no frames, only its verified escrow and deals.</summary>
static class HolderEarnings
{
    /// <summary>Makes a member's verb print a holder's earnings if the chosen node is a holder.</summary>
    public static Command AddTo(
        Command verb, CliContext context, Action<Printer, HolderMarketView> show, Option<bool>? watch = null)
    {
        var atMember = (AsynchronousCommandLineAction)verb.Action!;
        verb.SetAction(async (parsed, cancel) =>
        {
            // The verbs' other options select a journal or its frames.
            if (verb.Options.Any(option => option != watch && parsed.GetResult(option) is { Implicit: false })
                || await FindAsync(context, parsed, cancel) is not { } holder)
                return await atMember.InvokeAsync(parsed, cancel);
            if (watch is not null && parsed.GetValue(watch))
                await WatchAsync(context, parsed, show, cancel);
            else
                show(context.Printer(parsed), MarketOf(holder));
            return ExitCode.Ok;
        });
        return verb;
    }

    public static void Now(Printer print, HolderMarketView view)
    {
        if (print.IsTable)
        {
            var daily = view.Earnings.Aggregate(UInt128.Zero, static (sum, row) => sum + row.DailyUnits);
            print.Table([.. view.Earnings, new EarningRowView("total", "", null, view.EarnedUnits, daily)],
                new("WORK", row => row.Kind),
                new("QUANTITY", QuantityOf, Right: true),
                new("x QUIL EACH", row => Rounded(row.UnitReward / Emission.UnitsPerQuil), Right: true),
                new("= QUIL", row => Amounts.Number(row.Units), Right: true),
                new("A DAY", row => Rounded((double)row.DailyUnits / Emission.UnitsPerQuil), Right: true),
                new("UNITS", row => $"{row.Units}", Right: true, WideOnly: true));
        }
        print.One(view, HolderProcessJson.Default.HolderMarketView,
        [
            ("to claim", Units.Quil(view.AvailableUnits)),
            ("to redeem", Units.Quil(view.UnredeemedUnits)),
            ("paid for", Units.Bytes(view.Deals.Sum(static deal => (double)deal.PaidBytes))),
            ("frame", $"{view.Frame}  (final)"),
            .. view.Problem is { } problem ? [("problem", problem)] : ((string, string)[])[],
        ]);

        static string QuantityOf(EarningRowView row)
            => row.Quantity is null ? "" : $"{(row.IsEstimate ? "~" : "")}{Rounded(row.Quantity)} {row.Unit}";
    }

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

    static HolderMarketView MarketOf(HolderProcessView holder) => holder.Market is { Frame: > 0 } market ? market
        : throw new CliException(
            ExitCode.Unavailable, "NoChain", "this holder has not read its chain yet", "see `quil holder status`");

    /// <summary>Prints each new final frame until Ctrl-C, and waits while the holder restarts.</summary>
    static Task WatchAsync(
        CliContext context, ParseResult parsed, Action<Printer, HolderMarketView> show, CancellationToken cancel)
    {
        (ulong Frame, string? Problem)? shown = null;
        return Verb.Repeat(watch: true, async () =>
        {
            var market = (await FindAsync(context, parsed, cancel))?.Market;
            var state = (Frame: market?.Frame ?? 0, market?.Problem);
            if (state != shown && state.Frame > 0)
                show(context.Printer(parsed), market!);
            else if (state != shown)
                context.Say(parsed, "waiting until the holder runs and has read its chain ...");
            shown = state;
        }, cancel);
    }

    /// <summary>Four significant digits, or a whole number.</summary>
    static string Rounded(double? value) => value is not { } number ? ""
        : (number >= 1_000 ? Math.Round(number) : double.Parse(
            number.ToString("G4", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture))
            .ToString("0.####################", CultureInfo.InvariantCulture);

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

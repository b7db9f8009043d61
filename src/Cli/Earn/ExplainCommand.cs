using System.Text;
using QuilActors.Cli.Journal;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Earn;

/// <summary><c>quil earn explain</c>: audits every unit that frames paid, from a running node or a stored
/// journal.</summary>
static class ExplainCommand
{
    static readonly string[] _states = ["accrued", "confirmed", "claimed", "reverted"];

    public static Command Build(CliContext context)
    {
        var frames = new Option<string>("--frames")
        {
            Description = "one frame or a range (default: as many frames as an epoch has)",
            HelpName = "7..9",
        };
        var epoch = new Option<ulong?>("--epoch") { Description = "the frames of one mesh epoch", HelpName = "number" };
        var profile = new Option<string>("--profile")
        {
            Description = $"what {string.Join(", ", RewardProfile.Others.Select(one => one.Name))} would have paid",
            HelpName = "v2.0.1,v2.1",
        };
        return JournalCommand.On(context, "explain", "Who was paid for what, unit by unit",
            async (parsed, journal, print, cancel) =>
            {
                var (from, to) = RangeOf(parsed.GetValue(frames), parsed.GetValue(epoch));
                var profiles = ProfilesOf(parsed.GetValue(profile));
                var sums = new EarnSums();
                if (print.IsFitted)
                    await PrintTablesAsync(context, print, Counted());
                else
                    await print.Stream(Counted(), AdminJson.Default.FrameAccountView, HeadOf, SharesOf);
                if (sums.Frames == 0)
                    throw new CliException(ExitCode.NotFound, "NoFrames", "there are no such frames in the journal",
                        "see `quil frame head`, and quil.journal.keep for how many are kept");
                if (print.IsTable)
                    PrintSums(context, print, sums, profiles);
                if (sums.Wrong is { } wrong)
                    throw new CliException(ExitCode.Integrity, "Unequal",
                        $"frame {wrong.Frame} paid {wrong.EmissionUnits} units, and the rules say {wrong.RuleUnits}",
                        "see `quil journal verify`");
                return ExitCode.Ok;

                async IAsyncEnumerable<FrameAccountView> Counted()
                {
                    await foreach (var frame in journal.ExplainAsync(
                        new AccountQuery(from, to, parsed.GetValue(epoch), profiles), cancel))
                    {
                        sums.Add(frame);
                        yield return frame;
                    }
                }
            }, frames, epoch, profile);
    }

    static (ulong? From, ulong? To) RangeOf(string? frames, ulong? epoch)
    {
        if (frames is null)
            return (null, null);
        var ends = frames.Split("..");
        return epoch is null && ends.Length <= 2 && Number(ends[0], out var from) && Number(ends[^1], out var to)
            && from <= to
            ? (from, to)
            : throw new CliException(ExitCode.Usage, "BadRange", $"'{frames}' is not a valid range of frames here",
                "use either --frames FIRST..LAST, such as 7..9, or --epoch");

        static bool Number(string text, out ulong number)
            => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }

    static RewardProfile[] ProfilesOf(string? names)
        => [.. (names ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(name => name != RewardProfile.Own).Distinct()
            .Select(name => RewardProfile.Find(name) ?? throw new CliException(
                ExitCode.Usage, "NoProfile", $"there is no reward profile {name}", "there are "
                    + $"{string.Join(", ", RewardProfile.Others.Select(one => one.Name))} and {RewardProfile.Own}"))];

    static string HeadOf(FrameAccountView frame)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"frame {frame.Frame}  {frame.State}  {frame.EmissionUnits} units");
        text.Append(CultureInfo.InvariantCulture, $" of a basis of {frame.BasisUnits} per 10 s");
        text.Append(CultureInfo.InvariantCulture, $" at {Units.Bytes(frame.WorldStateBytes)}");
        if (frame is { SlotMilliseconds: { } slot, Rings: { } rings })
            text.Append(CultureInfo.InvariantCulture, $", slot {slot} ms, {Units.Count(rings, "ring")}");
        return text.Append(frame.Reason is null ? "" : $"; {frame.Reason}").ToString();
    }

    static string SharesOf(FrameAccountView frame)
    {
        var lines = new List<string>();
        foreach (var share in frame.Shares)
            lines.Add(Plain.Line(string.Create(CultureInfo.InvariantCulture,
                $"  {NameOf(share.Name, share.Prover),-8} storage {Score(share.Storage)}  index {Score(share.Index)}  ")
                + $"network {Score(share.Network)}  leader {Score(share.Leader)}  "
                + (share.Votes > 0 ? $"votes {Score(share.Votes)}  " : "") + $"= {Score(share.Score)}  "
                + $"{share.FloorUnits} + {share.RemainderUnits} units  {share.State}"));
        return string.Join('\n', lines.Concat(FaultsOf(frame)));

        static string Score(UInt128 score) => Units.Score(score).PadLeft(7);
    }

    static IEnumerable<string> FaultsOf(FrameAccountView frame) => frame.Faults.Select(fault => Plain.Line(
        $"  {NameOf(fault.Name, fault.Prover),-8} {(fault.IsRejected ? "rejected" : "missed")}: {fault.Reason}, "
        + $"shard {fault.ShardId.ToShortString()}"));

    static async Task PrintTablesAsync(CliContext context, Printer print, IAsyncEnumerable<FrameAccountView> frames)
    {
        await foreach (var frame in frames)
        {
            context.Print("");
            context.PrintWrapped(HeadOf(frame));
            print.Table(frame.Shares,
                new("PROVER", share => NameOf(share.Name, share.Prover)),
                new("STORAGE", share => Units.Score(share.Storage), Right: true),
                new("INDEX", share => Units.Score(share.Index), Right: true),
                // A frame pays either for gossip or, once consensus is open, for votes.
                frame.Shares.Any(static share => share.Votes > 0)
                    ? new Column<ShareView>("VOTES", share => Units.Score(share.Votes), Right: true)
                    : new Column<ShareView>("NETWORK", share => Units.Score(share.Network), Right: true),
                new("LEADER", share => Units.Score(share.Leader), Right: true),
                new("SCORE", share => Units.Score(share.Score), Right: true),
                new("UNITS", share => $"{share.FloorUnits} + {share.RemainderUnits}", Right: true),
                new("STATE", share => share.State));
            foreach (var fault in FaultsOf(frame))
                context.PrintWrapped(fault);
        }
    }

    static string NameOf(string name, Bytes32 address) => name.Length > 0 ? name : address.ToShortString();

    static void PrintSums(CliContext context, Printer print, EarnSums sums, RewardProfile[] profiles)
    {
        context.Print("");
        var all = new ProverSum("all");
        foreach (var prover in sums.Provers)
        {
            foreach (var (state, units) in prover.ByState)
                all.ByState[state] = all.ByState.GetValueOrDefault(state) + units;
            foreach (var (profile, units) in prover.ByProfile)
                all.ByProfile[profile] = all.ByProfile.GetValueOrDefault(profile) + units;
        }
        print.Table([.. sums.Provers, all],
        [
            new("PROVER", prover => prover.Name),
            .. _states.Select(state => new Column<ProverSum>(
                state.ToUpperInvariant(), prover => $"{prover.ByState.GetValueOrDefault(state)}", Right: true)),
            new("UNITS", prover => $"{prover.All}", Right: true),
            .. profiles.Select(profile => new Column<ProverSum>(
                profile.Name.ToUpperInvariant(), prover => $"{prover.ByProfile.GetValueOrDefault(profile.Name)}",
                Right: true)),
        ]);
        foreach (var profile in profiles)
            context.PrintWrapped($"{profile.Name}: {profile.Note}");
        if (sums.Provers.Any(static prover => prover.Name == LaunchShares.TicketsName))
            context.PrintWrapped("tickets: the rest of the emission; `quil market status` shows how much was burned");
        var verdict = sums.Emitted == sums.Paid ? "the same" : "NOT the same";
        context.PrintWrapped(
            $"{Units.Count(sums.Frames, "frame")} emitted {sums.Emitted} units by the rules, and the journal "
            + $"paid {sums.Paid} to {Units.Count(sums.Provers.Count, "prover")}: {verdict}");
    }
}

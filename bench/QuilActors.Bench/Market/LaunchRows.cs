using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Tests.Economics;
using static QuilActors.Bench.Market.EconomicsRows;

namespace QuilActors.Bench.Market;

/// <summary>The figures of the launches in docs/concepts/economics.md. They are seeded, and do not depend on the
/// machine.</summary>
static class LaunchRows
{
    /// <summary>About 23 days of a mainnet.</summary>
    const int Frames = 200_000;

    public static IEnumerable<BenchResult> Run(Action<string> note)
    {
        note("miners of a fair launch");
        return [.. Keys(), .. Strategies(), .. Growth(), .. FirstYear()];
    }

    static IEnumerable<BenchResult> Keys()
    {
        var outcome = TicketTrial.Run(Frames, new(20), new(20, Keys: 1_000), new(160, Keys: 160));
        yield return Percent("tenth-one-key", outcome.ShareOf(0));
        yield return Percent("tenth-1000-keys", outcome.ShareOf(1));
        yield return Percent("keys-difference", Math.Abs((outcome.Incomes[1] / outcome.Incomes[0]) - 1)).AtMost(5);
        yield return Percent("per-key-one-key", outcome.PerKey[0] / outcome.Collected);
        yield return Percent("per-key-1000-keys", outcome.PerKey[1] / outcome.Collected);
    }

    static IEnumerable<BenchResult> Strategies()
    {
        var tenth = new Miner(20);
        (string, Miner)[] strategies =
        [
            ("grinding", tenth with { Grinds = true }), ("hoarding", tenth with { Hoards = true }),
            ("leading", tenth with { Leads = 1 / 3.0 }),
        ];
        foreach (var (name, miner) in strategies)
            yield return Percent($"tenth-{name}", TicketTrial.Run(Frames, miner, new(180, Keys: 180)).ShareOf(0));
        var burst = TicketTrial.Run(6_000, new(100, Keys: 100), new(10_000, Keys: 100) { FromFrame = 2_000 });
        yield return Percent("burst-collected", burst.Collected).AtMost(100);
        yield return new("burst-full-frames", burst.FullFrames, "frames");
    }

    static IEnumerable<BenchResult> Growth()
    {
        foreach (var cores in (int[])[1, 10, 100, 1_000])
        {
            var frames = cores < 1_000 ? Frames : Frames / 4;
            if (cores == 1_000)
                yield return Percent("collected-1000", TicketTrial.Run(frames, new Miner(cores, cores)).Collected);
            yield return Percent($"party-against-{cores}",
                TicketTrial.Run(frames, new(FairLaunch.PartyCores), new(cores, cores)).ShareOf(0));
        }
    }

    /// <summary>The founders' launch is projected day by day. The fair launch runs frame by frame.</summary>
    static IEnumerable<BenchResult> FirstYear()
    {
        int[] days = [0, 7, 14, .. Enumerable.Range(1, 11).Select(static month => 30 * month), LaunchProjection.Days];
        var totals = new LaunchProjection().Totals(ConsensusProfile.Mainnet);
        foreach (var day in days)
        {
            yield return new($"year-0-founders-{day}", Math.Round(totals[day].Members), "QUIL");
            yield return new($"year-0-holders-{day}", Math.Round(totals[day].Holders), "QUIL");
        }
        foreach (var miners in (int[])[1, 10, 100])
        {
            var year = TicketTrial.Run(LaunchProjection.Days * TicketTrial.DayFrames, new Miner(miners, miners));
            yield return Percent($"collected-{miners}", year.Collected);
            yield return Percent($"founders-against-{miners}", year.FoundersShare).AtMost(1);
            foreach (var day in days)
            {
                yield return Quil($"year-{miners}-founders-{day}", year.Days[day].Founders);
                yield return Quil($"year-{miners}-miners-{day}", year.Days[day].Miners);
            }
        }

        static BenchResult Quil(string name, UInt128 units)
            => new(name, Math.Round((double)units / Emission.UnitsPerQuil), "QUIL");
    }
}

using QuilActors.Protocols.Tests.Economics;

namespace QuilActors.Bench.Market;

/// <summary>The figures of docs/concepts/economics.md. They are seeded, and do not depend on the machine.</summary>
static class EconomicsRows
{
    const int Deals = 32, Periods = 16, Accounts = 1_000, Replacements = 5_000;

    public static IEnumerable<BenchResult> Incomes(IncomeTrials trials)
    {
        HolderStrategy[] strategies =
        [
            trials.Discarding(1), trials.Discarding(10), trials.Discarding(25), trials.Discarding(50),
            trials.Discarding(100), trials.Replaying(), trials.Duplicating, trials.Splitting(Deals),
        ];
        foreach (var (strategy, income) in strategies.Zip(trials.Compare(Deals, Periods, strategies)))
            yield return Percent($"income-{strategy.Name}", income).AtMost(100);
        foreach (var sold in (int[])[10, 5, 1])
            yield return Percent($"self-dealing-at-{10 * sold}", trials.DealWithOneself(sold).EmissionShare);
    }

    public static IEnumerable<BenchResult> Draws()
    {
        (string, double[])[] markets =
        [
            ("1000", DrawTrials.Even(1_000)), ("zipf", DrawTrials.Zipf(1_000)), ("50", DrawTrials.Even(50)),
            ("20", DrawTrials.Even(20)),
        ];
        foreach (var (name, honest) in markets)
        {
            var trials = new DrawTrials(honest);
            yield return Percent($"many-keys-{name}", trials.Share(Accounts));
            yield return Percent($"many-keys-churn-{name}", trials.ShareUnderChurn(Replacements));
        }
        yield return Percent(
            "many-keys-staying", new DrawTrials(DrawTrials.Even(1_000)).ShareByStaying(DrawTrials.Deals, 100));
        foreach (var percent in (int[])[10, 20, 33, 50])
        {
            var trials = new DrawTrials(DrawTrials.Even(1_000), percent / 100.0);
            yield return Percent($"exposed-10/30-{percent}", trials.Exposed(10, 30, Accounts));
            yield return Percent($"exposed-4/6-{percent}", trials.Exposed(4, 6, Accounts));
        }
    }

    public static BenchResult Percent(string name, double share) => new(name, Math.Round(100 * share, 2), "%");
}

using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Runs a scenario with many seeds, each in an isolated single-threaded world. A sample is run twice to check
/// determinism; if the trace hashes differ, two more runs locate the divergence.</summary>
sealed class Campaign(Scenario scenario, ISimCatalog catalog)
{
    internal const int StackBytes = 16 << 20;

    readonly Lock _gate = new();

    /// <summary>How many seeds run in parallel.</summary>
    public int Jobs { get; init; } = Environment.ProcessorCount;

    /// <summary>Share of the seeds that are run twice, 0 to 1. Above 0 the first one always is.</summary>
    public double Double { get; init; } = 0.05;

    /// <summary>The wall-clock time after which no new seed starts; null for no limit.</summary>
    public TimeSpan? Within { get; init; }

    /// <summary>Called after each seed, by one thread at a time.</summary>
    public Action<RunResult>? Done { get; init; }

    /// <summary>Runs all seeds from the first to the last.</summary>
    public CampaignResult Run(ulong first, ulong last, CancellationToken cancel = default)
    {
        var results = new SortedDictionary<ulong, RunResult>();
        var begun = System.Diagnostics.Stopwatch.GetTimestamp();
        var (next, doubled) = (first, 0);
        (ulong Seed, Exception Cause)? fault = null;
        var threads = Enumerable.Range(0, Math.Max(1, Jobs)).Select(_ => new Thread(Work, StackBytes)).ToArray();
        foreach (var thread in threads)
            thread.Start();
        foreach (var thread in threads)
            thread.Join();
        if (fault is var (failed, cause))
        {
            throw new InvalidOperationException(
                $"the run of seed {failed} failed with an internal error: {cause.Message}", cause);
        }
        cancel.ThrowIfCancellationRequested();
        return new CampaignResult([.. results.Values], doubled, NeverHit(results.Values));

        void Work()
        {
            while (TakeSeed() is { } seed)
            {
                try
                {
                    RunSeed(seed);
                }
                catch (Exception e)
                {
                    lock (_gate)
                        fault ??= (seed, e);
                }
            }
        }

        ulong? TakeSeed()
        {
            lock (_gate)
            {
                var isOver = Within is { } time && System.Diagnostics.Stopwatch.GetElapsedTime(begun) > time;
                return fault is null && !isOver && !cancel.IsCancellationRequested && next <= last ? next++ : null;
            }
        }

        void RunSeed(ulong seed)
        {
            var seeded = scenario with { Seed = seed };
            var result = ScenarioRun.Execute(seeded, catalog);
            var isDouble = Double > 0 && (seed == first || new SimRandom(seed, "double").Chance(Double));
            if (isDouble)
                result = Compare(result, ScenarioRun.Execute(seeded, catalog));
            if (result.Differs is { } differs)
            {
                var parting = SideBySide.Run(seeded, catalog)?.ToString() ?? "two more runs did not reproduce it";
                result = result with { Differs = $"{differs}\n{parting}" };
            }
            lock (_gate)
            {
                doubled += isDouble ? 1 : 0;
                results[seed] = result;
                Done?.Invoke(result);
            }
        }
    }

    /// <summary>Returns the first result, marked as non-deterministic if the second differs.</summary>
    public static RunResult Compare(RunResult first, RunResult second)
    {
        if (first.Hash == second.Hash && first.Records == second.Records)
            return first;
        var part = 0;
        while (part < Math.Min(first.Hashes.Count, second.Hashes.Count) && first.Hashes[part] == second.Hashes[part])
            part++;
        return first with
        {
            Differs = $"two runs give {first.Hash:x16} and {second.Hash:x16}; they diverge between records "
                + $"{part * (long)Trace.HashInterval + 1} and {(part + 1) * (long)Trace.HashInterval}",
        };
    }

    /// <summary>The coverage conditions that no run hit and, if fault points are enabled, the declared or reached ones
    /// that never fired.</summary>
    List<string> NeverHit(IEnumerable<RunResult> results)
    {
        var hits = results.SelectMany(result => result.Hits).ToHashSet(StringComparer.Ordinal);
        var missing = scenario.Sometimes.Where(name => !hits.Contains(name)).ToList();
        if (scenario.FaultPoints <= 0)
            return missing;
        var fired = results.SelectMany(result => result.FaultPoints)
            .ToLookup(point => point.Key, point => point.Value, StringComparer.Ordinal);
        missing.AddRange(catalog.FaultPointsOf(scenario.System).Union(fired.Select(point => point.Key))
            .Where(point => fired[point].Sum() == 0).Order(StringComparer.Ordinal)
            .Select(point => $"fault point {point}{(fired.Contains(point) ? "" : ", which was never reached")}"));
        return missing;
    }
}

/// <summary>How a campaign ended.</summary>
/// <param name="Runs">By seed.</param>
/// <param name="Doubled">Seeds run twice.</param>
/// <param name="NeverHit">What should have happened at least once and did not.</param>
sealed record CampaignResult(IReadOnlyList<RunResult> Runs, int Doubled, IReadOnlyList<string> NeverHit)
{
    /// <summary>The exit code of the first failed run, or that of missed coverage, or 0.</summary>
    public int ExitCode => Runs.Select(run => run.ExitCode).FirstOrDefault(code => code != 0)
        is var code && code != 0 ? code
        : NeverHit.Count > 0 ? (int)SimFailureKind.NeverHit : 0;
}

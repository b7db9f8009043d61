namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Many seeds of one scenario. Each world lives on one thread and shares nothing with the others; a sample of
/// the seeds is run a second time and must give the same trace hash; where it does not, two more runs show where they
/// part.</summary>
public sealed class Campaign(Scenario scenario, ISimCatalog catalog)
{
    internal const int StackBytes = 16 << 20;

    readonly Lock _gate = new();

    /// <summary>Seeds at a time.</summary>
    public int Jobs { get; init; } = Environment.ProcessorCount;

    /// <summary>Share of the seeds that are run twice, 0 to 1. Above 0 the first one always is.</summary>
    public double Double { get; init; } = 0.05;

    /// <summary>Real time behind which no further seed is begun; null for none.</summary>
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
                $"the run of seed {failed} ended by a fault of the simulation: {cause.Message}", cause);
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
                var parting = SideBySide.Run(seeded, catalog)?.ToString() ?? "two more runs are equal: it is rare";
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

    /// <summary>The first run; a failure of its own when the second one differs.</summary>
    public static RunResult Compare(RunResult first, RunResult second)
    {
        if (first.Hash == second.Hash && first.Records == second.Records)
            return first;
        var part = 0;
        while (part < Math.Min(first.Hashes.Count, second.Hashes.Count) && first.Hashes[part] == second.Hashes[part])
            part++;
        return first with
        {
            Differs = $"two runs give {first.Hash:x16} and {second.Hash:x16}; they part between the records "
                + $"{part * (long)Trace.HashInterval + 1} and {(part + 1) * (long)Trace.HashInterval}",
        };
    }

    /// <summary>Of the fault points those that the runs came by and those that the system has; none when the scenario
    /// has them off.</summary>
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
            .Select(point => $"fault point {point}{(fired.Contains(point) ? "" : ", whose place was not reached")}"));
        return missing;
    }
}

/// <summary>How a campaign ended.</summary>
/// <param name="Runs">By seed.</param>
/// <param name="Doubled">Seeds run twice.</param>
/// <param name="NeverHit">What should have happened at least once and did not.</param>
public sealed record CampaignResult(IReadOnlyList<RunResult> Runs, int Doubled, IReadOnlyList<string> NeverHit)
{
    /// <summary>0, or the exit code of the worst run.</summary>
    public int ExitCode => Runs.Select(run => run.ExitCode).FirstOrDefault(code => code != 0)
        is var code && code != 0 ? code
        : NeverHit.Count > 0 ? (int)SimFailureKind.NeverHit : 0;
}

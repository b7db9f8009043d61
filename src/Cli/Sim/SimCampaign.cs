using System.Diagnostics;
using System.Text.Json.Nodes;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Cli.Sim;

/// <summary><c>quil sim campaign</c>: runs many seeds, and reruns a sample to check determinism.</summary>
static class SimCampaign
{
    public static Command Build(CliContext context)
    {
        var options = new SimOptions();
        var seeds = new Option<string>("--seeds")
        {
            Description = "seeds to run: a range A..B, or N for 1..N",
            HelpName = "A..B|N",
            DefaultValueFactory = _ => "100",
        };
        var jobs = NumberOption.Of(
            "--jobs", "number of seeds to run in parallel, 1 to 64", 1, 64, Math.Min(64, Environment.ProcessorCount));
        var twice = new Option<string>("--double")
        {
            Description = "percentage of seeds to run twice, to check determinism",
            HelpName = "5%",
            DefaultValueFactory = _ => "5%",
        };
        var folder = new Option<string?>("--out")
        { Description = "folder for the scenario and report of each failing seed", HelpName = "DIR" };
        return Verb.Plain("campaign", "Run many seeds of a scenario", (parsed, cancel) =>
        {
            var (first, last) = Range(parsed.GetValue(seeds)!);
            var scenario = options.Read(context, parsed);
            var watch = Stopwatch.StartNew();
            var campaign = new Campaign(scenario, new SimCatalog())
            {
                Jobs = parsed.GetValue(jobs),
                Double = Share(parsed.GetValue(twice)!),
                Done = run => Tell(context, parsed, options, scenario, run, parsed.GetValue(folder)),
            };
            using var other = campaign.Double > 0 ? SecondProcess.Start(
                first, [.. options.Arguments(parsed), .. SimOptions.SeedWords(scenario, first).Split(' ')]) : null;
            var result = campaign.Run(first, last, cancel);
            var foreign = other?.Compare(result);
            if (foreign is { IsEqual: false, Seed: var seed })
            {
                var words = options.Words(parsed) + SimOptions.SeedWords(scenario, seed);
                context.Complain($"seed {seed}: the trace differs in a second process; to see where it diverges:\n"
                    + $"  quil sim run {words} --trace other.jsonl\n"
                    + $"  quil sim replay {words} --against other.jsonl");
            }
            Print(context, parsed, scenario, result, foreign, watch.Elapsed);
            return Task.FromResult(foreign is { IsEqual: false } ? 23 : result.ExitCode);
        }, [.. options.All.Where(option => option != options.Seed), seeds, jobs, twice, folder]);
    }

    static void Tell(
        CliContext context, ParseResult parsed, SimOptions options, Scenario scenario, RunResult run, string? folder)
    {
        if (run.ExitCode == 0)
            return;
        var what = run.Differs ?? $"{run.Failure!.Invariant}: {run.Failure.What}";
        context.Complain($"seed {run.Seed}: {what}\n  again: quil sim replay {options.Words(parsed)}"
            + SimOptions.SeedWords(scenario, run.Seed) + (run.Differs is null ? "" : " --twice"));
        if (folder is null)
            return;
        Directory.CreateDirectory(folder);
        var name = Path.Combine(folder, $"{run.Failure?.Invariant ?? "not-deterministic"}-{run.Seed}");
        File.WriteAllText(name + ".conf", ScenarioWriter.Write(scenario.ForSeed(run.Seed)));
        File.WriteAllLines(name + ".txt", new[] { run.Differs, run.Failure?.Report }.OfType<string>());
    }

    static void Print(
        CliContext context, ParseResult parsed, Scenario scenario, CampaignResult result, ForeignRun? foreign,
        TimeSpan elapsed)
    {
        var events = result.Runs.Sum(run => run.Events);
        var hours = result.Runs.Sum(run => scenario.Nodes * run.Time.TotalHours);
        var failed = result.Runs.Count(run => run.ExitCode != 0);
        var differ = result.Runs.Count(run => run.Differs is not null);
        var hits = result.Runs.SelectMany(run => run.Hits).GroupBy(hit => hit).OrderBy(g => g.Key).ToArray();
        var points = result.Runs.SelectMany(run => run.FaultPoints).GroupBy(p => p.Key)
            .OrderBy(g => g.Key).Select(g => (g.Key, Fired: g.Sum(p => p.Value))).ToArray();
        var levels = result.Runs.Select(run => scenario.ForSeed(run.Seed)).GroupBy(seeded => seeded.Level)
            .OrderByDescending(g => g.Key).ToArray();
        var printer = context.Printer(parsed);
        if (!printer.IsTable)
        {
            printer.Document(new JsonObject
            {
                ["seeds"] = result.Runs.Count,
                ["failed"] = failed,
                ["level"] = scenario.Level,
                ["seedsByLevel"] = new JsonObject(
                    levels.Select(g => KeyValuePair.Create($"{g.Key}", (JsonNode?)g.Count()))),
                ["runTwice"] = result.Doubled,
                ["otherProcess"] = foreign is null ? null : foreign.IsEqual ? "equal" : "different",
                ["faults"] = result.Runs.Sum(run => run.Actions.Count),
                ["sometimes"] = new JsonObject(hits.Select(g => KeyValuePair.Create(g.Key, (JsonNode?)g.Count()))),
                ["faultPoints"] = new JsonObject(points.Select(p => KeyValuePair.Create(p.Key, (JsonNode?)p.Fired))),
                ["neverHit"] = new JsonArray([.. result.NeverHit.Select(name => JsonValue.Create(name))]),
                ["events"] = events,
                ["seconds"] = elapsed.TotalSeconds,
                ["eventsPerSecond"] = events / elapsed.TotalSeconds,
                ["nodeHoursPerSecond"] = hours / elapsed.TotalSeconds,
            });
            return;
        }
        context.Output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{result.Runs.Count} seeds, {failed} failed, {result.Doubled} run twice with "
            + $"{(differ == 0 ? "equal traces" : $"{differ} DIFFERENT")}, "
            + $"{(foreign is null ? "none" : foreign.IsEqual ? "one" : "NOT EQUAL")} in another process; "
            + $"{result.Runs.Sum(run => run.Actions.Count)} faults"));
        foreach (var group in levels)
            context.Output.WriteLine($"  {SimRun.LevelOf(group.First())}: {group.Count()} seeds");
        foreach (var group in hits)
            context.Output.WriteLine($"  {group.Key}: in {group.Count()} seeds");
        foreach (var (name, fired) in points)
            context.Output.WriteLine($"  fault point {name}: {fired} times");
        foreach (var name in result.NeverHit)
            context.Output.WriteLine($"  never: {name}");
        if (result.NeverHit.Count > 0)
            context.Output.WriteLine("  these cases were not exercised: use more seeds or a longer duration");
        context.Output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{elapsed.TotalSeconds:0.0} s, {events / elapsed.TotalSeconds / 1e6:0.00} M events/s, "
            + $"{hours / elapsed.TotalSeconds:0.0} node-hours/s"));
    }

    static (ulong First, ulong Last) Range(string text)
    {
        var parts = text.Split("..");
        if (parts.Length == 1 && ulong.TryParse(parts[0], CultureInfo.InvariantCulture, out var count) && count > 0)
            return (1, count);
        if (parts.Length == 2 && ulong.TryParse(parts[0], CultureInfo.InvariantCulture, out var first)
            && ulong.TryParse(parts[1], CultureInfo.InvariantCulture, out var last) && first <= last)
            return (first, last);
        throw new CliException(ExitCode.Usage, "OutOfRange",
            $"--seeds '{text}' is not a positive number or a range like 1..200", "see quil sim campaign --help");
    }

    static double Share(string text)
        => double.TryParse(text.TrimEnd('%'), CultureInfo.InvariantCulture, out var share) && share is >= 0 and <= 100
            ? share / 100
            : throw new CliException(ExitCode.Usage, "OutOfRange",
                $"--double '{text}' is not a percentage from 0 to 100",
                "see quil sim campaign --help");
}

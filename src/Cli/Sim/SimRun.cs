using System.Diagnostics;
using System.Text.Json.Nodes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Cli.Sim;

/// <summary><c>quil sim run</c>: one seed. A terminal also gets its timeline and the checks that passed.</summary>
static class SimRun
{
    public static Command Build(CliContext context)
    {
        var options = new SimOptions();
        var trace = new Option<string?>("--trace")
        { Description = "write every event to this file as JSON Lines", HelpName = "FILE" };
        return Verb.Plain("run", "Run one seed of a scenario",
            (parsed, _) => Task.FromResult(Run(context, parsed, options, parsed.GetValue(trace))),
            [.. options.All, trace]);
    }

    static int Run(CliContext context, ParseResult parsed, SimOptions options, string? trace)
    {
        var scenario = options.Read(context, parsed);
        var watch = Stopwatch.StartNew();
        using var file = trace is null ? null : new StreamWriter(trace);
        var isWatched = context.TerminalWidth is not null && context.Printer(parsed).IsTable;
        Timeline? timeline = null;
        var result = ScenarioRun.Execute(scenario, new SimCatalog(), world =>
        {
            world.ReplayCommand
                = $"quil sim replay {options.Words(parsed)}{SimOptions.SeedWords(scenario, scenario.Seed)}";
            if (file is not null)
                world.OnRecord(record => file.WriteLine(TraceFile.Line(record)));
            if (isWatched)
                timeline = Timeline.Follow(world, context.Print);
        });
        timeline?.CatchUp();
        if (isWatched && result.Failure is null && scenario.Always.Count > 0)
            context.PrintWrapped($"held throughout: {string.Join(", ", scenario.Always)}");
        Print(context, parsed, scenario, result, watch.Elapsed);
        return result.ExitCode;
    }

    public static void Print(
        CliContext context, ParseResult parsed, Scenario scenario, RunResult result, TimeSpan elapsed)
    {
        var printer = context.Printer(parsed);
        if (result.Failure is { } failure)
            context.Complain(failure.Report.TrimEnd());
        var seeded = scenario.ForSeed(result.Seed);
        var hours = scenario.Nodes * result.Time.TotalHours;
        if (!printer.IsTable)
        {
            printer.Document(new JsonObject
            {
                ["seed"] = result.Seed,
                ["level"] = seeded.Level,
                ["upgrade"] = seeded.Upgrades,
                ["ok"] = result.ExitCode == 0,
                ["invariant"] = result.Failure?.Invariant,
                ["what"] = result.Failure?.What,
                ["events"] = result.Events,
                ["records"] = result.Records,
                ["hash"] = $"{result.Hash:x16}",
                ["virtualSeconds"] = result.Time.TotalSeconds,
                ["faults"] = result.Actions.Count,
                ["hits"] = new JsonArray([.. result.Hits.Select(hit => JsonValue.Create(hit))]),
                ["seconds"] = elapsed.TotalSeconds,
                ["nodeHoursPerSecond"] = hours / elapsed.TotalSeconds,
            });
            return;
        }
        context.Output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"seed {result.Seed}: {(result.ExitCode == 0 ? "ok" : "failed")}, {result.Events} events, "
            + $"{result.Actions.Count} faults, {(int)result.Time.TotalHours:00}:{result.Time:mm\\:ss} virtual, "
            + $"trace {result.Hash:x16}, "
            + $"{elapsed.TotalSeconds:0.0} s, {hours / elapsed.TotalSeconds:0.0} node-hours/s, {LevelOf(seeded)}"));
    }

    public static string LevelOf(Scenario seeded) => $"level {seeded.Level}{(seeded.Upgrades ? " with upgrade" : "")}";
}

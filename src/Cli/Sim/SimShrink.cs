using QuilActors.Host.Setup;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Cli.Sim;

/// <summary><c>quil sim shrink</c>: the smallest scenario that still fails as this seed does.</summary>
static class SimShrink
{
    public static Command Build(CliContext context)
    {
        var options = new SimOptions();
        var folder = new Option<string>("--out")
        {
            Description = "folder for the minimised scenario",
            HelpName = "DIR",
            DefaultValueFactory = _ => "sim-failures",
        };
        return Verb.Plain("shrink", "Minimise the scenario of a failing seed",
            (parsed, _) => Task.FromResult(Shrink(context, parsed, options, parsed.GetValue(folder)!)),
            [.. options.All, folder]);
    }

    static int Shrink(CliContext context, ParseResult parsed, SimOptions options, string folder)
    {
        var (scenario, catalog) = (options.Read(context, parsed), new SimCatalog());
        var result = ScenarioRun.Execute(scenario, catalog);
        if (result.Failure is null)
            result = Campaign.Compare(result, ScenarioRun.Execute(scenario, catalog));
        if (result.ExitCode == 0)
        {
            context.Complain($"quil: seed {scenario.Seed} does not fail\nhint: see quil sim campaign");
            return ExitCode.NotFound;
        }
        context.Say(parsed, $"seed {scenario.Seed} breaks {Name(result)}; {result.Actions.Count} faults");
        var (small, candidates) = Shrinker.Shrink(scenario, result, catalog);
        Directory.CreateDirectory(folder);
        var path = Path.Combine(folder, $"{Name(result)}-{scenario.Seed}.conf");
        File.WriteAllText(path, ScenarioWriter.Write(small));
        context.Output.WriteLine(
            $"{small.At.Count} faults, {small.Nodes} nodes after {candidates} candidates, {SimRun.LevelOf(small)}");
        context.Output.WriteLine($"quil sim run {ShellWord.Quote(path)}");
        return ExitCode.Ok;
    }

    static string Name(RunResult result) => result.Failure?.Invariant ?? "not-deterministic";
}

using QuilActors.Hocon;
using QuilActors.Host.Setup;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Cli.Sim;

/// <summary>The options shared by the <c>quil sim</c> commands: the scenario and its overrides.</summary>
sealed class SimOptions
{
    public Argument<string?> File { get; } = new("file")
    {
        Description = "scenario file; the default has 32 nodes with crashes, partitions and loss",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Option<ulong?> Seed { get; } = new("--seed") { Description = "seed for all randomness in the run" };

    public Option<int?> Nodes { get; } = new("--nodes") { Description = "override the scenario's node count" };

    public Option<string?> For { get; } = new("--for")
    {
        Description = "override how long the scenario injects faults, in virtual time",
        HelpName = "time",
    };

    public Option<string?> Crypto { get; } = new("--crypto")
    {
        Description = "use fake cryptography, or real for at most 16 nodes",
        HelpName = "fake|real",
    };

    public Option<string?> Level { get; } = new("--level")
    {
        Description = "start every seed at this chain level",
        HelpName = "N|highest",
    };

    public Option<bool> Upgrade { get; } = new("--upgrade")
    {
        Description = "raise the chain level to the highest during the faults",
    };

    public Symbol[] All => [File, Seed, Nodes, For, Crypto, Level, Upgrade];

    /// <summary>Reads the scenario with its overrides, and warns about what has no effect in it.</summary>
    /// <exception cref="CliException">An override is out of range, or the file is not there.</exception>
    public Scenario Read(CliContext context, ParseResult parsed)
    {
        var scenario = Read(parsed);
        if (scenario.TooLate.Count() is > 0 and var late)
            context.Say(parsed, $"note: {late} of faults.at {(late == 1 ? "comes" : "come")} after the horizon of "
                + $"{scenario.Horizon} and {(late == 1 ? "does" : "do")} not happen");
        foreach (var note in scenario.Notes)
            context.Say(parsed, $"note: {note}");
        return scenario;
    }

    Scenario Read(ParseResult parsed)
    {
        var typed = new Dictionary<string, (Option Option, string Value)>(StringComparer.Ordinal);
        if (parsed.GetValue(Seed) is { } seed)
            typed["sim.seed"] = (Seed, seed.ToString(CultureInfo.InvariantCulture));
        if (parsed.GetValue(Nodes) is { } nodes)
            typed["sim.nodes"] = (Nodes, nodes.ToString(CultureInfo.InvariantCulture));
        if (parsed.GetValue(For) is { } span)
            typed["sim.horizon"] = (For, span);
        if (parsed.GetValue(Crypto) is { } crypto)
            typed["sim.crypto"] = (Crypto, crypto);
        if (parsed.GetValue(Level) is { } level)
            (typed["sim.level"], typed["sim.upgrade-share"]) = ((Level, level), (Level, "0"));
        if (parsed.GetValue(Upgrade))
            typed["sim.upgrade"] = (Upgrade, "true");
        string[] sets = [.. typed.Select(one => $"{one.Key}={one.Value.Value}")];
        try
        {
            return parsed.GetValue(File) is { } file
                ? ScenarioReader.File(
                    NamedFile.Require(file, "name a scenario, or none for the default"), new SimCatalog(), sets)
                : ScenarioReader.Default(new SimCatalog(), sets);
        }
        catch (SettingsException e)
        {
            var problems = e.Problems.Select(problem => typed.TryGetValue(problem.Path, out var one)
                ? $"{one.Option.Name} {one.Value} {problem.Message}"
                : $"{problem}");
            throw new CliException(ExitCode.Usage, "Scenario", string.Join('\n', problems),
                "fix the scenario or the option; "
                + "see docs/internals/simulation.md for keys and `quil sim list` for names");
        }
    }

    /// <summary>The arguments after <c>quil sim VERB</c> that reproduce this scenario.</summary>
    public IReadOnlyList<string> Arguments(ParseResult parsed)
    {
        var words = new List<string>();
        if (parsed.GetValue(File) is { } file)
            words.Add(file);
        if (parsed.GetValue(Nodes) is { } nodes)
            words.AddRange(["--nodes", nodes.ToString(CultureInfo.InvariantCulture)]);
        if (parsed.GetValue(For) is { } span)
            words.AddRange(["--for", span]);
        if (parsed.GetValue(Crypto) is { } crypto)
            words.AddRange(["--crypto", crypto]);
        return words;
    }

    /// <summary>Those arguments quoted for a shell, each followed by a space.</summary>
    public string Words(ParseResult parsed)
        => string.Concat(Arguments(parsed).Select(word => ShellWord.Quote(word) + " "));

    /// <summary>The further arguments that select one seed, with its level.</summary>
    public static string SeedWords(Scenario scenario, ulong seed)
    {
        var seeded = scenario.ForSeed(seed);
        return $"--level {seeded.Level}{(seeded.Upgrades ? " --upgrade" : "")} --seed {seed}";
    }
}

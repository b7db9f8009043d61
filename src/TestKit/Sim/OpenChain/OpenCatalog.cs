using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>The names that scenarios of the system <c>validators</c> can use.</summary>
static class OpenCatalog
{
    public const string System = "validators";

    static readonly string[] Always = [OpenChecks.NoFork, OpenChecks.UnitsConserved, OpenChecks.HonestBondsStay];

    static readonly (string Name, Action<ScenarioRun> Step)[] Workloads =
    [
        ("equivocation", static run => run.Part<Adversary>().Begin(Attack.Equivocate)),
        ("withholding", static run => run.Part<Adversary>().Begin(Attack.Withhold)),
        ("censorship", static run => run.Part<Adversary>().Begin(Attack.Censor)),
        ("validator-payments", static run => run.Part<Operators>().Pay()),
        ("validator-departures", static run => run.Part<Operators>().Leave()),
        ("validator-disk-losses", static run => run.Part<Operators>().LoseDisk()),
        ("undetected-rollbacks", static run => run.Part<Operators>().RollBack()),
    ];

    static readonly (string Name, Func<OpenChecks, bool> Holds)[] Eventually =
    [
        ("finality-resumes", static checks => checks.FinalityResumed()),
        ("forks-are-attributed", static checks => checks.ForkIsAttributed()),
    ];

    public static void Build(ScenarioRun run)
    {
        var net = run.Part(world => new OpenNetwork(world, run.Scenario.Nodes));
        var adversary = run.Part(_ => new Adversary(run, net));
        run.Part(_ => new Operators(run, net, adversary));
    }

    public static void Register(
        Action<string, Action<ScenarioRun, WorkloadSettings>> workload, Action<string, Action<ScenarioRun>> always,
        Action<string, Func<ScenarioRun, bool>> eventually, Action<string, Action<ScenarioRun>> sometimes)
    {
        foreach (var (name, step) in Workloads)
            workload(name, (run, rate) => run.Part<OpenNetwork>().Repeat(rate.PerSecond, rate.Count, () => step(run)));
        foreach (var name in Always)
            always(name, run => run.Part<OpenNetwork>().Checks.Enabled.Add(name));
        foreach (var (name, holds) in Eventually)
            eventually(name, run => holds(run.Part<OpenNetwork>().Checks));
        foreach (var name in OpenChecks.Coverage)
            sometimes(name, run => run.World.Sometimes(name));
    }

    /// <summary>Why a scenario mixes this system with the settings of another; null if it does not.</summary>
    public static string? Misfit(Scenario scenario)
    {
        string[] own = [.. Workloads.Select(static one => one.Name), .. Always,
            .. Eventually.Select(static one => one.Name), .. OpenChecks.Coverage];
        string[] used = [.. scenario.Workload.Select(static one => one.Kind), .. scenario.Always.Except(["builtin"]),
            .. scenario.Eventually.Select(static one => one.Name), .. scenario.Sometimes];
        if (scenario.System != System)
        {
            var name = scenario.DishonestSeats > 0 ? "dishonest-seats" : used.Intersect(own).FirstOrDefault();
            return name is null ? null : $"must be {System} for {name}";
        }
        if (used.Except(own).FirstOrDefault() is { } foreign)
            return $"{System} does not support {foreign}";
        return scenario is { Level: ChainLevel.Highest, UpgradeShare: 0, Pace: Pace.Devnet, Holders: 0, Nodes: > 1 }
            && scenario.DishonestSeats <= OpenLedger.Seats ? null
            : $"{System} needs level = highest, pace = devnet, at least 2 nodes, no holders, no upgrade-share, "
                + $"and at most {OpenLedger.Seats} dishonest-seats";
    }
}

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>The registry of systems, workloads and checks that a scenario can name.</summary>
interface ISimCatalog
{
    /// <summary>The builders of the systems under test.</summary>
    IReadOnlyDictionary<string, Action<ScenarioRun>> Systems { get; }

    /// <summary>Names of the fault points in a system's code: a campaign must hit each. Empty for one without.
    /// </summary>
    /// <param name="system">A name of <see cref="Systems"/>.</param>
    IReadOnlyList<string> FaultPointsOf(string system);

    /// <summary>The client workloads.</summary>
    IReadOnlyDictionary<string, Action<ScenarioRun, WorkloadSettings>> Workloads { get; }

    /// <summary>Safety invariants, which must always hold.</summary>
    IReadOnlyDictionary<string, Action<ScenarioRun>> Always { get; }

    /// <summary>Liveness conditions, which must hold after healing.</summary>
    IReadOnlyDictionary<string, Func<ScenarioRun, bool>> Eventually { get; }

    /// <summary>The workload that a liveness condition requires, or null.</summary>
    /// <param name="eventually">A name of <see cref="Eventually"/>.</param>
    string? WorkloadOf(string eventually);

    /// <summary>Coverage conditions, which must occur at least once in a campaign.</summary>
    IReadOnlyDictionary<string, Action<ScenarioRun>> Sometimes { get; }

    /// <summary>Why a scenario's system cannot run it; null if it can.</summary>
    internal string? Misfit(Scenario scenario) => null;
}

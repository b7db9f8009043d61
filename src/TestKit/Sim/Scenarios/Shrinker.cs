using System.Diagnostics;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Minimises a failing scenario: fewer faults (ddmin) and nodes, less load and time, and FIFO scheduling. A
/// candidate must break the same invariant; all random streams keep their seeds.</summary>
sealed class Shrinker
{
    readonly ISimCatalog _catalog;
    readonly string? _invariant;
    readonly Stopwatch _watch = Stopwatch.StartNew();
    Scenario _best;

    Shrinker(Scenario scenario, string? invariant, ISimCatalog catalog)
        => (_best, _invariant, _catalog) = (scenario, invariant, catalog);

    /// <summary>Candidates tried at most.</summary>
    public const int CandidatesMax = 300;

    /// <summary>Runs that must equal the first one before a candidate counts as deterministic.</summary>
    const int RepeatsMax = 5;

    /// <summary>Time taken at most.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(10);

    /// <summary>Candidates tried so far.</summary>
    public int Candidates { get; private set; }

    bool IsOver => Candidates >= CandidatesMax || _watch.Elapsed > TimeMax;

    /// <summary>The smallest scenario found that still breaks what this one breaks.</summary>
    /// <param name="scenario">A failing one.</param>
    /// <param name="result">Its failure: a broken invariant or non-determinism.</param>
    /// <param name="catalog">What its names stand for.</param>
    public static (Scenario Scenario, int Candidates) Shrink(
        Scenario scenario, RunResult result, ISimCatalog catalog)
    {
        var actions = ScenarioRun.ActionsOf(scenario).Where(action => action.At <= result.Time).ToArray();
        var shrinker = new Shrinker(
            scenario.ForSeed(scenario.Seed) with { Random = new FaultRates(), At = ScenarioRun.ActionsOf(scenario) },
            result.Failure?.Invariant, catalog);
        shrinker.Try(shrinker._best with { At = actions });
        shrinker.ShrinkActions();
        shrinker.ShrinkNodes();
        shrinker.ShrinkWork();
        shrinker.ShrinkTime();
        shrinker.Try(shrinker._best with { Chaos = Chaos.Fifo });
        return (shrinker._best with { At = [.. shrinker._best.InTime] }, shrinker.Candidates);
    }

    /// <summary>Removes chunks of the faults, halves first, single ones last.</summary>
    void ShrinkActions()
    {
        if (_best.At.Count > 0 && Try(_best with { At = [] }))
            return;
        for (var parts = 2; _best.At.Count >= 2 && parts <= _best.At.Count && !IsOver;)
        {
            var size = (_best.At.Count + parts - 1) / parts;
            var removed = false;
            for (var from = 0; from < _best.At.Count && !removed; from += size)
            {
                var rest = _best.At.Where((_, index) => index < from || index >= from + size).ToArray();
                removed = Try(_best with { At = rest });
            }
            if (removed)
                parts = Math.Max(parts - 1, 2);
            else if (parts == _best.At.Count)
                return;
            else
                parts = Math.Min(2 * parts, _best.At.Count);
        }
    }

    void ShrinkNodes()
    {
        while (_best.Nodes > 1 && !IsOver)
        {
            var nodes = (_best.Nodes + 1) / 2;
            var fitting = _best.At.Where(a => a.Nodes.Concat(a.Others).All(node => node < nodes)).ToArray();
            // Exceeding the wipe budget would cause unrelated failures.
            if (nodes == _best.Nodes || fitting.Length != _best.At.Count
                || WipeBudget.Spent(fitting, nodes) > WipeBudget.Of(nodes) || !Try(OfNodes(_best, nodes)))
                return;
        }
    }

    /// <summary>Keeps only the first nodes and drops references to the others.</summary>
    static Scenario OfNodes(Scenario scenario, int nodes) => scenario with
    {
        Nodes = nodes,
        Core = scenario.Core is { } core ? Math.Min(core, nodes) : null,
        Links = [.. scenario.Links.Where(link => link.From < nodes && link.To < nodes)],
    };

    void ShrinkWork()
    {
        for (var i = 0; i < _best.Workload.Count && !IsOver; i++)
        {
            var (index, one) = (i, _best.Workload[i]);
            Try(_best with
            {
                Workload = [.. _best.Workload.Select(
                    (other, j) => j == index ? one with { PerSecond = one.PerSecond / 2 } : other)],
            });
        }
    }

    /// <summary>Bisects the horizon to a tenth.</summary>
    void ShrinkTime()
    {
        var (low, high) = (TimeSpan.Zero, _best.Horizon);
        while (high - low > high / 10 && !IsOver)
        {
            var middle = new TimeSpan((low + high).Ticks / 2 / TimeSpan.TicksPerMillisecond
                * TimeSpan.TicksPerMillisecond);
            if (Try(_best with { Horizon = middle }))
                high = middle;
            else
                low = middle;
        }
    }

    bool Try(Scenario candidate)
    {
        if (IsOver)
            return false;
        Candidates++;
        var result = ScenarioRun.Execute(candidate, _catalog);
        if (result.Failure?.Invariant != _invariant || (_invariant is null && IsRepeated(candidate, result)))
            return false;
        _best = candidate;
        return true;
    }

    /// <summary>Two runs of a scenario that is not deterministic can be equal by chance.</summary>
    bool IsRepeated(Scenario candidate, RunResult first)
        => Enumerable.Range(0, RepeatsMax).All(
            _ => Campaign.Compare(first, ScenarioRun.Execute(candidate, _catalog)).Differs is null);
}

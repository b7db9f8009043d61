using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>One run of a scenario with one seed: a safety phase with faults, then healing and a liveness
/// phase.</summary>
sealed class ScenarioRun : IDisposable
{
    readonly ISimCatalog _catalog;
    readonly Dictionary<Type, object> _parts = [];

    internal ScenarioRun(Scenario scenario, ISimCatalog catalog)
    {
        (Scenario, _catalog) = (scenario, catalog);
        World = World.Create(scenario.Seed, new WorldOptions
        {
            Chaos = scenario.Chaos ?? ChaosOf(scenario.Seed),
            FaultPointChance = scenario.FaultPoints,
            BuiltIn = scenario.Always.Contains("builtin"),
            ComparesMessages = scenario.Always.Contains(MessageChanges.Name),
            ClockDriftMax = DriftMax(scenario.Horizon),
        });
    }

    /// <summary>What is run.</summary>
    public Scenario Scenario { get; }

    /// <summary>The world it is run in.</summary>
    public World World { get; }

    /// <summary>All random and explicit faults, in time order.</summary>
    public IReadOnlyList<FaultAction> Actions { get; private set; } = [];

    /// <summary>Lists a scenario's random and explicit faults up to its horizon.</summary>
    public static IReadOnlyList<FaultAction> ActionsOf(Scenario scenario)
        => [.. FaultGenerator.Draw(new SimRandom(scenario.Seed, "faults"), scenario)
            .Concat(FaultGenerator.Timed(scenario)).OrderBy(action => action.At)];

    /// <summary>Runs to the end.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="catalog">Resolves its names.</param>
    /// <param name="prepare">Called before the first event.</param>
    public static RunResult Execute(Scenario scenario, ISimCatalog catalog, Action<World>? prepare = null)
    {
        using var run = new ScenarioRun(scenario.ForSeed(scenario.Seed), catalog);
        SimFailureException? failure = null;
        try
        {
            run.Build();
            prepare?.Invoke(run.World);
            run.Live();
        }
        catch (SimFailureException e)
        {
            failure = e;
        }
        var world = run.World;
        return new RunResult(
            scenario.Seed, failure, world.Trace.Hash, world.Trace.Hashes, world.Events, world.Trace.Count, world.Now,
            run.Actions, world.Hits, world.FaultPoints.Fired);
    }

    /// <summary>Gets or creates this run's single instance of a type.</summary>
    public T Part<T>(Func<World, T> make)
        where T : class
    {
        if (!_parts.TryGetValue(typeof(T), out var part))
            _parts.Add(typeof(T), part = make(World));
        return (T)part;
    }

    /// <summary>Gets this run's existing instance of a type.</summary>
    public T Part<T>()
        where T : class
        => (T)_parts[typeof(T)];

    /// <summary>Records a fault that was chosen during the run.</summary>
    internal void RecordFault(string description)
    {
        var action = new FaultAction { At = World.Now, Verb = FaultVerb.Note, Text = description };
        Actions = [.. Actions.Append(action).OrderBy(fault => fault.At)];
        World.CountAction(action);
    }

    /// <inheritdoc />
    public void Dispose() => World.Dispose();

    /// <summary>In parts per million. Real clocks get corrected, so total drift is capped at a tenth of a
    /// second.</summary>
    static int DriftMax(TimeSpan horizon)
        => (int)Math.Min(new WorldOptions().ClockDriftMax, 100_000 / Math.Max(1, horizon.TotalSeconds));

    /// <summary>Uses each strategy for a third of the seeds, because any single one misses some bugs.</summary>
    static Chaos ChaosOf(ulong seed) => (seed % 3) switch
    {
        0 => Chaos.Fifo,
        1 => Chaos.Random,
        _ => Chaos.Pct(),
    };

    void Build()
    {
        World.Net.Default = Scenario.Link;
        _catalog.Systems[Scenario.System](this);
        foreach (var (from, to, link) in Scenario.Links)
            World.Net.Set(World.Nodes[from], World.Nodes[to], link);
        foreach (var name in Scenario.Always.Where(name => name != "builtin"))
            _catalog.Always[name](this);
        foreach (var name in Scenario.Sometimes)
            _catalog.Sometimes[name](this);
        foreach (var workload in Scenario.Workload)
            _catalog.Workloads[workload.Kind](this, workload);
        Actions = ActionsOf(Scenario);
        foreach (var action in Actions)
            World.Faults.Schedule(action);
    }

    SimNode[] DrawCore(int size)
    {
        var random = new SimRandom(Scenario.Seed, "faults/core");
        return [.. World.Core.OrderBy(_ => random.Next()).Take(size).OrderBy(node => node.Index)];
    }

    void Live()
    {
        World.Run(Scenario.Horizon);
        if (Scenario.Eventually.Count == 0)
            return;
        World.Heal(Scenario.Core is { } size ? DrawCore(size) : null);
        foreach (var (name, within) in Scenario.Eventually)
            World.Eventually(name, _ => _catalog.Eventually[name](this), within);
    }
}

/// <summary>How a run ended.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Failure">Null if it passed.</param>
/// <param name="Hash">The hash of its whole trace.</param>
/// <param name="Hashes">The running hash after every 1,000 records.</param>
/// <param name="Events">Events of the loop.</param>
/// <param name="Records">Records of the trace.</param>
/// <param name="Time">Virtual time at the end.</param>
/// <param name="Actions">Its faults.</param>
/// <param name="Hits">What happened at least once.</param>
/// <param name="FaultPoints">Fault points with how often they fired.</param>
sealed record RunResult(
    ulong Seed, SimFailureException? Failure, ulong Hash, IReadOnlyList<ulong> Hashes, long Events, long Records,
    TimeSpan Time, IReadOnlyList<FaultAction> Actions, IReadOnlyCollection<string> Hits,
    IReadOnlyDictionary<string, int> FaultPoints)
{
    /// <summary>How a second run of the seed differed; null if it did not, or was not made.</summary>
    public string? Differs { get; init; }

    /// <summary>0, or the exit code of <c>quil sim</c>.</summary>
    public int ExitCode => Differs is not null ? (int)SimFailureKind.NotDeterministic
        : Failure is { } failure ? (int)failure.Kind : 0;
}

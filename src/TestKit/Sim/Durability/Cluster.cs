using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>What the clients and the incidents of a run share: requests to nodes, tasks in virtual time, and the
/// failure report.</summary>
sealed class Cluster
{
    const int ReportLinesMax = 150;

    readonly ScenarioRun _run;
    readonly List<string> _timeline = [];
    readonly SortedDictionary<string, List<Operation>> _histories = new(StringComparer.Ordinal);
    readonly Dictionary<string, Task> _setups = [];
    int _names, _requests;

    Cluster(ScenarioRun run)
    {
        _run = run;
        World.OnWarning = _timeline.Add;
        World.Explain = Report;
    }

    public World World => _run.World;

    /// <summary>The nodes that have not been stopped for good.</summary>
    public IReadOnlyList<SimNode> Nodes => World.Core;

    public bool IsSetUp => _setups.Values.All(setup => setup.IsCompleted);

    public bool IsPastHorizon => World.Now >= _run.Scenario.Horizon;

    /// <summary>The newest step of the incident in progress; null between incidents.</summary>
    public string? Incident { get; set; }

    /// <summary>Clients continue for up to a minute during an incident that outlasts the horizon.</summary>
    bool AreClientsActive => !IsPastHorizon
        || (Incident is not null && World.Now < _run.Scenario.Horizon + TimeSpan.FromMinutes(1));

    public bool AreClientsDone => !AreClientsActive && _requests == 0;

    /// <summary>The final reads of the workloads. Each returns what is still missing, or null.</summary>
    public List<Func<Task<string?>>> Audits { get; } = [];

    /// <summary>Reads of all data that may be repeated while clients run. Each returns what it could not read.
    /// </summary>
    public List<Func<Task<string?>>> Rereads { get; } = [];

    /// <summary>When all members last returned to an earlier state.</summary>
    public TimeSpan RolledBackAt { get; private set; }

    public event Action? RolledBack;

    /// <summary>The history that a failure report shows.</summary>
    public string? Suspect { get; set; }

    /// <summary>Called when a client starts a write through a node.</summary>
    public Action<SimNode>? OnWrite { get; set; }

    public static Cluster Of(ScenarioRun run) => run.Part(_ => new Cluster(run));

    public string NewName(string prefix) => $"{prefix}{++_names}";

    /// <summary>A random node, running if any is.</summary>
    public SimNode Pick(SimRandom random)
        => random.Pick(Nodes.Any(node => node.IsUp) ? [.. Nodes.Where(node => node.IsUp)] : Nodes);

    public List<Operation> History(string subject)
        => _histories.TryGetValue(subject, out var history) ? history : _histories[subject] = [];

    public Operation Begin(string subject, OperationKind kind, SimNode node, string value = "", string? expected = null)
    {
        var operation = new Operation(kind, node.Name, World.Now) { Value = value, Expected = expected };
        History(subject).Add(operation);
        if (kind == OperationKind.Write)
            OnWrite?.Invoke(node);
        return operation;
    }

    public bool Finish(Operation operation, Answer answer)
    {
        operation.Finish(answer.Code switch
        {
            "" => OperationResult.Ok,
            Refusal.Unavailable or Refusal.Failed => OperationResult.Unknown,
            _ => OperationResult.Aborted,
        }, World.Now);
        operation.Remark = answer.IsRefusal ? $"{answer.Code}: {answer.Message}" : null;
        return operation.IsOk;
    }

    /// <summary>Fails the run if there is a violation and the scenario names the check.</summary>
    public void Check(string check, string subject, string? violation)
    {
        if (violation is null || !_run.Scenario.Always.Contains(check))
            return;
        Suspect = subject;
        World.Break(check, $"{subject}: {violation}");
    }

    /// <summary>Records that all members have returned to an earlier state.</summary>
    /// <param name="keptUntil">It must have what was acknowledged before this time.</param>
    /// <param name="lostFrom">It must not have what was started after this time.</param>
    public void RollBack(TimeSpan keptUntil, TimeSpan lostFrom)
    {
        foreach (var operation in _histories.Values.SelectMany(history => history))
            operation.RollBack(keptUntil, lostFrom);
        RolledBackAt = World.Now;
        RolledBack?.Invoke();
    }

    /// <summary>Reads everything during an incident, before clients overwrite what it may have lost.</summary>
    public async Task RereadAsync()
    {
        foreach (var reread in Rereads)
        {
            while (await reread() is { } missing)
            {
                Incident = missing;
                await SleepAsync(5);
            }
        }
    }

    public void RecordFault(string description)
    {
        Incident = description;
        Note(description);
    }

    /// <summary>Records a fault or change that is not a step of the members' incident.</summary>
    public void Note(string description)
    {
        _timeline.Add($"{World.Now} FAULT {description}");
        _run.RecordFault(description);
    }

    public Task SleepAsync(double seconds)
    {
        var done = new TaskCompletionSource();
        World.After(TimeSpan.FromSeconds(seconds), done.SetResult);
        return done.Task;
    }

    /// <summary>Runs a task inside the world. An exception fails the run.</summary>
    public void Spawn(Func<Task> work) => World.After(TimeSpan.Zero, () => _ = GuardAsync(work));

    /// <summary>Repeats a step until it succeeds, before any client or incident starts. Once per name.</summary>
    public void SetUp(string name, Func<SimNode, Task<bool>> step)
    {
        var done = new TaskCompletionSource();
        if (!_setups.TryAdd(name, done.Task))
            return;
        Spawn(async () =>
        {
            do
                await SleepAsync(2);
            while (!await step(Nodes[0]));
            done.SetResult();
        });
    }

    /// <summary>Starts clients at random times, whether or not the earlier ones have finished.</summary>
    public void AddClients(WorkloadSettings settings, Func<SimRandom, Task> client) => Spawn(async () =>
    {
        var random = World.Stream($"workload:{settings.Kind}");
        for (var started = 0; started != settings.Count;)
        {
            await SleepAsync(random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)).TotalSeconds);
            if (!AreClientsActive)
                return;
            if (!IsSetUp)
                continue;
            started++;
            _requests++;
            Spawn(async () =>
            {
                await client(random);
                _requests--;
            });
        }
    });

    /// <returns>Null if the node is down, is a hidden <see cref="StaleCopy"/>, dies or does not answer in time.
    /// </returns>
    public Task<object?> AskAsync(SimNode node, Func<NodeActors, IActorRef> target, object request)
        => RunAsync(node, async actors => await Asking.Ask<object>(target(actors), request, Deadlines.Files));

    /// <inheritdoc cref="AskAsync"/>
    public async Task<object?> RunAsync(SimNode node, Func<NodeActors, Task<object?>> request)
    {
        var answer = node.ForeignObserver is null ? await ProbeAsync(node, request) : null;
        return node.ForeignObserver is null ? answer : null;
    }

    /// <summary>Like <see cref="AskAsync"/>, but it also reaches hidden nodes.</summary>
    public Task<object?> ProbeAsync(SimNode node, Func<NodeActors, IActorRef> target, object request)
        => ProbeAsync(node, async actors => await Asking.Ask<object>(target(actors), request, Deadlines.Files));

    public Task<object?> ProbeAsync(SimNode node, Func<NodeActors, Task<object?>> request)
    {
        if (node is not { IsUp: true, View: HouseView view, Process: { } process })
            return Task.FromResult<object?>(null);
        var answer = new TaskCompletionSource<object?>();
        // The caller continues outside the node's turn, so that it may crash the node.
        void Complete(object? reply)
        {
            if (!answer.Task.IsCompleted)
                World.After(TimeSpan.Zero, () => answer.TrySetResult(reply));
        }
        process.OnGone(() => Complete(null));
        _ = GuardAsync(async () =>
        {
            try
            {
                Complete(await request(view.Actors));
            }
            catch (AskTimeoutException)
            {
                Complete(null);
            }
        });
        return answer.Task;
    }

    public Task<object?> FilesAsync(SimNode node, object request) => AskAsync(node, actors => actors.Files, request);

    public Task<Answer> CallAsync(SimNode node, string service, string action, JsonObject input)
        => CallAsync(node, Call.Of(service, action, input));

    public async Task<Answer> CallAsync(SimNode node, Call call)
        => (await FilesAsync(node, new MakeCall(call)) as CallAnswered)?.Answer ?? Answer.Unavailable("no answer");

    async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception e)
        {
            World.Break("no-exception-in-a-client", e.ToString());
        }
    }

    IEnumerable<string> Report()
    {
        foreach (var node in Nodes.Where(node => node.IsUp))
            yield return $"  {node.Name}: {RollbackStatus.Of(node.System!).Verdict}";
        if (Suspect is not null)
        {
            yield return $"history of {Suspect}:";
            foreach (var operation in History(Suspect).TakeLast(ReportLinesMax))
                yield return $"  {operation}";
        }
        yield return "faults and warnings:";
        foreach (var line in _timeline.TakeLast(ReportLinesMax))
            yield return $"  {line}";
    }
}

static class RandomChoices
{
    public static T Pick<T>(this SimRandom random, IReadOnlyList<T> items) => items[random.Below(items.Count)];

    public static T[] Shuffle<T>(this SimRandom random, IEnumerable<T> items) => [.. items.OrderBy(_ => random.Next())];
}

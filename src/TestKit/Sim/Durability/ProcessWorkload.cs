using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Clients of two stateless process apps, and an operator who deploys good and bad builds, rolls back, scales,
/// restarts and changes secrets. A response names its build, so it shows what was served.</summary>
sealed class ProcessWorkload
{
    public const string Shop = "shop", Sleeper = "sleeper";

    public const string ReleaseOnce = "release-runs-once", NoFailedBuild = "failed-builds-never-serve",
        NoFailedRequest = "calm-requests-succeed";

    public const string Served = "process-served", RolledOut = "rollout-succeeded", Rejected = "rollout-failed",
        Interrupted = "release-interrupted", Woken = "app-woken", Killed = "process-killed";

    const string Build = "BUILD", Flaw = "FLAW";

    /// <summary>A request must succeed if there has been no fault for this long.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    readonly Cluster _cluster;
    readonly SimProcesses _processes;
    readonly SimRandom _random;
    readonly HashSet<string> _releasing = [], _released = [], _served = [], _failed = [];
    TimeSpan _lastFault = -Settling;

    public ProcessWorkload(Cluster cluster, SimProcesses processes)
    {
        (_cluster, _processes, _random) = (cluster, processes, cluster.World.Stream("process-programs"));
        foreach (var app in Apps)
        {
            processes.Programs[$"{app} web"] = ServeAsync;
            processes.Programs[$"{app} release"] = ReleaseAsync;
            processes.Programs[$"{app} worker"] = process => process.ServeAsync(null);
            cluster.SetUp(app, node => DeployAsync(node, app, flaw: ""));
            cluster.Audits.Add(() => AuditAsync(app));
        }
        cluster.World.Every(TimeSpan.FromSeconds(0.5), NoteIncident);
    }

    static string[] Apps => [Shop, Sleeper];

    World World => _cluster.World;

    /// <summary>Follows a change to its end, through any node.</summary>
    /// <returns>Null if the change was refused, began no rollout, or has an unknown outcome.</returns>
    public static async Task<RolloutProgress?> RollOutAsync(Cluster cluster, SimNode node, Call change)
    {
        var answer = await cluster.CallAsync(node, change);
        if (answer.IsRefusal || AppCalls.ReadUpdate(answer) is not { Rollout: { } id } update)
            return null;
        do
        {
            await cluster.SleepAsync(1);
            answer = await cluster.CallAsync(
                cluster.Pick(cluster.World.Stream("rollouts")), ProcessCalls.GetRollout(update.App.Name, id));
        }
        while (answer.IsRefusal ? answer.Code == Refusal.Unavailable : ProcessCalls.ReadProgress(answer).Step != null);
        return answer.IsRefusal ? null : ProcessCalls.ReadProgress(answer);
    }

    public void AddRequests(WorkloadSettings settings) => _cluster.AddClients(settings, async random =>
    {
        var (app, node, began) = (random.Chance(0.05) ? Sleeper : Shop, _cluster.Pick(random), World.Now);
        var wasAsleep = app == Sleeper && !RunningOf(app).Any();
        var response = await RequestAsync(node, app);
        NoteIncident();
        if (response.IsOk)
            World.Hit(wasAsleep ? Woken : Served);
        else if (_lastFault + Settling < began)
            _cluster.Check(NoFailedRequest, app, $"a request of {began} through {node} got {response}");
    });

    public void AddChanges(WorkloadSettings settings) => _cluster.AddClients(settings, random =>
    {
        var (app, node) = (random.Pick(Apps), _cluster.Pick(random));
        return random.Below(9) switch
        {
            0 => RollOutAsync(_cluster, node, AppCalls.Rollback(app)),
            1 => RollOutAsync(_cluster, node, ProcessCalls.Restart(app)),
            2 => RollOutAsync(_cluster, node, AppCalls.SetSecret(app, "KEY", _cluster.NewName("key-"))),
            3 => _cluster.CallAsync(node,
                ProcessCalls.Scale(app, new Dictionary<string, int> { [AppProcess.WebType] = 1 + random.Below(4) })),
            4 or 5 => DeployAsync(node, app, random.Pick([AppProcess.ReleaseType, AppProcess.WebType])),
            _ => DeployAsync(node, app, flaw: ""),
        };
    });

    public void AddKills(WorkloadSettings settings) => _cluster.AddClients(settings, random =>
    {
        if (_processes.Running.ToList() is { Count: > 0 } running && random.Pick(running) is var victim)
        {
            _cluster.Note($"kill '{victim.Command}' on {victim.Node}");
            _lastFault = World.Now;
            victim.Exit(1);
            World.Hit(Killed);
        }
        return Task.CompletedTask;
    });

    void NoteIncident() => _lastFault = _cluster.Incident is null ? _lastFault : World.Now;

    IEnumerable<SimInstance> RunningOf(string app)
        => _processes.Running.Where(process => process.Command.Split(' ')[0] == app);

    async Task<SimResponse> RequestAsync(SimNode node, string app)
        => await _cluster.RunAsync(node, async _ => await _processes.RequestAsync(node, app)) as SimResponse
            ?? new(503, "no answer");

    /// <summary>The flaw is the process type that fails, if any.</summary>
    async Task<bool> DeployAsync(SimNode node, string app, string flaw)
    {
        var build = _cluster.NewName("build-");
        var process = new AppProcess { Web = $"{app} web", Release = $"{app} release", Archives = [new("app", "", 0)] };
        var outcome = await RollOutAsync(_cluster, node, AppCalls.Deploy(new()
        {
            Name = app,
            Vars = new Dictionary<string, string> { [Build] = build, [Flaw] = flaw },
            Process = app == Sleeper ? process with { Idle = TimeSpan.FromSeconds(3) } : process with
            {
                Instances = 2,
                Workers = new Dictionary<string, string> { ["worker"] = $"{app} worker" },
            },
        }));
        if (outcome is null)
            return false;
        World.Hit(outcome.Error?.Split(':')[0] switch
        {
            null => RolledOut,
            "ReleaseInterrupted" => Interrupted,
            _ => Rejected,
        });
        if (outcome.Error is not null)
            _failed.Add(build);
        CheckServed(build);
        return outcome.Error is null;
    }

    async Task<int> ReleaseAsync(SimInstance process)
    {
        var build = process.Spec.Environment[Build];
        _cluster.Check(ReleaseOnce, build, _releasing.Add(build) ? null : $"released again on {process.Node}");
        await process.SleepAsync(1 + _random.Below(6));
        if (process.Spec.Environment[Flaw] == AppProcess.ReleaseType)
            return 1;
        _released.Add(build);
        return 0;
    }

    async Task<int> ServeAsync(SimInstance process)
    {
        var build = process.Spec.Environment[Build];
        _cluster.Check(ReleaseOnce, build, _released.Contains(build) ? null : "started without a successful release");
        await process.SleepAsync(0.2 + _random.Below(3));
        return process.Spec.Environment[Flaw] == AppProcess.WebType ? 1 : await process.ServeAsync(async _ =>
        {
            _served.Add(build);
            CheckServed(build);
            await process.SleepAsync(_random.Chance(0.2) ? 3 : 0.02);
            return process.Version;
        });
    }

    void CheckServed(string build) => _cluster.Check(
        NoFailedBuild, build, _served.Contains(build) && _failed.Contains(build) ? "failed, but got a request" : null);

    /// <summary>Every node serves the live version, and exactly the wanted processes run.</summary>
    async Task<string?> AuditAsync(string name)
    {
        var answer = await _cluster.CallAsync(_cluster.Nodes[0], AppCalls.Get(name));
        if (answer.IsRefusal || AppCalls.ReadApp(answer) is not { Plan: { Rollout: null } plan } app)
            return $"{name} is still rolling out, or cannot be read";
        var process = app.Manifest.Process!;
        var wanted = string.Join(", ", process.Types().Where(_ => name != Sleeper).SelectMany(type
            => Enumerable.Repeat($"{name} {type} {app.Version}", ProcessRules.CountOf(type, plan, process))));
        foreach (var node in _cluster.Nodes)
        {
            if (await RequestAsync(node, name) is var response && response.Text != $"{app.Version}")
                return $"{node} answers {response} instead of version {app.Version} of {name}";
        }
        await _cluster.SleepAsync(2 * (process.Idle?.TotalSeconds ?? 0));
        var running = string.Join(
            ", ", RunningOf(name).Select(one => $"{one.Command} {one.Version}").Order(StringComparer.Ordinal));
        return running == wanted ? null : $"[{running}] run instead of [{wanted}]: {string.Join(", ", plan.Instances)}";
    }
}

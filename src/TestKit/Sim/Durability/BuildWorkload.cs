using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Developers push commits to one app and to the repository of another, and cancel builds.</summary>
sealed class BuildWorkload
{
    public const string Kind = "pushes", RunOnce = "calm-builds-run-once", Stop = "cancelled-builds-stop",
        EndTruly = "builds-end-truly";
    public const string Deployed = "build-deployed", Repeated = "build-repeated", Postponed = "build-postponed",
        Killed = "build-killed", TimedOut = "build-timed-out";

    const string Pushed = "pushed", Followed = "followed", Branch = "main", Broken = "its log names the cause";

    /// <summary>A fault can cost a lease, or delay a report, for this long after its end.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    /// <summary>A silent build reports every three seconds, and so learns that it was cancelled.</summary>
    static readonly TimeSpan StopMax = TimeSpan.FromSeconds(8);

    readonly Cluster _cluster;
    readonly SimBuilds _builds;
    readonly Func<TimeSpan?> _lastRestart;
    readonly Dictionary<string, Commit> _commits = [];
    readonly List<Attempt> _attempts = [];
    TimeSpan _lastIncident = -Settling;

    /// <summary>The function tells when a node has last restarted outside an incident.</summary>
    public BuildWorkload(Cluster cluster, SimBuilds builds, Func<TimeSpan?> lastRestart)
    {
        (_cluster, _builds, _lastRestart) = (cluster, builds, lastRestart);
        builds.Command = RunAsync;
        builds.Repositories[Followed] = new() { [Branch] = NewCommit(Flaw.None) };
        var connect = BuildCalls.Configure(Followed, new() { Repository = "https://git.example/app.git" }, "admin");
        foreach (var app in (string[])[Pushed, Followed])
        {
            cluster.SetUp(app, async node
                => !(await cluster.CallAsync(node, AppCalls.Deploy(ManifestOf(app)))).IsRefusal
                && (app == Pushed || !(await cluster.CallAsync(node, connect)).IsRefusal));
            cluster.Audits.Add(() => AuditAsync(app));
        }
        World.Every(TimeSpan.FromMilliseconds(250),
            () => _lastIncident = cluster.Incident is null ? _lastIncident : Now);
    }

    enum Flaw
    {
        None,

        /// <summary>It is silent for longer than a lease.</summary>
        Slow,
        Broken,
        Endless,

        /// <summary>Its host does not answer the first fetch.</summary>
        Unreachable,
    }

    World World => _cluster.World;

    TimeSpan Now => World.Now;

    public void Add(WorkloadSettings settings) => _cluster.AddClients(settings, async random =>
    {
        var (node, app) = (_cluster.Pick(random), random.Pick([Pushed, Followed]));
        if (random.Chance(0.25))
        {
            await CancelAsync(node, app);
            return;
        }
        var commit = NewCommit(random.Chance(0.4) ? Flaw.None : random.Pick(Enum.GetValues<Flaw>()));
        if (app == Followed)
            _builds.Repositories[app][Branch] = commit;
        await _cluster.CallAsync(node, app == Followed ? BuildCalls.RequestPoll(app)
            : BuildCalls.Submit(new(app, "developer") { Branch = Branch, Commit = commit }));
    });

    static AppManifest ManifestOf(string app) => new() { Name = app, Main = "index.js" };

    string NewCommit(Flaw flaw)
    {
        var id = $"{_commits.Count + 1:x40}";
        _commits[id] = new(flaw, Now);
        return id;
    }

    bool IsCalmSince(TimeSpan time) => _lastIncident + Settling <= time && !(_lastRestart() + Settling > time);

    async Task<string?> RunAsync(SimBuild run)
    {
        var (build, commit) = (run.Job.Build, _commits[run.Job.Build.Commit!]);
        var attempt = new Attempt(build.Id, build.Attempt!.Number, run);
        _attempts.Add(attempt);
        if (build.Attempt.Number - build.Postponed > 1)
        {
            World.Hit(Repeated);
            _cluster.Check(RunOnce, build.App,
                IsCalmSince(commit.Pushed) ? $"build {build.Number} has lost its lease without a fault" : null);
        }
        try
        {
            if (commit.Flaw == Flaw.Unreachable && build.Postponed == 0)
            {
                World.Hit(Postponed);
                throw new Refusal(Refusal.Unavailable, "the repository's host does not answer");
            }
            for (var step = 1; step <= 4; step++)
            {
                run.Log.Add($"step {step} on {run.Node}");
                await run.WorkAsync(0.7);
            }
            await run.WorkAsync(commit.Flaw switch { Flaw.Slow => 40, Flaw.Endless => 3_600, _ => 0 });
            run.Log.Add("the last step");
            var error = commit.Flaw == Flaw.Broken ? Broken : await run.DeployAsync(ManifestOf(build.App));
            attempt.HasDeployed = error is null;
            return error;
        }
        finally
        {
            attempt.HasEnded = true;
        }
    }

    async Task CancelAsync(SimNode node, string app)
    {
        if ((await DescribeAsync(node, app))?.Builds.FirstOrDefault(static one => one.IsOpen) is not { } build)
            return;
        var began = _commits[build.Commit!].Pushed;
        if ((await _cluster.CallAsync(node, BuildCalls.Cancel(app, build.Number))).IsRefusal)
            return;
        var running = _attempts.FindAll(one => one.Build == build.Id && !one.HasEnded);
        await _cluster.SleepAsync(StopMax.TotalSeconds);
        if (running.Exists(static one => one.HasEnded))
            World.Hit(Killed);
        _cluster.Check(Stop, app, IsCalmSince(began) && running.Exists(static one => !one.HasEnded)
            ? $"build {build.Number} still runs {StopMax.TotalSeconds} s after it was cancelled" : null);
    }

    async Task<SourceState?> DescribeAsync(SimNode node, string app)
        => await _cluster.CallAsync(node, BuildCalls.Describe(app)) is { IsRefusal: false } answer
            ? BuildCalls.Read<SourceState>(answer) : null;

    /// <summary>The repository's head must have been built, and every build must have ended.</summary>
    async Task<string?> AuditAsync(string app)
    {
        var node = _cluster.Nodes[0];
        if (await DescribeAsync(node, app) is not { Builds: var builds })
            return $"the builds of {app} cannot be read";
        if (builds.FirstOrDefault(static one => one.IsOpen) is { } open)
            return $"build {open.Number} of {app} is {open.State}";
        if (app == Followed && (builds is not [.., var last] || last.Commit != _builds.Repositories[app][Branch]))
        {
            // It stands for the listing that is due every few minutes.
            await _cluster.CallAsync(node, BuildCalls.RequestPoll(app));
            return $"the head of {app} has no build";
        }
        foreach (var build in builds.Where(static one => one.Attempt is not null))
        {
            var log = await _cluster.CallAsync(node, BuildCalls.Follow(app, build.Number, build.Attempt!.LogStart));
            if (log.IsRefusal)
                return $"the log of build {build.Number} of {app} cannot be read";
            _cluster.Check(EndTruly, $"build {build.Number} of {app}",
                ViolationOf(build, BuildCalls.Read<BuildProgress>(log).Text));
        }
        return null;
    }

    string? ViolationOf(BuildRow build, string log)
    {
        var attempts = _attempts.FindAll(one => one.Build == build.Id);
        var (flaw, isDeployed) = (_commits[build.Commit!].Flaw, build.State == BuildState.Deployed);
        var written = attempts.Find(one => one.Number == build.Attempt!.Number)?.Run.Log.PartAt(0) ?? "";
        if (isDeployed)
            World.Hit(Deployed);
        if (flaw == Flaw.Endless && build.Error?.Contains("quil.builds.time", StringComparison.Ordinal) == true)
            World.Hit(TimedOut);
        if (isDeployed ? flaw is Flaw.Broken or Flaw.Endless : attempts.Exists(static one => one.HasDeployed))
            return $"it is {build.State}, but its command has {(isDeployed ? "failed" : "deployed")}";
        // A member that is lost after its deploy reports no more.
        var isLogWrong = isDeployed ? !written.StartsWith(log, StringComparison.Ordinal)
            : build.Error == Broken && written != log;
        return isLogWrong ? $"its log is '{log}', but its command wrote '{written}'" : null;
    }

    sealed record Commit(Flaw Flaw, TimeSpan Pushed);

    sealed record Attempt(long Build, int Number, SimBuild Run)
    {
        public bool HasEnded { get; set; }

        public bool HasDeployed { get; set; }
    }
}

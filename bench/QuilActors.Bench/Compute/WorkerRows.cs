using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Bench.Idle;
using QuilActors.Bench.S3;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Bench.Compute;

/// <summary>One job on an account's member and on a market's holders, in the processor time of real processes. That
/// includes the nodes' background work while the job runs, so a busy machine raises the ratios. Needs Linux, bubblewrap
/// and clang.</summary>
/// <remarks>The goals are for 200 tasks, which take over an hour of processor time. Unless QUIL_BENCH_TASKS asks for
/// that many, fewer run, and the measured time of a check is weighted by the share of checks in 200 tasks.</remarks>
sealed class WorkerRows(LocalNetwork network, int tasks, Action<string> note)
{
    const int Workers = 2, GoalTasks = 200, DefaultTasks = 12, TaskSeconds = 10, ObjectBytes = 1 << 20;
    const int WarmUpJobs = 2, CalibrationPasses = 500;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);
    static readonly string[] OnMarket = ["--on", "market", "--reveal", "--budget", "2"];

    readonly string _account = Path.Combine(network.Folder, "a1"), _module = Path.Combine(network.Folder, "hash.wasm");
    readonly Stopwatch _clock = Stopwatch.StartNew();
    int _jobs, _passes = 1;

    public static BenchResult[] Run(Action<string> note)
    {
        note($"starting a market with {Workers} workers");
        // A member runs one task for every two processors. It must run as many at once as the workers do, because
        // processors that share a core take longer for the same work while both are busy.
        Environment.SetEnvironmentVariable("DOTNET_PROCESSOR_COUNT", $"{2 * Workers}");
        using var network = new LocalNetwork(1, "--market", "--holders", $"{Workers}", "--cores", "1");
        Environment.SetEnvironmentVariable("DOTNET_PROCESSOR_COUNT", null);
        LocalNetwork.RunIn(network.Folder, "lab", "kill", "a2");
        var isSet = int.TryParse(Environment.GetEnvironmentVariable("QUIL_BENCH_TASKS"), out var tasks) && tasks > 0;
        return new WorkerRows(network, isSet ? tasks : DefaultTasks, note).Measure();
    }

    BenchResult[] Measure()
    {
        Upload();
        var source = NpmPackages.InRepository("bench/QuilActors.Bench/Compute/hash.c");
        NpmPackages.Run("clang", $"--target=wasm32-wasi -O2 -o hash.wasm \"{source}\"", network.Folder);
        for (var i = 0; i < WarmUpJobs; i++)
            RunJob(OnMarket);
        _passes = CalibrationPasses;
        _passes = (int)(CalibrationPasses * TaskSeconds * tasks / RunJob([]).Used.Runner);
        note($"{tasks} tasks of about {TaskSeconds} s on the member, then on the market");
        var (local, _) = RunJob([]);
        var (market, job) = RunJob(OnMarket);
        var checks = (int)job["market"]!["checks"]!;
        var share = tasks >= GoalTasks ? (double)checks / tasks
            : (Workers + ((GoalTasks - Workers) * MarketSpec.DefaultCheckRate)) / GoalTasks;
        note($"a check has the weight {share:0.0000}; this job had {checks} in {tasks} tasks");
        var customer = (market.Member / tasks) + (share * market.Runner / checks);
        var baseline = PerTask("local-task", (local.Member + local.Runner) / tasks);
        return
        [
            baseline, PerTask("market-member", market.Member / tasks), PerTask("market-check", market.Runner / checks),
            PerTask("market-others", market.Others / tasks), PerTask("market-elapsed", market.Elapsed / tasks),
            PerTask("market-vs-local", customer + (market.Others / tasks)).To(baseline).AtMost(1.2),
            PerTask("customer-share", customer).To(baseline).AtMost(0.12),
        ];

        static BenchResult PerTask(string name, double seconds) => new(name, seconds, "s");
    }

    void Upload()
    {
        var file = Path.Combine(network.Folder, "object");
        LocalNetwork.RunIn(_account, "fs", "mb", "jobs");
        for (var i = 0; i < tasks; i++)
        {
            File.WriteAllBytes(file, RandomNumberGenerator.GetBytes(ObjectBytes));
            LocalNetwork.RunIn(_account, "fs", "cp", file, $"fs://jobs/in/{i}");
        }
    }

    (Usage Used, JsonNode Job) RunJob(string[] options)
    {
        var before = Sample();
        var job = LocalNetwork.AskIn(_account, ["app", "job", "run", _module, "--over", "jobs/in/",
            "--out", $"jobs/{++_jobs}/", "--fuel", "1e12", "--detach", .. options, $"{_passes}"]);
        for (var end = _clock.Elapsed + TimeSpan.FromMinutes(10 + tasks); job["ended"] is null && _clock.Elapsed < end;)
        {
            Thread.Sleep(PollInterval);
            job = LocalNetwork.AskIn(_account, "app", "job", "show", $"{job["id"]}");
        }
        return $"{job["state"]}" == nameof(JobState.Succeeded) ? (Sample().Less(before), job)
            : throw new InvalidOperationException($"the benchmark is void: {job}");
    }

    /// <summary>Compilers have ended by then, and so do not count.</summary>
    Usage Sample()
    {
        var nodes = ProcessUsage.ChildrenOf(network.ProcessId);
        var member = nodes.Single(
            id => File.ReadAllText($"/proc/{id}/cmdline").Contains(_account, StringComparison.Ordinal));
        return new(_clock.Elapsed.TotalSeconds, Own(member), Below(member),
            nodes.Where(id => id != member).Sum(id => Own(id) + Below(id)));

        static double Below(int id) => ProcessUsage.ChildrenOf(id).Sum(child => Own(child) + Below(child));

        static double Own(int id)
        {
            using var process = Process.GetProcessById(id);
            return process.TotalProcessorTime.TotalSeconds;
        }
    }

    /// <summary>In seconds.</summary>
    /// <param name="Runner">That of the member.</param>
    /// <param name="Others">The market's node, the holders and their sandboxes.</param>
    readonly record struct Usage(double Elapsed, double Member, double Runner, double Others)
    {
        public Usage Less(Usage other)
            => new(Elapsed - other.Elapsed, Member - other.Member, Runner - other.Runner, Others - other.Others);
    }
}

using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Builds;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for Git and the command of builds. The members run the production workers on it.</summary>
sealed class SimBuilds
{
    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(50);

    /// <summary>Runs an attempt, like <see cref="IBuildRunner.RunAsync"/>.</summary>
    public Func<SimBuild, Task<string?>> Command { get; set; } = static _ => Task.FromResult<string?>(null);

    /// <summary>The commit of each branch, by the app whose repository it is.</summary>
    public Dictionary<string, Dictionary<string, string>> Repositories { get; } = [];

    /// <summary>Lets a test plant a fault in the calls of the workers.</summary>
    public Func<Call, Call> Tamper { get; set; } = static call => call;

    public void Start(SimNodeContext context, NodePorts ports, IActorRef os)
    {
        var table = new TableClient(os);
        var builds = new BuildPorts(ports.Identity, ports.Apps!, new Runner(this, context, table),
            (call, cancel) => table.AskAsync(Tamper(call), cancel));
        context.System.ActorOf(RepositoryPoller.Props(builds), RepositoryPoller.Name);
        context.System.ActorOf(BuildWorker.Props(builds), BuildWorker.Name);
    }

    sealed class Runner(SimBuilds builds, SimNodeContext context, TableClient table) : IBuildRunner
    {
        readonly ActorSystem _system = context.System;

        public TimeSpan TimeMax => SimBuilds.TimeMax;

        public long SpareMemory => 1 << 30;

        public bool HasCaches => false;

        public Task<BuildProblem?> FindProblemAsync(CancellationToken cancel) => Task.FromResult<BuildProblem?>(null);

        public Task TrimCachesAsync(Func<string[], Task<IReadOnlyList<string>>> findUnused) => Task.CompletedTask;

        public async Task<Dictionary<string, string>?> ListAsync(PollJob job, CancellationToken cancel)
        {
            var heads = builds.Repositories[job.App].ToDictionary();
            await _system.Delay(TimeSpan.FromMilliseconds(300));
            return heads;
        }

        public Task<string?> RunAsync(BuildJob job, BuildOutput output, CancellationToken cancel)
            => builds.Command(new(context.Node, job, output.Log, _system, table, cancel));

        public Task<bool> TryFinishWithLogAsync(BuildClaim claim, string? error, string log, CancellationToken cancel)
            => Task.FromResult(false);
    }
}

/// <summary>One attempt at a build, as its command sees it.</summary>
sealed record SimBuild(
    SimNode Node, BuildJob Job, BuildLog Log, ActorSystem System, TableClient Table, CancellationToken Cancel)
{
    /// <summary>Takes virtual time, unless the builder kills the command.</summary>
    public Task WorkAsync(double seconds) => System.Delay(TimeSpan.FromSeconds(seconds)).WaitAsync(Cancel);

    /// <returns>Why it has failed; null after a success.</returns>
    public async Task<string?> DeployAsync(AppManifest manifest)
    {
        var (name, claim) = (Job.Build.App, Job.Claim);
        var answer = await Table.AskAsync(
            AppCalls.Deploy(manifest with { Name = name }, AccessKeyOwner.Deployer(name, claim)));
        return answer.IsRefusal ? answer.Message : null;
    }
}

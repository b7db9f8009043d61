using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Base class of the tests that play the builders of the app shop.</summary>
public abstract class BuildTest
{
    private protected static AppManifest Shop { get; } = new() { Name = "shop", Main = "index.js" };

    private protected ProcessWorld World { get; } = new();

    private protected static string Commit(int number) => $"{number:x40}";

    private protected T Ask<T>(Call call) => BuildCalls.Read<T>(World.Ask(call));

    private protected SourceState State(string app = "shop") => Ask<SourceState>(BuildCalls.Describe(app));

    private protected BuildState[] States(string app = "shop") => [.. State(app).Builds.Select(one => one.State)];

    private protected DeployedApp Live(string app = "shop") => AppCalls.ReadApp(World.Ask(AppCalls.Get(app)));

    private protected void Configure(SourceChange change)
        => World.Ask(BuildCalls.Configure("shop", change, "a")).Open();

    private protected BuildRow Push(int commit = 1, string branch = "main", bool isByAdmin = false) => Ask<BuildRow>(
        BuildCalls.Submit(new("shop", "dev")
        { Archive = new("tar", $"{commit}", 1), Commit = Commit(commit), Branch = branch, IsByAdmin = isByAdmin }));

    private protected BuildJob? Claim(int member = 0, BuildProblem? problem = null)
        => Ask<BuildOffer>(BuildCalls.Claim(ProcessWorld.Members[member], $"n{member}", problem)).Job;

    private protected Answer Deploy(BuildJob job, AppManifest manifest)
    {
        World.Ask(BuildCalls.Review(job.Claim, manifest));
        return World.Ask(AppCalls.Deploy(manifest, AccessKeyOwner.Deployer(job.Build.App, job.Claim)));
    }

    /// <summary>Runs the next build, whose files describe this manifest.</summary>
    private protected BuildRow Build(AppManifest manifest)
    {
        var job = Claim()!;
        Deploy(job, manifest with { Name = job.Build.App });
        World.Ask(BuildCalls.Finish(job.Claim, null)).Open();
        return State(job.Build.App).Builds.Single(one => one.Number == job.Build.Number);
    }

    /// <summary>No webhook asks for it.</summary>
    private protected PollJob NextPoll()
    {
        Skip(RepositoryPoll.IntervalMs);
        return Ask<PollOffer>(BuildCalls.ClaimPoll()).Job!;
    }

    private protected void List(params (string Branch, int Commit)[] heads) => World.Ask(
        BuildCalls.EndPoll(NextPoll(), heads.ToDictionary(one => one.Branch, one => Commit(one.Commit)), null)).Open();

    private protected NetworkEvent[] Events(string kind)
    {
        var tx = new TableTransaction(World.Rows, World.Account, World.Now, count => new byte[count], RowJson.Of);
        return [.. NetworkEvents.After(tx, 0).Where(one => one.Kind == kind)];
    }

    private protected void Skip(long milliseconds)
    {
        World.Now += milliseconds;
        World.Skip(1);
    }
}

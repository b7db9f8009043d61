using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a variable of an app's builds. With it come a build that fails, and a new branch, whose
/// preview is left to expire. A write succeeds only once the members' builders have run both.</summary>
sealed class BuildPart : Part
{
    public const string App = "pushed";

    const string Broken = "its log names the cause";
    const int PollsMax = 20;

    static readonly AppManifest Manifest = new() { Name = App, Main = "index.js" };

    public BuildPart(Cluster cluster, SimBuilds builds)
        : base("builds and previews", cluster)
        => builds.Command = static async build
            => build.Job.Claim.IsPreview ? await build.DeployAsync(Manifest) : Broken;

    public override int Level => ChainLevel.Longevity;

    public override Task SetUpAsync(SimNode node) => CallAsync(node, AppCalls.Deploy(Manifest));

    public override async Task WriteAsync(SimNode node, string record)
    {
        var state = await AskAsync<SourceState>(node, Set(record, "set"));
        if (await BuildAsync(node, "main") is { Error: not Broken } main)
            throw Failure($"the app's build is {main.State}: {main.Error}");
        if (state.Previews.Count < PreviewRules.CountMax
            && await BuildAsync(node, record) is { State: not BuildState.Deployed } preview)
            throw Failure($"the preview's build is {preview.State}: {preview.Error}");
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var source = (await AskAsync<SourceState>(node, BuildCalls.Describe(App))).Source;
        return wanted.Where(record => source?.Variables.ContainsKey(VariableOf(record)) == true);
    }

    public override Task DeleteAsync(SimNode node, string record) => DeleteByAsync(node, Set(record, null));

    static string VariableOf(string record) => record.Replace('-', '_');

    static Call Set(string record, string? value) => BuildCalls.Configure(App,
        new() { Variables = new Dictionary<string, string?> { [VariableOf(record)] = value }, Previews = new() }, "a");

    /// <returns>The build, which is still open if no builder has ended it in time.</returns>
    async Task<BuildRow> BuildAsync(SimNode node, string branch)
    {
        var build = await AskAsync<BuildRow>(
            node, BuildCalls.Submit(new(App, "dev") { Branch = branch, Commit = new('a', 40) }));
        for (var polls = 0; build.IsOpen && polls < PollsMax; polls++)
        {
            var follow = BuildCalls.Follow(build.App, build.Number, build.LogLength);
            build = (await AskAsync<BuildProgress>(node, follow)).Build;
        }
        return build;
    }

    async Task<T> AskAsync<T>(SimNode node, Call call) => BuildCalls.Read<T>(await Cluster.CallAsync(node, call));
}

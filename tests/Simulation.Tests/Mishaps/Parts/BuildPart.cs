using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a variable of an app's builds. With it come a build that fails, and a new branch, whose
/// preview is left to expire. The test plays the builder.</summary>
sealed class BuildPart(Cluster cluster) : Part("builds and previews", cluster)
{
    public const string App = "pushed";

    static readonly AppManifest Manifest = new() { Name = App, Main = "index.js" };

    public override int Level => ChainLevel.Longevity;

    public override Task SetUpAsync(SimNode node) => CallAsync(node, AppCalls.Deploy(Manifest));

    public override async Task WriteAsync(SimNode node, string record)
    {
        var state = await AskAsync<SourceState>(node, Set(record, "set"));
        foreach (var branch in state.Previews.Count < PreviewRules.CountMax ? ["main", record] : (string[])["main"])
            await CallAsync(node, BuildCalls.Submit(new(App, "dev") { Branch = branch, Commit = new('a', 40) }));
        while ((await AskAsync<BuildOffer>(node, BuildCalls.Claim(default, node.Name, null))).Job is { } job)
        {
            await CallAsync(node, BuildCalls.Report(job.Claim, 0, "a line\n"));
            if (job.Claim is { IsPreview: true, App: var name })
                await CallAsync(node, AppCalls.Deploy(Manifest with { Name = name }, Signer.Deployer(name, job.Claim)));
            await CallAsync(node, BuildCalls.Finish(job.Claim, null));
        }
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

    async Task<T> AskAsync<T>(SimNode node, Call call) => BuildCalls.Read<T>(await Cluster.CallAsync(node, call));
}

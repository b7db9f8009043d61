using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class JobTests(FaultNetwork network) : FaultTest(network)
{
    static readonly string[] Training = ["--over", "training/rows/", "--out", "training/models/", "--rounds", "15"];

    [JavaScriptFact]
    public async Task The_sample_trains_the_same_model_on_one_node_on_three_and_with_one_killed()
    {
        var alone = await TrainOnOneNodeAsync();
        Assert.InRange((double)JsonNode.Parse(alone)!["accuracy"]!, 0.99, 1);

        await using var app = await DeploySampleAsync(Network);
        Assert.Equal(alone, await ResultAsync(Network, await app.CommandAsync("job run", Training)));

        var id = $"{(await app.CommandAsync("job run", [.. Training, "--detach"]))["id"]}";
        await Eventually.ReadAsync(() => app.CommandAsync("job show", id), job => (int)job["round"]! > 1);
        await Network.KillAsync(2);
        Assert.Equal(alone, await ResultAsync(Network, await app.CommandAsync("job show", id, "--wait")));
    }

    [JavaScriptFact]
    public async Task A_changed_object_fails_the_job_and_the_command_with_its_key()
    {
        await using var app = await TestApp.DeployAsync(Network, "rewriter", """
            export default {
              fetch: async (request, env) => Response.json(await env.DATA.put('a.txt', 'old')),
              map: object => object.key,
              reduce: ([key], previous, env) => env.DATA.put(key, 'new'),
            };
            """, "bindings.DATA { bucket = rewritten, write = true }");
        await app.GetAsync();
        var (exit, _, error) = await Network.RunAsync(
            "", "app", "job", "run", app.Name, "--over", "rewritten", "--out", "rewriter-results", "--rounds", "2");
        Assert.Contains("a.txt: the object was changed", error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Failed, exit);
        var listed = Assert.Single((await app.CommandAsync("job ls"))["items"]!.AsArray())!;
        Assert.Equal("Failed", $"{(await app.CommandAsync("job cancel", $"{listed["id"]}"))["state"]}");
    }

    static async Task<byte[]> TrainOnOneNodeAsync()
    {
        var single = new SingleNodeNetwork();
        try
        {
            await single.InitializeAsync();
            await using var app = await DeploySampleAsync(single);
            return await ResultAsync(single, await app.CommandAsync("job run", Training));
        }
        finally
        {
            await single.DisposeAsync();
        }
    }

    static async Task<TestApp> DeploySampleAsync(RunningNetwork nodes)
    {
        var app = await TestApp.FromSampleAsync(nodes, "trainer", "job");
        await app.DeployAsync();
        await app.CommandAsync("invoke");
        return app;
    }

    static async Task<byte[]> ResultAsync(RunningNetwork nodes, JsonNode job)
    {
        var path = Path.Combine(nodes.Home, $"{job["id"]}.json");
        await nodes.MustAsync("fs", "cp", $"fs://{job["result"]}", path);
        return await File.ReadAllBytesAsync(path);
    }
}

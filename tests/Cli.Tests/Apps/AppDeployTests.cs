using System.Collections.Concurrent;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppDeployTests(RunningNetwork network)
{
    [JavaScriptFact]
    public async Task A_bad_deploy_names_its_fault_and_changes_nothing()
    {
        const string Good = "export default { fetch: () => new Response('good') }";
        const string Bindings = "bindings { B.bucket = never-created, Q.queue = never-created }\n";
        await using var app = await TestApp.DeployAsync(network, "deploy-bad", Good);
        foreach (var (script, settings, message) in ((string, string, string)[])
        [
            (Good + "\n\nlet = = 1;", "", "index.js:3"),
            (Good + "\nthrow new Error('at the top');", "", "index.js:2"),
            (Good, "triggers = [{ queue = never-created }]", "does not export queue"),
            (Good, "bindings.C.actor = Cart", "does not export Cart"),
        ])
        {
            var (exit, output, error) = await app.WriteScript(script, Bindings + settings).TryDeployAsync();
            Assert.NotEqual(ExitCode.Ok, exit);
            Assert.Contains(message, output + error);
        }
        Assert.Equal("good", await app.GetAsync(node: 1));
        Assert.DoesNotContain("never-created", await network.MustAsync("fs", "ls"));
        Assert.DoesNotContain("never-created", await network.MustAsync("queue", "ls"));
        Assert.Equal(2, await app.WriteScript(Good).DeployAsync());
    }

    [JavaScriptFact]
    public async Task Concurrent_deploys_and_a_rollback_under_load_lose_no_request()
    {
        await using var app = new TestApp(network, "deploy-load");
        await Write("one").DeployAsync();
        using var stop = new CancellationTokenSource();
        var latest = new ConcurrentDictionary<int, string>();
        var clients = Enumerable.Range(0, 6).Select(async client =>
        {
            while (!stop.IsCancellationRequested)
                latest[client] = await app.GetAsync(node: client % 3);
        }).ToList();
        try
        {
            await AllSeeAsync("one");
            Write("two");
            Assert.Equal([2, 3], (await Task.WhenAll(app.DeployAsync(1), app.DeployAsync(2))).Order());
            await AllSeeAsync("two");
            await app.CommandAsync("rollback", "1");
            await AllSeeAsync("one");
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(clients);
        }

        // The call outlasts the switch, and then needs a right that the other version lacks.
        TestApp Write(string version) => app.WriteScript($$"""
            export default { async fetch(request, env) {
              await new Promise(resolve => setTimeout(resolve, 100));
              await env.Q.send('a');
              return new Response('{{version}}');
            } }
            """, $"bindings.Q.queue = deploy-load-{version}");

        Task AllSeeAsync(string version) => Eventually.TrueAsync(() => Task.FromResult(
            clients.Exists(client => client.IsFaulted) || latest.Values.Count(one => one == version) == clients.Count));
    }

    [JavaScriptFact]
    public async Task A_secret_that_the_top_level_needs_cannot_be_removed()
    {
        const string Script = "export default { fetch: (request, env) => new Response(env.TOKEN) }";
        await using var app = await TestApp.DeployAsync(network, "deploy-secret", Script);
        await app.SetSecretAsync("TOKEN", "abc");
        await app.WriteScript("if (!process.env.TOKEN) throw new Error('no token');\n" + Script).DeployAsync();
        Assert.Contains("no token", (await network.RunAsync("", "app", "secret", "rm", app.Name, "TOKEN")).Error);
        Assert.Equal("abc", await app.GetAsync());
    }
}

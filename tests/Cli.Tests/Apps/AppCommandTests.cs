using System.Net;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
public sealed class AppCommandTests(RunningNetwork network)
{
    [JavaScriptFact]
    public async Task A_new_app_is_served_by_all_nodes_and_their_logs_are_merged()
    {
        await using var app = await TestApp.FromSampleAsync(network, "cli-new", "js");
        var output = await network.MustAsync("app", "deploy", app.Folder);
        await app.AssertReachesAllNodesAsync(output);
        Assert.Equal("Hello, world!\n", await network.MustAsync("app", "invoke", "CLI-new/"));
        using var response = await app.SendAsync(HttpMethod.Get, "/?name=%1B[2J", node: 2);
        Assert.Contains("n1 Greeting world", await app.WaitForLogAsync(@"n3 Greeting \u001b[2J"));
        var call = await app.CommandAsync("logs", "--call", response.Headers.GetValues("x-quil-call").Single());
        Assert.Equal(["", "Ok"], call["items"]!.AsArray().Select(line => $"{line!["outcome"]}"));
        Assert.Single((await app.CommandAsync("logs", "--grep", "greeting WORLD"))["items"]!.AsArray());
        var id = response.Headers.GetValues("X-Request-Id").Single();
        Assert.Matches($@"n3 \[request] GET / status=200 duration=\S+ wait=\S+ client=127.0.0.1 \S+ id={id} call=",
            await app.WaitForLogAsync(id));
        Assert.DoesNotContain(id, await app.LogsAsync("--only", "output"), StringComparison.Ordinal);
        Assert.Matches(@"(?s)requests +1, .*p99 +\d.* GET /\s", await network.MustAsync("app", "metrics", app.Name));
        Assert.Empty((await app.CommandAsync("logs", "--until", "1d"))["items"]!.AsArray());
        Assert.Contains("version 1 of the app cli-new", await network.MustAsync("events", "ls", "--subject", app.Name));
        Assert.Equal("ok\n", await app.GetAsync("/.quil/ready"));
        Assert.Matches("cli-new +1 +public +3/3 +2 +0", await network.MustAsync("app", "ls"));
    }

    [JavaScriptFact]
    [Trait("speed", "slow")]
    public async Task Secrets_reach_the_code_survive_a_rollback_and_are_never_shown()
    {
        await using var app = await TestApp.DeployAsync(
            network, "cli-secret", "export default { fetch: (_, env) => new Response(`${env.KEY}`) }");
        Assert.Equal(2, await app.DeployAsync());
        await app.SetSecretAsync("KEY", " cänary\nline\r\n");
        Assert.Equal(1, (int)(await app.CommandAsync("rollback"))["version"]!);
        Assert.Equal(" cänary\nline", await app.GetAsync());
        Assert.DoesNotContain("nary", $"{await app.CommandAsync("show")}{await app.LogsAsync()}");
        Assert.DoesNotContain("nary", await FailAsync(ExitCode.Usage, "secret set cli-secret KEY=canary"));
        Assert.DoesNotContain("nary", await FailAsync(ExitCode.Usage, "secret set cli-secret KEY canary"));
        Assert.Equal("""{"items":[{"name":"KEY"}]}""", (await app.CommandAsync("secret ls")).ToJsonString());
        await app.CommandAsync("secret rm", "KEY");
        Assert.Equal("undefined", await app.GetAsync());
    }

    [JavaScriptFact]
    [Trait("speed", "slow")]
    public async Task Failures_have_a_cause_and_an_exit_code()
    {
        await using var app = await TestApp.DeployAsync(network, "cli-exit", "export const handler = e => e.a.b;");
        Assert.Equal("7\n", (await network.RunAsync("""{"a":{"b":7}}""", "app", "invoke", app.Name, "-")).Output);
        Assert.Contains("index.js:1", await FailAsync(ExitCode.Failed, "invoke cli-exit"));
        Assert.Contains("must be JSON", await FailAsync(ExitCode.Usage, "invoke cli-exit {a"));
        await FailAsync(ExitCode.NotFound, "rollback cli-exit 9");
        await FailAsync(ExitCode.NotFound, "secret rm cli-exit KEY");

        await app.CommandAsync("disable");
        await FailAsync(ExitCode.Conflict, "invoke cli-exit");
        using var refused = await app.SendAsync(HttpMethod.Get, "/");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.False((bool)(await app.CommandAsync("enable"))["isDisabled"]!);

        await app.CommandAsync("rm");
        foreach (var verb in "show logs invoke rollback enable rm".Split(' '))
            Assert.Contains("quil app ls", await FailAsync(ExitCode.NotFound, $"{verb} cli-exit"));
    }

    async Task<string> FailAsync(int expected, string command)
    {
        var (exit, _, error) = await network.RunAsync("", ["app", .. command.Split(' ')]);
        Assert.True(exit == expected, $"`{command}` ended with {exit}: {error}");
        return error;
    }
}

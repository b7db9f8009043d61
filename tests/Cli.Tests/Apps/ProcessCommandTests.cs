using System.Net;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class ProcessCommandTests(RunningNetwork network)
{
    const string Server = """
        import { createServer } from 'node:http';
        const { PORT, QUIL_VERSION, KEY = 'none' } = process.env;
        if (KEY === 'wrong') throw new Error('the key is wrong');
        createServer((_, response) => response.end(`${QUIL_VERSION} ${KEY}`)).listen(PORT);
        """;

    [ProcessFact("node")]
    public async Task A_plain_folder_is_deployed_and_a_failed_change_leaves_it_serving()
    {
        await using var app = new TestApp(network, "plain-folder").Write("server.mjs", Server)
            .Write("Procfile", "web: node server.mjs\nrelease: printf '\\033[1mmig\\033[0mrated\\n'");
        var first = await network.RunAsync("", "app", "deploy", app.Folder, "--public");
        Assert.True(first.Exit == ExitCode.Ok, first.Error);
        Assert.Matches("(?s)uploading app.*migrated", first.Error);
        await app.AssertReachesAllNodesAsync(first.Output);
        Assert.DoesNotContain("uploading", (await app.TryDeployAsync(node: 1)).Error);
        await app.SetSecretAsync("KEY", "right");

        Assert.Contains("the key is wrong", await FailAsync("wrong", "secret", "set", app.Name, "KEY"));
        app.Write("Procfile", "web: seq 1001 1100; exit 3");
        var output = await FailAsync("", "deploy", app.Folder);
        Assert.Matches("(?s)code 3.*1052.*1100", output);
        Assert.DoesNotContain("1050", output);
        app.Write("app.conf", "build = \"expr 600 + 66; false\"");
        Assert.Contains("666", await FailAsync("", "deploy", app.Folder));
        foreach (var node in Enumerable.Range(0, 3))
            Assert.Equal("2 right", await app.GetAsync(node: node));

        await app.CommandAsync("rollback");
        Assert.Equal("1 right", await app.GetAsync());
        app.WriteServer(Server).Write("Procfile", "");
        await network.MustAsync("app", "deploy", app.Folder, "--private");
        using var refused = await app.SendAsync(HttpMethod.Get, "/");
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
    }

    [ProcessFact("node")]
    public async Task Instances_are_scaled_restarted_and_listed_and_commands_run_beside_them()
    {
        await using var app = await TestApp.DeployServerAsync(network, "operated", Server,
            "vars.KEY = set\nsite.folder = dist\nbuild = \"mkdir dist; printf built > dist/a.txt\"");
        Assert.Equal("built", await app.GetAsync("/a.txt"));
        await app.CommandAsync("scale", "web=2");
        Assert.Equal(2, (await app.WebNodesAsync()).Distinct().Count());
        await app.CommandAsync("restart");
        Assert.Matches("operated .* 2/2 running", await network.MustAsync("app", "ls"));
        Assert.Matches("(?s)engine +process.*web: node server.mjs.*web.2",
            await network.MustAsync("app", "show", app.Name));
        Assert.Equal(ExitCode.Usage, (await network.RunAsync("", "app", "scale", app.Name, "mail=1")).Exit);

        // The test's own options follow the arguments, so these cannot come after --.
        var input = new string('x', 300_000);
        Assert.Equal((7, input, "set\n"),
            await network.RunAsync(input, "app", "run", app.Name, "cat; echo $KEY >&2; exit 7"));
        Assert.Equal((0, "$KEY a  b\n", ""),
            await network.RunAsync(input, "app", "run", app.Name, "echo", "$KEY", "a  b"));
        Assert.Contains("needs a container",
            (await network.RunAsync("", "app", "run", app.Name, "id", "--user", "0")).Error);
        Assert.Equal("24 80\r\n", (await network.RunAsync("", "app", "run", app.Name, "stty size", "--tty")).Output);
        var detached = $"{(await app.CommandAsync("run", "echo $((6 * 7)); sleep 600", "--detach"))["instance"]}";
        await Eventually.ReadAsync(
            () => network.MustAsync("app", "logs", app.Name), log => log.Contains($"[{detached}] 42"));
        await app.CommandAsync("stop", detached);
        Assert.Equal("y\n", await Tool.RunAsync("sh", "-c", """dotnet "$@" </dev/null | head -1""", "sh",
            Path.Combine(AppContext.BaseDirectory, "quil.dll"), "app", "run", app.Name, "yes", "--home", network.Home));
        await Eventually.ReadAsync(() => network.MustAsync("app", "ps", app.Name), list => !list.Contains("run."));
    }

    async Task<string> FailAsync(string input, params string[] arguments)
    {
        var (exit, _, error) = await network.RunAsync(input, ["app", .. arguments, "--quiet"]);
        Assert.True(exit == ExitCode.Failed, error);
        return error;
    }
}

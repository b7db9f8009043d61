using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Remote;

/// <summary>Commands from an empty home, over TLS to n2, with tokens that n1 has created.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class LoginTests(RunningNetwork network) : IDisposable
{
    readonly string _laptop = Directory.CreateTempSubdirectory("quil-laptop-").FullName;

    string Url => $"https://127.0.0.1:{network.Layout.Nodes[1].AdminTlsPort}";

    public void Dispose() => Directory.Delete(_laptop, recursive: true);

    [Fact]
    public async Task Commands_follow_the_context_or_say_why_they_cannot()
    {
        var token = await LoginAsync("viewer", "read-only");
        foreach (var command in (string[])["status", "earn now", "fs ls", "queue ls", "app ls", "env --help"])
            await ExpectAsync(ExitCode.Ok, command);
        Assert.Contains("scope read-only", await ExpectAsync(ExitCode.Denied, "fs mb from-laptop"));
        Assert.Contains("never sends", await ExpectAsync(ExitCode.Usage, "env"));
        await ExpectAsync(ExitCode.Usage, "status --node n3");
        await ExpectAsync(ExitCode.NotFound, "status --context other");
        Assert.DoesNotContain(token, await ExpectAsync(ExitCode.Ok, "context ls -o json"));

        await ExpectAsync(ExitCode.Ok, "context use local");
        await ExpectAsync(ExitCode.Unavailable, "status");
        await ExpectAsync(ExitCode.Ok, "status --context viewer");
        await ExpectAsync(ExitCode.Ok, "logout viewer");
        Assert.DoesNotContain(token, await File.ReadAllTextAsync(Path.Combine(_laptop, "contexts.json")));
    }

    [Fact]
    public async Task A_read_only_token_sees_only_the_names_of_variables()
    {
        await using var app = new TestApp(network, "masked").Write("public/index.html", "hi");
        await app.Configure("site.folder = public\nvars.PASSWORD = hunter2").DeployAsync();
        await LoginAsync("masked", "read-only");
        var shown = await ExpectAsync(ExitCode.Ok, "app show masked -o json");
        Assert.Contains("PASSWORD", shown);
        Assert.DoesNotContain("hunter2", shown);
    }

    [Fact]
    public async Task A_failed_login_stores_nothing()
    {
        Assert.Contains("--ca-file", await ExpectAsync(ExitCode.Unavailable, $"login {Url}", "token"));
        var named = $"http://n2.localhost:{network.Layout.Nodes[1].AdminPort}";
        Assert.Contains("unencrypted", await ExpectAsync(ExitCode.Usage, $"login {named}"));
        await ExpectAsync(ExitCode.Denied, $"login {network.Layout.Nodes[1].AdminUrl}", "wrong");
        Assert.Empty(Directory.GetFiles(_laptop));
    }

    [Fact]
    public async Task A_deploy_token_regains_no_removed_right_by_a_deploy_or_a_rollback()
    {
        const string Site = "site.folder = public", WithHost = Site + "\nhttp.hosts = [confined.test]";
        await using var app = new TestApp(network, "confined").Configure(WithHost).Write("public/index.html", "hi");
        await app.DeployAsync();
        await LoginAsync("pipeline", "deploy:confined");
        await ExpectAsync(ExitCode.Ok, $"app deploy {app.Folder}");
        await app.Configure(Site).DeployAsync();

        app.Configure(WithHost);
        Assert.Contains("http.hosts", await ExpectAsync(ExitCode.Denied, $"app deploy {app.Folder}"));
        Assert.Contains("http.hosts", await ExpectAsync(ExitCode.Denied, "app rollback confined"));
        app.Configure($"{Site}\nname = unconfined");
        Assert.Contains("only the app", await ExpectAsync(ExitCode.Denied, $"app deploy {app.Folder}"));
    }

    [ProcessFact("node")]
    [Trait("speed", "slow")]
    public async Task A_deploy_token_reuses_only_the_archives_of_its_live_version()
    {
        const string Server = "import http from 'http'; http.createServer((_, r) => r.end()).listen(process.env.PORT);";
        await using var app = await TestApp.DeployServerAsync(network, "uploader", Server);
        await LoginAsync("uploader", "deploy:uploader");
        app.WriteServer($"{Server} // changed");
        await ExpectAsync(ExitCode.Ok, $"app deploy {app.Folder}");
        app.WriteServer(Server);
        Assert.Contains("uploading", await ExpectAsync(ExitCode.Ok, $"app deploy {app.Folder}"));
        Assert.Contains("reusing", await ExpectAsync(ExitCode.Ok, $"app deploy {app.Folder}"));
    }

    async Task<string> LoginAsync(string name, string scope)
    {
        var token = await network.MustAsync("admin-token", "create", name, "--scope", scope);
        var roots = LocalAuthority.BundleFile(network.Layout.KeysFolder);
        await ExpectAsync(ExitCode.Ok, $"login {Url} --name {name} --ca-file {roots}", token);
        return token.Trim();
    }

    async Task<string> ExpectAsync(int expected, string command, string input = "")
    {
        var (exit, output, error) = await network.RunAsync(input, [.. command.Split(' '), "--home", _laptop]);
        Assert.True(exit == expected, $"quil {command} exited with {exit}: {error}");
        return output + error;
    }
}

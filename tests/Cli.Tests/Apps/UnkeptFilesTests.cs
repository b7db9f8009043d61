using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>No planned change discards the files that an app has outside its volumes.</summary>
[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class UnkeptFilesTests(RunningNetwork network)
{
    /// <summary>A POST appends to the file at its path, and every request returns that file.</summary>
    const string Server = """
        import { createServer } from 'node:http';
        import fs from 'node:fs';
        import { dirname } from 'node:path';
        createServer(({ method, url }, response) => {
          if (method === 'POST') {
            fs.mkdirSync(dirname(url), { recursive: true });
            fs.appendFileSync(url, '+');
          }
          response.end(url !== '/' && fs.existsSync(url) ? fs.readFileSync(url) : 'none');
        }).listen(process.env.PORT);
        """;

    const string Photo = "/app/uploads/photo";

    [ProcessFact("node")]
    public async Task Each_change_is_refused_until_the_user_agrees()
    {
        await using var app = await TestApp.DeployServerAsync(network, "unkept", Server);
        await app.DeployAsync();
        await app.PostAsync(Photo);
        var node = network.Layout.Nodes[(await app.WebNodesAsync())[0]].Name;
        string[][] changes =
        [
            ["app", "deploy", app.Folder], ["app", "restart", app.Name], ["app", "secret", "set", app.Name, "KEY"],
            ["app", "secret", "set", app.Name, "KEY", "--build"], ["app", "rollback", app.Name],
            ["app", "disable", app.Name], ["app", "scale", app.Name, "web=0"], ["app", "access", app.Name, "--private"],
            ["app", "rm", app.Name], ["server", "drain", node],
        ];

        foreach (var change in changes)
        {
            var (exit, _, error) = await network.RunAsync("value", change);
            Assert.True(exit == ExitCode.Conflict, $"{string.Join(' ', change)}: {error}");
            Assert.Matches($"(?s){Photo}.*--volume /app,.*--discard-files", error);
        }
        await app.CommandAsync("scale", "web=2");
        await app.CommandAsync("scale", "web=1");
        await Eventually.ReadAsync(() => app.GetAsync(Photo), text => text == "+");

        await app.CommandAsync("restart", "--discard-files");
        Assert.Equal("none", await app.GetAsync(Photo));
        await app.PostAsync(Photo);
        await app.WriteServer(Server, "scratch = /app/uploads").DeployAsync();
        await app.PostAsync(Photo);
        await app.CommandAsync("restart");
    }

    [ProcessFact("node", FilesApp.Needs)]
    public async Task A_new_volume_takes_the_files_also_after_a_failed_attempt()
    {
        const string Volumes = "volume = [/app/uploads, /data]";
        await using var app = new TestApp(network, "taken-files").Write("uploads/logo", "shipped");
        await app.WriteServer(Server).DeployAsync();
        string[] files = [Photo, "/data/rows/first"];
        foreach (var file in files.Append("/app/uploads/logo"))
            await app.PostAsync(file);

        Assert.Equal(ExitCode.Failed, (await app.WriteServer("process.exit(3)", Volumes).TryDeployAsync()).Exit);
        foreach (var file in files)
            Assert.Equal("++", await app.PostAsync(file));

        await app.WriteServer(Server, $"{Volumes}\nprocess.release = \"test -f {Photo}\"").DeployAsync();
        await app.CommandAsync("restart");
        foreach (var file in files)
            Assert.Equal("++", await app.GetAsync(file));
        Assert.Equal("shipped+", await app.GetAsync("/app/uploads/logo"));
    }

    [ProcessFact("node", FilesApp.Needs)]
    public async Task An_app_that_writes_files_keeps_its_folder_and_its_code_follows_the_deploys()
    {
        await using var app = new TestApp(network, "kept-app").Configure("").Write("server.mjs", Server)
            .Write("Procfile", "web: node server.mjs").Write("page", "1").Write("rows", "1").Write("old/page", "1");
        await app.Write("package.json", "{}").Configure("build = \"mkdir node_modules; echo -n 1 >node_modules/a\"")
            .DeployAsync();
        await app.PostAsync(Photo);
        await app.PostAsync("/app/rows");

        Directory.Delete(Path.Join(app.Folder, "old"), recursive: true);
        var (exit, output, error) = await app.Write("page", "2").Write("rows", "2").TryDeployAsync();

        Assert.True(exit == ExitCode.Ok, error);
        Assert.Contains("keeps its own app/rows", output + error);
        Assert.Equal("+ 1+ 2 none 1", await ReadAsync());
        await app.CommandAsync("rollback");
        Assert.Equal("+ 1+ 1 1 1", await ReadAsync());

        async Task<string> ReadAsync() => string.Join(' ', await Task.WhenAll(
            ((string[])[Photo, "/app/rows", "/app/page", "/app/old/page", "/app/node_modules/a"])
            .Select(path => app.GetAsync(path))));
    }

    [ProcessFact("node", FilesApp.Needs)]
    public async Task The_advised_volume_takes_a_file_among_the_code()
    {
        await using var app = await TestApp.DeployServerAsync(network, "taken-app", Server);
        await app.PostAsync("/app/rows");
        var asFile = await app.WriteServer(Server, "volume = /app/rows").TryDeployAsync();
        Assert.Contains("has a file there", asFile.Error);

        await app.WriteServer(Server.Replace("'none'", "'new'"), "volume = /app").DeployAsync();

        Assert.Equal(("+", "new"), (await app.GetAsync("/app/rows"), await app.GetAsync()));
    }

    [ProcessFact("node")]
    public async Task A_build_on_a_member_remembers_its_folder_too()
    {
        await using var app = new TestApp(network, "same-remote").Write("index.html", "own");
        await using var other = new TestApp(network, "far-away").Write("same-remote/index.html", "other");
        await network.MustAsync("app", "deploy", app.Folder, "--remote");

        var (exit, _, error) = await network.RunAsync("", "app", "deploy", Path.Join(other.Folder, app.Name));

        Assert.True(exit == ExitCode.Conflict, error);
        await network.MustAsync("app", "deploy", app.Folder);
    }

    [ProcessFact("node")]
    public async Task A_folder_does_not_replace_the_app_of_another_with_its_name()
    {
        await using var app = new TestApp(network, "same-name").Write("server.js", Server)
            .Write("Procfile", "web: node --input-type=module < server.js");
        await using var other = new TestApp(network, "elsewhere").Write("same-name/index.html", "other");
        var folder = Path.Join(other.Folder, app.Name);
        await network.MustAsync("app", "deploy", app.Folder, "--public");
        await app.DeployAsync();

        var (exit, _, error) = await network.RunAsync("", "app", "deploy", folder);
        Assert.True(exit == ExitCode.Conflict, error);
        Assert.Equal("none", await app.GetAsync());

        await network.MustAsync("app", "deploy", folder, "--name", app.Name);
        await network.MustAsync("app", "deploy", folder);
    }
}

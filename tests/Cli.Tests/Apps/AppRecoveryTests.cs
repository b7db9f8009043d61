using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(SingleNodeNetwork))]
[Trait("speed", "slow")]
public sealed class AppRecoveryTests(SingleNodeNetwork network) : IDisposable
{
    readonly DirectoryInfo _backups = Directory.CreateTempSubdirectory("quil-test-");

    [JavaScriptFact]
    public async Task Apps_survive_a_restart_and_a_restore_from_a_backup()
    {
        var (node, backup) = (network.Layout.Nodes[0], Path.Combine(_backups.FullName, "backup"));
        await using var app = new TestApp(network, "recovered");
        await DeployAsync(app, "one");
        await app.SetSecretAsync("TOKEN", "abc");
        await DeployAsync(app, "two");

        await network.WithoutAsync(0, () => network.MustAsync("backup", "create", backup));
        await ExpectAsync(app, "two");

        await network.WithoutAsync(0, () =>
        {
            Directory.Delete(Path.Combine(node.Folder, "data"), recursive: true);
            return network.MustAsync("backup", "restore", backup, "--node", node.Name);
        });
        await ExpectAsync(app, "two");
        await Eventually.ReadAsync(
            () => network.RunAsync("", "app", "rollback", app.Name, "1"), result => result.Exit == ExitCode.Ok);
        await ExpectAsync(app, "one");
    }

    [ProcessFact(NotesApp.Needs, FilesApp.Needs)]
    public async Task A_backup_of_a_running_node_has_process_apps_with_their_databases_and_history()
    {
        var (node, backup) = (network.Layout.Nodes[0], Path.Combine(_backups.FullName, "backup"));
        var check = await NotesApp.FillAsync(network);

        await network.MustAsync("backup", "create", backup);
        await network.WithoutAsync(0, () =>
        {
            Directory.Move(Path.Combine(node.Folder, "data"), Path.Combine(node.Folder, "lost"));
            return network.MustAsync("backup", "restore", backup, "--node", node.Name);
        });

        await check(network);
    }

    [ProcessFact(NotesApp.Needs, FilesApp.Needs)]
    public async Task One_app_of_a_scheduled_backup_gets_back_its_data_or_comes_back_whole()
    {
        await using TestApp rows = await NotesApp.DeployAsync(network, "one-rows"), copy = new(network, "one-copy");
        await using var files = await FilesApp.DeployAsync(network, "one-files");
        await rows.CommandAsync("db shell", "create table bulk as select randomblob(3000000)");
        await files.SetSecretAsync("TOKEN", "abc");
        await Task.WhenAll(rows.GetAsync("/a"), files.GetAsync("/a"));
        await network.MustAsync("backup", "schedule", _backups.FullName);
        await network.MustAsync("backup", "now");
        await network.MustAsync("backup", "unschedule");
        await Task.WhenAll(rows.GetAsync("/b"), files.CommandAsync("rm", "--purge"));

        await RestoreAsync(rows, "--as", copy.Name);
        Assert.Equal(("a b", "a"), (await rows.GetAsync(), await NotesApp.ReadAsync(copy)));
        Assert.Contains("to undo it", (await RestoreAsync(rows)).Output);
        await RestoreAsync(files);
        Assert.Equal(("a", "shipped a"), (await rows.GetAsync(), await files.GetAsync()));
        Assert.Equal("abc", (await network.MustAsync("app", "run", files.Name, "printenv", "TOKEN")).Trim());

        File.Delete(Directory.GetFiles($"{_backups}/packs", "*", SearchOption.AllDirectories)
            .MaxBy(static pack => new FileInfo(pack).Length)!);
        await rows.GetAsync("/c");
        Assert.Matches("missing or damaged", (await RestoreAsync(rows)).Error);
        Assert.Equal("a c", await rows.GetAsync());

        Task<(int Exit, string Output, string Error)> RestoreAsync(TestApp app, params string[] more)
            => network.RunAsync("", ["backup", "restore", _backups.FullName, "--app", app.Name, .. more]);
    }

    public void Dispose() => _backups.Delete(recursive: true);

    static Task<int> DeployAsync(TestApp app, string version) => app.Write("www/page.txt", version).WriteScript(
        $$"""export default { fetch: (request, env) => new Response('{{version}} ' + env.TOKEN) }""",
        "site.folder = www").DeployAsync();

    static async Task ExpectAsync(TestApp app, string version)
    {
        await Eventually.ReadAsync(() => ReadAsync(app, "/code"), text => text == $"{version} abc");
        await Eventually.ReadAsync(() => ReadAsync(app, "/page.txt"), text => text == version);
    }

    static async Task<string> ReadAsync(TestApp app, string path)
    {
        using var response = await app.SendAsync(HttpMethod.Get, path);
        return await response.Content.ReadAsStringAsync();
    }
}

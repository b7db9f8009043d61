using QuilActors.Cli.Shell;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class AppRecoveryTests(FaultNetwork network) : FaultTest(network)
{
    [JavaScriptFact]
    public async Task Apps_survive_a_restart_of_all_nodes_and_a_restore_from_a_backup()
    {
        await using var app = new TestApp(Network, "recovered");
        await DeployAsync("one");
        await app.SetSecretAsync("TOKEN", "abc");
        await DeployAsync("two");

        await KillAllAsync();
        var backup = Directory.CreateTempSubdirectory("quil-test-");
        try
        {
            var folder = Path.Combine(backup.FullName, "backup");
            await Network.MustAsync("backup", "create", folder);
            await Network.HealAsync();
            await ExpectAsync("two");

            await KillAllAsync();
            foreach (var node in Network.Layout.Nodes)
            {
                Directory.Delete(Path.Combine(node.Folder, "data"), recursive: true);
                await Network.MustAsync("backup", "restore", folder, "--node", node.Name);
            }
        }
        finally
        {
            backup.Delete(recursive: true);
        }
        await Network.HealAsync();
        await ExpectAsync("two");
        await Eventually.ReadAsync(
            () => Network.RunAsync("", "app", "rollback", app.Name, "1"), result => result.Exit == ExitCode.Ok);
        await ExpectAsync("one");

        Task DeployAsync(string version) => app.Write("www/page.txt", version).WriteScript(
            $$"""export default { fetch: (request, env) => new Response('{{version}} ' + env.TOKEN) }""",
            "site.folder = www").DeployAsync();

        async Task ExpectAsync(string version)
        {
            for (var node = 0; node < 3; node++)
            {
                await Eventually.ReadAsync(() => ReadAsync(app, "/code", node), text => text == $"{version} abc");
                await Eventually.ReadAsync(() => ReadAsync(app, "/page.txt", node), text => text == version);
            }
        }
    }

    static async Task<string> ReadAsync(TestApp app, string path, int node)
    {
        using var response = await app.SendAsync(HttpMethod.Get, path, node: node);
        return await response.Content.ReadAsStringAsync();
    }

    Task KillAllAsync() => Task.WhenAll(Enumerable.Range(0, 3).Select(Network.KillAsync));
}

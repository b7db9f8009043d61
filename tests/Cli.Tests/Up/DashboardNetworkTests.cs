using System.Diagnostics;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Stripes;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Host.Tests.Ui;

namespace QuilActors.Cli.Tests.Up;

/// <summary>All pages of the dashboard, on three real nodes that allow every action.</summary>
[Trait("speed", "slow")]
public sealed class DashboardNetworkTests(DashboardNetworkTests.Network network)
    : IClassFixture<DashboardNetworkTests.Network>
{
    const string Script = "export default { fetch: () => new Response('hello') };";

    const string Server = """
        import { createServer } from 'node:http';
        import { DatabaseSync } from 'node:sqlite';
        new DatabaseSync(process.env.DATABASE_PATH).exec('create table if not exists notes (text)');
        createServer((_, response) => response.end()).listen(process.env.PORT);
        """;

    [ProcessFact("chromium", "npm")]
    public async Task A_double_click_runs_no_action_twice_and_answers_no_question()
    {
        await using var app = await TestApp.DeployServerAsync(network, "twice", Server, "database = on");
        await app.SetSecretAsync("KEY", "value");
        await network.MustAsync("fs", "mb", "clicked");
        await network.MustAsync("fs", "cp", Path.Combine(app.Folder, "app.conf"), "fs://clicked/app.conf");
        await network.MustAsync("queue", "create", "clicked");
        await network.MustAsync("kms", "create", "clicked");
        await network.MustAsync("access", "create", "clicked");

        await BrowseAsync(network, "actions", "n1");
    }

    [ChromiumFact]
    public async Task No_page_claims_health_while_its_node_is_frozen_cut_off_or_killed()
    {
        await using var app = await TestApp.DeployAsync(network, "watched", Script);
        try
        {
            await BrowseAsync(network, "outages", "n3", $"{network.Devnet.Nodes[2].ProcessId}");
        }
        finally
        {
            network.Devnet.SetLinks(LabLinks.None);
            await network.WithoutAsync(2, static () => Task.CompletedTask);
        }
    }

    [ProcessFact("chromium", "npm")]
    public async Task The_pages_lose_and_expose_nothing_unasked_and_keep_the_users_place()
    {
        await using var removed = await TestApp.DeployServerAsync(network, "gone", Server, "database = on");
        await removed.CommandAsync("rm");
        await using var app = await TestApp.DeployAsync(network, "closed", Script);
        await app.DeployAsync();

        await BrowseAsync(network, "care", "n1", removed.Name, app.Name);
    }

    [ProcessFact("chromium", "npm", "git", "busybox", "redis-server", "newuidmap")]
    public Task The_forms_deploy_a_repository_with_a_preview_and_a_compose_file_with_a_database()
        => BrowseAsync(network, "sources", "n1", network.OutboundUrl, Path.Combine(network.Home, "repositories"));

    [ChromiumFact]
    public async Task A_holder_has_pages_for_its_earnings_offer_and_deals()
    {
        await using var holders = await HolderNetwork.StartAsync(1);
        await BrowseAsync(holders, "holder", "h1");
    }

    /// <summary>Runs a script, and cuts n3 off or heals the network when the script prints that.</summary>
    static async Task BrowseAsync(RunningNetwork network, string script, string node, params string[] arguments)
    {
        var link = (await network.MustAsync("dashboard", "--node", node)).Trim();
        using var browser = Process.Start(new ProcessStartInfo("node",
        [
            ChromiumFactAttribute.ScriptOf(script), ChromiumFactAttribute.Playwright, ChromiumFactAttribute.Browser!,
            link, Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? "", .. arguments,
        ])
        { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var errors = browser.StandardError.ReadToEndAsync();
        while (await browser.StandardOutput.ReadLineAsync() is { } request)
        {
            var sides = LabLinks.ReadSides("n1,n2|n3", ["n1", "n2", "n3"], out _)!;
            network.Devnet.SetLinks(request == "cut" ? LabLinks.None with { Sides = sides } : LabLinks.None);
        }
        await browser.WaitForExitAsync();
        Assert.True(browser.ExitCode == 0, await errors);
    }

    public sealed class Network : RunningNetwork
    {
        internal override Devnet CreateDevnet(DevnetLayout layout)
            => new(layout, allowWrite: true, [$"quil.builds.outbound=[\"{OutboundUrl}\"]"]);
    }
}

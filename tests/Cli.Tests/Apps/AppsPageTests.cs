using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Tests.Ui;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppsPageTests(RunningNetwork network)
{
    const string Settings = """
        bindings {
          CARTS { actor = Cart }
          FILES { bucket = page-files, write = true }
        }
        triggers = [{ bucket = page-files, prefix = "in/" }]
        """;

    const string Script = """
        const markup = '<img src=x onerror=alert(1)>';
        export class Cart {
          constructor(ctx) { this.storage = ctx.storage; }
          add() { return this.storage.put('items', 1); }
        }
        export default {
          async fetch(request, env) {
            if (request.method === 'GET') return new Response(env.LABEL);
            await env.FILES.put('in/a', 'a');
            await env.CARTS.send(markup, 'add');
            console.log(markup);
            return new Response();
          },
          queue() { throw new Error(markup); },
          map: () => 1,
          reduce: () => 1,
        };
        """;

    [ChromiumFact]
    public async Task The_dashboard_shows_an_app_as_text_and_rolls_it_back()
    {
        await using var site = await TestApp.FromSampleAsync(network, "page-site", "site");
        await using var app = await TestApp.DeployAsync(network, "page-shop", Script, $"{Settings}\nvars.LABEL = one");
        await app.PostAsync("/");
        await site.DeployAsync();
        await app.WriteScript(Script, $"{Settings}\nvars.LABEL = two").DeployAsync();
        await app.SetSecretAsync("API_KEY", "canary");
        await app.CommandAsync("job run", "--over", "page-files/in/", "--out", "page-files/out/");

        await BrowseAsync("apps");
        Assert.Equal("one", await app.GetAsync());
    }

    [ProcessFact("chromium", "npm", "python3")]
    public async Task The_dashboard_shows_instances_and_databases_and_scales_an_app()
    {
        await using var server = await TestApp.FromSampleAsync(network, "page-server", "node");
        await using var guestbook = await TestApp.FromSampleAsync(network, "page-guestbook", "sqlite");
        await Task.WhenAll(server.DeployAsync(), guestbook.DeployAsync());
        foreach (var node in Enumerable.Range(0, 3))
            await guestbook.PostAsync("/", "hello", node);
        Assert.Matches("database +.* KiB, replicating", await network.MustAsync("app", "show", guestbook.Name));

        await BrowseAsync("processes");
        Assert.Equal(2, (await server.WebNodesAsync()).Length);
    }

    async Task BrowseAsync(string script) => await Tool.RunAsync("node",
        ChromiumFactAttribute.ScriptOf(script), ChromiumFactAttribute.Playwright, ChromiumFactAttribute.Browser!,
        (await network.MustAsync("dashboard")).Trim(), Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? "");
}

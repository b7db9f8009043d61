using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppLinkTests(RunningNetwork network)
{
    const string Target = """
        import { createServer } from 'node:http';
        createServer((request, response) => request.url === '/held' ? response.write('open') : response.end('reached'))
          .listen(process.env.PORT);
        """;

    const string Source = """
        import { createServer, get } from 'node:http';
        let closed;
        createServer(({ url }, response) => {
          if (url === '/') return response.end();
          if (url === '/closed') return closed.then(() => response.end('closed'));
          get(`http://link-target.internal${url}`, { agent: false }, answer => {
            if (url === '/held') closed = new Promise(done => answer.on('error', () => {}).on('close', done));
            answer.once('data', text => response.end(text));
          }).on('error', () => response.end('refused'));
        }).listen(process.env.PORT);
        """;

    [ProcessFact("node")]
    public async Task A_link_lasts_from_its_addition_to_its_removal_which_also_ends_its_connections()
    {
        await using var target = await TestApp.DeployServerAsync(network, "link-target", Target);
        await using var source = await TestApp.DeployServerAsync(network, "link-source", Source);
        Assert.Equal("refused", await source.GetAsync("/once"));

        await source.CommandAsync("link add", "Link-Target");
        await source.CommandAsync("restart");
        Assert.Equal(("reached", "open"), (await source.GetAsync("/once"), await source.GetAsync("/held")));
        var removal = await network.RunAsync("", "app", "rm", target.Name);
        Assert.NotEqual(ExitCode.Ok, removal.Exit);
        Assert.Contains("quil app link rm link-source link-target", removal.Error);

        await source.CommandAsync("link rm", target.Name);
        Assert.Equal(("closed", "refused"), (await source.GetAsync("/closed"), await source.GetAsync("/once")));
    }
}

using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Market;

[Collection(nameof(RunningNetwork))]
public sealed class MarketCommandTests(RunningNetwork network)
{
    [Fact]
    public async Task A_new_network_has_a_closed_market_whose_file_names_every_member()
    {
        var status = await Eventually.ReadAsync(
            () => network.RunAsync("", "market", "status"), static result => result.Exit == ExitCode.Ok);
        Assert.Matches("state +closed", status.Output);

        var file = await Eventually.ReadAsync(async () => MarketFile.Parse(await network.MustAsync("market", "file")),
            static read => read.Nodes.Count >= 3);
        Assert.Equal(GenesisSetup.Read(network.Layout.GenesisFile).FirstSelector(), file.Genesis.FirstSelector());
        Assert.Equal(
            network.Layout.Nodes.Select(node => node.P2pPort), file.Nodes.Select(node => (int)node.Port).Order());

        Assert.Contains("a private network", (await network.RunAsync("", "market", "file")).Error);

        Assert.Equal(ExitCode.Usage, (await network.RunAsync("", "market", "open")).Exit);

        var (exit, _, error) = await network.RunAsync("", "token", "balance", "--market");
        Assert.Equal(ExitCode.Conflict, exit);
        Assert.Contains("quil account join", error, StringComparison.Ordinal);
    }
}

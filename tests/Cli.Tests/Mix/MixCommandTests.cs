using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Protocols.Comms;

namespace QuilActors.Cli.Tests.Mix;

[Collection(nameof(RunningNetwork))]
public sealed class MixCommandTests(RunningNetwork network)
{
    [Fact]
    public async Task Stats_of_three_nodes_say_what_the_mix_lacks()
    {
        var (exit, output, error) = await network.RunAsync("", "mix", "stats");
        Assert.Equal((ExitCode.Ok, Experiments.Notice), (exit, error.Trim()));
        Assert.Matches(@"Unavailable: .* needs 6 members, and this network has 3\s+hint +quil up --nodes 6", output);
        var json = JsonElement.Parse(await network.MustAsync("mix", "stats", "-o", "json"));
        Assert.Equal("on-demand", json.GetProperty("run").GetString());
        Assert.True(json.GetProperty("experimental").GetBoolean());
    }
}

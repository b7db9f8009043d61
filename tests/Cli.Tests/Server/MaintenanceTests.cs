using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Server;

[Collection(nameof(RunningNetwork))]
public sealed class MaintenanceTests(RunningNetwork network)
{
    [Fact]
    public async Task One_of_three_servers_can_be_drained()
    {
        await Eventually.TrueAsync(async () => (await ListAsync()).All(one => one.Usage is { Fault: null }));
        try
        {
            await network.MustAsync("server", "drain", "--node", "n3");
            var (exit, _, error) = await network.RunAsync("", "server", "drain", "N2");
            Assert.Equal(ExitCode.Conflict, exit);
            Assert.Contains("stopping n2 would cost the majority", error);
            Assert.Equal([false, false, true], (await ListAsync()).Select(one => one.IsDrained));
        }
        finally
        {
            await network.MustAsync("server", "resume", "n3");
        }
        Assert.All(await ListAsync(), one => Assert.True(one is { IsDrained: false, Usage.DiskBytes: > 1 }));
    }

    async Task<ServerView[]> ListAsync() => [.. (await network.MustAsync("server", "ls", "-o", "jsonl"))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => JsonSerializer.Deserialize(line, ServerJson.Default.ServerView)!)];
}

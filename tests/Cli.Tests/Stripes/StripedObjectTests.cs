using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Stripes;

public sealed class StripedObjectTests
{
    [ClientFact(ServiceTests.Boto3)]
    [Trait("speed", "slow")]
    public async Task S3_works_on_striped_objects_and_answers_503_without_their_holders()
    {
        await using var network = await HolderNetwork.StartAsync(holders: 3);
        await RunAsync(network, "write");
        await network.MustAsync("storage", "code", "2/3");
        await Eventually.ReadAsync(() => network.MustAsync("fs", "df", "-o", "jsonl"),
            static json => JsonSerializer.Deserialize(json, AdminJson.Default.StorageView)!.StoredBytes < 1 << 20);
        await Eventually.ReadAsync(() => network.MustAsync("fs", "stat", "striped/size/1"),
            static stat => stat.Contains(" 2/3 on h", StringComparison.Ordinal) && !stat.Split().Contains("n1"));
        Assert.Matches(@"\nh3 +[0-9.]+ ", await network.MustAsync("fs", "df"));
        await RunAsync(network, "read");
        Assert.Contains("on the holders h1, h2, h3",
            await network.MustAsync("backup", "create", Path.Combine(network.Home, "backup")));
        Assert.Contains("h1 is a holder", (await network.RunAsync("", "backup", "create",
            Path.Combine(network.Home, "other"), "--config", Path.Combine(network.Home, "h1", "node.conf"))).Error);

        await Task.WhenAll(network.KillAsync("h1"), network.KillAsync("h2"));
        await Eventually.ReadAsync(() => network.RunAsync("", "status", "-o", "json"),
            static run => run.Output.Contains("cannot be read", StringComparison.Ordinal));
        await RunAsync(network, "unavailable");
        var (exit, output, _) = await network.RunAsync("", "fs", "check");
        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Matches("missing +n1 +fs://striped/parts", output);

        await network.RestartAsync("h2");
        await Eventually.ReadAsync(() => network.RunAsync("", "fs", "check"), static run => run.Exit == ExitCode.Ok);
        await RunAsync(network, "read");
        await RunAsync(network, "change");
    }

    static Task RunAsync(HolderNetwork network, string step) => ExternalClient.RunAsync(network.Layout, "python3",
        [Path.GetFullPath("../../../Stripes/striped.py", AppContext.BaseDirectory), network.Layout.Nodes[0].GatewayUrl,
            step]);
}

using System.Text.Json.Nodes;
using QuilActors.Actors.Files;
using QuilActors.Cli.Shell;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Shell;

/// <summary>What commands print to a terminal and to a pipe, against the real admin API of a fake node.</summary>
public sealed class TerminalOutputTests : IAsyncLifetime
{
    static readonly string Key = string.Join('/', Enumerable.Repeat("a-long-folder", 8));

    AdminServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await AdminServer.StartAsync();
        _server.Node.Files.Answer(new CreateBucket("docs"));
        var metadata = new Dictionary<string, string> { ["by"] = "ada", [":x-quil-tag-0"] = "a=1" };
        var begun = (UploadBegun)_server.Node.Files.Answer(new BeginUpload("docs", Key, "text/plain", metadata));
        _server.Node.Files.Answer(new CompleteUpload(begun.UploadId, new byte[16], 0));
        await Eventually.ReadAsync(
            () => Task.FromResult(_server.Node.Feed.Status?.Phase), phase => phase == NodePhase.Following);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Tables_and_records_fit_80_columns()
    {
        foreach (var command in (string[])["status", "fs ls docs", "earn now", "earn history", "token balance",
            "token coins", "shard members", "node peers", "actor ls", "frame head"])
            Assert.All((await RunAsync(command, 80)).Split('\n'), line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public async Task Only_a_terminal_gets_local_times_and_amounts_in_quil()
    {
        Assert.Matches(@" 0\.03333333325 .* \d{4}-\d\d-\d\d \d\d:\d\d:\d\d\n", await RunAsync("earn history", 80));
        Assert.Contains("0.03333333325 QUIL", await RunAsync("earn now", 80), StringComparison.Ordinal);
        Assert.Matches(@" 266666666 .*\dT[\d:.]+Z", await RunAsync("earn history", null));
        Assert.Contains(Key, await RunAsync("fs ls docs", null), StringComparison.Ordinal);
        Assert.Contains(Key, await RunAsync("fs ls docs -o wide", 80), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_has_full_values_and_only_the_metadata_of_the_user()
    {
        var item = JsonNode.Parse(await RunAsync("fs ls docs -o json", 80))!["items"]![0]!;
        Assert.Equal((Key, """{"by":"ada"}"""), ((string?)item["key"], item["metadata"]!.ToJsonString()));
    }

    async Task<string> RunAsync(string command, int? width)
    {
        using StringWriter output = new(), error = new();
        var context = new CliContext(output, error, name => name == "QUIL_TOKEN" ? AdminServer.Token : null)
        {
            TerminalWidth = width,
        };
        var exit = await CommandTree.RunAsync(context, [.. command.Split(' '), "--endpoint", $"{_server.Url}"]);
        Assert.True(exit == ExitCode.Ok, $"{command}: {error}");
        return output.ToString();
    }
}

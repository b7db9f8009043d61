using System.Net;
using System.Net.Sockets;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Up;

public sealed class ControlServerTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public async Task Who_stops_a_network_is_answered_when_it_is_down()
    {
        var layout = new DevnetLayout(_home, 1, 1);
        using var devnet = new Devnet(layout, allowWrite: false);
        TaskCompletionSource asked = new(), down = new();
        await using var server = await ControlServer.StartAsync(devnet, () =>
        {
            asked.SetResult();
            return down.Task;
        }, CancellationToken.None);
        using var client = new ControlClient(layout.ControlSocket);
        var answer = client.SendAsync("/stop", CancellationToken.None);
        await asked.Task;
        Assert.False(answer.IsCompleted);
        down.SetResult();
        Assert.Equal(HttpStatusCode.NoContent, await answer);
    }

    [Fact]
    public async Task An_order_for_a_node_that_is_not_there_or_is_down_is_refused()
    {
        var layout = new DevnetLayout(_home, 1, 1);
        using var devnet = new Devnet(layout, allowWrite: false);
        await using var server = await ControlServer.StartAsync(
            devnet, () => Task.CompletedTask, CancellationToken.None);
        using var client = new ControlClient(layout.ControlSocket);
        Assert.Equal(HttpStatusCode.NotFound, await client.SendAsync("/kill/n2", CancellationToken.None));
        Assert.Equal(HttpStatusCode.Conflict, await client.SendAsync("/kill/n1", CancellationToken.None));
    }

    [Fact]
    public async Task A_node_that_cannot_start_again_says_why_and_the_others_go_on()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout);
        using var devnet = new Devnet(layout, allowWrite: false);
        await using var server = await ControlServer.StartAsync(
            devnet, () => Task.CompletedTask, CancellationToken.None);
        var port = layout.Nodes[0].GatewayPort;
        using var taken = new TcpListener(IPAddress.Loopback, port);
        taken.Start();
        using var error = new StringWriter();
        var exit = await CommandTree.RunAsync(
            new CliContext(TextWriter.Null, error, _ => null), ["lab", "restart", "n1", "--home", _home]);
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Contains($"127.0.0.1:{port}: it is in use", error.ToString(), StringComparison.Ordinal);
        Assert.Null(devnet.FindCrashed());
    }

    [Fact]
    public async Task A_node_that_ends_at_its_restart_is_quoted()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout);
        await File.AppendAllTextAsync(layout.Nodes[0].ConfigFile, "\nquil.gateway.listen = nowhere\n");
        using var devnet = new Devnet(layout, allowWrite: false) { StartTimeout = RunningNetwork.Patience };
        var ended = await Assert.ThrowsAsync<CliException>(
            () => devnet.RestartAsync(devnet.Nodes[0], CancellationToken.None));
        Assert.StartsWith("n1 ended with exit code 2: ", ended.Message, StringComparison.Ordinal);
        Assert.Null(devnet.FindCrashed());
    }

    [Fact]
    public async Task A_busy_port_for_apps_is_named_with_its_remedy()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        using var taken = new TcpListener(IPAddress.Loopback, layout.Nodes[0].AppsPort);
        taken.Start();
        // A file in place of this folder ends the command before it starts a node.
        await File.WriteAllTextAsync(layout.KeysFolder, "");
        using var error = new StringWriter();
        await CommandTree.RunAsync(new CliContext(TextWriter.Null, error, _ => null),
            ["up", "--home", _home, "--nodes", "1", "--base-port", $"{layout.BasePort}"]);
        Assert.Contains(
            $"port {layout.Nodes[0].AppsPort} is in use, so n1 does not serve apps over HTTP\nhint: free that port",
            error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_network_that_is_up_is_not_started_again_on_other_ports()
    {
        var layout = new DevnetLayout(_home, 1, 1);
        using var devnet = new Devnet(layout, allowWrite: false);
        await using var server = await ControlServer.StartAsync(
            devnet, () => Task.CompletedTask, CancellationToken.None);
        using var error = new StringWriter();
        var exit = await CommandTree.RunAsync(
            new CliContext(TextWriter.Null, error, _ => null), ["up", "--home", _home, "--base-port", "9600"]);
        Assert.Equal(ExitCode.Conflict, exit);
        Assert.StartsWith(
            $"quil: the network of {_home} is up already\nhint: ", error.ToString(), StringComparison.Ordinal);
        Assert.Equal([layout.ControlSocket], Directory.GetFileSystemEntries(_home));
    }
}

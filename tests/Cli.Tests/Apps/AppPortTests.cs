using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppPortTests(RunningNetwork network)
{
    /// <summary>It speaks first, and again after the client's end.</summary>
    const string Server = """
        import { createServer } from 'node:net';
        createServer({ allowHalfOpen: true }, client => {
          client.on('error', () => {}).on('end', () => client.end(`${client.bytesRead}`)).resume().write('got ');
        }).listen(7000, () => createServer(probe => probe.destroy()).listen(process.env.PORT));
        """;

    [ProcessFact("node")]
    public async Task A_port_is_published_once_for_each_machine_and_forwarded_through_any_node()
    {
        using var taken = PortForward.TryListen(new(IPAddress.Loopback, 0), out _)!;
        var address = taken.Address;
        await using var app = new TestApp(network, "ported")
            .WriteServer(Server, $"process.health = off\ntcp {{ {address.Port} = 7000 }}");
        Assert.Contains($"{address} is in use", (await app.TryDeployAsync()).Error);
        taken.Dispose();
        await app.DeployAsync();
        Assert.Equal("got 100000", await ExchangeAsync(address));
        foreach (var node in network.Layout.Nodes)
            Assert.Equal("got 100000", await ForwardAsync(app.Name, node.Name));

        var nodes = (await app.CommandAsync("show"))["ports"]![0]!["nodes"]!.AsArray();
        Assert.Equal(["listening 1", "standby 0", "standby 0"],
            nodes.Select(node => $"{node!["state"]} {node["total"]}").Order(StringComparer.Ordinal));
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "app", "forward", app.Name, "db:5432")).Exit);
    }

    static async Task<string> ExchangeAsync(IPEndPoint address)
    {
        using var client = new TcpClient(address.AddressFamily);
        await client.ConnectAsync(address);
        using var reader = new StreamReader(client.GetStream());
        await reader.BaseStream.WriteAsync(new byte[100_000]);
        client.Client.Shutdown(SocketShutdown.Send);
        return await reader.ReadToEndAsync().WaitAsync(Hang.Limit);
    }

    async Task<string> ForwardAsync(string app, string node)
    {
        using var stop = new CancellationTokenSource();
        using var output = new FirstOutput();
        var context = new CliContext(output, TextWriter.Null, name => name == "QUIL_HOME" ? network.Home : null);
        var forwarding = CommandTree.Build(context).Parse($"app forward {app} 7000 --listen 0 --node {node} -o json")
            .InvokeAsync(new() { ProcessTerminationTimeout = null }, stop.Token);
        try
        {
            var printed = JsonNode.Parse(await output.Flushed.Task.WaitAsync(Hang.Limit))!;
            return await ExchangeAsync(IPEndPoint.Parse($"{printed["address"]}"));
        }
        finally
        {
            await stop.CancelAsync();
            await forwarding;
        }
    }

    sealed class FirstOutput : StringWriter
    {
        public TaskCompletionSource<string> Flushed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task FlushAsync(CancellationToken cancellationToken)
            => Task.FromResult(Flushed.TrySetResult(ToString()));
    }
}

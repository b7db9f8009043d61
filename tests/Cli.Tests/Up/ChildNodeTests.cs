using System.Diagnostics;
using System.Runtime.InteropServices;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

[Trait("speed", "slow")]
public sealed class ChildNodeTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public async Task Signals_of_the_terminal_leave_a_node_to_its_parent_and_sigterm_ends_it()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout);
        using var node = new ChildNode(layout.Nodes[0], allowWrite: false);
        using var sampler = new NodeSampler([node]);
        // Against a node that hangs: on a busy machine its start alone may take a minute.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        node.Start();
        try
        {
            var before = await WaitForFrame(node, sampler, 1, limit.Token);
            Signal(PosixSignal.SIGINT, node);
            Signal(PosixSignal.SIGHUP, node);
            await WaitForFrame(node, sampler, before + 3, limit.Token);
            Signal(PosixSignal.SIGTERM, node);
            await node.WhenEnded(limit.Token);
            Assert.Equal(0, node.ExitCode);
            Assert.NotEqual(0, node.StopExtensions);
            Assert.DoesNotContain(StopSignals.ExtensionRequest, node.LastErrors);
        }
        finally
        {
            await node.KillAsync(CancellationToken.None);
        }
    }

    /// <summary>/dev/full refuses each byte as a full disk does.</summary>
    [FullDeviceFact]
    public async Task A_node_runs_on_while_its_log_has_no_room()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout);
        File.CreateSymbolicLink(layout.Nodes[0].LogFile, "/dev/full");
        using var node = new ChildNode(layout.Nodes[0], allowWrite: false);
        using var sampler = new NodeSampler([node]);
        using var limit = new CancellationTokenSource(Hang.Limit);
        node.Start();
        try
        {
            await WaitForFrame(node, sampler, 2, limit.Token);
        }
        finally
        {
            await node.KillAsync(CancellationToken.None);
        }
    }

    /// <summary>The number of the head once it is <paramref name="least"/> or more; fails when the node ends.</summary>
    static async Task<ulong> WaitForFrame(ChildNode node, NodeSampler sampler, ulong least, CancellationToken limit)
    {
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await tick.WaitForNextTickAsync(limit))
        {
            Assert.True(node.IsRunning, $"the node ended: {node.LastErrors}");
            if ((await sampler.TakeAsync(limit)).Single().Status?.Head is { } head && head.Number >= least)
                return head.Number;
        }
        throw new UnreachableException();
    }

    static void Signal(PosixSignal signal, ChildNode node)
    {
        using var process = Process.GetProcessById(node.ProcessId!.Value);
        Assert.True(process.Signal(signal));
    }
}

using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Three real nodes shared by a test collection, because starting them costs more than most tests. This is the
/// only network of the default tier. Each test must use its own names and leave all nodes running.</summary>
public class RunningNetwork : IAsyncLifetime
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    internal Devnet Devnet { get; private set; } = null!;

    internal DevnetLayout Layout => Devnet.Layout;

    /// <summary>The only address that apps may fetch. A test starts its own server there.</summary>
    public string OutboundUrl { get; private set; } = "";

    public string Home { get; } = Directory.CreateTempSubdirectory("quil-test-").FullName;

    protected virtual int NodeCount => 3;

    public async Task InitializeAsync()
    {
        var layout = RealNodes.FreeLayout(Home, NodeCount) with { HasTls = true };
        RealNodes.Reserve(layout);
        DevnetSetup.Prepare(layout);
        OutboundUrl = $"http://127.0.0.1:{layout.BasePort + 9}";
        Devnet = CreateDevnet(layout);
        Devnet.Start();
        await WaitForFramesAsync();
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(Devnet.Nodes.Concat(Devnet.Holders).Select(node => node.KillAsync(CancellationToken.None)));
        Devnet.Dispose();
        RealNodes.Release(Layout);
        Directory.Delete(Home, recursive: true);
    }

    public async Task<(int Exit, string Output, string Error)> RunAsync(string input, params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var context = new CliContext(output, error, name => name == "QUIL_HOME" ? Home : null)
        {
            Input = new StringReader(input),
        };
        var exit = await CommandTree.RunAsync(context, [.. arguments, "--timeout", $"{Patience.TotalSeconds}"]);
        return (exit, output.ToString(), error.ToString());
    }

    /// <summary>The output of a command that must succeed.</summary>
    public async Task<string> MustAsync(params string[] arguments)
    {
        var (exit, output, error) = await RunAsync("", arguments);
        Assert.True(exit == ExitCode.Ok, error);
        return output;
    }

    /// <summary>Kills a node, runs the action, and restarts the node.</summary>
    public async Task WithoutAsync(int index, Func<Task> meanwhile)
    {
        await Devnet.Nodes[index].KillAsync(CancellationToken.None);
        try
        {
            await meanwhile();
        }
        finally
        {
            Devnet.Nodes[index].Start();
            await WaitForFramesAsync();
        }
    }

    /// <summary>Called before a test deletes its resources, which needs a quorum.</summary>
    internal virtual Task PrepareForCleanupAsync() => Task.CompletedTask;

    internal virtual Devnet CreateDevnet(DevnetLayout layout)
        => new(layout, allowWrite: false, [$"quil.apps.outbound={OutboundUrl}", "quil.builds.outbound=[]"]);

    async Task WaitForFramesAsync()
    {
        using var sampler = new NodeSampler(Devnet.Nodes);
        await RealNodes.WaitForFrames(sampler, 0, Patience);
    }
}

[CollectionDefinition(nameof(RunningNetwork))]
public sealed class OnRunningNetwork : ICollectionFixture<RunningNetwork>;

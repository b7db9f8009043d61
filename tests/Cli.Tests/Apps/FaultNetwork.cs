using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Three real nodes that tests may kill and partition. Node indexes start at 0.</summary>
public sealed class FaultNetwork : RunningNetwork
{
    bool _needsHealing;

    internal static int CollectorPortOf(DevnetLayout layout) => layout.BasePort + 19;

    public Task KillAsync(int node)
    {
        _needsHealing = true;
        return Devnet.KillAsync(Devnet.Nodes[node], CancellationToken.None);
    }

    /// <summary>Starts a node, killing it first if it runs. It may not have caught up when this returns.</summary>
    public Task RestartAsync(int node)
    {
        _needsHealing = true;
        return Devnet.RestartAsync(Devnet.Nodes[node], CancellationToken.None);
    }

    /// <param name="sides">As in <c>n1,n2|n3</c>.</param>
    public void Partition(string sides)
    {
        _needsHealing = true;
        var groups = LabLinks.ReadSides(sides, [.. Layout.Nodes.Select(node => node.Name)], out var fault);
        Devnet.SetLinks(LabLinks.None with { Sides = groups ?? throw new ArgumentException(fault, nameof(sides)) });
    }

    /// <summary>Restores all links and nodes, and waits until the nodes have the same head.</summary>
    public async Task HealAsync()
    {
        if (!_needsHealing)
            return;
        Devnet.SetLinks(LabLinks.None);
        foreach (var node in Devnet.Nodes.Where(node => !node.IsRunning))
            node.Start();
        using var sampler = new NodeSampler(Devnet.Nodes);
        await RealNodes.WaitForFrames(sampler, await RealNodes.HighestHead(sampler), Patience);
        _needsHealing = false;
    }

    internal override Task PrepareForCleanupAsync() => HealAsync();

    /// <summary>Only requests with a sampled context are traced.</summary>
    internal override Devnet CreateDevnet(DevnetLayout layout) => new(layout, allowWrite: false,
    [
        $"quil.apps.outbound={OutboundUrl}", $"quil.tracing.endpoint=http://127.0.0.1:{CollectorPortOf(layout)}",
        "quil.tracing.sample-ratio=0",
    ]);
}

[CollectionDefinition(nameof(FaultNetwork))]
public sealed class OnFaultNetwork : ICollectionFixture<FaultNetwork>;

/// <summary>Base class of the tests that inject faults. Each test starts with a healthy network.</summary>
[Collection(nameof(FaultNetwork))]
[Trait("speed", "slow")]
public abstract class FaultTest(FaultNetwork network) : IAsyncLifetime
{
    protected FaultNetwork Network => network;

    public Task InitializeAsync() => network.HealAsync();

    public Task DisposeAsync() => Task.CompletedTask;
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A <see cref="ProcessPart"/> in a pool of two hosts. They join at the first write, since a network may
/// begin below their level.</summary>
sealed class HostedPart(string name, Cluster cluster, SimApps apps, SimHosts hosts, AppProcess settings)
    : AppPart(name, cluster)
{
    public const int HostCount = 2;

    readonly ProcessPart _app = new(name, cluster, apps, settings) { Pool = SimHosts.Pool };
    bool _isDeployed;

    public override int Level => ChainLevel.Floor;

    /// <inheritdoc cref="ProcessPart.Primary"/>
    public SimNode? Primary => _app.Primary;

    public override Task DeployAsync(SimNode node) => _app.DeployAsync(node);

    public override async Task WriteAsync(SimNode node, string record)
    {
        if (hosts.All is [])
            await hosts.AddAsync(HostCount);
        if (!_isDeployed)
            await _app.SetUpAsync(node);
        _isDeployed = true;
        await _app.WriteAsync(node, record);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => _app.ReadAsync(node, wanted);
}

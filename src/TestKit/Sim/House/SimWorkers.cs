using QuilActors.Actors;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The cores of a simulated market's sellers. The command copies its input, unless the node lies.</summary>
sealed class SimWorkers
{
    /// <summary>A task costs 20 units, and its limit about ten times as much.</summary>
    public const long Fuel = 20_000_000_000, FuelPrice = 1_000;

    readonly SimApps _apps;

    /// <param name="apps">Those of the account, whose members then run the same command.</param>
    public SimWorkers(SimApps apps) => (_apps, apps.Command) = (apps, Run);

    /// <summary>Changes the results of these nodes.</summary>
    public Dictionary<SimNode, Func<WasiResult, WasiResult>> Faults { get; } = [];

    /// <summary>The node of each task that has started.</summary>
    public List<SimNode> Runs { get; } = [];

    /// <summary>All liars tell the same lie, so they collude.</summary>
    public static WasiResult Lie(WasiResult honest)
        => honest with { Files = [new(WasiResult.StandardOutput, "lie"u8.ToArray())] };

    public static JobSpec JobOf(string id, string over, string output, MarketSpec market)
    {
        var spec = SimCommandJobs.SpecOf(id, over, output);
        return spec with { Command = spec.Command! with { Market = market } };
    }

    public HolderSale AddTo(HolderSale sale, SimNodeContext context)
    {
        var runner = new SimTaskRunner(_apps, context.Node, context.System);
        return sale with { Runner = runner, Compute = () => new ComputeOffer(1, runner.Engine, FuelPrice) };
    }

    WasiResult Run(SimNode node, WasiTask task)
    {
        Runs.Add(node);
        var honest = SimTaskRunner.Echo(task) with { Fuel = Fuel };
        return Faults.TryGetValue(node, out var change) ? change(honest) : honest;
    }
}

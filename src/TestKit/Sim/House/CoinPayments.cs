using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The <c>coins</c> workload: nodes claim their earnings and pay each other.</summary>
sealed class CoinPayments
{
    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(5);

    readonly World _world;
    readonly HouseNetwork _network;

    internal CoinPayments(World world, HouseNetwork network) => (_world, _network) = (world, network);

    /// <summary>Sends wallet orders to random nodes at random times, until the given time.</summary>
    internal void Add(WorkloadSettings settings, TimeSpan until)
        => Arm(settings, until, _world.Stream("workload:coins"));

    /// <summary>Whether all nodes agree on everyone's coins, and the circulating amount equals the amount
    /// claimed.</summary>
    internal bool AddUp() => _world.Await(AddUpAsync, TimeSpan.FromMinutes(1));

    void Arm(WorkloadSettings settings, TimeSpan until, SimRandom random) => _world.After(
        random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            if (_world.Now >= until)
                return;
            var (from, to) = (_world.Nodes[random.Below(_world.Nodes.Count)], random.Below(_network.Identities.Count));
            WalletOrder order = random.Below(3) == 0 ? new ClaimOrder()
                : new PayOrder(_network.Identities[to].Address, (UInt128)(1 + random.Below(int.MaxValue)));
            if (from is { IsUp: true, View: HouseView view })
                view.Actors.Wallet.Tell(order, ActorRefs.NoSender);
            Arm(settings, until, random);
        });

    async Task<bool> AddUpAsync()
    {
        string? all = null;
        foreach (var node in _world.Core.Where(node => node.IsUp))
        {
            var chain = ((HouseView)node.View!).Actors.Consensus;
            var (claimed, circulating, coins) = (UInt128.Zero, UInt128.Zero, new List<Bytes32>());
            foreach (var identity in _network.Identities)
            {
                var list = await chain.Ask<CoinList>(new GetCoins(identity.Address), AskMax);
                claimed += list.Claimed;
                circulating = list.Circulating;
                coins.AddRange(list.Items.Select(static coin => coin.Id));
            }
            if (claimed == 0 || claimed != circulating)
                return false;
            var said = string.Join(' ', coins.Order());
            if (all is { } others && others != said)
                return false;
            all = said;
        }
        return true;
    }
}

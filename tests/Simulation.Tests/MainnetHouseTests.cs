using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class MainnetHouseTests
{
    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(5);

    /// <summary>The profile's own pulse would take 35 s on these machines.</summary>
    [Fact]
    public void A_calibrated_mainnet_keeps_its_slots_on_slow_machines_and_outlives_one_member_of_four()
    {
        using var world = World.Create(1);
        world.Net.Default = Link.Wan;
        HouseNetwork.Build(world, 4, new HouseSettings
        {
            Chain = ConsensusProfile.Mainnet.Calibrated(230_000),
            SquaringTime = TimeSpan.FromMicroseconds(30.4),
            Dials = 3,
        });
        world.Run(TimeSpan.FromSeconds(3));
        Assert.StartsWith("computing the first pulse", Status().Reason, StringComparison.Ordinal);

        world.Run(TimeSpan.FromMinutes(5));
        var before = Status();
        Assert.InRange(before.Head!.Number, 28UL, 36UL);
        Assert.InRange(before.MasterNumber, 30UL, 40UL);
        Assert.InRange(before.Head.Difficulty, 225_000u, 235_000u);

        world.At(world.Now).Crash(world.Nodes[3]);
        world.Run(TimeSpan.FromMinutes(7));
        Assert.True(Status().Finality!.Final.Number > before.Head.Number);

        ChainStatus Status() => world.Await(
            () => ((HouseView)world.Nodes[0].View!).Actors.Consensus.Ask<ChainStatus>(GetChainStatus.Instance, AskMax),
            2 * AskMax);
    }

    /// <summary>A delay proof takes 9 s here, longer than the least spacing, and no coin is there at first.</summary>
    [Fact]
    public void Whole_nodes_of_a_mainnet_prove_chunks_and_index_in_time_and_pay_with_fees()
    {
        using var world = World.Create(1);
        world.Net.Default = Link.Wan;
        var network = HouseNetwork.Build(world, 4, new HouseSettings
        {
            Chain = ConsensusProfile.Mainnet with { IndexSteps = 4 },
            SquaringTime = TimeSpan.FromMicroseconds(7.8),
            Dials = 3,
        });
        var frames = new List<AppliedFrame>();
        world.On<HeadChanged>((node, change) => frames.AddRange(node.Index == 0 ? change.Applied : []));
        world.Run(TimeSpan.FromMinutes(1));
        new HouseWorkloads(world).AddFiles(new WorkloadSettings("files", PerSecond: 0.2, Bytes: 2_048, Count: 30));
        world.Run(TimeSpan.FromMinutes(4));
        var (actors, payee) = (((HouseView)world.Nodes[0].View!).Actors, network.Identities[1].Address);
        Ask<OrderState>(actors.Wallet, new ClaimOrder());
        var order = Ask<OrderState>(actors.Wallet, new PayOrder(payee, 12_000_000_000));
        world.Run(TimeSpan.FromMinutes(6));

        order = Ask<OrderState>(actors.Wallet, new GetOrder(order.Id));
        Assert.Equal((OrderPhase.Done, ""), (order.Phase, order.Reason));
        Assert.Equal(12_000_000_000UL, Ask<CoinList>(actors.Consensus, new GetCoins(payee)).Items.Single().Amount);
        var own = Ask<CoinList>(actors.Consensus, new GetCoins(network.Identities[0].Address));
        Assert.True(order.Fee > 0 && own.Claimed - order.Fee == own.Circulating);
        Assert.All(Ask<ChainEarnings>(actors.Consensus, new GetEarnings(0)).Provers,
            prover => Assert.True(prover is { ProofsAccepted: >= 2, ProofsMissed: 0 }, $"{prover}"));
        Assert.All(frames.SelectMany(frame => frame.Body.Work), work => Assert.Equal((byte)WorkKind.Index, work.Kind));
        Assert.InRange(frames[^1].Header.Number, 55UL, 66UL);
        Assert.InRange(frames[^1].Header.MasterNumber, 55UL, 66UL);
        Assert.True(frames[^1].Header.Difficulty < ConsensusProfile.Mainnet.DataDifficulty);
        Assert.Empty(world.LogLines);

        T Ask<T>(Akka.Actor.IActorRef actor, object question)
            => world.Await(() => actor.Ask<T>(question, AskMax), 2 * AskMax);
    }
}

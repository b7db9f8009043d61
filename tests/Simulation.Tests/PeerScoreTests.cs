using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Scores;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>Whole nodes. As in every simulation, a graylisted honest member breaks an invariant.</summary>
public sealed class PeerScoreTests : IDisposable
{
    readonly World _world = World.Create(1);

    SimNode Observer => _world.Nodes[0];

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Wrong_data_lowers_a_score_which_outlasts_a_crash()
    {
        var network = HouseNetwork.Build(_world, 3, HouseSettings.Devnet with { AdminTurn = TimeSpan.FromSeconds(2) });
        var (honest, liar) = (network.IdentityOf(_world.Nodes[1]).PeerId, network.IdentityOf(_world.Nodes[2]).PeerId);
        network.Invariants.Dishonest.Add(liar);
        Run(40);
        Assert.All([honest, liar], peer => Assert.InRange(ScoreOf(peer).P5, 5, 100));
        Assert.Equal(0, Writes());

        foreach (var topic in (string[])[TopicNames.Work(network.Genesis), TopicNames.Frames(network.Genesis)])
            _world.After(TimeSpan.Zero, () => TopicsOf(_world.Nodes[2]).Tell(new Publish(topic, new byte[9])));
        Run(60);
        Assert.True(ScoreOf(liar) is { Score: < -200, Work: { WrongProofs: > 0.9, WrongFrames: > 0.9 } });
        Assert.Equal(1, Writes());

        Observer.Crash(CrashMode.LoseUnsynced);
        Observer.Start();
        Run(20);
        Assert.True(ScoreOf(liar).Score < -200);
        Assert.InRange(ScoreOf(honest).Score, 0, 200);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Slow_lines_and_partitions_graylist_nobody()
    {
        var network = HouseNetwork.Build(_world, 4, HouseSettings.Devnet with { Level = ChainLevel.Highest });
        var slow = _world.Nodes[3];
        _world.At(TimeSpan.FromSeconds(70)).Throttle(1_000, slow).For(TimeSpan.FromSeconds(80));
        _world.At(TimeSpan.FromSeconds(160)).Clog(slow).For(TimeSpan.FromSeconds(15));
        _world.At(TimeSpan.FromSeconds(190)).Isolate(slow).For(TimeSpan.FromSeconds(30));
        Run(330);
        Assert.InRange(ScoreOf(network.IdentityOf(slow).PeerId).Score, 0, 200);
    }

    static IActorRef TopicsOf(SimNode node) => ((HouseView)node.View!).Actors.Topics;

    void Run(int seconds) => _world.Run(TimeSpan.FromSeconds(seconds));

    long Writes() => _world.Await(() => Observer.Journal.Highest(PenaltyActor.Stream).AsTask(), Hang.Limit);

    ScoreReport ScoreOf(PeerId peer)
        => _world.Await(() => Asking.Ask<ScoreList>(TopicsOf(Observer), new GetScores(), Hang.Limit), Hang.Limit)
            .Items.Single(one => one.Peer == peer).Report;
}

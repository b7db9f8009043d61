using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>Four whole nodes raise their level.</summary>
public sealed class UpgradeTests : IDisposable
{
    const int Top = ChainLevel.Highest;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    readonly World _world = World.Create(1);
    readonly int[] _supported = [Top, Top, Top, Top];
    readonly HouseNetwork _network;

    public UpgradeTests()
    {
        _network = HouseNetwork.Build(_world, 4, HouseSettings.Devnet with
        {
            Level = ChainLevel.Initial,
            Dials = 3,
            SupportedLevel = node => _supported[node.Index],
        });
        _world.Run(TimeSpan.FromSeconds(12));
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Finishing_is_refused_until_all_are_ready_and_the_level_survives_restarts()
    {
        _supported[2] = 1;
        _world.Nodes[3].Crash(CrashMode.KeepJournal);
        Assert.Contains($"{Name(2)} supports only level 1", Refusal().Message, StringComparison.Ordinal);
        Assert.EndsWith($": {Name(3)} does not answer", Refusal(Name(2)).Message, StringComparison.Ordinal);
        Assert.Contains("votes of 3", Refusal(Name(2), Name(3)).Message, StringComparison.Ordinal);
        Assert.True(Refusal("n9").IsUnknownMember);

        _supported[2] = Top;
        Assert.IsType<UpgradeView>(Finish(Name(3).ToUpperInvariant()));
        AwaitLevel(_world.Nodes.Take(3));
        _world.Nodes[0].Crash(CrashMode.LoseUnsynced);
        _world.Heal();
        AwaitLevel(_world.Nodes);
        Assert.Null(UpgradeCheck.NextStep(Assert.IsType<UpgradeView>(Finish())));
    }

    [Fact]
    public void A_vote_without_a_quorum_reaches_no_frame_and_expires()
    {
        _world.AlwaysOn<HeadChanged>("no-vote", (_, head)
            => head.Applied.Any(frame => frame.Body.Members.Count > 0) ? "a frame has a vote" : null);
        Assert.IsType<UpgradeView>(Finish());
        _supported[2] = _supported[3] = 1;
        _world.Run(TimeSpan.FromSeconds(50));
        Array.Fill(_supported, Top);
        _world.Run(TimeSpan.FromSeconds(15));
        var view = Assert.IsType<UpgradeView>(Ask(actors => actors.Upgrade, new GetUpgrade()));
        Assert.Equal((1, false), (view.Level, view.IsRising));
    }

    [Fact]
    public void The_chain_stops_at_a_level_above_the_programs_and_again_after_a_restart()
    {
        const int future = ChainLevel.Highest + 1;
        var stops = new List<(int Start, ChainStopped Fact)>();
        _world.On<ChainStopped>((node, stopped) => stops.Add((node.Starts, stopped)));
        Array.Fill(_supported, future);
        Ask(actors => actors.Consensus, new VoteForLevel(future));
        Assert.True(_world.RunUntil(() => stops.Exists(stop => stop.Start > 1), Patience));
        Assert.All(stops, stop => Assert.Equal(
            (true, new UnsupportedLevelException(future).Message), (stop.Fact.IsOutdated, stop.Fact.Reason)));
    }

    string Name(int node) => _network.Identities[node].Address.ToShortString();

    void AwaitLevel(IEnumerable<SimNode> nodes) => _world.Eventually(
        "level-rises", _ => nodes.All(node => node.IsUp && LevelStatus.Of(node.System!).Level == Top), Patience);

    UpgradeRefusal Refusal(params string[] without) => Assert.IsType<UpgradeRefusal>(Finish(without));

    object Finish(params string[] without) => Ask(actors => actors.Upgrade, new FinishUpgrade(without));

    object Ask(Func<NodeActors, IActorRef> target, object request) => _world.Await(
        () => Asking.Ask<object>(target(((HouseView)_world.Nodes[0].View!).Actors), request, Patience), Patience);
}

using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>The mix of whole nodes in virtual time.</summary>
public sealed class MixTests : IDisposable
{
    static readonly MixSettings Small = new()
    {
        Awake = TimeSpan.FromMinutes(2),
        Rules = new MixRules { Side = 4, Layers = 4 },
    };

    readonly World _world = World.Create(1);
    readonly SeededBytes _bytes = new(1);
    readonly List<(int Node, BatchEnded End)> _ends = [];

    public void Dispose() => _world.Dispose();

    [Fact]
    [Trait("speed", "slow")]
    public void One_box_wakes_all_and_reaches_those_outside_the_committee_too_and_then_all_sleep()
    {
        using var key = AgreementKey.Create(_bytes.Next);
        var plain = _bytes.Next(SendMixed.BoxBytes - Seal.OverheadBytes);
        var readers = new List<int>();
        _world.On<BatchMixed>((node, batch) => readers.AddRange(
            batch.Boxes.Where(box => plain.SequenceEqual(Seal.Open(key, box.Span))).Select(_ => node.Index)));
        Start(8, Small with { Awake = TimeSpan.FromSeconds(10) }, talks: true);
        Assert.Null(Ask<MixStats>(0, new GetMixStats()).Refusal);
        Assert.Empty(_ends);
        _world.After(default, () => MixOf(2).Tell(new SendMixed(Seal.To(key.Public, plain, _bytes.Next))));
        Run(16);
        Assert.Equal(Enumerable.Range(0, 8), readers.Order());
        Assert.All(_ends, one => Assert.Equal(16, one.End.Boxes.Count));
        Assert.Equal(MixPhase.Asleep, Ask<MixStats>(7, new GetMixStats()).Phase);
        var turns = 0;
        _world.BeforeMessage = (_, path, _) => turns += path.Contains("/mix", StringComparison.Ordinal) ? 1 : 0;
        Run(10);
        Assert.Equal(0, turns);
        Ask<MixAwake>(7, new WakeMix());
        AssertPace(seconds: 6, filled: 16);
        Assert.NotEqual(0, turns);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Five_go_on_at_the_same_pace_and_the_sixth_takes_part_again_after_its_restart()
    {
        Start(6, Small);
        Ask<MixAwake>(3, new WakeMix());
        AssertPace(seconds: 4, filled: 12);
        _world.At(_world.Now).Crash(_world.Nodes[3]);
        Run(6);
        AssertPace(seconds: 14, filled: 10);
        Assert.Single(Ask<MixStats>(0, new GetMixStats()).Tally.Missing);
        _world.At(_world.Now).Restart(_world.Nodes[3]);
        Run(6);
        AssertPace(seconds: 14, filled: 12);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void A_node_that_is_cut_off_without_a_word_is_left_behind_and_comes_back()
    {
        Start(6, Small with { Run = MixRun.Always });
        _world.At(_world.Now).Isolate(_world.Nodes[3]).For(TimeSpan.FromSeconds(30));
        Run(20);
        AssertPace(seconds: 10, filled: 10);
        Run(35);
        AssertPace(seconds: 6, filled: 12);
    }

    [Theory]
    [InlineData("/user/mix")]
    [InlineData("/user/mix/*")]
    [InlineData("/user/mix/*/*")]
    [Trait("speed", "slow")]
    public void The_mix_outlives_a_failure_of_any_of_its_actors_in_the_middle_of_a_batch(string path)
    {
        Start(6, Small with { Run = MixRun.Always });
        var isDealing = false;
        _world.BeforeMessage = (node, _, message)
            => isDealing |= node.Index == 0 && message is PhaseEntered { Phase: MixPhase.Dealing };
        Assert.True(_world.RunUntil(() => isDealing, TimeSpan.FromSeconds(4)));
        _ends.Clear();
        _world.After(default, () => _world.Nodes[0].System!.ActorSelection(path).Tell(
            path == "/user/mix" ? IntentionalRestart.Instance : PoisonPill.Instance));
        Run(5);
        Assert.Contains(_ends, one => one.End.Abort is not null);
        AssertPace(seconds: 4, filled: 12);
    }

    [Theory]
    [InlineData(MixRun.OnDemand, "quil up --nodes 6, with --home and a new folder")]
    [InlineData(MixRun.Off, "set quil.mix.run = on-demand")]
    void Without_a_committee_the_mix_says_what_to_do(MixRun run, string hint)
    {
        Start(3, Small with { Run = run });
        var refused = Ask<CommsRefused>(0, new WakeMix());
        Assert.Equal((CommsError.MixUnavailable, hint), (refused.Error, refused.Hint));
        Assert.Equal(refused, Ask<MixStats>(0, new GetMixStats()).Refusal);
    }

    void Start(int nodes, MixSettings mix, bool talks = false)
    {
        HouseNetwork.Build(_world, nodes, new HouseSettings { Mix = mix, Talks = talks });
        _world.On<BatchEnded>((node, end) => _ends.Add((node.Index, end)));
        _world.AlwaysOn<MemberBlamed>("nobody-blamed", (_, blamed) => $"{blamed}");
        Run(7.3);
    }

    void AssertPace(int seconds, int filled)
    {
        _ends.Clear();
        Run(seconds);
        Assert.Equal(Enumerable.Repeat(filled, seconds / 2),
            _ends.Where(one => one.Node == 0).Select(one => one.End.Boxes.Count));
    }

    void Run(double seconds) => _world.Run(TimeSpan.FromSeconds(seconds));

    IActorRef MixOf(int node) => ((HouseView)_world.Nodes[node].View!).Actors.Mix;

    T Ask<T>(int node, object question)
        => _world.Await(() => Asking.Ask<T>(MixOf(node), question, TimeSpan.FromSeconds(5)), TimeSpan.FromSeconds(6));
}

using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>What a node says of its own state is true, in time.</summary>
public sealed class SelfKnowledgeTests : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly World _world = World.Create(1);

    readonly HouseNetwork _network;

    /// <summary>Phases of each node, with the time at which they began.</summary>
    readonly List<(TimeSpan At, ChainPhase Phase, string Reason)>[] _phases = [[], [], [], []];

    public SelfKnowledgeTests()
    {
        _network = HouseNetwork.Build(_world, _phases.Length, HouseSettings.Devnet with { AdminTurn = Second / 2 });
        _world.On<ChainStatus>((node, status) =>
        {
            var told = _phases[node.Index];
            if (told.Count == 0 || told[^1].Phase != status.Phase || told[^1].Reason != status.Reason)
                told.Add((_world.Now, status.Phase, status.Reason));
        });
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void A_node_that_is_cut_off_says_that_it_is_alone_long_before_its_connections_end()
    {
        TimeSpan? ended = null;
        _world.On<PeerDisconnected>((_, _) => ended ??= _world.Now);
        _world.At(60 * Second).Isolate(_world.Nodes[0]);
        _world.At(110 * Second).Heal();
        _world.Run(180 * Second);
        var alone = _phases[0].Find(told => told.Reason.StartsWith("Alone: ", StringComparison.Ordinal));
        Assert.Equal(ChainPhase.Degraded, alone.Phase);
        Assert.InRange(alone.At, 65 * Second, 75 * Second);
        Assert.True(ended - alone.At > 10 * Second, $"alone at {alone.At}, connections ended at {ended}");
        Assert.True(IsFine(0));
        Assert.All(_phases[1..], others => Assert.DoesNotContain(
            others, told => told.Phase == ChainPhase.Degraded && told.At > 10 * Second));
    }

    [Theory]
    [InlineData(120, "Clock: 120 s ahead of ")]
    [InlineData(-120, "Clock: 120 s behind ")]
    [Trait("speed", "slow")]
    public void A_node_whose_clock_jumps_says_so_and_makes_no_frames_until_it_is_set(int seconds, string reason)
    {
        HashSet<Bytes32> own = [], ofOthers = [];
        _world.On<HeadChanged>((_, head) =>
        {
            if (_world.Now > 75 * Second && _world.Now < 120 * Second)
                (head.Head.Prover == _network.Identities[0].Address ? own : ofOthers).Add(head.HeadSelector);
        });
        _world.At(60 * Second).ClockJump(_world.Nodes[0], seconds * Second);
        _world.At(120 * Second).ClockJump(_world.Nodes[0], -seconds * Second);
        _world.Run(240 * Second);
        var (at, phase, _) = _phases[0].Find(told => told.Reason.StartsWith(reason, StringComparison.Ordinal));
        Assert.Equal(ChainPhase.Degraded, phase);
        Assert.InRange(at, 60 * Second, 72 * Second);
        Assert.Empty(own);
        Assert.InRange(ofOthers.Count, 10, 100);
        Assert.True(IsFine(0));
        Assert.All(_phases[1..], others => Assert.DoesNotContain(
            others, told => told.Reason.StartsWith("Clock", StringComparison.Ordinal)));
    }

    bool IsFine(int node) => _phases[node][^1].Phase is ChainPhase.Following or ChainPhase.Leading;
}

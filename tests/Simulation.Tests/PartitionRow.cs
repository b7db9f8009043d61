using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>What else goes wrong during a cut.</summary>
public enum CutFault
{
    None,

    /// <summary>The first side hears the second one.</summary>
    OneWay,

    /// <summary>The cut comes and goes, five slots each.</summary>
    Flapping,

    /// <summary>One side's clocks are a third of a slot ahead, and stay so.</summary>
    ClockSkew,

    /// <summary>A member dies while it stores a frame, and the end of its journal is lost.</summary>
    CrashInWrite,

    /// <summary>A member is stopped and started again.</summary>
    Restart,

    /// <summary>An eighth node asks to join, and a member to leave.</summary>
    JoinAndLeave,
}

/// <summary>One seed of one row.</summary>
/// <param name="HeadSlots">From the end of the cut until all had the same head.</param>
/// <param name="FinalSlots">From there until all knew a frame as final that is younger than the cut.</param>
/// <param name="IsFinalMeanwhile">Somebody knew one before the end of the cut.</param>
/// <param name="IsMinorityFinal">Somebody who heard less than two thirds did.</param>
/// <param name="DidAllServe">At the end of the cut all gave their heads, which were new ones unless they were alone.
/// </param>
sealed record PartitionRun(
    ulong Seed, double HeadSlots, double FinalSlots, bool IsFinalMeanwhile, bool IsMinorityFinal, bool DidAllServe);

/// <summary>One row of <see cref="PartitionMatrixTests"/>.</summary>
sealed record PartitionRow(int[] Sides, double Loss = 0, int Liars = 0, CutFault Fault = CutFault.None)
{
    const int WarmUp = 16, CutSlots = 24, PatienceSlots = 120, FlapSlots = 5;

    static readonly TimeSpan _slot = TimeSpan.FromSeconds(1);

    public PartitionRun Execute(ulong seed)
    {
        using var world = World.Create(seed, new WorldOptions { Chaos = Chaos.Random, TraceHash = false });
        world.Net.Default = Link.Lan;
        var (members, newcomers) = (Sides.Sum(), Fault == CutFault.JoinAndLeave ? 1 : 0);
        var network = HouseNetwork.Build(world, members + newcomers, HouseSettings.Devnet with
        {
            Chain = ConsensusProfile.Devnet with { CheckpointFrames = 4 },
            // All know all: no side falls apart by itself.
            Dials = members + newcomers - 1,
            Mesh = new RouterSettings(),
            Newcomers = newcomers,
        });
        var lines = new Lines(world);
        // The cut comes at any moment between two checkpoints.
        world.Run(world.Stream("cut").Uniform(WarmUp * _slot, (WarmUp + 4) * _slot));
        var groups = DrawSides(world, network, lines.Heads[0]!);
        // Those who lead most, and from now on: else they would be no members any more when the cut comes.
        SimNode[] liars = [.. world.Nodes.OrderByDescending(
            node => lines.Led.GetValueOrDefault(network.Identities[node.Index].Address)).Take(Liars)];
        foreach (var liar in liars)
            network.Equivocate(liar);
        Cut(world, groups);
        var youngest = lines.Heads.Max(head => head!.Number);
        world.Run(CutSlots * _slot);
        var knows = lines.Final.Select(final => final > youngest).ToArray();
        var few = groups.Where(group => 3 * group.Length <= 2 * members).SelectMany(group => group);
        var didAllServe = groups.All(
            group => group.All(node => HeadOf(world, node) > (group.Length > 1 ? youngest : 0)));
        // Without a cut something is final all the time: the next one counts.
        var (one, final) = lines.Await(groups.Length > 1 ? youngest : lines.Final.Max());
        world.RunUntil(() => lines.Named.Count >= Liars, PatienceSlots * _slot);
        Assert.True(lines.Named.SetEquals(liars.Select(liar => network.Identities[liar.Index].Address)),
            $"seed {seed}: {lines.Named.Count} are named as liars");
        return new PartitionRun(seed, one / _slot, final / _slot, knows.Contains(true),
            few.Any(node => knows[node.Index]), didAllServe);
    }

    static ulong HeadOf(World world, SimNode node)
        => world.Await(() => ChainOf(node).Ask<ChainFrame>(new GetFrame(null), _slot), _slot).Header.Number;

    static IActorRef ChainOf(SimNode node) => ((HouseView)node.View!).Actors.Consensus;

    /// <summary>By chance, but one who is alone is the next to lead. Who is no member is on the last side.</summary>
    SimNode[][] DrawSides(World world, HouseNetwork network, FrameNode head)
    {
        var leader = head.State.Ring.LeaderOrder(head.Selector)[0].Address;
        var drawn = new Queue<SimNode>(world.Nodes.Take(Sides.Sum())
            .OrderBy(node => Sides[^1] == 1 && network.Identities[node.Index].Address == leader)
            .ThenBy(_ => world.Stream("sides").Next()));
        SimNode[][] groups = [.. Sides.Select(
            size => Enumerable.Range(0, size).Select(_ => drawn.Dequeue()).ToArray())];
        groups[^1] = [.. groups[^1], .. world.Nodes.Skip(Sides.Sum())];
        return groups;
    }

    void Cut(World world, SimNode[][] groups)
    {
        var (now, length) = (world.Now, Fault == CutFault.Flapping ? FlapSlots : CutSlots);
        for (var i = 0; i < groups.Length; i++)
        {
            foreach (var other in groups[(i + 1)..])
            {
                for (var from = 0; from < CutSlots; from += 2 * length)
                    world.At(now + from * _slot).Partition(groups[i], other, oneWay: Fault == CutFault.OneWay)
                        .For(Math.Min(length, CutSlots - from) * _slot);
            }
        }
        if (Loss > 0)
            world.At(now).Loss(Loss, [.. world.Nodes]).For((CutSlots + PatienceSlots) * _slot);
        var chance = world.Stream("fault");
        var (victim, at) = (world.Nodes[chance.Below(Sides.Sum())], now + chance.Uniform(_slot, 12 * _slot));
        switch (Fault)
        {
            case CutFault.ClockSkew:
                foreach (var node in groups[0])
                    world.At(now).ClockJump(node, _slot / 3);
                break;
            case CutFault.CrashInWrite:
                world.On<AppendFrame>((node, _) =>
                {
                    if (node == victim && node.Starts == 1 && world.Now >= at)
                        world.At(world.Now + TimeSpan.FromTicks(1)).Crash(node, CrashMode.LoseUnsynced)
                            .RestartAfter(_slot);
                });
                break;
            case CutFault.Restart:
                world.At(at).Stop(victim).RestartAfter(_slot);
                break;
            case CutFault.JoinAndLeave:
                world.At(at, () =>
                {
                    ChainOf(world.Nodes[^1])
                        .Tell(new SetDesiredMembership(DesiredMembership.Member), ActorRefs.NoSender);
                    ChainOf(victim).Tell(new SetDesiredMembership(DesiredMembership.Out), ActorRefs.NoSender);
                });
                break;
            default:
                break;
        }
    }

    /// <summary>The head of each node, and what it knows as final.</summary>
    sealed class Lines
    {
        readonly World _world;
        bool _isNews;

        public Lines(World world)
        {
            (_world, Heads, Final) = (world, new FrameNode?[world.Nodes.Count], new ulong[world.Nodes.Count]);
            world.On<LeaderTurn>((node, turn) =>
            {
                (Heads[node.Index], _isNews) = (turn.Parent, true);
                Led[turn.Parent.Header.Prover] = Led.GetValueOrDefault(turn.Parent.Header.Prover) + 1;
            });
            world.On<FinalityState>((node, state) =>
            {
                (Final[node.Index], _isNews) = (state.Final.Number, true);
                Named.UnionWith(state.Breaches);
            });
        }

        public FrameNode?[] Heads { get; }

        public ulong[] Final { get; }

        /// <summary>How often a frame of each prover became a head.</summary>
        public Dictionary<Bytes32, int> Led { get; } = [];

        /// <summary>Members of whom others have proof that they contradicted themselves.</summary>
        public SortedSet<Bytes32> Named { get; } = [];

        /// <summary>Runs until all had the same head, and all know a final frame above this number.</summary>
        public (TimeSpan One, TimeSpan Final) Await(ulong above)
        {
            var (from, patience) = (_world.Now, PatienceSlots * _slot);
            TimeSpan? one = null, final = null;
            _isNews = true;
            _world.RunUntil(() =>
            {
                if (_isNews && Heads.All(head => head!.Selector == Heads[0]!.Selector))
                    one ??= _world.Now - from;
                if (_isNews && Final.Min() > above)
                    final ??= _world.Now - from;
                _isNews = false;
                return one is not null && final is not null;
            }, patience);
            return (one ?? patience, final ?? patience);
        }
    }
}

using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Work whose bodies are gone, and altered copies of pulses.</summary>
public sealed class UnverifiedInputTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Old_work_without_a_body_is_paid_only_if_the_replica_computes_the_same(bool isHonest)
    {
        using var world = WithData(new ChainWorld(3), 0, 1, 2);
        var (leader, judge) = (world.Nodes[0], world.Nodes[1]);
        // The leader's next frame with work reaches nobody, and the leader crashes with the bodies.
        var head = leader.Head;
        AppliedFrame? Made() => leader.Changes[^1].Applied[^1] is var last && last.Header.Number > head
            && last.Header.Prover == leader.Identity.Address && last.Body.Work.Count > 0 ? last : null;
        Assert.True(world.Run(60, () => Made() is not null));
        var frame = new Frame(Made()!.Header, Made()!.Body);
        foreach (var node in world.Nodes)
            node.Kill();
        judge.Start();
        world.Run(20);
        Assert.Equal(frame.Header.Number - 1, judge.Head);
        if (!isHonest)
            frame = WithInventedWork(world, frame, leader, judge);
        var reel = Child(judge, $"filter-{world.Genesis.ShortFilter}", "reel");
        reel.Tell(new ValidateFrame(frame, null), ActorRefs.NoSender);
        Assert.Equal(isHonest, world.Run(isHonest ? 1 : 30, () => judge.Head == frame.Header.Number));
        if (isHonest)
            return;
        var judged = Ask<FrameValidated>(judge, reel, new ValidateFrame(frame, null));
        Assert.Contains("replica", judged.Reason);
    }

    [Fact]
    public void A_node_without_data_catches_up_by_witnesses_across_ranges()
    {
        using var world = WithData(new ChainWorld(3) { ReelFrames = 128 }, 0, 1);
        world.Run(100);
        var head = world.Nodes[0].Head;
        world.Nodes[2].ProvesStorage = false;
        foreach (var node in world.Running)
            node.Lie = truth => truth is WorkReply ? new WorkReply(null) : truth;
        world.Start(2);
        Assert.True(world.Run(5, () => world.Nodes[2].Head >= head - 16));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void An_altered_pulse_does_not_displace_the_true_one(int ahead)
    {
        using var world = new ChainWorld(2);
        world.Start();
        world.Nodes[1].Kill();
        world.Run(10);
        world.Start(1);
        world.Partition([0], [1]);
        world.Run(0.1);
        var (source, node) = (world.Nodes[0], world.Nodes[1]);
        var pulses = Ask<MastersReply>(source, ClockOf(source), new ReadMasters(1, ahead + 1)).Masters;
        var altered = pulses[ahead] with { VdfOutput = new byte[world.Profile.VdfOutputBytes] };
        foreach (var pulse in pulses.Append(altered).Reverse())
            ClockOf(node).Tell(new Candidate(0, "", default, default, Canonical.ToArray(pulse)), node.Topics);
        world.Run(0.1);
        Assert.Equal(pulses[ahead].Number, node.Status().MasterNumber);

        static IActorRef ClockOf(ChainNode of) => Child(of, "master-clock");
    }

    [Fact]
    public void Once_consensus_is_to_open_each_peer_has_a_budget_for_pulses()
    {
        using var world = new ChainWorld(2);
        world.Start();
        world.Run(5);
        var (node, clock) = (world.Nodes[0], Child(world.Nodes[0], "master-clock"));
        var scheduled = ValidatorState.None with { Opening = new Opening(1, 1, 1) };
        clock.Tell(new ProvePulses(world.Genesis.FirstState().With(scheduled)), ActorRefs.NoSender);
        var forged = Canonical.ToArray(new MasterFrame(node.Status().MasterNumber + 1, default, 1, default));

        Assert.All(world.Nodes, peer => Assert.Equal(8, Enumerable.Range(0, 20).Count(_ => Verdict.Reject
            == Ask<Validated>(node, clock, new Candidate(0, "", default, peer.Identity.PeerId, forged)).Verdict)));
    }

    [Fact]
    public void Before_that_only_strangers_have_a_budget_for_pulses()
    {
        using var world = new ChainWorld(2);
        world.Start();
        world.Run(5);
        var (node, clock) = (world.Nodes[0], Child(world.Nodes[0], "master-clock"));
        var forged = Canonical.ToArray(new MasterFrame(node.Status().MasterNumber + 1, default, 1, default));

        Assert.Equal((20, 8), (Checked(world.Nodes[1].Identity.PeerId), Checked(PeerId.FromEd25519(new byte[32]))));

        int Checked(PeerId peer) => Enumerable.Range(0, 20).Count(_ => Verdict.Reject
            == Ask<Validated>(node, clock, new Candidate(0, "", default, peer, forged)).Verdict);
    }

    static IActorRef Child(ChainNode node, params string[] path) => ((IInternalActorRef)node.Consensus).GetChild(path);

    static T Ask<T>(ChainNode node, IActorRef actor, object question)
        => node.Wait(() => actor.Ask<T>(question, TimeSpan.FromSeconds(1)));

    static ChainWorld WithData(ChainWorld world, params int[] nodes)
    {
        world.Start(nodes);
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 2));
        world.Nodes[0].Ask<RequestAccepted>(new SubmitRequest(world.ShardRequest(20, 1, 1, 60)));
        world.Run(12);
        return world;
    }

    /// <summary>A frame that is valid except that its leader's proof is a single byte.</summary>
    static Frame WithInventedWork(ChainWorld world, Frame frame, ChainNode leader, ChainNode host)
    {
        var work = (frame.Body.Work[0] with { Prover = leader.Identity.Address }).With(new byte[1])
            .Signed(leader.Identity.Seed).Summary();
        byte[] item = [2, .. Canonical.ToArray(work)];
        var header = frame.Header with { WorkRoot = Protocols.Commitments.ListRoot.Of([item]) };
        var done = Ask<VdfDone>(host, host.System!.ActorOf(Props.Create(() => new ProverParent(world.Prover))),
            new StartVdf(1, header.VdfInput().ToArray(), header.Difficulty, VdfLink.Profile(world.Profile)));
        return new Frame((header with { VdfOutput = done.Proof }).Signed(leader.Identity.Seed),
            new FrameBody(frame.Body.Requests, [work]));
    }

    /// <summary>A prover reports to its parent.</summary>
    sealed class ProverParent : ReceiveActor
    {
        public ProverParent(Props prover)
        {
            IActorRef asker = ActorRefs.Nobody;
            Receive<StartVdf>(start =>
            {
                asker = Sender;
                Context.ActorOf(prover).Tell(start);
            });
            Receive<VdfDone>(done => asker.Tell(done));
        }
    }
}

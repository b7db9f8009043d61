using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>Each check of docs/internals/simulation.md can fail: three sound nodes run, then one thing is made wrong at
/// the first of them. No test switches a check on.</summary>
public sealed class InvariantTests : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly Bytes32 Other = new(Enumerable.Repeat((byte)7, Bytes32.Length).ToArray());

    readonly World _world = World.Create(1, new WorldOptions { TraceHash = false, MailboxMax = 1_000 });
    readonly HouseNetwork _network;
    readonly HouseChecks _checks;
    TimeReel _reel = null!;
    FinalityState? _votes;

    public InvariantTests()
    {
        _network = HouseNetwork.Build(_world, 3, HouseSettings.Devnet with
        {
            Chain = HouseSettings.Devnet.Chain with { CheckpointFrames = 4 },
        });
        _checks = new HouseChecks(_world, _network);
        _world.On<ReelRecovered>((node, recovered) => _reel = node.Index == 0 ? recovered.Reel : _reel);
        _world.On<FinalityState>((node, state) => _votes = node.Index == 0 ? state : _votes);
        Assert.True(_world.RunUntil(() => _votes?.Final.Number >= 8 && _reel.Head.Number % 4 == 2, 60 * Second));
        _world.Run(TimeSpan.Zero);
    }

    FrameNode Head => _reel.Head;

    ExtendedActorSystem System => (ExtendedActorSystem)_world.Nodes[0].System!;

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("heads-equal")]
    [InlineData("chain-goes-on")]
    [InlineData("finality-goes-on")]
    public void I1_and_I10_are_missed_behind_a_cut_that_stays_and_hold_once_it_ends(string name)
    {
        _world.Heal();
        _world.Net.Isolate(_world.Nodes[0]);
        _world.Run(8 * Second);
        Assert.False(_world.RunUntil(() => HouseChecks.Eventually[name](_checks), 12 * Second));
        _world.Net.Heal();
        Assert.True(_world.RunUntil(() => HouseChecks.Eventually[name](_checks), 20 * Second));
    }

    [Fact]
    public void I2_another_final_frame_of_one_number()
    {
        Give(_votes! with { Final = new Checkpoint(400, Head.Selector) });
        Give(_votes with { Final = new Checkpoint(400, Other) }, _world.Nodes[1]);
        Breaks("finals-agree");
    }

    [Fact]
    public void I3_a_head_that_goes_back()
    {
        _reel.MoveTo(_reel.OnBranch(Head.Number - 1)!);
        Chain("reel").Tell(GetRound.Instance);
        Breaks("head-is-best");
    }

    [Fact]
    public void I3_a_better_frame_that_does_not_become_the_head()
    {
        var heavier = Forged(Head, work: Head.CumulativeWork + 1);
        _reel.Add(heavier);
        Joins(heavier, "head-is-best");
    }

    [Fact]
    public void I4_a_head_that_leaves_a_final_frame()
    {
        _reel.MoveTo(_reel.OnBranch(_votes!.Final.Number - 1)!);
        Chain("reel").Tell(GetRound.Instance);
        Breaks("final-stays");
    }

    [Fact]
    public void I5_a_frame_that_pays_for_a_proof_that_it_has_not()
        => Joins(Forged(Head, accepted: [new AcceptedProof(Other, Other, 1, 0, 1)]), "paid-once");

    [Fact]
    public void I5_a_claim_of_frames_that_were_claimed()
        => Joins(Forged(Head, Claimed(Head.State, upTo: 0)), "paid-once");

    [Fact]
    public void I5_a_ledger_that_counts_a_frame_twice()
    {
        _world.Run(Second / 4);
        Chain("ledger").Tell(new FollowHead(new HeadChange(Head, Head, [], [Head]), "", 0));
        Breaks("paid-once", Second / 4);
    }

    [Fact]
    public void I6_a_frame_whose_provers_earn_more_than_it_emits()
        => Joins(Forged(Head, reward: Head.Reward with { EmissionUnits = 1 }), "supply-adds-up");

    [Fact]
    public void I6_a_coin_from_nowhere()
    {
        var (state, coin) = (Head.State, Coin.Of(Other, 0, 1, Other, 1));
        Joins(Forged(Head, state.With(state.ExecutedUpTo, state.Shards, state.Ring, state.Scores, state.Seen,
            state.Coins.With(coin.Id, coin))), "supply-adds-up");
    }

    [Fact]
    public void I6_a_ledger_that_mints_what_later_frames_emitted()
    {
        var final = _votes!.Final.Number + 4;
        Give(new AnchorHead(default, new Checkpoint(final, _reel.OnBranch(final)!.Selector)));
        Chain("ledger").Tell(new FrameFinal(Forged(Head, header: Head.Header with { Number = final })));
        Breaks("supply-adds-up", Second / 4);
    }

    [Fact]
    public void I7_a_frame_that_comes_to_other_roots_at_a_node()
        => Joins(Forged(Head, Claimed(Head.State, upTo: 4), selector: Head.Selector), "roots-agree");

    [Fact]
    public void I7_or_in_a_replay()
    {
        Give(new ReelRecovered(
            new TimeReel(Forged(Head, Claimed(Head.State, upTo: 4), selector: Head.Selector)), null, null));
        Breaks("roots-agree");
    }

    [Fact]
    public void I8_a_claim_up_to_a_frame_that_is_not_final()
        => Joins(Forged(Head, Claimed(Head.State, _votes!.Justified.Number)), "only-final-is-spent");

    [Fact]
    public void I8_a_ledger_that_confirms_one()
    {
        Chain("ledger").Tell(new FrameFinal(Head));
        Breaks("only-final-is-spent", Second / 4);
    }

    [Fact]
    public void I9_a_delay_proof_of_another_header()
        => Joins(Forged(Head, header: Head.Header with { TimestampMs = 1 }), "delay-is-proved");

    [Fact]
    public void I11_requests_in_another_order()
    {
        var (chain, member) = (((HouseView)_world.Nodes[0].View!).Actors.Consensus, _network.Identities[0]);
        for (var nonce = 0ul; nonce < 2; nonce++)
        {
            chain.Tell(new SubmitRequest(new Request(_network.Genesis.Filter, (byte)RequestKind.Transfer, nonce,
                Canonical.ToArray(new Transfer(Other, Other)), default, 0, 100, member.PublicKey, default)
                .Signed(member.Seed)));
        }
        Assert.True(_world.RunUntil(() => Head.Executed.Count == 2, 20 * Second));
        Joins(Forged(Head, executed: [.. Head.Executed.Reverse()]), "order-is-by-pulse");
    }

    [Fact]
    public void I12_a_pool_over_its_limit()
    {
        var hoarder = System.ActorOf(NodeProps.Of(() => new Hoarder()));
        for (var i = 0; i < Hoarder.Max; i++)
            hoarder.Tell(i);
        _world.Run(Second);
        hoarder.Tell(0);
        Breaks("pools-are-bounded");
    }

    [Fact]
    public void I12_a_flood_of_frames_fills_their_pool_and_no_more()
    {
        var (reel, full) = (Chain("reel"), new HashSet<string>());
        _world.AfterTurn += (_, queue) => (CellAccess.ActorOf(queue.Cell!) as ReelActor)?.Measure(
            (pool, fill, max) => full.UnionWith(fill == max ? [pool] : []));
        for (var i = 0; i < ConsensusLimits.OrphansMax + 500; i++)
        {
            var header = Head.Header with { ParentSelector = Other, TimestampMs = i, VdfOutput = new byte[2] };
            reel.Tell(new ValidateFrame(Head.Frame with { Header = header }, null));
            if (i % 100 == 0)
                _world.Run(TimeSpan.Zero);
        }
        Assert.Equal(["orphans"], full);
    }

    [Fact]
    public void I13_two_frames_on_one_parent()
    {
        foreach (var output in (byte[][])[[1, 1], [2, 2]])
        {
            var header = Head.Header with { ParentSelector = Other, VdfOutput = output };
            Give(new Publish(
                TopicNames.Frames(_network.Genesis), Canonical.ToArray(Head.Frame with { Header = header })));
        }
        Breaks("one-frame-per-parent");
    }

    /// <param name="target">It voted from 4 to 8 and from 8 to 12.</param>
    [Theory]
    [InlineData(8)]
    [InlineData(13)]
    public void I13_a_second_vote_for_one_number_or_around_another_one_after_a_crash(ulong target)
    {
        _world.Nodes[0].Crash(CrashMode.LoseUnsynced);
        _world.Nodes[0].Start();
        var member = _network.Identities[0];
        Give(new Publish(TopicNames.Votes(_network.Genesis), Canonical.ToArray(new ProvedVote(new Vote(
            _network.Genesis.Filter, new(4, Other), new(target, Other), member.Address, new byte[64]), null))));
        Breaks("votes-agree");
    }

    [Fact]
    public void A_copy_of_a_frame_with_nothing_wrong_passes()
    {
        Give(new AppendFrame(Forged(Head), null));
        _world.Run(Second);
    }

    /// <summary>One unit of a prover becomes claimed.</summary>
    static ChainState Claimed(ChainState state, ulong upTo)
    {
        var entry = state.Scores.Values.First(entry => entry.Accrued > 0);
        return state.With(state.ExecutedUpTo, state.Shards, state.Ring, state.Scores.SetItem(entry.Prover,
            entry with { Accrued = entry.Accrued - 1, Confirmed = 1, ClaimedUpTo = upTo }), state.Seen, state.Coins);
    }

    /// <summary>A copy under another name, but for what is given.</summary>
    static FrameNode Forged(
        FrameNode of, ChainState? state = null, FrameHeader? header = null, Bytes32? selector = null,
        UInt128? work = null, FrameReward? reward = null, AcceptedProof[]? accepted = null,
        ExecutedRequest[]? executed = null)
        => new(of.Frame with { Header = header ?? of.Header }, selector ?? Other, state ?? of.State,
            work ?? of.CumulativeWork, of.IsChallenge, of.MasterOutputY)
        {
            Pulses = of.Pulses,
            Pending = of.Pending,
            Reward = reward ?? of.Reward,
            Accepted = accepted ?? of.Accepted,
            Executed = executed ?? of.Executed,
        };

    ActorSelection Chain(string child)
        => System.ActorSelection($"/user/consensus/filter-{_network.Genesis.ShortFilter}/{child}");

    /// <summary>To an actor that does nothing with it: only the checks see it.</summary>
    void Give(object message, SimNode? node = null)
        => (node ?? _world.Nodes[0]).System!.ActorOf(NodeProps.Of(() => new Hoarder())).Tell(message);

    void Joins(FrameNode frame, string check)
    {
        Give(new AppendFrame(frame, null));
        Breaks(check);
    }

    /// <param name="within">None: by the events of this moment.</param>
    void Breaks(string check, TimeSpan within = default)
        => Assert.Equal(check, Assert.Throws<SimFailureException>(() => _world.Run(within)).Invariant);

    sealed class Hoarder : ReceiveActor, IHasPools
    {
        public const int Max = 3;

        int _count;

        public Hoarder() => ReceiveAny(_ => _count++);

        public void Measure(PoolGauge gauge) => gauge("messages", _count, Max);
    }
}

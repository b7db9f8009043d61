using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using Xunit.Abstractions;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>One of four members computes the VDF twice as fast as the others. Frames are validated and executed by the
/// real rules, and the VDF is simulated.</summary>
public sealed class FasterMemberTests(ITestOutputHelper output)
{
    const int Unsalted = ChainLevel.Market - 1, Salted = ChainLevel.Market;

    [Theory]
    [InlineData(Unsalted, 1_000, 1.0, 1.0)]
    [InlineData(Salted, 10_000, 0.48, 0.52)]
    public void Choosing_a_request_by_future_pulses_wins_only_without_the_salt(
        int level, int trials, double min, double max)
    {
        var race = new Race(level);
        while (race.Trials < trials)
            race.Step(pairs: 25, proofs: 1);
        AssertShare($"level {level}, {trials} requests", race.ShareWon(), min, max);
    }

    /// <summary>The remaining influence: in the time of one proof, it proves two drafts of its own frame.</summary>
    [Fact]
    [Trait("speed", "slow")]
    public void A_leader_that_proves_two_drafts_wins_three_times_in_four()
    {
        var race = new Race(Salted);
        while (race.Trials < 500)
            race.Step(pairs: race.Leads ? 1 : 0, proofs: 2);
        AssertShare("own frames, two drafts", race.ShareWon(), 0.69, 0.81);
    }

    [Theory]
    [InlineData(Unsalted, 1.0)]
    [InlineData(Salted, 0.0)]
    public void Keeping_only_the_predicted_chunks_passes_only_without_the_salt(int level, double share)
    {
        const int challenges = 100;
        var race = new Race(level);
        var (chain, profile, passed) = (race.Chain, race.Chain.Genesis.Profile, 0);
        for (var i = 0; i < challenges; i++)
        {
            var guess = race.Guess(chain.Masters.Next);
            race.Step(pairs: 0, proofs: 1);
            var (head, steps) = (race.Head, ProofSize.At(race.Head.State, profile).Chunks);
            var prover = WorkRules.Challenges(head, profile).Single().Prover.Address;
            Assert.Equal(WorkReject.None, WorkRules.Check(chain.Prove(head, prover, steps), head, profile));
            if (WorkRules.Check(chain.Prove(head, prover, steps, guess), head, profile) == WorkReject.None)
                passed++;
        }
        AssertShare($"level {level}, challenges", (double)passed / challenges, share, share);
    }

    [Fact]
    public void A_snapshot_at_any_frame_of_the_upgrade_executes_in_the_same_order()
    {
        var chain = new TestChain(1, level: Unsalted);
        var (head, nonce) = (chain.First, 0UL);
        var vote = chain.Wish(MemberRequestKind.Level, chain.Genesis.MemberKeys[0], 0, ChainLevel.Encode(Salted));
        for (var i = 0; i < 40; i++)
        {
            Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(head), out var restored));
            var body = TestChain.Body(Enumerable.Range(0, 5)
                .Select(_ => Unsigned(chain, Race.Fast, nonce++, 100).Signed(Race.Fast.Seed)));
            chain.Pulse();
            head = chain.Extend(head, body with { Votes = chain.Votes(head), Members = i == 0 ? [vote] : [] });
            Assert.Equal(head.Executed, chain.Join(restored, head.Frame).Executed);
        }
        Assert.All(head.Pending, frame => Assert.False(frame.Salt.IsZero));
    }

    static Request Unsigned(TestChain chain, TestParty signer, ulong nonce, ulong expires)
        => new PricedRequest(new Transfer(TestChain.Fill(9), signer.Address))
            .ToRequest(chain.Genesis.Filter, nonce, expires, signer.Key);

    void AssertShare(string name, double share, double min, double max)
    {
        output.WriteLine($"{name}: {share:P2}");
        Assert.InRange(share, min, max);
    }

    /// <summary>The faster member sees another member's request, and sends a rival for the same frame.</summary>
    sealed class Race
    {
        public static readonly TestParty Fast = new(1), Other = new(2);

        /// <summary>Its private master clock, which advances by two pulses in each slot.</summary>
        readonly TestChain _private = new();
        readonly List<(Request Own, Request Other)> _pairs = [];
        ulong _nonce;

        public Race(int level)
        {
            Chain = new TestChain(4, level: level);
            Head = Chain.Run(Chain.WithEntry(256), 4);
            _private.Pulse(2 * (int)Chain.Masters.Newest.Number);
        }

        public TestChain Chain { get; }

        public FrameNode Head { get; private set; }

        public int Trials => _pairs.Count;

        public bool Leads => TestChain.Leader(Head) == Fast.Address;

        /// <summary>The beacon that it expects, from a future pulse and the newest selector that it knows.</summary>
        public ReadOnlyMemory<byte> Guess(ulong pulse) => Beacon(pulse, Head.Selector);

        /// <param name="proofs">How many drafts the leader may prove, to find one that puts the rivals first.</param>
        public void Step(int pairs, int proofs)
        {
            Chain.Pulse();
            _private.Pulse(2);
            var pulse = Chain.Masters.Newest.Number + Chain.Genesis.Profile.OrderDelayPulses;
            var sent = Enumerable.Range(0, pairs).Select(_ => Pair(Guess(pulse))).ToArray();
            var body = TestChain.Body(sent.SelectMany(pair => new[] { pair.Own, pair.Other }));
            var frame = Chain.Make(Head, body);
            while (--proofs > 0 && !sent.All(pair => IsFirst(pair, Beacon(pulse, frame.Header.Selector()))))
                frame = Chain.Make(Head, body);
            Head = Chain.Join(Head, frame);
            _pairs.AddRange(sent);
        }

        public double ShareWon()
        {
            Head = Chain.Run(Head, (int)Chain.Genesis.Profile.OrderDelayPulses);
            var places = Chain.Made.SelectMany(node => node.Executed).Index()
                .ToDictionary(one => one.Item.Hash, one => one.Index);
            return _pairs.Average(pair => places[pair.Own.RequestHash()] < places[pair.Other.RequestHash()] ? 1 : 0);
        }

        static bool IsFirst((Request Own, Request Other) pair, ReadOnlyMemory<byte> beacon)
            => ReferenceEquals(Execution.Ordered([pair.Own, pair.Other], beacon).First().Request, pair.Own);

        ReadOnlyMemory<byte> Beacon(ulong pulse, Bytes32 selector)
            => FrameBeacon.Of(_private.Masters[pulse].Y, FrameBeacon.SaltOf(Head.State, selector));

        /// <summary>It tries nonces until the expected order favors its request.</summary>
        (Request Own, Request Other) Pair(ReadOnlyMemory<byte> guess)
        {
            var other = Unsigned(Chain, Other, _nonce++, Head.Number + 1);
            var own = Unsigned(Chain, Fast, _nonce++, Head.Number + 1);
            while (!IsFirst((own, other), guess))
                own = own with { Nonce = _nonce++ };
            return (own.Signed(Fast.Seed), other.Signed(Other.Seed));
        }
    }
}

using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Validators;

public sealed class WeightedFinalityTests
{
    readonly OpenMarket _open = OpenMarket.HandedOver();
    readonly Finality _finality;

    public WeightedFinalityTests()
    {
        _open.Market.Run(64);
        _finality = new Finality(Chain.Genesis, SignatureScheme.Ed25519, default, new byte[32]);
        _finality.Follow(0, Chain.Made, _open.Head, isNews: true);
    }

    TestChain Chain => _open.Market.Chain;

    ulong Final => _open.Head.State.Final;

    Bytes32 AnyVoter => FrameAt(Final).State.Voters[0].Address;

    [Fact]
    public void A_certificate_needs_six_of_eight_seats_whatever_the_number_of_signers()
    {
        var voters = FrameAt(Final).State.Voters;
        var weighted = new VoterSet(Chain.Genesis, SignatureScheme.Ed25519, voters);
        Assert.Contains(voters, voter => voter.Weight > 1);

        foreach (var signers in Subsets(voters).Skip(1))
        {
            Vote[] votes = [.. signers.Select(signer => VoteOf(signer.Address, At(Final), At(Final + 8)))];
            byte[] mask = [(byte)signers.Sum(signer => 0x80 >> voters.IndexOf(signer))];
            var certificate = new FinalityCertificate(
                Chain.Genesis.Filter, At(Final), At(Final + 8), mask, [.. votes.Select(vote => vote.Signature)]);
            var isQuorum = signers.Sum(signer => signer.Weight) >= 6;
            Assert.Equal((isQuorum, isQuorum), (weighted.Certify(votes) is not null, weighted.IsValid(certificate)));
        }
    }

    [Fact]
    public void The_founder_cannot_justify_a_frame_with_the_seats_that_it_once_had()
    {
        var source = new Checkpoint(0, Chain.Genesis.FirstSelector());
        var vote = VoteOf(new TestParty(1).Address, source, Invented(Final + 16));
        var certificate = VoterSet.Behind(Chain.Genesis, SignatureScheme.Ed25519).Certify([vote]);

        Assert.NotNull(certificate);
        _finality.On(new ProvedVote(vote, certificate));
        _finality.On(new ProvedVote(vote, null));

        Assert.Null(_finality.Next());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_certificate_from_another_branch_counts_unless_that_branch_lacks_the_final_frame(
        ulong belowFinal, bool counts)
    {
        var (known, target) = (Chain.Made.Count, Chain.Run(FrameAt(Final - belowFinal), 24 + (int)belowFinal));
        var source = Chain.Made[^9];
        foreach (var node in Chain.Made.Skip(known))
            _finality.OnFrame(node);
        Vote[] votes = [.. source.State.Voters.Select(voter
            => VoteOf(voter.Address, new(source.Number, source.Selector), new(target.Number, target.Selector)))];
        var certificate = new VoterSet(Chain.Genesis, SignatureScheme.Ed25519, source.State.Voters).Certify(votes)!;

        _finality.TryLearn(certificate);

        Assert.Equal(counts ? certificate : null, _finality.Next());
    }

    [Theory]
    [InlineData(16, Verdict.Accept)]
    [InlineData(64, Verdict.Ignore)]
    void A_vote_far_above_the_head_is_not_relayed(ulong ahead, Verdict verdict) => Assert.Equal(
        verdict, _finality.On(new ProvedVote(VoteOf(AnyVoter, At(Final), Invented(Final + ahead)), null)));

    [Fact]
    public void A_vote_from_another_branch_is_evidence_long_after_the_one_that_it_contradicts()
    {
        _finality.Examine(Chain.Made.SelectMany(node => node.Frame.Body.Votes));
        Assert.Null(_finality.Next());
        var voter = FrameAt(Final - 48).State.Validators.Committee.Seats.First(seat => !seat.IsFounder).Address;

        _finality.Examine([VoteOf(voter, Invented(Final - 48), Invented(Final - 40))]);

        var evidence = Assert.IsType<Evidence>(_finality.Next());
        Assert.Equal(voter, Assert.Single(Chain.Rules.Members.Cut(_open.Head, [evidence])).Accused());
    }

    [Fact]
    public void A_vote_that_is_received_and_then_signed_again_counts_once()
    {
        var vote = VoteOf(AnyVoter, At(Final), At(Final + 8));

        _finality.On(new ProvedVote(vote, null));
        _finality.Apply(vote);

        Assert.Single(_finality.Votes());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_that_is_slower_than_the_quorum_still_votes_unless_it_chose_another_branch(bool choseAnother)
    {
        var target = At(_open.Head.Number / 8 * 8);
        var source = At(target.Number - 8);
        var voters = FrameAt(source.Number).State.Voters;
        var slow = voters.MinBy(voter => voter.Weight)!.Address;
        var finality = new Finality(Chain.Genesis, SignatureScheme.Ed25519, slow, Chain.SeedOf(slow));
        finality.Follow(0, Chain.Made, _open.Head, isNews: true);
        finality.Apply(VoteOf(slow, At(source.Number - 8), source));
        if (choseAnother)
            finality.Apply(VoteOf(slow, source, Invented(target.Number)));

        finality.Apply(new VoterSet(Chain.Genesis, SignatureScheme.Ed25519, voters).Certify(
            [.. voters.Where(one => one.Address != slow).Select(one => VoteOf(one.Address, source, target))])!);

        if (!choseAnother)
        {
            finality.Apply(Assert.IsType<Vote>(finality.Next()));
            var told = finality.ToTell!;
            Assert.Equal((source, target), (told.Vote.Source, told.Vote.Target));
            Assert.Equal(Verdict.Accept, _finality.On(told));
        }
        Assert.Null(finality.Next());
    }

    [Fact]
    public void Only_the_newest_evidence_is_kept()
    {
        for (byte key = 1; key <= 200; key++)
        {
            var vote = new Vote(default, default, Invented(key), TestChain.Fill(key), new byte[64]);
            _finality.Apply(Evidence.Of(vote, vote with { Target = new Checkpoint(key, default) }));
        }

        Assert.Equal(Enumerable.Range(73, 128).Select(key => TestChain.Fill((byte)key)), _finality.Breaches.Keys);
    }

    /// <summary>A fork needs a quorum from some checkpoint whose votes surround those of a quorum from the next final
    /// one. Only keys that are in both can be proved guilty.</summary>
    [Fact]
    public void While_all_validators_replace_their_keys_a_fork_still_needs_the_same_keys_on_a_third_of_the_seats()
    {
        var (start, old) = (Final, _open.State.Committee);
        _open.Market.Send([.. _open.Holders.Select(holder => _open.Market.Sign(holder, _open.Registration(holder)))]);
        _open.Market.RunUntil(() => !FrameAt(Final).State.Validators.Committee.Seats.Intersect(old.Seats).Any());

        for (var source = start; source < Final; source += 8)
        {
            var (outer, inner) = (FrameAt(source).State.Voters, FrameAt(source + 8).State.Voters);
            var guilty = from one in Quorums(outer)
                         from other in Quorums(inner)
                         select one.IntersectBy(other.Select(voter => voter.Address), voter => voter.Address);
            Assert.InRange(guilty.Min(voters => voters.Sum(voter => voter.Weight)), 3, 8);
        }

        static IEnumerable<Voter[]> Quorums(IReadOnlyList<Voter> voters)
            => Subsets(voters).Where(signers => signers.Sum(signer => signer.Weight) >= 6);
    }

    [Fact]
    public void A_founder_that_has_lost_its_journal_never_signs_again()
    {
        var learner = new FinalityLearner(Chain.Genesis, new TestParty(1).Address, _finality, new RecentHashes(1));
        for (var poll = 0; poll <= FinalityLearner.PatiencePolls; poll++)
            learner.Poll([]);

        Assert.Null(learner.Check(_open.Head, isRecent: true, isBehind: false, default));
        Assert.Contains("never signs again", learner.Reason);
    }

    static IEnumerable<Voter[]> Subsets(IReadOnlyList<Voter> voters) => Enumerable.Range(0, 1 << voters.Count)
        .Select(mask => voters.Where((_, place) => (mask & (1 << place)) != 0).ToArray());

    static Checkpoint Invented(ulong number) => new(number, TestChain.Fill(1));

    FrameNode FrameAt(ulong number) => Chain.Made[(int)number - 1];

    Checkpoint At(ulong number) => new(number, FrameAt(number).Selector);

    Vote VoteOf(Bytes32 voter, Checkpoint source, Checkpoint target)
        => new Vote(Chain.Genesis.Filter, source, target, voter, default).Signed(Chain.SeedOf(voter));
}

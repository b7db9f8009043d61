using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>Members are n1, n2, .. by rank; the node under test is n1. Checkpoints are 8a, 8b, 16a, ..</summary>
public sealed class FinalityTests
{
    [Fact]
    public void Two_thirds_justify_and_the_next_checkpoint_makes_final() => Check(4,
        """
        head 9 over 8a
          n1 votes 0 -> 8a
        vote n2 0 -> 8a
          Accept
        vote n3 0 -> 8a
          Accept
          justified 8a
        head 17 over 16a
          n1 votes 8a -> 16a
        vote n2 8a -> 16a
          Accept
        vote n4 8a -> 16a
          Accept
          justified 16a, final 8a
        """);

    [Fact]
    public void Votes_in_frames_count_as_those_that_were_heard_and_none_twice() => Check(4,
        """
        head 17 over 8a 16a
          n1 votes 0 -> 16a
        vote n2 8a -> 16a
          Accept
        frame 8a -> 16a by n2 n3
        frame 8a -> 16a by n4
          justified 16a, final 8a
        """);

    [Fact]
    public void A_first_vote_passes_over_no_checkpoint_that_the_others_may_have_justified() => Check(4,
        """
        old head 20 over 8a 16a
        head 22 over
        head 24 over 24a
        frame 16a -> 24a by n2 n3
        head 32 over 32a
        frame 16a -> 24a by n4
          justified 24a, final 16a
          n1 votes 24a -> 32a
        """);

    [Fact]
    public void A_first_vote_goes_the_way_of_more_members_than_can_lie() => Check(4,
        """
        old head 20 over 8a 16a
        head 22 over
        head 24 over 24a
        vote n2 0 -> 24a
          Accept
        vote n3 0 -> 24a
          Accept
          n1 votes 0 -> 24a
          justified 24a
        """);

    [Fact]
    public void A_first_vote_waits_one_checkpoint_for_the_others_and_not_for_one_liar() => Check(4,
        """
        old head 20 over 8a 16a
        head 22 over
        head 24 over 24a
        frame 16a -> 24a by n2
        head 32 over 32a
          n1 votes 0 -> 32a
        """);

    [Fact]
    public void No_vote_goes_around_an_own_one_that_only_a_frame_tells_of() => Check(4,
        """
        old head 20 over 8a 16a
        head 22 over
        head 24 over 24a
        frame 16a -> 24a by n1
        head 32 over 32a
        frame 16a -> 24a by n2 n3
          justified 24a, final 16a
          n1 votes 24a -> 32a
        """);

    [Fact]
    public void Three_members_need_all_three_and_the_state_names_who_is_silent() => Check(3,
        """
        head 8 over 8a
          n1 votes 0 -> 8a
        vote n2 0 -> 8a
          Accept
        state
          final 0, 8 ahead, 3 of 3 needed, silent: none
        head 16 over 16a
          n1 votes 0 -> 16a
        vote n2 0 -> 16a
          Accept
        state
          final 0, 16 ahead, 3 of 3 needed, silent: n3, late
        head 24 over 24a
          n1 votes 0 -> 24a
        vote n3 0 -> 24a
          Accept
        vote n2 0 -> 24a
          Accept
          justified 24a
        state
          final 0, 24 ahead, 3 of 3 needed, silent: none
        """);

    [Fact]
    public void A_node_never_votes_twice_for_one_number_nor_around_its_own_vote() => Check(4,
        """
        head 9 over 8a
          n1 votes 0 -> 8a
        head 9 over 8b from 7
        restart
        head 10 over 8b from 7
        head 17 over 16b
          n1 votes 0 -> 16b
        """);

    [Fact]
    public void Who_missed_the_votes_learns_from_the_proof_of_the_next_one() => Check(4,
        """
        head 15 over 8a
          n1 votes 0 -> 8a
        vote n2 8a -> 16a, proved by n2 n3 n4 0 -> 8a
          Accept
          justified 8a
        head 16 over 16a
          n1 votes 8a -> 16a
        vote n3 16a -> 24a, proved by n2 n3 n4 8a -> 16a
          Accept
          justified 16a, final 8a
        """);

    [Fact]
    public void A_copy_of_a_vote_without_its_proof_does_not_hide_the_proof() => Check(4,
        """
        vote n2 8a -> 16a
          Accept
        vote n2 8a -> 16a, proved by n2 n3 n4 0 -> 8a
          Accept
          justified 8a
        vote n2 8a -> 16a, proved by n2 n3 n4 0 -> 8a
          Ignore
        """);

    [Fact]
    public void A_floor_survives_a_snapshot_and_bounds_source_and_target()
    {
        var ballot = new Ballot(4);
        var (before, node) = (ballot.Node(0), ballot.Node(0));
        before.Apply(new VoteFloor(8, 16));
        node.Apply(Assert.Single(before.Stored()));
        ballot.Follow(node, 0, [Named(ballot, "8a"), Named(ballot, "16b"), Named(ballot, "24b")], 24);
        Assert.Null(node.Next());
        ballot.Follow(node, 8, [Named(ballot, "16a")], 16);
        node.Apply(ballot.Certificate([1, 2, 3], ballot.First, Named(ballot, "8a")));
        Assert.Null(node.Next());
        ballot.Follow(node, 16, [Named(ballot, "24a")], 24);
        Assert.Equal(new VoteFloor(8, 24), VoteFloor.Of(Assert.IsType<Vote>(node.Next())));
    }

    [Fact]
    public void Proofs_of_too_few_or_of_something_else_are_refused() => Check(4,
        """
        vote n2 8a -> 16a, proved by n2 n3 0 -> 8a
          Reject
        vote n2 8a -> 16a, proved by n2 n3 n4 0 -> 8b
          Reject
        vote n2 8a -> 12a
          Reject
        vote n2 16a -> 8a
          Reject
        """);

    [Fact]
    public void Two_votes_that_contradict_each_other_are_evidence_and_count_once() => Check(4,
        """
        vote n2 0 -> 8a
          Accept
        vote n2 0 -> 8a
          Ignore
        vote n2 0 -> 8b
          Accept
          n2 accused of Votes
        vote n2 0 -> 8c
          Ignore
        vote n3 8a -> 16a
          Accept
        vote n3 0 -> 24a
          Accept
          n3 accused of Votes
        vote n3 0 -> 8b
          Accept
        """);

    [Fact]
    public void On_a_branch_without_the_justified_checkpoint_nobody_votes() => Check(4,
        """
        head 9 over 8b
          n1 votes 0 -> 8b
        vote n2 8a -> 16a, proved by n2 n3 n4 0 -> 8a
          Accept
          justified 8a
        head 17 over 16b
        head 25 over 8a 16a 24a from 7
          n1 votes 8a -> 24a
        """);

    [Fact]
    public void A_journal_without_votes_begins_once_a_checkpoint_came_while_the_head_was_news() => Check(3,
        """
        old head 20 over 8a 16a
        head 30 over 24a
        head 32 over 32a
        head 40 over 40a
          n1 votes 0 -> 40a
        """);

    [Fact]
    public void A_single_member_finalises_alone() => Check(1,
        """
        head 8 over 8a
          n1 votes 0 -> 8a
          justified 8a
        head 16 over 16a
          n1 votes 8a -> 16a
          justified 16a, final 8a
        """);

    /// <summary>Those who vote next may not have heard it, and have no other way to learn what it led to.</summary>
    [Fact]
    public void A_vote_is_told_again_until_something_newer_is_justified()
    {
        var ballot = new Ballot(1);
        var node = ballot.Node(0);
        node.Follow(0, [], 0, isNews: true);
        ballot.Follow(node, 0, [Named(ballot, "8a")], 8);
        Assert.Equal(2, Ballot.Settle(node).Count());
        Assert.Equal((8UL, 8UL), (node.Justified.Number, node.ToTell!.Vote.Target.Number));
    }

    [Fact]
    public void A_member_that_alone_certified_the_end_of_its_voting_passes_the_certificate_on()
    {
        var ballot = new Ballot(3);
        var rest = (ballot.Genesis with { MemberKeys = [.. ballot.Members.Take(2)] }).Ring();
        var (staying, paused, target) = (ballot.Node(0), ballot.Node(2), Named(ballot, "8a"));
        foreach (var node in new[] { staying, paused })
        {
            node.Follow(0, [], 0, isNews: true);
            node.Follow(0, [(target, rest)], 8, isNews: true);
            Assert.Single(Ballot.Settle(node));
        }
        staying.On(paused.ToTell!);
        paused.OnIncluded([staying.Own!, ballot.Vote(1, ballot.First, target)]);
        Assert.Single(Ballot.Settle(paused));
        staying.On(paused.ToTell!);
        Assert.Single(Ballot.Settle(staying));
        Assert.Equal(target, staying.Justified);
    }

    /// <summary>Two of four are lost for good: nothing was justified since frame 0.</summary>
    [Fact]
    public void Those_who_go_on_without_the_others_vote_from_where_these_were_evicted()
    {
        var ballot = new Ballot(4);
        var genesis = ballot.Genesis with
        {
            Recovery = new Recovery(ballot.Genesis.Filter, 20, [.. ballot.Members.Take(2)]),
        };
        var left = (ballot.Genesis with { MemberKeys = [.. ballot.Members.Take(2)] }).Ring();
        var node = new Finality(
            genesis, Ballot.Signatures, ChainHashes.AddressOf(ballot.Members[0]), ballot.Members[0].ToArray());
        node.Follow(0, [], 0, isNews: true);
        ballot.Follow(node, 0, [Named(ballot, "8a"), Named(ballot, "16a")], 16);
        Assert.Equal(ballot.First, ((Vote)Assert.Single(Ballot.Settle(node))).Source);
        node.Follow(16, [(Named(ballot, "24a"), left), (Named(ballot, "32a"), left)], 32, isNews: true);
        Assert.Equal(Named(ballot, "24a"), ((Vote)Assert.Single(Ballot.Settle(node))).Source);
        node.On(new ProvedVote(ballot.Vote(1, Named(ballot, "24a"), Named(ballot, "32a")), null));
        Assert.Single(Ballot.Settle(node));
        Assert.Equal((32UL, 24UL), (node.Justified.Number, node.Final.Number));
    }

    [Fact]
    public void Old_votes_that_come_again_are_ignored() => Check(4,
        """
        head 40 over 8a 16a 24a 32a 40a
          n1 votes 0 -> 40a
        vote n2 0 -> 8a
          Accept
        vote n2 0 -> 8a
          Ignore
        vote n2 0 -> 16a
          Accept
        vote n2 0 -> 24a
          Accept
        vote n2 0 -> 32a
          Accept
        vote n2 0 -> 40a
          Accept
        vote n2 0 -> 8a
          Ignore
        """);

    [Fact]
    public void Who_made_many_frames_without_the_others_learns_what_these_have_decided() => Check(4,
        """
        head 80 over 8b 16b 24b 32b 40b 48b 56b 64b 72b 80b
          n1 votes 0 -> 80b
        vote n2 0 -> 8a
          Accept
        vote n3 0 -> 8a
          Accept
        vote n4 0 -> 8a
          Accept
          justified 8a
        vote n2 8a -> 16a
          Accept
        """);

    [Fact]
    public void A_certificate_proves_a_final_frame_to_anyone_with_the_genesis()
    {
        var ballot = new Ballot(4);
        var node = ballot.Node(0);
        var (source, target) = (Named(ballot, "8a"), Named(ballot, "16a"));
        ballot.Follow(node, 0, [source], 8, isNews: false);
        foreach (var member in new[] { 1, 2, 3 })
            node.On(new ProvedVote(ballot.Vote(member, source, target), null));
        Assert.Single(Ballot.Settle(node));
        Assert.Equal((target, source), (node.Justified, node.Final));
        var bytes = Canonical.ToArray(node.FinalProof!);
        Assert.True(Canonical.TryRead<FinalityCertificate>(bytes, out var read));
        var voters = VoterSet.Behind(ballot.Genesis, Ballot.Signatures);
        Assert.True(voters.IsValid(read));
        Assert.False(voters.IsValid(read with { Source = ballot.First }));
        Assert.False(voters.IsValid(read with { Bitmask = new byte[] { 0b1110_0000 } }));
        Assert.False(voters.IsValid(read with { Bitmask = new byte[] { 0b0111_1000 } }));
        Assert.False(voters.IsValid(read with { Signatures = [.. read.Signatures.Skip(1)] }));
        Assert.False(VoterSet.Behind(new Ballot(5).Genesis, Ballot.Signatures).IsValid(read));
    }

    [Fact]
    public void Two_frames_on_one_parent_are_evidence()
    {
        var chain = new TestChain();
        var (first, second) = (chain.Make(chain.First), chain.Make(chain.First));
        IReadOnlyList<Evidence> Proved(params Evidence[] known) => chain.Rules.Members.Cut(chain.First, known);
        var evidence = Evidence.Of(first.Header, second.Header);
        Assert.Equal(first.Header.Prover, evidence.Accused());
        Assert.True(Canonical.TryRead<Evidence>(Canonical.ToArray(evidence), out var read));
        Assert.Single(Proved(read));
        Assert.Null(Evidence.Of(first.Header, first.Header).Accused());
        var forged = second.Header with { Signature = new byte[64] };
        Assert.Empty(Proved(Evidence.Of(first.Header, forged)));
    }

    static Checkpoint Named(Ballot ballot, string name) => name == "0" ? ballot.First
        : new Checkpoint(ulong.Parse(name[..^1], null), TestChain.Fill((byte)name[^1]));

    static void Check(int members, string script)
    {
        var ballot = new Ballot(members);
        var node = ballot.Node(0);
        if (!script.StartsWith("old", StringComparison.Ordinal))
            node.Follow(0, [], 0, isNews: true);
        Script.Check(script, words =>
        {
            var before = (node.Justified, node.Final);
            return [.. Give(words), .. Ballot.Settle(node).ToArray().Select(stored => Show(stored, ref before))];
        });

        IEnumerable<string> Give(string[] words)
        {
            switch (words[0])
            {
                case "head" or "old":
                    var isNews = words[0] == "head";
                    words = isNews ? words[1..] : words[2..];
                    var fork = words.SkipWhile(word => word != "from").Skip(1).FirstOrDefault();
                    var head = ulong.Parse(words[0], null);
                    ballot.Follow(node, fork is null ? node.State().Head : ulong.Parse(fork, null),
                        words.Skip(2).TakeWhile(word => word != "from").Select(name => Named(ballot, name)), head,
                        isNews);
                    return [];
                case "frame":
                    node.OnIncluded(words[5..].Select(
                        name => ballot.Vote(Member(name), Named(ballot, words[1]), Named(ballot, words[3]))));
                    return [];
                case "restart":
                    var next = ballot.Node(0);
                    foreach (var stored in node.Stored())
                        next.Apply(stored);
                    node = next;
                    return [];
                case "state":
                    var state = node.State();
                    var silent = state.Silent.Select(address => Name(address)).Order().ToArray();
                    return [$"final {state.Final.Number}, {state.Lag} ahead, {state.Needed} of {state.Voters} needed, "
                        + $"silent: {(silent.Length == 0 ? "none" : string.Join(' ', silent))}"
                        + (state.IsLate ? ", late" : "")];
                default:
                    var target = Named(ballot, words[4].Trim(','));
                    var vote = ballot.Vote(Member(words[1]), Named(ballot, words[2]), target);
                    var signers = words.Skip(7).TakeWhile(word => word[0] == 'n').Select(Member).ToArray();
                    return [node.On(new ProvedVote(vote, words.Length < 7 ? null : ballot.Certificate(
                        signers, Named(ballot, words[^3]), Named(ballot, words[^1])))).ToString()];
            }
        }

        string Name(Bytes32 address)
            => $"n{ballot.Members.ToList().FindIndex(key => ChainHashes.AddressOf(key) == address) + 1}";

        string Short(Checkpoint checkpoint)
            => checkpoint.Number == 0 ? "0" : $"{checkpoint.Number}{(char)checkpoint.Selector.ToArray()[0]}";

        string Show(object stored, ref (Checkpoint Justified, Checkpoint Final) before)
        {
            switch (stored)
            {
                case Vote vote:
                    return $"{Name(vote.Voter)} votes {Short(vote.Source)} -> {Short(vote.Target)}";
                case Evidence evidence:
                    return $"{Name(evidence.Accused()!.Value)} accused of {evidence.Kind}";
                default:
                    var final = ((FinalityCertificate)stored).Source;
                    var isFinal = node.Final == final && before.Final != final;
                    before.Final = node.Final;
                    return $"justified {Short(((FinalityCertificate)stored).Target)}"
                        + (isFinal ? $", final {Short(final)}" : "");
            }
        }

        static int Member(string name) => int.Parse(name[1..], null) - 1;
    }
}

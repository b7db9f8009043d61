using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>Whole chains: what members ask for in frames, and what comes of it once these are final.</summary>
public sealed class MemberRulesTests
{
    readonly TestChain _chain = new(4);
    readonly HashSet<Bytes32> _silent = [];
    readonly Bytes32 _newcomer;
    FrameNode _head;

    public MemberRulesTests()
    {
        _newcomer = _chain.Newcomer(9);
        _head = _chain.First;
        Run(20);
    }

    ConsensusProfile Profile => _chain.Genesis.Profile;

    Bytes32 Key(int member) => _chain.Genesis.MemberKeys[member];

    MemberState? StateOf(Bytes32 key)
        => _head.State.Ring.Find(default, ChainHashes.AddressOf(key))?.Member.State;

    int Active => _head.State.Ring.Active(default).Count;

    /// <summary>All who are not silent vote.</summary>
    void Run(int frames, params MemberOp[] wishes)
    {
        for (var i = 0; i < frames; i++)
        {
            _chain.Pulse();
            var body = FrameBody.Empty with
            {
                Votes = _chain.Votes(_head, _silent),
                Members = _chain.Rules.Members.Cut(_head, wishes),
            };
            _head = _chain.Extend(_head, body);
        }
    }

    void Until(Func<bool> reached, params MemberOp[] wishes)
    {
        for (var left = 100; !reached(); left--)
        {
            Assert.True(left > 0);
            Run(1, wishes);
        }
    }

    MemberOp Ask(MemberRequestKind wish, Bytes32 key) => _chain.Wish(wish, key, _head.Number);

    MemberOp[] Admit(int sponsors, Bytes32 key) => [.. Enumerable.Range(0, sponsors).Select(
        member => _chain.Wish(MemberRequestKind.Admit, Key(member), _head.Number, key))];

    void Join(Bytes32 key)
    {
        Until(() => StateOf(key) == MemberState.Joining, Admit(4, key));
        Until(() => StateOf(key) == MemberState.Active, Ask(MemberRequestKind.ConfirmJoin, key));
    }

    [Fact]
    public void A_leader_includes_one_change_at_a_time_and_only_if_it_was_signed_after_the_previous_one()
    {
        MemberOp[] both = [Ask(MemberRequestKind.Leave, Key(0)), Ask(MemberRequestKind.Pause, Key(1))];
        Assert.Equal([both[0]], MembershipStep.OneAtATime(_head.State, both));
        Run(1, both[0]);
        Assert.Empty(MembershipStep.OneAtATime(_head.State, [both[1]]));
        Until(() => Active == 3);
        Assert.Empty(MembershipStep.OneAtATime(_head.State, [both[1]]));
        Assert.Single(MembershipStep.OneAtATime(_head.State, [Ask(MemberRequestKind.Pause, Key(1))]));
    }

    [Fact]
    public void A_member_leaves_when_those_who_stay_hold_the_shards_and_vote_in_the_table()
    {
        Bytes32[] all = [Key(0), Key(1), Key(2)];
        var before = MembershipStep.Of(Key(0), DesiredMembership.Out, MemberState.Active, all, hasJoined: false)!;
        Assert.False(before.IsHeldBy(all[..2]));
        Assert.True(before.IsHeldBy(all));
        Assert.False(before.IsAllowedBy(all[..2]));
        Assert.True(before.IsAllowedBy(all));
        var after = MembershipStep.Of(Key(0), DesiredMembership.Out, MemberState.Leaving, all[1..], hasJoined: false)!;
        Assert.False(after.IsAllowedBy(all));
        Assert.True(after.IsAllowedBy(all[1..]));
    }

    [Fact]
    public void Who_was_admitted_and_has_confirmed_leads_votes_and_leaves()
    {
        Join(_newcomer);
        Assert.Equal(5, Active);
        var address = ChainHashes.AddressOf(_newcomer);
        Assert.Contains(_head.State.Ring.LeaderOrder(_head.Selector), member => member.Address == address);
        Assert.NotNull(_head.State.Ring.Find(_chain.Shard, address));
        Run(24);
        Assert.Equal(5, _head.State.Checkpoints.Last().Voters.Length);
        Assert.True(_head.State.Final + 24 >= _head.Number);
        Until(() => StateOf(_newcomer) == MemberState.Leaving, Ask(MemberRequestKind.Leave, _newcomer));
        Assert.Equal(4, Active);
        Until(() => StateOf(_newcomer) == MemberState.Left, Ask(MemberRequestKind.ConfirmLeave, _newcomer));
        Run(24);
        Assert.Equal(4, _head.State.Checkpoints.Last().Voters.Length);
    }

    [Fact]
    public void More_than_two_thirds_admit_or_nobody_joins()
    {
        Run(60, Admit(2, _newcomer));
        Assert.Null(StateOf(_newcomer));
        // Nobody joins by own word.
        Assert.False(_chain.Rules.Members.IsValid(Ask(MemberRequestKind.Join, _newcomer), _head));
        Assert.False(_chain.Rules.Members.IsValid(Ask(MemberRequestKind.ConfirmJoin, _newcomer), _head));
        Until(() => StateOf(_newcomer) == MemberState.Joining, Admit(3, _newcomer));
    }

    [Fact]
    public void Sponsors_that_are_split_between_two_applicants_admit_both()
    {
        var second = _chain.Newcomer(10);
        Run(40, [.. Admit(2, _newcomer), .. Admit(4, second).Skip(2)]);
        Sponsor(100, _ => [(_newcomer, true), (second, true)]);
        Assert.Equal((MemberState.Joining, MemberState.Joining), (StateOf(_newcomer), StateOf(second)));
    }

    [Fact]
    public void Sponsors_that_became_a_quorum_when_others_paused_admit_the_applicant()
    {
        Run(40, Admit(2, _newcomer));
        Run(100, Ask(MemberRequestKind.Pause, Key(2)), Ask(MemberRequestKind.Pause, Key(3)));
        Assert.Equal((2, null), (Active, StateOf(_newcomer)));
        Sponsor(40, _ => [(_newcomer, true)]);
        Assert.Equal(MemberState.Joining, StateOf(_newcomer));
    }

    [Fact]
    public void An_applicant_that_too_few_accept_does_not_block_an_invited_one()
    {
        var disputed = _chain.Newcomer(10);
        Sponsor(40, member => member < 2 ? [(disputed, false), (_newcomer, true)] : [(_newcomer, true)]);
        Assert.Equal((MemberState.Joining, null), (StateOf(_newcomer), StateOf(disputed)));
    }

    void Sponsor(int frames, Func<int, (Bytes32, bool)[]> applicantsOf)
    {
        for (var i = 0; i < frames; i++)
        {
            Run(1, [.. Enumerable.Range(0, 4).Select(member
                => Admissions.Next(ChainHashes.AddressOf(Key(member)), applicantsOf(member), _head) is { } key
                    ? _chain.Wish(MemberRequestKind.Admit, Key(member), _head.Number, key) : null).OfType<MemberOp>()]);
        }
    }

    [Fact]
    public void A_wish_counts_once_its_frame_is_final()
    {
        _silent.UnionWith(_chain.Addresses.Take(2));
        Run(40, Ask(MemberRequestKind.Pause, Key(0)));
        Assert.Equal(4, Active);
        _silent.Clear();
        Until(() => StateOf(Key(0)) == MemberState.Paused);
        Assert.Equal(3, Active);
        Until(() => StateOf(Key(0)) == MemberState.Active, Ask(MemberRequestKind.Resume, Key(0)));
    }

    [Fact]
    public void Two_never_change_the_members_at_once_and_one_always_stays()
    {
        var changes = new List<ulong>();
        MemberOp[] wishes = [.. Enumerable.Range(0, 4).Select(member => Ask(MemberRequestKind.Pause, Key(member)))];
        for (var i = 0; i < 120; i++)
        {
            var before = Active;
            Run(1, wishes);
            if (Active != before)
                changes.Add(_head.Number);
        }
        Assert.Equal(3, changes.Count);
        Assert.Equal(1, Active);
        Assert.All(changes.Zip(changes.Skip(1)), pair => Assert.True(pair.Second - pair.First >= 8));
    }

    [Fact]
    public void Who_is_silent_for_long_is_evicted_and_comes_back_by_own_word()
    {
        var silent = _chain.Addresses[3];
        _silent.Add(silent);
        Run((int)Profile.IdleFramesMax - 8);
        Assert.Equal(4, Active);
        Until(() => Active == 3);
        _silent.Clear();
        var key = _chain.KeyOf(silent);
        Assert.Equal(MemberState.Evicted, StateOf(key));
        Until(() => StateOf(key) == MemberState.Joining, Ask(MemberRequestKind.Join, key));
        Until(() => StateOf(key) == MemberState.Active, Ask(MemberRequestKind.ConfirmJoin, key));
    }

    [Fact]
    public void A_halt_of_all_evicts_nobody()
    {
        _silent.UnionWith(_chain.Addresses);
        Run(2 * (int)Profile.IdleFramesMax);
        _silent.Clear();
        _silent.Add(_chain.Addresses[3]);
        Run(100);
        Assert.Equal(4, Active);
        Assert.True(_head.State.Final + 24 >= _head.Number);
    }

    [Fact]
    public void Those_who_are_left_go_on_from_the_frame_that_people_chose()
    {
        var chain = new TestChain(4, recovery: 30);
        var left = chain.Genesis.MemberKeys.Take(2).Select(ChainHashes.AddressOf).ToHashSet();
        var gone = chain.Addresses.Where(member => !left.Contains(member)).ToArray();
        var head = chain.First;
        while (head.Number < 60)
        {
            chain.Pulse();
            head = chain.Extend(head, FrameBody.Empty with { Votes = chain.Votes(head, gone) });
            Assert.Equal(head.Number < 30 ? 4 : 2, head.State.Ring.Active(default).Count);
        }
        Assert.True(head.State.Final >= 32);
        Assert.All(gone, member => Assert.Equal(
            MemberState.Evicted, head.State.Ring.Find(default, member)!.Member.State));
    }

    [Fact]
    public void Who_confirms_too_late_or_not_at_all_is_out_again()
    {
        Until(() => StateOf(_newcomer) == MemberState.Joining, Admit(4, _newcomer));
        Run((int)Profile.ConfirmFramesMax + 1);
        Assert.Equal(MemberState.Left, StateOf(_newcomer));
        Join(_newcomer);
    }

    [Fact]
    public void A_proved_breach_costs_the_place_once_it_is_final()
    {
        var twins = new[] { _chain.Make(_head), _chain.Make(_head) };
        var evidence = Evidence.Of(twins[0].Header, twins[1].Header);
        var accused = _chain.KeyOf(evidence.Accused()!.Value);
        _chain.Pulse();
        _head = _chain.Extend(_head, FrameBody.Empty with { Evidence = [evidence] });
        Assert.Empty(_chain.Rules.Members.Cut(_head, [evidence]));
        Assert.Equal(FrameReject.BadEvidence, Reject(FrameBody.Empty with { Evidence = [evidence] }));
        Until(() => StateOf(accused) == MemberState.Kicked);
        Assert.Equal(3, Active);
        // Let in again, it does not answer for that any more.
        Until(() => StateOf(accused) == MemberState.Joining, [.. _chain.Genesis.MemberKeys.Where(key => key != accused)
            .Select(key => _chain.Wish(MemberRequestKind.Admit, key, _head.Number, accused))]);
        Assert.Empty(_chain.Rules.Members.Cut(_head, [evidence]));
    }

    [Fact]
    public void From_its_level_more_than_two_thirds_of_the_others_can_kick_a_member_that_still_votes()
    {
        Assert.False(_chain.Rules.Members.IsValid(Revoke(0), _head));
        Until(() => _head.State.Level == ChainLevel.Safety, [.. _chain.Genesis.MemberKeys.Select(
            key => _chain.Wish(MemberRequestKind.Level, key, _head.Number, ChainLevel.Encode(ChainLevel.Safety)))]);
        Assert.False(_chain.Rules.Members.IsValid(Revoke(3), _head));

        Run(60, Revoke(0), Revoke(1));
        Assert.Equal(4, Active);
        Until(() => StateOf(Key(3)) == MemberState.Kicked, Revoke(2));
        Assert.Empty(_head.State.PendingChanges.Admitted);

        MemberOp Revoke(int voter) => _chain.Wish(MemberRequestKind.Revoke, Key(voter), _head.Number, Key(3));
    }

    [Fact]
    public void An_old_wish_never_counts_again()
    {
        var pause = Ask(MemberRequestKind.Pause, Key(0));
        Until(() => StateOf(Key(0)) == MemberState.Paused, pause);
        Until(() => StateOf(Key(0)) == MemberState.Active, Ask(MemberRequestKind.Resume, Key(0)));
        Assert.False(_chain.Rules.Members.IsValid(pause, _head));
        Assert.Equal(FrameReject.BadMembers, Reject(FrameBody.Empty with { Members = [pause] }));
    }

    [Fact]
    public void Frames_with_votes_that_do_not_fit_are_refused()
    {
        while (_chain.Votes(_head).Count < 4)
            Run(1);
        var votes = _chain.Votes(_head);
        FrameBody With(params IReadOnlyList<Vote> some) => FrameBody.Empty with { Votes = some };
        Assert.Equal(FrameReject.None, Reject(With([.. votes])));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[1], votes[0])));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[0], votes[0])));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[0] with { Signature = votes[1].Signature })));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[0] with { Voter = TestChain.Fill(1) })));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[0] with
        {
            Target = votes[0].Target with { Selector = TestChain.Fill(1) },
        })));
        _head = _chain.Extend(_head, With([.. votes]));
        Assert.Equal(FrameReject.BadVotes, Reject(With(votes[0])));
    }

    FrameReject Reject(FrameBody body) => _chain.Rules.TryJoin(_head, _chain.Make(_head, body), _chain.Masters, out _);
}

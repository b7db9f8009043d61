using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class LevelVoteTests
{
    readonly TestChain _chain = new(4);
    FrameNode _head;

    public LevelVoteTests() => _head = _chain.First;

    [Fact]
    public void The_level_rises_only_when_the_votes_of_a_quorum_are_final()
    {
        Run(30, Votes(2, 0, 1));
        Assert.Equal((1, 2), (_head.State.Level, _head.State.PendingChanges.LevelVotes.Count));
        var (before, included) = (_head.State.StateRoot, _head.Number + 1);
        Run(30, Votes(2, 2));
        Assert.True(_chain.Made.First(node => node.State.Level == 2).State.Final >= included);
        Assert.Empty(_head.State.PendingChanges.LevelVotes);
        Assert.NotEqual(before, _head.State.StateRoot);
        Assert.False(_chain.Rules.Members.IsValid(Votes(2, 3)[0], _head));
    }

    [Fact]
    public void A_snapshot_at_any_point_of_the_vote_continues_like_the_chain()
    {
        Run(30, Votes(2, 0, 1));
        Run(30, Votes(2, 2));
        var restored = _chain.First;
        foreach (var frame in _chain.Made.Select(node => node.Frame).ToList())
        {
            Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(restored), out var copy));
            restored = _chain.Join(copy, frame);
        }
        Assert.Equal(2, restored.State.Level);
    }

    [Fact]
    public void A_leader_includes_no_vote_until_it_has_a_quorum()
    {
        Assert.Empty(_chain.Rules.Members.Cut(_head, Votes(2, 0, 1, 1)));
        Assert.Equal(3, _chain.Rules.Members.Cut(_head, Votes(2, 0, 1, 2)).Count);
    }

    [Fact]
    public void A_vote_for_a_higher_level_supports_a_lower_one()
    {
        Run(30, [.. Votes(3, 0, 1), .. Votes(2, 2)]);
        Assert.Equal(2, _head.State.Level);
    }

    [Fact]
    public void The_vote_of_a_member_that_has_paused_does_not_count()
    {
        Run(30, Votes(2, 0, 1));
        Run(40, _chain.Wish(MemberRequestKind.Pause, _chain.Genesis.MemberKeys[0], _head.Number));
        Assert.Single(_head.State.PendingChanges.LevelVotes);
        Run(30, Votes(2, 2));
        Assert.Equal(1, _head.State.Level);
    }

    [Fact]
    public void Only_an_active_member_is_supported_and_support_does_not_prolong_its_vote()
    {
        var stranger = _chain.Wish(MemberRequestKind.Level, _chain.Newcomer(9), 0, ChainLevel.Encode(2));
        var early = Votes(2, 0);
        Run(5);
        Assert.False(_chain.Rules.Members.IsValid(stranger, _head));
        Assert.Null(LevelVotes.Supporting(_head, [stranger]));
        Assert.Equal((2, 0UL), LevelVotes.Supporting(_head, early));
        Run(1, early);
        Assert.Equal((2, 6UL), LevelVotes.Supporting(_head, []));
    }

    [Fact]
    public void The_subject_of_a_vote_is_a_level_above_the_initial_one()
        => Assert.All([ChainLevel.Encode(0), ChainLevel.Encode(1), TestChain.Fill(2)], subject => Assert.False(
            _chain.Rules.Members.IsSigned(
                _chain.Wish(MemberRequestKind.Level, _chain.Genesis.MemberKeys[0], 0, subject))));

    [Fact]
    public void A_genesis_file_has_the_new_fields_only_if_they_are_set()
    {
        Assert.DoesNotMatch("level|accountEpoch|firstFilter", GenesisFile.ToJson(_chain.Genesis));
        var read = GenesisFile.Parse(GenesisFile.ToJson(
            _chain.Genesis with { Level = 2, AccountEpoch = 3, FirstFilter = TestChain.Fill(1) }));
        Assert.Equal((2, 3u, TestChain.Fill(1)), (read.FirstState().Level, read.AccountEpoch, read.FirstFilter));
        Assert.NotEqual(_chain.Genesis.FirstSelector(), read.FirstSelector());
    }

    [Fact]
    public void A_genesis_of_a_higher_level_is_refused_for_its_level()
    {
        var refused = Assert.Throws<GenesisException>(() => GenesisFile.Parse("""{"future":1,"level":200}"""));
        Assert.True(refused.IsTooNew);
        Assert.Contains("level 200", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "/ipfs/id/1.0.0 /quilactors/level/x /quilactors/level/0 /quilactors/level/256")]
    [InlineData(10, "/quilactors/level/10 /quilactors/level/2")]
    public void A_peer_supports_the_highest_level_that_it_announces(int level, string protocols)
        => Assert.Equal(level, ChainLevel.AnnouncedBy(protocols.Split(' ')));

    MemberOp[] Votes(int level, params int[] members) => [.. members.Select(member => _chain.Wish(
        MemberRequestKind.Level, _chain.Genesis.MemberKeys[member], _head.Number, ChainLevel.Encode(level)))];

    /// <summary>The first frame includes the requests, whether or not an honest leader would.</summary>
    void Run(int frames, params MemberOp[] requests)
    {
        for (var i = 0; i < frames; i++)
        {
            _chain.Pulse();
            _head = _chain.Extend(_head, FrameBody.Empty with
            {
                Votes = _chain.Votes(_head),
                Members = i == 0 ? [.. requests.OrderBy(op => op.Address)] : [],
            });
        }
    }
}

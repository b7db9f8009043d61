using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>A light client with the genesis alone, and a chain whose members change.</summary>
public sealed class VoterTrailTests
{
    TestChain _chain = new(4);

    FrameNode Head => _chain.Made is [] ? _chain.First : _chain.Made[^1];

    void Until(Func<bool> reached, params MemberOp[] wishes)
    {
        for (var left = 100; !reached(); left--)
        {
            Assert.True(left > 0);
            _chain.Pulse();
            _chain.Extend(Head, FrameBody.Empty with
            {
                Votes = _chain.Votes(Head),
                Members = _chain.Rules.Members.Cut(Head, wishes),
            });
        }
    }

    void Until(Bytes32 key, MemberState state, params MemberOp[] wishes)
        => Until(() => Head.State.Ring.Find(default, ChainHashes.AddressOf(key))?.Member.State == state, wishes);

    void Replace(int founder)
    {
        var (old, key) = (_chain.Genesis.MemberKeys[founder], _chain.Newcomer((byte)(10 + founder)));
        Until(key, MemberState.Joining, [.. Head.State.Ring.Active(default).Select(
            member => _chain.Wish(MemberRequestKind.Admit, member.Member.PublicKey, Head.Number, key))]);
        Until(key, MemberState.Active, _chain.Wish(MemberRequestKind.ConfirmJoin, key, Head.Number));
        Until(old, MemberState.Leaving, _chain.Wish(MemberRequestKind.Leave, old, Head.Number));
        var changed = Head.Number;
        Until(() => Head.State.Final >= changed);
    }

    VoterTrail Watched()
    {
        var watch = new VoterWatch(_chain.Genesis, SignatureScheme.Ed25519);
        // Some twice, as after a restart.
        foreach (var node in _chain.Made.Concat(_chain.Made.TakeLast(100)))
            watch.On(node);
        Assert.True(Canonical.TryRead<VoterTrail>(Canonical.ToArray(watch.Trail), out var read));
        return read;
    }

    FrameNode Final => _chain.Made.Single(node => node.Number == Head.State.Final);

    /// <summary>The newest final frame, signed by the members of this ring.</summary>
    VoterLink Link(ProverRing ring, ulong leap = 8)
    {
        var voters = new VoterSet(_chain.Genesis, SignatureScheme.Ed25519, Voter.Of(ring));
        return new VoterLink(voters.Certify([.. voters.Addresses.Select(voter => new Vote(_chain.Genesis.Filter,
            new(Final.Number, Final.Selector), new(Final.Number + leap, default), voter, default)
            .Signed(_chain.SeedOf(voter)))])!, Final.Header, ring);
    }

    string? Fault(VoterTrail trail, VoterLink? signed = null)
        => LightBalance.Of((signed ?? Link(Final.State.Ring)).Certificate, Final, default)
            .Fault(_chain.Genesis, SignatureScheme.Ed25519, default, static _ => true, trail);

    [Fact]
    public void A_few_links_lead_to_voters_of_whom_the_genesis_knows_none()
    {
        for (var founder = 0; founder < 4; founder++)
        {
            Replace(founder);
            Assert.Null(Fault(Watched()));
            Assert.InRange(Watched().Links.Count, 1, Math.Min(founder + 1, 3));
        }
        Assert.Contains("certificate does not prove", Fault(VoterTrail.None), StringComparison.Ordinal);
        Assert.Contains("vouch", Fault(new VoterTrail([Watched().Links[^1]])), StringComparison.Ordinal);
        Assert.Null(VoterTrail.None.To(Watched().Links[^1], _chain.Genesis));
    }

    [Theory]
    [InlineData(1, "vouch")]
    [InlineData(2, "member list does not match")]
    public void Some_members_cannot_pass_for_all(int some, string expected)
    {
        Until(() => Head.State.Final > 0);
        var link = Link(ProverRing.Of(Final.State.Ring.Active(default).Take(some)));
        Assert.Contains(expected, Fault(new VoterTrail([link]), link), StringComparison.Ordinal);
    }

    [Fact]
    public void Votes_that_only_justify_prove_no_balance()
    {
        Until(() => Head.State.Final > 0);
        Assert.Empty(Watched().Links);
        Assert.Null(Fault(VoterTrail.None));
        Assert.NotNull(Fault(VoterTrail.None, Link(Final.State.Ring, leap: 16)));
    }

    [Fact]
    public void The_few_whom_people_chose_to_go_on_count_for_who_has_that_decision()
    {
        _chain = new TestChain(7, recovery: 12);
        Until(() => Head.State.Final >= 16);
        Assert.Null(Fault(Watched()));
        Assert.NotNull(Watched().Fault(_chain.Genesis with { Recovery = null }, SignatureScheme.Ed25519, _ => true));
    }
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>What a peer that is no member can make a node wait for, before consensus is open.</summary>
public sealed class StrangerSyncTests
{
    static readonly PeerId Stranger = PeerOf(TestChain.Fill(200));

    TestChain _chain = null!;
    ChainSync _sync = null!;

    PeerId Member => PeerOf(_chain.Genesis.MemberKeys[1]);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_lone_member_does_not_wait_for_a_silent_peer(int frames)
    {
        Start(members: 1, frames);

        _sync.OnPeer(Stranger);

        Assert.True(_sync.State.Settled);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_stranger_that_claims_a_longer_and_pruned_chain_stops_nobody(int members)
    {
        Start(members);
        if (members > 1)
            Reports(Member, ahead: 0);

        Reports(Stranger, ahead: 100);
        Assert.Equal(0UL, _sync.State.FramesBehind);
        _sync.OnReply(Stranger, new NotKept(IsOfPulses: false, 90));
        Reports(Stranger, ahead: 101);

        Assert.Equal((true, 0UL, false), (_sync.State.Settled, _sync.State.FramesBehind, _sync.State.IsStuck));
        Assert.DoesNotContain(Effects(), static effect => effect is SeekStart);
    }

    [Fact]
    public void A_stranger_does_not_answer_for_a_member()
    {
        Start(members: 3);
        _sync.OnPeer(Member);

        Reports(Stranger, ahead: 0);
        Assert.Equal((false, false), (_sync.State.Settled, _sync.State.HasAnswer));

        Reports(Member, ahead: 0);
        Assert.Equal((true, true), (_sync.State.Settled, _sync.State.HasAnswer));
    }

    [Fact]
    public void A_member_takes_the_place_of_a_stranger_that_stalls_a_run()
    {
        Start(members: 3);
        Reports(Stranger, ahead: 100);
        Assert.Equal([Stranger], AskedForSelectors());

        Reports(Member, ahead: 5);

        Assert.Equal([Member], AskedForSelectors());
        Assert.Equal(5UL, _sync.State.FramesBehind);
    }

    [Fact]
    public void A_stranger_cannot_take_over_a_run_by_answering_first()
    {
        Start(members: 3);
        Reports(Member, ahead: 3);
        Reports(Stranger, ahead: 3);

        _sync.Now = _sync.Deadline!.Value;
        _sync.OnDeadline();

        Assert.DoesNotContain(Effects(), static effect => effect is AskSecond);
    }

    [Theory]
    [InlineData(3, 3, false)]
    [InlineData(1, 0, false)]
    [InlineData(1, 3, true)]
    public void An_unknown_peer_is_believed_if_it_may_have_joined_since(int members, int frames, bool hasLostState)
    {
        Start(members, frames);
        _sync.HasLostState = hasLostState;

        Reports(Stranger, ahead: 100);

        Assert.Equal(100UL, _sync.State.FramesBehind);
    }

    [Theory]
    [InlineData(3UL, 0UL)]
    [InlineData(4UL, 100UL)]
    public void A_directory_names_members_only_if_it_is_newer_than_the_head(ulong listedAt, ulong behind)
    {
        Start(members: 1, frames: 3, listedAt);

        Reports(Stranger, ahead: 100);

        Assert.Equal(behind, _sync.State.FramesBehind);
    }

    void Start(int members, int frames = 3, ulong? listedAt = null)
    {
        _chain = new TestChain(members);
        var head = _chain.Run(_chain.First, frames);
        var directory = listedAt is { } frame
            ? MemberDirectory.OfKeys(_chain.Genesis.Filter, [TestChain.Fill(200)]) with { Frame = frame } : null;
        _sync = new ChainSync(_chain.Genesis, 1_024, static count => new byte[count], _chain.Masters)
        {
            Trust = new SnapshotTrust(_chain.Genesis.MemberKeys[0], () => directory, static _ => false),
            Now = head.Header.Timestamp,
        };
        _sync.OnKept(0);
        _sync.OnReady(head, [head]);
    }

    void Reports(PeerId peer, ulong ahead)
    {
        var own = _sync.Own;
        _sync.OnPeer(peer);
        _sync.OnStatus(peer,
            ahead == 0 ? own : own with { HeadNumber = own.HeadNumber + ahead, HeadSelector = default });
    }

    PeerId[] AskedForSelectors()
        => [.. Effects().OfType<AskPeer>().Where(static ask => ask.Question is GetSelectors).Select(ask => ask.Peer)];

    IEnumerable<SyncEffect> Effects()
    {
        while (_sync.TryTake(out var effect))
            yield return effect;
    }

    static PeerId PeerOf(Bytes32 key) => PeerId.FromEd25519(key.ToArray());
}

using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>Altered copies of a frame, and old frames whose proof bodies nobody supplies.</summary>
public sealed class UntrustedFrameTests
{
    readonly TestChain _chain = new();
    readonly List<FrameDecision> _decisions = [];
    readonly FrameNode _root, _paying;
    readonly TimeReel _reel;
    readonly FrameValidator _judge;
    Instant _now;

    public UntrustedFrameTests()
    {
        _root = _chain.WithEntry(3);
        _chain.Pulse();
        _paying = _chain.Extend(_root, WorkOn(_root));
        _reel = new TimeReel(_root);
        _judge = new FrameValidator(_chain.Rules, default, _reel, _chain.Masters);
        _now = _paying.Header.Timestamp + TimeSpan.FromMinutes(1);
    }

    public static TheoryData<bool> Alterations => [true, false];

    [Theory, MemberData(nameof(Alterations))]
    public void An_altered_copy_is_rejected_before_and_during_the_check_of_the_frame(bool signature)
    {
        Give(Altered(_paying, signature));
        Give(_paying.Frame);
        Give(Altered(_paying, signature));
        Answer(_paying, WorkAudit.Confirmed);
        Assert.Equal([Verdict.Reject, Verdict.Reject, Verdict.Accept],
            _decisions.OfType<FrameValidated>().Select(judged => judged.Verdict));
    }

    [Theory, MemberData(nameof(Alterations))]
    public void An_altered_orphan_does_not_displace_the_true_one(bool signature)
    {
        var child = Child(_paying, sameLeader: true, WorkOn(_paying));
        Give(Altered(child, signature));
        Give(child.Frame);
        Give(_paying.Frame);
        Answer(_paying, WorkAudit.Confirmed);
        Answer(child, WorkAudit.Confirmed);
        Assert.True(Has(child));
    }

    [Theory, MemberData(nameof(Alterations))]
    public void An_altered_copy_is_not_held_in_place_of_an_early_frame(bool signature)
    {
        _now = _root.Header.Timestamp;
        Give(Altered(_paying, signature));
        Give(_paying.Frame);
        _now = _paying.Header.Timestamp;
        Answer(_paying, WorkAudit.Confirmed);
        Assert.True(Has(_paying));
    }

    [Fact]
    public void Age_alone_never_admits_work()
    {
        Give(_paying.Frame);
        Assert.True(_decisions.OfType<RequireWork>().Single().NeedsAudit);
        for (var slot = 0; slot < 4 * ConsensusLimits.WorkSlots; slot++)
            Answer(_paying, WorkAudit.NotTried);
        Answer(_paying, WorkAudit.Refuted);
        Assert.Equal((false, 0), (Has(_paying), _judge.Count));
    }

    [Fact]
    public void Only_a_signed_descendant_by_another_member_is_a_witness()
    {
        var own = Child(_paying, sameLeader: true);
        var other = Child(own, sameLeader: false);
        var cousin = Child(_chain.Extend(_root), sameLeader: false);
        Give(_paying.Frame, own.Header);
        Give(_paying.Frame, cousin.Header);
        Give(_paying.Frame, own.Header, Altered(other, signature: true).Header);
        Assert.False(Has(_paying));
        Give(_paying.Frame, own.Header, other.Header);
        Assert.True(Has(_paying));
    }

    [Fact]
    public void A_node_without_the_data_waits_once_per_branch()
    {
        Give(_paying.Frame);
        for (var slot = 0; slot <= ConsensusLimits.WorkSlots; slot++)
        {
            Assert.False(Has(_paying));
            Answer(_paying, WorkAudit.NoData);
        }
        var child = Child(_paying, sameLeader: true, WorkOn(_paying));
        Give(child.Frame);
        Answer(child, WorkAudit.NoData);
        Assert.True(Has(child));
    }

    bool Has(FrameNode node) => _reel.Find(node.Selector) is not null;

    FrameBody WorkOn(FrameNode parent) => TestChain.Body(work: [_chain.Prove(parent, _chain.Addresses[0]).Summary()]);

    FrameNode Child(FrameNode parent, bool sameLeader, FrameBody? body = null) => _chain.Extend(parent, body,
        Enumerable.Range(0, 3).First(place => TestChain.Leader(parent, place) == parent.Header.Prover == sameLeader));

    static Frame Altered(FrameNode node, bool signature) => signature
        ? new Frame(node.Header with { Signature = new byte[FrameLimits.SignatureBytes] }, node.Frame.Body)
        : new Frame(node.Header, FrameBody.Empty);

    void Give(Frame frame, params FrameHeader[] successors)
    {
        _judge.On(new ValidateFrame(frame, null) { Successors = successors }, _now);
        Settle();
    }

    void Answer(FrameNode node, WorkAudit audit)
    {
        var key = node.Header.HeaderHash();
        _judge.Resume(key, _now += TimeSpan.FromSeconds(1));
        Settle();
        _judge.OnWork(new WorkRequired(key, WorkReject.None, audit != WorkAudit.Confirmed) { Audit = audit }, _now);
        Settle();
    }

    void Settle()
    {
        while (_judge.TryTake(out var decision))
        {
            _decisions.Add(decision);
            if (decision is CheckProof check)
                _judge.OnProof(check.HeaderHash, VdfVerdict.Valid, _now);
        }
    }
}

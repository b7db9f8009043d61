using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class FrameNodeCodecTests
{
    readonly TestChain _chain = new(5);

    static FrameNode Reread(FrameNode node)
    {
        var bytes = Canonical.ToArray(node);
        Assert.True(Canonical.TryRead<FrameNode>(bytes, out var read));
        Assert.Equal(bytes, Canonical.ToArray(read));
        Assert.Equal((node.Selector, FrameReject.None), (read.Selector, read.CheckRoots()));
        Assert.Equal(node.Reward.EmissionUnits, read.Reward.EmissionUnits);
        return read;
    }

    /// <summary>A chain in which requests are executed, proofs come and are missed, leaders change and the branch
    /// forks, by one seed.</summary>
    void Grow(int seed, int frames)
    {
        var random = new Random(seed);
        var node = _chain.WithEntry(60);
        for (var i = 0; i < frames; i++)
        {
            _chain.Pulse(random.Next(3));
            Request[] requests = random.Next(3) > 0 ? [] : [_chain.Request(
                _chain.Update((uint)random.Next(1, 90), 0, (ulong)(i + 2)), node.Number + 20, (ulong)i)];
            WorkProof[] work = node.IsChallenge
                ? [.. node.State.Ring.Active(_chain.Shard).Where(_ => random.Next(4) > 0)
                    .Select(member => _chain.Prove(node, member.Address))]
                : [];
            var body = TestChain.Body(requests, work.Select(proof => proof.Summary()));
            MemberOp[] wishes = [.. _chain.Addresses.Select((member, place) => place == 0 && i < 20
                ? _chain.Wish(MemberRequestKind.Pause, _chain.KeyOf(member), node.Number)
                : _chain.Wish(
                    MemberRequestKind.Admit, _chain.KeyOf(member), node.Number, TestChain.Fill((byte)(1 + i / 9))))
                .Where(_ => random.Next(5) == 0)];
            body = body with
            {
                Mesh = Reports(node, random),
                Votes = [.. _chain.Votes(node).Where(_ => random.Next(4) > 0)],
                Members = _chain.Rules.Members.Cut(node, wishes),
            };
            node = _chain.Extend(node, body, random.Next(node.State.Ring.Active(default).Count));
            if (random.Next(4) == 0)
                _chain.Extend(_chain.Made[random.Next(_chain.Made.Count)], position: random.Next(3));
        }
    }

    IReadOnlyList<MeshReport> Reports(FrameNode parent, Random random)
    {
        if (_chain.Rules.Mesh.ReportedBehind(parent) is not { } epoch)
            return [];
        Bytes32[] members = [.. parent.State.Ring.Active(default).Select(member => member.Address).Order()];
        var known = members.Where(_ => random.Next(4) > 0).Select(reporter =>
        {
            var report = new MeshReport(_chain.Genesis.Filter, epoch, reporter, [.. members
                .Where(peer => peer != reporter).Select(peer => new MeshEntry(peer, (byte)random.Next(256)))], default);
            return report with
            {
                Signature = Crypto.Sodium.Ed25519.Sign(_chain.SeedOf(reporter), report.SignedHash().ToArray()),
            };
        });
        return _chain.Rules.Mesh.Cut(parent, known);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_node_read_back_has_the_same_descendants(int seed)
    {
        Grow(seed, 50);
        var last = _chain.Made[^1];
        Assert.NotEmpty(last.Mesh.Medians);
        Assert.Contains(_chain.Made, node => node.Missed.Count > 0 && node.Accepted.Count > 0);
        Assert.Contains(_chain.Made, node => node.Executed.Any(request => request.Result == RequestResult.Applied));
        Assert.True(last.State.Final > 0 && last.State.Ring.Active(default).Count < 5);
        Reread(_chain.First);
        // Every node is read back and its whole descent joined again, with the pulses that were stored with each frame:
        // their forms have all that follows from it.
        foreach (var origin in _chain.Made.Where((_, i) => i % 7 == 0))
        {
            var nodes = new Dictionary<Bytes32, FrameNode> { [origin.Selector] = Reread(origin) };
            foreach (var made in _chain.Made)
            {
                if (!nodes.TryGetValue(made.Header.ParentSelector, out var parent))
                    continue;
                Assert.True(Canonical.TryRead<FramePulses>(Canonical.ToArray(made.Pulses), out var pulses));
                Assert.Equal(FrameReject.None, _chain.Rules.TryJoin(parent, made.Frame, pulses, out var child));
                Assert.Equal(Canonical.ToArray(made), Canonical.ToArray(child!));
                Assert.Equal(
                    made.Committed.Select(shard => shard.Entry), child!.Committed.Select(shard => shard.Entry));
                Assert.Equal(made.Executed, child.Executed);
                nodes[child.Selector] = child;
            }
        }
    }

    /// <summary>What a ledger would have that followed the branch from frame 0.</summary>
    [Fact]
    public void What_a_branch_earned_follows_from_its_last_node()
    {
        Grow(5, 40);
        foreach (var node in _chain.Made)
        {
            var earned = new SortedDictionary<Bytes32, UInt128>();
            for (var frame = node; frame.Number > 0;
                frame = _chain.Made.Append(_chain.First).Single(made => made.Selector == frame.Header.ParentSelector))
            {
                foreach (var prover in frame.Reward.Provers)
                    earned[prover.Prover] = earned.GetValueOrDefault(prover.Prover) + prover.Units;
            }
            Assert.Equal(earned, Reread(node).Earned());
        }
    }

    [Fact]
    public void A_start_is_sound_when_its_parts_fit_and_a_member_signed_its_frame()
    {
        Grow(6, 10);
        var root = _chain.Made[^1];
        var start = new ChainStart(root, _chain.Masters[root.Header.MasterNumber], [new ProofTally(default, 1, 2)]);
        Assert.True(Canonical.TryRead<ChainStart>(Canonical.ToArray(start), out var read));
        bool IsSound(ChainStart some, Genesis? genesis = null) => some.IsSound(
            genesis ?? _chain.Genesis, _chain.Genesis.Ring(), Protocols.Peers.SignatureScheme.Ed25519);
        Assert.True(IsSound(read));
        Assert.False(IsSound(read with { Root = _chain.First }));
        Assert.False(IsSound(read with { Pulse = _chain.Masters[root.Header.MasterNumber - 1] }));
        Assert.False(IsSound(read, _chain.Genesis with { Filter = TestChain.Fill(9) }));
        Assert.False(read.IsSound(_chain.Genesis, ProverRing.Of(Array.Empty<Member>()),
            Protocols.Peers.SignatureScheme.Ed25519));
    }

    [Fact]
    public void What_was_cut_or_bent_is_never_read_with_an_exception()
    {
        Grow(4, 20);
        var bytes = Canonical.ToArray(_chain.Made[^1]);
        for (var length = 0; length < bytes.Length; length += 13)
            Assert.False(Canonical.TryRead<FrameNode>(bytes.AsSpan(0, length), out _));
        for (var at = 0; at < bytes.Length; at += 5)
        {
            var bent = (byte[])bytes.Clone();
            bent[at] ^= 0xff;
            Canonical.TryRead<FrameNode>(bent, out _);
        }
    }

    [Fact]
    public void A_state_that_is_not_the_headers_is_named()
    {
        var node = _chain.WithEntry(60);
        var other = _chain.Run(node, 8);
        FrameNode With(FrameHeader header) => new(
            new Frame(header, FrameBody.Empty), node.Selector, node.State, 0, false, node.MasterOutputY);
        Assert.Equal(FrameReject.None, node.CheckRoots());
        Assert.Equal(FrameReject.WrongStateRoot, With(node.Header with { StateRoot = default }).CheckRoots());
        Assert.Equal(FrameReject.WrongScoreRoot,
            With(node.Header with { ScoreRoot = other.Header.ScoreRoot }).CheckRoots());
        Assert.Equal(FrameReject.WrongRingRoot, With(node.Header with { RingRoot = default }).CheckRoots());
    }
}

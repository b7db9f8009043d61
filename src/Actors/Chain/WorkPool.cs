using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>Verified work proofs with their bodies, by challenging frame. Peers ask the prover first, so a node keeps
/// its own bodies as long as a frame may need them, however many members there are. Other provers' bodies are limited
/// by size and by the number of frames, and the oldest are evicted first.</summary>
/// <param name="self">Consensus address of this node.</param>
sealed class WorkPool(Bytes32 self)
{
    /// <summary>Bodies of other provers.</summary>
    public const long BytesMax = 8L * 1024 * 1024;

    /// <summary>The limit on this node's bodies: enough for about 14 shards. With more, the oldest are evicted too
    /// early.</summary>
    public const long OwnBytesMax = 16L * 1024 * 1024;

    /// <summary>For how many frames this node's bodies are kept: twice the period in which a frame needs
    /// them.</summary>
    public const ulong OwnFrames = 2 * ConsensusLimits.WorkSlots;

    readonly Dictionary<Bytes32, Dictionary<(Bytes32 Prover, Bytes32 Shard), Held>> _byChallenge = [];

    // In a small shard, many challenges and provers have the same body.
    readonly Dictionary<Bytes32, List<Held>> _byDigest = [];
    readonly SortedSet<(ulong Number, Bytes32 Selector)> _own = [];
    readonly SortedSet<(ulong Number, Bytes32 Selector)> _others = [];

    // Separate buffers, so that each is freed in FIFO order.
    readonly ByteBlocks _ownBodies = new(ByteBlocks.LargeBlockBytes), _othersBodies = new(ByteBlocks.LargeBlockBytes);

    /// <summary>The size of all bodies.</summary>
    public long Bytes => OwnBytes + OthersBytes;

    public long OwnBytes { get; private set; }

    public long OthersBytes { get; private set; }

    public int Count => _byChallenge.Values.Sum(proofs => proofs.Count);

    /// <summary>Whether exactly this proof was verified. An equal body is not enough: it may be replayed from an
    /// earlier challenge.</summary>
    public bool Has(WorkSummary summary)
        => _byChallenge.TryGetValue(summary.Selector, out var proofs)
            && proofs.TryGetValue((summary.Prover, summary.Segments[0]), out var held)
            && held.Summary.BodyDigest == summary.BodyDigest;

    /// <summary>Any proof with this body.</summary>
    public WorkProof? Find(Bytes32 bodyDigest)
        => _byDigest.TryGetValue(bodyDigest, out var same) ? same[0].Head with { Body = same[0].Body.Give() } : null;

    public bool Answers(Bytes32 challenge, Bytes32 prover, Bytes32 shard)
        => _byChallenge.TryGetValue(challenge, out var proofs) && proofs.ContainsKey((prover, shard));

    /// <summary>Keeps a verified proof; a second answer to one challenge takes the place of the first.</summary>
    public void Add(WorkProof proof)
    {
        var summary = proof.Summary();
        if (Has(summary))
            return;
        if (!_byChallenge.TryGetValue(proof.Selector, out var proofs))
            _byChallenge[proof.Selector] = proofs = [];
        var key = (proof.Prover, proof.Segments[0]);
        if (proofs.Remove(key, out var before))
            Drop(before);
        var held = new Held(proof with { Body = default }, summary, ByteBlocks.IsLarge(proof.Body.Length)
            ? BodiesOf(proof).Keep(proof.Body.Span)
            : new KeptBytes(proof.Body, null));
        proofs.Add(key, held);
        if (!_byDigest.TryGetValue(summary.BodyDigest, out var same))
            _byDigest[summary.BodyDigest] = same = [];
        same.Add(held);
        if (proof.Prover == self)
        {
            _own.Add((proof.Frame, proof.Selector));
            OwnBytes += proof.Body.Length;
            while (_own.Count > 1 && (OwnBytes > OwnBytesMax || _own.Min.Number + OwnFrames < _own.Max.Number))
                Forget(_own, isOwn: true);
            return;
        }
        _others.Add((proof.Frame, proof.Selector));
        OthersBytes += proof.Body.Length;
        while (_others.Count > ConsensusLimits.ReelFrames || (_others.Count > 1 && OthersBytes > BytesMax))
            Forget(_others, isOwn: false);
    }

    /// <summary>All answers to a challenge, as a frame lists them.</summary>
    public IReadOnlyList<WorkSummary> Cut(Bytes32 challenge)
        => _byChallenge.TryGetValue(challenge, out var proofs)
            ? [.. proofs.Values.Select(held => held.Summary).Order(WorkOrder.Instance)
                .Take(FrameLimits.WorkSummariesMax)]
            : [];

    void Forget(SortedSet<(ulong Number, Bytes32 Selector)> order, bool isOwn)
    {
        var challenge = order.Min;
        order.Remove(challenge);
        var proofs = _byChallenge[challenge.Selector];
        foreach (var (key, held) in proofs.Where(pair => pair.Key.Prover == self == isOwn).ToArray())
        {
            proofs.Remove(key);
            Drop(held);
        }
        if (proofs.Count == 0)
            _byChallenge.Remove(challenge.Selector);
    }

    void Drop(Held held)
    {
        var same = _byDigest[held.Summary.BodyDigest];
        same.Remove(held);
        if (same.Count == 0)
            _byDigest.Remove(held.Summary.BodyDigest);
        if (held.Head.Prover == self)
            OwnBytes -= held.Body.Length;
        else
            OthersBytes -= held.Body.Length;
        BodiesOf(held.Head).Drop(held.Body);
        BodiesOf(held.Head).Trim();
    }

    ByteBlocks BodiesOf(WorkProof proof) => proof.Prover == self ? _ownBodies : _othersBodies;

    /// <param name="Head">The proof without its body.</param>
    sealed record Held(WorkProof Head, WorkSummary Summary, KeptBytes Body);
}

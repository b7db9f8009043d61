using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The result of recomputing work from this node's own replica.</summary>
enum WorkAudit
{
    NotTried,
    Confirmed,

    /// <summary>The correct answer is not the one that the prover signed.</summary>
    Refuted,

    /// <summary>This node does not have the shard as it was challenged.</summary>
    NoData,
}

/// <summary>Validates the answers to one frame's challenge, cheapest check first, using only that frame's
/// state.</summary>
static class WorkRules
{
    /// <summary>The challenges of a frame. At chain level 1 these are all Active provers of every shard that has
    /// chunks and is due. Later levels challenge one prover for one shard.</summary>
    public static IEnumerable<(ShardCommit Shard, RingMember Prover)> Challenges(
        FrameNode frame, ConsensusProfile profile)
    {
        if (ProofTurns.AreInForce(frame.State))
            return ProofTurns.DueAt(frame) is { } turn ? [turn] : [];
        return !frame.IsChallenge ? [] : frame.State.Shards.Values.Where(shard => IsDue(shard.Entry, frame, profile))
            .SelectMany(shard => frame.State.Ring.Signers(shard.Entry.ShardId).Select(prover => (shard, prover)));
    }

    /// <summary>Until when provers keep the bodies of a frame's work, and the frame joins only with them. Bodies are
    /// not journaled, so after that the work needs witnesses or is recomputed from this node's replica.</summary>
    public static Instant BodiesNeededUntil(FrameHeader header, ConsensusProfile profile)
        => header.Timestamp + TimeSpan.FromMilliseconds(profile.SlotMilliseconds) * ConsensusLimits.WorkSlots;

    /// <summary>Checks everything except the proof body.</summary>
    /// <param name="challenge">The frame that the summary answers.</param>
    public static WorkReject Check(
        WorkSummary summary, FrameNode challenge, ConsensusProfile profile, SignatureScheme? signatures = null)
    {
        if (summary.Kind != (byte)KindOf(profile) || summary.Segments.Count != 1)
            return WorkReject.Malformed;
        if (summary.Filter != challenge.Header.Filter || summary.Frame != challenge.Number
            || summary.Selector != challenge.Selector || !challenge.IsChallenge)
            return WorkReject.WrongFrame;
        var shardId = summary.Segments[0];
        var member = challenge.State.Ring.Find(shardId, summary.Prover);
        if (member is not { Member.State: MemberState.Active } || !IsChallenged(member, challenge, profile))
            return WorkReject.NotAssigned;
        return (signatures ?? SignatureScheme.Ed25519).Verify(
            member.Member.PublicKey.ToArray(), summary.SignedHash().ToArray(), summary.Signature.Span)
            ? WorkReject.None
            : WorkReject.BadSignature;
    }

    /// <summary>Checks the whole proof, which hashes up to k chunks.</summary>
    public static WorkReject Check(
        WorkProof proof, FrameNode challenge, ConsensusProfile profile, SignatureScheme? signatures = null)
    {
        var reject = Check(proof.Summary(), challenge, profile, signatures);
        return reject == WorkReject.None ? CheckBody(proof, challenge, profile) : reject;
    }

    /// <summary>Compares a valid summary with the answer that this node computed for the same prover. The challenge
    /// determines every byte of an answer.</summary>
    internal static WorkAudit Audit(
        WorkSummary summary, FrameNode challenge, StorageBody chunks, ReadOnlySpan<byte> index,
        ConsensusProfile profile)
    {
        var answer = Answer(challenge, summary.Prover, chunks, index, profile);
        return chunks.ShardId != summary.Segments[0] || CheckBody(answer, challenge, profile) != WorkReject.None
            ? WorkAudit.NoData
            : answer.Summary().BodyDigest == summary.BodyDigest ? WorkAudit.Confirmed : WorkAudit.Refuted;
    }

    static WorkReject CheckBody(WorkProof proof, FrameNode challenge, ConsensusProfile profile)
    {
        var reader = new CanonicalReader(proof.Body.Span);
        var index = profile.IndexSteps > 0 ? reader.Bytes(FrameLimits.WorkBodyBytesMax) : [];
        var body = StorageBody.Read(ref reader);
        if (!reader.Complete)
            return WorkReject.Malformed;
        var (entry, _, baseFrame, _) = challenge.State.Shards[proof.Segments[0]];
        var seed = StorageChallenge.SeedOf(
            FrameBeacon.OfChallenge(challenge), proof.Filter, entry.ShardId, proof.Prover);
        var size = ProofSize.At(challenge.State, profile);
        return profile.IndexSteps > 0 && !IndexProof.Opens(index, entry, baseFrame, seed, size.IndexEntries)
            ? WorkReject.BadIndexProof
            : StorageProofRules.Verify(body, entry, seed, size.Chunks);
    }

    /// <summary>A prover's answer, not signed yet. Index and chunks are one answer with one signature, so frames do not
    /// grow by the index.</summary>
    public static WorkProof Answer(
        FrameNode challenge, Bytes32 prover, StorageBody chunks, ReadOnlySpan<byte> index, ConsensusProfile profile)
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        if (profile.IndexSteps > 0)
            writer.Bytes(index);
        chunks.Write(writer);
        return new WorkProof((byte)KindOf(profile), challenge.Header.Filter, challenge.Number, challenge.Selector,
            prover, [chunks.ShardId], Scratch.Finish(output), default);
    }

    static WorkKind KindOf(ConsensusProfile profile) => profile.IndexSteps > 0 ? WorkKind.Index : WorkKind.Storage;

    static bool IsChallenged(RingMember inShard, FrameNode frame, ConsensusProfile profile)
        => ProofTurns.AreInForce(frame.State)
            ? ProofTurns.DueAt(frame)?.Prover.Key == inShard.Key
            : frame.State.Shards.TryGetValue(inShard.Member.Shard, out var shard) && IsDue(shard.Entry, frame, profile);

    /// <summary>Shard addresses are hashes, so challenges spread evenly over the frames.</summary>
    static bool IsDue(ShardEntry entry, FrameNode frame, ConsensusProfile profile) => entry.LeafCount > 0
        && frame.Number % profile.ChallengeFrames == entry.ShardId.Prefix % profile.ChallengeFrames;

    internal static bool IsSigned(Bytes32 publicKey, Bytes32 message, ReadOnlySpan<byte> signature)
    {
        Span<byte> key = stackalloc byte[Bytes32.Length], hash = stackalloc byte[Bytes32.Length];
        publicKey.CopyTo(key);
        message.CopyTo(hash);
        return Ed25519.Verify(key, hash, signature);
    }
}

using System.Numerics;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>A frame that is voted on: frame 0, and every <c>CheckpointFrames</c>-th one.</summary>
readonly record struct Checkpoint(ulong Number, Bytes32 Selector)
{
    internal const int BytesExact = Bytes32.Length + 8;

    /// <summary>Orders checkpoints by number. Two justified ones can tie only after equivocation, and then the smaller
    /// selector wins on every node.</summary>
    public bool IsAbove(Checkpoint other)
        => Number > other.Number || (Number == other.Number && Selector < other.Selector);

    internal void Write(CanonicalWriter writer)
    {
        writer.B32(Selector);
        writer.U64(Number);
    }

    internal static Checkpoint Read(ref CanonicalReader reader)
    {
        var selector = reader.B32();
        return new Checkpoint(reader.U64(), selector);
    }

    public override string ToString() => $"{Number} {Selector.ToShortString()}";
}

/// <summary>A finality vote: a member attests that its branch links a justified source checkpoint to a
/// target.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Source">The highest justified checkpoint that the voter knew.</param>
/// <param name="Target">The newest checkpoint of its head's branch.</param>
/// <param name="Voter">Consensus address.</param>
/// <param name="Signature">Ed25519 over H_qa/vote(C(1-6)).</param>
sealed record Vote(
    Bytes32 Filter, Checkpoint Source, Checkpoint Target, Bytes32 Voter, ReadOnlyMemory<byte> Signature)
    : ICanonical<Vote>
{
    internal const int BytesExact = (2 * Bytes32.Length) + (2 * Checkpoint.BytesExact) + FrameLimits.SignatureBytes;

    /// <summary>What the voter signs.</summary>
    public Bytes32 SignedHash() => ChainHashes.Vote.Of(output => WriteContent(new CanonicalWriter(output)));

    /// <summary>Casper's slashing conditions: two different votes for one target number (a double vote), or one vote
    /// that surrounds the other.</summary>
    public bool Contradicts(Vote other) => Filter == other.Filter && Voter == other.Voter
        && (Source, Target) != (other.Source, other.Target)
        && (Target.Number == other.Target.Number || Surrounds(other) || other.Surrounds(this));

    bool Surrounds(Vote other)
        => Source.Number < other.Source.Number && other.Target.Number < Target.Number;

    public void Write(CanonicalWriter writer)
    {
        WriteContent(writer);
        writer.Raw(Signature.Span);
    }

    public static Vote Read(ref CanonicalReader reader) => new(
        reader.B32(), Checkpoint.Read(ref reader), Checkpoint.Read(ref reader), reader.B32(),
        reader.Raw(FrameLimits.SignatureBytes).ToArray());

    void WriteContent(CanonicalWriter writer)
    {
        writer.B32(Filter);
        Source.Write(writer);
        Target.Write(writer);
        writer.B32(Voter);
    }
}

/// <summary>A quorum certificate: the votes of more than two thirds of the voters for one source and target. To anyone
/// who knows the voters it proves that the target is justified, and that the source is final if the target is the next
/// checkpoint.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Source">The votes' common source.</param>
/// <param name="Target">The votes' common target.</param>
/// <param name="Bitmask">The signers: bit i, counted from the top of byte 0, is the i-th voter by ascending address. It
/// has minimal length, and unused bits are zero.</param>
/// <param name="Signatures">Of their votes, in the order of the bits.</param>
sealed record FinalityCertificate(
    Bytes32 Filter, Checkpoint Source, Checkpoint Target, ReadOnlyMemory<byte> Bitmask,
    IReadOnlyList<ReadOnlyMemory<byte>> Signatures) : ICanonical<FinalityCertificate>
{
    internal const int BytesMin = Bytes32.Length + (2 * Checkpoint.BytesExact) + (2 * 4);

    /// <summary>The signers' indices; null if the bitmask does not match the voter count or the signatures.</summary>
    public IReadOnlyList<int>? Ranks(int voters)
    {
        var count = 0;
        foreach (var part in Bitmask.Span)
            count += BitOperations.PopCount(part);
        if (Bitmask.Length != (voters + 7) / 8 || count != Signatures.Count)
            return null;
        int[] ranks = [.. Enumerable.Range(0, 8 * Bitmask.Length).Where(
            rank => (Bitmask.Span[rank >> 3] & (0x80 >> (rank & 7))) != 0)];
        return ranks.Length > 0 && ranks[^1] >= voters ? null : ranks;
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Filter);
        Source.Write(writer);
        Target.Write(writer);
        writer.Bytes(Bitmask.Span);
        writer.Count(Signatures.Count);
        foreach (var signature in Signatures)
            writer.Raw(signature.Span);
    }

    public static FinalityCertificate Read(ref CanonicalReader reader) => new(
        reader.B32(), Checkpoint.Read(ref reader), Checkpoint.Read(ref reader),
        reader.Bytes(FrameLimits.VotersMax / 8).ToArray(),
        reader.List<ReadOnlyMemory<byte>>(FrameLimits.VotersMax, FrameLimits.SignatureBytes,
            static (ref r) => r.Raw(FrameLimits.SignatureBytes).ToArray()));
}

/// <summary>A vote as it is gossiped, with a certificate for nodes that missed the justification of its
/// source.</summary>
/// <param name="Vote">The vote.</param>
/// <param name="Proof">That its source is justified; null where that is frame 0. A repeated vote may instead carry a
/// certificate for its target or a later checkpoint.</param>
sealed record ProvedVote(Vote Vote, FinalityCertificate? Proof) : ICanonical<ProvedVote>
{
    public void Write(CanonicalWriter writer)
    {
        Vote.Write(writer);
        Canonical.WriteList<FinalityCertificate>(writer, Proof is null ? [] : [Proof]);
    }

    public static ProvedVote Read(ref CanonicalReader reader) => new(
        Vote.Read(ref reader),
        Canonical.ReadList<FinalityCertificate>(ref reader, 1, FinalityCertificate.BytesMin) is [var proof] ? proof
            : null);
}

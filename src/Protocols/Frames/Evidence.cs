using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>The kind of an equivocation.</summary>
enum EvidenceKind : byte
{
    /// <summary>Two frames on one parent.</summary>
    Headers = 1,

    /// <summary>Two votes that contradict each other.</summary>
    Votes = 2,
}

/// <summary>Proof of equivocation: two conflicting records signed by one member, which anyone can verify.</summary>
/// <param name="Kind">What they are.</param>
/// <param name="A">C(FrameHeader) or C(Vote).</param>
/// <param name="B">Another one of the same kind.</param>
sealed record Evidence(EvidenceKind Kind, ReadOnlyMemory<byte> A, ReadOnlyMemory<byte> B) : ICanonical<Evidence>
{
    internal const int BytesMin = 1 + (2 * 4);

    public static Evidence Of(Vote first, Vote second)
        => new(EvidenceKind.Votes, Canonical.ToArray(first), Canonical.ToArray(second));

    public static Evidence Of(FrameHeader first, FrameHeader second)
        => new(EvidenceKind.Headers, Canonical.ToArray(first), Canonical.ToArray(second));

    /// <summary>The member that equivocated; null if the records do not conflict. Signatures are not checked.</summary>
    public Bytes32? Accused() => Kind switch
    {
        EvidenceKind.Votes => Canonical.TryRead<Vote>(A.Span, out var first)
            && Canonical.TryRead<Vote>(B.Span, out var second) && first.Contradicts(second) ? first.Voter : null,
        EvidenceKind.Headers => Canonical.TryRead<FrameHeader>(A.Span, out var first)
            && Canonical.TryRead<FrameHeader>(B.Span, out var second) && AreTwins(first, second) ? first.Prover : null,
        _ => null,
    };

    /// <summary>The number of the first record's frame or target.</summary>
    internal ulong FrameNumber() => Canonical.TryRead<Vote>(A.Span, out var vote) ? vote.Target.Number
        : Canonical.TryRead<FrameHeader>(A.Span, out var header) ? header.Number : 0;

    /// <summary>Whether one prover made two frames on one parent.</summary>
    public static bool AreTwins(FrameHeader first, FrameHeader second)
        => first.Filter == second.Filter && first.Number == second.Number && first.Prover == second.Prover
            && first.ParentSelector == second.ParentSelector && first.Selector() != second.Selector();

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Kind);
        writer.Bytes(A.Span);
        writer.Bytes(B.Span);
    }

    public static Evidence Read(ref CanonicalReader reader) => new(
        (EvidenceKind)reader.U8(), reader.Bytes(FrameLimits.HeaderBytesMax).ToArray(),
        reader.Bytes(FrameLimits.HeaderBytesMax).ToArray());
}

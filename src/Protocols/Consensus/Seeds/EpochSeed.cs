using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The seed of one epoch, or the progress of its VDF.</summary>
/// <param name="Checkpoint">The number of the frame from which it is computed.</param>
/// <param name="DeadlineMs">The latest timestamp of the frame that makes that checkpoint final.</param>
/// <param name="Value">The input of the next step, and after the last step the seed.</param>
/// <param name="DueSince">The frame since which the next step can be included; 0 until the checkpoint is final.</param>
sealed record EpochSeed(ulong Epoch, ulong Checkpoint, long DeadlineMs, int StepsLeft, Bytes32 Value, ulong DueSince)
    : ICanonical<EpochSeed>
{
    public const int BytesExact = (4 * 8) + 2 + Bytes32.Length;

    static readonly TaggedHash Tag = new("qa/seed");

    public bool IsRevealed => StepsLeft == 0;

    public bool AwaitsFinality => DueSince == 0;

    public static Bytes32 FirstInput(Bytes32 selector) => Tag.Of(selector.ToArray());

    public EpochSeed After(SeedStep step, ulong frame)
    {
        byte[] transcript = [.. Value.ToArray(), .. ChainHashes.FirstHalf(step.Output.Span)];
        return this with { StepsLeft = StepsLeft - 1, Value = Tag.Of(transcript), DueSince = frame };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Epoch);
        writer.U64(Checkpoint);
        writer.I64(DeadlineMs);
        writer.U16((ushort)StepsLeft);
        writer.B32(Value);
        writer.U64(DueSince);
    }

    public static EpochSeed Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.U64(), reader.I64(), reader.U16(), reader.B32(), reader.U64());
}

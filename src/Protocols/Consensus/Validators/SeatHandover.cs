using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>How many seats the founders have given up. It follows the lowest recent power, and never falls.</summary>
/// <param name="Released">The seats with a lower index are drawn among the validators.</param>
/// <param name="ReleasedAt">The frame in which that number last rose.</param>
/// <param name="Power">The total of the newest power table.</param>
/// <param name="ReachedAt">Item i is the frame since which the power has always been worth more than i seats.</param>
sealed record SeatHandover(int Released, ulong ReleasedAt, UInt128 Power, ImmutableArray<ulong> ReachedAt)
    : ICanonical<SeatHandover>
{
    public static SeatHandover None { get; } = new(0, 0, 0, []);

    /// <summary>Takes the total power in the first frame of an epoch.</summary>
    public SeatHandover After(UInt128 power, UInt128 target, ulong frame, ValidatorTerms terms)
    {
        var worth = (int)(UInt128.Min(power, target) * (uint)terms.Seats / target);
        ImmutableArray<ulong> reached = [.. ReachedAt.Concat(Enumerable.Repeat(frame, worth)).Take(worth)];
        var earned = reached.Count(since => since + terms.HandoverHoldFrames <= frame);
        // Time in which nothing was released is not saved up.
        var elapsed = Math.Min(frame - ReleasedAt, Math.Max(terms.EpochFrames, terms.HandoverStepFrames));
        var released = Math.Clamp(earned, Released, Released + (int)(elapsed / terms.HandoverStepFrames));
        return new SeatHandover(released, released > Released ? frame : ReleasedAt, power, reached);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Released);
        writer.U64(ReleasedAt);
        writer.U128(Power);
        writer.Count(ReachedAt.Length);
        foreach (var frame in ReachedAt)
            writer.U64(frame);
    }

    public static SeatHandover Read(ref CanonicalReader reader) => new(
        reader.U8(), reader.U64(), reader.U128(),
        [.. reader.List(ValidatorTerms.SeatsMax, 8, static (ref r) => r.U64())]);
}

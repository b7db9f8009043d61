using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The inputs of a validator's power. A sliding window counter estimates the storage that it proved in the
/// last term: all of the current term, and the share of the previous term that the window still covers.</summary>
/// <param name="Epoch">The epoch in which it last changed.</param>
/// <param name="Bond">Zero while the validator is no candidate.</param>
/// <param name="ProvedAt">The frame of its last proof; zero without one.</param>
/// <param name="Current">Bytes x frames that were proved in the term of that frame.</param>
/// <param name="Previous">The same for the term before.</param>
readonly record struct Stake(ulong Epoch, UInt128 Bond, ulong ProvedAt, UInt128 Current, UInt128 Previous)
{
    public const int BytesExact = (2 * 8) + (3 * 16);

    /// <summary>bond x (1 + f) / 2, where f is the proved share of the bond's capacity.</summary>
    public UInt128 PowerAt(ulong frame, MarketTerms terms, ulong bondPerTiB)
    {
        if (ProvedAt == 0 || frame > ProvedAt + terms.TermFrames)
            return 0;
        return (Bond + UInt128.Min(Bond, MarketTerms.BondFor(ProvedBytes(frame, terms), bondPerTiB))) / 2;
    }

    /// <summary>The mean over the term that ends with this frame.</summary>
    public ulong ProvedBytes(ulong frame, MarketTerms terms)
    {
        var term = terms.TermFrames;
        var (current, previous) = CountersAt(frame, term);
        return ulong.CreateSaturating((current + (previous * (term - (frame % term)) / term)) / term);
    }

    public Stake WithProof(UInt128 byteFrames, ulong frame, MarketTerms terms)
    {
        var (current, previous) = CountersAt(frame, terms.TermFrames);
        return this with { ProvedAt = frame, Current = current + byteFrames, Previous = previous };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Epoch);
        writer.U128(Bond);
        writer.U64(ProvedAt);
        writer.U128(Current);
        writer.U128(Previous);
    }

    public static Stake Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.U128(), reader.U64(), reader.U128(), reader.U128());

    (UInt128 Current, UInt128 Previous) CountersAt(ulong frame, ulong term)
        => ((Math.Max(frame, ProvedAt) / term) - (ProvedAt / term)) switch
        {
            0 => (Current, Previous),
            1 => (UInt128.Zero, Current),
            _ => default,
        };
}

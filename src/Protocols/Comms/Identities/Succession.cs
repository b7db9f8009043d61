using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>What a chain knows of an identity whose clique is spent.</summary>
/// <param name="Committed">The frame that had the commit.</param>
/// <param name="Changed">The frame that had the reveal, or the veto.</param>
/// <param name="From">The first frame in which the successor counts, unless there was a veto.</param>
[Experimental(Experiments.Diagnostic)]
sealed record Succession(
    IdentityAddress Old, IdentityAddress Successor, ulong Committed, ulong Changed, ulong From, bool IsVetoed)
    : ICanonical<Succession>
{
    internal const int BytesExact = 2 * Bytes32.Length + 3 * 8 + 1;

    /// <summary>Whether its timelock still runs.</summary>
    public bool IsOpenAt(ulong frame) => !IsVetoed && frame < From;

    /// <summary>Whether the reveal overrides this succession. An attacker who copied the clique from a delayed reveal
    /// has a newer commit; one who front-ran the reveal with its signature stripped has the same commit.</summary>
    public bool YieldsTo(PcasReveal reveal, ulong committed, ulong frame)
        => IsOpenAt(frame) && (committed < Committed || (committed == Committed && !reveal.Signature.IsEmpty));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Old.Hash);
        writer.B32(Successor.Hash);
        writer.U64(Committed);
        writer.U64(Changed);
        writer.U64(From);
        writer.Flag(IsVetoed);
    }

    public static Succession Read(ref CanonicalReader reader)
        => new(new(reader.B32()), new(reader.B32()), reader.U64(), reader.U64(), reader.U64(), reader.Flag());
}

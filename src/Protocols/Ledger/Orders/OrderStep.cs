using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>A request that was signed for an order.</summary>
/// <param name="Since">The newest final frame when it was signed: only later frames can include it.</param>
/// <param name="IsLast">It completes the order.</param>
sealed record OrderStep(Bytes32 Hash, RequestKind Kind, ulong Since, ulong Expires, UInt128 Fee, bool IsLast)
{
    /// <summary>On the head's branch.</summary>
    public Outcome? Outcome { get; init; }

    public bool IsApplied => Outcome is { Failure: "" };

    /// <summary>The head's branch may still execute it.</summary>
    public bool IsPending(BranchView view) => Outcome is null && view.ExecutedUpTo < Expires;

    /// <summary>It was executed, or has expired, in final frames.</summary>
    public bool IsSettled(BranchView view)
        => Outcome is null ? view.FinalUpTo >= Expires : view.Final >= Outcome.ExecutedIn.Number;

    /// <summary>It may have been executed in frames that the wallet did not see.</summary>
    public bool IsUntraceable(BranchView view) => Outcome is null && Since < view.Oldest;

    public static OrderStep Read(ref CanonicalReader reader)
        => new(reader.B32(), (RequestKind)reader.U8(), reader.U64(), reader.U64(), reader.U128(), reader.Flag())
        {
            Outcome = reader.Flag() ? Outcome.Read(ref reader) : null,
        };

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Hash);
        writer.U8((byte)Kind);
        writer.U64(Since);
        writer.U64(Expires);
        writer.U128(Fee);
        writer.Flag(IsLast);
        writer.Flag(Outcome is not null);
        Outcome?.Write(writer);
    }
}

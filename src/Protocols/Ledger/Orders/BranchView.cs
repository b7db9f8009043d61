using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>What a branch did with a request.</summary>
/// <param name="Frame">The frame that included it.</param>
/// <param name="ExecutedIn">The first frame whose state has its effect.</param>
/// <param name="Failure">Empty when it was applied.</param>
sealed record Outcome(ulong Frame, Checkpoint ExecutedIn, string Failure, bool IsFeeBurned)
{
    public static Outcome Read(ref CanonicalReader reader)
        => new(reader.U64(), new(reader.U64(), reader.B32()), reader.Text(int.MaxValue), reader.Flag());

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        writer.U64(ExecutedIn.Number);
        writer.B32(ExecutedIn.Selector);
        writer.Text(Failure);
        writer.Flag(IsFeeBurned);
    }
}

/// <summary>One consistent view of the head's branch, as a wallet needs it.</summary>
/// <param name="ExecutedUpTo">The newest frame whose requests have been executed.</param>
/// <param name="Final">The newest final frame.</param>
/// <param name="FinalUpTo">The newest frame whose requests had been executed in that one.</param>
/// <param name="Coins">The wallet's own.</param>
/// <param name="Outcomes">By request hash.</param>
sealed record BranchView(
    ulong ExecutedUpTo, ulong Final, ulong FinalUpTo, IReadOnlyList<Coin> Coins,
    IReadOnlyDictionary<Bytes32, Outcome> Outcomes)
{
    /// <summary>Outcomes up to this frame may be missing.</summary>
    public ulong Oldest { get; init; }

    public Fees Fees { get; init; }

    public FinalityCertificate? Proof { get; init; }

    /// <summary>Peers have newer frames.</summary>
    public bool IsBehind { get; init; }
}

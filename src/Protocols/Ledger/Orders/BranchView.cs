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

/// <summary>One consistent view of a branch, as a wallet needs it. A member sees the head's branch with the result of
/// each request. A light client sees only the coins of a final frame.</summary>
/// <param name="ExecutedUpTo">A frame whose requests have been executed; for a member the newest.</param>
/// <param name="Final">The newest final frame.</param>
/// <param name="FinalUpTo">A frame whose requests had been executed in that one; for a member the newest.</param>
/// <param name="Outcomes">By request hash.</param>
sealed record BranchView(
    ulong ExecutedUpTo, ulong Final, ulong FinalUpTo, Funds Funds, IReadOnlyDictionary<Bytes32, Outcome> Outcomes)
{
    /// <summary>Frames within which a member's request must be included.</summary>
    public const ulong ExpiryFrames = 64;

    /// <summary>The last frame that may include a request that is signed now.</summary>
    public ulong Expires { get; init; } = ExecutedUpTo + ExpiryFrames;

    /// <summary>Outcomes up to this frame may be missing.</summary>
    public ulong Oldest { get; init; }

    /// <summary>Coins of any owner that are unspent in the final frame, by id. Others may be unspent too.</summary>
    public IReadOnlyDictionary<Bytes32, Coin> Proved { get; init; } = new Dictionary<Bytes32, Coin>();

    /// <summary>What coins that the history lacks are to their owner, by id, as far as that is proved.</summary>
    public IReadOnlyDictionary<Bytes32, HistoryKind> Origins { get; init; } = new Dictionary<Bytes32, HistoryKind>();

    /// <summary>The funds are those of the final frame.</summary>
    public bool IsFinal { get; init; }

    public FinalityCertificate? Proof { get; init; }

    /// <summary>Peers have newer frames.</summary>
    public bool IsBehind { get; init; }

    /// <summary>That of the final frame, if it is known.</summary>
    public Instant Time { get; init; }

    /// <summary>A wallet's clock may be behind.</summary>
    public Instant DateAt(Instant now) => now < Time ? Time : now;
}

/// <summary>How a light client knows which frames have been executed. No header says so, but a frame is executed once
/// a later one names a pulse that is newer by the profile's order delay.</summary>
/// <param name="Frame">A final frame that is not known to be executed.</param>
/// <param name="Pulse">The pulse that it names.</param>
readonly record struct ExecutionMark(ulong ExecutedUpTo, ulong Frame, ulong Pulse)
{
    public ExecutionMark After(ulong frame, ulong pulse, ulong delayPulses)
        => Frame == 0 || (frame > Frame && pulse >= Pulse + delayPulses) ? new(Frame, frame, pulse) : this;
}

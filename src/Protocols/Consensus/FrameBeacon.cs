using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The randomness for a frame's storage challenge and for the order of its requests. A faster machine can
/// compute pulses ahead, so from level 4 they are salted with the frame's selector. Using the frame's own selector, and
/// not a later one, leaves influence only to its leader, which can omit requests and proofs in any case.</summary>
static class FrameBeacon
{
    public static bool IsSalted(ChainState state) => state.Level >= ChainLevel.Market;

    /// <summary>Zero below that level.</summary>
    /// <param name="state">The frame's own state.</param>
    public static Bytes32 SaltOf(ChainState state, Bytes32 selector) => IsSalted(state) ? selector : Bytes32.Zero;

    /// <summary>y of a pulse, followed by the salt unless that is zero.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> y, Bytes32 salt)
        => salt.IsZero ? y : (byte[])[.. y.Span, .. salt.ToArray()];

    public static ReadOnlyMemory<byte> OfChallenge(FrameNode frame)
        => Of(frame.MasterOutputY, SaltOf(frame.State, frame.Selector));
}

using QuilActors.Protocols.Comms;

namespace QuilActors.Actors.Contracts;

/// <summary>To /user/mix: fills one slot of a future batch. Neither answered nor stored: the sender retries if its peer
/// returns no receipt.</summary>
/// <param name="Box">Made by <see cref="Seal.To"/>, of exactly <see cref="BoxBytes"/>.</param>
sealed record SendMixed(ReadOnlyMemory<byte> Box)
{
    public const int BoxBytes = 1_005;

    /// <summary>A reply never keeps the mix awake. If it is dropped, the peer repeats its packet.</summary>
    internal bool IsReply { get; init; }
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Peers;

/// <summary>The reply to <see cref="Request"/>: one or two times in the form of <see cref="ClockMessage"/>.</summary>
/// <param name="Wall">The sender's wall clock.</param>
/// <param name="Agreed">The time that it last agreed on, advanced by its monotonic clock; null if there is none.
/// </param>
readonly record struct ClockReply(Instant Wall, Instant? Agreed)
{
    public const int BytesMax = 2 * ClockMessage.Bytes;

    /// <summary>An empty request asks for the wall clock only.</summary>
    public static ReadOnlySpan<byte> Request => [1];

    public byte[] ToArray()
        => [.. ClockMessage.Write(Wall), .. Agreed is { } agreed ? ClockMessage.Write(agreed) : []];

    public static ClockReply? Read(ReadOnlySpan<byte> bytes)
    {
        if (ClockMessage.TryRead(bytes, out var wall))
            return new ClockReply(wall, null);
        return bytes.Length == BytesMax && ClockMessage.TryRead(bytes[..ClockMessage.Bytes], out wall)
            && ClockMessage.TryRead(bytes[ClockMessage.Bytes..], out var agreed) ? new ClockReply(wall, agreed) : null;
    }
}

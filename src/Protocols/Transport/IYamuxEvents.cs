namespace QuilActors.Protocols.Transport;

/// <summary>Callbacks from a yamux session to its owner, made while it processes input.</summary>
interface IYamuxEvents
{
    /// <summary>The peer opened a stream; give it its <see cref="YamuxStream.Events"/> now.</summary>
    void OnStream(YamuxStream stream);
}

/// <summary>Callbacks from one yamux stream to its owner.</summary>
interface IYamuxStreamEvents
{
    /// <summary>Bytes came; give their credit back with <see cref="YamuxStream.Consume"/> once they are used.
    /// </summary>
    void OnData(ReadOnlySpan<byte> bytes);

    /// <summary>The peer sends no more.</summary>
    void OnReadClosed();

    /// <summary>Unsent bytes fell below half of the send buffer.</summary>
    void OnDrained();

    /// <summary>The last event. The fault is null if both sides closed normally.</summary>
    void OnClosed(string? fault);
}

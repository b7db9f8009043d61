namespace QuilActors.Gateways.Tunnels;

/// <summary>One side of a relayed TCP connection. Disposing of it before <see cref="EndAsync"/> resets it, so that its
/// peer cannot take a part of the data for the whole.</summary>
interface ITunnelEnd : IDisposable
{
    /// <returns>0 once the peer has closed its direction.</returns>
    ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancel);

    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel);

    /// <summary>A half-close: nothing more will be written.</summary>
    ValueTask EndAsync(CancellationToken cancel);

    /// <summary>After both directions have ended, waits until disposing can no longer discard written bytes.</summary>
    Task CloseAsync(CancellationToken cancel);
}

using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Net;

/// <summary>Completes one handshake with the peer of an address, and hangs up.</summary>
sealed class HandshakeProbe : ITransportEvents
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    readonly TaskCompletionSource<bool> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="transport">Unused so far. Under the node's own key, it would pass for a copy of the node.</param>
    public static async Task<bool> RunAsync(ITransport transport, Multiaddr address)
    {
        var probe = new HandshakeProbe();
        transport.Start(probe);
        transport.Dial(address, attempt: 1);
        try
        {
            return await probe._outcome.Task.WaitAsync(Timeout, Background.Stopping);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    public void OnConnection(IPeerConnection connection, long? attempt)
    {
        connection.Close("the address was only tested");
        _outcome.TrySetResult(true);
    }

    public void OnDialFailed(long attempt, string reason) => _outcome.TrySetResult(false);
}

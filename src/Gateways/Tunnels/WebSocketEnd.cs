using System.Net.WebSockets;
using System.Text;

namespace QuilActors.Gateways.Tunnels;

/// <summary>A TCP connection inside a WebSocket, because an HTTP upgrade has no half-close of its own. Binary messages
/// carry the bytes. A text message ends its direction: in order if it is empty, and otherwise with that error.
/// </summary>
sealed class WebSocketEnd(WebSocket socket) : ITunnelEnd
{
    public const string Protocol = "quil-tcp";

    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancel)
    {
        while (true)
        {
            switch (await socket.ReceiveAsync(buffer, cancel))
            {
                case { MessageType: WebSocketMessageType.Close }:
                    throw new WebSocketException(WebSocketError.ConnectionClosedPrematurely);
                case { MessageType: WebSocketMessageType.Text, Count: var count }:
                    return count == 0 ? 0 : throw new IOException(Encoding.UTF8.GetString(buffer.Span[..count]));
                case { Count: > 0 and var count }:
                    return count;
            }
        }
    }

    public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
        => socket.SendAsync(bytes, WebSocketMessageType.Binary, endOfMessage: true, cancel);

    public ValueTask EndAsync(CancellationToken cancel) => SendTextAsync("", cancel);

    public async Task CloseAsync(CancellationToken cancel)
    {
        try
        {
            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, cancel);
        }
        catch (Exception fault) when (TunnelRelay.IsDisconnect(fault))
        {
            // A peer that has received everything may leave before its own close frame is sent.
        }
    }

    /// <summary>Tells the peer why there is no connection.</summary>
    public async Task RefuseAsync(string reason, CancellationToken cancel)
    {
        await SendTextAsync(reason, cancel).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync(cancel);
    }

    public void Dispose() => socket.Dispose();

    ValueTask SendTextAsync(string text, CancellationToken cancel) => socket.SendAsync(
        Encoding.UTF8.GetBytes(text).AsMemory(), WebSocketMessageType.Text, endOfMessage: true, cancel);
}

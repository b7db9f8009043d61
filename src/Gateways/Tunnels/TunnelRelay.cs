using System.Net.Sockets;
using System.Net.WebSockets;
using QuilActors.Gateways.Http1;

namespace QuilActors.Gateways.Tunnels;

/// <summary>Copies both directions of a connection until each has ended, or one has failed.</summary>
sealed class TunnelRelay(ITunnelEnd client, ITunnelEnd server, TimeProvider time)
{
    /// <summary>How long a client may be silent after the server's end. A server that has closed for good looks like
    /// one that still reads, and such a client would count against the limits for ever.</summary>
    public static readonly TimeSpan HalfClosedSilenceMax = TimeSpan.FromMinutes(5);

    const int BufferBytes = 16 << 10;

    /// <summary>How long the last bytes of a side that no longer reads may take, such as its error message.</summary>
    static readonly TimeSpan LastBytesMax = TimeSpan.FromSeconds(30);

    volatile bool _hasServerEnded, _isBroken;

    public static bool IsDisconnect(Exception fault)
        => fault is SocketException or WebSocketException || AsyncStream.IsDisconnect(fault);

    /// <summary>The caller then disposes of both ends.</summary>
    /// <returns>Why reading from the server failed; null if it did not.</returns>
    public async Task<Exception?> RunAsync(CancellationToken cancel)
    {
        using var abort = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        await using var linked = cancel.Register(abort.Cancel);
        var download = CopyAsync(server, client, abort);
        await Task.WhenAll(download, CopyAsync(client, server, abort));
        if (!_isBroken)
        {
            // In this order, because a client that leaves cancels what is still on its way to the server.
            await server.CloseAsync(cancel);
            await client.CloseAsync(cancel);
        }
        return await download;
    }

    /// <returns>Why reading failed; null if it did not.</returns>
    async Task<Exception?> CopyAsync(ITunnelEnd source, ITunnelEnd target, CancellationTokenSource abort)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            while (await source.ReadAsync(buffer, abort.Token) is > 0 and var count)
            {
                if (!await TryWriteAsync(target, buffer.AsMemory(0, count), abort))
                    return null;
                RestartSilenceTimer(abort);
            }
            // Once a write has reported a reset, a socket reads as if it had ended in order.
            if (!_isBroken && await TryWriteAsync(target, default, abort) && source == server)
            {
                _hasServerEnded = true;
                RestartSilenceTimer(abort);
            }
            return null;
        }
        catch (Exception fault) when (IsDisconnect(fault))
        {
            var cause = abort.IsCancellationRequested ? null : fault;
            _isBroken = true;
            await abort.CancelAsync();
            return cause;
        }
    }

    /// <param name="bytes">Empty for the end.</param>
    async ValueTask<bool> TryWriteAsync(ITunnelEnd target, ReadOnlyMemory<byte> bytes, CancellationTokenSource abort)
    {
        try
        {
            await (bytes.IsEmpty ? target.EndAsync(abort.Token) : target.WriteAsync(bytes, abort.Token));
            return true;
        }
        catch (Exception fault) when (IsDisconnect(fault))
        {
            _isBroken = true;
            abort.CancelAfter(LastBytesMax);
            return false;
        }
    }

    /// <summary>Only the hop at the client's socket knows that the server's last bytes have been passed on.</summary>
    void RestartSilenceTimer(CancellationTokenSource abort)
    {
        if (_hasServerEnded && client is SocketEnd)
            abort.CancelAfter(HalfClosedSilenceMax);
    }
}

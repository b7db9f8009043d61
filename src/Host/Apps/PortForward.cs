using System.Net;
using System.Net.WebSockets;
using QuilActors.Gateways.Tunnels;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>The local port of <c>quil app forward</c>.</summary>
sealed class PortForward(TunnelListener listener) : IDisposable
{
    public const string Protocol = WebSocketEnd.Protocol;

    public IPEndPoint Address => listener.Address;

    public static PortForward? TryListen(IPEndPoint address, out string? problem)
        => TunnelListener.TryOpen(address, out problem) is { } listener ? new(listener) : null;

    /// <summary>A failure ends only its connection, so that clients can reconnect after a failover.</summary>
    /// <param name="open">Opens a WebSocket with the <see cref="Protocol"/>; null if that has failed.</param>
    /// <param name="report">Gets the cause of each connection's failure on the node's side.</param>
    public async Task RunAsync(Func<Task<WebSocket?>> open, Action<string> report, CancellationToken cancel)
    {
        await using var work = new BackgroundWork();
        await using var stopping = cancel.Register(work.Stop);
        await listener.RunAsync(work, async client =>
        {
            if (await open() is not { } socket)
                return;
            using var node = new WebSocketEnd(socket);
            if (await new TunnelRelay(client, node, TimeProvider.System).RunAsync(cancel) is { } fault)
                report(fault is IOException ? fault.Message : "the app or a node reset it");
        });
    }

    public void Dispose() => listener.Dispose();
}

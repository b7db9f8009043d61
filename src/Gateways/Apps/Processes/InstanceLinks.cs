using System.Net.Sockets;
using QuilActors.Gateways.Tunnels;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

sealed class InstanceLinks(ServeAws aws, TimeProvider time) : IInstanceLinks
{
    readonly ReadAheadBudget _readAhead = new(64 << 20);

    /// <summary>See <see cref="LinkTunnels"/>; null if the sandboxes have no private names.</summary>
    public Func<ITunnelEnd, LinkUse, CancellationToken, Task>? ServeLinkAsync { get; init; }

    public async Task<IInstanceLink> StartAsync(
        IProcessSandbox sandbox, ProcessSpec spec, int port, Func<Task>? gate, CancellationToken cancel)
    {
        spec = spec with
        {
            Listeners = [.. spec.Listeners.Union([AppAwsVariables.Port])],
            WrapOutbound = Gated,
            Gate = gate,
            PrivateNames = ServeLinkAsync is not null && spec.PrivateNames is { } names
                ? names with { ServeAsync = TunnelAsync } : null,
        };
        return new InstanceLink(await sandbox.StartAsync(spec, cancel), port, Gated, aws, time);

        Stream Gated(Stream socket) => gate is null ? socket : new GatedStream(socket, gate, _readAhead);

        async Task TunnelAsync(Stream socket, LinkUse use, CancellationToken ended)
        {
            using var client = new SocketEnd(((NetworkStream)socket).Socket, Gated(socket));
            await ServeLinkAsync!(client, use, ended);
        }
    }
}

using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <param name="aws">The handler of the node's gateway port.</param>
sealed class InstanceLinks(RequestDelegate aws, TimeProvider time, ILoggerFactory logs)
    : IInstanceLinks, IAsyncDisposable
{
    readonly ReadAheadBudget _readAhead = new(64 << 20);
    readonly StreamServer _server = new(http =>
    {
        http.Features.Set(ClientContext.Sandbox);
        return aws(http);
    }, S3Gateway.Configure, logs);

    public async Task<IInstanceLink> StartAsync(
        IProcessSandbox sandbox, ProcessSpec spec, int port, Func<Task>? gate, CancellationToken cancel)
    {
        spec = spec with
        {
            Listeners = [.. spec.Listeners.Union([AppAwsVariables.Port])],
            WrapOutbound = Gated,
            Gate = gate,
        };
        return new InstanceLink(await sandbox.StartAsync(spec, cancel), port, Gated, _server, time);

        Stream Gated(Stream socket) => gate is null ? socket : new GatedStream(socket, gate, _readAhead);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}

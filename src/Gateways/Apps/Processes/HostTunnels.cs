using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Serves the streams on which hosts ask for tunnels. It has a server of its own, so that no request of a
/// host can reach a service of <see cref="MemberHttp"/>. Thread-safe.</summary>
sealed class HostTunnels(LinkTunnels links, ILoggerFactory logs) : IAsyncDisposable
{
    readonly StreamServer _server = new(
        http => links.ServeHostAsync(http.Features.GetRequiredFeature<HostRow>(), http), static _ => { }, logs);

    public Task ServeAsync(HostRow host, IAwsQuota quota, Stream stream, CancellationToken cancel)
        => _server.ServeAsync(new PacedStream(stream, quota), cancel, features => features.Set(host));

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}

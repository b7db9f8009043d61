using Microsoft.Extensions.Logging;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Serves a connection to the AWS port of a sandbox, and returns when it has ended.</summary>
delegate Task ServeAws(Stream connection, CancellationToken cancel);

/// <summary>A member's end of the AWS ports of sandboxes, which may be on hosts. Thread-safe.</summary>
/// <param name="aws">The handler of the node's gateway port.</param>
sealed class SandboxAws(RequestDelegate aws, ILoggerFactory logs) : IAsyncDisposable
{
    const int BufferBytes = 32 << 10;

    readonly StreamServer _server = new(http =>
    {
        http.Features.Set(ClientContext.Sandbox);
        return http.Features.Get<IAwsQuota>() is { } quota ? ServeWithinAsync(quota, aws, http) : aws(http);
    }, S3Gateway.Configure, logs);

    public Task ServeAsync(Stream connection, CancellationToken cancel) => _server.ServeAsync(connection, cancel);

    /// <param name="host">The key that the stream's connection has proved.</param>
    public Task ServeHostAsync(Bytes32 host, IAwsQuota quota, Stream stream, CancellationToken cancel)
        => _server.ServeAsync(new PacedStream(stream, quota), cancel, features =>
        {
            features.Set(new HostOrigin(host));
            features.Set(quota);
        });

    /// <summary>A host's end. If no member is in reach, the connection just ends, and the app's SDK tries again.
    /// </summary>
    public static async Task RelayAsync(
        Stream connection, Func<CancellationToken, Task<Stream>> open, CancellationToken cancel)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            await using var member = await open(cancel);
            var upload = UploadAsync(member);
            await member.CopyToAsync(connection, BufferBytes, ended.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ended.CancelAsync();
            await upload;
        }
        catch (Exception fault) when (AsyncStream.IsDisconnect(fault))
        {
            // It ends only this connection.
        }

        async Task UploadAsync(Stream member)
        {
            await connection.CopyToAsync(member, BufferBytes, ended.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await member.DisposeAsync();
        }
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>The SDKs repeat a request that gets 503.</summary>
    static async Task ServeWithinAsync(IAwsQuota quota, RequestDelegate aws, HttpContext http)
    {
        var entering = quota.EnterAsync();
        var waits = !entering.IsCompleted;
        using var slot = await entering;
        // A slot that was waited for is granted on a thread of the actors, which must not serve the request.
        if (waits)
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (slot is null)
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        else
            await aws(http);
    }
}

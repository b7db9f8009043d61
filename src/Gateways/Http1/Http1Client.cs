using System.Net.Sockets;
using System.Security.Authentication;

namespace QuilActors.Gateways.Http1;

/// <summary>A pool of HTTP/1.1 connections to one server. Unlike <see cref="SocketsHttpHandler"/>, it reads the
/// response while it sends the body, delays no part of a body, and repeats only a safe request on a kept connection
/// that closes without a response (RFC 9112, section 9.3.1). Thread-safe.</summary>
/// <param name="connect">Returns null, or throws an <see cref="IOException"/>, if it cannot connect.</param>
/// <param name="idleMax">How long a connection may wait for its next request. The server must wait longer.</param>
sealed class Http1Client(Func<CancellationToken, Task<Stream?>> connect, TimeSpan idleMax, TimeProvider time)
    : HttpMessageHandler
{
    const int SmallBodyBytesMax = 16 << 10, IdleConnectionsMax = 256;

    readonly Lock _gate = new();
    readonly Stack<(Http1Connection Connection, long Since)> _idle = [];
    bool _isDisposed;

    /// <summary>Whether the body can be read only once. A small one is buffered, and sent with the head.</summary>
    public static bool IsStreamed(HttpRequestMessage request)
        => request.Content is { Headers.ContentLength: null or > SmallBodyBytesMax };

    /// <summary>Whether nothing of the request was sent, so that it is safe to repeat.</summary>
    public static bool IsUnsent(Exception fault)
        => fault is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    /// <param name="timeout">From the end of the request to the head of the response.</param>
    /// <exception cref="HttpRequestException">See <see cref="IsUnsent"/>.</exception>
    /// <exception cref="TimeoutException">The timeout has passed.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, TimeSpan timeout, CancellationToken cancel)
    {
        var small = request.Content is null ? []
            : IsStreamed(request) || request.Headers.ExpectContinue == true ? null
            : await request.Content.ReadAsByteArrayAsync(cancel);
        if (TakeIdle() is not { } kept)
            return await (await ConnectAsync(cancel)).SendAsync(request, small, timeout, cancel);
        try
        {
            return await kept.SendAsync(request, small, timeout, cancel);
        }
        catch (HttpRequestException lost) when (small is not null && IsSafe(request.Method) && !kept.HasResponded)
        {
            return await (await ReconnectAsync(lost, cancel)).SendAsync(request, small, timeout, cancel);
        }
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
        => SendAsync(request, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Responses that are under way continue.</summary>
    protected override void Dispose(bool disposing)
    {
        lock (_gate)
            _isDisposed = true;
        while (TakeIdle() is { } connection)
            connection.Dispose();
        base.Dispose(disposing);
    }

    static bool IsSafe(HttpMethod method)
        => method == HttpMethod.Get || method == HttpMethod.Head || method == HttpMethod.Options;

    /// <summary>The request may have crashed the server, so it must not count as unsent and go on to the next one.
    /// </summary>
    async Task<Http1Connection> ReconnectAsync(HttpRequestException lost, CancellationToken cancel)
    {
        try
        {
            return await ConnectAsync(cancel);
        }
        catch (HttpRequestException)
        {
            throw lost;
        }
    }

    async Task<Http1Connection> ConnectAsync(CancellationToken cancel)
    {
        try
        {
            return new(await connect(cancel) ?? throw new IOException("its port accepts no connection"), Return, time);
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException
            || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }

    Http1Connection? TakeIdle()
    {
        while (Pop() is var (connection, since))
        {
            if (connection.TryWake() && time.GetElapsedTime(since) < idleMax)
                return connection;
            connection.Dispose();
        }
        return null;
    }

    (Http1Connection, long)? Pop()
    {
        lock (_gate)
            return _idle.TryPop(out var newest) ? newest : null;
    }

    void Return(Http1Connection connection)
    {
        var since = time.GetTimestamp();
        // It closes itself later than it is last taken, so that its timer cannot end a request.
        connection.Sleep(1.5 * idleMax);
        lock (_gate)
        {
            if (!_isDisposed && _idle.Count < IdleConnectionsMax)
            {
                _idle.Push((connection, since));
                return;
            }
        }
        connection.Dispose();
    }
}

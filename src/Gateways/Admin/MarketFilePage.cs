using Akka.Actor;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Market;

namespace QuilActors.Gateways.Admin;

/// <summary>Publishes the file of the network's open market on the apps' ports. Anybody may fetch it, so all requests
/// of a few seconds share one copy.</summary>
/// <param name="read">Returns null while the market is closed.</param>
sealed class MarketFilePage(Func<Task<string?>> read, TimeProvider time)
{
    public const string Path = $"/{MarketFile.Name}";

    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(2);

    readonly Lock _gate = new();
    Task<(int Status, string Text)>? _answer;
    long _askedAt;

    /// <param name="isOwnHost">Whether a host name is the network's domain, and no app has taken it.</param>
    public RequestDelegate Before(Func<string, bool> isOwnHost, RequestDelegate next) => http =>
        http.Request is { Path.Value: Path, Method: "GET" or "HEAD" }
            && isOwnHost(new HostString(http.Request.Headers.Host.ToString()).Host) ? ServeAsync(http) : next(http);

    async Task ServeAsync(HttpContext http)
    {
        var (status, text) = await AnswerAsync();
        http.Response.StatusCode = status;
        http.Response.ContentType = status == StatusCodes.Status200OK ? "application/json" : "text/plain";
        http.Response.Headers.CacheControl = "no-store";
        if (!HttpMethods.IsHead(http.Request.Method))
            await http.Response.WriteAsync(text, http.RequestAborted);
    }

    Task<(int Status, string Text)> AnswerAsync()
    {
        lock (_gate)
        {
            if (_answer is null || (_answer.IsCompleted && time.GetElapsedTime(_askedAt) >= Lifetime))
                (_askedAt, _answer) = (time.GetTimestamp(), ReadAsync());
            return _answer;
        }
    }

    async Task<(int Status, string Text)> ReadAsync()
    {
        try
        {
            return await read() is { } file ? (StatusCodes.Status200OK, file)
                : (StatusCodes.Status404NotFound, "this network has not opened a market\n");
        }
        catch (Exception e) when (e is AdminException or AskTimeoutException)
        {
            return (StatusCodes.Status503ServiceUnavailable, "this server is not ready; try again\n");
        }
    }
}

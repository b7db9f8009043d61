using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Crypto.Net;

namespace QuilActors.Host.Alerts;

/// <summary>HTTP requests that carry a secret to an outside service.</summary>
static class ServiceHttp
{
    const int ResponseBytesMax = 1 << 20;

    /// <summary>It follows no redirects, which would pass the secret on.</summary>
    public static HttpClient ClientFor(Uri url) => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectCallback = Connector.OpenAsync,
        UseCookies = false,
        UseProxy = !url.IsLoopback,
        ActivityHeadersPropagator = null,
    })
    {
        MaxResponseContentBufferSize = ResponseBytesMax,
        DefaultRequestHeaders = { { "User-Agent", "QuilActors" } },
    };

    public static StringContent Json(string json) => new(json, Encoding.UTF8, "application/json");

    public static TimeSpan? RetryAfter(HttpResponseMessage response, TimeProvider time)
        => response.Headers.RetryAfter is { } header ? header.Delta ?? header.Date - time.GetUtcNow() : null;

    /// <returns>Null if the text is something else, such as a proxy's error page.</returns>
    public static JsonObject? ObjectIn(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

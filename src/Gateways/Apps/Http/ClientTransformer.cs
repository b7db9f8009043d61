using System.Net;
using System.Net.Http.Headers;
using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Applies <see cref="ProxyHeaders"/> and <see cref="CookieRules"/> between a client and a process app.
/// </summary>
/// <param name="isPublic">If false, the client's credentials are meant for the node, and are left out.</param>
sealed class ClientTransformer(bool isPublic, AppHosts hosts, string host) : StreamingTransformer
{
    public required RoutedRequest Request { get; init; }

    /// <summary>Null if the app has turned it off.</summary>
    public ResponseCompression? Compression { get; init; }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = RequestHead.UriOf(S3Request.TargetOf(httpContext));
        var (given, headers) = (httpContext.Request.Headers, proxyRequest.Headers);
        foreach (var (name, _) in given)
        {
            if (ProxyHeaders.IsDropped(name) && headers.NonValidated.Contains(name))
                headers.Remove(name);
        }
        if (!isPublic)
        {
            headers.Remove(HeaderNames.Authorization);
            headers.Remove(KeySecret.TokenName);
        }
        Rewrite(headers, HeaderNames.Cookie, CookieRules.ForGuest);
        HttpSpans.Propagate(headers);
        var client = ClientContext.PeerOf(httpContext);
        if (client.SourceIp is { } address)
            headers.TryAddWithoutValidation(ProxyHeaders.For, address);
        headers.TryAddWithoutValidation(ProxyHeaders.Host, given.Host.ToString());
        headers.TryAddWithoutValidation(ProxyHeaders.Proto, client.IsSecure ? "https" : "http");
    }

    public override ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse?.Headers is { } headers)
            Rewrite(headers, HeaderNames.SetCookie, cookie => CookieRules.ForClient(cookie, hosts.SharesDomain(host)));
        // Otherwise the relay of a cluster would take the status for its own, and repeat the request.
        if (proxyResponse?.StatusCode == HttpStatusCode.MisdirectedRequest)
            httpContext.Response.Headers[AppHttpError.CallHeader] = "process";
        return base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
    }

    protected override void OnHead(HttpContext http, ResponseContent content)
    {
        if (Request is { Affinity: { Address: null } affinity, Instance: { } chosen } && chosen != affinity.Instance)
        {
            http.Response.Headers.Append(
                HeaderNames.SetCookie, Affinity.CookieOf(chosen, ClientContext.PeerOf(http).IsSecure == true));
        }
        Compression?.Apply(http, content);
    }

    /// <param name="change">An empty result drops the value.</param>
    static void Rewrite(HttpHeaders headers, string name, Func<string, string?> change)
    {
        if (!headers.NonValidated.TryGetValues(name, out var values))
            return;
        headers.Remove(name);
        foreach (var value in values)
        {
            if (change(value) is { Length: > 0 } changed)
                headers.TryAddWithoutValidation(name, changed);
        }
    }
}

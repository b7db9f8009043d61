using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An outbound request of a guest.</summary>
sealed record FetchRequest(string Method, Uri Url, List<(string Name, string Value)> Headers, ReadOnlyMemory<byte> Body)
{
    public const int RedirectsMax = 20;

    const int UrlCharsMax = 16 << 10;

    /// <exception cref="Refusal">The method, the URL or a header is invalid.</exception>
    public static FetchRequest Of(HostCall call)
    {
        var method = (call.Head.Text("method", 32) ?? "GET").ToUpperInvariant();
        if (!HeaderRules.IsToken(method) || method is "CONNECT" or "TRACE" or "TRACK")
            throw Input.Wrong($"the method '{method}'", "an HTTP method other than CONNECT, TRACE and TRACK");
        if (!Uri.TryCreate(call.Head.Required("url", UrlCharsMax), UriKind.Absolute, out var url))
            throw Input.Wrong("the URL", "absolute, as in https://api.example/path");
        using var head = HeaderRules.ParseHead(call.Message);
        // A different Host could select a site on the same server that the outbound lists do not allow.
        return new(method, url, HeaderRules.Read(head.RootElement)
            .FindAll(header => header.Name is not ("host" or "content-length" or "accept-encoding")), call.Body);
    }

    public static bool IsRedirect(int status) => status is 301 or 302 or 303 or 307 or 308;

    /// <summary>The request that follows a redirect, as in the Fetch standard. Credentials stay with their origin.
    /// </summary>
    public FetchRequest RedirectedTo(Uri url, int status)
    {
        var becomesGet = (status, Method) is (301 or 302, "POST") or (303, not ("GET" or "HEAD"));
        var leavesOrigin = OutboundOrigin.Of(url) != OutboundOrigin.Of(Url);
        var headers = Headers.FindAll(header => !(leavesOrigin && header.Name is "authorization" or "cookie")
            && !(becomesGet && header.Name.StartsWith("content-", StringComparison.Ordinal)));
        return becomesGet ? new("GET", url, headers, default) : this with { Url = url, Headers = headers };
    }
}

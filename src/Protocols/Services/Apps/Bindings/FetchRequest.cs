using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An outbound request of a guest.</summary>
sealed record FetchRequest(string Method, Uri Url, List<(string Name, string Value)> Headers, ReadOnlyMemory<byte> Body)
{
    public const int RedirectsMax = 20;

    const int UrlCharsMax = 16 << 10;

    /// <summary>False for the first runtime, which normalizes URLs as .NET does and sends headers in UTF-8.</summary>
    public bool IsStandard { get; init; }

    public string Href => IsStandard ? Url.OriginalString : Url.GetLeftPart(UriPartial.Query);

    public bool AcceptsCompression => !Headers.Contains(Uncompressed);

    /// <summary>Whether it has a Content-Length, without which .NET sends no header that describes content.</summary>
    public bool HasContent => !Body.IsEmpty || (!IsStandard ? Method is not ("GET" or "HEAD") : Headers.Exists(
        header => IsContentHeader(header.Name) || header.Name is "allow" or "expires" or "last-modified"));

    static (string, string) Uncompressed => ("accept-encoding", "identity");

    /// <exception cref="Refusal">The method, the URL or a header is invalid.</exception>
    public static FetchRequest Of(HostCall call)
    {
        var method = (call.Head.Text("method", 32) ?? "GET").ToUpperInvariant();
        if (!HeaderRules.IsToken(method) || method is "CONNECT" or "TRACE" or "TRACK")
            throw Input.Wrong($"the method '{method}'", "an HTTP method other than CONNECT, TRACE and TRACK");
        var (text, isStandard) = (call.Head.Required("url", UrlCharsMax), !call.App.Manifest.HasFirstRuntime);
        var url = (isStandard ? FetchUrl.Resolve(text) : Uri.TryCreate(text, UriKind.Absolute, out var at) ? at : null)
            ?? throw Input.Wrong("the URL", "absolute, as in https://api.example/path");
        using var head = HeaderRules.ParseHead(call.Message);
        var given = HeaderRules.Read(head.RootElement);
        // A different Host could select a site on the same server that the outbound lists do not allow.
        var headers = given.FindAll(header => header.Name is not ("host" or "content-length" or "accept-encoding"));
        if (isStandard && !given.Exists(header => header.Name == "accept"))
            headers.Add(("accept", "*/*"));
        if (isStandard && given.Exists(header => header.Name == "range" || header == Uncompressed))
            headers.Add(Uncompressed);
        return new(method, url, headers, call.Body) { IsStandard = isStandard };
    }

    public static bool IsRedirect(int status) => status is 301 or 302 or 303 or 307 or 308;

    /// <summary>The bytes of a header's value, one for each character.</summary>
    public string ToLatin1(string value) => IsStandard && !value.AsSpan().ContainsAnyExceptInRange('\0', '\u00ff')
        ? value : Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(value));

    /// <summary>The request that follows a redirect, as in the Fetch standard. Credentials stay with their origin.
    /// </summary>
    /// <returns>Null if the location is invalid.</returns>
    public FetchRequest? RedirectedTo(string location, int status)
    {
        var url = IsStandard ? FetchUrl.Resolve(location, Url) : Uri.TryCreate(Url, location, out var at) ? at : null;
        if (url is null)
            return null;
        var becomesGet = (status, Method) is (301 or 302, "POST") or (303, not ("GET" or "HEAD"));
        var leavesOrigin = OutboundOrigin.Of(url) != OutboundOrigin.Of(Url);
        var headers = Headers.FindAll(header => !(leavesOrigin && header.Name is "authorization" or "cookie")
            && !(becomesGet && IsContentHeader(header.Name)));
        return (becomesGet ? this with { Method = "GET", Body = default } : this) with { Url = url, Headers = headers };
    }

    static bool IsContentHeader(string name) => name.StartsWith("content-", StringComparison.Ordinal);
}

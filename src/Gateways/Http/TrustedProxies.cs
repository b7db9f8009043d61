using System.Net;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Http;

/// <summary>The reverse proxies whose X-Forwarded-For and X-Forwarded-Proto headers are believed.</summary>
sealed class TrustedProxies(IReadOnlyList<IPNetwork> networks)
{
    public static TrustedProxies None { get; } = new([]);

    /// <summary>Middleware that replaces a proxy by its client in the <see cref="ClientContext"/>.</summary>
    public RequestDelegate Before(RequestDelegate next) => networks.Count == 0 ? next : http =>
    {
        http.Features.Set(ClientOf(ClientContext.PeerOf(http), http.Request.Headers));
        return next(http);
    };

    static string[] Entries(IHeaderDictionary headers, string name)
        => headers[name].ToString().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    RequestContext ClientOf(RequestContext peer, IHeaderDictionary headers)
    {
        if (!IsTrusted(peer.SourceIp))
            return peer;
        var (address, hops) = (peer.SourceIp, Entries(headers, "X-Forwarded-For"));
        // Each proxy appends its own peer. What precedes the last untrusted address was written by the client.
        for (var at = hops.Length - 1; at >= 0 && IsTrusted(address); at--)
            address = IPEndPoint.TryParse(hops[at], out var hop) ? ClientContext.TextOf(hop.Address) : null;
        var schemes = Entries(headers, "X-Forwarded-Proto");
        return new RequestContext(address, schemes.Length == 0 ? peer.IsSecure
            : Array.TrueForAll(schemes, scheme => scheme.ToUpperInvariant() is "HTTPS" or "WSS"));
    }

    bool IsTrusted(string? address)
        => IPAddress.TryParse(address, out var parsed) && networks.Any(network => network.Contains(parsed));
}

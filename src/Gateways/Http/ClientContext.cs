using System.Net;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Http;

/// <summary>The feature of a request that came through the AWS port of a sandbox on this host.</summary>
sealed record HostOrigin(Bytes32 Host);

/// <summary>Finds out where an HTTP request comes from.</summary>
static class ClientContext
{
    /// <summary>As for the bindings of a Wasm app: the request has no address, and crosses no network.</summary>
    public static readonly RequestContext Sandbox = new(SourceIp: null, IsSecure: true);

    /// <summary>Compares by identity, since a proxy can report a client that looks the same.</summary>
    public static bool IsSandbox(HttpContext http) => ReferenceEquals(http.Features.Get<RequestContext>(), Sandbox);

    /// <summary>The context for policy conditions.</summary>
    public static RequestContext Of(HttpContext http) => PeerOf(http) with
    {
        UserAgent = HeaderEncoding.ToText(http.Request.Headers.UserAgent),
        Referer = HeaderEncoding.ToText(http.Request.Headers.Referer),
    };

    /// <summary>The signer as the maker of this request.</summary>
    public static AccessKeyOwner From(this AccessKeyOwner signer, HttpContext http, Account account, TimeProvider time)
        => signer.From(account.Number, Of(http), () => time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>The client's address and transport. They are those of the connection, unless another machine of the
    /// node or one of the <see cref="TrustedProxies"/> has reported them.</summary>
    public static RequestContext PeerOf(HttpContext http) => http.Features.Get<RequestContext>()
        ?? new RequestContext(TextOf(http.Connection.RemoteIpAddress), http.Request.IsHttps);

    public static bool IsLoopback(HttpContext http)
        => IPAddress.TryParse(PeerOf(http).SourceIp, out var address) && IPAddress.IsLoopback(address);

    public static string? TextOf(IPAddress? address)
        => (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString();
}

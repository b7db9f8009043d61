using System.Net;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Tests.S3;

public sealed class TrustedProxyTests
{
    [Theory]
    [InlineData("192.0.2.9", "192.0.2.1", "https", "192.0.2.9", false)]
    [InlineData("10.0.0.1", "", "", "10.0.0.1", false)]
    [InlineData("::ffff:10.0.0.1", "192.0.2.1", "https", "192.0.2.1", true)]
    [InlineData("10.0.0.1", "198.51.100.7, 192.0.2.1:4711, 10.0.0.2", "https, http", "192.0.2.1", false)]
    [InlineData("10.0.0.1", "2001:db8::1", "http", "2001:db8::1", false)]
    [InlineData("10.0.0.1", "192.0.2.1, unknown", "https", null, true)]
    public async Task Only_what_trusted_proxies_wrote_is_believed(
        string peer, string forwardedFor, string scheme, string? address, bool isSecure)
    {
        var http = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(peer) } };
        http.Request.Headers["X-Forwarded-For"] = forwardedFor;
        http.Request.Headers["X-Forwarded-Proto"] = scheme;
        await new TrustedProxies([IPNetwork.Parse("10.0.0.0/24")]).Before(_ => Task.CompletedTask)(http);
        Assert.Equal(new RequestContext(address, isSecure), ClientContext.Of(http));
    }
}

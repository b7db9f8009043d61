using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;
using QuilActors.Protocols.Routes;

namespace QuilActors.Gateways.Tests.Admin;

public sealed class StrangerProbeTests
{
    [Theory]
    [InlineData("https", "192.0.2.7", null, 401)]
    [InlineData("https", "192.0.2.7", "Bearer wrong", 401)]
    [InlineData("https", "192.0.2.7", "Bearer right", 200)]
    [InlineData("https", "127.0.0.1", null, 200)]
    [InlineData("http", "192.0.2.7", null, 200)]
    public async Task Another_machine_needs_a_token_for_the_metrics_on_the_https_port(
        string scheme, string address, string? authorization, int status)
    {
        using var metrics = new MetricsText(static _ => false);
        var pipeline = new AdminPipeline(new("right"), allowWrite: false, hasCluster: false, isOpenToOthers: true,
            TimeProvider.System, NullLogger.Instance);
        var http = new DefaultHttpContext
        {
            Request = { Method = "GET", Scheme = scheme, Path = "/metrics" },
            Connection = { RemoteIpAddress = IPAddress.Parse(address) },
        };
        http.Request.Headers.Authorization = authorization;

        await pipeline.Handler([ProbeRoutes.Metrics.HandleRaw(one => ProbeEndpoints.MetricsAsync(one, metrics))],
            static _ => throw new InvalidOperationException())(http);

        Assert.Equal(status, http.Response.StatusCode);
    }
}

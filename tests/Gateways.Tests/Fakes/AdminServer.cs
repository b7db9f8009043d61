using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Admin;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.Fakes;

/// <summary>The real admin edge behind a real Kestrel on a free loopback port, over a fake node.</summary>
sealed class AdminServer : IAsyncDisposable
{
    public const string Token = "token-for-tests";

    readonly WebApplication _app;
    readonly AdminContext _context;
    readonly Meter _meter = new("quil.admin-test");

    AdminServer(bool allowWrite, Handover? handover, bool isOpenToOthers)
    {
        _context = ContextOf(Node, _meter) with
        { AllowWrite = allowWrite, Handover = handover, IsOpenToOthers = isOpenToOthers };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(S3Gateway.Configure).UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        AdminGateway.MapQuilAdmin(_app, _context, NullLogger<AdminGateway>.Instance);
    }

    public FakeNode Node { get; } = new();

    public Uri Url { get; private set; } = new("http://127.0.0.1");

    /// <summary>All that is mapped, as a request would name it: one line a method and route, parameters as <c>x</c>.
    /// </summary>
    public IReadOnlyList<(string Method, string Path)> Routes =>
    [
        .. from source in ((IEndpointRouteBuilder)_app).DataSources
           from endpoint in source.Endpoints.OfType<RouteEndpoint>()
           from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
           select (method, "/" + string.Join('/', endpoint.RoutePattern.PathSegments.Select(
               segment => segment.Parts[0] is RoutePatternLiteralPart literal ? literal.Content : "x"))),
    ];

    public static AdminContext ContextOf(FakeNode node, Meter meter)
    {
        var metrics = new MetricsText(candidate => candidate == meter);
        NodeMetrics.Register(meter, metrics, node.Feed);
        return new AdminContext
        {
            System = node.System,
            Actors = node.Actors,
            Feed = node.Feed,
            Views = new AdminViews(node.Settings),
            Files = new FilesClient((message, cancellation)
                => node.Actors.Files.Ask<object>(message, Hang.Limit, cancellation)),
            Buffers = new BlockBuffers(16, TimeProvider.System),
            Metrics = metrics,
            Token = Token,
            Config = [new("quil.gateway.listen", "127.0.0.1:8600", "default")],
        };
    }

    public static async Task<AdminServer> StartAsync(
        bool allowWrite = false, Handover? handover = null, bool isOpenToOthers = false)
    {
        var server = new AdminServer(allowWrite, handover, isOpenToOthers);
        await server._app.StartAsync();
        server.Url = new Uri(server._app.Services.GetRequiredService<IServer>().Features
            .GetRequiredFeature<IServerAddressesFeature>().Addresses.Single());
        return server;
    }

    /// <summary>A client with the token.</summary>
    public HttpClient Client() => ClientOf(Url);

    /// <summary>A token that opens one session.</summary>
    public Task<string> OneTimeTokenAsync() => OneTimeTokenAsync(Url);

    public static async Task<string> OneTimeTokenAsync(Uri url)
    {
        using var client = ClientOf(url);
        using var answer = await client.PostAsync("/api/v1/session/token", null);
        return (await answer.Content.ReadFromJsonAsync(AdminJson.Default.DashboardLinkView))!.Token;
    }

    static HttpClient ClientOf(Uri url)
    {
        var client = new HttpClient { BaseAddress = url, Timeout = Hang.Limit };
        client.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await Node.DisposeAsync();
        _context.Metrics.Dispose();
        _meter.Dispose();
    }
}

using System.Diagnostics.Metrics;
using System.Text.Json;
using Akka.Actor;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Mqtt;
using QuilActors.Gateways.Services;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>A route as the admin gateway maps it.</summary>
/// <param name="Palette">Null for probes, sessions and other routes outside the palettes.</param>
sealed record MappedRoute(string Method, string Path, bool IsAnonymous, string? Palette, PaletteCommandView? Command)
{
    public string Key => $"{Method} {Path}";

    /// <summary>Maps the gateway with all optional parts and without allow-write. No server is started.</summary>
    public static async Task<MappedRoute[]> AllAsync(FakeNode node)
    {
        using var meter = new Meter("reference");
        var context = AdminServer.ContextOf(node, meter) with
        {
            Services = ServicesClient.Of(ActorRefs.Nobody, new(default, new byte[32])),
            Mqtt = new MqttGateway(ActorRefs.Nobody, new NoAccessKeys(), meter, []),
        };
        using var metrics = context.Metrics;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrelCore();
        await using var app = builder.Build();
        AdminGateway.MapQuilAdmin(app, context, NullLogger<AdminGateway>.Instance);
        var endpoints = ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints)
            .Cast<RouteEndpoint>().Where(endpoint => endpoint.RoutePattern.RawText != "/api/{**rest}").ToArray();
        var commands = (await PalettesAsync(endpoints))
            .SelectMany(palette => palette.Commands, (palette, command) => (palette.Name, Command: command))
            .ToDictionary(one => (one.Command.Method, one.Command.Route));
        return
        [
            .. from endpoint in endpoints
               let path = endpoint.RoutePattern.RawText!
               from method in endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
               let listed = commands.GetValueOrDefault((method, path))
               select new MappedRoute(method, path.Replace("**", ""),
                   endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null, listed.Name, listed.Command),
        ];
    }

    static async Task<IReadOnlyList<PaletteView>> PalettesAsync(RouteEndpoint[] endpoints)
    {
        using var body = new MemoryStream();
        var list = endpoints.Single(endpoint => endpoint.RoutePattern.RawText == "/api/v1/palettes").RequestDelegate!;
        await list(new DefaultHttpContext { Response = { Body = body } });
        return JsonSerializer.Deserialize(body.ToArray(), AdminJson.Default.Palettes)!.Items;
    }
}

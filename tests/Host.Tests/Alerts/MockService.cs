using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using QuilActors.Host.Alerts;

namespace QuilActors.Host.Tests.Alerts;

/// <summary>Base class of the tests that send to an HTTP service on loopback.</summary>
public abstract class MockService : IAsyncLifetime
{
    WebApplication _server = null!;

    private protected static AlertPorts Ports { get; } = new("example.org", new(), TimeProvider.System);

    protected string Url => _server.Urls.Single();

    public Task InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddLogging();
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(async http =>
        {
            using var body = new StreamReader(http.Request.Body);
            await http.Response.WriteAsync(Respond(http, await body.ReadToEndAsync()));
        });
        return _server.StartAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    protected abstract string Respond(HttpContext http, string body);
}

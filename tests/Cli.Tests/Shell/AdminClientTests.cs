using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using QuilActors.Cli.Shell;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Routes;

namespace QuilActors.Cli.Tests.Shell;

/// <summary>Against a server that answers a transfer only after it was asked some times whether it lives, so after as
/// many timeouts.</summary>
public sealed class AdminClientTests : IAsyncLifetime
{
    const int AskedMin = 3;

    readonly WebApplication _app;
    readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    AdminClient _client = null!;
    int _count;
    bool _isGone;

    public AdminClientTests()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public async Task InitializeAsync()
    {
        await _app.StartAsync();
        var url = _app.Services.GetRequiredService<IServer>().Features.GetRequiredFeature<IServerAddressesFeature>()
            .Addresses.Single();
        _client = AdminClient.ForEndpoint(url, null, TimeSpan.FromMilliseconds(100));
    }

    public async Task DisposeAsync()
    {
        _asked.TrySetResult();
        _client.Dispose();
        await _app.DisposeAsync();
    }

    async Task AnswerAsync(HttpContext http)
    {
        if (http.Request.Path == "/livez")
        {
            if (_isGone)
                http.Abort();
            else if (Interlocked.Increment(ref _count) == AskedMin)
                _asked.SetResult();
            return;
        }
        await http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
        if (http.Request.Path == "/api/v1/get")
        {
            await http.Response.WriteAsync("first ", http.RequestAborted);
            await http.Response.Body.FlushAsync(http.RequestAborted);
        }
        await _asked.Task;
        await http.Response.WriteAsync(
            http.Request.Path == "/api/v1/get" ? "last" : """{"csrf":"x","allowWrite":false}""", http.RequestAborted);
    }

    Task<SessionView> UploadAsync() => _client.UploadAsync(
        Route("PUT put") with { IsLongRunning = true }, new ByteArrayContent(new byte[1 << 20]), default);

    static AdminRoute<SessionView> Route(string line) => new(line, "", AdminJson.Default);

    /// <summary>The API that a build reaches has these limits. The pool notices an idle connection up to a quarter of
    /// its timeout late.</summary>
    [Fact]
    public void An_idle_connection_is_dropped_well_before_a_gateway_closes_it()
    {
        var server = new KestrelServerOptions();
        S3Gateway.Configure(server);
        Assert.InRange(AdminClient.IdleMax, TimeSpan.Zero, server.Limits.KeepAliveTimeout / 2);
    }

    [Fact]
    public async Task An_upload_goes_on_while_the_node_lives() => Assert.Equal("x", (await UploadAsync()).Csrf);

    [Fact]
    public async Task A_download_goes_on_while_the_node_lives()
    {
        var body = new MemoryStream();
        await _client.DownloadAsync(Route("GET get"), body, default);
        Assert.Equal("first last", Encoding.ASCII.GetString(body.ToArray()));
    }

    [Fact]
    public async Task A_node_that_gives_no_sign_of_life_ends_a_transfer()
    {
        _isGone = true;
        Assert.Equal(ExitCode.Timeout, (await Assert.ThrowsAsync<CliException>(UploadAsync)).ExitCode);
        Assert.Equal(ExitCode.Timeout, (await Assert.ThrowsAsync<CliException>(
            () => _client.DownloadAsync(Route("GET get"), Stream.Null, default))).ExitCode);
    }

    [Fact]
    public async Task An_answer_without_a_transfer_has_the_timeout()
        => Assert.Equal(ExitCode.Timeout, (await Assert.ThrowsAsync<CliException>(
            () => _client.CallAsync(Route("GET question"), default))).ExitCode);
}

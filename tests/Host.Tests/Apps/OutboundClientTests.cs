using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The test resolves every name itself, and every connection leads to its own loopback server.</summary>
public sealed class OutboundClientTests : IAsyncLifetime, IOutboundNetwork
{
    readonly ConcurrentQueue<string> _dialed = new();
    AppsPort _server = null!;

    public async Task InitializeAsync() => _server = (await AppsPort.TryOpenAsync(
        new(IPAddress.Loopback, 0), RespondAsync, NullLoggerFactory.Instance, Assert.Fail))!;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("/", "POST a.test token body")]
    [InlineData("/307?to=/", "POST a.test token body")]
    [InlineData("/302?to=/", "GET a.test token ")]
    [InlineData("/308?to=http://b.test/", "POST b.test  body")]
    public async Task Redirects_are_followed_and_credentials_stay_with_their_origin(string path, string received)
        => Assert.Equal(received, Encoding.UTF8.GetString((await FetchAsync(path)).Body.Span));

    [Theory]
    [InlineData("/302?to=http://unlisted.example/", Refusal.Denied)]
    [InlineData("/302?to=http://internal.test/", Refusal.Denied)]
    [InlineData("/302?to=ftp://a.test/", Refusal.Invalid)]
    [InlineData("/loop", OutboundClient.Failed)]
    [InlineData("/large", IAppObjects.TooLarge)]
    [InlineData("/corrupt", OutboundClient.Failed)]
    public async Task A_forbidden_redirect_or_a_bad_response_is_a_named_error(string path, string code)
    {
        Assert.Equal(code, (await Assert.ThrowsAsync<Refusal>(() => FetchAsync(path))).Code);
        Assert.Equal(["127.0.0.1:80"], _dialed.Distinct());
    }

    [Fact]
    public async Task The_guest_controls_redirects_and_the_timeout()
    {
        Assert.Equal("302", (await FetchAsync("/302?to=/", "manual")).ParseHead().Text("status"));
        await Assert.ThrowsAsync<Refusal>(() => FetchAsync("/302?to=/", "error"));
        Assert.Equal("TimedOut", (await Assert.ThrowsAsync<Refusal>(() => FetchAsync("/silent", timeoutMs: 20))).Code);
    }

    Task<IPAddress[]> IOutboundNetwork.ResolveAsync(string host, CancellationToken cancel)
        => Task.FromResult<IPAddress[]>(
            host == "internal.test" ? [IPAddress.IPv6Loopback] : [IPAddress.IPv6Loopback, IPAddress.Loopback]);

    Task<Stream> IOutboundNetwork.ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancel)
    {
        _dialed.Enqueue($"{string.Join<IPAddress>(',', addresses)}:{port}");
        return new OutboundSockets().ConnectAsync([IPAddress.Loopback], _server.Number, cancel);
    }

    static async Task RespondAsync(HttpContext http)
    {
        var (request, response) = (http.Request, http.Response);
        var body = await new StreamReader(request.Body).ReadToEndAsync();
        var path = request.Path.Value![1..];
        if (path is "large" or "corrupt")
            response.Headers.ContentEncoding = "gzip";
        if (int.TryParse(path, out var status))
            (response.StatusCode, response.Headers.Location) = (status, request.Query["to"]);
        else if (path == "loop")
            response.Redirect("/loop");
        else if (path == "silent")
            await new TaskCompletionSource().Task.WaitAsync(http.RequestAborted);
        else if (path == "large")
            await CompressAsync(new byte[AppLimits.MessageBytesMax + 1], response.Body);
        else
            await response.WriteAsync($"{request.Method} {request.Host} {request.Headers.Authorization} {body}");
    }

    static async Task CompressAsync(byte[] content, Stream output)
    {
        await using var compressed = new GZipStream(output, CompressionLevel.Fastest);
        await compressed.WriteAsync(content);
    }

    async Task<GuestMessage> FetchAsync(string path, string? redirect = null, int? timeoutMs = null)
    {
        using var client = new OutboundClient(
            new([OutboundOrigin.Parse("*")!, OutboundOrigin.Parse("http://127.0.0.1:80")!]), this);
        var manifest = new AppManifest { Name = "shop", Outbound = ["http://*.test"] };
        var app = new DeployedApp { Serial = 1, Version = 1, Manifest = manifest, User = IAppObjects.Root };
        return await client.FetchAsync(new HostCall(app, GuestMessage.Of(new()
        {
            ["op"] = "fetch",
            ["method"] = "POST",
            ["url"] = "http://a.test" + path,
            ["headers"] = JsonNode.Parse("""[["Authorization","token"],["Host","other"],["Content-Length","1"]]"""),
            ["redirect"] = redirect,
            ["timeoutMs"] = timeoutMs,
        }, "body"u8)), CancellationToken.None);
    }
}

using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The test resolves every name itself, and every connection leads to its own loopback server.</summary>
public sealed class OutboundClientTests : IAsyncLifetime, IOutboundNetwork
{
    readonly ConcurrentQueue<string> _dialed = new();
    AppsPort _server = null!;
    int _runtime = AppRuntimes.Latest;
    string[] _allowed = ["*", "http://127.0.0.1:80"];
    string _method = "POST", _body = "body";
    string _headers = """[["Authorization","token"],["Host","other"],["Content-Length","1"]]""";

    public async Task InitializeAsync() => _server = await AppsPort.OpenAsync(
        new(IPAddress.Loopback, 0), RespondAsync, NullLoggerFactory.Instance);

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
    [InlineData("/302?to=//a.test@b.test/", Refusal.Invalid)]
    [InlineData("/302?to=/%5Cunlisted.example%5C@a.test/", Refusal.Denied)]
    [InlineData("/loop", OutboundClient.Failed)]
    [InlineData("/large", IAppObjects.TooLarge)]
    [InlineData("/corrupt", OutboundClient.Failed)]
    public async Task A_forbidden_redirect_or_a_bad_response_is_a_named_error(string path, string code)
    {
        Assert.Equal(code, (await Assert.ThrowsAsync<Refusal>(() => FetchAsync(path))).Code);
        Assert.Equal(["127.0.0.1:80"], _dialed.Distinct());
    }

    [Theory]
    [InlineData("/echo/%7Ea%2Db|?x=%7E|{}%", "/echo/%7Ea%2Db|?x=%7E|{}%")]
    [InlineData("/echo/é {?é '#fragment", "/echo/%C3%A9%20%7B?%C3%A9%20%27")]
    [InlineData("/a/%2E./echo\\b//c/..?", "/echo/b//?")]
    public async Task Every_hop_gets_the_target_of_the_URL_standard(string path, string target)
    {
        string[] locations = [path, path[1..], "//b.test" + path, "HTTP://b.test:80" + path];
        foreach (var first in locations.Select(to => "/302?to=" + Uri.EscapeDataString(to)).Append(path))
        {
            var response = await FetchAsync(first);
            Assert.Equal(target, Encoding.UTF8.GetString(response.Body.Span).Split('\n')[0]);
            Assert.EndsWith(".test" + target, response.ParseHead().Text("url"));
        }
    }

    [Theory]
    [InlineData(AppRuntimes.First, "/echo/~\n\ngzip, deflate, br\n")]
    [InlineData(AppRuntimes.Latest, "/echo/%7E\n*/*\nidentity\na/b")]
    public async Task Only_the_first_runtime_departs_from_the_standard_request(int runtime, string received)
    {
        (_runtime, _method, _body) = (runtime, "GET", "");
        _headers = """[["Range","bytes=0-"],["Content-Type","a/b"]]""";
        Assert.Equal(received, Encoding.UTF8.GetString((await FetchAsync("/echo/%7E")).Body.Span));
    }

    [Fact]
    public async Task The_guest_controls_redirects_and_the_timeout()
    {
        Assert.Equal("302", (await FetchAsync("/302?to=/", "manual")).ParseHead().Text("status"));
        await Assert.ThrowsAsync<Refusal>(() => FetchAsync("/302?to=/", "error"));
        Assert.Equal("TimedOut", (await Assert.ThrowsAsync<Refusal>(() => FetchAsync("/silent", timeoutMs: 20))).Code);
    }

    [Fact]
    public async Task The_entry_public_leaves_out_the_ports_of_members()
    {
        _allowed = ["public"];
        Assert.Contains("a member's port", (await Assert.ThrowsAsync<Refusal>(() => FetchAsync("/"))).Message);
        Assert.Empty(_dialed);
    }

    Task<MemberPorts> IOutboundNetwork.FindMembersAsync(CancellationToken cancel)
        => Task.FromResult(new MemberPorts([IPAddress.IPv6Loopback], []));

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
        else if (path.StartsWith("echo", StringComparison.Ordinal))
            await response.WriteAsync(Describe(request));
        else if (path == "loop")
            response.Redirect("/loop");
        else if (path == "silent")
            await new TaskCompletionSource().Task.WaitAsync(http.RequestAborted);
        else if (path == "large")
            await CompressAsync(new byte[AppLimits.MessageBytesMax + 1], response.Body);
        else
            await response.WriteAsync($"{request.Method} {request.Host} {request.Headers.Authorization} {body}");
    }

    static string Describe(HttpRequest request)
        => $"{request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget}\n"
            + $"{request.Headers.Accept}\n{request.Headers.AcceptEncoding}\n{request.ContentType}";

    static async Task CompressAsync(byte[] content, Stream output)
    {
        await using var compressed = new GZipStream(output, CompressionLevel.Fastest);
        await compressed.WriteAsync(content);
    }

    async Task<GuestMessage> FetchAsync(string path, string? redirect = null, int? timeoutMs = null)
    {
        using var client = new OutboundClient(
            new([.. _allowed.Select(one => OutboundOrigin.ParseOfOperator(one)!)]), this);
        var manifest = new AppManifest { Name = "shop", Outbound = ["http://*.test"], Runtime = _runtime };
        var app = new DeployedApp { Serial = 1, Version = 1, Manifest = manifest, User = IAppObjects.Root };
        return await client.FetchAsync(new HostCall(app, GuestMessage.Of(new()
        {
            ["op"] = "fetch",
            ["method"] = _method,
            ["url"] = "http://a.test" + path,
            ["headers"] = JsonNode.Parse(_headers),
            ["redirect"] = redirect,
            ["timeoutMs"] = timeoutMs,
        }, Encoding.UTF8.GetBytes(_body))), CancellationToken.None);
    }
}

using System.IO.Compression;
using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The apps' port with a scripted guest, and a site whose files contain their own paths.</summary>
public sealed class AppGatewayTests : IAsyncLifetime, ISiteFiles
{
    static readonly HttpClient Client = new(
        new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });

    readonly AppDirectory _apps = new() { IsComplete = true };
    readonly BodyBudget _bodies = new(16 << 20);
    AppsPort _port = null!;
    GuestMessage _event;
    CallOutcome _outcome;
    int? _runtime;
    bool _isInMaintenance;
    Dictionary<string, string>? _pages, _redirects;
    string _output = "{\"status\":200}\ncode";

    public async Task InitializeAsync()
    {
        Deploy();
        var gateway = new AppGateway(new(_apps, () => ValueTask.FromResult(_apps.IsComplete), InvokeAsync),
            new AppHosts(null), guard: null!, new SiteServer(this), NullLogger.Instance)
        { Bodies = _bodies };
        _port = await AppsPort.OpenAsync(
            new(IPAddress.Loopback, 0), gateway.HandleAsync, NullLoggerFactory.Instance);
    }

    public async Task DisposeAsync() => await _port.DisposeAsync();

    [Fact]
    public async Task A_port_in_use_is_a_fault_until_it_can_be_bound()
    {
        var (warnings, time, logs) = (new List<string>(), new ManualTimers(), NullLoggerFactory.Instance);
        var address = IPEndPoint.Parse($"{TestPorts.Address()}");
        await using var port = new RetriedPort(address, "quil.apps.listen", OpenAsync);
        await using (await OpenAsync())
        {
            await port.StartAsync(time, warnings.Add);
            Assert.Matches("in use.*quil.apps.listen", Assert.Single(warnings));
            Assert.True(port.IssueOf(isNeeded: true)?.IsFault);
            Assert.False(port.IssueOf(isNeeded: false)?.IsFault);
        }

        await Eventually.TrueAsync(() =>
        {
            time.Advance(RetriedPort.RetryPause);
            return Task.FromResult(port.IssueOf(isNeeded: true) is null);
        });
        Assert.Equal(address.Port, Assert.IsType<AppsPort>(port.Listener).Number);

        async Task<IAsyncDisposable> OpenAsync() => await AppsPort.OpenAsync(address, _ => Task.CompletedTask, logs);
    }

    [Fact]
    public async Task The_guest_gets_the_request_without_connection_headers_or_dashboard_cookies()
    {
        await AskAsync("POST /a%20b?c=%2F", [1, 10, 2], "Cookie: a=1; quil_session_8601=s; b=2", "TE: trailers");
        Assert.Equal("http://shop.localhost/a%20b?c=%2F", _event.ParseHead().Text("url"));
        Assert.Equal([1, 10, 2], _event.Body.ToArray());
        Assert.Contains("[\"cookie\",\"a=1; b=2\"]", _event.ParseHead().ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("trailers", _event.ParseHead().ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", 200, "body", 4)]
    [InlineData("HEAD", 200, "", 4)]
    [InlineData("GET", 204, "", 0)]
    [InlineData("GET", 205, "", 0)]
    [InlineData("GET", 304, "", 0)]
    public async Task The_node_frames_the_response_itself(string method, int status, string body, long length)
    {
        _output = $$"""
            {"status":{{status}},"headers":[["Content-Length","99"],["Transfer-Encoding","chunked"],["x-hop","1"],
            ["Connection","X-Hop"],["X-Quil-Call","forged"],["set-cookie","a=1; Domain=localhost"],["set-cookie","b=2"],
            ["set-cookie","quil_session_8601=x"]]}
            """.ReplaceLineEndings("") + "\nbody";
        using var response = await SendAsync($"{method} /api/a");
        Assert.Equal((status, body), ((int)response.StatusCode, await response.Content.ReadAsStringAsync()));
        Assert.Equal(length, response.Content.Headers.ContentLength);
        Assert.Equal(["Set-Cookie=a=1|b=2", "x-quil-call=id"], response.Headers.Where(one => one.Key != "Date")
            .Select(one => $"{one.Key}={string.Join('|', one.Value)}"));
    }

    [Theory]
    [InlineData(500, "Exception Trap OutOfFuel OutOfMemory StackOverflow NeverAnswers")]
    [InlineData(502, "BadAnswer AnswerTooLarge")]
    [InlineData(503, "RunnerLost Unavailable")]
    [InlineData(504, "TimedOut")]
    [InlineData(429, "TooManyRequests")]
    public async Task A_failed_call_shows_its_code_and_id_but_not_its_cause(int status, string codes)
    {
        foreach (var code in codes.Split(' '))
        {
            _outcome = Enum.Parse<CallOutcome>(code);
            Assert.Equal($"{status} {code}", await AskAsync("GET /api/a"));
            using var response = await SendAsync("GET /api/a");
            Assert.Equal(["id"], response.Headers.GetValues("x-quil-call"));
            Assert.DoesNotContain("secret", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_app_is_reported_missing_only_by_a_node_that_knows_all_apps()
    {
        Deploy(isDisabled: true);
        Assert.Equal("503 AppDisabled", await AskAsync("GET /"));
        _apps.Remove("shop");
        Assert.Equal("404 NoSuchApp", await AskAsync("GET /"));
        _apps.IsComplete = false;
        Assert.Equal("503 Unavailable", await AskAsync("GET /"));
    }

    [Fact]
    public async Task A_browser_gets_a_page_which_is_the_apps_own_only_for_an_outage()
    {
        Deploy(isDisabled: true);
        Assert.Matches("(?s)^503 text/html.*Temporarily unavailable(?!.*quil)", await VisitAsync("/"));
        _pages = new() { [AppPages.Error] = "<p>sorry" };
        Deploy(isDisabled: true);
        Assert.Equal("503 text/html <p>sorry", await VisitAsync("/"));
        Assert.StartsWith("503 application/json", await VisitAsync("/", "application/json, text/html"));

        Deploy();
        _outcome = CallOutcome.Trap;
        Assert.Equal("500 text/html <p>sorry", await VisitAsync("/api/a"));
        _apps.Remove("shop");
        Assert.Matches("(?s)^404 text/html.*&#39;shop.localhost&#39;", await VisitAsync("/"));
    }

    [Fact]
    public async Task In_maintenance_mode_neither_files_nor_code_are_served()
    {
        _pages = new() { [AppPages.Error] = "<p>sorry" };
        _isInMaintenance = true;
        Deploy();
        Assert.Matches("(?s)^503 text/html.*Down for maintenance", await VisitAsync("/"));
        _pages[AppPages.Maintenance] = "<p>soon";
        Assert.Equal("503 text/html <p>soon", await VisitAsync("/"));
        Assert.Equal("503 Maintenance", await AskAsync("POST /api/a"));
    }

    [Fact]
    public async Task A_redirect_keeps_the_method_the_path_and_the_query()
    {
        _redirects = new() { ["shop.localhost"] = "shop.example" };
        Deploy();
        using var response = await SendAsync("POST //a%2Fb?c=%20");
        Assert.Equal((HttpStatusCode.PermanentRedirect, "http://shop.example//a%2Fb?c=%20"),
            (response.StatusCode, response.Headers.Location!.OriginalString));
    }

    [Fact]
    public async Task A_long_text_of_the_code_is_compressed()
    {
        var page = new string('a', 2_000);
        _output = """{"status":200,"headers":[["content-type","text/html"]]}""" + $"\n{page}";
        using var response = await SendAsync("GET /api/a", null, "Accept-Encoding: gzip");
        using var text = new StreamReader(
            new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.Equal(page, await text.ReadToEndAsync());
    }

    [Theory]
    [InlineData("Accept: */*")]
    [InlineData("Transfer-Encoding: chunked")]
    public async Task A_body_is_limited_by_size_and_by_the_memory_budget(string header)
    {
        var largest = new byte[AppLimits.MessageBytesMax];
        new Random(1).NextBytes(largest);
        Assert.Equal("413 RequestTooLarge", await AskAsync("PUT /", [.. largest, 0], header));
        Assert.Equal("200 code", await AskAsync("PUT /", largest, header));
        Assert.True(_event.Body.Span.SequenceEqual(largest));

        using var others = _bodies.Open(1);
        await Eventually.TrueAsync(() => Task.FromResult(others.TryAdd(7 << 20)));
        Assert.Equal("429 TooManyRequests", await AskAsync("PUT /", largest, header));
        Assert.Equal("200 code", await AskAsync("PUT /", [1], header));
    }

    [Fact]
    public async Task Routes_come_first_then_files_the_fallback_the_code_and_the_error_page()
    {
        Assert.Equal("200 code", await AskAsync("GET /api/a"));
        Assert.Equal("200 code", await AskAsync("POST /"));
        Assert.Equal("200 index.html", await AskAsync("GET /"));
        Assert.Equal("200 a b/index.html", await AskAsync("GET /a%20b/"));
        using (var folder = await SendAsync("GET /a%20b?c"))
            Assert.Equal("/a%20b/?c", folder.Headers.Location!.OriginalString);
        Assert.Equal("200 code", await AskAsync("GET /missing"));
        _output = "{\"status\":404}";
        Assert.Equal("404 404.html", await AskAsync("GET /missing"));
        Assert.Equal("404 ", await AskAsync("GET /api/missing"));
        Deploy(fallback: "index.html");
        Assert.Equal("200 index.html", await AskAsync("GET /missing"));
        Deploy(main: null);
        Assert.Equal("404 404.html", await AskAsync("GET /missing", null, "Range: bytes=1-2"));
        Assert.Equal("405 MethodNotAllowed", await AskAsync("POST /"));
    }

    [Theory]
    [InlineData("304 ", "If-None-Match: \"old\", W/\"tag\"")]
    [InlineData("200 index.html", "If-None-Match: \"old\"")]
    [InlineData("200 index.html", "If-Modified-Since: Fri, 01 Jan 2100 00:00:00 GMT")]
    [InlineData("412 PreconditionFailed", "If-Match: \"old\"")]
    [InlineData("206 nde", "Range: bytes=1-3", "If-Range: \"tag\"")]
    [InlineData("200 index.html", "Range: bytes=1-3", "If-Range: \"old\"")]
    [InlineData("206 html", "Range: bytes=-4")]
    [InlineData("416 InvalidRange", "Range: bytes=10-")]
    public async Task Files_have_conditions_and_ranges(string expected, params string[] headers)
        => Assert.Equal(expected, await AskAsync("GET /", null, headers));

    [Theory]
    [InlineData("/about", "200 about.html")]
    [InlineData("/about/", "302 ")]
    [InlineData("/v1.2", "200 index.html", "Accept: */*")]
    [InlineData("/repos/vue.js", "200 index.html", "Accept: text/html")]
    [InlineData("/a.js", "404 404.html", "Accept: */*")]
    [InlineData("/a", "404 404.html", "Accept: */*", "Sec-Fetch-Dest: script")]
    [InlineData("/a", "404 404.html", "Accept: application/json")]
    [InlineData("/a-3f9a1c7e.js", "200 earlier")]
    public async Task Clean_URLs_and_old_assets_come_before_the_fallback_which_is_only_for_pages(
        string path, string expected, params string[] headers)
    {
        Deploy(fallback: "index.html", main: null);
        Assert.Equal(expected, await AskAsync($"GET {path}", null, headers));
    }

    [Theory]
    [InlineData("gzip, br", "br")]
    [InlineData("br;q=0.5, GZIP", "gzip")]
    [InlineData("br;q=0, *", "gzip")]
    [InlineData("gzip;q=0", null)]
    [InlineData("gzip;q=0.1, identity", null)]
    public async Task Each_coding_has_its_own_tag_and_ranges_are_not_compressed(string accepted, string? coding)
    {
        var header = $"Accept-Encoding: {accepted}";
        using var response = await SendAsync("GET /", null, header);
        var body = await response.Content.ReadAsStreamAsync();
        using var reader = new StreamReader(coding is null ? body : coding == "br"
            ? new BrotliStream(body, CompressionMode.Decompress) : new GZipStream(body, CompressionMode.Decompress));
        Assert.Equal((coding, "index.html"),
            (response.Content.Headers.ContentEncoding.SingleOrDefault(), await reader.ReadToEndAsync()));

        var condition = $"If-None-Match: {response.Headers.ETag}";
        using var unchanged = await SendAsync("GET /", null, header, condition);
        Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);
        Assert.All([response, unchanged], one => Assert.Equal(["Accept-Encoding"], one.Headers.Vary));
        Assert.Equal(coding is null ? "304 " : "200 index.html", await AskAsync("GET /", null, condition));
        Assert.Equal("206 nde", await AskAsync("GET /", null, header, "Range: bytes=1-3"));
    }

    [Fact]
    public async Task A_clean_URL_comes_before_the_code_except_in_the_first_runtime()
    {
        Assert.Equal("200 code", await AskAsync("GET /about"));
        _runtime = AppRuntimes.Latest;
        Deploy();
        Assert.Equal("200 about.html", await AskAsync("GET /about"));
    }

    [Fact]
    public async Task A_failed_read_does_not_become_an_empty_compressed_file()
        => Assert.Equal("503 Unavailable", await AskAsync("GET /unreadable", null, "Accept-Encoding: br"));

    Task<SiteFile?> ISiteFiles.FindAsync(DeployedApp app, string path, CancellationToken cancel) => Task.FromResult(
        path is "index.html" or "a b/index.html" or "404.html" or "api/a" or "about.html" or "unreadable"
            ? FileWith(path) : null);

    Task<SiteFile?> ISiteFiles.FindEarlierAsync(DeployedApp app, string path, CancellationToken cancel)
        => Task.FromResult<SiteFile?>(FileWith("earlier"));

    static SiteFile FileWith(string text) => new((ulong)text.Length, "tag", null, "text/html", (output, range, cancel)
        => text == "unreadable" ? throw AppHttpError.Unavailable(text)
            : output.WriteAsync(Encoding.UTF8.GetBytes(text, (int)range.Start, (int)range.Length), cancel).AsTask());

    void Deploy(string? main = "index.js", string? fallback = null, bool isDisabled = false) => _apps.Set(new()
    {
        Serial = 1,
        Version = 1,
        IsDisabled = isDisabled,
        IsInMaintenance = _isInMaintenance,
        Pages = _pages,
        Domains = [.. _redirects?.Keys.AsEnumerable() ?? []],
        Redirects = _redirects,
        EarlierSites = [new(new(), long.MaxValue, null)],
        User = IAppObjects.Root,
        Manifest = new()
        {
            Name = "shop",
            Main = main,
            Runtime = _runtime,
            Http = new(true, [], ["/api/*"]),
            Site = new() { Fallback = fallback },
        },
    });

    Task<AppCallResult> InvokeAsync(InvokeApp call)
    {
        _event = call.Event;
        call.CheckOutput!(new GuestMessage(Encoding.UTF8.GetBytes(_output)));
        return Task.FromResult(new AppCallResult("id", new GuestResult(_outcome, "secret"), TimeSpan.Zero));
    }

    async Task<HttpResponseMessage> SendAsync(string line, byte[]? body = null, params string[] headers)
    {
        using var request = new HttpRequestMessage(
            new HttpMethod(line.Split(' ')[0]), $"http://127.0.0.1:{_port.Number}{line.Split(' ')[1]}");
        request.Content = body is null ? null : new ByteArrayContent(body);
        foreach (var header in headers.Append("Host: shop.localhost").Select(text => text.Split(": ", 2)))
            request.Headers.Add(header[0], header[1]);
        return await Client.SendAsync(request);
    }

    async Task<string> VisitAsync(string path, string accepted = "text/html, */*")
    {
        using var response = await SendAsync($"GET {path}", null, $"Accept: {accepted}");
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType!.MediaType} "
            + await response.Content.ReadAsStringAsync();
    }

    /// <summary>The status, and then the node's error code or else the body.</summary>
    async Task<string> AskAsync(string line, byte[]? body = null, params string[] headers)
    {
        using var response = await SendAsync(line, body, headers);
        return $"{(int)response.StatusCode} " + (response.Headers.TryGetValues("x-quil-error", out var code)
            ? code.Single() : await response.Content.ReadAsStringAsync());
    }
}

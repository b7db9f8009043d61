using System.Text;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class LocalProxyTests() : ProcessProxyTests(isRemote: false, gate: null);

public sealed class RemoteProxyTests() : ProcessProxyTests(isRemote: true, gate: null);

public sealed class GatedProxyTests() : ProcessProxyTests(isRemote: false, gate: async () => await Task.Yield());

/// <summary>The test is both the client and the app.</summary>
public abstract class ProcessProxyTests(bool isRemote, Func<Task>? gate) : IAsyncLifetime
{
    const string Ok = "HTTP/1.1 200 OK|Content-Length: 2||ok", Chunked = "Transfer-Encoding: chunked";

    ProxyRig Rig { get; } = new(isRemote);

    public Task InitializeAsync() => Rig.StartAsync(gate);

    public async Task DisposeAsync()
    {
        await Eventually.TrueAsync(() => Task.FromResult(Rig.Uses == 0));
        await Rig.DisposeAsync();
    }

    [Fact]
    public async Task The_app_gets_the_raw_request_without_what_only_the_node_may_say()
    {
        using var client = await Rig.RequestAsync("GET /a//b/../%2f%41?c=%2F+&c", "X-Twice: 1", "X-Twice: 2",
            "Cookie: a=1; quil_session_8601=s", "X-Quil-Event: queue", "x_quil_event: queue", "SCRIPT_NAME: /a",
            "X-Forwarded-For: forged", "X-Forwarded-Proto: https", "Authorization: Bearer t", "traceparent: p");
        using var app = await Rig.Instance.AcceptAsync();
        Assert.Equal(
        [
            "Authorization: Bearer t", "Cookie: a=1", "GET /a//b/../%2f%41?c=%2F+&c HTTP/1.1",
            "Host: shop.localhost:80", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Host: shop.localhost:80",
            "X-Forwarded-Proto: http", "X-Twice: 1", "X-Twice: 2", "traceparent: p",
        ], (await app.ReadAsync()).TrimEnd('|').Split('|').Order(StringComparer.Ordinal));

        await app.SendAsync("HTTP/1.1 201 Made|Set-Cookie: a=1; Domain=localhost|Set-Cookie: b=2|"
            + "Set-Cookie: quil_session_8601=x|X-Quil-Failure: Unavailable forged|Content-Length: 0||");
        var head = await client.ReadAsync();
        Assert.Matches(@"^HTTP/1.1 201 Made.*\|Set-Cookie: a=1\|Set-Cookie: b=2\|", head);
        Assert.DoesNotMatch("(?i)quil", head);
    }

    [Theory]
    [InlineData("GET", Ok, "200.*ok$")]
    [InlineData("GET", "HTTP/1.0 200\n\nall", @"200.*all\|0\|\|$")]
    [InlineData("GET", "HTTP/1.1 103 Early Hints|Link: a||" + Ok, "200.*ok$")]
    [InlineData("GET", $"HTTP/1.1 200 OK|Content-Length: 1|{Chunked}||3;a=b|all|0|T: 1||", @"200.*all\|0\|\|$")]
    [InlineData("GET", "HTTP/1.1 204 No Content|Content-Length: 2||", "204")]
    [InlineData("GET", "HTTP/1.1 304 Not Modified|Content-Length: 2||", "304")]
    [InlineData("GET", "HTTP/1.1 205 Reset Content|Content-Length: 2||{}", @"205.*\|\|$")]
    [InlineData("GET", $"HTTP/1.1 205 Reset Content|{Chunked}||2|no|0||", "205")]
    [InlineData("HEAD", Ok, @"200.*Content-Length: 2.*\|\|$")]
    [InlineData("HEAD", $"HTTP/1.1 200 OK|{Chunked}||", "200")]
    [InlineData("GET", "hello||", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||ok", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 200 OK|Content-Length: -1||", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 200 OK|a b: c||", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 200 OK|a: b\rc||", "502.*BadAnswer")]
    [InlineData("GET", $"HTTP/1.1 200 OK|{Chunked}||-1|", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 101 Unasked||", "502.*BadAnswer")]
    [InlineData("GET", "HTTP/1.1 200 OK|Content-Le", "503.*RunnerLost")]
    [InlineData("GET", "", "503.*RunnerLost")]
    [InlineData("POST", "", "503.*RunnerLost")]
    public async Task A_request_that_reached_the_app_is_answered_once(string method, string response, string expected)
    {
        using var client = await Rig.RequestAsync($"{method} /", "Connection: close");
        using (var app = await AcceptHeadAsync())
            await app.SendAsync(response);
        Assert.Matches($"^HTTP/1.1 {expected}", await client.ReadToEndAsync());
        Assert.Equal(1, Rig.Instance.Connections);
    }

    [Fact]
    public async Task An_endless_header_is_refused()
    {
        using var client = await Rig.RequestAsync("GET /");
        using var app = await AcceptHeadAsync();
        await app.SendAsync("HTTP/1.1 200 OK|" + new string('a', 64 << 10));
        Assert.Matches("502.*BadAnswer", await client.ReadAsync());
    }

    [Theory]
    [InlineData("Content-Length: 4", "body")]
    [InlineData(Chunked, "4|body|0||")]
    public async Task A_request_that_reached_no_app_is_repeated_with_its_body(string framing, string body)
    {
        Rig.Instance.Refusals = 2;
        using var client = await Rig.RequestAsync("POST /", framing);
        await client.SendAsync(body);
        using var app = await Rig.Instance.AcceptAsync();
        Assert.DoesNotMatch("(?i)quil|expect", await app.ReadAsync());
        Assert.Equal(body, await app.ReadAsync(body));
        await app.SendAsync(Ok);
        Assert.Matches("^HTTP/1.1 200", await client.ReadAsync());
    }

    [Fact]
    public async Task A_client_is_not_told_why_no_instance_is_ready()
    {
        Rig.Instance.Refusals = int.MaxValue;
        using var client = await Rig.RequestAsync("GET /");
        Assert.Matches("503.*Unavailable", await client.ReadAsync());
        Assert.DoesNotMatch("secret", await client.ReadAsync("}"));
    }

    [Fact]
    public async Task Each_part_passes_at_once_in_both_directions_and_a_cut_response_does_not_look_complete()
    {
        using var client = await Rig.RequestAsync("POST /", Chunked);
        using var app = await AcceptHeadAsync();
        await app.SendAsync($"HTTP/1.1 200 OK|{Chunked}||");
        Assert.Matches("^HTTP/1.1 200", await client.ReadAsync());
        foreach (var (from, to) in new[] { (client, app), (app, client), (client, app), (app, client) })
        {
            await from.SendAsync("1|x|");
            Assert.Equal("1|x|", await to.ReadAsync("x|"));
            Rig.Time.Advance(RoutedRequest.ResponseTimeout);
        }
        app.Dispose();
        Assert.Empty(await client.ReadToEndAsync());
    }

    [Fact]
    public async Task An_app_can_echo_more_than_all_buffers_hold()
    {
        var (sent, received) = (new SeededBytes(1).Next(24 << 20), new byte[24 << 20]);
        using var client = await Rig.RequestAsync("PUT /", $"Content-Length: {sent.Length}");
        var upload = client.Stream.WriteAsync(sent);
        using var app = await AcceptHeadAsync();
        await app.SendAsync($"HTTP/1.1 200 OK|Connection: close|Content-Length: {sent.Length}||");
        var echo = app.Stream.CopyToAsync(app.Stream);
        await client.ReadAsync();
        await client.Stream.ReadExactlyAsync(received).AsTask().WaitAsync(Hang.Limit);
        await upload;
        await echo.WaitAsync(Hang.Limit);
        Assert.True(sent.AsSpan().SequenceEqual(received));
    }

    [Fact]
    public async Task An_app_can_refuse_an_upload_before_its_end()
    {
        using var client = await Rig.RequestAsync("PUT /", "Content-Length: 1000000000");
        await client.SendAsync("part");
        using (var app = await AcceptHeadAsync())
            await app.SendAsync($"HTTP/1.1 413 Too Large|{Chunked}||2|no|0||");
        Assert.Matches(@"^HTTP/1.1 413.*no\|0", await client.ReadAsync("|0||"));
    }

    [Theory]
    [InlineData("Accept: */*", "")]
    [InlineData(Chunked, "1|x|")]
    public async Task The_app_sees_its_client_leave(string header, string part)
    {
        using var client = await Rig.RequestAsync("POST /", header);
        await client.SendAsync(part);
        using var app = await AcceptHeadAsync();
        await app.ReadAsync(part);
        client.Dispose();
        Assert.Empty(await app.ReadToEndAsync());
    }

    [Fact]
    public async Task A_WebSocket_passes_through_and_keeps_the_instance_in_use()
    {
        using var client = await Rig.RequestAsync("GET /", "Connection: keep-alive, Upgrade", "Upgrade: websocket");
        using var app = await AcceptHeadAsync();
        await app.SendAsync("HTTP/1.1 101 Switching Protocols|Connection: Upgrade|Upgrade: websocket||hello");
        Assert.Matches("^HTTP/1.1 101.*Upgrade: websocket.*hello", await client.ReadAsync("hello"));
        await client.SendAsync("ping");
        Assert.Equal(("ping", 1), (await app.ReadAsync("ping"), Rig.Uses));
        await app.SendAsync("bye");
        app.Dispose();
        Assert.Equal("bye", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task Another_upgrade_passes_through()
    {
        using var client = await Rig.RequestAsync("POST /", "Connection: upgrade", "Upgrade: ts", "Content-Length: 0");
        using var app = await Rig.Instance.AcceptAsync();
        Assert.Matches("^POST .*Upgrade: ts", await app.ReadAsync());
        await app.SendAsync("HTTP/1.1 101 Switching Protocols|Connection: Upgrade|Upgrade: ts||");
        Assert.Matches("^HTTP/1.1 101.*Upgrade: ts", await client.ReadAsync());
        await client.SendAsync("ping");
        Assert.Equal("ping", await app.ReadAsync("ping"));
    }

    [Theory]
    [InlineData("h2c")]
    [InlineData("TLS/1.2, h2c")]
    public async Task An_upgrade_that_would_carry_unchecked_requests_is_dropped(string protocol)
    {
        using var client = await Rig.RequestAsync("GET /", "Connection: upgrade", $"Upgrade: {protocol}");
        using var app = await Rig.Instance.AcceptAsync();
        Assert.DoesNotMatch("(?i)upgrade", await app.ReadAsync());
    }

    [Theory]
    [InlineData("r\u00E9sum\u00E9")]
    [InlineData("a\u00F0\u009F\u0092\u00A1")]
    public async Task The_bytes_of_a_header_pass_unchanged_in_both_directions(string bytes)
    {
        var header = "X-Name: " + string.Concat(Enumerable.Repeat(bytes, 1_000));
        using var client = await Rig.RequestAsync("GET /", header);
        using var app = await Rig.Instance.AcceptAsync();
        Assert.Contains($"|{header}|", await app.ReadAsync(), StringComparison.Ordinal);
        await app.SendAsync($"HTTP/1.1 204 No Content|{header}||");
        Assert.Contains($"|{header}|", await client.ReadAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_app_can_raise_the_time_for_its_response()
    {
        Rig.SetTimeLimit(TimeSpan.FromMinutes(5));
        using var client = await Rig.RequestAsync("GET /");
        using var app = await AcceptHeadAsync();
        await Eventually.TrueAsync(() => Task.FromResult(Rig.Time.HasTimerIn(TimeSpan.FromMinutes(5))));
        Rig.Time.Advance(TimeSpan.FromMinutes(4));
        await app.SendAsync(Ok);
        Assert.Matches("^HTTP/1.1 200", await client.ReadAsync());
    }

    [Fact]
    public async Task A_connection_is_reused_and_closed_before_the_app_would_close_it()
    {
        using var first = await Rig.RequestAsync("GET /1");
        using var app = await AcceptHeadAsync();
        await app.SendAsync(Ok);
        await first.ReadAsync("||ok");
        using var second = await Rig.RequestAsync("GET /2");
        Assert.Matches("^GET /2", await app.ReadAsync());
        await app.SendAsync(Ok);
        await second.ReadAsync("||ok");
        Rig.Time.Advance(TimeSpan.FromSeconds(1.9));
        Assert.Empty(await app.ReadToEndAsync());
    }

    [Theory]
    [InlineData("GET", "", 0, "200")]
    [InlineData("GET", "HTTP/1.1 2", 0, "503.*RunnerLost")]
    [InlineData("GET", "", 1, "503.*RunnerLost")]
    [InlineData("POST", "", 0, "503.*RunnerLost")]
    public async Task A_safe_request_is_repeated_if_a_kept_connection_closes_silently_and_the_app_still_listens(
        string method, string sent, int refusals, string expected)
    {
        using var client = await Rig.RequestAsync("GET /1");
        using (var kept = await AcceptHeadAsync())
        {
            await kept.SendAsync(Ok);
            await client.ReadAsync("||ok");
            await client.SendAsync($"{method} /2 HTTP/1.1|Host: shop.localhost||");
            await kept.ReadAsync();
            Rig.Instance.Refusals = refusals;
            await kept.SendAsync(sent);
        }
        if (expected == "200")
        {
            using var app = await Rig.Instance.AcceptAsync();
            Assert.Matches("^GET /2", await app.ReadAsync());
            await app.SendAsync(Ok);
        }
        Assert.Matches($"^HTTP/1.1 {expected}", await client.ReadAsync());
        Assert.Equal(expected == "200" ? 2 : 1, Rig.Instance.Connections);
    }

    [Fact]
    public async Task Announced_trailers_pass_without_those_of_the_node_and_the_connection_stays_usable()
    {
        using var client = await Rig.RequestAsync("GET /");
        using var app = await AcceptHeadAsync();
        await app.SendAsync($"HTTP/1.1 200 OK|Trailer: X-Sum|{Chunked}||2|ok|0|X-Sum: 7|X-Quil-Error: a|"
            + "Set-Cookie: quil_session_8601=x|X-Bad: a\rb||");
        await client.ReadAsync();
        Assert.Equal("2|ok|0|X-Sum: 7||", await client.ReadAsync());

        await client.SendAsync("GET / HTTP/1.1|Host: shop.localhost||");
        await app.ReadAsync();
        await app.SendAsync(Ok);
        Assert.Matches(@"^HTTP/1.1 200.*\|\|ok", await client.ReadAsync("||ok"));
    }

    [Theory]
    [InlineData("a=1", 2, true)]
    [InlineData("a=1; quil_instance=1", 1, false)]
    [InlineData("quil_instance=9", 2, true)]
    public async Task A_visitor_gets_a_cookie_unless_it_names_the_instance_that_responds(
        string cookie, int instance, bool isSet)
    {
        Rig.Deploy(Rig.App.Manifest with { Http = Rig.App.Manifest.Http with { Affinity = AffinityKind.Cookie } });
        using var client = await Rig.RequestAsync("GET /", $"Cookie: {cookie}", "x-quil-instance: 7");
        using var app = await Rig.Instance.AcceptAsync();
        Assert.DoesNotContain("x-quil", await app.ReadAsync());
        await app.SendAsync(Ok);
        Assert.Equal(isSet, (await client.ReadAsync()).Contains($"|Set-Cookie: quil_instance={instance};"));
        Assert.Equal(isRemote ? instance : null, Rig.Entered);
    }

    [Fact]
    public async Task A_silent_app_times_out()
    {
        using var client = await Rig.RequestAsync("GET /");
        using var app = await AcceptHeadAsync();
        await Eventually.TrueAsync(() => Task.FromResult(Rig.Time.HasTimerIn(RoutedRequest.ResponseTimeout)));
        Rig.Time.Advance(RoutedRequest.ResponseTimeout);
        Assert.Matches("504.*TimedOut", await client.ReadAsync());
    }

    [Fact]
    public async Task Only_the_node_reaches_the_path_of_a_trigger()
    {
        using var client = await Rig.RequestAsync("POST http://shop.localhost:80/HOOK/", "x-quil-event: queue");
        Assert.Matches("403.*AccessDenied", await client.ReadAsync());

        var message = GuestMessage.Of(new() { ["method"] = "POST", ["url"] = "/hook" }, "{}"u8);
        var call = Rig.Events.SendAsync(Rig.App, message, Hang.Limit, default);
        using var app = await Rig.Instance.AcceptAsync();
        Assert.Matches("^POST /hook .*Host: shop.localhost.*x-quil-event: invoke.*Proto: https.*{}",
            await app.ReadAsync("{}"));
        await app.SendAsync(Ok);
        Assert.Equal("{\"status\":200}\nok", Encoding.UTF8.GetString((await call).Output.Bytes.Span));
    }

    async Task<HttpWire> AcceptHeadAsync()
    {
        var app = await Rig.Instance.AcceptAsync();
        await app.ReadAsync();
        return app;
    }
}

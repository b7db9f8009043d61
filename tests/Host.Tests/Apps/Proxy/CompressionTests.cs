using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class CompressionTests
{
    const string Html = "Content-Type: text/html", Json = "Content-Type: application/json";

    static readonly string Page = string.Concat(Enumerable.Range(0, 30_000));

    [Theory]
    [InlineData("br", Html)]
    [InlineData("br", $"{Json}|ETag: W/\"a\"")]
    [InlineData("br", Html, "Sec-Fetch-Site: same-origin|Cookie: a=1")]
    [InlineData("br", Html, "Sec-Fetch-Site: cross-site")]
    [InlineData(null, Html, "Sec-Fetch-Site: cross-site|Cookie: a=1")]
    [InlineData(null, $"{Json}|ETag: \"a\"")]
    [InlineData(null, $"{Html}|Cache-Control: private, no-transform")]
    [InlineData(null, $"{Html}|Content-Range: bytes 0-1/9")]
    [InlineData(null, "Content-Type: text/event-stream")]
    [InlineData(null, "Content-Type: application/grpc+json")]
    [InlineData(null, "Content-Type: image/png")]
    [InlineData("zstd", $"{Html}|Content-Encoding: zstd")]
    public void Text_is_compressed_unless_that_could_harm(string? coding, string response, string request = "A: b")
    {
        var http = Exchange(request, response);
        var body = ResponseCompression.Apply(http, Encoding.ASCII.GetBytes(Page));
        Assert.Equal(coding, http.Response.Headers.ContentEncoding.SingleOrDefault());
        Assert.Equal(coding == "br", body.Length < Page.Length);
    }

    [Theory]
    [InlineData(true, "cross-site", "hash")]
    [InlineData(false, "same-origin", "hash")]
    [InlineData(false, "cross-site", null)]
    public void The_password_of_an_app_counts_as_a_credential(bool isOff, string site, string? hash)
    {
        var app = new DeployedApp
        {
            Serial = 1,
            Version = 1,
            User = IAppObjects.Root,
            Manifest = new() { Name = "shop" },
            PasswordHash = hash,
        };
        Assert.Equal(isOff, ResponseCompression.IsOff(Exchange($"Sec-Fetch-Site: {site}", Html), app));
    }

    [Fact]
    public void Responses_beyond_the_limit_are_sent_as_they_are_until_one_ends()
    {
        var compression = new ResponseCompression();
        var open = Enumerable.Range(0, ResponseCompression.OpenMax + 1).Select(_ => Begin()).ToList();
        Assert.Equal(ResponseCompression.OpenMax, open.Count(one => one.Body != Stream.Null));
        open.ForEach(one => one.Dispose());
        using var next = Begin();
        Assert.NotSame(Stream.Null, next.Body);

        ResponseContent Begin()
        {
            var content = new ResponseContent();
            compression.Apply(Exchange("A: b", Html), content);
            return content;
        }
    }

    [Theory]
    [InlineData("br")]
    [InlineData("gzip")]
    public async Task A_page_arrives_whole_with_a_weak_tag(string coding)
    {
        await using var rig = new ProxyRig(isRemote: true);
        var (client, app, responding) = await BeginAsync(rig, coding);
        using (client)
        using (app)
        {
            await app.SendAsync($"HTTP/1.1 200 OK|{Html}|ETag: \"a\"|Vary: Cookie|Accept-Ranges: bytes|"
                + $"Content-Length: {Page.Length}||{Page}");
            using var response = await responding;
            using var text = await OpenAsync(response, coding);
            Assert.Equal(Page, await text.ReadToEndAsync());
            Assert.Equal(("W/\"a\"", "Cookie, Accept-Encoding", ""),
                ($"{response.Headers.ETag}", $"{response.Headers.Vary}", $"{response.Headers.AcceptRanges}"));
        }
    }

    [Theory]
    [InlineData("br")]
    [InlineData("gzip")]
    public async Task Each_part_of_a_streamed_page_passes_at_once_and_a_cut_one_does_not_look_complete(string coding)
    {
        await using var rig = new ProxyRig(isRemote: false);
        var (client, app, responding) = await BeginAsync(rig, coding);
        using (client)
        using (app)
        {
            await app.SendAsync($"HTTP/1.1 200 OK|{Html}|Transfer-Encoding: chunked||");
            using var response = await responding;
            using var text = await OpenAsync(response, coding);
            foreach (var part in new[] { "a", "b" })
            {
                await app.SendAsync($"2|{part}\n|");
                Assert.Equal(part, await text.ReadLineAsync().WaitAsync(Hang.Limit));
            }
            app.Stream.Close();
            await Assert.ThrowsAnyAsync<IOException>(text.ReadToEndAsync);
        }
    }

    [Theory]
    [InlineData(false, "Content-Length: 2||ok")]
    [InlineData(false, "Transfer-Encoding: chunked||2|ok|0||")]
    [InlineData(true, "Connection: close||ok")]
    public async Task A_short_body_stays_as_it_is_and_so_does_any_if_the_app_says_so(bool isOff, string rest)
    {
        await using var rig = new ProxyRig(isRemote: false);
        var (client, app, responding) = await BeginAsync(rig, "br", isOff);
        using (client)
        {
            using (app)
                await app.SendAsync($"HTTP/1.1 200 OK|{Html}|{rest}");
            using var response = await responding;
            Assert.Equal("ok", await response.Content.ReadAsStringAsync());
        }
    }

    static DefaultHttpContext Exchange(string request, string response)
    {
        var http = new DefaultHttpContext { Request = { Headers = { AcceptEncoding = "gzip, br" } } };
        foreach (var (lines, headers) in new[] { (request, http.Request.Headers), (response, http.Response.Headers) })
        {
            foreach (var field in lines.Split('|').Select(line => line.Split(": ")))
                headers[field[0]] = field[1];
        }
        return http;
    }

    static async Task<(HttpClient, HttpWire, Task<HttpResponseMessage>)> BeginAsync(
        ProxyRig rig, string coding, bool isOff = false)
    {
        await rig.StartAsync();
        rig.Deploy(rig.App.Manifest with { Http = rig.App.Manifest.Http with { IsUncompressed = isOff } });
        var client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            DefaultRequestHeaders = { Host = "shop.localhost", AcceptEncoding = { new(coding) } },
        };
        var responding = client.GetAsync($"http://127.0.0.1:{rig.Port}", HttpCompletionOption.ResponseHeadersRead);
        var app = await rig.Instance.AcceptAsync();
        await app.ReadAsync();
        return (client, app, responding);
    }

    static async Task<StreamReader> OpenAsync(HttpResponseMessage response, string coding)
    {
        Assert.Equal([coding], response.Content.Headers.ContentEncoding);
        var body = await response.Content.ReadAsStreamAsync();
        return new(coding == "br"
            ? new BrotliStream(body, CompressionMode.Decompress) : new GZipStream(body, CompressionMode.Decompress));
    }
}

using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Cli.Tests.Up;
using QuilActors.Gateways.SigV4;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppHttpTests(RunningNetwork network)
{
    [Fact]
    public async Task A_site_is_served_in_ranges_from_a_folder_and_from_a_bucket()
    {
        var video = new byte[2_500_000];
        new Random(1).NextBytes(video);
        await using var app = new TestApp(network, "http-site").Write("www/index.html", "hi").Write("www/ä.mp4", video);
        await app.Write("www/a-3f9a1c7e.js", "old").Configure("site.folder = www").DeployAsync();
        await CheckAsync();

        await app.Configure("site { bucket = http-site, prefix = www }").DeployAsync();
        foreach (var file in (string[])["www/index.html", "www/ä.mp4"])
            await network.MustAsync("fs", "cp", Path.Combine(app.Folder, file), $"fs://http-site/{file}");
        await network.MustAsync("fs", "cp", Path.Combine(app.Folder, "app.conf"), "fs://http-site/wwwapp.conf");
        await CheckAsync();
        await network.DenyObjectsAsync("http-site", "www/");
        Assert.Equal("403 AccessDenied", await OutcomeAsync(app.SendAsync(HttpMethod.Get, "/")));

        async Task CheckAsync()
        {
            Assert.Equal("hi", await app.GetAsync(node: 1));
            Assert.Equal("200 old", await OutcomeAsync(app.SendAsync(HttpMethod.Get, "/a-3f9a1c7e.js")));
            Assert.Equal("404 NotFound", await OutcomeAsync(app.SendAsync(HttpMethod.Get, "/app.conf")));
            using var head = await app.SendAsync(HttpMethod.Head, "/ä.mp4");
            Assert.Equal(video.Length, head.Content.Headers.ContentLength);
            Assert.Equal("video/mp4", head.Content.Headers.ContentType?.MediaType);
            using var part = await app.SendAsync(
                HttpMethod.Get, "/ä.mp4", null, 2, ("Range", "bytes=1000000-"), ("If-Range", head.Headers.ETag!.Tag));
            Assert.Equal("bytes 1000000-2499999/2500000", part.Content.Headers.ContentRange?.ToString());
            Assert.True((await part.Content.ReadAsByteArrayAsync()).SequenceEqual(video.AsSpan(1_000_000)));
        }
    }

    [JavaScriptFact]
    public async Task A_private_app_needs_a_signature_over_the_body_and_a_permission()
    {
        const string Body = "request.headers.has('authorization')";
        await using var app = await network.DeployScriptedAsync("http-private", "http.public = false");
        await network.PostAdminAsync("os/iam/CreateUser", new { UserName = app.Name });
        var key = (await network.PostAdminAsync("os/iam/CreateAccessKey", new { UserName = app.Name }))["AccessKey"]!;
        Assert.Equal("403 AccessDenied", await OutcomeAsync(app.SendAsync(HttpMethod.Get, "/")));
        Assert.Equal("403 AccessDenied", await PostAsync(Body));

        await network.MustAsync("access", "allow", app.Name, "--allow", "lambda:InvokeFunctionUrl",
            "--on", $"arn:aws:lambda:*:*:function:{app.Name}");
        Assert.Equal("200 false", await Eventually.ReadAsync(() => PostAsync(Body), one => one != "403 AccessDenied"));
        Assert.Equal("200 false", await PostAsync(Body, declaresHash: true));
        Assert.Equal("403 SignatureDoesNotMatch", await PostAsync("1"));
        Assert.Equal("403 SignatureDoesNotMatch", await PostAsync("1", declaresHash: true));
        Assert.Equal("403 AccessDenied", await PostAsync(Body, service: "s3"));

        Task<string> PostAsync(string sent, bool declaresHash = false, string service = "lambda")
        {
            var time = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
            var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Body)));
            List<(string Name, string Value)> headers = [("host", $"{app.Name}.localhost"), ("x-amz-date", time)];
            if (declaresHash)
                headers.Insert(1, ("x-amz-content-sha256", hash));
            var names = string.Join(';', headers.Select(one => one.Name));
            var lines = string.Concat(headers.Select(one => $"{one.Name}:{one.Value}\n"));
            var signature = new SigningKey($"{key["SecretAccessKey"]}", new(time[..8], "us-east-1", service))
                .SignRequest(time, $"POST\n/\n\n{lines}\n{names}\n{hash}");
            headers.Add(("authorization", $"{SigningKey.Algorithm} Credential={key["AccessKeyId"]}/{time[..8]}/"
                + $"us-east-1/{service}/aws4_request, SignedHeaders={names}, Signature={signature}"));
            return OutcomeAsync(app.SendAsync(HttpMethod.Post, "/", new StringContent(sent), 0, [.. headers]));
        }
    }

    [JavaScriptFact]
    public async Task Neither_an_app_nor_its_pages_can_use_the_dashboards_session()
    {
        await using var app = await network.DeployScriptedAsync("http-session");
        var admin = network.Layout.Nodes[0].AdminUrl;
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var token = (string?)(await network.PostAdminAsync("session/token", new { }))["token"];
        using var login = await browser.PostAsJsonAsync($"{admin}/api/v1/session", new { token });
        var cookie = login.Headers.GetValues("Set-Cookie").Single().Split(';')[0];

        Assert.Equal("200 a=1", await ReadCookiesAsync($"{app.Name}.localhost"));
        Assert.Equal("404 NoSuchApp", await ReadCookiesAsync("localhost"));
        Assert.Equal("404 NoSuchApp", await ReadCookiesAsync("127.0.0.1"));
        Assert.Equal(HttpStatusCode.OK, await AskAdminAsync("Sec-Fetch-Site", "same-origin"));
        Assert.Equal(HttpStatusCode.OK, await AskAdminAsync("Origin", admin));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAdminAsync("Sec-Fetch-Site", "same-site"));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAdminAsync("Origin", app.Url()));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAdminAsync("Host", $"{app.Name}.localhost"));

        Task<string> ReadCookiesAsync(string host) => OutcomeAsync(app.SendAsync(HttpMethod.Post, "/",
            new StringContent("request.headers.get('cookie')"), 0, ("Host", host), ("Cookie", $"{cookie}; a=1")));

        async Task<HttpStatusCode> AskAdminAsync(string header, string value)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{admin}/api/v1/palettes");
            request.Headers.Add(header, value);
            using var response = await browser.SendAsync(request);
            return response.StatusCode;
        }
    }

    static async Task<string> OutcomeAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request;
        return $"{(int)response.StatusCode} " + (response.Headers.TryGetValues("x-quil-error", out var code)
            ? code.Single() : await response.Content.ReadAsStringAsync());
    }
}

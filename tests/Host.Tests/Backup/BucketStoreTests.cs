using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using QuilActors.Host.BackupTargets;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Tests.Backup;

/// <summary>A provider on loopback, and a clock that skips each pause.</summary>
public sealed class BucketStoreTests : IAsyncLifetime
{
    readonly SkippingTime _time = new();
    WebApplication _server = null!;
    RequestDelegate _answer = null!;

    double Seconds => _time.GetElapsedTime(0).TotalSeconds;

    public Task InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddLogging();
        builder.WebHost.UseKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(http => _answer(http));
        return _server.StartAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData(null, 100, 115)]
    [InlineData("70", 140, 140)]
    public async Task A_busy_provider_is_asked_again_when_it_wishes(string? retryAfter, double least, double most)
    {
        using var store = Open(http =>
        {
            http.Response.Headers.RetryAfter = retryAfter;
            return Seconds < 100 ? RefuseAsync(http, 503, "SlowDown") : http.Response.WriteAsync("a");
        });
        Assert.Equal("a"u8.ToArray(), await store.GetAsync("file", 1));
        Assert.InRange(Seconds, least, most);
    }

    [Theory]
    [InlineData(503, "SlowDown", "", "503 SlowDown; check the provider's status")]
    [InlineData(403, "QuotaExceeded", "", "--keep")]
    [InlineData(403, "AccessDenied", "storage\tcap exceeded", "(storage cap exceeded); give the target more space")]
    [InlineData(403, "AccessDenied", "not for the-key-id", "403 AccessDenied; the key needs")]
    public async Task An_error_has_the_reason_and_its_remedy(int status, string code, string text, string expected)
    {
        using var store = Open(http => RefuseAsync(http, status, code, text));
        var failure = await Assert.ThrowsAsync<BackupStoreException>(() => store.PutAsync("file", [1]));
        Assert.Contains(expected, failure.Message);
        await Assert.ThrowsAsync<BackupStoreException>(() => store.GetAsync("file", 1));
    }

    [Fact]
    public async Task A_locked_bucket_gets_a_checksum_and_may_refuse_the_repetition_of_a_write()
    {
        var checksums = new List<string?>();
        using var store = Open(http =>
        {
            if (http.Request.Method == "GET")
                return http.Response.WriteAsync("a");
            checksums.Add(http.Request.Headers.ContentMD5);
            return checksums.Count == 1 ? RefuseAsync(http, 502, "") : RefuseAsync(http, 409, "ObjectLocked");
        });
        await store.PutAsync("file", "a"u8.ToArray());
        Assert.Equal(Convert.ToBase64String(MD5.HashData("a"u8)), checksums[1]);
    }

    [Theory]
    [InlineData(301)]
    [InlineData(307)]
    public async Task A_redirect_is_not_followed(int status)
    {
        using var store = Open(http =>
        {
            http.Response.Headers.Location = $"{_server.Urls.Single()}/elsewhere";
            return http.Request.Path == "/elsewhere" ? http.Response.WriteAsync("a") : RefuseAsync(http, status, "Go");
        });
        var failure = await Assert.ThrowsAsync<BackupStoreException>(() => store.GetAsync("file", 1));
        Assert.Contains($"answers {status}", failure.Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("no XML")]
    [InlineData("<html><body>Welcome</body></html>")]
    [InlineData("<ListAllMyBucketsResult><Buckets><Bucket><Name>b</Name></Bucket></Buckets></ListAllMyBucketsResult>")]
    public async Task Another_document_is_not_an_empty_listing(string document)
    {
        using var store = Open(http => http.Response.WriteAsync(document));
        var failure = await Assert.ThrowsAsync<BackupStoreException>(() => store.ListAsync(""));
        Assert.Contains("gives no S3 listing", failure.Message);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(403)]
    public async Task An_endless_response_is_cut_off(int status)
    {
        using var store = Open(async http =>
        {
            (http.Response.StatusCode, http.Response.Headers.ETag) = (status, $"\"{new string('0', 32)}\"");
            for (var part = new string('a', 1 << 16); !http.RequestAborted.IsCancellationRequested;)
                await http.Response.WriteAsync(part);
        });
        if (status == 200)
            Assert.Equal("aaa"u8.ToArray(), await store.GetAsync("file", 3));
        var failure = await Assert.ThrowsAsync<BackupStoreException>(() => store.ListAsync(""));
        Assert.InRange(failure.Message.Length, 1, 500);
    }

    [Fact]
    public async Task The_region_is_learned_from_a_refusal()
    {
        using var store = Open(http =>
        {
            if (http.Request.Headers.Authorization.ToString().Contains("/garage/s3/", StringComparison.Ordinal))
                return http.Response.WriteAsync("a");
            http.Response.StatusCode = 400;
            return http.Response.WriteAsync(
                "<Error><Code>AuthorizationHeaderMalformed</Code><Region>garage</Region></Error>");
        });
        Assert.Equal("a"u8.ToArray(), await store.GetAsync("file", 1));
    }

    [Fact]
    public async Task A_gateway_that_answers_with_a_page_is_asked_again()
    {
        var requests = 0;
        using var store = Open(http =>
        {
            http.Response.StatusCode = ++requests == 1 ? 502 : 200;
            return http.Response.WriteAsync(requests == 1 ? "<html><hr>Bad Gateway</html>" : "a");
        });
        Assert.Equal("a"u8.ToArray(), await store.GetAsync("file", 1));
    }

    static Task RefuseAsync(HttpContext http, int status, string code, string text = "")
    {
        http.Response.StatusCode = status;
        return http.Response.WriteAsync($"<Error><Code>{code}</Code><Message>{text}</Message></Error>");
    }

    BucketStore Open(RequestDelegate answer)
    {
        _answer = answer;
        return new(new($"{_server.Urls.Single()}/bucket", "the-key-id", "the-secret"), default) { Time = _time };
    }

    sealed class SkippingTime : TimeProvider
    {
        long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _now += dueTime.Ticks;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}

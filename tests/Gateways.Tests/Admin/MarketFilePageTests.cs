using System.Text;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways.Admin;

namespace QuilActors.Gateways.Tests.Admin;

public sealed class MarketFilePageTests
{
    const int PassedOn = StatusCodes.Status418ImATeapot;

    readonly SetTime _time = new();
    readonly RequestDelegate _serve;
    Func<Task<string?>> _read = static () => Task.FromResult<string?>("first");

    public MarketFilePageTests() => _serve = new MarketFilePage(() => _read(), _time).Before(
        static host => host == "a.example", static http =>
        {
            http.Response.StatusCode = PassedOn;
            return Task.CompletedTask;
        });

    [Fact]
    public async Task Requests_share_a_copy_until_it_is_old()
    {
        Assert.Equal((200, "first"), await RequestAsync());
        _read = static () => Task.FromResult<string?>("second");
        Assert.Equal((200, "first"), await RequestAsync());
        _time.Elapsed += MarketFilePage.Lifetime;
        Assert.Equal((200, "second"), await RequestAsync());
    }

    [Fact]
    public async Task A_slow_node_is_asked_only_once()
    {
        var (answer, asked) = (new TaskCompletionSource<string?>(), 0);
        _read = () =>
        {
            asked++;
            return answer.Task;
        };
        var first = RequestAsync();
        _time.Elapsed += MarketFilePage.Lifetime;
        var second = RequestAsync();
        answer.SetResult("late");
        Assert.Equal(((200, "late"), (200, "late"), 1), (await first, await second, asked));
    }

    [Fact]
    public async Task A_closed_market_and_a_busy_node_give_no_file()
    {
        _read = static () => Task.FromResult<string?>(null);
        Assert.Equal(404, (await RequestAsync()).Status);
        _time.Elapsed += MarketFilePage.Lifetime;
        _read = static () => throw new AskTimeoutException("busy");
        Assert.Equal(503, (await RequestAsync()).Status);
    }

    [Theory]
    [InlineData("GET", "a.example:443", "/market.json", 200)]
    [InlineData("HEAD", "a.example", "/market.json", 200)]
    [InlineData("PUT", "a.example", "/market.json", PassedOn)]
    [InlineData("GET", "shop.a.example", "/market.json", PassedOn)]
    [InlineData("GET", "a.example", "/", PassedOn)]
    public async Task All_other_requests_are_for_the_apps(string method, string host, string path, int status)
        => Assert.Equal(status, (await RequestAsync(method, host, path)).Status);

    async Task<(int Status, string Body)> RequestAsync(
        string method = "GET", string host = "a.example", string path = MarketFilePage.Path)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = method, Path = path }, Response = { Body = body } };
        http.Request.Headers.Host = host;
        await _serve(http);
        return (http.Response.StatusCode, Encoding.UTF8.GetString(body.ToArray()));
    }

    sealed class SetTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}

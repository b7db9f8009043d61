using System.IO.Pipelines;
using System.Threading.Channels;
using QuilActors.Gateways.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class GatedStreamTests
{
    readonly Channel<TaskCompletionSource> _rounds = Channel.CreateUnbounded<TaskCompletionSource>();

    [Fact]
    public async Task Bytes_and_the_end_each_wait_for_a_round_that_began_after_they_arrived()
    {
        var (app, buffer) = (new Pipe(), new byte[10]);
        await using var gated = new GatedStream(app.Reader.AsStream(), BeginRoundAsync, new(1_000));
        await app.Writer.WriteAsync(new byte[2]);
        var first = await NextRoundAsync();
        await app.Writer.WriteAsync(new byte[3]);
        var second = await NextRoundAsync();
        await app.Writer.CompleteAsync();
        foreach (var (round, count) in new[] { (first, 2), (second, 3), (await NextRoundAsync(), 0) })
        {
            var read = gated.ReadAsync(buffer).AsTask();
            Assert.False(read.IsCompleted);
            round.SetResult();
            Assert.Equal(count, await read.WaitAsync(Hang.Limit));
        }
    }

    [Fact]
    public async Task It_reads_ahead_up_to_its_own_limit_and_that_of_the_node()
    {
        const int Limit = GatedStream.ReadAheadBytes;
        var (budget, content) = (new ReadAheadBudget(Limit * 3 / 2), new byte[4 * Limit]);
        var apps = Enumerable.Range(0, 4).Select(_ => new MemoryStream(content)).ToArray();
        await using GatedStream first = Open(0), second = Open(1), third = Open(2);
        Assert.Equal([Limit, Limit / 2, 64 << 10, 0], apps.Select(app => app.Position));

        await third.ReadExactlyAsync(new byte[content.Length]).AsTask().WaitAsync(Hang.Limit);
        await first.DisposeAsync();
        await using var fourth = Open(3);
        Assert.Equal(Limit, apps[3].Position);

        GatedStream Open(int index) => new(apps[index], () => Task.CompletedTask, budget);
    }

    [Fact]
    public async Task A_shut_gate_holds_back_every_socket_except_that_of_the_health_check()
    {
        const string Response = "HTTP/1.1 200 OK|Content-Length: 5||stale";
        var round = Task.CompletedTask;
        await using var rig = new ProxyRig(isRemote: false);
        await rig.StartAsync(() => round);
        using var aws = await rig.Instance.ConnectToAwsAsync();
        await aws.SendAsync("GET / HTTP/1.1|Host: a||");
        Assert.Matches("200.*aws", await aws.ReadAsync("|0||"));

        round = Task.FromException(new IOException("fenced"));
        await aws.SendAsync("GET / HTTP/1.1|Host: a||");
        Assert.Empty(await aws.ReadToEndAsync());
        using var outbound = new HttpWire(rig.Instance.Spec.WrapOutbound(new MemoryStream([1])));
        Assert.Empty(await outbound.ReadToEndAsync());
        using var client = await rig.RequestAsync("GET /");
        await RespondAsync(Response);
        Assert.Matches("^HTTP/1.1 503", await client.ReadAsync());

        var probe = rig.Link.ProbeAsync("/up", "shop.example", default);
        Assert.Matches("^GET /up .*Host: shop.example.*Proto: https", await RespondAsync(Response));
        Assert.Null(await probe);
        probe = rig.Link.ProbeAsync("/up", null, default);
        await RespondAsync("HTTP/1.1 302 Found||");
        Assert.Equal("GET /up returned 302", await probe);

        async Task<string> RespondAsync(string response)
        {
            using var app = await rig.Instance.AcceptAsync();
            var request = await app.ReadAsync();
            await app.SendAsync(response);
            return request;
        }
    }

    [Fact]
    public async Task A_response_that_waits_at_the_gate_does_not_time_out()
    {
        await using var rig = new ProxyRig(isRemote: true);
        await rig.StartAsync(BeginRoundAsync);
        using var client = await rig.RequestAsync("POST /vacuum");
        using var app = await rig.Instance.AcceptAsync();
        await Eventually.TrueAsync(() => Task.FromResult(rig.Time.HasTimerIn(RoutedRequest.ResponseTimeout)));
        await app.SendAsync("HTTP/1.1 204 No Content||");
        var round = await NextRoundAsync();
        rig.Time.Advance(RoutedRequest.ResponseTimeout);
        round.SetResult();
        Assert.Matches("^HTTP/1.1 204", await client.ReadAsync());
    }

    Task BeginRoundAsync()
    {
        var round = new TaskCompletionSource();
        _rounds.Writer.TryWrite(round);
        return round.Task;
    }

    Task<TaskCompletionSource> NextRoundAsync() => _rounds.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);
}

using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class RequestTallyTests
{
    readonly RequestTally _tally = new(isLogged: true);

    [Theory]
    [InlineData("/", "GET /")]
    [InlineData("/orders/42/items/7?token=secret", "GET /orders/:id/items/:id")]
    [InlineData("/api/v2/0199c1de-7a2b-7c3d-8e4f-5a6b7c8d9e0f/", "GET /api/v2/:id/")]
    [InlineData("/internationalization;jsessionid=secret", "GET /internationalization")]
    [InlineData("/a b\n\"ü", "GET /a%20b%0A\"%C3%BC")]
    public void Paths_are_counted_by_their_pattern(string target, string pattern)
    {
        Add(target, 1);
        Assert.Equal(pattern, Assert.Single(_tally.Summarize(0)!.Paths).Path);
    }

    [Fact]
    public void A_line_has_no_query_and_a_client_can_neither_add_a_field_nor_make_it_long()
    {
        var request = new EndedRequest("GET", "/a status=200\e?key=secret", 503, true, new(25_000), new(0));
        var line = new RequestLine(request, TimeSpan.FromSeconds(3), "id1", "::1", "a id=b") { Error = "Unavailable" };

        Assert.Equal("[request] GET /a%20status=200%1B status=503 duration=3000.0ms wait=2.5ms client=::1 "
            + "host=a%20id=b id=id1 error=Unavailable", $"{line}");
        Assert.Equal(["method", "path", "status", "duration", "wait", "client", "host", "id", "error"],
            RequestLine.FieldsOf($"{line}").Select(field => field.Name));
        var huge = new string('x', 30_000);
        Assert.InRange($"{line with { Request = request with { Method = huge, Target = huge }, Host = huge }}".Length,
            0, 1_300);
    }

    [Fact]
    public void A_flood_is_counted_and_hides_no_slow_or_failed_request()
    {
        const int Flood = 30_000;
        Add("/export", 50_000);
        Assert.Equal(RequestTally.LinesAtOnce, LinesOf(Flood, at => Add($"/page-{at:x}z", 1)));
        Assert.Equal(LogPart.Problems, Add("/report", 1_000));
        Assert.Equal(RequestTally.ProblemsAtOnce, LinesOf(Flood, _ => Add("/broken", 1, 500)));
        Assert.Equal(RequestTally.ProblemsAtOnce - 2, LinesOf(Flood, _ => Add("/report", 1_000)));

        Assert.Equal([LogPart.Problems, LogPart.Problems, LogPart.Problems, null],
            [Add("/pay", 1, 500), Add("/broken", 1, 502), Add("/report", 30_000), Add("/pay", 1, 500)]);

        var summary = _tally.Summarize(0)!;
        Assert.Equal(((3 * Flood) + 6, Flood + 3), (summary.Requests, summary.Failed));
        Assert.Equal(["GET /export", "GET /report"], summary.Paths[..2].Select(one => one.Path));
        Assert.Equal(70_003, _tally.Totals().Unlogged);
        Assert.Contains(" 20000 more requests ", _tally.TakeNote(LogPart.Requests), StringComparison.Ordinal);
        Assert.Empty(RequestLine.FieldsOf(_tally.TakeNote(LogPart.Problems)!));
        Assert.Null(_tally.TakeNote(LogPart.Requests));
        Assert.Equal(RequestTally.LinesPerSecond, LinesOf(Flood, _ => Add("/", 1, second: 1)));
    }

    [Fact]
    public void The_slowest_request_of_a_flood_has_a_line_even_if_it_is_not_slow()
    {
        LinesOf(2 * RequestTally.LinesAtOnce, _ => Add("/", 1));
        Assert.Equal([LogPart.Requests, null], [Add("/", 300), Add("/", 300)]);
    }

    [Fact]
    public void An_ordinary_request_allocates_nothing()
    {
        Add("/orders/1?page=2", 1);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 20_000; i++)
            Add("/orders/2?page=3", 1);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
    }

    [Fact]
    public void Percentiles_of_stored_periods_add_up_to_within_a_sixteenth()
    {
        var random = new Random(1);
        var all = Enumerable.Range(0, 5_000).Select(_ => (long)Math.Pow(10, 9 * random.NextDouble())).ToList();
        var sum = RequestSummary.Sum(0, [.. all.Chunk(700).Select(Store)]);

        all.Sort();
        for (var percent = 1; percent <= 100; percent++)
        {
            var exact = all[(all.Count * percent / 100) - 1];
            Assert.InRange(sum.Percentile(percent)!.Value, exact - (exact / 16), exact + (exact / 16));
        }
        Assert.Equal(new("GET /", all.Count, 0, all.Sum(), all[^1]), Assert.Single(sum.Paths));
        Assert.Null(_tally.EndPeriod(0));

        RequestSummary Store(long[] latencies)
        {
            foreach (var latency in latencies)
                _tally.Add(new("GET", "/", 200, false, default, TimeSpan.FromMicroseconds(latency)), default);
            return LogBatch.SummaryIn(LogBatch.PayloadOf(_tally.EndPeriod(0)!))!;
        }
    }

    [Fact]
    public void Totals_outlast_the_periods_and_name_only_recent_paths_that_exist()
    {
        Add("/old", 100 * TimeSpan.MillisecondsPerDay);
        _tally.EndPeriod(0);
        Add("/last", 1);
        _tally.EndPeriod(1);
        Add("/now", 2);
        Add("/wp-admin", 2, 404);

        var totals = _tally.Totals();
        Assert.Equal(["GET /now", "GET /last"], totals.Paths.Select(one => one.Path));
        Assert.Equal((1, 2, 1), (totals.Latency.Counts[0], totals.Latency.Counts[1], totals.Latency.Counts[^1]));
    }

    [Fact]
    public void Without_the_log_only_the_times_are_kept()
    {
        var tally = new RequestTally(isLogged: false);
        Assert.Null(tally.Add(new("GET", "/private", 500, true, default, TimeSpan.FromSeconds(2)), default));
        Assert.True(tally.Summarize(0) is { Requests: 1, LatencyMax: 2_000_000, Paths: [] });
        Assert.Null(tally.TakeNote(LogPart.Problems));
    }

    static int LinesOf(int requests, Func<int, LogPart?> add)
        => Enumerable.Range(0, requests).Count(at => add(at) is not null);

    LogPart? Add(string target, long milliseconds, int status = 200, int second = 0) => _tally.Add(
        new("GET", target, status, status >= 500, default, TimeSpan.FromMilliseconds(milliseconds)),
        TimeSpan.FromSeconds(second));
}

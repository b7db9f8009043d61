using QuilActors.Actors.Logs;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Tests.Logs;

public sealed class LogStoreTests
{
    const long Hour = TimeSpan.MillisecondsPerHour;

    static readonly SeriesId Shop = new(default, 1, SeriesKind.Lines);
    static readonly AppLogQuery Query = new("shop");

    readonly MemoryJournal _journal = new();
    readonly LogStore _store;

    public LogStoreTests() => _store = new(_journal, new(AppBytesMax: 64 << 10, BytesMax: 256 << 10));

    [Fact]
    public async Task Lines_are_found_by_time_and_text_and_each_is_on_one_page()
    {
        await _store.AppendAsync(Enumerable.Range(1, 100).Chunk(3).Select(hours => BatchOf(Shop, hours)));
        await _store.OpenAsync();
        Assert.Equal([99, 100], await ReadAsync(Query with { Limit = 2 }));
        Assert.Equal([49, 50], await ReadAsync(Query with { Limit = 2, Until = 50 * Hour }));
        Assert.Equal([10, 100], await ReadAsync(Query with { Limit = 1, Grep = "LINE 10" }));
        for (var age = 10; age < 100; age++)
        {
            Assert.Equal(Enumerable.Range(100 - age, age - 9),
                await ReadAsync(Query with { Limit = 7, Since = TimeSpan.FromHours(age), Until = 90 * Hour }));
        }
    }

    [Fact]
    public async Task A_damaged_row_hides_no_other()
    {
        await _store.AppendAsync(Enumerable.Range(1, 7).Select(hour => BatchOf(Shop, hour)));
        await foreach (var row in _journal.Replay(LogStream.IdOf(0), 1, 7, 7).Where(row => row.SequenceNumber % 3 == 1))
            Array.Fill(row.Message, byte.MaxValue);
        await _store.OpenAsync();
        await _store.AppendAsync([BatchOf(Shop, 8)]);
        Assert.Equal([3, 5, 6, 8], await ReadAsync(Query with { Since = TimeSpan.FromHours(97) }));
    }

    [Theory]
    [InlineData(1, 64 << 10)]
    [InlineData(8, 256 << 10)]
    public async Task Floods_stay_within_the_limits_and_spare_the_lines_of_a_lost_server(int apps, int limit)
    {
        await _store.AppendAsync([BatchOf(Shop, 1), BatchOf(Shop, 2)]);
        var other = Shop with { Author = CallTape.HashOf(new byte[1]) };
        for (var hour = 1; hour < 500; hour++)
        {
            await _store.AppendAsync(Enumerable.Range(1, apps).Select(app => BatchOf(other with { App = app }, hour)));
            await _store.TrimAsync(now: 0);
        }
        await _store.OpenAsync();
        Assert.InRange(_store.Streams.Values.Sum(one => one.Bytes), limit * 3 / 4, limit);
        Assert.Equal([1, 2], await ReadAsync(Query));
    }

    [Fact]
    public void Floods_of_requests_displace_neither_the_output_nor_the_problems()
    {
        (SeriesKind Kind, long Bytes)[] ofApp =
            [(SeriesKind.Lines, 60), (SeriesKind.Requests, 900), (SeriesKind.Problems, 10)];
        var sizes = Enumerable.Range(1, 4)
            .SelectMany(_ => ofApp, (app, one) => (Shop with { App = app, Kind = one.Kind }, one.Bytes));

        var allotted = new LogRetention(AppBytesMax: 64, BytesMax: 256).Allot(sizes);

        Assert.Equal([(SeriesKind.Lines, 60), (SeriesKind.Requests, 18), (SeriesKind.Problems, 10)],
            allotted.Select(one => (one.Key.Kind, one.Value)).Distinct());
    }

    [Fact]
    public async Task A_year_with_a_new_app_each_day_keeps_a_week_in_a_few_streams()
    {
        for (var hour = 24; hour <= 365 * 24; hour += 6)
        {
            await _store.AppendAsync([BatchOf(Shop, hour), BatchOf(Shop with { App = 1 + (hour / 24) }, hour)]);
            await _store.TrimAsync(hour * Hour);
        }
        await _store.OpenAsync();
        Assert.Equal(358 * 24, (await ReadAsync(Query))[0]);
        Assert.InRange((await _journal.Streams("", 1_000)).Count, 9, 10);
    }

    [Fact]
    public void The_journal_encrypts_the_batches()
        => Assert.True(new RowCipher(Key: null, IsOn: true).Encrypts(LogStore.Codec.Manifest));

    [Fact]
    public void Lines_that_were_dropped_before_they_were_stored_are_counted()
    {
        var (logs, stored) = (new AppLogs(0), new List<AppLogEntry>());
        for (var i = 0; i < 1_000; i++)
            logs.Add(1, 0, new string('x', 32_000));
        while (logs.Unstored(1 << 20) is [var lines])
        {
            stored.AddRange(lines.Entries);
            logs.MarkStored(lines);
        }
        Assert.StartsWith($"{1_001 - stored.Count} entries were dropped", stored[0].Text);
    }

    [Fact]
    public void A_point_adds_up_the_servers_and_does_not_count_a_moved_app_twice()
    {
        var busy = default(AppSample).WithRequest(isError: true, TimeSpan.FromMilliseconds(30))
            .WithRequest(isError: false, duration: null).WithUsage(TimeSpan.FromSeconds(30), 100);
        var view = AppMetricsView.Of([busy, busy, busy with { Minute = 1 }], summaries: null, new(0, 720));
        Assert.Equal(new(Instant.FromUnixMilliseconds(0), 0.75, 200, 3, 1.5, 30, 30), view.Points[0]);
        Assert.Null(view.Points[1].MeanMilliseconds);
    }

    [Fact]
    public async Task A_search_for_the_newest_lines_says_where_it_gave_up()
    {
        var store = new LogStore(_journal, new(AppBytesMax: 32 << 20, BytesMax: 32 << 20));
        await store.AppendAsync(Enumerable.Range(1, 17_000).Select(hour => BatchOf(Shop, hour)));
        var query = Query with { Service = "quiet" };

        var slice = await LogSearch.ReadAsync(store.Streams[Shop], query, position: 0, 17_000 * Hour);

        var page = new AppLogMerge(query).Merge([new(default, "n1", AppLogSlice.Union([slice]))]);
        Assert.Contains("were not searched", Assert.Single(page.Lines).Text, StringComparison.Ordinal);
    }

    static LogBatch BatchOf(SeriesId series, params int[] hours) => LogBatch.Of(
        series, "n1", [.. hours.Select(hour => new AppLogEntry(hour, hour * Hour, "", 1, $"line {hour}", null))]);

    async Task<List<int>> ReadAsync(AppLogQuery query)
    {
        var found = new List<int>();
        for (AppLogSlice? page = null; page?.HasMore != false;)
        {
            page = await LogSearch.ReadAsync(_store.Streams[Shop], query, page?.Next ?? 0, 100 * Hour);
            found.AddRange(page.Entries.Select(one => (int)one.Sequence));
        }
        return found;
    }
}

using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class AppLogTests
{
    const long Now = 100_000;

    static readonly AppLogQuery Query = new("shop");
    static readonly string Large = new('x', AppLimits.LogBytesMax);

    readonly AppLogs[] _members = [new(1L << 40), new(2L << 40), new(3L << 40)];

    [Theory]
    [InlineData("DB", "[db] a")]
    [InlineData("web", "[web.12] d")]
    [InlineData("web.1", "[web.1] c")]
    public void A_service_is_selected_before_the_newest_lines_are_counted(string service, string newest)
    {
        string[] lines = ["[db] a", "[db2] b", "[web.1] c", "[web.12] d", "[web.cache] [db] e", "db"];
        var all = new AppLogSlice([.. lines.Select(text => new AppLogEntry(0, 0, "", 1, text, null))], 0, false, false);
        Assert.Equal(newest, Assert.Single(all.Select(new("shop") { Service = service, Limit = 1 }, 0).Entries).Text);
    }

    [Fact]
    public void The_newest_requests_leave_room_for_the_output_and_each_part_has_its_own_position()
    {
        var page = new AppLogMerge(Query with { Limit = 7 }).Merge(
            [LogOf(LogPart.Output, 10, 10), LogOf(LogPart.Requests, 100, 50), LogOf(LogPart.Problems, 1, 1)]);

        Assert.Equal("1 17 18 19 147 148 149", string.Join(' ', page.Lines.Select(line => line.Text)));
        var next = new AppLogMerge(Query with { Cursor = page.Cursor });
        Assert.Equal([19, 149, 1], Enum.GetValues<LogPart>().Select(part => next.PositionOf(default, part)));

        static MemberLog LogOf(LogPart part, int first, int count) => new(default, "n1", new(
            [.. Enumerable.Range(first, count).Select(at => new AppLogEntry(at, at, "", 1, $"{at}", null))],
            first + count - 1, HasMore: false, HasGap: false), part);
    }

    [Fact]
    public void A_follower_gets_each_line_once_despite_outages_and_wrong_clocks()
    {
        var (random, written, read) = (new Random(1), new List<(string, string)>(), new List<AppLogLine>());
        var page = Read(Query);
        for (var round = 0; round < 100 || page.HasMore || page.Unreachable.Count > 0; round++)
        {
            for (var left = round < 100 ? random.Next(12) : 0; left > 0; left--)
            {
                var member = random.Next(3);
                Add(member, $"{written.Count}", random.Next(1_000));
                written.Add(($"n{member}", $"{written.Count}"));
            }
            page = Read(Query with { Cursor = page.Cursor, Limit = 5 }, down: random.Next(6));
            read.AddRange(page.Lines);
        }
        Assert.Equal(written.OrderBy(line => line.Item1),
            read.OrderBy(line => line.Node).Select(line => (line.Node, line.Text)));
    }

    [Fact]
    public void A_query_selects_the_newest_lines_or_those_of_an_age_or_a_call()
    {
        for (var i = 0; i < 10; i++)
            Add(i % 3, $"{i}", Now - 1_000 * (10 - i), $"call{i}");
        Assert.Equal("7 8 9", TextOf(Query with { Limit = 3 }));
        Assert.Equal("", TextOf(Query with { Cursor = Read(Query with { Limit = 3 }).Cursor }));
        Assert.Equal("5 6", TextOf(Query with { Since = TimeSpan.FromSeconds(5), Limit = 2 }));
        Assert.Equal("4", TextOf(Query with { CallId = "call4" }));
        Assert.Equal("n1", Assert.Single(Read(Query, down: 1).Unreachable));
        Assert.Throws<Refusal>(() => Read(Query with { Cursor = "not a cursor!" }));
    }

    [Fact]
    public void A_cursor_from_before_a_restart_skips_nothing()
    {
        Add(0, "before");
        var cursor = Read(Query).Cursor;
        _members[0] = new AppLogs(5);
        Add(0, "after");
        Assert.Equal("after", TextOf(Query with { Cursor = cursor }));
    }

    [Fact]
    public void A_flood_is_bounded_and_a_follower_is_told_of_the_gap()
    {
        var cursor = Read(Query).Cursor;
        for (var i = 0; i < 400; i++)
            Add(0, Large);
        Assert.InRange(_members[0].Bytes, AppLogs.WaitingBytesMax / 2, AppLogs.WaitingBytesMax);
        Assert.Matches(@"^\d+ entries were dropped", TextOf(Query with { Cursor = cursor, Limit = 1 }));
        StoreAll();
        Assert.InRange(_members[0].Bytes, AppLogs.StoredBytesMax / 2, AppLogs.StoredBytesMax);
        Assert.StartsWith("earlier lines were dropped", TextOf(Query with { Cursor = cursor, Limit = 1 }));
    }

    [Fact]
    public void The_largest_bursts_of_three_services_are_stored_early_and_whole()
    {
        const int Burst = OutputLines.BurstBytes / OutputLines.LineCostMin;
        var calls = 0;
        _members[0].OnBacklog = () => calls++;
        for (var i = 0; i < 3 * Burst; i++)
            Add(0, $"[service.{i % 3}] {Large[..OutputLines.LineCostMin]}");
        Assert.Equal((1, true), (calls, _members[0].HasBacklog));
        Assert.Equal(3 * Burst, StoreAll().Count);
    }

    [Fact]
    public void A_flood_costs_only_its_own_service_lines_and_each_is_counted_once()
    {
        Add(0, "[noisy] first");
        var taken = Assert.Single(_members[0].Unstored(1));
        Add(0, "[db] fatal");
        for (var i = 0; i < 1_000; i++)
            Add(0, $"[noisy] {Large}");
        _members[0].MarkStored(taken);

        var stored = StoreAll();

        Assert.Equal("[db] fatal", stored[0].Text);
        Assert.StartsWith($"[noisy] {1_000 - (stored.Count - 2)} entries were dropped", stored[1].Text);
    }

    [Fact]
    public void Many_flooding_apps_are_bounded_together_and_leave_a_quiet_log_alone()
    {
        Add(0, "quiet");
        for (var i = 0; i < 4_000; i++)
            _members[0].Add(App(serial: 2 + i % 100), Now, "", Large, null);
        Assert.InRange(_members[0].Bytes, AppLogs.BytesMax / 2, AppLogs.BytesMax);
        Assert.Equal("quiet", TextOf(Query));
    }

    [Fact]
    public void A_call_ends_with_one_closing_line_and_cannot_control_the_terminal()
    {
        var failure = CallRules.Explain(new(CallOutcome.OutOfFuel, "no fuel"), AppLimits.Default, App().Manifest);
        _members[0].Add(App(), Now, "id", "a\e[2J\r\nb\n",
            new("GET /\n", failure.Outcome, failure.Detail, TimeSpan.FromMilliseconds(3), 7, 1 << 20));
        var lines = Read(Query).Lines;
        Assert.Equal([null, null, "OutOfFuel"], lines.Select(line => line.Outcome));
        Assert.Equal(@"a\u001b[2J", lines[0].Text);
        Assert.Equal(@"GET /\u000a: OutOfFuel in 3.0 ms, version 1, fuel 7, memory 1.0 MiB: "
            + "no fuel; the limit is 2000000000 units of fuel; raise limits.fuel in app.conf", lines[2].Text);
    }

    static DeployedApp App(long serial = 1)
        => new() { Serial = serial, Version = 1, Manifest = new() { Name = "shop" }, User = IAppObjects.Root };

    static AppPeerMessage Transfer(AppPeerMessage message) => AppPeerMessage.Decode(message.Encode())!;

    void Add(int member, string text, long time = Now, string call = "")
        => _members[member].Add(App(), time, call, text, null);

    List<AppLogEntry> StoreAll()
    {
        var stored = new List<AppLogEntry>();
        while (_members[0].Unstored(1 << 20) is [var lines])
        {
            stored.AddRange(lines.Entries);
            _members[0].MarkStored(lines);
        }
        return stored;
    }

    string TextOf(AppLogQuery query) => string.Join(' ', Read(query).Lines.Select(line => line.Text));

    AppLogPage Read(AppLogQuery query, int down = -1)
    {
        var merge = new AppLogMerge(query);
        return merge.Merge([.. _members.Select(Ask)]);

        MemberLog Ask(AppLogs logs, int member)
        {
            var key = CallTape.HashOf(new byte[member]);
            var request = Transfer(new() { GetLog = new(query, merge.PositionOf(key)) }).GetLog!;
            var response = Transfer(new() { Log = logs.After(1, request.Position).Select(request.Query, Now) });
            return new MemberLog(key, $"n{member}", member == down ? null : response.Log);
        }
    }
}

using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Tests.Alerts;

public sealed class AlertServiceTests
{
    static readonly AlertChannel Ops = new("ops", AlertChannel.Slack, "https://hooks.example/canary");
    static readonly NetworkEvent Failed = new(NetworkEvent.DeployFailed, "shop", "cause");

    Rows _rows = Rows.Empty;
    long _now = 1_000;

    public AlertServiceTests() => Do(AlertCalls.AddChannel(Ops));

    TableTransaction Table => new(_rows, new(default, new byte[32]), _now, count => new byte[count], RowJson.Of);

    bool IsDue => ChannelOutbox.Of(Table, Ops.Name).IsDue(Table, _now);

    [Fact]
    public void A_repeated_message_keeps_its_id_and_waits_as_long_as_the_service_asks()
    {
        Do(AlertCalls.Raise(Failed, Failed with { IsSilent = true }, Failed));
        var first = Claim();
        Do(AlertCalls.EndDelivery(Ops.Name, 3, new("429", RetryAfterMs: 700_000)));
        Do(AlertCalls.Raise(Failed));
        _now += 699_999;
        Assert.False(IsDue);
        Assert.True(new AlertRows(Table).HasOverdueMessage(_now++));
        Assert.True(IsDue);
        Assert.Equal(first.Id, Claim().Id);
        Assert.Equal([1, 3], Claim().Events.Select(one => one.Number));

        Do(AlertCalls.EndDelivery(Ops.Name, 3, null));
        Assert.NotEqual(first.Id, Claim().Id);
        Do(AlertCalls.EndDelivery(Ops.Name, 3, null));
        Assert.Equal(4, Assert.Single(Claim().Events).Number);
    }

    [Fact]
    public void A_message_is_given_up_after_a_day_and_its_channel_stays_a_warning_until_a_test_passes()
    {
        Do(AlertCalls.Raise(Failed));
        Do(AlertCalls.EndDelivery(Ops.Name, Claim().Events[0].Number, new("404")));
        _now += TimeSpan.MillisecondsPerDay;
        Assert.Empty(Claim().Events);
        Assert.False(IsDue);
        Assert.Equal(Ops.Name, Assert.Single(new AlertRows(Table).Issues(_now)).Subject);
        Do(AlertCalls.EndDelivery(Ops.Name, 0, null));
        Assert.Empty(new AlertRows(Table).Issues(_now));
    }

    [Fact]
    public void Two_reporters_open_an_incident_once_and_only_the_newest_events_are_kept()
    {
        var opened = Failed with { State = EventState.Opened, Message = "a\r\n\e[2J\u202eb" };
        Do(AlertCalls.Raise([opened, opened, .. Enumerable.Repeat(Failed, NetworkEvents.EventsMax)]));
        Assert.Equal(NetworkEvents.EventsMax + 1, NetworkEvents.Last(Table));
        Assert.Equal(2, NetworkEvents.NewestFirst(Table).Last().Number);
        Assert.Equal("a   [2J b", Assert.Single(NetworkEvents.Incidents(Table)).Message);
    }

    [Fact]
    public void A_message_about_the_majority_that_was_lost_comes_later_unless_the_others_have_reported_the_server()
    {
        var outage = new TableOutage("n1", default);
        outage.Observe([new("n2", null)], isReporter: true, lastEvent: 0, _now);
        outage.OnSent(Ops.Name, new("no route"), _now);
        Assert.Equal([false, false], outage.Events(Table).Select(one => one.IsSilent));
        Do(AlertCalls.Raise(new NetworkEvent(NetworkEvent.Server, "n1", "silent") { State = EventState.Opened }));
        Assert.Equal([true, true], outage.Events(Table).Select(one => one.IsSilent));
    }

    [Fact]
    public void A_heartbeat_may_fail_for_ten_minutes()
    {
        _now += TimeSpan.MillisecondsPerDay;
        Do(AlertCalls.EndDelivery(Ops.Name, 0, new("503")));
        Assert.Empty(new AlertRows(Table).Issues(_now + 599_999));
        Assert.Single(new AlertRows(Table).Issues(_now + 600_000));
    }

    [Fact]
    public void A_restore_has_the_channels_but_does_not_take_over_the_DNS_records()
    {
        Do(AlertCalls.Raise(Failed));
        Do(AlertCalls.EnableDns(new(DnsHook.Program, ["example.org"], 30, ""), []));
        Assert.Equal(AlertChannel.Prefix + Ops.Name, Assert.Single(PortableRows.Of(_rows)).Key);
    }

    [Theory]
    [InlineData("slack", "file:///canary", null)]
    [InlineData("slack", "https://hooks.example/canary", "a@example.org")]
    [InlineData("ntfy", "https://canary.example", null)]
    [InlineData("smtp", "smtp://canary.example", null)]
    [InlineData("smtp", "smtp://canary.example", "a@example.org\r\nBcc: b")]
    [InlineData("pager", "https://canary.example", null)]
    public void A_malformed_channel_is_refused_without_its_URL(string kind, string url, string? mailbox)
    {
        var channel = new AlertChannel("new", kind, url) { From = mailbox, To = mailbox is null ? [] : [mailbox] };
        Assert.DoesNotContain("canary", Assert.Throws<Refusal>(() => Do(AlertCalls.AddChannel(channel))).Message);
    }

    [Fact]
    public void Dashboard_links_are_bounded_open_once_and_expire()
    {
        Do(AdminTokenCalls.Create("owner", "token", AdminToken.All, AdminTokenService.SecondsMax, "root"));
        for (var link = 0; link <= DashboardLinks.WaitingMax; link++, _now++)
            Do(AdminTokenCalls.AddLink($"{link}", "token"));
        Assert.Equal((false, true, false), (Opens("0"), Opens("1"), Opens("1")));
        _now += TimeSpan.MillisecondsPerDay;
        Assert.False(Opens("2"));

        bool Opens(string link) => AdminTokenCalls.Read(Do(AdminTokenCalls.UseLink(link))).Tokens.Count == 1;
    }

    AlertMessage Claim() => AlertCalls.Read<AlertMessage>(Do(AlertCalls.Claim(Ops.Name)));

    Answer Do(Call call)
    {
        var tx = Table;
        var answer = ServiceDispatcher.Respond(tx, call);
        _rows = tx.Rows;
        return answer;
    }
}

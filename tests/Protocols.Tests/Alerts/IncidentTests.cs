using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Tests.Alerts;

public sealed class IncidentTests
{
    static readonly HealthIssue Quorum = Warning(HealthModel.Quorum), Disk = Warning(HealthModel.Disk);
    static readonly SurveyedServer Silent = new("n2", null);

    readonly IncidentTracker _tracker = new();
    readonly List<NetworkEvent> _open = [];
    TimeSpan _now;

    [Fact]
    public void A_loss_with_its_effects_and_its_recovery_is_one_incident()
    {
        var survivor = Up("n1", Quorum, Warning(HealthModel.Finality));
        Assert.Equal("", Run(60, survivor, Silent));
        Assert.Equal("Opened server/n2", Run(600, survivor, Silent));
        Assert.Equal("", Run(600, survivor, Up("n2", new HealthIssue(HealthModel.Chain, true, "behind", "wait"))));
        Assert.Equal("", Run(120, survivor, Up("n2")));
        Assert.Equal("Resolved server/n2", Run(600, Up("n1"), Up("n2")));
    }

    [Fact]
    public void Issues_are_told_apart_by_check_and_subject_and_not_by_text()
    {
        var (backup, app) = (Warning(HealthModel.Backup), Warning(HealthModel.Apps) with { Subject = "shop" });
        Assert.Equal("Opened disk/n1, Opened backup/, Opened apps/shop, Opened disk/n2",
            Run(65, Up("n1", Disk, backup, app), Up("n2", Disk, backup, app)));
        Assert.Equal("", Run(600, Up("n1", Disk with { Message = "worse" }, backup), Up("n2", Disk, app)));
    }

    [Fact]
    public void The_incidents_of_a_silent_server_stay_open_until_it_is_removed()
    {
        Run(65, Up("n2", Disk));
        Assert.Equal("Opened server/n2", Run(600, Silent));
        Assert.Equal("Resolved disk/n2, Resolved server/n2", Run(125, Up("n1")));
    }

    [Fact]
    public void One_survey_shows_what_is_pending_and_what_recovers()
    {
        Assert.Equal("server/n2", IncidentTracker.Foresee([Up("n1", Quorum), Silent], []).Pending.Single().Key);
        Run(65, Silent);

        var lasting = IncidentTracker.Foresee([Silent], [.. _open]);
        Assert.Empty(lasting.Pending.Concat(lasting.Recovering));
        Assert.Equal(_open, IncidentTracker.Foresee([Up("n2")], [.. _open]).Recovering);
    }

    [Fact]
    public void A_crash_loop_adds_up() => Assert.Equal(
        ["", "", "Opened server/n2"], [Run(50, Silent), Run(10, Up("n2")), Run(50, Silent)]);

    [Fact]
    public void A_fault_ends_no_other_incident_and_does_not_hide_a_later_death()
    {
        var port = Warning(HealthModel.Ports) with { IsFault = true, Subject = "shop" };
        Assert.Equal("Opened ports/shop", Run(65, Up("n2", port)));
        Assert.Equal("Opened server/n2", Run(600, Up("n2", port, Quorum with { IsFault = true })));
        Assert.Equal("Opened silence/n2", Run(65, Silent));
        Assert.Equal("Resolved server/n2, Resolved silence/n2", Run(125, Up("n2", port)));
    }

    [Fact]
    public void If_no_server_is_ready_those_that_answer_stay_in_DNS()
    {
        var (tracker, known) = (new ServingTracker(), ServingTracker.AtOnce([Up("n1"), Up("n2")], []));
        for (var i = 0; i < 3; i++)
            known = tracker.Observe([Up("n1", Quorum with { IsFault = true }), Silent], known);
        Assert.Equal([true, false], known.Select(one => one.IsServing));
    }

    [Fact]
    public void A_drained_server_gets_half_an_hour()
    {
        Assert.Equal("", Run(1_800, Up("n1", Quorum), Silent with { IsDrained = true }));
        Assert.Equal("Opened server/n2", Run(5, Up("n1", Quorum), Silent with { IsDrained = true }));
    }

    [Fact]
    public void A_server_leaves_DNS_after_three_bad_answers_and_enters_after_two_good_ones()
    {
        var (tracker, known) = (new ServingTracker(), ServingTracker.AtOnce([Up("n2")], []));
        var serving = "--+---+-++d+".Select(answer => (known = tracker.Observe(
            [answer == '-' ? Silent : Up("n2") with { IsDrained = answer == 'd' }], known))[0].IsServing ? '1' : '0');
        Assert.Equal("111110000101", string.Concat(serving));
    }

    [Fact]
    public void A_former_address_is_removed_twice_and_the_last_one_never()
    {
        DnsServer first = new("n1", ["192.0.2.1"], true), second = new("n2", ["192.0.2.2"], true);
        var plan = new DnsPlan(new(DnsHook.Program, ["example.org"], 30, ""), 1, [first, second], []).With([first]);
        Assert.Equal(["192.0.2.2"], plan.After(new("refused"), 1).After(null, 2).ToUpdate()!.Remove);
        Assert.Empty(plan.After(null, 1).After(null, 2).ToUpdate()!.Remove);
        Assert.Null(plan.With([first with { IsServing = false }]).ToUpdate());

        DnsServer[] mixed = [first with { IsServing = false }, second with { Addresses = ["2001:db8::2"] }];
        Assert.Equal(["192.0.2.2"], plan.With(mixed).ToUpdate()!.Remove);
        Assert.False(plan.After(new("refused"), 1).With(mixed).Retry!.Waits(1));
        Assert.True(plan.After(new("429", RetryAfterMs: 9), 1).With(mixed).Retry!.Waits(9));

        var drained = plan.With([first, second with { IsServing = false }]).After(null, 1_000);
        Assert.Equal((true, false), (drained.MayLeadTo("n2", 30_999), drained.MayLeadTo("n2", 31_000)));
    }

    [Fact]
    public void An_IPv6_address_that_the_domain_has_is_managed_and_returns_after_an_outage()
    {
        var up = Up("n2") with { Health = Up("n2").Health! with { IPv6Candidates = ["2001:db8::1", "2001:db8::2"] } };
        DnsRecord[] records = [new("example.org", "2001:db8::2"), new("example.org", "2001:db8::9")];
        var rows = new AlertRows(new(Rows.Empty, new(default, new byte[32]), null, size => new byte[size], RowJson.Of));

        var claimed = ServingTracker.AtOnce([up], [], rows.Claimable(records));
        var returned = ServingTracker.AtOnce([up], ServingTracker.AtOnce([Silent], claimed));

        var plan = new DnsPlan(new(DnsHook.Program, ["example.org"], 30, ""), 1, returned, []);
        Assert.Equal(["192.0.2.1", "2001:db8::2"], plan.ToUpdate()!.Add);
        Assert.Equal([new("example.org", "2001:db8::9")], DnsView.Of(plan, records).Unmanaged!);
    }

    static HealthIssue Warning(string check) => new(check, false, "cause", "remedy");

    static SurveyedServer Up(string name, params HealthIssue[] issues)
        => new(name, new(issues, ["192.0.2.1"], HasProgram: false, HasTable: true, HasChannels: true));

    string Run(int seconds, params SurveyedServer[] servers)
    {
        var events = new List<NetworkEvent>();
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += TimeSpan.FromSeconds(5))
        {
            foreach (var one in _tracker.Observe(servers, [.. _open], _now))
            {
                events.Add(one);
                if (_open.RemoveAll(open => open.Key == one.Key) == 0)
                    _open.Add(one);
            }
        }
        return string.Join(", ", events.Select(one => $"{one.State} {one.Key}"));
    }
}

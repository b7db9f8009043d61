using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hosts;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Tests.Services.Apps;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Hosts.PoolWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

public sealed class HostFailoverTests
{
    readonly PoolWorld _world = new();
    readonly Bytes32[] _hosts;
    readonly Bytes32 _first, _standby;
    readonly Writer _writer;

    public HostFailoverTests()
    {
        _hosts = _world.Join(3);
        _world.Join(1, "other");
        _world.Apply(Deploy(Volume with { Workers = new Dictionary<string, string> { ["mail"] = "send" } }));
        _world.Skip(20);
        (_first, _standby, _writer) = (_world.Home(), _world.Plan().Standby!.Member, _world.Open());
        Assert.True(_world.TryWrite(_writer));
    }

    Bytes32 Third => _hosts.Except([_first, _standby]).Single();

    [Fact]
    public void After_ten_seconds_of_silence_the_standby_takes_over_and_the_old_primary_is_fenced()
    {
        _world.Down.Add(_first);
        _world.Skip(9);
        Assert.Equal(_first, _world.Home());
        Assert.Empty(_world.Issues());

        _world.Skip(1);
        _world.Settle();

        Assert.Equal([_standby], _world.Plan().Members());
        Assert.Equal((2, Third), (_world.Plan().Instances.Count, _world.Plan().Standby!.Member));
        Assert.False(AppLeases.IsHeld(_world.Table, _writer.Lease.Serial, _writer.Lease.Token));
        Assert.Equal((1, true), (_world.Written(), _world.TryWrite(_world.Open())));
        Assert.Equal(HostRows.Find(_world.Table, _first)!.Name, Assert.Single(_world.Issues()).Subject);
        Assert.Single(NetworkEvents.After(_world.Table, 0), one => one.Kind == NetworkEvent.AppFailover);
    }

    [Fact]
    public void A_new_leader_waits_thirty_seconds()
    {
        _world.Down.Add(_first);
        _world.ElectLeader();
        _world.Skip(29);
        Assert.Equal(_first, _world.Home());

        _world.Skip(1);

        Assert.Equal(_standby, _world.Home());
    }

    [Fact]
    public void A_leader_that_was_frozen_listens_before_it_decides()
    {
        _world.Freeze(60);
        _world.Tick();

        Assert.Empty(_world.Issues());
        Assert.True(_world.TryWrite(_writer));
    }

    [Fact]
    public void Nothing_moves_without_a_majority_or_soon_after_it_returns()
    {
        _world.Down.UnionWith([_first, .. ProcessWorld.Members[1..]]);
        _world.Skip(120);
        _world.Down.ExceptWith(ProcessWorld.Members);
        _world.Skip(29);
        Assert.Equal(_first, _world.Home());

        _world.Skip(1);

        Assert.Equal(_standby, _world.Home());
    }

    [Fact]
    public void An_app_that_no_host_can_take_stays_and_goes_on_when_its_host_returns()
    {
        var instances = _world.Plan().Instances;
        _world.Down.UnionWith(_hosts);
        _world.Skip(300);
        Assert.Equal(instances.Select(one => one with { IsStranded = true }), _world.Plan().Instances);
        Assert.Empty(_world.Plan().Serving());
        Assert.Contains("its host is lost", ProcessRules.Outage(_world.App()));
        Assert.Contains(_world.Issues(), one => one.Message == "no host of the pool web can take shop");

        // The others are back a little earlier.
        _world.Down.IntersectWith([_first]);
        _world.Skip(12);
        _world.Down.Clear();
        _world.Skip(1);

        Assert.Equal(instances, _world.Plan().Instances);
        Assert.True(_world.TryWrite(_writer));
    }

    [Fact]
    public void A_stranded_app_moves_to_a_host_that_joins()
    {
        _world.Down.UnionWith(_hosts);
        _world.Skip(60);
        var joined = _world.Join(1);
        _world.Skip(30);

        Assert.Equal(joined, _world.Plan().Members());
        Assert.False(_world.TryWrite(_writer));
    }

    [Fact]
    public void A_lost_standby_keeps_its_role_for_two_minutes()
    {
        _world.Down.Add(_standby);
        _world.Skip(100);
        Assert.Equal((_standby, false), (_world.Plan().Standby!.Member, _world.Plan().Standby!.IsReady));

        _world.Skip(60);

        Assert.Equal((_first, Third), (_world.Home(), _world.Plan().Standby!.Member));
    }

    [Fact]
    public void A_removed_host_loses_its_token_at_once_and_its_apps_never_leave_the_pool()
    {
        _world.Ask(PoolCalls.Remove(_standby)).Open();
        _world.Tick();
        Assert.Equal(Third, _world.Plan().Standby!.Member);

        _world.Ask(PoolCalls.Remove(Third)).Open();
        _world.Ask(PoolCalls.Remove(_first)).Open();
        Assert.False(AppLeases.IsHeld(_world.Table, _writer.Lease.Serial, _writer.Lease.Token));
        _world.Skip(300);

        Assert.Empty(HostRoles.MachinesOf(_world.Plan()).Except([_first]));
        Assert.Empty(_world.Plan().Members());
        Assert.Equal("the pool web has no host for shop", Assert.Single(_world.Issues()).Message);
        Assert.Contains("quil host invite --pool web", _world.Ask(Deploy(Volume, pool: null)).Message);
    }

    [Fact]
    public void After_a_restore_hosts_must_join_again()
    {
        var hash = new string('a', 64);
        _world.Ask(PoolCalls.Invite(new(hash, Web, Count: 1, Seconds: 600, "ada"))).Open();

        _world.Restore();
        Assert.True(AppRows.Require(_world.Table, "shop") is { IsDisabled: true, IsRestored: true });
        _world.Ask(AppCalls.SetDisabled("shop", false)).Open();
        Assert.Null(AppRows.Require(_world.Table, "shop").IsRestored);
        _world.Skip(1);

        Assert.Empty(HostRows.All(_world.Table));
        Assert.Empty(_world.Plan().Members());
        Assert.True(_world.Ask(PoolCalls.Claim(new(hash, _first))).IsRefusal);
        Assert.False(_world.TryWrite(_writer));
        var joined = Assert.Single(_world.Join(1));
        _world.Skip(5);
        Assert.Equal(("h5", joined), (HostRows.Find(_world.Table, joined)!.Name, _world.Home()));
    }

    [Fact]
    public void A_host_that_hands_over_gets_no_other_app_meanwhile()
    {
        _world.Apply(Deploy(Stateless with { Instances = 3 }, app: "blog"), "blog");
        _world.Apply(ProcessCalls.Scale("blog", new Dictionary<string, int> { ["web"] = 0 }), "blog");

        _world.Report(_world.Plan().Primary()!, HandoverRules.Declined);
        _world.Settle();

        Assert.Equal(_standby, _world.Home());
        foreach (var app in (string[])["a", "b", "c", "d"])
        {
            _world.Apply(Deploy(Volume, app: app), app);
            Assert.DoesNotContain(_first, HostRoles.MachinesOf(_world.Plan(app)));
        }
        Assert.DoesNotContain(NetworkEvents.After(_world.Table, 0), one => one.Kind == NetworkEvent.AppFailover);
    }

    [Fact]
    public void The_loss_of_the_host_that_runs_a_release_command_fails_the_deploy()
    {
        var update = AppCalls.ReadUpdate(_world.Ask(Deploy(Stateless with { Release = "migrate" }, app: "blog")));
        _world.Step(_world.Plan("blog").FirstCandidate()!, "blog");
        _world.Down.Add(_world.Plan("blog").FirstCandidate()!.Member!.Value);

        _world.Skip(10);

        var outcome = ProcessRows.Outcome(_world.Table, update.App.Serial, update.Rollout!.Value)!;
        Assert.Equal(ProcessRollouts.ReleaseLost, outcome.Error);
    }

    [Fact]
    public void A_drain_needs_no_majority_of_hosts_and_stays_in_the_pool()
    {
        foreach (var host in (Bytes32[])[Third, _first])
            _world.Ask(DrainCalls.Begin(new(host, [], []))).Open();
        _world.Settle();
        Assert.Equal([_standby], _world.Plan().Members());

        var last = ProcessCalls.Read<DrainState>(_world.Ask(DrainCalls.Begin(new(_standby, [], []))));

        Assert.Equal(DrainStep.Blocked, Assert.Single(last.Moves).Step);
        Assert.Equal(_standby, _world.Home());
    }

    [Fact]
    public void A_drained_host_stops_being_a_standby_and_gets_its_share_when_it_is_resumed()
    {
        _world.Ask(DrainCalls.Begin(new(_standby, [], []))).Open();
        _world.Tick();
        Assert.Equal(Third, _world.Plan().Standby!.Member);
        string[] apps = ["a", "b", "c", "d", "e"];
        Array.ForEach(apps, app => _world.Apply(Deploy(Stateless, app: app), app));

        _world.Ask(DrainCalls.Resume(_standby)).Open();
        for (var request = new DrainRequest(_standby, [], []);
            ProcessCalls.Read<DrainState>(_world.Ask(DrainCalls.Rebalance(request))).Moves is [var move];
            request = request with { Earlier = [move], Tried = [.. request.Tried ?? [], move.App] })
            _world.Settle(move.App);

        Assert.All(_hosts, host => Assert.Equal(2, MemberLeases.CountApps(_world.Table, host)));
    }

    [Fact]
    public void The_health_names_an_app_that_only_one_host_can_run()
    {
        var unable = new HostSupport(8, new(null, "linux-x64", []), new(HasVolumes: false, HasServices: false));
        _world.Ask(Third, HostSupport.Report(unable)).Open();
        Assert.Empty(_world.Issues());

        _world.Ask(_standby, HostSupport.Report(unable)).Open();

        var issue = Assert.Single(_world.Issues());
        Assert.Equal((HealthModel.Failover, false), (issue.Check, issue.IsFault));
        Assert.Contains("cannot run shop: it cannot mount volumes", issue.Fix);
    }

    [Fact]
    public void A_level_waits_for_the_hosts_that_cannot_run_it()
    {
        foreach (var (host, level) in _hosts.Zip([9, 8, 9]))
            _world.Ask(host, HostSupport.Report(new(level, new(null, "linux-x64", []), new(true, true)))).Open();
        var listed = PoolCalls.Read(_world.Ask(PoolCalls.ListLevels())).Hosts;

        Assert.EndsWith("--without h2,h4", HostLevels.Refusal(listed, 9, ["n1"])!.Remedy);
        Assert.Null(HostLevels.Refusal(listed, 9, ["H2", "h4"]));
    }
}

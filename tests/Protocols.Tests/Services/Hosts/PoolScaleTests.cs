using System.Diagnostics;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;
using static QuilActors.Protocols.Tests.Services.Hosts.PoolWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

public sealed class PoolScaleTests(ITestOutputHelper output)
{
    readonly PoolWorld _world = new();

    /// <summary>The fast tier has a fifth of the hosts and apps, and the same bounds for one loss.</summary>
    [Fact]
    public void A_full_pool_is_idle_without_commits_and_a_loss_costs_only_the_work_for_that_hosts_apps()
    {
        var hosts = _world.Join(Tier.Count(fast: 40, all: HostRows.HostsMax, soak: HostRows.HostsMax));
        var apps = Enumerable.Range(0, 5 * hosts.Length).Select(number => $"app{number}").ToList();
        apps.ForEach(app => _world.Apply(Deploy(Volume, app: app), app));
        var writers = apps.ConvertAll(_world.Open);
        Assert.All(writers, writer => Assert.True(_world.TryWrite(writer)));
        _world.Skip(40);

        Assert.Equal((0, 0), Measure("an idle minute", 60));

        var affected = HostRoles.AppsOf(_world.Table, hosts[0]).Count;
        _world.Down.Add(hosts[0]);
        _world.Skip(9);
        var (commits, plans) = Measure($"the loss of a host with a role in {affected} apps", 1);
        Assert.InRange(affected, 8, 12);
        Assert.InRange(commits, affected, affected + 1);
        Assert.InRange(plans, affected, 3 * affected);
        var successors = writers.FindAll(one => one.Machine == hosts[0]).Select(one => _world.Home(one.Lease.App));
        Assert.Equal(5, successors.Distinct().Count());

        _world.Down.UnionWith(hosts.Take(hosts.Length / 4));
        _world.Skip(9);
        Measure($"the loss of {_world.Down.Count - 1} more", 1);
        foreach (var (app, writer) in apps.Zip(writers))
        {
            _world.Settle(app);
            Assert.DoesNotContain(_world.Home(app), _world.Down);
            Assert.Equal(1, _world.Written(app));
            Assert.Equal(!_world.Down.Contains(writer.Machine), _world.TryWrite(writer));
        }
        _world.Skip(180);
        Assert.All(apps, app => Assert.DoesNotContain(_world.Plan(app).Standby!.Member, _world.Down));
        Assert.Equal((0, 0), Measure("an idle minute afterwards", 60));
    }

    [Fact]
    public void Hosts_run_at_most_a_thousand_instances()
    {
        _world.Join(1);
        for (var number = 0; number < 20; number++)
            _world.Ask(Deploy(Stateless with { Instances = 50 }, app: $"app{number}")).Open();
        _world.Apply(Deploy(Stateless, pool: null));
        _world.Settle("app0");

        Assert.All([Deploy(Stateless, app: "blog"), ProcessCalls.Move(Shop, Web), Scale(51)],
            call => Assert.Equal(Refusal.OverLimit, _world.Ask(call).Code));
        _world.Apply(ProcessCalls.Restart("app0"), "app0");
        _world.Ask(Scale(49)).Open();
        _world.Apply(ProcessCalls.Move(Shop, Web));
        _world.Ask(AppCalls.Remove("app1", withData: true)).Open();
        Assert.Equal(950, HostedApps.CountInstances(_world.Table));

        static Call Scale(int count) => ProcessCalls.Scale("app0", new Dictionary<string, int> { ["web"] = count });
    }

    [Fact]
    public void Heartbeats_reach_no_log_and_each_leader_detects_a_loss()
    {
        var (table, hash) = (new TableWorld(3), new string('a', 64));
        var (key, member) = (new Bytes32([1, .. new byte[31]]), table.Nodes[0]);
        member.Ask(PoolCalls.Invite(new(hash, Web, Count: 1, Seconds: 600, "ada"))).Open();
        member.Ask(PoolCalls.Claim(new(hash, key))).Open();
        Beat(1);
        var position = table.Leader.Log.Position;
        Beat(30);
        Assert.Equal(position, table.Leader.Log.Position);
        Assert.Equal((false, true), (IsLostAfter(7), IsLostAfter(3)));

        Beat(1);
        member = table.Nodes.First(node => node != table.Leader);
        table.Leader.Crash();
        Assert.Equal((false, true), (IsLostAfter(28), IsLostAfter(10)));

        void Beat(int times)
        {
            for (var time = 0; time < times; time++)
            {
                member.Ask(PoolCalls.Heard([key])).Open();
                table.Run(2);
            }
        }

        bool IsLostAfter(int seconds)
        {
            table.Run(seconds);
            return Assert.Single(PoolCalls.Read(member.Ask(PoolCalls.List())).Hosts).IsLost;
        }
    }

    (int Commits, int Plans) Measure(string what, int seconds)
    {
        var (commits, plans, began) = (_world.Commits, _world.PlansRead, Stopwatch.GetTimestamp());
        _world.Skip(seconds);
        (commits, plans) = (_world.Commits - commits, _world.PlansRead - plans);
        output.WriteLine($"{what}: {commits} commits, {plans} plans read, "
            + $"{Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        return (commits, plans);
    }
}

using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Tests.Shared;
using static QuilActors.Protocols.Tests.Services.Hosts.PoolWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>Random commands, faults of hosts and steps of instances, in any order.</summary>
public sealed class PoolPropertyTests
{
    static readonly string[] Apps = ["a", "b", "c"], Pools = [Web, "other", PoolNames.Members];
    static readonly Dictionary<string, string> Workers = new() { ["mail"] = "send" };
    static readonly AppProcess[] Kinds =
        [Stateless with { Instances = 2, Workers = Workers }, Volume with { Workers = Workers, Release = "migrate" }];

    readonly PoolWorld _world = new();

    /// <summary>The pool that an administrator has last chosen for each app.</summary>
    readonly Dictionary<string, string?> _chosen = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 3, all: 20, soak: 500))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Apps_stay_in_their_pools_and_all_run_once_the_faults_end(int seed)
    {
        var random = new Random(seed);
        Array.ForEach(Pools[..2], pool => _world.Join(3, pool));
        Array.ForEach(Apps, app => _world.Apply(Deploy(Pick(random, Kinds), _chosen[app] = Web, app), app));
        for (var step = 0; step < 400; step++)
        {
            var before = Array.ConvertAll(Apps, app => _world.App(app).Pool);
            Act(random, Pick(random, Apps));
            foreach (var (app, pool) in Apps.Zip(before))
                Check(app, pool);
        }

        _world.Down.Clear();
        foreach (var host in HostRows.All(_world.Table))
            _world.Ask(DrainCalls.Resume(host.Key)).Open();
        for (var round = 0; round < 8; round++)
        {
            _world.Skip(30);
            Array.ForEach(Apps, _world.Settle);
        }

        Assert.Empty(_world.Issues());
        Assert.All(Apps.SelectMany(app => _world.Plan(app).Instances),
            one => Assert.Equal((InstanceState.Ready, false), (one.State, one.IsStranded)));
        Array.ForEach(Apps, app => _world.Ask(AppCalls.Remove(app, withData: true)).Open());
        Assert.Empty(((string[])["app-standby/", "app-pooled/", "app-placement/", "host/app/"])
            .SelectMany(prefix => _world.Rows.Under(prefix)));
    }

    static T Pick<T>(Random random, IReadOnlyList<T> all) => all[random.Next(all.Count)];

    void Act(Random random, string app)
    {
        var host = Pick(random, HostRows.All(_world.Table).ToList());
        var instance = _world.Plan(app).Instances.FindAll(one => one.Member is { } key && !_world.Down.Contains(key))
            is [_, ..] up ? Pick(random, up) : null;
        switch (random.Next(24))
        {
            case 0 or 1:
                var pool = Pick(random, Pools);
                if (!_world.Ask(random.Next(2) == 0 ? ProcessCalls.Move(app, pool)
                    : Deploy(Pick(random, Kinds), pool, app)).IsRefusal)
                    _chosen[app] = PoolNames.Parse(pool);
                break;
            case 2:
                _world.Ask(Pick<Call>(random, [ProcessCalls.Restart(app), ProcessCalls.Cancel(app),
                    ProcessCalls.AddOneOff(app, isExclusive: random.Next(2) == 0)]));
                break;
            case 3 or 4 or 5:
                _world.Down.SymmetricExceptWith([host.Key]);
                break;
            case 6:
                _world.Ask(random.Next(2) == 0 ? DrainCalls.Begin(new(host.Key, [], [])) : DrainCalls.Resume(host.Key));
                break;
            case 7:
                _world.Ask(PoolCalls.Remove(host.Key)).Open();
                _world.Tick();
                _world.Join(1, host.Pool);
                break;
            case 8:
                _world.ElectLeader();
                break;
            case 9 when instance is not null:
                _world.Report(instance, HandoverRules.Declined, app);
                break;
            case 10 or 11 or 12 or 13:
                _world.Skip(random.Next(1, 15));
                break;
            case 14 or 15:
                _world.Settle(app);
                break;
            case var _ when instance is not null:
                _world.Step(instance, app);
                break;
        }
    }

    void Check(string app, string? before)
    {
        var (tx, plan, pool) = (_world.Table, _world.Plan(app), _world.App(app).Pool);
        Assert.Contains(pool, (string?[])[before, _chosen[app]]);
        Assert.Equal(pool, plan.Live!.Pool);
        Assert.InRange(plan.Instances.Count(one => one.OwnsLog && one.Goal != InstanceGoal.Prepare), 0, 1);
        foreach (var instance in plan.Instances.Where(one => one.Member is not null))
        {
            var host = HostRows.Find(tx, instance.Member!.Value);
            Assert.Equal(instance.Generation.Pool, host?.Pool);
            Assert.True(host is null || instance.IsStranded || HostPresence.IsPresent(tx, host));
        }
        if (plan.Standby is { } standby)
            Assert.Equal(pool, HostRows.Find(tx, standby.Member)?.Pool);
    }
}

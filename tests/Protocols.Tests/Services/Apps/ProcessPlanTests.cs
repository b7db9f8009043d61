using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ProcessPlanTests
{
    readonly ProcessWorld _world = new();

    ProcessPlan Plan => _world.Plan;

    int[] Spread => [.. Plan.Routable().CountBy(one => one.Member!.Value).Select(one => one.Value).Order()];

    [Fact]
    public void Instances_are_spread_evenly_also_after_an_outage()
    {
        _world.Apply(Deploy(Web with { Instances = 3 }));
        _world.Down.Add(Members[0]);
        _world.Skip(10);
        _world.Apply(ProcessCalls.Restart(Name));
        Assert.Equal([1, 1], Spread);

        _world.Down.Clear();
        _world.Skip(5);
        Assert.Equal([1, 1, 1], Spread);
        _world.Apply(Scale(5));
        Assert.Equal([1, 2, 2], Spread);
    }

    [Theory]
    [InlineData(false, false, 3)]
    [InlineData(true, false, 0)]
    [InlineData(true, true, 3)]
    public void A_new_primary_runs_on_a_leader_that_is_idle_or_far_from_others(bool isBusy, bool isFar, int onLeader)
        => Assert.Equal(onLeader, Members.Count(leader =>
        {
            var world = new ProcessWorld { Leader = leader, AreFarApart = isFar };
            if (isBusy)
                world.Ask(AppCalls.Deploy(new() { Name = "other", Process = Web with { HasDatabase = true } })).Open();
            world.Apply(Deploy(Web with { HasDatabase = true }));
            return world.Plan.Primary()!.Member == leader;
        }));

    [Fact]
    public void A_scale_lasts_until_the_setting_changes()
    {
        _world.Apply(Deploy(Web));
        _world.Apply(Scale(3));
        _world.Apply(Deploy(Web));
        Assert.Equal(3, Plan.Instances.Count);
        _world.Apply(Deploy(Web with { Instances = 2 }));
        Assert.Equal(2, Plan.Instances.Count);

        _world.Apply(Deploy(Web with { HasDatabase = true }));
        Assert.All([Scale(2), Scale(-1), Scale(1, "clock")],
            one => Assert.Equal(Refusal.Invalid, _world.Ask(one).Code));
    }

    [Fact]
    public void A_primary_is_fenced_after_ten_silent_seconds_whatever_the_clock_does()
    {
        _world.Apply(Deploy(Web with { HasDatabase = true }));
        var primary = Plan.Primary()!;
        var (earlier, token) = (_world.Launch(primary), _world.Launch(primary));
        _world.Down.Add(primary.Member!.Value);
        _world.Now += 86_400_000;
        _world.Skip(9);
        Assert.Equal((false, true), (_world.IsValid(earlier), _world.IsValid(token)));

        _world.Skip(1);
        Assert.False(_world.IsValid(token));
        Assert.Throws<Refusal>(() => _world.Launch(primary));
        Assert.True(_world.Launch(Plan.Primary()!) > token);
        Assert.Empty(_world.Ask(Call.Of("lease", "List", [])).Open()["Leases"]!.AsArray());
    }

    [Fact]
    public void A_member_with_a_full_disk_keeps_the_app_if_no_other_takes_it()
    {
        _world.Apply(Deploy(Web with { HasDatabase = true }));
        var asked = new List<AppInstance> { Plan.Primary()! };
        foreach (var isLastResort in (bool[])[true, false, false])
        {
            _world.Report(asked[^1], new(InstanceState.Declined) { Error = "full", IsLastResort = isLastResort });
            asked.Add(Plan.Primary()!);
        }

        Assert.Equal((3, asked[0].Member), (asked.DistinctBy(one => one.Member).Count(), asked[^1].Member));
    }

    [Fact]
    public void A_rollout_that_makes_no_progress_ends()
    {
        var rollout = AppCalls.ReadUpdate(_world.Ask(Deploy(Web))).Rollout!.Value;
        _world.Now += (long)ProcessRules.RolloutMax.TotalMilliseconds;
        _world.Skip(1);

        Assert.Matches("^TimedOut.*Preparing",
            ProcessCalls.ReadProgress(_world.Ask(ProcessCalls.GetRollout(Name, rollout))).Error);
    }

    [Fact]
    public void An_app_sleeps_when_all_instances_are_idle_and_then_writes_nothing()
    {
        _world.Apply(Deploy(Web with { Instances = 2 }));
        foreach (var instance in Plan.Instances)
        {
            Assert.False(Plan.IsAsleep);
            _world.Report(instance, instance.Status with { IsIdle = true });
        }
        _world.Settle();
        _world.Skip(10);
        var rows = _world.Rows;
        _world.Skip(60);

        Assert.Same(rows, _world.Rows);
    }

    [Theory]
    [InlineData(null, 5)]
    [InlineData(1L, 7)]
    [InlineData(3L << 30, 3)]
    public void Earlier_images_are_kept_up_to_a_size_and_the_last_one_always(long? limit, int oldest)
    {
        for (var number = 1; number <= 8; number++, _world.Now += 3_600_000)
        {
            var process = Web with { Archives = [new("base", "0", 900 << 20), new("app", $"{number}", 600 << 20)] };
            var limits = AppLimits.Default with { VersionsBytes = limit };
            _world.Apply(AppCalls.Deploy(new() { Name = Name, Process = process, Limits = limits }));
        }

        var kept = AppCalls.ReadDescription(_world.Ask(AppCalls.Describe(Name))).Versions;

        Assert.Equal(oldest, kept.Min(one => one.Number));
    }

    [Fact]
    public void A_deploy_that_raises_the_size_for_earlier_images_deletes_none()
    {
        for (var number = 1; number <= 5; number++, _world.Now += 3_600_000)
        {
            var process = Web with { Archives = [new("app", $"{number}", 600 << 20)] };
            var limits = AppLimits.Default with { VersionsBytes = number == 5 ? 3L << 30 : null };
            _world.Apply(AppCalls.Deploy(new() { Name = Name, Process = process, Limits = limits }));
        }

        Assert.Equal(5, AppCalls.ReadDescription(_world.Ask(AppCalls.Describe(Name))).Versions.Count);
    }

    [Fact]
    public void Reports_and_failed_deploys_do_not_prevent_a_rollback()
    {
        _world.Apply(Deploy(Web));
        _world.Apply(Deploy(Web));
        var outdated = _world.App.Revision;
        _world.Now += 86_400_000;
        for (var failures = 0; failures < VersionRetention.RecentCount; failures++)
        {
            _world.Ask(Deploy(Web)).Open();
            Assert.Equal(AppCalls.Conflict, _world.Ask(Deploy(Web)).Code);
            _world.Apply(ProcessCalls.Cancel(Name));
        }
        var revision = _world.App.Revision;
        _world.Report(Plan.Instances[0], new(InstanceState.Crashed));

        Assert.Equal(AppCalls.RevisionChanged, _world.Ask(AppCalls.Rollback(Name, expectedRevision: outdated)).Code);
        _world.Apply(AppCalls.Rollback(Name, expectedRevision: revision));
        Assert.Equal(1, _world.App.Version);
    }

    [Fact]
    public void An_app_that_never_started_takes_secrets_and_a_restart_repeats_its_deploy()
    {
        _world.Ask(Deploy(Web with { Release = "migrate" })).Open();
        _world.Apply(ProcessCalls.Cancel(Name));

        Assert.Null(AppCalls.ReadUpdate(_world.Ask(AppCalls.SetSecret(Name, "KEY", "1"))).Rollout);
        _world.Ask(ProcessCalls.Restart(Name)).Open();
        Assert.Equal(("1", true), (_world.App.Secrets["KEY"], Plan.Rollout!.RunsRelease));
    }

    [Fact]
    public void The_check_before_a_deploy_finds_a_conflict_of_its_switch()
    {
        var http = new AppHttp(true, ["shop.example"], []);
        _world.Apply(Deploy(Web));
        _world.Apply(AppCalls.Deploy(new() { Name = "other", Main = "index.js", Http = http }));

        Assert.Equal(AppCalls.CheckPassed, _world.Ask(AppCalls.Check(_world.App.Manifest)).Code);
        Assert.Equal(AppCalls.Conflict, _world.Ask(AppCalls.Check(_world.App.Manifest with { Http = http })).Code);
    }

    [Theory]
    [InlineData("\"Action\":\"*\"", "")]
    [InlineData("\"Action\":\"lambda:*\"", Refusal.Denied)]
    [InlineData("\"NotAction\":\"iam:*\"", Refusal.Denied)]
    public void Choosing_process_code_needs_an_administrator_and_the_level(string actions, string code)
    {
        var policy = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow",{{actions}},"Resource":"*"}]}""";
        _world.Ask(Call.Of("iam", "CreateUser", new() { ["UserName"] = "ann" })).Open();
        _world.Ask(Call.Of("iam", "PutUserPolicy",
            new() { ["UserName"] = "ann", ["PolicyName"] = "p", ["PolicyDocument"] = policy })).Open();

        Assert.Equal(code, _world.Ask(Deploy(Web) with { User = "ann" }).Code);
        var function = new FunctionSettings("nodejs22.x", "index.handler", "none", "", new("zip", "", 0))
        {
            Engine = FunctionEngine.Node,
        };
        _world.Ask(AppCalls.Deploy(new() { Name = "resize", Main = "index.js", Function = function })).Open();
        Assert.Equal(code, _world.Ask(AppCalls.SetSecret("resize", "NODE_OPTIONS", "") with { User = "ann" }).Code);
    }

    [Fact]
    public void Any_order_of_changes_and_faults_keeps_one_primary_and_converges()
    {
        // With seed 888, a command waits for a database while a version without one takes over.
        foreach (var seed in Enumerable.Range(0, Tier.Count(fast: 10, all: 60, soak: 2_000)).Union([888]))
        {
            var (world, random) = (new ProcessWorld(), new Random(seed));
            world.Apply(Deploy(Web));
            for (var step = 0; step < 200; step++)
            {
                TakeRandomStep(world, random);
                var started = world.Plan.Instances.FindAll(one => one.Goal != InstanceGoal.Prepare);
                var users = started.FindAll(one => one.Generation.HasLog);
                Assert.True(users.Count(one => one.OwnsLog) <= 1
                    && users.DistinctBy(one => (one.Member, one.Generation)).Count() <= 1
                    && (started.Count == 1 || !started.Exists(one => one.IsExclusive)), $"seed {seed}, step {step}");
            }
            world.Down.Clear();
            world.Apply(AppCalls.SetDisabled(Name, false));
            world.Skip(40);
            world.Apply(ProcessCalls.Wake(Name));

            var (plan, process) = (world.Plan, world.App.Manifest.Process!);
            Assert.Equal((seed, null, process.Types().Sum(type => ProcessRules.CountOf(type, plan, process))),
                (seed, plan.Rollout, plan.Instances.Count));
            Assert.All(plan.Instances, one => Assert.Equal(
                (seed, InstanceState.Ready, world.App.Version), (seed, one.State, one.Generation.Version)));
        }
    }

    static void TakeRandomStep(ProcessWorld world, Random random)
    {
        var instance = world.Plan.Instances.Where(one => one.Member is not null).MinBy(_ => random.Next());
        switch (random.Next(20))
        {
            case < 12 when instance is not null:
                world.Step(instance);
                break;
            case < 14 when instance is not null:
                var state = random.GetItems([InstanceState.Crashed, InstanceState.Declined, InstanceState.Ready], 1)[0];
                world.Report(instance, new(state) { Error = "no", IsIdle = state == InstanceState.Ready });
                break;
            case 14:
                world.Down.Clear();
                world.Down.UnionWith(random.GetItems(Members, random.Next(2)));
                world.Skip(random.Next(15));
                break;
            default:
                world.Ask(RandomChange(random));
                break;
        }
    }

    static Call RandomChange(Random random) => random.Next(9) switch
    {
        0 => AppCalls.Rollback(Name),
        1 => AppCalls.SetSecret(Name, "KEY", "1"),
        2 => AppCalls.SetDisabled(Name, random.Next(4) == 0),
        3 => Scale(random.Next(5)),
        4 or 5 => ProcessCalls.AddOneOff(Name, isExclusive: random.Next(2) == 0),
        _ => Deploy(Web with
        {
            HasDatabase = random.Next(3) > 0,
            Release = random.Next(2) == 0 ? "migrate" : null,
            Workers = Enumerable.Range(0, random.Next(3)).ToDictionary(number => $"worker{number}", _ => "work"),
        }),
    };
}

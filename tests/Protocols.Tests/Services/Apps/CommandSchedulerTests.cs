using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class CommandSchedulerTests
{
    static readonly AppTrigger Backup = new(TriggerKind.Schedule, "rate(1 minute)") { Command = "backup" };

    readonly ProcessWorld _world = new();

    public CommandSchedulerTests() => _world.Apply(Schedule(Backup));

    ScheduledCommand Command => Assert.Single(_world.Plan.Commands!);

    IEnumerable<AppInstance> Runs => _world.Plan.Instances.Where(one => one.IsOneOff);

    AppInstance Run => Assert.Single(Runs);

    [Fact]
    public void A_command_runs_on_the_primary_never_overlaps_and_keeps_its_last_outcome()
    {
        _world.Skip(59);
        Assert.Empty(Runs);
        _world.Skip(1);
        Assert.Equal((_world.Plan.Primary()!.Member, Backup), (Run.Member, Run.Schedule));
        _world.Report(Run, new(InstanceState.Ready));
        _world.Skip(120);
        _world.Report(Run, new(InstanceState.Stopped) { Error = "no space" });
        Assert.Equal((1, 1, 2, "no space"), (Command.Runs, Command.Failures, Command.Skips, Command.Error));
        Assert.Empty(Runs);

        _world.Skip(60);
        _world.Report(Run, new(InstanceState.Ready));
        _world.Report(Run, new(InstanceState.Stopped));
        Assert.Equal((2, 1, null), (Command.Runs, Command.Failures, Command.Error));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_moves_to_the_next_primary_only_if_it_cannot_have_started(bool isPrepared)
    {
        _world.Skip(60);
        _world.Report(Run, new(isPrepared ? InstanceState.Prepared : InstanceState.Pending));
        _world.Down.Add(Run.Member!.Value);
        _world.Skip(40);
        Assert.Empty(Runs);
        _world.Step(_world.Plan.Primary()!);
        Assert.Equal(isPrepared ? (1, 0) : (0, 1), (Command.Failures, Runs.Count()));
    }

    [Fact]
    public void A_run_waits_for_a_deploy_and_uses_the_new_version()
    {
        _world.Ask(Schedule(Backup)).Open();
        _world.Skip(60);
        Assert.True(Command.IsWaiting);
        for (var step = 0; step < 10 && !Runs.Any(); step++)
            _world.Plan.Instances.ForEach(_world.Step);
        Assert.Equal(2, Run.Generation.Version);
    }

    [Fact]
    public void A_run_wakes_the_app_and_fails_if_that_never_becomes_ready()
    {
        _world.Report(_world.Plan.Primary()!, new(InstanceState.Ready) { IsIdle = true });
        _world.Settle();
        Assert.True(_world.Plan.IsAsleep);
        _world.Skip(60);
        Assert.False(_world.Plan.IsAsleep);
        _world.Now += (long)ProcessRules.RolloutMax.TotalMilliseconds;
        _world.Skip(1);
        Assert.Equal("the command did not start: the app's primary was not ready", Command.Error);
    }

    [Fact]
    public void Two_schedules_of_one_command_take_turns()
    {
        _world.Apply(Schedule(Backup, Backup with { Source = "* * * * *" }));
        _world.Skip(60);
        Assert.Equal(Backup, Run.Schedule);
    }

    [Fact]
    public void A_disabled_app_runs_nothing_and_a_removed_schedule_leaves_no_alarm()
    {
        _world.Apply(AppCalls.SetDisabled(Name, true));
        _world.Skip(90);
        Assert.Equal(new(Backup) { Next = _world.Now + 30_000 }, Command);
        _world.Apply(AppCalls.SetDisabled(Name, false));
        Assert.Single(_world.Rows.Under(""), row => row.Key.EndsWith("/commands", StringComparison.Ordinal));
        _world.Apply(Schedule());
        Assert.DoesNotContain(_world.Rows.Under(""), row => row.Key.EndsWith("/commands", StringComparison.Ordinal));
    }

    [Fact]
    public void A_time_zone_keeps_the_local_hour_across_daylight_saving()
    {
        _world.Now = Utc("2027-03-27T00:00Z");
        _world.Apply(Schedule(Backup with { Source = "0 9 * * *", TimeZone = "Europe/Berlin" }));
        Assert.Equal(Utc("2027-03-27T08:00Z"), Command.Next);
        _world.Now = Command.Next!.Value;
        _world.Skip(1);
        Assert.Equal(Utc("2027-03-28T07:00Z"), Command.Next);

        static long Utc(string time) => DateTimeOffset.Parse(time, null).ToUnixTimeMilliseconds();
    }

    [Fact]
    public void An_unknown_zone_is_refused_and_so_is_any_below_the_level()
    {
        var unknown = new AppManifest { Name = Name, Process = Web, Triggers = [Backup with { TimeZone = "Berlin" }] };
        Assert.Contains("such as Europe/Berlin", _world.Ask(AppCalls.Check(unknown)).Message);
        _world.Level = ChainLevel.Floor;
        Assert.Contains("time-zone", _world.Ask(Schedule(Backup with { TimeZone = "UTC" })).Message);
    }

    [Fact]
    public void A_leader_that_lacks_the_zone_reports_it_and_runs_nothing()
    {
        var lost = Backup with { TimeZone = "Nowhere/City" };
        var inputs = new PlanInputs(Name, false, Web, null, _ => throw new NotSupportedException(), _world.Now, () => 1)
        { Triggers = [lost] };
        var plan = _world.Plan with { Commands = [new(lost) { Next = _world.Now }] };

        var state = Assert.Single(new CommandScheduler(plan, inputs, same => same).Run().Commands!);

        Assert.True(state is { DueSince: null, Instance: null, Error: not null } && state.Next > _world.Now);
    }

    [Theory]
    [InlineData("1")]
    [InlineData(" backup ")]
    [InlineData("rate(1 minute)")]
    public void A_manual_start_adds_one_run_and_keeps_the_next_time(string name)
    {
        _world.Apply(Schedule(Backup, Backup with { Source = "0 3 * * *", Command = "clean" }));
        var next = _world.Plan.Commands![0].Next;
        Assert.Equal(Refusal.Invalid, _world.Ask(AppSchedules.Start(Name, null)).Code);
        Assert.Equal(AppSchedules.NoSuchSchedule, _world.Ask(AppSchedules.Start(Name, "3")).Code);

        _world.Ask(AppSchedules.Start(Name, name)).Open();

        Assert.Equal((Backup, next), (Run.Schedule, _world.Plan.Commands![0].Next));
        Assert.Equal(AppCalls.Conflict, _world.Ask(AppSchedules.Start(Name, name)).Code);
    }

    static Call Schedule(params AppTrigger[] triggers)
        => AppCalls.Deploy(new() { Name = Name, Process = Web with { HasDatabase = true }, Triggers = triggers });
}

using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class ScheduledCommandTests : ProcessTest
{
    [Fact]
    public void Output_goes_to_the_log_and_each_outcome_to_the_plan()
    {
        Processes.Programs["report"] = async process =>
        {
            await process.Spec.Console!.Output.WriteAsync("7 orders"u8.ToArray());
            return 0;
        };
        Schedule("report", "fail", "work");
        Net.Run(85);

        string?[] errors =
        [
            null, "the command exited with code 1",
            "the command was stopped: it reached the schedule's timeout of 20 s",
        ];
        Assert.Equal(errors, Live.Plan!.Commands!.Select(one => one.Error));
        Assert.All(Live.Plan!.Commands!, command => Assert.Equal(1, command.Runs));
        Assert.Equal("serve 1", Running);
        var members = Runtime.Members;
        var log = Net.Await(() => members.ReadLogsAsync(new(App))).Lines.Select(line => line.Text).ToList();
        Assert.Contains("[run.1] 7 orders", log);
        Assert.Contains(log, line => line.EndsWith(errors[2]!, StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_restarts_does_not_repeat_its_run()
    {
        Schedule("work");
        Net.Run(30);
        var node = Find("work").Node;
        World.After(TimeSpan.Zero, () => node.Crash(TestKit.Sim.CrashMode.KeepJournal));
        World.After(TimeSpan.FromSeconds(1), node.Start);
        Net.Run(15);

        Assert.Equal("serve 1", Running);
        Assert.Matches("restarted", Assert.Single(Live.Plan!.Commands!).Error);
    }

    [Fact]
    public void A_detached_command_outlasts_the_node_that_started_it_but_not_its_time_limit()
    {
        // The command runs on the primary.
        RollOut(Deploy(Web with { HasDatabase = true }));
        Via = (Find("serve").Node.Index + 1) % World.Nodes.Count;
        var (processes, starter) = (Runtime.Processes, World.Nodes[Via]);
        var command = new DetachedCommand(AppProcess.Shell("work"), TimeSpan.FromSeconds(100));

        Assert.Equal(("run.1", null), Net.Await(() => processes.DetachAsync(App, command, false, default)));
        World.After(TimeSpan.Zero, () => starter.Crash(TestKit.Sim.CrashMode.KeepJournal));
        World.After(TimeSpan.FromSeconds(1), starter.Start);
        Net.Run(80);
        Assert.Equal("serve 1, work 1", Running);
        Net.Run(40);

        Assert.Equal("serve 1", Running);
        Assert.DoesNotContain(Live.Plan!.Instances, one => one.IsOneOff);
        var members = Runtime.Members;
        Assert.Contains(Net.Await(() => members.ReadLogsAsync(new(App))).Lines,
            line => line.Text.EndsWith("it reached its time limit of 100 s", StringComparison.Ordinal));
    }

    void Schedule(params string[] commands) => RollOut(AppCalls.Deploy(new()
    {
        Name = App,
        Process = Web with { HasDatabase = true },
        Triggers = Array.ConvertAll(commands, command => new AppTrigger(TriggerKind.Schedule, "rate(1 minute)")
        {
            Command = command,
            Timeout = TimeSpan.FromSeconds(20),
        }),
    }));
}

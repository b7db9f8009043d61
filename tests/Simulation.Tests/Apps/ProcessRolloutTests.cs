using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class ProcessRolloutTests : ProcessTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_change_fails_a_request_through_any_node(bool hasDatabase)
    {
        var app = WithWorker with { Release = "migrate", HasDatabase = hasDatabase };
        RollOut(Deploy(app));

        var versions = UnderLoad(() =>
        {
            RollOut(Deploy(app with { Instances = hasDatabase ? 1 : 3 }));
            var failed = Finish(Begin(Deploy(app with { Release = "fail" })));
            Assert.Equal("ReleaseFailed: the release command exited with code 1", failed.Error);
            Assert.Equal(["no such table"], failed.Output);
            RollOut(AppCalls.SetSecret(App, "KEY", "1"));
            Assert.Equal(["bad setting"], Finish(Begin(AppCalls.SetSecret(App, "BROKEN", "1"))).Output);
            RollOut(AppCalls.Rollback(App));
            RollOut(ProcessCalls.Restart(App));
        });

        Assert.Equal(["1", "2"], versions);
        Assert.Equal("serve 1, work 1", Running);
        Assert.Equal(["KEY"], Live.Secrets.Keys);
        Assert.All(Processes.Running, process => Assert.Equal("1", process.Spec.Environment["KEY"]));
        Assert.Equal(2, Processes.Started.Count(process => process.Command == "migrate"));
    }

    [Fact]
    public void A_version_that_never_listens_fails_and_is_killed_if_it_ignores_the_signal()
    {
        RollOut(Deploy(Web));
        var rollout = Begin(Deploy(Web with { Web = "work" }));
        Find("work").IgnoresTerminate = true;

        Assert.Matches("^NotListening: .* PORT", Finish(rollout).Error);
        Assert.Equal(("serve 1", "1"), (Running, Get(0).Text));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_release_command_is_not_repeated_after_the_loss_of_its_node(bool returns)
    {
        RollOut(Deploy(Web));
        var rollout = Begin(Deploy(Web with { Release = "migrate" }));
        var node = Find("migrate").Node;
        World.After(TimeSpan.Zero, () => node.Crash(CrashMode.KeepJournal));
        if (returns)
            World.After(TimeSpan.FromSeconds(1), node.Start);

        Assert.Matches("^ReleaseInterrupted", Finish(rollout).Error);
        Assert.Equal("1", Get(Via).Text);
        Assert.Single(Processes.Started, process => process.Command == "migrate");
    }

    [Fact]
    public void A_version_that_exits_just_after_it_listens_does_not_go_live()
    {
        RollOut(Deploy(Web));
        Processes.Programs["preforking"] = process =>
        {
            World.After(TimeSpan.FromSeconds(1), () => process.Exit(3));
            return process.ServeAsync(Task.FromResult);
        };

        Assert.Equal("Exited: web.1 exited with code 3", Finish(Begin(Deploy(Web with { Web = "preforking" }))).Error);
    }

    [Fact]
    public void After_an_upgrade_of_the_runtime_the_health_names_the_app_and_the_remedy()
    {
        InstalledRuntime[] old = [new(InstalledRuntime.Node, "22.1.0", [])];
        Processes.SupportOf = _ => new(null, "linux-x64", old);
        RollOut(Deploy(Web with { Runtimes = old, Platform = "linux-x64" }));

        Processes.SupportOf = _ => new(null, "linux-x64", [new(InstalledRuntime.Node, "26.1.0", [])]);
        Find("serve").Exit(1);
        World.Run(TimeSpan.FromSeconds(20));

        Assert.Matches("app shop has no member.*needs node 22.1.0.*build the app again", IssuesAt(0));
    }

    [Fact]
    public void Members_without_the_runtime_or_the_memory_decline()
    {
        InstalledRuntime[] node = [new(InstalledRuntime.Node, "22.1.0", [])];
        var deploy = Deploy(Web with { Runtimes = node, Instances = 2 });
        Assert.Matches("^NoMember.*: node 22.1.0 is not on the node's PATH.*--image$", Finish(Begin(deploy)).Error);
        Assert.Matches("no version", Get(0).Text);

        Processes.SupportOf = member => new(null, "linux-x64", member.Index == 2 ? node : []);
        Processes.FreeMemory = 1;
        Assert.Matches("limits.memory", Finish(Begin(deploy)).Error);

        Processes.FreeMemory = long.MaxValue;
        RollOut(deploy);
        Assert.Equal(2, Find("serve").Node.Index);
        Assert.True(Get(0).IsOk);
    }

    [Fact]
    public void Disabling_removing_or_deploying_a_Wasm_version_stops_all_processes()
    {
        RollOut(Deploy(WithWorker));
        var rollout = Begin(Deploy(Web with { Release = "work" }));
        Net.Run(1);
        Net.Call(AppCalls.SetDisabled(App, true)).Open();
        Assert.Matches("^Cancelled", Finish(rollout).Error);
        Assert.Empty(Running);

        Net.Call(AppCalls.SetDisabled(App, false)).Open();
        Net.Run(1);
        Assert.Equal("serve 1, work 1", Running);

        Net.Call(AppCalls.Deploy(new() { Name = App, Main = "index.js" })).Open();
        Net.Run(1);
        Assert.Empty(Running);

        RollOut(AppCalls.Rollback(App));
        Assert.Equal("serve 1, work 1", Running);
        Net.Call(AppCalls.Remove(App, withData: false)).Open();
        Net.Run(12);
        Assert.Empty(Running);
    }
}

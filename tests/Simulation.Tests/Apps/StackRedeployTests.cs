using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using static QuilActors.TestKit.Sim.Apps.SimServices;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>What a stack goes through after its first deploy.</summary>
public sealed class StackRedeployTests : ProcessTest
{
    static readonly StackService Site = Of("site", "site"), Worker = Of("worker", "work");

    public StackRedeployTests()
    {
        Processes.Programs["site"] = process => process.ServeAsync(record =>
        {
            Net.Apps.DatabaseOf(process).Append(record);
            return Task.FromResult(Net.Apps.DatabaseOf(process).Records);
        });
        Processes.Programs["dump"] = process => process.ServeAsync(null);
        Processes.Programs["check"] = _ => Task.FromResult(0);
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
    }

    [Fact]
    public void An_unchanged_site_answers_through_every_member_while_a_worker_fails_and_loses_nothing()
    {
        RollOut(Deploy(Stack(Site, Worker)));
        Find("work").IgnoresTerminate = true;
        var site = Find("site");
        var rollout = Begin(Deploy(Stack(Site, Of("worker", "fail"))));
        Net.Run(2);
        Assert.Equal(["a", "a a", "a a a"], World.Nodes.Select(node => Write("a", node.Index)).ToList());
        Assert.Contains(Processes.Running, one => one.Command == "work");
        Assert.NotNull(Net.Ask<AppRuntime>(new GetAppRuntime(HasApp: true), site.Node.Index)
            .Scope.Router.TryEnter(Live, "site"));

        Net.Run(10);
        site.Exit(1);
        Assert.Equal("a a a b", Write("b", Via));
        Assert.NotNull(Live.Plan!.Rollout);

        World.After(TimeSpan.Zero, () => site.Node.Crash(CrashMode.KeepJournal));
        Net.Run(20);
        Net.Call(ProcessCalls.Cancel(App, rollout), Via).Open();
        Assert.Equal("a a a b c", Write("c", Via));
    }

    [Fact]
    public void A_changed_site_gets_no_request_before_its_version_is_live()
    {
        Processes.Programs["next"] = process => process.ServeAsync(_ => Task.FromResult("next"));
        RollOut(Deploy(Stack(Site)));
        var rollout = Begin(Deploy(Stack(Of("site", "next"), Of("worker", "fail"))));
        var (node, request) = (Find("next").Node, (Task<SimResponse>?)null);
        World.After(TimeSpan.Zero, () => request = Processes.RequestAsync(node, App, "old"));
        Net.Run(5);
        Net.Call(ProcessCalls.Cancel(App, rollout), Via).Open();
        Assert.Equal("old", Net.Await(() => request!).Text);
    }

    [Fact]
    public void A_command_and_the_files_of_an_unchanged_service_outlast_deploys()
    {
        RollOut(Deploy(Stack(Site, Worker)));
        var (files, ofSite) = (Find("work").Spec.KeptFiles!, Find("site").Spec.KeptFiles!);
        var (kept, discarded) = (files.HoldAsync("worker"), ofSite.HoldAsync("site"));
        var run = Run("dump", "worker");
        var dump = Find("dump");
        Net.Run(1);

        RollOut(Deploy(Stack(Site with { User = "other" }, Worker)));
        var broken = Of("site", "fail") with { Restart = RestartPolicy.No };
        Assert.NotNull(Finish(Begin(Deploy(Stack(broken, Worker)))).Error);
        dump.Exit(0);
        Assert.True(Net.Await(() => run).IsSuccess);

        RollOut(ProcessCalls.Restart(App));
        Assert.Same(files, Find("work").Spec.KeptFiles);
        Assert.Equal((false, true), (kept.IsCompleted, discarded.IsCompleted));
        run = Run("dump", "worker");
        Find("dump");
        Net.Call(Scale(0)).Open();
        Assert.Equal(ExitCause.Stopped, Net.Await(() => run).Cause);
        Net.Run(2);
        Assert.True(kept.IsCompleted);
    }

    [Fact]
    public void A_healthy_setup_may_end_and_a_disabled_service_stays_stopped_through_a_deploy_and_a_failover()
    {
        var site = Site with { DependsOn = [new("setup", DependencyCondition.Healthy), new("worker")] };
        var stack = Stack(site, Worker, Of("setup", "migrate") with { Health = new(["check"]) });
        RollOut(Deploy(stack));
        Net.Call(ProcessCalls.EnableService(App, "worker", isEnabled: false)).Open();
        RollOut(Deploy(stack));
        Net.Run(5);
        var node = Find("site").Node;
        World.After(TimeSpan.Zero, () => node.Crash(CrashMode.KeepJournal));
        Net.Run(20);
        Assert.Equal("a", Write("a", Via));
        Assert.Equal("site", Assert.Single(Processes.Running).Command);

        Net.Call(ProcessCalls.EnableService(App, "worker", isEnabled: true), Via).Open();
        Net.Call(ProcessCalls.EnableService(App, "site", isEnabled: false), Via).Open();
        Net.Run(2);
        Assert.Equal("work", Assert.Single(Processes.Running).Command);
        Assert.Contains("quil app enable shop --service site", Write("b", Via));
    }

    [Fact]
    public void A_command_before_the_first_start_has_the_volume_and_the_dependencies_of_its_service()
    {
        Processes.Programs["generate"] = process =>
        {
            Net.Apps.DatabaseOf(process).Append(string.Join('+', Processes.Running.Select(one => one.Command)));
            return Task.FromResult(0);
        };
        var site = Of("site", "fail", new ServiceDependency("worker")) with { Restart = RestartPolicy.No };
        Assert.NotNull(Finish(Begin(Deploy(Stack(site, Worker, Of("other", "dump"))))).Error);
        var run = Run("generate", null);
        Assert.True(Net.Await(() => run).IsSuccess);
        RollOut(Deploy(Stack(Site)));
        Assert.Equal("work+generate a", Write("a", Via));
    }

    Task<ProcessExit> Run(string command, string? service)
    {
        var client = Runtime.Processes;
        return Net.Await(() => Task.FromResult(
            client.RunAsync(App, [command], false, new(Stream.Null, Stream.Null, Stream.Null), default, service)));
    }

    string Write(string record, int node)
        => Net.Await(() => Processes.RequestAsync(World.Nodes[node], App, record)).Text;
}

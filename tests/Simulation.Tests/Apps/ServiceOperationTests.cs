using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class ServiceOperationTests : ProcessTest
{
    public ServiceOperationTests() => Net.Ask<object>(new CreateBucket(AppNames.Bucket));

    [Fact]
    public void No_connection_reaches_a_service_whose_writes_a_failed_deploy_would_discard()
    {
        var process = Web with { HasDatabase = true, Stack = new([SimServices.Of("db", "work")]) };
        RollOut(Deploy(process));
        var rollout = Begin(Deploy(process with { Release = "migrate" }));
        Via = Find("migrate").Node.Index;
        Assert.Null(Runtime.Scope.Router.TryEnter(Live, "db"));
        Assert.NotNull(Runtime.LocalApps.Of(Live).Stack!.LinkOf("db"));

        Assert.Null(Finish(rollout).Error);
        Net.Run(1);
        Assert.True(Runtime.Scope.Router.TryEnter(Live, "db")!.IsStarting);
        Net.Run(30);
        Assert.False(Runtime.Scope.Router.TryEnter(Live, "db")!.IsStarting);
    }

    [Fact]
    public void Any_member_lists_restarts_and_reaches_a_service_of_a_stack_without_a_web_port()
    {
        RollOut(Deploy(new() { Stack = new([SimServices.Of("db", "work"), SimServices.Of("cache", "serve")]) }));
        var first = Find("work");
        var (app, runtime) = (Live, Runtime);

        Net.Await(() => runtime.Processes.RestartAsync(app, "db"));
        Net.Run(2);
        var primary = Assert.Single(Net.Await(() => runtime.Processes.ListAsync(app)));
        Assert.Equal(["db Running 1", "cache Running 0"],
            primary.Services!.Select(one => $"{one.Name} {one.State} {one.Restarts}"));
        Assert.Equal(primary.Instance.Member, Route().Member);

        World.After(TimeSpan.Zero, () => first.Node.Crash(CrashMode.KeepJournal));
        Net.Run(20);
        var next = Find("work");
        Via = next.Node.Index;
        runtime = Runtime;
        Assert.Same(next, Route().Local!.Link);

        ProcessRoute Route() => Net.Await(() => runtime.Scope.Router.RouteAsync(app, null, default, "db").AsTask());
    }
}

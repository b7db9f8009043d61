using System.Text;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class AppJobTests : IDisposable
{
    static readonly AppManifest App = new() { Name = "sum", Main = "index.js" };
    static readonly JobSpec Spec = new(App.Name, "1", new("data", "in/"), new("data", "out/"), Rounds: 1);

    readonly AppNetwork _net = new();
    readonly List<SimNode> _mappers = [];

    public void Dispose() => _net.Dispose();

    [Fact]
    public void All_members_take_part_and_only_the_step_of_a_crashed_one_runs_again_on_the_original_version()
    {
        _net.Deploy(App with { Vars = new Dictionary<string, string> { ["TAG"] = "old" } }, HandleAsync);
        _net.Ask<BucketCreated>(new CreateBucket("data"));
        var scope = _net.Ask<AppScope>(new GetAppScope());
        var objects = scope.Ports.Objects;
        foreach (var key in (string[])["in/c", "in/", "in/a", "in/b"])
            _net.Await(() => objects.PutAsync(IAppObjects.Root, "data", key, default, false, default));
        _net.Await(() => new JobStarter(objects, call => scope.AskTableAsync(call)).StartAsync(Spec, default));
        _net.Deploy(App, HandleAsync);
        Assert.Equal(3, _mappers.Distinct().Count());

        _net.World.At(_net.World.Now).Crash(_net.World.Nodes[2]);
        _net.Run(50);
        var job = JobJson.Default.Decode<JobRow>(_net.Call(JobCalls.Get(App.Name, Spec.Id)));
        Assert.Equal((JobState.Succeeded, 4), (job.State, _mappers.Count));
        var result = _net.Await(() => objects.GetAsync(IAppObjects.Root, "data", "out/1/result.json", 100, default));
        Assert.Equal("""["in/a old","in/b old","in/c old"]""", Encoding.UTF8.GetString(result!.Content.Span));
    }

    [Fact]
    public void A_stopping_member_gives_back_the_step_that_it_cannot_finish()
    {
        Start("in/a");
        _net.Run(1);
        var first = Assert.Single(_mappers);

        _net.Await(() => new MemberDrain(first.System!, _net.Os(first.Index)).RunAsync(ProcessShutdown.Limit));
        _net.Run(5);

        Assert.Equal(2, _mappers.Distinct().Count());
    }

    [Fact]
    public void A_member_with_a_full_disk_runs_no_steps()
    {
        var full = _net.World.Nodes[1];
        full.Blobs.IsAtReserve = true;

        Start("in/a", "in/b", "in/c");
        _net.Run(90);

        var job = JobJson.Default.Decode<JobRow>(_net.Call(JobCalls.Get(App.Name, Spec.Id)));
        Assert.Equal((JobState.Succeeded, 3), (job.State, _mappers.Count));
        Assert.DoesNotContain(full, _mappers);
    }

    void Start(params string[] keys)
    {
        _net.Deploy(App with { Vars = new Dictionary<string, string> { ["TAG"] = "any" } }, HandleAsync);
        _net.Ask<BucketCreated>(new CreateBucket("data"));
        var scope = _net.Ask<AppScope>(new GetAppScope());
        var objects = scope.Ports.Objects;
        foreach (var key in keys)
            _net.Await(() => objects.PutAsync(IAppObjects.Root, "data", key, default, false, default));
        _net.Await(() => new JobStarter(objects, call => scope.AskTableAsync(call)).StartAsync(Spec, default));
    }

    /// <summary>A map step takes longer than a lease.</summary>
    async Task<GuestMessage> HandleAsync(SimGuest guest)
    {
        if (guest.Kind == "reduce")
            return await guest.AskAsync(JobEvents.ResultsOp, new() { ["from"] = 0 });
        _mappers.Add(guest.Node);
        await guest.SleepAsync(TimeSpan.FromSeconds(20 + guest.Node.Index));
        return SimGuest.Output($"{guest.Event.Text("key")} {guest.Call.Program.Environment["TAG"]}");
    }
}

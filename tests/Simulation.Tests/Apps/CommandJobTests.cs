using System.Text;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>The network has no apps. The command writes a file that is named after its input.</summary>
public sealed class CommandJobTests : IDisposable
{
    const string Bucket = "data";

    readonly AppNetwork _net = new();
    readonly List<(SimNode Node, string Input)> _runs = [];
    int _node, _jobs;

    public CommandJobTests()
    {
        _net.Ask<BucketCreated>(new CreateBucket(Bucket));
        _net.Ask<BucketCreated>(new CreateBucket(AppNames.Bucket));
        _net.Apps.Command = (node, task) =>
        {
            var input = Encoding.UTF8.GetString(task.Input.Span);
            _runs.Add((node, input));
            return input == "bad" ? WasiResult.Failure(WasiOutcome.Trap, "why") with { Log = "last words" }
                : new(WasiOutcome.Ok, 0, 10, [new(input, task.Input)]) { Log = input == "odd" ? "a warning" : "" };
        };
        foreach (var name in "abcd")
            Put($"in/{name}", $"{name}");
    }

    SimAppObjects Objects => new(() => _net.Os(_node));

    string Computed => string.Join(' ', _runs.Select(run => run.Input).Order());

    string Outputs => string.Join(' ', List("out/").Where(TaskKeys.IsInput).Select(item => item.Key[4..]));

    public void Dispose() => _net.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_job_survives_the_loss_of_any_member(int lost)
    {
        _net.Apps.TaskTime = TimeSpan.FromSeconds(20);
        Start();
        _net.Run(5);
        var interrupted = Assert.Single(_runs, run => run.Node.Index == lost).Input;

        _net.World.At(_net.World.Now).Crash(_net.World.Nodes[lost]);
        _node = (lost + 1) % 3;

        Assert.True(Finish() is { State: JobState.Succeeded, Mapped: 4, Fuel: 40 });
        Assert.Equal(("a/a b/b c/c d/d", 2), (Outputs, _runs.Count(run => run.Input == interrupted)));
    }

    [Fact]
    public void A_member_with_a_full_disk_leaves_the_tasks_to_the_others()
    {
        for (var number = 0; number < 100; number++)
            Put($"in/{number}", $"{number}");
        _net.World.Nodes[1].Blobs.IsAtReserve = true;

        var job = Run();

        Assert.Equal((JobState.Succeeded, 104, null), (job.State, job.Mapped, job.Error));
        Assert.DoesNotContain(_runs, run => run.Node.Index == 1);
    }

    [Fact]
    public void A_member_that_compiles_too_slowly_tries_once_and_leaves_the_tasks_to_the_others()
    {
        var (usual, tries) = (_net.Apps.Command, 0);
        _net.Apps.TaskTime = TimeSpan.FromSeconds(20);
        _net.Apps.Command = (node, task) => node.Index != 1 ? usual(node, task)
            : throw new Refusal(IGuestRunner.InvalidCode, $"try {++tries}") { Reason = IGuestRunner.FaultOfNode };

        Assert.Equal((JobState.Succeeded, "a/a b/b c/c d/d", 1), (Run().State, Outputs, tries));
    }

    [Fact]
    public void A_job_waits_while_no_majority_has_space_and_says_why()
    {
        var disks = _net.World.Nodes.Skip(1).Select(node => node.Blobs).ToList();
        _net.Apps.TaskTime = TimeSpan.FromSeconds(4);
        Start();

        disks.ForEach(disk => disk.IsAtReserve = true);
        _net.Run(120);
        var waiting = JobJson.Default.Decode<JobRow>(_net.Call(JobCalls.Get(CommandSpec.App, $"{_jobs}")));
        Assert.Equal(JobState.Running, waiting.State);
        Assert.Contains("disk", waiting.Error, StringComparison.Ordinal);

        disks.ForEach(disk => disk.IsAtReserve = false);
        Assert.Equal((JobState.Succeeded, "a/a b/b c/c d/d"), (Finish().State, Outputs));
    }

    [Fact]
    public void A_job_waits_without_computing_while_all_disks_are_full_and_says_why()
    {
        var disks = _net.World.Nodes.Select(node => node.Blobs).ToList();
        _net.Apps.TaskTime = TimeSpan.FromSeconds(4);
        Start();
        _net.Run(3);

        disks.ForEach(disk => disk.IsAtReserve = true);
        _net.Run(60);
        var waiting = JobJson.Default.Decode<JobRow>(_net.Call(JobCalls.Get(CommandSpec.App, $"{_jobs}")));
        Assert.Equal((JobState.Running, "a b c"), (waiting.State, Computed));
        Assert.Contains("`quil fs df`", waiting.Error, StringComparison.Ordinal);

        disks.ForEach(disk => disk.IsAtReserve = false);
        Assert.True(Finish() is { State: JobState.Succeeded, Error: null });
        Assert.Equal("a/a b/b c/c d/d", Outputs);
    }

    [Fact]
    public void Another_job_computes_only_what_is_missing_or_changed_and_deletes_only_recorded_outputs()
    {
        Run();
        Assert.Equal((4, ""), (Run().Reused, Computed));

        Put("in/a", "new");
        Put("out/a/notes", "mine");
        Put("out/b/b", "edited");
        _net.Ask<ObjectDeleted>(new DeleteObject(Bucket, "out/c/c"));
        Put("in/e", "e");
        Assert.Equal((1, "b c e new"), (Run().Reused, Computed));
        Assert.Equal("a/new a/notes b/b c/c d/d e/e", Outputs);

        Put("out/.quil-tasks/records/d.json", "{}");
        Assert.Equal((4, "d"), (Run().Reused, Computed));
        Assert.Equal(0, Run("--other").Reused);
    }

    [Fact]
    public void An_earlier_output_that_a_user_changes_during_the_task_is_kept()
    {
        Run();
        Put("in/a", "new");
        _net.Apps.TaskTime = TimeSpan.FromSeconds(20);
        Start();
        _net.Run(8);
        Assert.Equal("new", Computed);
        Put("out/a/a", "edited");
        Finish();
        Assert.Equal("a/a a/new b/b c/c d/d", Outputs);
    }

    [Fact]
    public void A_failed_task_names_its_object_and_leaves_an_error_until_it_succeeds()
    {
        Put("in/a", "bad");
        var failed = Run();
        Assert.Equal(new("in/a", "Trap: why", "last words"), Assert.Single(failed.Failures!));
        Assert.Equal((JobState.Failed, "b bad c d"), (failed.State, Computed));
        Assert.Single(List(TaskKeys.ErrorsOf(failed.Spec)));

        Put("in/a", "good");
        Assert.Equal((JobState.Succeeded, "good"), (Run().State, Computed));
        Assert.Empty(List(TaskKeys.ErrorsOf(failed.Spec)));
    }

    [Fact]
    public void The_error_output_of_a_successful_task_stays_as_long_as_its_outputs()
    {
        Put("in/a", "odd");
        Assert.Equal((true, true), (Run().HasLogs, Run().HasLogs));
        Put("in/a", "bad");
        Assert.Equal("a warning".Length, Assert.Single(List(TaskKeys.LogsOf(Run().Spec))).Size);
        Put("in/a", "good");
        Assert.Empty(List(TaskKeys.LogsOf(Run().Spec)));
    }

    [Fact]
    public void The_running_tasks_of_a_cancelled_job_store_nothing()
    {
        _net.Apps.TaskTime = TimeSpan.FromSeconds(4);
        Start();
        _net.Run(3);
        _net.Call(JobCalls.Cancel(CommandSpec.App, $"{_jobs}")).Open();
        _net.Run(10);
        Assert.Equal(("a b c", ""), (Computed, Outputs));
    }

    JobRow Run(params string[] arguments)
    {
        Start(arguments);
        return Finish();
    }

    void Start(params string[] arguments)
    {
        _runs.Clear();
        var spec = SimCommandJobs.SpecOf($"{++_jobs}", "data/in/", "data/out", arguments);
        _net.Await(() => SimCommandJobs.StartAsync(spec, Objects, call => new TableClient(_net.Os()).AskAsync(call)));
    }

    JobRow Finish() => Enumerable.Range(0, 60).Select(_ =>
    {
        _net.Run(2);
        return _net.Call(JobCalls.Get(CommandSpec.App, $"{_jobs}"), _node);
    }).Where(answer => !answer.IsRefusal).Select(JobJson.Default.Decode<JobRow>).First(job => !job.IsActive);

    void Put(string key, string text) => _net.Await(
        () => Objects.PutAsync(IAppObjects.Root, Bucket, key, Encoding.UTF8.GetBytes(text), false, default));

    IReadOnlyList<AppObjectInfo> List(string prefix)
        => _net.Await(() => Objects.ListAsync(IAppObjects.Root, Bucket, prefix, null, default));
}

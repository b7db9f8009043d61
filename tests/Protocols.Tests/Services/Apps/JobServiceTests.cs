using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class JobServiceTests
{
    static readonly JobSpec Spec = new(TriggerWorld.Name, "1a", new("data", "in/"), new("data", "out"), Rounds: 2);
    static readonly AppObjectInfo[] Objects = [new("in/a", "e1", 1), new("in/b", "e2", 1)];

    readonly TriggerWorld _world = new();

    public JobServiceTests() => _world.Deploy();

    JobRow Job => Ask<JobRow>(JobCalls.Get(Spec.App, Spec.Id));

    [Fact]
    public void Each_round_reduces_after_all_maps_and_repeated_calls_count_once()
    {
        JobListing first = new(Spec, 0, Objects[..1], IsLast: false), last = new(Spec, 1, Objects[1..], IsLast: true);
        foreach (var page in (JobListing[])[first, first, last, last])
            _world.Do(JobCalls.Add(page));
        _world.Deploy();
        JobPart? earlier = null;
        for (var round = 1; round <= 2; round++)
        {
            var (a, b) = (Claim()!, Claim()!);
            Assert.Equal((Objects[0], Objects[1], round, 1), (a.Object, b.Object, a.Job.Round, a.Job.Version));
            Report(b, PartStatus.Done);
            Report(earlier ?? b, PartStatus.Done);
            Assert.Null(Claim());
            Report(earlier = a, PartStatus.Done);
            var reduce = Claim()!;
            Assert.Null(reduce.Object);
            Assert.Null(Claim());
            Report(reduce, PartStatus.Done);
        }
        Assert.Equal(JobState.Succeeded, Job.State);
        AssertReleased();
    }

    [Fact]
    public void A_part_is_taken_over_only_when_its_lease_is_not_renewed()
    {
        Start(Spec, Objects[0]);
        var slow = Claim()!;
        for (var i = 0; i < 3; i++)
        {
            _world.Sqs.Skip(10);
            Assert.Null(Claim());
            Report(slow, PartStatus.Running);
        }
        Assert.Equal([JobCalls.SignalOf(slow.Job.Serial)], _world.PollSignals().Names);
        Assert.Equal(slow.Object, Claim()!.Object);
        Report(slow, PartStatus.Fatal);
        Report(slow, PartStatus.Done);
        Assert.Equal((JobState.Running, 1), (Job.State, Job.Mapped));
    }

    [Fact]
    public void The_third_failure_of_a_part_ends_the_job_with_its_key()
    {
        Start(Spec, Objects[0]);
        PartStatus[] statuses = [PartStatus.Failed, PartStatus.Postponed, PartStatus.Failed, PartStatus.Failed];
        foreach (var status in statuses)
        {
            var part = Assert.IsType<JobPart>(Claim());
            Report(part, status);
            Report(part, status);
            _world.Sqs.Skip(1);
        }
        Assert.Equal((JobState.Failed, "in/a", "why"), (Job.State, Job.ErrorKey, Job.Error));
        AssertReleased();
    }

    [Fact]
    public void A_cancelled_job_ignores_results_and_only_the_last_50_are_kept()
    {
        Start(Spec, Objects);
        var part = Claim()!;
        _world.Do(JobCalls.Cancel(Spec.App, Spec.Id));
        Report(part, PartStatus.Done);
        Assert.Equal((JobState.Cancelled, 0), (Job.State, Job.Mapped));
        var ids = Enumerable.Range(0, 50).Select(i => $"{i}").ToList();
        foreach (var id in ids)
        {
            Start(Spec with { Id = id }, Objects);
            _world.Do(JobCalls.Cancel(Spec.App, id));
        }
        Assert.Equal(ids, Ask<JobList>(JobCalls.List(Spec.App)).Jobs.Select(job => job.Spec.Id));
        AssertReleased();
    }

    [Fact]
    public void An_interrupted_listing_never_runs_and_fails_in_the_end()
    {
        _world.Do(JobCalls.Add(new(Spec, 0, Objects, IsLast: false)));
        Assert.Null(Claim());
        _world.Sqs.Skip(121);
        Assert.Equal(JobState.Failed, Job.State);
        AssertReleased();
    }

    [Fact]
    public void A_new_app_of_the_same_name_has_none_of_the_jobs()
    {
        Start(Spec, Objects);
        var part = Claim()!;
        _world.Do(AppCalls.Remove(Spec.App, withData: true));
        _world.Deploy();
        Report(part, PartStatus.Done);
        Assert.Empty(Ask<JobList>(JobCalls.List(Spec.App)).Jobs);
        AssertReleased();
    }

    [Fact]
    public void A_job_that_cannot_succeed_is_refused()
    {
        Refuses("no objects under data/in/", Spec);
        Refuses("in/big has 6291457 bytes", Spec, new AppObjectInfo("in/big", "e", (6 << 20) + 1));
        Refuses("within the input", Spec with { Out = JobLocation.Parse("s3://data/in") }, Objects);
        Refuses("rounds", Spec with { Rounds = 0 }, Objects);
        Assert.Throws<Refusal>(() => JobLocation.Parse("fs://quil-apps/receipts"));
        Assert.Empty(Ask<JobList>(JobCalls.List(Spec.App)).Jobs);

        void Refuses(string why, JobSpec spec, params AppObjectInfo[] objects) => Assert.Contains(
            why, Assert.Throws<Refusal>(() => Start(spec, objects)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_result_is_one_JSON_value_that_reaches_the_next_step_unchanged()
    {
        Assert.Throws<Refusal>(() => JobEvents.Checked("1,\"kind\":\"http\""u8, "it"));
        Start(Spec, Objects);
        var sent = JobEvents.EventOf(Claim()!, JobEvents.Checked("{\"x\":\n1.10}"u8, "it"), "a\nb"u8);
        Assert.Equal("1.10", sent.ParseHead().Object("previous").Text("x"));
        Assert.Equal("a\nb"u8, sent.Body.Span);
        var largest = Encoding.UTF8.GetBytes($"\"{new string('x', JobEvents.ResultBytesMax - 2)}\"");
        Assert.Equal(5, JsonNode.Parse(JobEvents.PageOf(Enumerable.Repeat(largest, 9)).Body.Span)!.AsArray().Count);
    }

    void Start(JobSpec spec, params AppObjectInfo[] objects) => _world.Do(JobCalls.Add(new(spec, 0, objects, true)));

    JobPart? Claim() => Ask<ClaimResponse>(JobCalls.Claim(_world.App.Serial)).Part;

    void Report(JobPart part, PartStatus status) => _world.Do(JobCalls.Report(part, status, "why"));

    T Ask<T>(Call call) => JobJson.Default.Decode<T>(_world.Ask(call));

    void AssertReleased()
    {
        _world.Sqs.Skip(2);
        string[] traces = ["job/work/", "/pin/", "signal/", $"/{JobService.Alarm}/"];
        Assert.DoesNotContain(_world.Keys, key => traces.Any(trace => key.Contains(trace, StringComparison.Ordinal)));
    }
}

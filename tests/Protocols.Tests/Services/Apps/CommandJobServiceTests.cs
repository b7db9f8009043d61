using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class CommandJobServiceTests
{
    static readonly JobSpec Spec = new(CommandSpec.App, "1a", new("data", "in/"), new("data", "out"), Rounds: 1)
    {
        Command = new(new("program", "ab", 1), [], TaskLimits.Default),
    };

    readonly TriggerWorld _world = new();

    JobRow Job => Ask<JobRow>(JobCalls.Get(Spec.App, Spec.Id));

    int WorkRows => _world.Keys.Count(key => key.Contains("job/work/", StringComparison.Ordinal));

    IReadOnlyList<string> KeptFiles => AppCalls.Read<FileReferences>(_world.Ask(FileCleanup.Mark(0))).Hashes;

    [Fact]
    public void An_endless_prefix_takes_a_bounded_number_of_rows()
    {
        Start(Spec).Open();
        for (var step = 0; step < 600; step++)
        {
            var part = Claim()!;
            if (part.Object is null)
                List(part, JobListing.ObjectsMax, "more");
            else
                Report(part, PartStatus.Done);
        }
        Assert.True(Job.Objects > CommandProgress.ListedAhead + JobListing.ObjectsMax);
        Assert.InRange(WorkRows, CommandProgress.ListedAhead, CommandProgress.ListedAhead + JobListing.ObjectsMax);
    }

    [Fact]
    public void A_page_that_is_reported_again_is_not_taken_for_the_next_one()
    {
        Start(Spec).Open();
        var first = Claim()!;
        List(first, 2, "in/1");
        Assert.Equal("in/1", Claim()!.Job.ListAfter);
        List(first, 2, "in/1");
        Assert.Equal(2, Job.Objects);
    }

    [Fact]
    public void A_job_outlasts_its_failed_tasks_and_keeps_its_files_until_it_ends()
    {
        Start(Spec).Open();
        List(Claim()!, 9, null);
        for (var attempt = 0; attempt < 3; attempt++)
        {
            Assert.Equal(0, Job.Failed);
            Report(Claim()!, PartStatus.Failed);
            _world.Sqs.Skip(2);
        }
        for (var rejected = 0; rejected < 7; rejected++)
            Report(Claim()!, PartStatus.Rejected);
        Assert.Equal(["ab"], KeptFiles);
        Report(Claim()!, PartStatus.Done);

        Assert.Equal((JobState.Failed, 1, 8, "in/0"), (Job.State, Job.Mapped, Job.Failed, Job.ErrorKey));
        Assert.Equal((CommandProgress.FailuresKept, 0), (Job.Failures!.Count, WorkRows));
        Assert.Null(Assert.Single(Ask<JobList>(JobCalls.List(Spec.App)).Jobs).Failures);
        Assert.Empty(KeptFiles);
    }

    [Fact]
    public void Jobs_take_turns_but_do_not_write_the_same_outputs()
    {
        Start(Spec).Open();
        Start(Spec).Open();
        Assert.Equal(AppCalls.Conflict, Start(Spec with { Id = "2b", Out = new("data", "out/") }).Code);
        Assert.Equal(AppCalls.Conflict, Start(Spec with { Id = "2b", Over = new("data", "more/") }).Code);
        Start(Spec with { Id = "2b", Out = new("data", "other") }).Open();
        _world.Sqs.Skip(1);
        List(Claim()!, 9, null);
        Assert.Equal("2b", Claim()!.Job.Spec.Id);
    }

    [Theory]
    [InlineData("data/in/out")]
    [InlineData("data/in")]
    [InlineData("data")]
    public void Input_and_output_must_not_overlap(string output)
        => Assert.Contains("lies within", Start(Spec with { Out = JobLocation.Parse(output) }).Message);

    [Theory]
    [InlineData("a/..b", true)]
    [InlineData("a/../../b", false)]
    [InlineData("..\\b", false)]
    public void Neither_a_result_nor_an_input_can_lead_out_of_the_output(string path, bool isAllowed)
    {
        var result = new WasiResult(WasiOutcome.Ok, 0, 0, [new(path, default)]);
        Assert.Equal(isAllowed, WasiResult.Decode(result.Encode().Span) is not null);
        Assert.Equal(isAllowed, new TaskKeys(Spec, $"in/{path}").Problem is null);
    }

    [Theory]
    [InlineData("lib/v=1/", "with/a.txt")]
    [InlineData("lib/v=1/a.txt=/", "a.txt")]
    [InlineData("s3://lib=/usr/share/", "usr/share/v=1/a.txt")]
    public void Shared_files_keep_their_names_below_the_prefix(string source, string path)
        => Assert.Equal(path, SharedFiles.Parse(source).PathOf("v=1/a.txt"));

    [Fact]
    public void Stored_shared_files_and_fingerprints_keep_their_format()
    {
        var packed = Convert.FromHexString("01" + "00000001" + "0000000161" + "0000000107");
        Assert.Equal(packed, SharedFiles.Pack(SharedFiles.Unpack(packed)));
        Assert.StartsWith("dd5c07f2dea4d359", Spec.Command!.FingerprintOf(new("key", "etag", 1)));
    }

    Answer Start(JobSpec spec)
        => _world.Ask(JobCalls.Start(new(spec, AppCalls.Read<UploadLease>(_world.Ask(FileCleanup.BeginUpload())).Id)));

    JobPart? Claim() => Ask<ClaimResponse>(JobCalls.Claim(CommandSpec.Serial)).Part;

    void List(JobPart part, int count, string? after)
    {
        var objects = Enumerable.Range(part.Job.Objects, count).Select(at => new AppObjectInfo($"in/{at}", "etag", 1));
        _world.Do(JobCalls.Report(part.ReportOf(PartStatus.Done) with { Page = new([.. objects], after) }));
    }

    void Report(JobPart part, PartStatus status)
        => _world.Do(JobCalls.Report(part.ReportOf(status, "why") with { Task = new() }));

    T Ask<T>(Call call) => JobJson.Default.Decode<T>(_world.Ask(call));
}

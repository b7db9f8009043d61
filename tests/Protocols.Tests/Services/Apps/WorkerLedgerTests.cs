using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class WorkerLedgerTests
{
    /// <summary>The most that a task costs at these workers.</summary>
    const ulong Limit = 213;

    static readonly JobWorker[] Workers = [.. "abc".Select(digit => new JobWorker(new(digit, 64), [], 1, 1_000))];

    readonly TriggerWorld _world = new();

    [Fact]
    public void A_worker_that_only_asks_for_money_gets_two_advances_a_day_from_all_jobs()
    {
        Start("1");
        Start("2");
        Assert.Equal([Limit, Limit, 2 * Limit, 2 * Limit],
            [Advance("1", 0), Advance("1", 0), Advance("1", Limit), Advance("2", 2 * Limit)]);
        _world.Sqs.Skip((int)(WorkerLedger.WriteOffMs / 1_000));
        Assert.Equal(3 * Limit, Advance("2", 2 * Limit));
    }

    [Fact]
    public void A_task_that_the_account_gives_up_allows_one_more_advance()
    {
        Start("1");
        Advance("1", Advance("1", 0));
        Assert.Equal(2 * Limit, Ask(WorkerCalls.WriteOff(new("1", new(Workers[0].Key, 7, 2 * Limit), Limit))).Due);
        Assert.Equal([3 * Limit, 3 * Limit], [Advance("1", 2 * Limit), Advance("1", 3 * Limit)]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_job_that_must_stop_waits_for_its_running_tasks_and_starts_no_others(bool isReported)
    {
        Start("1");
        var page = new JobPage([.. "abc".Select(name => new AppObjectInfo($"in/{name}", "", 1))], ListAfter: null);
        _world.Do(JobCalls.Report(Claim()!.ReportOf(PartStatus.Done) with { Page = page }));
        var (first, second) = (Claim()!, Claim()!);
        _world.Do(JobCalls.Report(first, PartStatus.Fatal, "why"));
        _world.Sqs.Skip(2);
        Assert.Equal((JobState.Running, null), (Job().State, Claim()));

        if (isReported)
            _world.Do(JobCalls.Report(second.ReportOf(PartStatus.Done) with { Task = new() }));
        else
            _world.Sqs.Skip(JobScheduler.LeaseMs / 1_000);
        Assert.Equal((JobState.Failed, "why", isReported ? 1 : 0), (Job().State, Job().Error, Job().Mapped));

        JobPart? Claim() => JobJson.Default
            .Decode<ClaimResponse>(_world.Ask(JobCalls.Claim(CommandSpec.Serial, JobPlace.Market))).Part;

        JobRow Job() => JobJson.Default.Decode<JobRow>(_world.Ask(JobCalls.Get(CommandSpec.App, "1")));
    }

    [Fact]
    public void Payments_continue_from_the_signed_total_and_end_at_the_budget()
    {
        Assert.Single(Start("1", budget: 1_000).Workers);
        var charge = new WorkerCharge("1", new(Workers[0].Key, OpenedAt: 7, Signed: 5_000), 600);
        Assert.False(Ask(WorkerCalls.Settle(charge)).Work.IsSpent);
        var (work, due) = Ask(WorkerCalls.Settle(charge));
        Assert.Equal((6_000UL, 1_000UL, true), (due, work.Cost, work.IsSpent));
        Assert.Equal(due, Advance("1", due));
    }

    [Fact]
    public void A_liar_is_neither_paid_trusted_nor_hired_by_any_job()
    {
        Start("1");
        Start("2");
        Ask(WorkerCalls.Expel(new("1", Workers[0].Key, new("key", "", "", "", ""))));

        var other = JobJson.Default.Decode<JobRow>(_world.Ask(JobCalls.Get(CommandSpec.App, "2")));
        Assert.True(other.NeedsAnotherRound);
        Assert.False(SpotChecks.Trusts(other, SpotChecks.LabelOf(Workers)));
        Assert.True(SpotChecks.Trusts(other, Workers[1].Id));
        Assert.Equal(0UL, Ask(WorkerCalls.Settle(new("2", new(Workers[0].Key, 7, 0), 20))).Due + Advance("2", 0));
        Assert.Equal([Workers[1].Key, Workers[2].Key], Start("3").Workers.Select(static one => one.Key));
    }

    JobWork Start(string id, ulong budget = 10_000)
    {
        var lease = AppCalls.Read<UploadLease>(_world.Ask(FileCleanup.BeginUpload()));
        var spec = new JobSpec(CommandSpec.App, id, new("data", "in/"), new("data", id), Rounds: 1)
        {
            Command = new(new("program", "ab", 1), [], TaskLimits.Default) { Market = new(budget, 1, 0) },
        };
        _world.Do(JobCalls.Start(new(spec, lease.Id)));
        return Ask(WorkerCalls.Hire(new(id, Workers, []))).Work;
    }

    ulong Advance(string job, ulong signed)
        => Ask(WorkerCalls.Advance(new(job, new(Workers[0].Key, OpenedAt: 7, signed), Limit))).Due;

    WorkUpdate Ask(Call call) => JobJson.Default.Decode<WorkUpdate>(_world.Ask(call));
}

using QuilActors.Actors;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>An account that stores nothing on the market, and rents holders only for its jobs.</summary>
[Trait("speed", "slow")]
public sealed class MarketJobTests : IDisposable
{
    const int Objects = 24;
    const ulong TaskCost = 20, RentBudget = 20 * SimMarket.RentPerMiB;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    static readonly MarketSpec Unchecked = new(Budget: 10_000, Copies: 1, CheckRate: 0);

    readonly SimApps _apps = new();
    readonly RecoveryWorld _sim;
    readonly SimWorkers _workers;
    readonly SimMarket _market;
    readonly List<JobRow> _jobs = [];

    public MarketJobTests()
    {
        (_workers, _sim) = (new(_apps), new(intervalSeconds: 600, holders: 0, apps: _apps));
        _market = new(_sim.World, _sim.Network) { Workers = _workers };
    }

    Bytes32 Account => new AccountKey(_sim.Network.ClusterKey.Span).PublicKey;

    public void Dispose() => _sim.Dispose();

    /// <summary>One history, because opening the market and the deals takes most of the time.</summary>
    [Fact]
    public void Jobs_pay_honest_workers_within_their_budgets_and_keep_nothing_of_a_caught_liar()
    {
        Open();
        PayForEachTask();
        StopAtTheBudget();
        RetryWithoutBlame();
        var liar = MissLiesWithoutChecks();
        CatchByACopy(liar);
        RecomputeWithinTheJob();

        var cost = _jobs.Aggregate(UInt128.Zero, static (sum, job) => sum + job.Work!.Cost);
        Until("the chain has paid the jobs' costs", () => _market.State.EscrowOf(Account).Vouchers.WorkPaid == cost);
        Assert.NotEqual(DealEnd.None, _market.State.DealOf(Account, liar.Identity.PublicKey)?.End);
    }

    [Fact]
    public void Cancelled_jobs_free_their_workers_and_their_allowances_return()
    {
        Open();
        var usual = _apps.TaskTime;
        _apps.TaskTime = TimeSpan.FromMinutes(14);
        for (var round = 1; round <= 10; round++)
        {
            Start(SpecOf("long", Unchecked));
            Until($"all workers compute in round {round}", () => _workers.Runs.Count == 3 * round);
            _sim.Serve(JobCalls.Cancel(CommandSpec.App, _jobs[^1].Spec.Id));
        }
        _apps.TaskTime = usual;
        Until("there is a notice", () => _market.State.Deals.Any(static deal => deal.Vouchers.ReleasedAt > 0));
        Run("next", Unchecked);
        Until("nothing is locked", () => _market.State.EscrowOf(Account).Vouchers.Locked == 0);
        Assert.Contains(_market.State.Deals, static deal => deal.End == DealEnd.None);
    }

    [Fact]
    public void A_job_that_runs_dry_says_why_and_no_result_is_paid_twice_after_a_top_up()
    {
        Open(funds: 10);
        Assert.Contains("lacks money", Run(SpecOf("dry", Unchecked), JobState.Failed).Error, StringComparison.Ordinal);

        Await(() => _market.PayAsync(Account, RentBudget + 350));
        var dry = Run(Cheap(SpecOf("dry", Unchecked)), JobState.Failed);
        Assert.Contains("lacks money", dry.Error, StringComparison.Ordinal);
        Assert.InRange(dry.Mapped, 1, Objects - 1);
        Assert.InRange(_market.State.EscrowOf(Account).Unlocked, RentBudget, UInt128.MaxValue);

        Await(() => _market.PayAsync(Account, 1_000_000));
        Run("dry", Unchecked);
        Assert.Equal((0, Objects), (WrongOutputs(), _jobs.Sum(PaidTasks)));
    }

    [Fact]
    public void Slow_objects_a_full_disk_and_a_full_quota_cost_one_result_each()
    {
        Open();
        var honest = _apps.Command;
        _apps.Command = (node, task) => honest(node, task) is var result && task.Input.Length == 1
            ? WasiResult.Failure(WasiOutcome.TimedOut, "") : result;
        var job = Run(SpecOf("slow", Unchecked), JobState.Failed);
        Assert.Equal((14, 10, Objects), (job.Mapped, job.Failed, PaidTasks(job)));

        // Now only the member misses the limit, and then only the workers, more often than they have advances.
        var late = WasiResult.Failure(WasiOutcome.TimedOut, "");
        _apps.Command = (node, task) => node == _sim.Member ? late : honest(node, task);
        Assert.Equal(10, PaidTasks(Run("slow", Unchecked)));
        _apps.Command = (node, task)
            => node != _sim.Member && task.Input.Span is [< (byte)'7'] ? late : honest(node, task);
        Run("tight", Unchecked);

        _apps.Command = (node, task) => honest(node, task) with { Log = "a warning" };
        _workers.Runs.Clear();
        Start(SpecOf("full", Unchecked));
        Until("a worker computes", () => _workers.Runs.Count > 0);
        _sim.Member.Blobs.IsAtReserve = true;
        _sim.Run(60);
        _sim.Member.Blobs.IsAtReserve = false;
        Assert.Equal(Objects, PaidTasks(Finish(JobState.Succeeded)));
        Assert.All(Enumerable.Range(0, Objects),
            i => Assert.Equal("a warning", _sim.Get(new TaskKeys(_jobs[^1].Spec, $"in/{i}").Log)));

        _sim.LimitBucket(1);
        var refused = Run(SimWorkers.JobOf("quota", "docs/in/23", "docs/quota/", Unchecked), JobState.Failed);
        Assert.Contains("quota", refused.Error, StringComparison.Ordinal);
        Assert.Equal(1, PaidTasks(refused));
    }

    static int PaidTasks(JobRow job) => job.Work!.Workers.Sum(static one => one.Tasks);

    /// <summary>Makes the advances small.</summary>
    static JobSpec Cheap(JobSpec spec)
        => spec with { Command = spec.Command! with { Limits = TaskLimits.Default with { Fuel = SimWorkers.Fuel } } };

    void Open(ulong funds = 1_000_000)
    {
        Await(_market.OpenAsync);
        for (var i = 0; i < 3; i++)
            Await(_market.AddSellerAsync);
        Await(() => _market.PayAsync(Account, funds));
        Until("all have offers", () => _market.State.Offers.Count == 3);
        _sim.Storage<PurchaseView>(new JoinMarket(_market.File.ToJson(), RentBudget));
        _sim.MakeBucket(AppNames.Bucket);
        for (var i = 0; i < Objects; i++)
            _sim.Put($"in/{i}", $"{i}");
    }

    void PayForEachTask()
    {
        var workers = Run("honest", Unchecked).Work!.Workers.Where(static one => one.Tasks > 0).ToList();
        Assert.Equal((0, Objects), (WrongOutputs(), workers.Sum(static one => one.Tasks)));
        Assert.All(workers, one => Assert.Equal((1, (ulong)one.Tasks * TaskCost), (one.Checks, one.Earned)));
        Assert.Equal(workers.Count, _workers.Runs.Count(node => node == _sim.Member));
        Assert.Equal(0UL, Run("honest", Unchecked).Work!.Cost);
    }

    void StopAtTheBudget()
    {
        var job = Run(Cheap(SpecOf("short", Unchecked with { Budget = 150 })), JobState.Failed);
        Assert.Contains("budget is spent", job.Error, StringComparison.Ordinal);
        Assert.Equal(150UL, job.Work!.Cost);
        Assert.Equal(Objects, PaidTasks(job) + PaidTasks(Run("short", Unchecked)));
    }

    void RetryWithoutBlame()
    {
        _workers.Faults[_sim.Holders[0].Node] = static _ => WasiResult.Failure(WasiOutcome.StackOverflow, "");
        var worker = Run("deep", Unchecked).Work!.Find($"{_sim.Holders[0].Identity.PublicKey}")!;
        Assert.Equal((0, 0UL, null), (WrongOutputs(), worker.Earned, worker.Mismatch));
    }

    SimHolder MissLiesWithoutChecks()
    {
        var (liar, runs) = (_sim.Holders[0], 0);
        _workers.Faults[liar.Node] = honest => runs++ == 0 ? honest : SimWorkers.Lie(honest);
        Assert.Empty(Run("lies", Unchecked).Work!.Liars);
        Assert.InRange(WrongOutputs(), 1, Objects);
        return liar;
    }

    void CatchByACopy(SimHolder liar)
    {
        var runs = 0;
        _workers.Faults[liar.Node] = honest => runs++ < 3 ? honest : honest with { Fuel = honest.Fuel + 1 };
        var work = Run("copies", Unchecked with { Copies = 2 }).Work!;
        Assert.Equal(liar.Identity.PublicKey, Assert.Single(work.Workers, one => one.Mismatch is not null).PublicKey);
        Assert.InRange(Run("lies", Unchecked).Reused, 1, Objects - 1);
        Assert.Equal(0, WrongOutputs());
    }

    void RecomputeWithinTheJob()
    {
        var runs = 0;
        _workers.Faults[_sim.Holders[1].Node] = honest => runs++ switch
        {
            0 => honest,
            < 4 => SimWorkers.Lie(honest),
            _ => WasiResult.Failure(WasiOutcome.Trap, ""),
        };
        Assert.Equal((2, 0), (Run("late", Unchecked).Round, WrongOutputs()));
    }

    JobSpec SpecOf(string output, MarketSpec market)
        => SimWorkers.JobOf($"{_jobs.Count}", "docs/in/", $"docs/{output}/", market);

    JobRow Run(string output, MarketSpec market) => Run(SpecOf(output, market), JobState.Succeeded);

    JobRow Run(JobSpec spec, JobState expected)
    {
        Start(spec);
        return Finish(expected);
    }

    void Start(JobSpec spec) => _jobs.Add(_sim.World.Await(
        () => SimCommandJobs.StartAsync(spec, new SimAppObjects(() => _sim.Actors.Files), AskAsync), Patience));

    JobRow Finish(JobState expected)
    {
        var spec = _jobs[^1].Spec;
        Until($"{spec.Out} is complete", () => !(_jobs[^1] = Get()).IsActive);
        Assert.True(_jobs[^1].State == expected, $"{_jobs[^1]}");
        return _jobs[^1];

        JobRow Get() => JobJson.Default.Decode<JobRow>(
            _sim.World.Await(() => AskAsync(JobCalls.Get(spec.App, spec.Id)), Patience));
    }

    Task<Answer> AskAsync(Call call) => new TableClient(_sim.Actors.Files).AskAsync(call, default);

    int WrongOutputs() => Enumerable.Range(0, Objects)
        .Count(i => _sim.Get(new TaskKeys(_jobs[^1].Spec, $"in/{i}").Folder + WasiResult.StandardOutput) != $"{i}");

    void Await(Func<Task> work) => _sim.World.Await(async () =>
    {
        await work();
        return true;
    }, Patience);

    void Until(string what, Func<bool> holds)
    {
        for (var end = _sim.World.Now + Patience; !holds(); _sim.Run(1))
        {
            if (_sim.World.Now > end)
            {
                Assert.Fail(string.Join<object>('\n', [what, .. _jobs.TakeLast(1), .. _market.State.Deals,
                    .. _jobs.SelectMany(static job => job.Work!.Workers), .. _sim.World.ToldLines]));
            }
        }
    }
}

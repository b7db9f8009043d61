using QuilActors.Actors;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Os.Services;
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
    const ulong TaskCost = 20;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);
    static readonly MarketSpec Unchecked = new(Budget: 10_000, Copies: 1, CheckRate: 0);

    readonly RecoveryWorld _sim;
    readonly SimWorkers _workers;
    readonly SimMarket _market;
    readonly List<JobRow> _jobs = [];

    public MarketJobTests()
    {
        var apps = new SimApps();
        (_workers, _sim) = (new(apps), new(intervalSeconds: 600, holders: 0, apps: apps));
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

    void Open()
    {
        Await(_market.OpenAsync);
        for (var i = 0; i < 3; i++)
            Await(_market.AddSellerAsync);
        Await(() => _market.PayAsync(Account, 1_000_000));
        Until("all have offers", () => _market.State.Offers.Count == 3);
        _sim.Storage<PurchaseView>(new JoinMarket(_market.File.ToJson(), 20 * SimMarket.RentPerMiB));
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
        var spec = SpecOf("short", Unchecked with { Budget = 150 });
        var limits = TaskLimits.Default with { Fuel = SimWorkers.Fuel };
        var job = Run(spec with { Command = spec.Command! with { Limits = limits } }, JobState.Failed);
        Assert.Contains("budget is spent", job.Error, StringComparison.Ordinal);
        Assert.Equal(150UL, job.Work!.Cost);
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
        var os = _sim.Actors.Files;
        _jobs.Add(_sim.World.Await(
            () => SimCommandJobs.StartAsync(spec, new SimAppObjects(() => os), AskAsync), Patience));
        Until($"{spec.Out} is complete", () => !(_jobs[^1] = Get()).IsActive);
        Assert.True(_jobs[^1].State == expected, $"{_jobs[^1]}");
        return _jobs[^1];

        Task<Answer> AskAsync(Call call) => new TableClient(os).AskAsync(call, default);

        JobRow Get() => JobJson.Default.Decode<JobRow>(
            _sim.World.Await(() => AskAsync(JobCalls.Get(spec.App, spec.Id)), Patience));
    }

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

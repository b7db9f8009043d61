using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>The choice of workers and of checks, against the rates in the manual.</summary>
public sealed class CheatingRateTests
{
    const int Trials = 2_000;

    static readonly MarketSpec Usual = new(Budget: 10_000, Copies: 1, MarketSpec.DefaultCheckRate);
    static readonly WasiResult Honest = new(WasiOutcome.Ok, 0, 1, []), Wrong = Honest with { Fuel = 2 };
    static readonly OfferAddresses Public = new(Reach.Everywhere, SeparatesSubnets: true);

    readonly Random _random = new(1);

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void Nineteen_lies_pass_on_average_however_rarely_a_worker_lies(int oneIn)
    {
        var passed = Enumerable.Range(0, Trials).Select(_ => LiesUntilCaught(oneIn)).ToList();
        Assert.InRange(passed.Average(), 17.5, 20.5);
        Assert.InRange(passed.Count(static lies => lies >= 60) / (double)Trials, 0.03, 0.06);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void Colluders_win_the_unchecked_tasks_of_which_they_get_both_copies(double checkRate)
    {
        var work = new JobWork([.. Enumerable.Range(0, 8).Select(WorkerIn)], []);
        var wins = Enumerable.Range(0, Trials).Count(_ =>
        {
            var results = TakeCopies(work).ConvertAll(one => work.Workers.Take(4).Contains(one) ? Wrong : Honest);
            return !SpotChecks.IsDue(new(1, Copies: 2, checkRate), results, false, Bytes) && results[0] == Wrong;
        });
        Assert.Equal(4.0 / 8 * 3 / 7 * (1 - checkRate), wins / (double)Trials, tolerance: 0.03);
    }

    [Fact]
    public void Copies_never_share_a_subnet() => Assert.Single(TakeCopies(new([WorkerIn(1), WorkerIn(1)], [])));

    [Fact]
    public void Only_offers_with_the_engine_a_usual_price_and_a_subnet_of_their_own_are_drawn()
    {
        var usual = new ComputeOffer(1_000, default, 1_000);
        StorageOffer[] offers = [OfferIn(1, usual), OfferIn(1, usual), OfferIn(2, usual with { FuelPrice = 2_001 }),
            OfferIn(3, usual with { EngineId = new(Bytes(32)) }), OfferIn(4, default)];

        var drawn = Assert.Single(ChoiceOf(Usual).Candidates(new([], []), new HashSet<Bytes32>(), 5, Bytes));

        Assert.Equal(WorkerChoice.CoresMax, drawn.Cores);
        Assert.Null(ChoiceOf(Usual).Problem);
        Assert.Null(ChoiceOf(Usual with { Copies = 3 }).Problem);
        Assert.Contains("but 3 do", ChoiceOf(Usual with { Copies = 4 }).Problem, StringComparison.Ordinal);
        Assert.Contains("raise --budget", ChoiceOf(Usual with { Budget = 800 }).Problem, StringComparison.Ordinal);

        WorkerChoice ChoiceOf(MarketSpec market)
            => new(offers, Public, new(new("program", "ab", 1), [], TaskLimits.Default) { Market = market }, default);
    }

    int LiesUntilCaught(int oneIn) => Enumerable.Range(0, int.MaxValue)
        .Select(_ => _random.Next(oneIn) == 0 ? Wrong : Honest)
        .TakeWhile(result => !SpotChecks.IsDue(Usual, [result], false, Bytes) || result == Honest)
        .Count(static result => result == Wrong);

    List<JobWorker> TakeCopies(JobWork work)
    {
        var (pool, taken) = (new WorkerPool(work, Public), new List<JobWorker>());
        pool.Take(taken, default, Bytes);
        pool.Take(taken, default, Bytes);
        return taken;
    }

    JobWorker WorkerIn(int subnet) => new($"{new Bytes32(Bytes(32))}", [$"/ip4/11.0.{subnet}.1/tcp/1"], 1, 1);

    StorageOffer OfferIn(int subnet, ComputeOffer compute)
        => new(new(Bytes(32)), WorkerIn(subnet).Addresses, 1 << 30, 1, 1) { Compute = compute };

    byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}

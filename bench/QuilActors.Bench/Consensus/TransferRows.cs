using System.Globalization;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Routes;

namespace QuilActors.Bench.Consensus;

/// <summary>Bursts of transfers on four nodes, with one signer and with one for each transfer. The variable
/// QUIL_BENCH_PROGRAM names the program to measure instead of this build, QUIL_BENCH_OTHER another version that takes
/// turns with it, and QUIL_BENCH_TRANSFERS the size of a burst.</summary>
static class TransferRows
{
    const int Rounds = 3, Turns = 2, FewCoins = 10_000, ManyCoins = 200_000, Queries = 24;

    /// <summary>Enough for final earnings.</summary>
    const int PastFrames = 32;

    static readonly int Count = int.Parse(
        Environment.GetEnvironmentVariable("QUIL_BENCH_TRANSFERS") ?? "3000", CultureInfo.InvariantCulture);

    static string? Program => Environment.GetEnvironmentVariable("QUIL_BENCH_PROGRAM");

    /// <summary>The cost of a transfer, and the time of queries.</summary>
    public static BenchResult[] Costs(Action<string> note)
    {
        using var network = Started(Program);
        using var load = new RequestLoad(network);
        var checks = new List<double> { CheckMicroseconds() };
        var rounds = Bursts(load, Rounds, note, () => checks.Add(CheckMicroseconds()));
        var sent = 2.0 * (Rounds + 1) * Count;
        BenchResult[] counts =
        [
            new("verifications-per-transfer", Counter(network, "verified requests") / sent, ""),
            new("executions-per-transfer", Counter(network, "executed requests") / sent, ""),
        ];
        var few = Balance(FewCoins);
        var many = Balance(ManyCoins);
        var check = new BenchResult("signature-check", Interleaved.Median(checks), "us");
        var one = Row("transfer-cpu-one-signer", rounds.Select(static two => two.One.ProcessorMicroseconds), "us");
        var all = Row("transfer-cpu-many-signers", rounds.Select(static two => two.Many.ProcessorMicroseconds), "us");
        var slowest = rounds.Max(static round => Math.Max(
            round.One.SlowestQuery.TotalMilliseconds, round.Many.SlowestQuery.TotalMilliseconds));
        return
        [
            .. Rates("requests-4-nodes", rounds), check, one.To(check).AtMost(6), all.To(check).AtMost(6),
            (one with { Name = "one-signer-to-many" }).To(all).AtMost(1.2),
            new BenchResult("slowest-balance-in-burst", slowest, "ms",
                slowest / ConsensusProfile.Devnet.SlotMilliseconds, "slot").AtMost(0.5),
            few, many.To(few).AtMost(2), .. counts,
        ];

        BenchResult Balance(int coins)
        {
            load.MakeCoins(coins);
            return new BenchResult($"balance-{coins}-coins", load.QueryAfterChange(Queries).TotalMilliseconds, "ms");
        }
    }

    /// <summary>The rates of both versions. Each turn has a new network, so that only one runs at a time.</summary>
    public static BenchResult[] Versus(Action<string> note)
    {
        if (Environment.GetEnvironmentVariable("QUIL_BENCH_OTHER") is not { } other)
        {
            note("no comparison: QUIL_BENCH_OTHER does not name the program of another version");
            return [];
        }
        List<(Burst One, Burst Many)> ours = [], theirs = [];
        for (var turn = 0; turn < Turns; turn++)
        {
            ours.AddRange(Turn(Program));
            theirs.AddRange(Turn(other));
        }
        var baselines = Rates("other", theirs);
        return [.. Rates("this", ours).Zip(baselines, static (row, to) => row.To(to).AtLeast(5)), .. baselines];

        (Burst One, Burst Many)[] Turn(string? program)
        {
            note($"starts {program ?? "this build"}");
            using var network = Started(program);
            using var load = new RequestLoad(network);
            return Bursts(load, Rounds - 1, note, static () => { });
        }
    }

    static ChainNetwork Started(string? program)
    {
        var network = new ChainNetwork(TimeSpan.FromSeconds(PastFrames), program);
        try
        {
            network.Start(network.All, new PastFrames(network.Genesis, network.Members, PastFrames));
            return network;
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    /// <summary>After a round that is not counted, in which the runtime compiles the code.</summary>
    static (Burst One, Burst Many)[] Bursts(RequestLoad load, int rounds, Action<string> note, Action afterRound)
    {
        load.MakeCoins(Math.Max(FewCoins, Count));
        List<(Burst, Burst)> bursts = [];
        for (var round = 0; round <= rounds; round++)
        {
            bursts.Add((Noted("one signer", load.GiveAway(Count)), Noted($"{Count} signers", load.TakeBack())));
            afterRound();
        }
        return [.. bursts.Skip(1)];

        Burst Noted(string kind, Burst burst)
        {
            note($"{kind}: {burst.Rate:0} transfers a second, {burst.ProcessorMicroseconds:0} us each on a node, "
                + $"slowest balance {burst.SlowestQuery.TotalMilliseconds:0} ms");
            return burst;
        }
    }

    static BenchResult[] Rates(string name, IReadOnlyList<(Burst One, Burst Many)> rounds) =>
    [
        Row(name, rounds.Select(static round => round.One.Rate), "1/s"),
        Row($"{name}-many-signers", rounds.Select(static round => round.Many.Rate), "1/s"),
    ];

    static BenchResult Row(string name, IEnumerable<double> values, string unit)
        => new(name, Interleaved.Median(values), unit);

    /// <summary>The processor time of one Ed25519 verification.</summary>
    static double CheckMicroseconds()
    {
        const int checks = 200;
        var (seed, message) = (RandomNumberGenerator.GetBytes(Ed25519.SeedBytes), RandomNumberGenerator.GetBytes(32));
        var (key, signature) = (Ed25519.PublicKeyFromSeed(seed), Ed25519.Sign(seed, message));
        return Interleaved.Medians(5, () =>
        {
            for (var i = 0; i < checks; i++)
                _ = Ed25519.Verify(key, message, signature);
        })[0] * 1e6 / checks;
    }

    /// <summary>The average of a counter of the nodes' coordinators; zero for a version without it.</summary>
    static double Counter(ChainNetwork network, string name) => network.All.Average(node => double.Parse(
        ChainNetwork.AnswerOf(node, ActorRoutes.Inspect.With(
            ActorRoutes.Path, $"/user/consensus/filter-{network.Genesis.ShortFilter}"))
            ?.State.FirstOrDefault(value => value.Name == name)?.Value ?? "0", CultureInfo.InvariantCulture));
}

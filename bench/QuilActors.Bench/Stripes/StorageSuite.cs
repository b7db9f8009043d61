using System.Security.Cryptography;
using QuilActors.Bench.S3;
using QuilActors.Protocols.Tests.Stripes;

namespace QuilActors.Bench.Stripes;

/// <summary>The erasure code against ISA-L, and downloads from holders against downloads from a member's disk.
/// </summary>
sealed class StorageSuite : IBenchSuite
{
    const int Objects = 8, ObjectBytes = 32 << 20, Clients = 4, WarmUpRounds = 6, Rounds = 7;
    static readonly TimeSpan StripingMax = TimeSpan.FromMinutes(10);

    public string Name => "storage";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        if (!IsaL.IsInstalled)
            note(IsaL.Missing);
        return [.. EncodeBench.Run(new(4, 6), goal: 0.9), .. EncodeBench.Run(new(10, 30)), .. Downloads(note)];
    }

    static BenchResult[] Downloads(Action<string> note)
    {
        note("starting one member with six holders, and one without");
        using var withHolders = new LocalNetwork(1, "--holders", "6");
        using var alone = new LocalNetwork(1);
        using S3Client striped = withHolders.Connect(), unstriped = alone.Connect();
        var content = new Content(RandomNumberGenerator.GetBytes(ObjectBytes));
        foreach (var client in (S3Client[])[striped, unstriped])
        {
            client.CreateBucket("bench");
            RateOf(path => client.Put(path, content));
        }
        note("waiting until the member has released its copies");
        WaitForStripes(withHolders);

        Func<double>[] reads =
            [() => RateOf(path => striped.Get(path, content)), () => RateOf(path => unstriped.Get(path, content))];
        Interleaved.Rates(WarmUpRounds, reads);
        OperationCosts ofStriped = new(withHolders), ofUnstriped = new(alone);
        var rates = Interleaved.Rates(
            Rounds, () => ofStriped.Round(reads[0], Objects), () => ofUnstriped.Round(reads[1], Objects));
        var reference = new BenchResult("get-unstriped", rates[1], "MB/s");
        return
        [
            new BenchResult("get-striped", rates[0], "MB/s").To(reference).AtLeast(0.45), reference,
            .. ofStriped.Rows("get-striped"), .. ofUnstriped.Rows(reference.Name),
        ];
    }

    static double RateOf(Action<string> request)
    {
        var last = 0;
        return S3Suite.Rate(Objects, () => request($"/bench/{Interlocked.Increment(ref last)}"), Clients)
            * ObjectBytes / 1e6;
    }

    static void WaitForStripes(LocalNetwork network)
    {
        network.Ask("storage", "code", "4/6");
        var deadline = DateTime.UtcNow + StripingMax;
        while ((long)network.Ask("fs", "df")["storedBytes"]! > 1 << 20)
        {
            if (DateTime.UtcNow > deadline)
                throw new InvalidOperationException("the benchmark is void: the member still has its blocks");
            Thread.Sleep(TimeSpan.FromSeconds(5));
        }
    }
}

using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Bench.S3;

namespace QuilActors.Bench.Idle;

/// <summary>What the busiest of three nodes uses while no client is active. Needs Linux and its <c>ss</c>.</summary>
sealed class IdleSuite(string name, int megabytes) : IBenchSuite
{
    const int Objects = 20;
    const double SentMegabytesMax = 60;

    /// <summary>The window includes one chain snapshot, which is written every 128 frames.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(60), Window = TimeSpan.FromSeconds(128);

    public string Name => name;

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note($"storing {megabytes} MB on three nodes");
        using var network = new LocalNetwork();
        Store(network);
        // The first queue starts the service table, and with it Raft's heartbeats.
        network.Ask("queue", "create", "idle");
        note($"waiting {Settling.TotalSeconds} s, then measuring for {Window.TotalSeconds} s");
        Thread.Sleep(Settling);
        var before = network.Ask("status");
        var rows = Measure(ProcessUsage.ChildrenOf(network.ProcessId));
        var after = network.Ask("status");
        var (accepted, missed) = (Growth("proofsAccepted"), Growth("proofsMissed"));
        note($"n1 answered {accepted} challenges and missed {missed}");
        // A busy machine makes fewer than 20 a minute, and sends correspondingly less.
        return accepted > missed ? [.. rows, new("proofs", 60 * accepted / Growth("uptimeSeconds"), "per minute")]
            : throw new InvalidOperationException("the benchmark is void: the nodes did not prove their storage");

        double Growth(string field) => (double)after[field]! - (double)before[field]!;
    }

    void Store(LocalNetwork network)
    {
        using var s3 = network.Connect();
        s3.CreateBucket("idle");
        for (var i = 0; i < Objects; i++)
            s3.Put($"/idle/{i}", new Content(RandomNumberGenerator.GetBytes(1_000_000 / Objects * megabytes)));
    }

    static BenchResult[] Measure(int[] nodes)
    {
        var watch = Stopwatch.StartNew();
        var (before, loopback) = (Array.ConvertAll(nodes, ProcessUsage.Of), ProcessUsage.LoopbackBytes());
        Thread.Sleep(Window);
        var elapsed = watch.Elapsed;
        var after = Array.ConvertAll(nodes, ProcessUsage.Of);
        return
        [
            Hourly("sent", Most(usage => usage.SentBytes)).AtMost(SentMegabytesMax),
            Hourly("loopback-per-node", (double)(ProcessUsage.LoopbackBytes() - loopback) / nodes.Length),
            Hourly("disk-writes", Most(usage => usage.WrittenBytes)),
            Hourly("file-reads", Most(usage => usage.ReadBytes)),
            new("processor", 100 * Most(usage => usage.Processor.Ticks) / elapsed.Ticks, "% of a core"),
            new("memory", after.Max(usage => usage.ResidentBytes) / (double)(1 << 20), "MiB"),
        ];

        double Most(Func<ProcessUsage, long> counter)
            => after.Zip(before, (last, first) => counter(last) - counter(first)).Max();

        BenchResult Hourly(string row, double bytes) => new(row, bytes / 1e6 / elapsed.TotalHours, "MB/h");
    }
}

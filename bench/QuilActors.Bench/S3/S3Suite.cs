using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace QuilActors.Bench.S3;

/// <summary>Clients of one gateway of a local network, in turns with a bare disk and a bare server.</summary>
sealed class S3Suite : IBenchSuite
{
    const int Clients = 16, Few = 1_000, ListRounds = 5;
    static readonly Load Small = new("small", 1_000, Each: 2_000, Rounds: 4, "files/s", 1, PutBar: 300, GetBar: 1_000);
    static readonly Load Large = new(
        "large", 64 << 20, Each: Clients, Rounds: 3, "MB/s", (64 << 20) / 1e6, PutBar: 60, GetBar: 150);

    public string Name => "s3";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("starting a local network");
        using var network = new LocalNetwork();
        using var s3 = network.Connect();
        BenchResult[] results =
            [.. Measure(Small, network, s3, note), .. Lists(s3, note), .. Measure(Large, network, s3, note)];
        note($"{s3.Refused} requests were sent again after a 503");
        return results;
    }

    /// <summary>Each round writes new objects, or reads others than the one before.</summary>
    static BenchResult[] Measure(Load load, LocalNetwork network, S3Client s3, Action<string> note)
    {
        var (written, read) = (0, 0);
        var content = new Content(RandomNumberGenerator.GetBytes(load.Bytes));
        using var server = new BareServer(content.Bytes);
        using var bare = network.Connect(server.Address);
        s3.CreateBucket(load.Name);
        OperationCosts puts = new(network), gets = new(network);
        var rates = Interleaved.Rates(load.Rounds,
            () => puts.Round(() => Rate(load.Each, () => s3.Put(Next(ref written), content)), load.Each),
            () => WriteSynced(network.Folder, load.Each, content.Bytes));
        BenchResult put = Row("put", rates[0]), fsync = Row("fsync", rates[1]);
        rates = Interleaved.Rates(load.Rounds,
            () => gets.Round(() => Rate(load.Each, () => s3.Get(Next(ref read), content)), load.Each),
            () => Rate(load.Each, () => bare.Get("/", content)));
        BenchResult get = Row("get", rates[0]), kestrel = Row("kestrel", rates[1]);
        return
        [
            put.AtLeast(load.PutBar).To(fsync), fsync, get.AtLeast(load.GetBar).To(kestrel), kestrel,
            .. puts.Rows(put.Name), .. gets.Rows(get.Name),
        ];

        string Next(ref int last) => $"/{load.Name}/{Interlocked.Increment(ref last)}";

        BenchResult Row(string what, double rate)
        {
            note($"{what}-{load.Name}: {rate * load.Scale:0} {load.Unit}");
            return new($"{what}-{load.Name}", rate * load.Scale, load.Unit);
        }
    }

    /// <summary>All keys of a bucket, page by page, by one client.</summary>
    static BenchResult[] Lists(S3Client s3, Action<string> note)
    {
        var (many, written, content) = (Small.Each * (Small.Rounds + 1), 0, new Content([1]));
        s3.CreateBucket("few");
        Rate(Few, () => s3.Put($"/few/{Interlocked.Increment(ref written)}", content));
        var rates = Interleaved.Rates(ListRounds, () => List("few", Few), () => List(Small.Name, many));
        note($"list-{Few}: {1_000 / rates[0]:0} ms, list-{many}: {1_000 / rates[1]:0} ms");
        var reference = new BenchResult($"list-{Few}", 1_000 / rates[0], "ms");
        return [reference, new BenchResult($"list-{many}", 1_000 / rates[1], "ms").To(reference).AtMost(12)];

        double List(string bucket, int keys)
        {
            var begun = Stopwatch.GetTimestamp();
            return s3.List(bucket) == keys
                ? 1 / Stopwatch.GetElapsedTime(begun).TotalSeconds
                : throw new InvalidOperationException($"the benchmark is void: the list of {bucket} is not whole");
        }
    }

    /// <summary>Files a second that are on the disk, as many at once as there are clients.</summary>
    static double WriteSynced(string folder, int files, byte[] bytes)
    {
        var (target, last) = (Directory.CreateDirectory(Path.Combine(folder, "synced")), 0);
        var rate = Rate(files, () =>
        {
            var name = Path.Combine(target.FullName, $"{Interlocked.Increment(ref last)}");
            using var file = File.OpenHandle(name, FileMode.CreateNew, FileAccess.Write);
            RandomAccess.Write(file, bytes, 0);
            RandomAccess.FlushToDisk(file);
        });
        target.Delete(recursive: true);
        return rate;
    }

    /// <summary>How often a second the clients together do something, each on a thread of its own.</summary>
    public static double Rate(int times, Action one, int clients = Clients)
    {
        var (left, begun) = (times, Stopwatch.GetTimestamp());
        Blocking.Wait([.. Enumerable.Range(0, clients).Select(_ => Task.Factory.StartNew(() =>
        {
            while (Interlocked.Decrement(ref left) >= 0)
                one();
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))]);
        return times / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    sealed record Load(
        string Name, int Bytes, int Each, int Rounds, string Unit, double Scale, double PutBar, double GetBar);

    /// <summary>Kestrel alone: each request gets the same bytes from memory.</summary>
    sealed class BareServer : IDisposable
    {
        readonly WebApplication _app;

        public BareServer(byte[] bytes)
        {
            var parts = bytes.Chunk(S3Client.BufferBytes).ToArray();
            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
            _app = builder.Build();
            _app.Run(async context =>
            {
                context.Response.ContentLength = bytes.Length;
                foreach (var part in parts)
                    await context.Response.Body.WriteAsync(part, context.RequestAborted);
            });
            Blocking.Wait(_app.StartAsync());
        }

        public string Address => _app.Urls.Single();
        public void Dispose() => Blocking.Wait(_app.DisposeAsync().AsTask());
    }
}

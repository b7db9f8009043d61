using QuilActors.Bench.S3;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Bench.Objects;

/// <summary>The resident memory of one node with 50,000 and with 500,000 objects. The last 10,000 are uploaded, and the
/// others are written to its journal and blob store beforehand, which takes a fraction of the time.</summary>
sealed class MemorySuite : IBenchSuite
{
    const string Bucket = "many", Mebibytes = "MiB";
    const int Few = 50_000, Many = 500_000, Uploaded = 10_000, Clients = 32;
    const double RatioMax = 1.3;

    /// <summary>An idle node returns spare memory every 30 s.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(65);
    static readonly Content Body = new(new byte[100]);

    public string Name => "memory";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        var (few, many) = (Measure(Few, note), Measure(Many, note));
        return [.. few, .. many.Zip(few, static (row, other)
            => row.Unit == Mebibytes ? row.To(other).AtMost(RatioMax) : row.To(other))];
    }

    static List<BenchResult> Measure(int objects, Action<string> note)
    {
        var rows = new List<BenchResult>();
        using var network = new LocalNetwork(nodes: 1);
        using var s3 = network.Connect();
        note($"writing {objects - Uploaded} objects");
        Seed(network, s3, objects - Uploaded);
        note("starting the node");
        using (var node = new MeasuredNode(network.FirstNode))
            MeasureUploads(node, s3, objects, Add);
        using (var node = new MeasuredNode(network.FirstNode))
            MeasureRestart(node, s3, objects, Add);
        return rows;

        void Add(string name, double value, string unit)
        {
            rows.Add(new BenchResult($"{name}-{objects / 1000}k", value, unit));
            note($"{rows[^1].Name}: {value:0.00} {unit}");
        }
    }

    static void Seed(LocalNetwork network, S3Client s3, int objects)
    {
        s3.CreateBucket(Bucket);
        network.Stop();
        var home = new DevnetLayout(network.Folder, 1, network.FirstNode.GatewayPort);
        var seeder = new ObjectSeeder(home, Bucket, Body.Bytes);
        Blocking.Wait(seeder.WriteAsync(Enumerable.Range(0, objects).Select(KeyOf)));
    }

    static void MeasureUploads(MeasuredNode node, S3Client s3, int objects, Action<string, double, string> add)
    {
        node.AwaitCommitted(BytesOf(objects - Uploaded));
        AwaitObject(node, s3, 0);
        var (next, before, samples) = (objects - Uploaded - 1, node.Processor, new List<double>());
        var uploads = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => Task.Factory.StartNew(() =>
        {
            while (Interlocked.Increment(ref next) is var number && number < objects)
                s3.Put($"/{Bucket}/{KeyOf(number)}", Body);
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        node.Await(() =>
        {
            samples.Add(node.ResidentMebibytes);
            return uploads.IsCompleted;
        });
        Blocking.Wait(uploads);
        add("uploading", samples.Average(), Mebibytes);
        add("put-processor", (node.Processor - before).TotalMilliseconds / Uploaded, "ms");
        node.AwaitCommitted(BytesOf(objects));
        Thread.Sleep(Settling);
        add("running", node.ResidentMebibytes, Mebibytes);
        add("running-peak", node.PeakMebibytes, Mebibytes);
    }

    static void MeasureRestart(MeasuredNode node, S3Client s3, int objects, Action<string, double, string> add)
    {
        AwaitObject(node, s3, objects - 1);
        add("start-processor", node.Processor.TotalSeconds, "s");
        if (s3.List(Bucket) != objects)
            throw new InvalidOperationException("the benchmark is void: the listing lacks objects");
        Thread.Sleep(Settling);
        add("restarted", node.ResidentMebibytes, Mebibytes);
        add("restarted-peak", node.PeakMebibytes, Mebibytes);
    }

    static void AwaitObject(MeasuredNode node, S3Client s3, int number) => node.Await(() =>
    {
        s3.Get($"/{Bucket}/{KeyOf(number)}", Body);
        return true;
    });

    static long BytesOf(long objects) => objects * (Body.Bytes.Length + BlockCipher.TagBytes);

    // Keys in random order are the worst case for the index of names.
    static string KeyOf(int number) => $"photos/{number * 2_654_435_761L & uint.MaxValue:x8}/{number:d7}.jpg";
}

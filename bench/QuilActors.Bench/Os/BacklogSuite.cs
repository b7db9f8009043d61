using System.Diagnostics;
using QuilActors.Bench.Objects;
using QuilActors.Bench.S3;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.Os;

/// <summary>The resident memory of one node with 200 MiB and with 2 GiB of waiting messages of 1 KiB.</summary>
sealed class BacklogSuite : IBenchSuite
{
    const string QueueUrl = "backlog", Count = "ApproximateNumberOfMessages", Mebibytes = "MiB";
    const int BodyBytes = 1_024, BatchSize = 10, Clients = 32, Few = 204_800, Many = 2_097_160;
    const double RatioMax = 1.5;

    /// <summary>An idle node returns spare memory every 30 s.</summary>
    static readonly TimeSpan Settling = TimeSpan.FromSeconds(65);
    static readonly string Body = new('x', BodyBytes);

    public string Name => "backlog";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        using var network = new LocalNetwork(nodes: 1);
        var layout = DevnetFile.Read(network.Folder)!;
        using var client = new JsonClient(new Uri(layout.Nodes[0].GatewayUrl), AccessKey.Read(layout.AccessKeyFile));
        Blocking.Wait(client.CallAsync("sqs", "CreateQueue", new { QueueName = QueueUrl }));
        network.Stop();
        var (few, many) = (Measure(Few, "200m"), Measure(Many, "2g"));
        return [.. few, .. many.Zip(few, static (row, other)
            => row.Unit == Mebibytes ? row.To(other).AtMost(RatioMax) : row.To(other))];

        List<BenchResult> Measure(int messages, string size)
        {
            var rows = new List<BenchResult>();
            using (var node = new MeasuredNode(network.FirstNode))
                MeasureSends(node, client, messages, Add);
            using (var node = new MeasuredNode(network.FirstNode))
                MeasureRestart(node, client, messages, Add);
            return rows;

            void Add(string name, double value, string unit)
            {
                rows.Add(new BenchResult($"{name}-{size}", value, unit));
                note($"{rows[^1].Name}: {value:0.00} {unit}");
            }
        }
    }

    static void MeasureSends(MeasuredNode node, JsonClient client, int messages, Action<string, double, string> add)
    {
        var missing = messages - AwaitCount(node, client);
        var entries = Enumerable.Range(0, BatchSize).Select(Id => new { Id, MessageBody = Body });
        var (watch, samples) = (Stopwatch.StartNew(), new List<double>());
        var sends = Parallel.ForAsync(0, missing / BatchSize, new ParallelOptions { MaxDegreeOfParallelism = Clients },
            async (_, _) => await client.CallAsync("sqs", "SendMessageBatch", new { QueueUrl, Entries = entries }));
        node.Await(() =>
        {
            samples.Add(node.ResidentMebibytes);
            return sends.IsCompleted;
        });
        Blocking.Wait(sends);
        add("send", missing / watch.Elapsed.TotalSeconds, "messages/s");
        add("sending", samples.TakeLast(10).Average(), Mebibytes);
        Thread.Sleep(Settling);
        add("running", node.ResidentMebibytes, Mebibytes);
        add("running-peak", node.PeakMebibytes, Mebibytes);
    }

    static void MeasureRestart(MeasuredNode node, JsonClient client, int messages, Action<string, double, string> add)
    {
        if (AwaitCount(node, client) < messages
            || $"{Blocking.Get(client.CallAsync("sqs", "PeekMessages", new { QueueUrl }))["Messages"]![0]!["Body"]}"
                != Body)
            throw new InvalidOperationException("the benchmark is void: the queue lacks messages");
        add("start-processor", node.Processor.TotalSeconds, "s");
        add("start-peak", node.PeakMebibytes, Mebibytes);
    }

    static int AwaitCount(MeasuredNode node, JsonClient client)
    {
        var (count, request) = (0, new { QueueUrl, AttributeNames = Count });
        node.Await(() => int.TryParse(
            $"{Blocking.Get(client.CallAsync("sqs", "GetQueueAttributes", request))["Attributes"]![Count]}",
            out count));
        return count;
    }
}

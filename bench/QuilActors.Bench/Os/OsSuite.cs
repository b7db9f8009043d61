using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Bench.Journal;
using QuilActors.Bench.S3;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.Os;

/// <summary>Clients of the queues and keys of a local network, in turns with a bare journal and the bare library. Three
/// nodes and their clients share the machine that each reference has alone.</summary>
sealed class OsSuite : IBenchSuite
{
    const int Clients = 64, BodyBytes = 256, Rounds = 3;
    const string QueueUrl = "bench";

    static readonly TimeSpan Slice = TimeSpan.FromSeconds(1), Watch = TimeSpan.FromSeconds(8);

    public string Name => "os";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("starting a local network");
        using var network = new LocalNetwork();
        var layout = DevnetFile.Read(network.Folder)!;
        using var client = new JsonClient(new Uri(layout.Nodes[0].GatewayUrl), AccessKey.Read(layout.AccessKeyFile));
        Blocking.Wait(client.CallAsync("sqs", "CreateQueue", new { QueueName = QueueUrl }));
        var body = new string('x', BodyBytes);
        var batch = new { QueueUrl, Entries = Enumerable.Range(0, 10).Select(Id => new { Id, MessageBody = body }) };
        var sends = new OperationCosts(network);

        note("the chain, idle and under load");
        var idle = new BenchResult("slot-idle", Slot(layout.Nodes[0], () => Thread.Sleep(Watch)), "ms");
        var loaded = new BenchResult("slot-loaded", Slot(layout.Nodes[0], () => Rate(Clients, Watch, Send)), "ms");
        note("queues");
        var rates = Interleaved.Rates(Rounds, () => sends.Round(() => Rate(Clients, Slice, Send)),
            () => 10 * Rate(Clients, Slice, _ => client.CallAsync("sqs", "SendMessageBatch", batch)),
            () => Journal(Clients), () => Journal(1));
        BenchResult grouped = new("journal-64", rates[2], "events/s"), single = new("journal-1", rates[3], "events/s");
        note("messages");
        var messages = MqttSuite.Compare(layout, note);
        note("keys");
        return
        [
            new BenchResult("sqs-send-64", rates[0], "messages/s").To(grouped).AtLeast(0.5),
            new BenchResult("sqs-batch-64", rates[1], "messages/s").To(grouped), grouped, single, .. messages,
            .. Signing(client, "kms-sign", "ECC_NIST_P256", "ECDSA_SHA_256",
                () => ECDsa.Create(ECCurve.NamedCurves.nistP256),
                (key, message) => key.SignData(message, HashAlgorithmName.SHA256)),
            .. Signing(client, "kms-sign-rsa", "RSA_3072", "RSASSA_PSS_SHA_256", () => RSA.Create(3_072),
                (key, message) => key.SignData(message, HashAlgorithmName.SHA256, RSASignaturePadding.Pss)),
            loaded.To(idle).AtMost(1.2), idle, .. sends.Rows("sqs-send-64"),
        ];

        Task Send(int _)
        {
            sends.Count();
            return client.CallAsync("sqs", "SendMessage", new { QueueUrl, MessageBody = body });
        }

        double Journal(int together) => RawSqlite.Write(
            Path.Combine(network.Folder, $"{Guid.NewGuid()}.db"), together, 100 * together, 1, new byte[BodyBytes]);
    }

    /// <summary>The library signs on all processors, as the node may.</summary>
    static BenchResult[] Signing<T>(
        JsonClient client, string name, string spec, string algorithm, Func<T> create, Action<T, byte[]> sign)
        where T : IDisposable
    {
        var asked = new { KeyId = "alias/" + name, Message = new byte[BodyBytes], SigningAlgorithm = algorithm };
        Blocking.Wait(client.CallAsync(
            "kms", "CreateKey", new { AliasName = asked.KeyId, KeySpec = spec, KeyUsage = "SIGN_VERIFY" }));
        var keys = Enumerable.Range(0, Environment.ProcessorCount).Select(_ => create()).ToList();
        var rates = Interleaved.Rates(Rounds, () => Rate(Clients, Slice, _ => client.CallAsync("kms", "Sign", asked)),
            () => Rate(keys.Count, Slice / 4, worker =>
            {
                sign(keys[worker], asked.Message);
                return Task.CompletedTask;
            }));
        keys.ForEach(key => key.Dispose());
        var bare = new BenchResult(name + "-bare", rates[1], "signatures/s");
        return [new BenchResult(name, rates[0], bare.Unit).To(bare).AtLeast(0.8), bare];
    }

    static double Rate(int workers, TimeSpan length, Func<int, Task> once)
    {
        var (watch, done) = (Stopwatch.StartNew(), 0);
        Blocking.Wait(Task.WhenAll(Enumerable.Range(0, workers).Select(worker => Task.Run(async () =>
        {
            for (; watch.Elapsed < length; Interlocked.Increment(ref done))
                await once(worker);
        }))));
        return done / watch.Elapsed.TotalSeconds;
    }

    /// <summary>Milliseconds from frame to frame meanwhile, by their stamps.</summary>
    static double Slot(NodeLayout node, Action meanwhile)
    {
        using var admin = new HttpClient(Cli.Shell.UnixSocketHandler.To(node.AdminSocket));
        var first = Head();
        meanwhile();
        var last = Head();
        var frames = (long)last["number"]! - (long)first["number"]!;
        return (frames == 0 ? Watch : ((DateTime)last["timestamp"]! - (DateTime)first["timestamp"]!) / frames)
            .TotalMilliseconds;

        JsonNode Head()
            => JsonNode.Parse(Blocking.Get(admin.GetStringAsync("http://localhost/api/v1/status")))!["head"]!;
    }
}

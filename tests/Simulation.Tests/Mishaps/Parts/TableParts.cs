using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Records in the service table that one call writes and another finds.</summary>
sealed class TablePart(string name, Cluster cluster, Func<string, Call> write, Func<string, Call> find)
    : Part(name, cluster)
{
    const long LifetimeDays = 90;

    public static IEnumerable<Part> All(Cluster cluster) =>
    [
        new TablePart("MQTT", cluster,
            topic => Call.Of("ipc", "Publish", new() { ["Topic"] = topic, ["Text"] = topic, ["Retain"] = true }),
            topic => Call.Of("ipc", "GetRetained", new() { ["Topic"] = topic })),
        new TablePart("shared settings", cluster,
            path => SettingsCalls.Change(
                new(new Dictionary<string, string>(), new Dictionary<string, string?> { [path] = "on" })),
            _ => SettingsCalls.Get()),
        new TablePart("users", cluster,
            user => Call.Of("iam", "CreateUser", new() { ["UserName"] = user }),
            user => Call.Of("iam", "GetUser", new() { ["UserName"] = user })),
        new TablePart("admin tokens", cluster,
            token => AdminTokenCalls.Create(token, token, "all", LifetimeDays * TimeSpan.SecondsPerDay, "root"),
            AdminTokenCalls.Find),
        new TablePart("certificates", cluster,
            host => CertificateCalls.Complete(new(host, "order"), Certificate), _ => CertificateCalls.Watch(null)),
    ];

    static IssuedCertificate Certificate
    {
        get
        {
            var start = new Instant(NodeClock.StartUtcTicks).UnixMilliseconds;
            return new("chain", [1], "ca", start, start + (LifetimeDays * TimeSpan.MillisecondsPerDay));
        }
    }

    public override Task WriteAsync(SimNode node, string record) => CallAsync(node, write(record));

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => WhereAsync(wanted, async one
        => (await CallAsync(node, find(one))).ToJsonString().Contains($"\"{one}\"", StringComparison.Ordinal));
}

sealed class KmsPart(Cluster cluster) : Part("KMS keys", cluster)
{
    readonly Dictionary<string, (string Id, string Material)> _keys = [];

    public override async Task WriteAsync(SimNode node, string record)
    {
        var material = Convert.ToBase64String(Cluster.World.Stream(Name).Bytes(32));
        var made = await CallAsync(node, Call.Of(Call.Inner, KeyService.Keep, new() { ["Material"] = material }));
        _keys[record] = ($"{made["KeyMetadata"]!["KeyId"]}", material);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => WhereAsync(wanted, async id =>
    {
        var lent = await CallAsync(node, Call.Of(Call.Inner, KeyService.Lend,
            new() { ["KeyId"] = _keys[id].Id, ["For"] = "Encrypt", ["Context"] = new JsonObject() }));
        return $"{lent["Material"]}" == _keys[id].Material;
    });
}

/// <summary>No message is ever deleted, so each read also needs the visibility timeouts of the last one to end.
/// </summary>
sealed class QueuePart(Cluster cluster) : Part("queues", cluster)
{
    const string Queue = "jobs";

    public override Task SetUpAsync(SimNode node) => SqsAsync(node, "CreateQueue", new()
    {
        ["QueueName"] = Queue,
        ["Attributes"] = new JsonObject { ["MessageRetentionPeriod"] = $"{14 * TimeSpan.SecondsPerDay}" },
    });

    public override Task WriteAsync(SimNode node, string record)
        => SqsAsync(node, "SendMessage", new() { ["MessageBody"] = record });

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var bodies = new List<string>();
        await Cluster.SleepAsync(1.5);
        while (await SqsAsync(node, "ReceiveMessage", new() { ["MaxNumberOfMessages"] = 10, ["VisibilityTimeout"] = 1 })
            is var received && received["Messages"] is JsonArray { Count: > 0 } messages)
            bodies.AddRange(messages.Select(static message => $"{message!["Body"]}"));
        return bodies;
    }

    Task<JsonObject> SqsAsync(SimNode node, string action, JsonObject input)
    {
        input["QueueUrl"] = Queue;
        return CallAsync(node, Call.Of("sqs", action, input));
    }
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Records in the service table that one call writes and another finds.</summary>
sealed class TablePart(
    string name, Cluster cluster, Func<string, Call> write, Func<string, Call> find, Func<string, Call> delete)
    : Part(name, cluster)
{
    const string Tokens = "admin tokens";
    const long TokenDays = 400;

    public override bool IsRestored => Name != Tokens;

    public static IEnumerable<Part> All(Cluster cluster) =>
    [
        new TablePart("MQTT", cluster, topic => Retain(topic, topic),
            topic => Call.Of("ipc", "GetRetained", new() { ["Topic"] = topic }), topic => Retain(topic, "")),
        new TablePart("users", cluster, OnUser("CreateUser"), OnUser("GetUser"), OnUser("DeleteUser")),
        new TablePart(Tokens, cluster,
            token => AdminTokenCalls.Create(token, token, "all", TokenDays * TimeSpan.SecondsPerDay, "root"),
            AdminTokenCalls.Find, AdminTokenCalls.Revoke),
        new CertificatePart(cluster),
    ];

    public override Task WriteAsync(SimNode node, string record) => CallAsync(node, write(record));

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => WhereAsync(wanted, async one
        => (await CallAsync(node, find(one))).ToJsonString().Contains($"\"{one}\"", StringComparison.Ordinal));

    public override Task DeleteAsync(SimNode node, string record) => DeleteByAsync(node, delete(record));

    static Call Retain(string topic, string text)
        => Call.Of("ipc", "Publish", new() { ["Topic"] = topic, ["Text"] = text, ["Retain"] = true });

    static Func<string, Call> OnUser(string action) => user => Call.Of("iam", action, new() { ["UserName"] = user });
}

/// <summary>Each record is the host of a certificate.</summary>
sealed class CertificatePart(Cluster cluster) : Part("certificates", cluster)
{
    const long LifeMs = 6 * TimeSpan.MillisecondsPerDay;

    public override bool Expires => true;

    public override Task WriteAsync(SimNode node, string record)
    {
        var now = new Instant(Cluster.Nodes[^1].ClockState.Utc(Cluster.World.Ticks)).UnixMilliseconds;
        var issued = new IssuedCertificate("chain", [1], "ca", now, now + LifeMs);
        return CallAsync(node, CertificateCalls.Complete(new(record, "order"), issued));
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var hosts = new List<string>();
        for (CertificateChanges? page = null; page?.HasMore != false;)
        {
            page = CertificateCalls.Read<CertificateChanges>(
                await Cluster.CallAsync(node, CertificateCalls.Watch(page?.Revision)));
            hosts.AddRange(page.Changed.Select(static row => row.Host));
        }
        return hosts;
    }
}

/// <summary>Each record is the value of a setting, which the table and the server's files must both have. There are few
/// settings, so that of a deleted record is reused.</summary>
sealed class SettingsPart(Cluster cluster, SimSettings servers) : Part("shared settings", cluster)
{
    readonly Dictionary<string, int> _paths = [];

    public override Task WriteAsync(SimNode node, string record)
    {
        _paths[record] = Enumerable.Range(0, int.MaxValue).Except(_paths.Values).First();
        return SetAsync(node, $"path{_paths[record]}={record}");
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var shared = (await SetAsync(node)).Settings?.Values.Values.Select(static one => one.Text) ?? [];
        return servers.FilesOf(node).SharedValues().Values.Where(shared.Contains);
    }

    public override async Task DeleteAsync(SimNode node, string record)
    {
        await SetAsync(node, $"path{_paths[record]}=");
        _paths.Remove(record);
    }

    async Task<SettingsState> SetAsync(SimNode node, params string[] pairs)
        => Expect<SettingsState>(await Cluster.RunAsync(node, _ => servers.FilesOf(node).SetAsync(pairs)));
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

    public override Task DeleteAsync(SimNode node, string record) => !_keys.TryGetValue(record, out var key)
        ? Task.CompletedTask
        : DeleteByAsync(
            node, Call.Of("kms", "ScheduleKeyDeletion", new() { ["KeyId"] = key.Id, ["PendingWindowInDays"] = 7 }));
}

/// <summary>No message is ever deleted, so each read also needs the visibility timeouts of the last one to end.
/// </summary>
sealed class QueuePart(Cluster cluster) : Part("queues", cluster)
{
    const string Queue = "jobs";

    public override bool Expires => true;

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

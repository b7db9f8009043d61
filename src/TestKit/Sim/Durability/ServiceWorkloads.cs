using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Keys;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Concurrent clients of a FIFO queue, of KMS and of a lease.</summary>
sealed class ServiceWorkloads(Cluster cluster)
{
    public const string InOrder = "messages-in-order", KeysSurvive = "keys-survive", TokensRise = "lease-tokens-rise";
    public const string Delivered = "message-delivered", KeyUsed = "key-used", Granted = "lease-granted";

    const string Queue = "jobs.fifo", Lease = "lease";
    const int LeaseSeconds = 4;

    /// <summary>Allows for clock drift and for rounding to milliseconds.</summary>
    static readonly TimeSpan LeaseMin = TimeSpan.FromSeconds(LeaseSeconds - 0.01);
    static readonly string[] Groups = ["group-a", "group-b"];

    readonly List<(string Id, string Material)> _keys = [];
    string _padding = "";

    /// <summary>Sends more than it receives, so that every fault meets a backlog.</summary>
    public void AddQueue(WorkloadSettings settings)
    {
        cluster.SetUp(Queue, async node => !(await SqsAsync(node, "CreateQueue",
            new() { ["QueueName"] = Queue, ["Attributes"] = new JsonObject { ["FifoQueue"] = true } })).IsRefusal);
        cluster.AddClients(settings, random => random.Chance(0.55) ? SendAsync(random) : ReceiveAsync(random));
        cluster.Audits.Add(DrainAsync);
    }

    /// <summary>The same with messages so large that each has a page of its own.</summary>
    public void AddPagedQueue(WorkloadSettings settings)
    {
        _padding = new string('-', 66_000);
        AddQueue(settings);
    }

    /// <summary>Creates keys and reads them back. Some are scheduled for destruction in seven days.</summary>
    public void AddKeys(WorkloadSettings settings)
    {
        cluster.AddClients(settings, random => _keys.Count == 0 || random.Chance(0.5)
            ? CreateKeyAsync(random) : ReadKeyAsync(cluster.Pick(random), random.Pick(_keys)));
        cluster.Audits.Add(async () => (await Task.WhenAll(
                cluster.Nodes.SelectMany(node => _keys.Select(key => ReadKeyAsync(node, key)))))
            .FirstOrDefault(read => !read.IsOk) is { } failed ? $"a key is unreadable: {failed}" : null);
    }

    public void AddLeases(WorkloadSettings settings) => cluster.AddClients(settings, async random =>
    {
        var node = cluster.Pick(random);
        var grant = cluster.Begin(Lease, OperationKind.Write, node);
        var answer = await cluster.CallAsync(node, "lease", "Acquire",
            new() { ["Name"] = Lease, ["Owner"] = cluster.NewName("owner-"), ["TtlSeconds"] = LeaseSeconds });
        if (!cluster.Finish(grant, answer))
            return;
        var token = (long)answer.Open()["Token"]!;
        grant.Value = $"{token}";
        cluster.World.Hit(Granted);
        cluster.Check(TokensRise, Lease, HistoryChecks.Lease(cluster.History(Lease), LeaseMin));
        if (random.Chance(0.3))
            return;
        node = cluster.Pick(random);
        cluster.Finish(cluster.Begin(Lease, OperationKind.Remove, node, grant.Value),
            await cluster.CallAsync(node, "lease", "Release", new() { ["Name"] = Lease, ["Token"] = token }));
    });

    async Task SendAsync(SimRandom random)
    {
        var (node, group) = (cluster.Pick(random), random.Pick(Groups));
        var body = cluster.NewName($"{group}.");
        cluster.Finish(cluster.Begin(group, OperationKind.Write, node, body), await SqsAsync(node, "SendMessage", new()
        {
            ["MessageBody"] = _padding + body,
            ["MessageGroupId"] = group,
            ["MessageDeduplicationId"] = body,
        }));
    }

    /// <returns>Null if a message was received; otherwise the reason.</returns>
    async Task<string?> ReceiveAsync(SimRandom random)
    {
        var node = cluster.Pick(random);
        var receive = new Operation(OperationKind.Read, node.Name, cluster.World.Now);
        var answer = await SqsAsync(node, "ReceiveMessage", new() { ["VisibilityTimeout"] = 5 });
        if (!cluster.Finish(receive, answer) || answer.Open()["Messages"]?[0] is not { } message)
            return receive.Remark ?? "the queue has no visible message";
        receive.Value = ((string)message["Body"]!)[_padding.Length..];
        var group = receive.Value.Split('.')[0];
        cluster.History(group).Add(receive);
        cluster.World.Hit(Delivered);
        cluster.Check(InOrder, group, HistoryChecks.Fifo(cluster.History(group)));
        // A consumer that dies before it deletes the message.
        if (!cluster.IsPastHorizon && random.Chance(0.1))
            return null;
        node = cluster.Pick(random);
        cluster.Finish(cluster.Begin(group, OperationKind.Remove, node, receive.Value),
            await SqsAsync(node, "DeleteMessage", new() { ["ReceiptHandle"] = (string?)message["ReceiptHandle"] }));
        return null;
    }

    async Task<string?> DrainAsync()
    {
        foreach (var group in Groups)
        {
            while (HistoryChecks.Undelivered(cluster.History(group)) is { } send)
            {
                if (await ReceiveAsync(cluster.World.Stream("drain")) is { } reason)
                    return $"{cluster.Suspect = group} has not delivered {send}: {reason}";
            }
        }
        return null;
    }

    Task<Answer> SqsAsync(SimNode node, string action, JsonObject input)
    {
        input["QueueUrl"] = Queue;
        return cluster.CallAsync(node, "sqs", action, input);
    }

    async Task CreateKeyAsync(SimRandom random)
    {
        var (node, material) = (cluster.Pick(random), Convert.ToBase64String(random.Bytes(32)));
        var create = new Operation(OperationKind.Write, node.Name, cluster.World.Now) { Value = material };
        var answer = await cluster.CallAsync(node, Call.Inner, KeyService.Keep, new() { ["Material"] = material });
        if (!cluster.Finish(create, answer))
            return;
        var id = (string)answer.Open()["KeyMetadata"]!["KeyId"]!;
        cluster.History(id).Add(create);
        _keys.Add((id, material));
        if (!random.Chance(0.3))
            return;
        cluster.Finish(cluster.Begin(id, OperationKind.Remove, node, "in 7 days"), await cluster.CallAsync(
            node, "kms", "ScheduleKeyDeletion", new() { ["KeyId"] = id, ["PendingWindowInDays"] = 7 }));
    }

    async Task<Operation> ReadKeyAsync(SimNode node, (string Id, string Material) key)
    {
        var read = cluster.Begin(key.Id, OperationKind.Read, node);
        // A rotation after a theft adds a version, and must keep the first.
        var answer = await cluster.CallAsync(node, Call.Inner, KeyService.Lend,
            new() { ["KeyId"] = key.Id, ["Version"] = 1, ["For"] = "Encrypt", ["Context"] = new JsonObject() });
        if (cluster.Finish(read, answer))
        {
            read.Value = (string)answer.Open()["Material"]!;
            cluster.World.Hit(KeyUsed);
        }
        else if (answer.Code is "NotFoundException" or "KMSInvalidStateException")
        {
            // A key that awaits its destruction exists, but cannot be used.
            read.Value = answer.Code == "NotFoundException" ? Operation.Absent : key.Material;
            read.Finish(OperationResult.Ok, cluster.World.Now);
        }
        cluster.Check(KeysSurvive, key.Id, HistoryChecks.Register(cluster.History(key.Id)));
        return read;
    }
}

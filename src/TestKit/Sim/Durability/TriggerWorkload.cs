using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Concurrent clients that send messages and upload objects, and the app that they trigger. Its handler takes
/// time, and sometimes fails a first attempt.</summary>
sealed class TriggerWorkload(Cluster cluster, AppDeployments deployments)
{
    public const string App = "worker", InOrder = "triggers-in-order";
    public const string MessageHandled = "message-triggered", UploadHandled = "upload-triggered",
        Retried = "trigger-retried";

    const string Standard = "tasks", Fifo = "orders.fifo", Bucket = "uploads";

    static readonly string[] Groups = ["orders-a", "orders-b"];

    readonly ObjectClient _objects = new(cluster);
    readonly SimRandom _random = cluster.World.Stream("trigger-handler");

    public void Add(WorkloadSettings settings)
    {
        AppTrigger[] triggers =
            [new(TriggerKind.Queue, Standard), new(TriggerKind.Queue, Fifo), new(TriggerKind.Bucket, Bucket)];
        deployments.Add(new() { Name = App, Main = "index.js", Triggers = triggers }, HandleAsync, breaks: _ => true);
        cluster.AddClients(settings, random => random.Below(4) switch
        {
            0 => UploadAsync(cluster.Pick(random), settings.Bytes),
            1 => SendAsync(cluster.Pick(random), null),
            _ => SendAsync(cluster.Pick(random), random.Pick(Groups)),
        });
        cluster.Audits.Add(AuditAsync);
    }

    /// <summary>A message's body or an object's key. It starts with the name of its history.</summary>
    static string ValueOf(Input message) => message.Text("source") != "bucket" ? message.Required("body")
        : $"{JsonNode.Parse(message.Required("body", int.MaxValue))!["Records"]![0]!["s3"]!["object"]!["key"]}";

    async Task SendAsync(SimNode node, string? group)
    {
        var body = cluster.NewName($"{group ?? Standard}.");
        cluster.Finish(cluster.Begin(group ?? Standard, OperationKind.Write, node, body),
            await cluster.CallAsync(node, "sqs", "SendMessage", new()
            {
                ["QueueUrl"] = group is null ? Standard : Fifo,
                ["MessageBody"] = body,
                ["MessageGroupId"] = group,
                ["MessageDeduplicationId"] = group is null ? null : body,
            }));
    }

    async Task UploadAsync(SimNode node, int bytes)
    {
        var upload = cluster.Begin(Bucket, OperationKind.Write, node, cluster.NewName($"{Bucket}."));
        var put = await _objects.PutAsync(node, new(Bucket, upload.Value), _objects.NewValue(bytes));
        upload.Finish(put.Result, put.End);
    }

    async Task<GuestMessage> HandleAsync(SimGuest guest)
    {
        await guest.SleepAsync(_random.Uniform(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
        var messages = guest.Event.Objects("messages");
        foreach (var (index, message) in messages.Index())
        {
            if (message.Text("attempts") == "1" && !cluster.IsPastHorizon && _random.Chance(0.05))
            {
                cluster.World.Hit(Retried);
                return _random.Chance(0.5) ? throw new SimTrapException(CallOutcome.Trap)
                    : GuestMessage.Of(new() { ["retry"] = messages.Skip(index).ToJson(one => one.Required("id")) });
            }
            Record(guest.Node, ValueOf(message));
        }
        return SimGuest.Output();
    }

    /// <summary>Handling a message counts as a delete with an unknown outcome, since it may be delivered again.
    /// </summary>
    void Record(SimNode node, string value)
    {
        var subject = value.Split('.')[0];
        cluster.Begin(subject, OperationKind.Read, node, value).Finish(OperationResult.Ok, cluster.World.Now);
        if (Groups.Contains(subject))
            cluster.Check(InOrder, subject, HistoryChecks.Fifo(cluster.History(subject)));
        cluster.Begin(subject, OperationKind.Remove, node, value);
        cluster.World.Hit(subject == Bucket ? UploadHandled : MessageHandled);
    }

    async Task<string?> AuditAsync()
    {
        foreach (var subject in (string[])[Standard, .. Groups, Bucket])
        {
            if (HistoryChecks.Undelivered(cluster.History(subject)) is { } write)
                return $"{cluster.Suspect = subject} has not triggered the app for {write}";
        }
        return await deployments.BacklogAsync(Standard, Fifo, AppNames.EventQueue(App), AppNames.DeadLetterQueue(App));
    }
}

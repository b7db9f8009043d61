using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Concurrent clients that add to the counters of <see cref="CounterApp"/> by calls, sends and alarms.
/// </summary>
sealed class ActorWorkload(Cluster cluster, AppDeployments deployments)
{
    public const string CountOnce = "additions-count-once";
    public const string Called = "actor-called", Sent = "actor-send-handled", AlarmFired = "actor-alarm-fired",
        RolledBack = "actor-rolled-back", RanAgain = "actor-ran-again";

    static readonly string[] Ids = ["ann", "b/ö b", ".."];

    /// <summary>By message id.</summary>
    readonly Dictionary<string, (string Counter, Addition Addition)> _messages = [];
    readonly HashSet<string> _started = [];

    public void Add(WorkloadSettings settings)
    {
        deployments.Add(CounterApp.Manifest, guest =>
        {
            if (guest.Event.Text("method") == "add" && !_started.Add($"{guest.Json![0]}"))
                cluster.World.Hit(RanAgain);
            return CounterApp.HandleAsync(guest);
        }, breaks: guest => guest.Event.Text("method") is "add" or "alarm");
        cluster.AddClients(settings, random => (random.Pick(Ids), random.Below(20)) switch
        {
            (var id, < 6) => WriteAsync(random, id, "add", Called),
            (var id, < 10)
                => Task.WhenAll(WriteAsync(random, id, "add", Called), WriteAsync(random, id, "add", Called)),
            (var id, < 13) => WriteAsync(random, id, "add", Sent),
            (var id, < 15) => WriteAsync(random, id, "arm", AlarmFired),
            (var id, < 16) => WriteAsync(random, id, "fail", RolledBack),
            var (id, _) => ReadAsync(cluster.Pick(random), id),
        });
        cluster.Audits.Add(AuditAsync);
    }

    static string SubjectOf(string id) => $"counter {id}";

    /// <summary>The token starts with the name of the event that its arrival in the queue proves.</summary>
    async Task WriteAsync(SimRandom random, string id, string method, string hit)
    {
        var (node, token) = (cluster.Pick(random), cluster.NewName($"{hit}."));
        var write = cluster.Begin(SubjectOf(id), OperationKind.Write, node, token);
        var op = hit == Sent ? ActorMessage.SendOp : ActorMessage.CallOp;
        Finish(id, write, await InvokeAsync(node, CounterApp.Request(id, method, token, op)));
        if (hit == RolledBack && write.Result == OperationResult.Aborted)
            cluster.World.Hit(RolledBack);
    }

    async Task<Operation> ReadAsync(SimNode node, string id)
    {
        var read = cluster.Begin(SubjectOf(id), OperationKind.Read, node);
        Finish(id, read, await InvokeAsync(node, CounterApp.Request(id, "total")));
        return read;
    }

    async Task<JsonNode> InvokeAsync(SimNode node, JsonObject request)
    {
        var call = await cluster.RunAsync(
            node, async actors => await SimApps.InvokeAsync(actors.Files, CounterApp.Name, request)) as AppCallResult;
        return call is { IsOk: true } ? SimGuest.JsonOf(call.Output)!
            : new JsonObject { ["code"] = ActorReply.OutcomeUnknown, ["message"] = call?.Detail ?? "no answer" };
    }

    void Finish(string id, Operation operation, JsonNode output)
    {
        operation.Finish((string?)output["code"] switch
        {
            null => OperationResult.Ok,
            ActorReply.OutcomeUnknown or nameof(CallOutcome.TimedOut) => OperationResult.Unknown,
            _ => OperationResult.Aborted,
        }, cluster.World.Now);
        operation.Total = (int?)output["result"];
        operation.Remark = operation.IsOk ? output["result"]?.ToString() : $"{output["code"]}: {output["message"]}";
        cluster.Check(CountOnce, SubjectOf(id), CounterChecks.Responses(cluster.History(SubjectOf(id))));
    }

    async Task<string?> AuditAsync()
    {
        var missing = await deployments.BacklogAsync(
            AppNames.ActorQueue(CounterApp.Name), AppNames.DeadLetterQueue(CounterApp.Name));
        await DrainAsync();
        foreach (var (index, id) in Ids.Index())
        {
            if (await AuditAsync(cluster.Nodes[index % cluster.Nodes.Count], id) is { } incomplete)
                missing ??= $"{cluster.Suspect ??= SubjectOf(id)} {incomplete}";
        }
        return missing ?? await deployments.BacklogAsync(CounterApp.Queue);
    }

    async Task<string?> AuditAsync(SimNode node, string id)
    {
        var (history, read) = (cluster.History(SubjectOf(id)), await ReadAsync(node, id));
        var ledger = await InvokeAsync(node, CounterApp.Request(id, "records", className: CounterApp.Ledger));
        if (read.Total is not { } total || ledger["result"]?.AsArray().GetValues<int>().ToList() is not { } records)
            return $"is unreadable: {read} {ledger["message"]}";
        var messages = _messages.Values.Where(one => one.Counter == id).Select(one => one.Addition).ToList();
        cluster.Check(
            CountOnce, SubjectOf(id), CounterChecks.Messages(history, messages) ?? CounterChecks.Records(records));
        return CounterChecks.Missing(history, messages, total, records.Count);
    }

    async Task DrainAsync()
    {
        while (await SqsAsync("ReceiveMessage", "MaxNumberOfMessages", 10) is { IsRefusal: false } answer
            && answer.Open()["Messages"] is JsonArray messages)
        {
            foreach (var message in messages)
            {
                var body = JsonNode.Parse($"{message!["Body"]}")!;
                _messages[$"{message["MessageId"]}"] = ($"{body[0]}", new($"{body[1]}", (int)body[2]!));
                cluster.World.Hit($"{body[1]}".Split('.')[0]);
            }
            await SqsAsync("DeleteMessageBatch", "Entries", messages.ToJson(one
                => new JsonObject { ["Id"] = $"{one!["MessageId"]}", ["ReceiptHandle"] = $"{one["ReceiptHandle"]}" }));
        }
    }

    Task<Answer> SqsAsync(string action, string field, JsonNode value)
        => cluster.CallAsync(
            cluster.Nodes[0], "sqs", action, new() { ["QueueUrl"] = CounterApp.Queue, [field] = value });
}

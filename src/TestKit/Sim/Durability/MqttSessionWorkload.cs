using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>QoS 1 publishers, and a subscriber that resumes its persistent session for each message. The subscriber
/// speaks the hub protocol, as a new hub each time, so its connections end by takeover or by an expired lease.
/// </summary>
sealed class MqttSessionWorkload(Cluster cluster)
{
    public const string Delivered = "session-delivered";

    const string Topic = "orders/new";
    const long Link = 1;

    static readonly HubCommand Connect = new(HubCommandKind.Connect, Link)
    {
        Greeting = new("subscriber", Call.Root, IsClean: false, uint.MaxValue, WillDelaySeconds: 0, ReceiveMax: 1),
    };

    long _lastHub;

    public void Add(WorkloadSettings settings)
    {
        var subscribe = new HubCommand(HubCommandKind.Subscribe, Link) { Filter = Topic, Subscription = new(Qos: 1) };
        cluster.SetUp(Topic, async node => CodesOf(await SendAsync(node, ++_lastHub, 1, Connect, subscribe)) is [_, _]);
        cluster.AddClients(settings, random => random.Chance(0.55) ? PublishAsync(random) : ReceiveAsync(random));
        cluster.Audits.Add(DrainAsync);
    }

    static byte[] CodesOf(Answer answer) => answer.IsRefusal ? [] : HubCalls.Read<Receipt>(answer).Codes;

    async Task PublishAsync(SimRandom random)
    {
        var (node, text) = (cluster.Pick(random), cluster.NewName("order-"));
        cluster.Finish(cluster.Begin(Topic, OperationKind.Write, node, text),
            await cluster.CallAsync(node, "ipc", "Publish", new() { ["Topic"] = Topic, ["Text"] = text }));
    }

    /// <returns>Null if a message was received; otherwise the reason.</returns>
    async Task<string?> ReceiveAsync(SimRandom random)
    {
        var (node, hub) = (cluster.Pick(random), ++_lastHub);
        var receive = new Operation(OperationKind.Read, node.Name, cluster.World.Now);
        if (CodesOf(await SendAsync(node, hub, 1, Connect)) is not [var code])
            return "the subscriber cannot connect";
        cluster.Check(ServiceWorkloads.InOrder, Topic,
            (Reason)code == HubCommand.Present ? null : $"{node} did not resume the session: code {code}");
        var answer = await cluster.CallAsync(node, HubCalls.Of(new Fetch(hub, After: 0)));
        if (!cluster.Finish(receive, answer) || HubCalls.ReadResponse(answer) is not { Deliveries: [var one, ..] } all)
            return receive.Remark ?? "the session has no message";
        receive.Value = Encoding.UTF8.GetString(Publication.Decode(all.Messages[one.Message]).Payload);
        cluster.History(Topic).Add(receive);
        cluster.World.Hit(Delivered);
        cluster.Check(ServiceWorkloads.InOrder, Topic, HistoryChecks.Fifo(cluster.History(Topic)));
        // Sometimes the subscriber dies before its PUBACK.
        if (cluster.IsPastHorizon || !random.Chance(0.1))
            await AcknowledgeAsync(node, hub, one.Number, receive.Value);
        return null;
    }

    async Task AcknowledgeAsync(SimNode node, long hub, long delivery, string text)
    {
        var remove = cluster.Begin(Topic, OperationKind.Remove, node, text);
        var answer = await SendAsync(node, hub, 2, new HubCommand(HubCommandKind.Done, Link) { Number = delivery });
        if (answer.IsRefusal || CodesOf(answer) is [(byte)Reason.Success])
            cluster.Finish(remove, answer);
        else
            remove.Finish(OperationResult.Aborted, cluster.World.Now);
    }

    async Task<string?> DrainAsync()
    {
        while (HistoryChecks.Undelivered(cluster.History(Topic)) is { } publish)
        {
            if (await ReceiveAsync(cluster.World.Stream("session-drain")) is { } reason)
                return $"{cluster.Suspect = Topic} has not delivered {publish}: {reason}";
        }
        return null;
    }

    Task<Answer> SendAsync(SimNode node, long hub, long number, params HubCommand[] commands)
        => cluster.CallAsync(node, HubCalls.Of(new Batch(hub, number, Seen: 0, commands)));
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>A service table with one app, in which a test plays the part of the pollers.</summary>
sealed class TriggerWorld
{
    public const string Name = "my-shop", Events = "app-my-shop-events", Dead = "app-my-shop-dead";

    public TriggerWorld(long bytesMax = 512 << 20)
        => Sqs = new(new TableWorld(1, bytesMax: bytesMax) { Quotas = new(Queue: bytesMax) }, "sqs");

    public Caller Sqs { get; }

    public TableWorld Table => Sqs.World;

    public DeployedApp App => AppCalls.ReadApp(Ask(AppCalls.Get(Name)));

    public IEnumerable<string> Keys => Table.Leader.Log.Rows.Under("").Select(row => row.Key);

    public Answer Ask(Call call) => Sqs.Node.Ask(call);

    public void Do(Call call) => Ask(call).Open();

    public Answer TryDeploy(params AppTrigger[] triggers)
        => Ask(AppCalls.Deploy(new() { Name = Name, Main = "index.js", Triggers = triggers }));

    public void Deploy(params AppTrigger[] triggers) => TryDeploy(triggers).Open();

    public void Send(string queue, string body, string? group = null, int hops = 0) => Sqs.Do("SendMessage", new
    {
        QueueUrl = queue,
        MessageBody = body,
        MessageGroupId = group,
        MessageDeduplicationId = group is null ? null : body,
        Hops = hops,
    });

    public void Publish(string topic, byte[] payload, int hops = 0)
        => (Sqs with { Service = "ipc" }).Do("Publish", new { Topic = topic, Payload = payload, Hops = hops });

    public IReadOnlyList<AppMessage> Receive(string queue = Events, int batchSize = 10)
        => TriggerJson.Default.Decode<ReceiveResponse>(Ask(TriggerCalls.Receive(App, queue, batchSize))).Messages;

    /// <summary>Receives a batch and settles it as a poller would after a call with this outcome.</summary>
    /// <param name="retry">The body of a message that the handler fails.</param>
    /// <returns>Each message's body and attempt, as in <c>a:1 b:1</c>.</returns>
    public string Handle(string queue = Events, CallOutcome outcome = CallOutcome.Ok, string? retry = null)
    {
        var messages = Receive(queue);
        var ids = messages.Where(one => one.Body == retry).ToJson(one => one.Id);
        var result = new GuestResult(outcome, "bad\0\nluck") { Output = GuestMessage.Of(new() { ["retry"] = ids }) };
        Do(TriggerCalls.Settle(App, new TriggerBatch(messages).SettlementsFor(result)));
        return string.Join(' ', messages.Select(one => $"{one.Body}:{one.Attempts}"));
    }

    public GuestMessage NextEvent() => new TriggerBatch(Receive()).ToEvent(Table.Account);

    public JsonArray Peek(string queue) => Sqs.Do("PeekMessages", new { QueueUrl = queue })["Messages"]!.AsArray();

    /// <summary>Waits up to 20 seconds.</summary>
    public SignalPage PollSignals(long cursor = 0)
        => TriggerJson.Default.Decode<SignalPage>(Ask(TriggerCalls.PollSignals(cursor)));
}

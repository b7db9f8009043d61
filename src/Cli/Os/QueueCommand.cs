using System.Text.Json.Nodes;

namespace QuilActors.Cli.Os;

/// <summary><c>quil queue</c>.</summary>
sealed class QueueCommand(CliContext context) : ServiceCommand(context, "sqs")
{
    readonly Argument<string> _queue = Word("queue", "queue name; FIFO queues end in .fifo");
    readonly Option<long?> _visibility = Seconds("--visibility", "how long a received message stays hidden");
    readonly Option<long?> _delay = Seconds("--delay", "delay before a message can be received, at most 15m");
    readonly Option<long?> _retention = Seconds("--retention", "how long messages are kept, 1m to 14d");
    readonly Option<string> _deadLetters = Text("--dead-letters",
        "dead-letter queue for messages that exceed --receives");
    readonly Option<int> _receives = NumberOption.Of("--receives",
        "number of receives before a message moves to the dead-letter queue", 1, 1_000, 5);

    public Command Build()
    {
        Symbol[] settings = [_queue, _visibility, _delay, _retention, _deadLetters, _receives];
        var to = Text("--to", "destination queue; defaults to each message's source queue");
        var count = NumberOption.Of("--count", "maximum number of messages, 1 to 100", 1, 100, 10, "-n");
        return Verb.Group("queue", "Manage and use message queues (SQS)",
            Of("ls", "List queues with their message counts", run => run.ListAsync("DescribeQueues", "Queues",
                Column("QUEUE", "Name"), Column("VISIBLE", "Visible", true), Column("IN FLIGHT", "InFlight", true),
                Column("DELAYED", "Delayed", true), Column("DEAD LETTERS", "DeadLetters"),
                Column("BYTES", "Bytes", true))),
            Of("create", "Create a queue", run => SetAsync(run, "CreateQueue", "is ready"), settings),
            Of("set", "Change a queue's attributes",
                run => SetAsync(run, "SetQueueAttributes", "is changed"), settings),
            Of("show", "Show a queue's attributes", async run => run.Show((await run.CallAsync(
                "GetQueueAttributes", In(run, new() { ["AttributeNames"] = "All" })))["Attributes"]!), _queue),
            Send(), Receive(),
            Of("peek", "Show the oldest messages without receiving them", async run => run.List(
                await MessagesAsync(run, "PeekMessages", new() { ["MaxNumberOfMessages"] = run.Get(count) }),
                Column("ID", "MessageId"), new("RECEIVED", one => $"{one["Attributes"]!["ApproximateReceiveCount"]}"),
                Column("BODY", "Body")), _queue, count),
            Of("purge", "Delete all messages in a queue",
                run => run.DoAsync("PurgeQueue", In(run, []), "purged"), _queue),
            Of("redrive", "Move messages out of a dead-letter queue",
                async run => await run.DoAsync("StartMessageMoveTask", new()
                {
                    ["SourceArn"] = await run.QueueArnAsync(run.Get(_queue)),
                    ["DestinationArn"] = run.Get(to) is { } other ? await run.QueueArnAsync(other) : null,
                }, "they are being moved; see `quil queue ls`"), _queue, to),
            Of("rm", "Delete a queue and its messages",
                run => run.DoAsync("DeleteQueue", In(run, []), "deleted"), _queue));
    }

    bool IsFifo(ServiceRun run) => run.Get(_queue).EndsWith(".fifo", StringComparison.Ordinal);

    JsonObject In(ServiceRun run, JsonObject input)
    {
        input["QueueUrl"] = run.Get(_queue);
        return input;
    }

    async Task<IReadOnlyList<JsonNode>> MessagesAsync(ServiceRun run, string action, JsonObject input)
        => ServiceRun.Items((await run.CallAsync(action, In(run, input)))["Messages"]);

    async Task SetAsync(ServiceRun run, string action, string done) => await run.DoAsync(action, In(run, new()
    {
        ["QueueName"] = run.Get(_queue),
        ["Attributes"] = new JsonObject
        {
            ["FifoQueue"] = IsFifo(run),
            ["VisibilityTimeout"] = run.Get(_visibility),
            ["DelaySeconds"] = run.Get(_delay),
            ["MessageRetentionPeriod"] = run.Get(_retention),
            ["RedrivePolicy"] = run.Get(_deadLetters) is { Length: > 0 } name ? new JsonObject
            {
                ["deadLetterTargetArn"] = await run.QueueArnAsync(name),
                ["maxReceiveCount"] = run.Get(_receives),
            }.ToJsonString() : run.Get(_deadLetters),
        },
    }), $"the queue {run.Get(_queue)} {done}");

    Command Send()
    {
        var body = Word("text", "message text, or - for standard input");
        var group = Text("--group", "FIFO message group; messages in a group keep their order");
        var id = Text("--id", "FIFO deduplication id; a repeat within 5 minutes is dropped");
        return Of("send", "Send a message", async run => run.Show(await run.CallAsync("SendMessage", In(run, new()
        {
            ["MessageBody"] = await run.TextAsync(run.Get(body)),
            ["DelaySeconds"] = run.Get(_delay),
            ["MessageGroupId"] = run.Get(group) ?? (IsFifo(run) ? "default" : null),
            ["MessageDeduplicationId"] = run.Get(id) ?? (IsFifo(run) ? $"{Guid.NewGuid()}" : null),
        })), "MessageId"), _queue, body, _delay, group, id);
    }

    Command Receive()
    {
        var count = NumberOption.Of("--count", "maximum number of messages, 1 to 10", 1, 10, 1, "-n");
        var wait = Seconds("--wait", "how long to wait for a message, at most 20s");
        var keep = new Option<bool>("--keep")
        { Description = "do not delete the messages; they return after the visibility timeout" };
        return Of("recv", "Receive, print and delete messages", async run =>
        {
            var messages = await MessagesAsync(run, "ReceiveMessage", new()
            {
                ["MaxNumberOfMessages"] = run.Get(count),
                ["WaitTimeSeconds"] = run.Get(wait),
                ["VisibilityTimeout"] = run.Get(_visibility),
                ["AttributeNames"] = "All",
                ["MessageAttributeNames"] = "All",
            });
            if (!run.IsTable)
                run.List(messages);
            else if (messages.Count == 0)
                run.Say("no message is visible");
            foreach (var message in messages)
            {
                if (run.IsTable)
                    run.Show(message, "Body");
                await Context.Output.FlushAsync();
                if (!run.Get(keep))
                    await run.CallAsync("DeleteMessage",
                        In(run, new() { ["ReceiptHandle"] = (string?)message["ReceiptHandle"] }));
            }
        }, _queue, count, wait, _visibility, keep);
    }
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.TriggerWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>How pollers learn of messages, receive them and settle them.</summary>
public sealed class QueueTriggerTests
{
    const string Orders = "orders", Fifo = "steps.fifo";

    readonly TriggerWorld _world = new();

    public QueueTriggerTests()
    {
        _world.Sqs.Do("CreateQueue", new { QueueName = Orders });
        _world.Sqs.Do("CreateQueue", new { QueueName = Fifo, Attributes = new { FifoQueue = true } });
        _world.Deploy(new(TriggerKind.Queue, Orders), new(TriggerKind.Queue, Fifo), new(TriggerKind.Topic, "t"));
    }

    [Fact]
    public void A_queue_is_reported_once_each_time_that_it_stops_being_empty()
    {
        Assert.Empty(_world.PollSignals().Names);
        _world.Send(Orders, "a");
        var first = _world.PollSignals();
        Assert.Equal(["queue/orders"], first.Names);
        _world.Send(Orders, "b");
        Assert.Empty(_world.PollSignals(first.Cursor).Names);
        Assert.Equal("a:1 b:1", _world.Handle(Orders));
        Assert.Empty(_world.PollSignals().Names);

        _world.Sqs.Do("SendMessage", new { QueueUrl = Orders, MessageBody = "late", DelaySeconds = 5 });
        var sent = _world.Table.Now;
        Assert.Equal(["queue/orders"], _world.PollSignals(first.Cursor).Names);
        Assert.InRange(_world.Table.Now - sent, 4_900, 5_500);
    }

    [Fact]
    public void A_retry_has_the_delay_that_the_handler_asked_for()
    {
        _world.Send(Orders, "a");
        var messages = _world.Receive(Orders);
        var output = GuestMessage.Of(new()
        {
            ["retry"] = new JsonArray((JsonNode)messages[0].Id),
            ["delays"] = new JsonObject { [messages[0].Id] = 100 },
        });
        _world.Do(TriggerCalls.Settle(
            _world.App, new TriggerBatch(messages).SettlementsFor(new(CallOutcome.Ok) { Output = output })));
        _world.Sqs.Skip(95);
        Assert.Empty(_world.Receive(Orders));
        _world.Sqs.Skip(6);
        Assert.Equal("a:2", _world.Handle(Orders));
    }

    [Fact]
    public void An_HTTP_error_does_not_acknowledge_a_message()
        => Assert.Throws<Refusal>(() => new TriggerBatch([]).RetriesIn(GuestMessage.Of(new() { ["status"] = 404 })));

    [Fact]
    public void The_receipt_handle_in_an_event_works_in_the_SQS_API()
    {
        _world.Send(Fifo, "a", "group");
        var sqs = new TriggerBatch(_world.Receive(Fifo)).ToEvent(_world.Table.Account).ParseHead()
            .Objects("messages")[0].Object("sqs");
        Assert.Equal("a", sqs.Object("attributes").Text("MessageDeduplicationId"));
        _world.Sqs.Do("DeleteMessage", new { QueueUrl = Fifo, ReceiptHandle = sqs.Text("receiptHandle") });
        Assert.Empty(_world.Peek(Fifo));
    }

    [Fact]
    public void A_new_trigger_finds_a_backlog_and_outlives_the_deletion_of_its_queue()
    {
        _world.Deploy(new AppTrigger(TriggerKind.Queue, Orders) { IsDisabled = true });
        _world.Send(Orders, "old");
        Assert.Empty(_world.PollSignals().Names);
        _world.Deploy(new AppTrigger(TriggerKind.Queue, Orders));
        Assert.Single(_world.PollSignals().Names);
        _world.Sqs.Do("DeleteQueue", new { QueueUrl = Orders });
        Assert.Empty(_world.PollSignals().Names);
        _world.Sqs.Skip(60);
        _world.Sqs.Do("CreateQueue", new { QueueName = Orders });
        _world.Send(Orders, "new");
        Assert.Single(_world.PollSignals().Names);
    }

    [Fact]
    public void An_unsettled_message_returns_after_the_time_limit_and_a_margin_and_its_old_delivery_is_void()
    {
        _world.Send(Orders, "a");
        var lost = Assert.Single(_world.Receive(Orders));
        _world.Sqs.Skip(58);
        Assert.Empty(_world.Receive(Orders));
        Assert.Single(_world.PollSignals().Names);
        Assert.Equal(2, Assert.Single(_world.Receive(Orders)).Attempts);
        _world.Do(TriggerCalls.Settle(_world.App, [Settlement.Done(lost)]));
        Assert.Single(_world.Peek(Orders));
    }

    [Fact]
    public void An_event_is_retried_after_1_and_10_seconds_and_then_becomes_a_dead_letter_that_can_be_redriven()
    {
        _world.Publish("t", [(byte)'a']);
        (double Seconds, string Handled)[] steps = [(0, "a:1"), (0, ""), (0, "a:2"), (9, ""), (0, "a:3"), (99, "")];
        foreach (var (seconds, handled) in steps)
        {
            _world.Sqs.Skip(seconds);
            Assert.Equal(handled, _world.Handle(outcome: CallOutcome.Exception));
        }
        var letter = Assert.Single(_world.Peek(Dead))!;
        Assert.Equal("Exception: bad luck", $"{letter["MessageAttributes"]!["ERROR_MESSAGE"]!["StringValue"]}");
        _world.Sqs.Do("StartMessageMoveTask", new { SourceArn = _world.Table.Account.Arn("sqs", Dead) });
        _world.Sqs.Skip(1);
        Assert.Equal("t", Assert.Single(_world.Receive()).Content.Origin!.Subject);
    }

    [Fact]
    public void Only_a_failure_of_its_own_counts_against_the_redrive_policy_of_a_message()
    {
        _world.Sqs.Do("CreateQueue", new { QueueName = "failed" });
        var arn = _world.Table.Account.Arn("sqs", "failed");
        var policy = $$"""{"deadLetterTargetArn":"{{arn}}","maxReceiveCount":1}""";
        _world.Sqs.Do("SetQueueAttributes", new { QueueUrl = Orders, Attributes = new { RedrivePolicy = policy } });
        _world.Send(Orders, "bad");
        _world.Send(Orders, "good");
        Assert.Equal("bad:1 good:1", _world.Handle(Orders, CallOutcome.Unavailable));
        _world.Sqs.Skip(1);
        Assert.Equal("bad:1 good:1", _world.Handle(Orders, CallOutcome.Trap));
        Assert.Equal("bad:1", _world.Handle(Orders, CallOutcome.Trap));
        Assert.Equal("good:1", _world.Handle(Orders));
        _world.Sqs.Skip(30);
        Assert.Equal("", _world.Handle(Orders));
        Assert.Equal("bad", $"{Assert.Single(_world.Peek("failed"))!["Body"]}");
        Assert.Empty(_world.Peek(Dead));
    }

    [Fact]
    public void A_retry_holds_back_the_rest_of_its_FIFO_group_only()
    {
        foreach (var body in (string[])["a1", "a2", "a3", "b1"])
            _world.Send(Fifo, body, body[..1]);
        Assert.Equal("a1:1 a2:1 a3:1 b1:1", _world.Handle(Fifo, retry: "a2"));
        _world.Send(Fifo, "a4", "a");
        _world.Send(Fifo, "b2", "b");
        Assert.Equal("b2:1", _world.Handle(Fifo));
        _world.Sqs.Skip(30);
        Assert.Equal("a2:2 a3:1 a4:1", _world.Handle(Fifo, CallOutcome.OutOfFuel));
        Assert.Equal(["a2:2", "a3:1", "a4:1", ""], Enumerable.Range(0, 4).Select(_ => _world.Handle(Fifo)).ToList());
    }

    [Fact]
    public void A_batch_has_one_hop_count_and_the_sixteenth_hop_is_a_dead_letter()
    {
        _world.Send(Orders, "new");
        _world.Send(Orders, "deep", hops: 15);
        _world.Send(Orders, "loop", hops: 16);
        _world.Publish("t", [(byte)'t'], hops: 16);
        Assert.Equal("new:1", _world.Handle(Orders));
        Assert.Equal(15, Assert.Single(_world.Receive(Orders)).Hops);
        Assert.Equal(("", ""), (_world.Handle(Orders), _world.Handle()));
        Assert.Equal(["loop", "t"], _world.Peek(Dead).Select(letter => $"{letter!["Body"]}"));
    }

    [Fact]
    public void An_unknown_id_among_the_retries_is_a_malformed_output()
    {
        _world.Send(Orders, "a");
        var batch = new TriggerBatch(_world.Receive(Orders));
        Assert.Throws<Refusal>(() => batch.RetriesIn(GuestMessage.Of(new() { ["retry"] = "other" })));
    }

    [Fact]
    public void A_poller_gets_nothing_for_an_old_version_a_disabled_app_or_a_queue_without_a_trigger()
    {
        _world.Sqs.Do("CreateQueue", new { QueueName = "private" });
        Assert.Equal(Refusal.Denied, _world.Ask(TriggerCalls.Receive(_world.App, "private", 1)).Code);
        var receive = TriggerCalls.Receive(_world.App, Orders, 1);
        _world.Send(Orders, "a");
        _world.Do(AppCalls.SetDisabled(Name, true));
        Assert.Equal(MessageReceiver.Outdated, _world.Ask(receive).Code);
        _world.Do(AppCalls.SetDisabled(Name, false));
        _world.Deploy(new AppTrigger(TriggerKind.Queue, Orders));
        Assert.Equal(MessageReceiver.Outdated, _world.Ask(receive).Code);
        Assert.Equal("a:1", _world.Handle(Orders));
    }

    [Fact]
    public void An_app_owns_its_queues_and_never_takes_over_that_of_a_user()
    {
        _world.Sqs.Refuses("UnsupportedOperation", "DeleteQueue", new { QueueUrl = Events });
        _world.Do(AppCalls.Remove(Name, withData: true));
        _world.Sqs.Do("CreateQueue", new { QueueName = Events });
        _world.Send(Events, "private");
        Assert.Equal("QueueNameExists", _world.TryDeploy(new AppTrigger(TriggerKind.Topic, "t")).Code);
        _world.Deploy();
        Assert.Equal(Refusal.Denied, _world.Ask(TriggerCalls.Receive(_world.App, Events, 1)).Code);
        _world.Do(AppCalls.Remove(Name, withData: true));
        Assert.Single(_world.Peek(Events));
    }
}

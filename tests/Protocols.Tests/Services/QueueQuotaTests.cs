using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

public sealed class QueueQuotaTests
{
    const int BodyBytes = 100_000;

    readonly TableWorld _world = new(1, bytesMax: 3 * BodyBytes)
    {
        Quotas = new(Total: 12 * BodyBytes, Queue: 5 * BodyBytes, User: 7 * BodyBytes),
    };

    Caller Root => new(_world, "sqs");

    [Fact]
    public void Full_queues_stop_neither_other_services_nor_their_consumers()
    {
        Assert.Equal((5, 5, 2), (Fill(Root, "a"), Fill(Root, "b"), Fill(Root, "c")));
        Assert.Contains("quota.queue", Send(Root, "a").Message, StringComparison.Ordinal);
        Assert.Contains("quota.total", Send(Root, "c").Message, StringComparison.Ordinal);
        new Caller(_world, "task").Do("Submit", new { Data = "x" });
        new Caller(_world, "ipc").Do("Publish", new { Topic = "t", Text = "x", Retain = true });
        Consume("a");
        Assert.Equal(1, Fill(Root, "a"));
    }

    [Fact]
    public void A_user_is_charged_until_the_messages_are_deleted_purged_or_expired()
    {
        var ann = new TestUser(_world, "ann").Use("sqs");
        Assert.Equal((5, 2), (Fill(ann, "a"), Fill(ann, "b")));
        Assert.Contains("user ann", Send(ann, "b").Message, StringComparison.Ordinal);
        Consume("a");
        Assert.Equal(1, Fill(ann, "b"));
        Root.Do("PurgeQueue", new { QueueUrl = "a" });
        Assert.Equal(4, Fill(ann, "a"));
        Root.Do("DeleteQueue", new { QueueUrl = "b" });
        Assert.Equal(3, Fill(ann, "c"));
        Root.Skip(TimeSpan.FromDays(4).TotalSeconds);
        Assert.Empty(Root.Node.Log.Rows.Under("queue-usage/").Concat(Root.Node.Log.Rows.Under("q/")));
    }

    [Fact]
    public void A_new_user_of_the_same_name_has_a_quota_of_its_own()
    {
        var ann = new TestUser(_world, "ann");
        Assert.Equal(5, Fill(ann.Use("sqs"), "a"));
        ann.Delete();
        Assert.Equal(5, Fill(new TestUser(_world, "ann").Use("sqs"), "b"));
    }

    [Fact]
    public void A_message_stays_where_it_is_while_the_target_of_its_move_is_full()
    {
        var SourceArn = _world.Account.Arn("sqs", "dead");
        var RedrivePolicy = $$"""{"deadLetterTargetArn":"{{SourceArn}}","maxReceiveCount":1}""";
        Assert.Equal((5, 5), (Fill(Root, "dead"), Fill(Root, "a")));
        Root.Do("SetQueueAttributes",
            new { QueueUrl = "a", Attributes = new { RedrivePolicy, VisibilityTimeout = 0 } });
        var id = $"{Receive("a")["MessageId"]}";
        Assert.Equal(id, $"{Receive("a")["MessageId"]}");
        Root.Do("StartMessageMoveTask", new { SourceArn, DestinationArn = _world.Account.Arn("sqs", "a") });
        Root.Skip(0);
        var task = Root.Do("ListMessageMoveTasks", new { SourceArn })["Results"]![0]!;
        Assert.Equal(Refusal.OverLimit, $"{task["FailureReason"]}");
        Consume("dead");
        Assert.NotEqual(id, $"{Receive("a")["MessageId"]}");
    }

    [Fact]
    public void Administration_and_queues_continue_in_a_full_table()
    {
        var (ann, tasks) = (new TestUser(_world, "ann"), new Caller(_world, "task"));
        _world.Store(tx => tx.PutBytes("filler", new byte[3 * BodyBytes]));
        tasks.Refuses(Refusal.OverLimit, "Submit", new { Data = "x" });
        ann.Deny("kms:*");
        Assert.Equal(5, Fill(ann.Use("sqs"), "a"));
    }

    [Fact]
    public void The_stored_level_begins_at_the_floor_and_never_falls()
    {
        _world.Level = ChainLevel.Floor;
        Assert.Equal((8, "8"), Levels());
        _world.Level = ChainLevel.Defaults;
        Assert.Equal((9, "9"), Levels());
        _world.Level = ChainLevel.Floor;
        _world.Run(1);
        Root.Node.Start();
        Assert.Equal((9, "9"), Levels());

        (int, string) Levels() => ((int)new Caller(_world, Call.Inner).Do(TableTransaction.GetLevel)["Level"]!,
            Encoding.ASCII.GetString(Root.Node.Log.Rows[TableTransaction.LevelKey]!));
    }

    [Fact]
    public void A_full_disk_refuses_messages_until_it_has_room_again()
    {
        Root.Node.Pages.IsFull = true;
        Assert.Equal(2, Fill(Root, "a"));
        Assert.Contains("disk of the leading member", Send(Root, "a").Message, StringComparison.Ordinal);
        Assert.Equal(BodyBytes, $"{Receive("a")["Body"]}".Length);
        Root.Node.Pages.IsFull = false;
        Assert.Equal(3, Fill(Root, "a"));
    }

    [Fact]
    public void The_health_check_names_a_queue_while_it_is_nearly_full()
    {
        Assert.Equal(5, Fill(Root, "a"));
        Root.Skip(60);
        Assert.Equal("the queue 'a' uses over 90 % of its quota", Root.Node.Router!.SpaceProblem);
        Consume("a");
        Root.Skip(60);
        Assert.Null(Root.Node.Router.SpaceProblem);
    }

    [Fact]
    public void A_small_disk_lowers_the_quotas_and_the_backlog_itself_does_not()
    {
        var expected = new QueueQuotas(Total: 1L << 30, Queue: 512 << 20, User: 768 << 20);
        Assert.Equal(expected, QueueQuotas.Default.On(spareBytes: 4L << 30, backlog: 0));
        Assert.Equal(expected, QueueQuotas.Default.On(spareBytes: 2L << 30, backlog: 1L << 30));
    }

    static Answer Send(Caller sender, string queue)
        => sender.Ask("SendMessage", new { QueueUrl = queue, MessageBody = new string('x', BodyBytes) });

    /// <returns>How many messages were accepted.</returns>
    int Fill(Caller sender, string queue)
    {
        Root.Do("CreateQueue", new { QueueName = queue });
        return Enumerable.Range(0, 20).First(_ => Send(sender, queue).Code == Refusal.OverLimit);
    }

    JsonNode Receive(string queue) => Root.Do("ReceiveMessage", new { QueueUrl = queue })["Messages"]![0]!;

    void Consume(string queue)
        => Root.Do("DeleteMessage", new { QueueUrl = queue, ReceiptHandle = Receive(queue)["ReceiptHandle"] });
}

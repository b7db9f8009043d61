using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

public sealed class QueueTests
{
    readonly Caller _sqs = new(new TableWorld(1, bytesMax: 4 << 20), "sqs");

    string QueueUrl { get; set; } = "q";

    [Fact]
    public void A_message_is_delayed_then_in_flight_then_visible_again_and_at_last_too_old()
    {
        Create("q", new { DelaySeconds = 10, MessageRetentionPeriod = 100 });
        Send("a");
        Assert.Equal(("0 0 1", ""), (Counts(), Bodies()));
        _sqs.Skip(10);
        var first = Receive().Single();
        Assert.Equal(("0 1 0", ""), (Counts(), Bodies()));
        _sqs.Skip(30);
        Assert.Equal("1 0 0", Counts());
        _sqs.Refuses("MessageNotInflight", "ChangeMessageVisibility", Of(first));
        var second = Receive().Single();
        _sqs.Do("DeleteMessage", Of(first));
        _sqs.Do("ChangeMessageVisibility", Of(second));
        Assert.Equal("3", $"{Receive().Single()["Attributes"]!["ApproximateReceiveCount"]}");
        _sqs.Skip(100);
        Assert.Equal(0, _sqs.Node.Log.Rows.CountUnder("q/") + _sqs.Node.Log.Rows.CountUnder("alarm/"));
    }

    [Fact]
    public void Attributes_have_the_sum_that_clients_compute()
    {
        Create("q");
        var MessageAttributes = new
        {
            z = new { DataType = "Binary", BinaryValue = "AAE=" },
            a = new { DataType = "String", StringValue = "b" },
            n = new { DataType = "Number", StringValue = "7" },
        };
        var sent = _sqs.Do("SendMessage", new { QueueUrl, MessageBody = "x", MessageAttributes });
        Assert.Equal("4f9a642c2ccbf9ad19b440d7b232fed9", $"{sent["MD5OfMessageAttributes"]}");
    }

    [Fact]
    public void A_group_has_one_batch_in_flight_and_an_id_counts_once_in_five_minutes()
    {
        Create("q.fifo", new { FifoQueue = true, ContentBasedDeduplication = true });
        foreach (var body in "a1 b1 a2 a1 a3".Split(' '))
            Send(body, body[..1]);
        var batch = Receive(2, attempt: "one");
        Assert.Equal(batch.Select(one => $"{one}"), Receive(2, attempt: "one").Select(one => $"{one}"));
        Assert.Equal("b1", Bodies());
        _sqs.Do("DeleteMessage", Of(batch[0]));
        Send("a1", "a");
        Assert.Equal("", Bodies());
        _sqs.Skip(300);
        _sqs.Refuses(Refusal.Invalid, "DeleteMessage", Of(batch[1]));
        Send("a1", "a");
        Assert.Equal("b1 a2 a3 a1", Bodies());
    }

    [Fact]
    public void Dead_letters_go_to_their_queue_and_can_be_driven_back()
    {
        var SourceArn = _sqs.World.Account.Arn("sqs", "dead");
        Create("dead");
        var RedrivePolicy = $$"""{"deadLetterTargetArn":"{{SourceArn}}","maxReceiveCount":"2"}""";
        Create("q", new { VisibilityTimeout = 0, RedrivePolicy });
        Send("a");
        Assert.Equal(("a", "a", "", "0 0 0"), (Bodies(), Bodies(), Bodies(), Counts()));
        _sqs.Do("StartMessageMoveTask", new { SourceArn });
        _sqs.Skip(0);
        Assert.Equal("COMPLETED", $"{_sqs.Do("ListMessageMoveTasks", new { SourceArn })["Results"]![0]!["Status"]}");
        Assert.Equal("a", Bodies());
    }

    [Fact]
    public void A_poll_ends_with_a_message_or_its_time_and_one_that_was_given_up_takes_none()
    {
        Create("q");
        var (ends, began) = (new List<string>(), _sqs.World.Now);
        var tickets = Enumerable.Range(0, 3).Select(_ => _sqs.Node.Submit(
            _sqs.CallOf("ReceiveMessage", new { QueueUrl, WaitTimeSeconds = 20 }), answer => ends.Add(answer.IsRefusal
                ? "gone" : $"{answer.Open()["Messages"]?[0]!["Body"]}@{(_sqs.World.Now - began) / 1_000}"))).ToList();
        _sqs.World.Run(5);
        _sqs.Node.Do(desk => desk.Withdraw(tickets[0]));
        Send("a");
        _sqs.World.Run(20);
        Assert.Equal(["gone", "a@5", "@20"], ends);
    }

    [Fact]
    public void A_purge_leaves_no_rows_of_its_messages()
    {
        Create("q");
        for (var i = 0; i < 400; i++)
            Send("x");
        for (var i = 0; i < 2; i++)
            Send(string.Concat(Enumerable.Repeat("😀", 1 << 18)));
        _sqs.Do("PurgeQueue", new { QueueUrl });
        _sqs.Skip(0);
        Send("new");
        Assert.Equal("new", Bodies());
        Assert.InRange(_sqs.Node.Log.Rows.Under("").Count(row => row.Key != TableTransaction.LevelKey), 0, 12);
    }

    [Fact]
    public void Each_refusal_has_its_code_and_changes_nothing()
    {
        _sqs.Refuses("QueueDoesNotExist", "GetQueueUrl", new { QueueName = "q" });
        Create("q");
        Create("q", new { VisibilityTimeout = "30" });
        _sqs.Refuses("QueueNameExists", "CreateQueue", new { QueueName = "q", Attributes = new { DelaySeconds = 1 } });
        _sqs.Refuses(Refusal.Invalid, "CreateQueue", new { QueueName = "q.fifo" });
        _sqs.Refuses(Refusal.Missing, "SendMessage", new { QueueUrl });
        _sqs.Refuses(Refusal.Invalid, "SendMessage", new { QueueUrl, MessageBody = new string('ü', (1 << 19) + 1) });
        _sqs.Refuses("InvalidMessageContents", "SendMessage", new { QueueUrl, MessageBody = "\0" });
        _sqs.Refuses("ReceiptHandleIsInvalid", "DeleteMessage", new { QueueUrl, ReceiptHandle = new string('A', 44) });
        _sqs.Refuses("InvalidAttributeName", "GetQueueAttributes", new { QueueUrl, AttributeNames = "Colour" });
        _sqs.Refuses("InvalidAttributeName", "SetQueueAttributes", new { QueueUrl, Attributes = new { Colour = 1 } });
        _sqs.Refuses("InvalidAttributeValue", "SetQueueAttributes",
            new { QueueUrl, Attributes = new { DelaySeconds = 901 } });
        _sqs.Refuses("UnsupportedOperation", "SetQueueAttributes",
            new { QueueUrl, Attributes = new { KmsMasterKeyId = "alias/mine" } });
        _sqs.Refuses(Refusal.Invalid, "StartMessageMoveTask", new { SourceArn = _sqs.World.Account.Arn("sqs", "q") });
        _sqs.Refuses("QueueDoesNotExist", "DeleteQueue", new { QueueUrl = "http://localhost/111122223333/q" });
        _sqs.Refuses("QueueDoesNotExist", "GetQueueUrl",
            new { QueueName = "q", QueueOwnerAWSAccountId = "111122223333" });
        _sqs.Refuses("ResourceNotFoundException", "StartMessageMoveTask", new { SourceArn = "q" });
        _sqs.Refuses(Refusal.NoAction, "Dance");
        foreach (var (code, ids) in ((string, string)[])[("EmptyBatchRequest", ""), ("InvalidBatchEntryId", "a!"),
            ("TooManyEntriesInBatchRequest", "abcdefghijk"), ("BatchEntryIdsNotDistinct", "aa"),
            ("BatchRequestTooLong", "abcdef")])
        {
            _sqs.Refuses(code, "SendMessageBatch",
                new { QueueUrl, Entries = ids.Select(Id => new { Id, MessageBody = new string('x', 200_000) }) });
        }
        _sqs.Do("PurgeQueue", new { QueueUrl });
        _sqs.Refuses("PurgeQueueInProgress", "PurgeQueue", new { QueueUrl });
        _sqs.Do("DeleteQueue", new { QueueUrl });
        _sqs.Refuses("QueueDeletedRecently", "CreateQueue", new { QueueName = "q" });
        _sqs.Skip(60);
        Create("q");
    }

    [Fact]
    public void A_new_delay_of_a_fifo_queue_applies_to_all_delayed_messages()
    {
        Create("q.fifo", new { FifoQueue = true, ContentBasedDeduplication = true, DelaySeconds = 100 });
        for (var i = 0; i < 600; i++)
            Send($"{i}", "g");
        _sqs.Do("SetQueueAttributes", new { QueueUrl, Attributes = new { DelaySeconds = 900 } });
        _sqs.Skip(200);
        Assert.Equal("0 0 600", Counts());
        _sqs.Do("SetQueueAttributes", new { QueueUrl, Attributes = new { DelaySeconds = 0 } });
        _sqs.Skip(0);
        Assert.Equal(("600 0 0", "0 1 2 3 4 5 6 7 8 9"), (Counts(), Bodies()));
    }

    [Fact]
    public void An_expired_message_is_not_counted()
    {
        Create("q", new { MessageRetentionPeriod = 70 });
        Send("a");
        _sqs.Skip(60);
        Assert.Equal("1 0 0", Counts());
        _sqs.Skip(10);
        Assert.Equal("0 0 0", Counts());
        Create("shortened");
        Send("b");
        _sqs.Skip(70);
        _sqs.Do("SetQueueAttributes", new { QueueUrl, Attributes = new { MessageRetentionPeriod = 60 } });
        Assert.Equal("0", Attribute("ApproximateNumberOfMessages"));
    }

    [Fact]
    public void A_batch_without_failures_has_an_empty_list_of_them()
    {
        Create("q");
        var sent = _sqs.Do("SendMessageBatch", new { QueueUrl, Entries = new { Id = "a", MessageBody = "x" } });
        Assert.Empty(sent["Failed"]!.AsArray());
    }

    [Fact]
    public void A_policy_is_kept_as_written_and_ends_with_its_queue()
    {
        const string Policy = """
            { "Statement": { "Effect": "Allow", "Principal": "*", "Action": "sqs:SendMessage", "Resource": "*" } }
            """;
        var ann = new TestUser(_sqs.World, "ann", "sqs:CreateQueue").Use("sqs");
        ann.Refuses(Refusal.Denied, "CreateQueue", new { QueueName = "q", Attributes = new { Policy } });
        Create("q", new { Policy });
        Create("q", new { Policy });
        _sqs.Refuses("QueueNameExists", "CreateQueue", new { QueueName = "q", Attributes = new { Policy = "" } });
        Assert.Equal(Policy, Attribute("Policy"));
        ann.Do("SendMessage", new { QueueUrl, MessageBody = "x" });
        _sqs.Do("DeleteQueue", new { QueueUrl });
        _sqs.Skip(60);
        Create("q");
        Assert.Null(Attribute("Policy"));
        ann.Refuses(Refusal.Denied, "SendMessage", new { QueueUrl, MessageBody = "x" });
    }

    string? Attribute(string name)
        => (string?)_sqs.Do("GetQueueAttributes", new { QueueUrl, AttributeNames = name })["Attributes"]?[name];

    void Create(string name, object? attributes = null)
        => _sqs.Do("CreateQueue", new { QueueName = QueueUrl = name, Attributes = attributes });

    void Send(string body, string? group = null)
        => _sqs.Do("SendMessage", new { QueueUrl, MessageBody = body, MessageGroupId = group });

    JsonNode[] Receive(int most = 10, string? attempt = null) => [.. _sqs.Do("ReceiveMessage", new
    { QueueUrl, MaxNumberOfMessages = most, AttributeNames = "All", ReceiveRequestAttemptId = attempt })["Messages"]
        ?.AsArray().OfType<JsonNode>() ?? []];

    string Bodies() => string.Join(' ', Receive().Select(one => one["Body"]));

    object Of(JsonNode message) => new { QueueUrl, ReceiptHandle = message["ReceiptHandle"], VisibilityTimeout = 0 };

    string Counts()
    {
        var queue = _sqs.Do("DescribeQueues", new { QueueNamePrefix = QueueUrl })["Queues"]![0]!;
        return $"{queue["Visible"]} {queue["InFlight"]} {queue["Delayed"]}";
    }
}

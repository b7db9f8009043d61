using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

public sealed class RightsTests
{
    readonly TableWorld _world = new(3);
    readonly Caller _sqs;
    readonly TestUser _ann;

    public RightsTests()
    {
        _world.Run(10, () => _world.Leader is not null);
        (_sqs, _ann) = (new Caller(_world, "sqs"), new TestUser(_world, "Ann"));
        _sqs.Do("CreateQueue", new { QueueName = "a" });
        _sqs.Do("CreateQueue", new { QueueName = "b" });
    }

    [Fact]
    public void A_schedule_of_a_deleted_user_sends_nothing_until_it_is_saved_again()
    {
        var schedule = new { Name = "s", ScheduleExpression = "rate(1 minute)", Target = new { Arn = Arn("a") } };
        _ann.Use("scheduler").Do("CreateSchedule", schedule);
        var namesake = Recreate().Use("scheduler");
        _world.Run(65);
        Assert.Empty(_sqs.Do("ReceiveMessage", new { QueueUrl = "a" }));
        Assert.Contains("deleted", $"{namesake.Do("GetSchedule", schedule)["LastFault"]}", StringComparison.Ordinal);
        namesake.Do("UpdateSchedule", schedule);
        _world.Run(65);
        Assert.NotEmpty(_sqs.Do("ReceiveMessage", new { QueueUrl = "a" }));
    }

    [Fact]
    public void A_cached_key_of_a_deleted_user_does_not_act_as_a_namesake()
    {
        var call = _ann.Use("sqs").CallOf("ListQueues") with { UserSerial = _ann.Signer.Serial };
        Assert.All(_world.Nodes, node => Assert.False(node.Ask(call).IsRefusal));
        Recreate();
        Assert.All(_world.Nodes, node => Assert.Equal(Refusal.Denied, node.Ask(call).Code));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("sqs:DeleteMessage")]
    [InlineData("sqs:ReceiveMessage")]
    public void A_move_task_stops_when_its_user_is_deleted_or_denied(string? denied)
    {
        for (var i = 0; i < 5; i++)
            _sqs.Do("SendMessage", new { QueueUrl = "a", MessageBody = "x" });
        var RedrivePolicy = $$"""{"deadLetterTargetArn":"{{Arn("a")}}"}""";
        _sqs.Do("SetQueueAttributes", new { QueueUrl = "b", Attributes = new { RedrivePolicy } });
        var task = new { SourceArn = Arn("a"), DestinationArn = Arn("b"), MaxNumberOfMessagesPerSecond = 1 };
        _ann.Use("sqs").Do("StartMessageMoveTask", task);
        _world.Run(0.3);
        if (denied is null)
            Recreate();
        else
            _ann.Deny(denied, Arn("a"));
        _world.Run(3);
        Assert.Equal("FAILED", $"{_sqs.Do("ListMessageMoveTasks", task)["Results"]![0]!["Status"]}");
        Assert.Equal(denied is null ? "" : Refusal.Denied, _ann.Use("sqs").Ask("StartMessageMoveTask", task).Code);
    }

    [Fact]
    public void A_deny_holds_on_every_way_to_its_action()
    {
        _ann.Deny("sqs:TagQueue kms:TagResource");
        _ann.Use("sqs").Refuses(Refusal.Denied, "CreateQueue", new { QueueName = "c", tags = new { a = "b" } });
        _ann.Use("kms").Refuses(Refusal.Denied, "CreateKey", new { Tags = new { TagKey = "a" } });
        _ann.Use("kms").Do("CreateKey");
        _ann.Deny("sqs:GetQueueAttributes", Arn("a"));
        Assert.Single(_ann.Use("sqs").Do("DescribeQueues")["Queues"]!.AsArray());
        _ann.Deny("iam:*", "arn:aws:iam::*:user/ann");
        _ann.Use("iam").Refuses(Refusal.Denied, "CreateAccessKey");
    }

    [Theory]
    [InlineData("sqs:*", "arn:aws:sqs:eu-west-1:*:a", true)]
    [InlineData("sqs:*", "arn:aws:sqs:*:111122223333:a", false)]
    [InlineData("sqs:*", "arn:aws:sqs:::a", false)]
    [InlineData("sqs:SendMessageBatch", "*", false)]
    [InlineData("s3:GetObject", "arn:aws:s3:::docs", false)]
    [InlineData("s3:ListBucket", "arn:aws:s3:::docs/*", false)]
    [InlineData("kms:Decrypt", "arn:aws:kms:*:*:alias/k", false)]
    [InlineData("iot:Subscribe", "arn:aws:iot:*:topic/a", false)]
    [InlineData("sqs:*", "arn:aws:sqs:eu-west-1:*:a arn:aws:sqs:us-*:*:a", true)]
    [InlineData("sqs:SendMessageBatch sqs:SendMessage", "*", true)]
    [InlineData("s3:GetObject s3:ListBucket", "arn:aws:s3:::docs*", true)]
    [InlineData("iot:Publish", "arn:aws:iot:*:topic/a:b:c", true)]
    [InlineData("graph:Read", "arn:aws:graph:::urn:a:b", true)]
    [InlineData("ec2:*", "arn:aws:ec2:eu-west-1:*:*", true)]
    [InlineData("s3:PutBucketNotificationConfiguration", "*", false)]
    [InlineData("s3:GetObject s3:DeleteObjekt", "*", false)]
    [InlineData("s3:PutBucketVersioning", "arn:aws:s3:::docs/*", false)]
    [InlineData("s3:GetObject", "arn:aws:s3:::docs/", false)]
    [InlineData("sqs:ListQueues", "arn:aws:sqs:*:*:a", false)]
    [InlineData("sqs:SendMessage", "arn:aws:s3:::*", false)]
    [InlineData("kms:CreateKey", "arn:aws:kms:*:*:key/*", false)]
    [InlineData("iam:AddUserToGroup", "arn:aws:iam::*:user/ann", false)]
    [InlineData("lambda:DeleteAlias", "arn:aws:lambda:*:*:function:f:live", false)]
    [InlineData("scheduler:DeleteSchedule", "arn:aws:scheduler:*:*:schedule/s", false)]
    [InlineData("iot:Receive", "arn:aws:iot:*:*:topic/a/#", false)]
    [InlineData("s3:GetObject", "arn:aws:s3:::docs/${iot:ClientId}", false)]
    [InlineData("sts:GetCallerIdentity", "*", false)]
    [InlineData("lease:Acquire", "*", false)]
    [InlineData("s3:PutBucketWebsite iam:CreateLoginProfile kms:ImportKeyMaterial s3:Future*", "*", true)]
    [InlineData("S3:getobject s3:ListBucket", "arn:aws:s3:::do?s arn:aws:s3:::docs/${aws:username}", true)]
    [InlineData("iam:GetPolicy", "arn:aws:iam::aws:policy/ReadOnlyAccess", true)]
    [InlineData("lambda:InvokeFunction", "arn:aws:lambda:*:live", true)]
    public void A_deny_that_cannot_match_is_refused(string actions, string resources, bool isAccepted)
        => Assert.Equal(isAccepted ? "" : "MalformedPolicyDocument", _ann.Put("Deny", actions, resources).Code);

    string Arn(string queue) => _world.Account.Arn("sqs", queue);

    TestUser Recreate()
    {
        _ann.Delete();
        return new TestUser(_world, "Ann");
    }
}

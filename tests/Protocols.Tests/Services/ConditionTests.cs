using System.Text.Json.Nodes;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using static QuilActors.Protocols.Tests.Services.PolicyEngineTests;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>Policies with conditions, on a service table of three members.</summary>
public sealed class ConditionTests
{
    const string Allow = "'Effect':'Allow','Action':['sqs:*','kms:*'],'Resource':'*'", QueueUrl = "q";
    const string FromOffice = ",'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}";

    static readonly RequestContext Office = new("10.0.0.1", IsSecure: true), Home = new("192.0.2.1", IsSecure: false);

    readonly TableWorld _world = new(3);
    readonly Caller _sqs;
    readonly TestUser _ann;

    public ConditionTests()
    {
        _world.Run(10, () => _world.Leader is not null);
        (_sqs, _ann) = (new Caller(_world, "sqs"), new TestUser(_world, "Ann", "sts:*"));
        _sqs.Do("CreateQueue", new { QueueName = QueueUrl, tags = new { team = "blue" } });
    }

    [Fact]
    public void The_context_reaches_the_leader_from_every_member()
    {
        Put(Allow + FromOffice);
        foreach (var ann in _world.Nodes.Select(node => _ann.Use("sqs") with { Node = node }))
            Assert.Equal((true, false, false), (Sends(ann, Office), Sends(ann, Home), Sends(ann, null)));
    }

    [Fact]
    public void A_deny_holds_whichever_region_it_names()
    {
        Put(Allow, "'Effect':'Deny','Action':'*','Resource':'arn:aws:sqs:eu-west-1:*:q'");
        Assert.False(Sends(_ann.Use("sqs"), Office));
    }

    [Fact]
    public void An_allow_for_another_region_in_an_unmarked_policy_takes_effect_only_when_it_is_saved()
    {
        const string Regional = "'Effect':'Allow','Action':'*','Resource':'arn:aws:sqs:eu-west-1:*:q'";
        Put(Regional);
        _world.Store(tx => Users.Table.Save(tx, Users.Find(tx, "Ann")! with { AnyRegionPolicies = null }));
        _ann.Deny("kms:*");
        Assert.Equal((false, PolicyDecision.Silent), (Sends(_ann.Use("sqs"), Office), AtGateway()));
        Put(Regional);
        Assert.Equal((true, PolicyDecision.Allow), (Sends(_ann.Use("sqs"), Office), AtGateway()));

        PolicyDecision AtGateway()
            => AccessKeyOwner.Of(_sqs.Node.Ask(AccessKeyOwner.Question(_world.Account, _ann.KeyId)!))!
            .Judge("sqs:SendMessage", _world.Account.Arn("sqs", QueueUrl));
    }

    [Fact]
    public void Conditions_see_the_tags_of_the_resource_and_of_the_request()
    {
        Put(Allow + ",'Condition':{'StringEquals':{'aws:ResourceTag/team':'blue'}}",
            Allow + ",'Condition':{'StringEquals':{'aws:RequestTag/team':'red'}}");
        var (ann, tags) = (_ann.Use("sqs"), new { team = "red" });
        Assert.True(Sends(ann, Home));
        ann.Refuses(Refusal.Denied, "CreateQueue", new { QueueName = "r" });
        ann.Do("CreateQueue", new { QueueName = "r", tags });
        ann.Refuses(Refusal.Denied, "DeleteQueue", new { QueueUrl = "r", tags });
        Assert.Equal("MalformedPolicyDocument",
            TryPut("'Effect':'Deny','Action':'s3:*','Resource':'*','Condition':{'Null':{'aws:TagKeys':false}}").Code);
    }

    [Fact]
    public void A_user_policy_can_require_an_encryption_context_and_a_service()
    {
        Put(Allow + ",'Condition':{'StringEquals':{'kms:EncryptionContext:owner':'${aws:username}',"
            + "'kms:ViaService':'s3.eu-west-1.amazonaws.com'}}");
        var KeyId = CreateKey();
        Assert.Equal((true, false, false), (Encrypts("Ann", "s3"), Encrypts("bob", "s3"), Encrypts("Ann", null)));

        bool Encrypts(string owner, string? via) => !(_ann.Use("kms") with { Context = Home with { Via = via } })
            .Ask("Encrypt", new { KeyId, Plaintext = "eA==", EncryptionContext = new { owner } }).IsRefusal;
    }

    [Theory]
    [InlineData("'Bool':{'kms:GrantIsForAWSResource':true}", Refusal.Denied)]
    [InlineData("'ForAllValues:StringEquals':{'kms:GrantOperations':'Encrypt'}", Refusal.Denied)]
    [InlineData("'ForAllValues:StringEquals':{'kms:GrantOperations':'Decrypt'}", "")]
    public void A_key_policy_can_limit_grants(string condition, string code)
    {
        var KeyId = CreateKey(Document(ToAnn("Allow") + ",'Condition':{" + condition + "}"));
        var grant = new { KeyId, GranteePrincipal = "Ann", Operations = "Decrypt" };
        Assert.Equal(code, _ann.Use("kms").Ask("CreateGrant", grant).Code);
    }

    [Fact]
    public void A_queue_policy_does_not_pass_to_a_namesake_when_a_permission_is_added()
    {
        SetQueuePolicy(ToAnn("Allow"));
        Assert.True(Sends(_ann.Use("sqs"), Home));
        _ann.Delete();
        var namesake = new TestUser(_world, "Ann", "sts:*");
        _sqs.Do("AddPermission", new { QueueUrl, Label = "a", AWSAccountIds = _world.Account.Number, Actions = "*" });
        Assert.False(Sends(namesake.Use("sqs"), Home));
    }

    [Fact]
    public void A_queue_policy_binds_the_root_key_but_cannot_lock_it_out()
    {
        SetQueuePolicy("'Effect':'Deny','Principal':'*','Action':'*'");
        Assert.False(Sends(_sqs, Home));
        (_sqs with { Context = Home }).Do("SetQueueAttributes", new { QueueUrl, Attributes = new { Policy = "" } });
        Assert.True(Sends(_sqs, Home));
    }

    [Fact]
    public void An_explanation_names_the_statement_that_decides_the_real_request()
    {
        Put(Allow);
        SetQueuePolicy("'Sid':'NoOffice'," + ToAnn("Deny") + FromOffice);
        Assert.Equal((false, "statement 1 (NoOffice) of the queue policy denies it"),
            (Sends(_ann.Use("sqs"), Office), $"{Explain("aws:SourceIp=" + Office.SourceIp)["Reason"]}"));
        Assert.Equal((true, "statement 1 of inline policy p of user Ann allows it"),
            (Sends(_ann.Use("sqs"), Home), $"{Explain("aws:SourceIp=" + Home.SourceIp)["Reason"]}"));
        Assert.Equal("aws:sourceip", $"{Explain(null)["MissingKeys"]![0]}");

        JsonObject Explain(string? context) => _ann.Use(Call.Inner).Do(AccessQuestion.Operation,
            new { Principal = "Ann", Action = "sqs:SendMessage", Resource = QueueUrl, Context = context });
    }

    [Theory]
    [InlineData("'s3:GetObject'", "'StringLike':{'s3:prefix':'a*'}", false)]
    [InlineData("'sqs:SendMessage'", "'Null':{'aws:RequestTag/a':false}", false)]
    [InlineData("'kms:Sign'", "'StringEquals':{'kms:EncryptionContext:a':'b'}", false)]
    [InlineData("'s3:DeleteObject'", "'Bool':{'aws:MultiFactorAuthPresent':false}", false)]
    [InlineData("'s3:DeleteObject'", "'BoolIfExists':{'aws:MultiFactorAuthPresent':false}", true)]
    [InlineData("'s3:GetObject'", "'StringNotLike':{'s3:prefix':'a*'}", true)]
    [InlineData("['s3:GetObject','s3:ListBucket']", "'StringLike':{'s3:prefix':'a*'}", true)]
    public void A_deny_that_needs_a_key_which_its_actions_lack_is_refused(string action, string test, bool isAccepted)
    {
        var statement = $"'Effect':'Deny','Action':{action},'Resource':'*','Condition':{{{test}}}";
        Assert.Equal(isAccepted ? "" : "MalformedPolicyDocument", TryPut(statement).Code);
        Assert.Single(Policy.Parse(Document(statement)).Statements);
    }

    [Theory]
    [InlineData("'StringEquals':{'kms:EncryptionContext:Stage':'live'}")]
    [InlineData("'StringNotEquals':{'kms:EncryptionContext:Stage':'test'}")]
    public void No_spelling_of_a_context_key_escapes_a_deny(string condition)
    {
        Put(Allow, "'Effect':'Deny','Action':'kms:Encrypt','Resource':'*','Condition':{" + condition + "}");
        var KeyId = CreateKey();
        var both = new Dictionary<string, string> { ["stage"] = "live", ["Stage"] = "test" };
        object[] contexts = [new { stage = "test" }, new { stage = "live" }, both];
        Assert.Equal(["", Refusal.Denied, Refusal.Denied], contexts.Select(context
            => _ann.Use("kms").Ask("Encrypt", new { KeyId, Plaintext = "eA==", EncryptionContext = context }).Code));
    }

    [Theory]
    [InlineData("docs", Refusal.Denied)]
    [InlineData("other", "")]
    public void A_queue_policy_stops_the_events_of_a_bucket_that_is_already_configured(string bucket, string code)
    {
        SetQueuePolicy("'Effect':'Deny','Action':'*','Principal':{'Service':'s3.amazonaws.com'},"
            + "'Condition':{'ArnEquals':{'aws:SourceArn':'arn:aws:s3:::docs'}}");
        var message = "{'Records':[{'s3':{'bucket':{'arn':'arn:aws:s3:::" + bucket + "'}}}]}";
        Assert.Equal(code, _sqs.Node.Ask(new BucketEvent(QueueUrl, message.Replace('\'', '"'), 0).ToCall()).Code);
    }

    [Theory]
    [InlineData("sqs:SendMesage", "q")]
    [InlineData("sqs:SendMessageBatch", "q")]
    [InlineData("s3:GetObject", "docs")]
    public void A_request_that_cannot_occur_is_not_explained(string action, string resource) => _ann.Use(Call.Inner)
        .Refuses(Refusal.Invalid, AccessQuestion.Operation,
            new { Principal = "Ann", Action = action, Resource = resource });

    [Fact]
    public void A_queue_policy_stops_a_schedule_of_the_root_key()
    {
        var (scheduler, Target) = (new Caller(_world, "scheduler"), new { Arn = _world.Account.Arn("sqs", QueueUrl) });
        scheduler.Do("CreateSchedule", new { Name = "s", ScheduleExpression = "rate(1 minute)", Target });
        SetQueuePolicy("'Effect':'Deny','Principal':'*','Action':'sqs:SendMessage'");
        scheduler.Skip(65);
        Assert.Contains("root key may not send", $"{scheduler.Do("GetSchedule", new { Name = "s" })["LastFault"]}");
    }

    static bool Sends(Caller caller, RequestContext? context)
    {
        var answer = (caller with { Context = context }).Ask("SendMessage", new { QueueUrl, MessageBody = "x" });
        Assert.True(answer.Code is "" or Refusal.Denied, answer.Message);
        return !answer.IsRefusal;
    }

    string ToAnn(string effect) => $"'Effect':'{effect}','Action':'*','Resource':'*',"
        + $"'Principal':{{'AWS':'{_world.Account.Arn("iam", "user/ann")}'}}";

    string CreateKey(string? policy = null)
        => $"{new Caller(_world, "kms").Do("CreateKey", new { Policy = policy })["KeyMetadata"]!["KeyId"]}";

    Answer TryPut(params string[] statements) => new Caller(_world, "iam")
        .Ask("PutUserPolicy", new { UserName = "Ann", PolicyName = "p", PolicyDocument = Document(statements) });

    void Put(params string[] statements) => TryPut(statements).Open();

    void SetQueuePolicy(string statement)
        => _sqs.Do("SetQueueAttributes", new { QueueUrl, Attributes = new { Policy = Document(statement) } });
}

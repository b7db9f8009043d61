using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Tests.Services;

public sealed class AccessTests
{
    const string UserName = "ann", PolicyName = "p", PolicyDocument = """
        {"Statement":[{"Effect":"Allow","Action":["sqs:*message","sqs:Create*"],"Resource":"arn:aws:sqs:*:*:job?"},
                      {"Effect":"Deny","Action":"sqs:Send*","Resource":"arn:aws:sqs:*:job9"}]}
        """;

    readonly Caller _iam = new(new TableWorld(1), "iam");

    public AccessTests()
    {
        _iam.Do("CreateUser", new { UserName });
        _iam.Do("PutUserPolicy", new { UserName, PolicyName, PolicyDocument });
    }

    [Theory]
    [InlineData("SendMessage", "job1", "")]
    [InlineData("ReceiveMessage", "job9", "")]
    [InlineData("SendMessage", "job9", Refusal.Denied)]
    [InlineData("SendMessageBatch", "job9", Refusal.Denied)]
    [InlineData("SendMessage", "job10", Refusal.Denied)]
    [InlineData("SendMessage", "Job1", Refusal.Denied)]
    [InlineData("PurgeQueue", "job1", Refusal.Denied)]
    public void A_policy_decides_by_action_and_resource(string action, string queue, string code)
    {
        var sqs = _iam with { Service = "sqs" };
        sqs.Do("CreateQueue", new { QueueName = queue });
        Assert.Equal(code,
            (sqs with { User = UserName }).Ask(action, new { QueueUrl = queue, MessageBody = "x" }).Code);
    }

    [Fact]
    public void A_key_signs_while_it_is_active_and_a_guessed_id_is_never_asked_for()
    {
        var AccessKeyId = $"{_iam.Do("CreateAccessKey", new { UserName })["AccessKey"]!["AccessKeyId"]}";
        var question = AccessKeyOwner.Question(_iam.World.Account, AccessKeyId)!;
        Assert.Equal(40, AccessKeyOwner.Of(_iam.Node.Ask(question))!.Secret.Length);
        _iam.Do("UpdateAccessKey", new { AccessKeyId, Status = "Inactive" });
        Assert.Null(AccessKeyOwner.Of(_iam.Node.Ask(question)));
        Assert.Null(AccessKeyOwner.Question(_iam.World.Account, "AKQAAAAAAAAAAAAAAAAA"));
    }

    [Theory]
    [InlineData("/", 1)]
    [InlineData("/tests/", 0)]
    public void A_list_has_only_the_users_below_its_path(string path, int users)
        => Assert.Equal(users, _iam.Do("ListUsers", new { PathPrefix = path })["Users"]!.AsArray().Count);

    [Fact]
    public void Each_refusal_has_its_code_and_changes_nothing()
    {
        _iam.Refuses("EntityAlreadyExists", "CreateUser", new { UserName = "ANN" });
        _iam.Refuses("NoSuchEntity", "CreateAccessKey", new { UserName = "bob" });
        _iam.Refuses("DeleteConflict", "DeleteUser", new { UserName });
        (_iam with { User = UserName }).Refuses(Refusal.Denied, "PutUserPolicy", new { PolicyName, PolicyDocument });
        foreach (var (right, wrong) in ((string, string)[])[("\"Deny\"", "\"Deny\",\"Condition\":[]"), ("Deny", "deny"),
            ("Action", "Actions"), ("job9", "${aws:unknown}"), ("]}", ""), ("sqs:Send", "Send")])
        {
            _iam.Refuses("MalformedPolicyDocument", "PutUserPolicy",
                new { UserName, PolicyName, PolicyDocument = PolicyDocument.Replace(right, wrong) });
        }
        _iam.Do("CreateAccessKey", new { UserName });
        _iam.Do("CreateAccessKey", new { UserName });
        _iam.Refuses(Refusal.OverLimit, "CreateAccessKey", new { UserName });
    }
}

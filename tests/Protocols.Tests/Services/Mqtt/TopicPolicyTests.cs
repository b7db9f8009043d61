using System.Text;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class TopicPolicyTests
{
    const string AllowAll = """{"Effect":"Allow","Action":"iot:*","Resource":"*"}""";

    readonly MqttWorld _world = new();
    readonly TestUser _ann;

    public TopicPolicyTests() => _ann = new TestUser(_world.Table, "ann", "iot:Connect");

    [Fact]
    public void Each_client_has_its_own_topics_in_subscriptions_groups_and_wills()
    {
        Put("User", "ann", AllowAll, """
            {"Effect":"Deny","NotAction":["iot:Connect","iot:Subscribe"],
             "NotResource":"arn:aws:iot:*:*:topic/${aws:username}/${iot:ClientId}"}
            """);
        var (root, one) = (new Client(_world).Connect(), new Client(_world).ConnectAs(_ann, "one"));
        var two = new Client(_world).ConnectAs(_ann, "two",
            packet => (packet.WillFlag, packet.WillTopic) = (true, "ann/two"));
        one.Subscribe(1, "$share/g/ann/+");
        two.Subscribe(1, "$share/g/ann/+");
        root.Subscribe(1, "ann/two");
        foreach (var topic in (string[])["ann/one", "ann/one", "ann/two"])
            one.Publish(topic, topic);
        _world.Run();
        two.Break();
        Assert.Equal([0, 0, 0x87], one.Acks);
        Assert.Equal((2, 0, 1), (one.Messages.Count, two.Messages.Count, root.Messages.Count));
    }

    [Theory]
    [InlineData("10.0.0.2", true, 1)]
    [InlineData("10.0.0.2", false, 0)]
    [InlineData("192.0.2.1", true, 0)]
    public void A_resumed_subscription_is_judged_by_the_new_connection(string address, bool isSecure, int messages)
    {
        Put("User", "ann", """{"Effect":"Allow","Action":"iot:Receive","Resource":"*"}""", """
            {"Effect":"Allow","Action":"iot:Subscribe","Resource":"*",
             "Condition":{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"},"Bool":{"aws:SecureTransport":"true"}}}
            """);
        var first = new Client(_world) { Origin = new("10.0.0.1", true) }.ConnectAs(_ann, "device");
        Assert.Equal([1], first.Subscribe(1, "t"));
        var second = new Client(_world) { Origin = new(address, isSecure) }.ConnectAs(_ann, "device");
        Publish("x");
        Assert.Equal(messages, second.Messages.Count);
    }

    [Fact]
    public void A_change_of_a_groups_policy_reaches_the_subscriptions_of_its_users()
    {
        Iam.Do("CreateGroup", new { GroupName = "staff" });
        Iam.Do("AddUserToGroup", new { GroupName = "staff", UserName = "ann" });
        Put("Group", "staff", AllowAll);
        var client = new Client(_world).ConnectAs(_ann, "device");
        client.Subscribe(1, "t");
        Publish("allowed");
        Put("Group", "staff", """{"Effect":"Allow","Action":"iot:Receive","Resource":"*"}""");
        Publish("denied");
        Assert.Equal(["allowed"], client.Texts);
    }

    [Fact]
    public void A_connection_ends_with_its_temporary_key_and_its_session_with_the_role()
    {
        var role = Iam.Do("CreateRole", new
        {
            RoleName = "device",
            AssumeRolePolicyDocument = Document($$"""
                {"Principal":{"AWS":"{{_world.Table.Account.Arn("iam", "user/ann")}}"},
                 "Effect":"Allow","Action":"sts:AssumeRole"}
                """),
        })["Role"]!;
        Put("Role", "device", AllowAll);
        var key = _ann.Use("sts").Do("AssumeRole",
            new { RoleArn = $"{role["Arn"]}", RoleSessionName = "one", DurationSeconds = 900 })["Credentials"]!;
        var client = new Client(_world).Connect("device", 3_600, packet => (packet.Username, packet.Password)
            = ($"{key["AccessKeyId"]}", Encoding.UTF8.GetBytes($"{key["SecretAccessKey"]}")));
        client.Subscribe(1, "t");
        _world.Run(890);
        Publish("in time");
        _world.Run(11);
        Assert.Equal(("in time", true, 0x87), (Assert.Single(client.Texts), client.IsClosed, client.Ending));
        Iam.Do("DeleteRolePolicy", new { RoleName = "device", PolicyName = "p" });
        Iam.Do("DeleteRole", new { RoleName = "device" });
        Assert.Empty(_world.Admin.Do("ListSessions")["Sessions"]!.AsArray());
    }

    Caller Iam => new(_world.Table, "iam");

    static string Document(params string[] statements)
        => $$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', statements)}}]}""";

    void Put(string kind, string name, params string[] statements) => Iam.Do($"Put{kind}Policy",
        new Dictionary<string, string>
        {
            [kind + "Name"] = name,
            ["PolicyName"] = "p",
            ["PolicyDocument"] = Document(statements),
        });

    void Publish(string text)
    {
        _world.Admin.Do("Publish", new { Topic = "t", Text = text });
        _world.Run();
    }
}

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class SessionRightsTests
{
    readonly MqttWorld _world = new();
    readonly TestUser _ann;
    readonly Client _root;

    public SessionRightsTests() => (_ann, _root) = (new TestUser(_world.Table, "ann"), new Client(_world).Connect());

    [Theory]
    [InlineData("ann", true)]
    [InlineData("ann", false)]
    [InlineData("bob", true)]
    public void A_session_and_its_will_end_with_their_user(string successor, bool isAway)
    {
        var first = Connect(_ann);
        first.Subscribe(1, "t", "$share/g/t");
        _root.Subscribe(1, "will");
        if (isAway)
            first.Break();
        Publish("t");
        _ann.Delete();
        Assert.Single(_world.Admin.Do("ListSessions")["Sessions"]!.AsArray());
        var user = new TestUser(_world.Table, successor);
        _world.Run(6);
        var second = Connect(user);
        Publish("t");
        Assert.Equal((false, false), (second.IsClosed, second.Greeting.IsSessionPresent));
        Assert.Empty(second.Texts.Concat(_root.Texts));
        _world.AssertNothingIsLeft();
    }

    [Theory]
    [InlineData("t/#", false)]
    [InlineData("t/#", true)]
    [InlineData("$share/g/t/#", false)]
    public void A_denied_subscription_is_suspended_until_it_is_allowed_again(string filter, bool isAway)
    {
        var client = Connect(_ann);
        client.Subscribe(1, filter, "other");
        if (isAway)
            client.Leave();
        _ann.Deny("iot:Subscribe", "arn:aws:iot:*:topicfilter/t*");
        Publish("t/denied", "other");
        client = isAway ? Connect(_ann) : client;
        _world.Run(3);
        Assert.Equal(["other"], client.Texts);
        Assert.Equal([0x87], client.Subscribe(1, filter));
        _ann.Remove("Deny");
        Publish("t/allowed");
        Assert.Equal("t/allowed", client.Texts[^1]);
        _world.AssertNothingIsLeft();
    }

    [Theory]
    [InlineData("iot:Publish", 0)]
    [InlineData("iot:Receive", 1)]
    public void A_will_is_checked_when_it_is_due(string denied, int wills)
    {
        _root.Subscribe(1, "will");
        Connect(_ann).Break();
        _ann.Deny(denied);
        _world.Run(6);
        Assert.Equal(wills, _root.Messages.Count);
    }

    [Fact]
    public void Retaining_can_be_denied()
    {
        _ann.Deny("iot:RetainPublish");
        var client = Connect(_ann);
        client.Publish("t", "x");
        client.Publish("t", "x", change: packet => packet.Retain = true);
        _world.Run();
        Assert.Equal([0, 0x87], client.Acks);
    }

    [Fact]
    public void A_member_that_may_receive_nothing_leaves_the_backlog_to_the_others()
    {
        Connect(new TestUser(_world.Table, "bob", "iot:Connect iot:Subscribe iot:Publish")).Subscribe(1, "$share/g/t");
        Publish("t", "t");
        _root.Subscribe(1, "$share/g/t");
        Publish("t", "t");
        Assert.Equal(4, _root.Messages.Count);
    }

    void Publish(params string[] topics)
    {
        foreach (var topic in topics)
            _root.Publish(topic, topic);
        _world.Run(2);
    }

    Client Connect(TestUser user, string id = "device") => new Client(_world).ConnectAs(user, id, packet =>
    {
        (packet.WillFlag, packet.WillTopic, packet.WillDelayInterval, packet.ReceiveMaximum) = (true, "will", 5, 1);
    });
}

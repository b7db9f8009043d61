using MQTTnet.Packets;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class SharedGroupTests
{
    readonly MqttWorld _world = new();

    [Fact]
    public void A_group_gives_each_message_to_a_member_that_may_receive_it()
    {
        var (first, second) = (Join(User("ann", "t/*b"), "first"), Join(User("bob", "t/a*"), "second"));
        Publish("t/a", "t/a", "t/a", "t/ab", "t/b", "t/b", "t/a");
        Assert.Equal((4, 2), (first.Messages.Count, second.Messages.Count));

        // The head of the backlog waits for a member that then disconnects.
        second.Answers = false;
        Publish("t/b", "t/b", "t/a");
        second.Break();
        _world.Until(() => first.Messages.Count == 5);
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void A_message_waits_for_an_offline_member_and_does_not_block_the_others()
    {
        var bob = User("bob", "none");
        Join(bob, "worker").Leave();
        var other = Join(User("ann", "t/b*"), "other");
        Publish("t/b1", "t/a1", "t/a2", "t/b2", "t/a3");
        Assert.Equal(["t/a1", "t/a2", "t/a3"], other.Texts);
        var worker = Join(bob, "worker");
        _world.Run();
        Assert.Equal(["t/b1", "t/b2"], worker.Texts);
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void A_member_skips_a_long_backlog_and_gets_it_when_it_is_allowed_to()
    {
        var ann = User("ann", "t/b");
        var member = Join(ann, "member", receiveMax: 64);
        Publish([.. Enumerable.Repeat("t/b", 4_500), .. Enumerable.Repeat("t/a", 100)]);
        _world.Until(() => member.Messages.Count == 100);
        ann.Remove("Deny");
        _world.Until(() => member.Messages.Count == 4_600);
        Assert.DoesNotContain("denied", _world.Sites[0].Drops.Keys);
    }

    [Fact]
    public void A_message_that_returns_to_a_place_which_a_member_has_passed_reaches_that_member()
    {
        var stuck = Join(User("bob", "t/b"), "stuck");
        stuck.Answers = false;
        Publish("t/a1", "t/b");
        var member = Join(User("ann", "t/b"), "member");
        member.Answers = false;
        Publish("t/a2");
        stuck.Break();
        member.Write(new MqttPubAckPacket { PacketIdentifier = Assert.Single(member.Messages).PacketIdentifier });
        _world.Run();
        Assert.Equal(["t/a2", "t/a1"], member.Texts);
    }

    [Fact]
    public void A_message_that_is_denied_after_it_was_assigned_goes_to_another_member()
    {
        var ann = User("ann", "none");
        var slow = Join(ann, "slow", receiveMax: 2);
        var before = slow.BytesSent;
        slow.Drains = false;
        _world.Admin.Do("Publish", new { Topic = "t/large", Text = new string('x', 200_000) });
        Publish("t/b");
        var worker = Join(User("bob", "none"), "worker");
        ann.Deny("iot:Receive", "arn:aws:iot:*:topic/t/b");
        _world.Run(3);
        Assert.Empty(worker.Texts);
        _world.Sites[0].Do(hub => hub.OnWritten(slow, (int)(slow.BytesSent - before)));
        _world.Run(1);
        Assert.Equal(["t/b"], worker.Texts);
    }

    TestUser User(string name, string denied)
    {
        var user = new TestUser(_world.Table, name);
        user.Deny("iot:Receive", "arn:aws:iot:*:topic/" + denied);
        return user;
    }

    Client Join(TestUser user, string id, ushort receiveMax = 1)
    {
        var client = new Client(_world).ConnectAs(user, id, packet => packet.ReceiveMaximum = receiveMax);
        Assert.Equal([1], client.Subscribe(1, "$share/g/t/#"));
        return client;
    }

    void Publish(params string[] topics)
    {
        var writer = new Client(_world).Connect();
        foreach (var topic in topics)
            writer.Publish(topic, topic);
        _world.Run(2);
    }
}

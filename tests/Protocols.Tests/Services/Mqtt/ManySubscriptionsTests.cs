using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class ManySubscriptionsTests
{
    /// <summary>Their rows are larger than any transaction.</summary>
    static readonly string[] Filters = [.. Enumerable.Range(0, 2_000).Select(i => $"{i:0000}/{new string('x', 600)}")];

    [Fact]
    public void Thousands_are_granted_listed_suspended_and_resumed()
    {
        var world = new MqttWorld();
        var ann = new TestUser(world.Table, "ann");
        var client = SubscribeAll(new Client(world).ConnectAs(ann, "home"));
        var (listed, token) = (new List<string>(), (string?)null);
        do
        {
            var page = world.Admin.Do("GetSession", new { ClientId = "home", NextToken = token });
            listed.AddRange(page["Filters"]!.AsArray().Select(filter => $"{filter}"));
            token = (string?)page["NextToken"];
        }
        while (token is not null);
        Assert.Equal(Filters, listed);

        ann.Deny("iot:Subscribe");
        world.Admin.Do("Publish", new { Topic = Filters[^1], Text = "denied" });
        world.Run(2);
        ann.Remove("Deny");
        world.Admin.Do("Publish", new { Topic = Filters[^1], Text = "allowed" });
        world.Run(2);
        Assert.Equal(["allowed"], client.Texts);
    }

    [Fact]
    public void They_end_with_their_session_although_its_will_matches_one_and_the_leader_is_killed()
    {
        var world = new MqttWorld(3);
        var heir = new Client(world, world.Followers[0]).Connect();
        heir.Subscribe(1, "#");
        SubscribeAll(new Client(world, world.Followers[0]).Connect(
            change: packet => (packet.WillFlag, packet.WillTopic) = (true, Filters[^1]))).Write((byte[]?)null);
        world.Until(() => world.Followers[0].Node.Log.Rows.CountUnder(BrokerRows.Jobs) > 0);
        world.Leader.Node.Crash();
        world.Until(() => heir.Messages.Count == 1);
        world.AssertNothingIsLeft();
    }

    [Fact]
    public void The_limit_is_100_for_shared_subscriptions()
    {
        var world = new MqttWorld();
        var client = new Client(world).Connect();
        Assert.Equal([1, 1], client.Subscribe(1, Filters[..101])[^2..]);
        Assert.Equal([1, 0x97], client.Subscribe(1, [.. Filters[..101].Select(one => "$share/g/" + one)])[^2..]);
        world.AssertNothingIsLeft();
    }

    static Client SubscribeAll(Client client)
    {
        foreach (var part in Filters.Chunk(500))
            Assert.Equal(Enumerable.Repeat(1, 500), client.Subscribe(1, part));
        return client;
    }
}

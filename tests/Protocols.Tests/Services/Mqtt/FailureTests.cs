using System.Text;
using System.Text.Json;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class FailureTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Clients_of_the_other_nodes_see_nothing_of_lost_receipts_and_a_leader_that_is_killed(int seed)
    {
        var world = new MqttWorld(3, seed);
        var writer = new Client(world, world.Followers[0], isOld: true).Connect("writer");
        var reader = new Client(world, world.Followers[1]).Connect();
        reader.Subscribe(2, "t");
        world.Followers[0].ReceiptsLost = world.Followers[1].ReceiptsLost = 2;
        string[] texts = [.. Enumerable.Range(0, 200).Select(i => $"{i}")];
        foreach (var (i, text) in texts.Index())
            world.Table.After(5 * i, () => writer.Publish("t", text, 1 + (i % 2)));
        world.Run(0.7);
        world.Leader.Node.Crash();
        world.Until(() => writer.Acks.Length == texts.Length);
        world.Run();
        Assert.Equal(texts, reader.Texts);
        world.AssertNothingIsLeft();
    }

    /// <summary>The publisher's node dies with messages that the table has and the publisher was not told of.</summary>
    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(2, 2, false)]
    public void What_a_publisher_repeats_after_losing_its_node_comes_twice_with_qos_1_and_once_with_qos_2(
        int seed, int qos, bool isLeader)
    {
        var world = new MqttWorld(3, seed);
        var (lost, living) = (isLeader ? world.Leader : world.Followers[0], world.Followers[1]);
        var reader = new Client(world, living).Connect();
        reader.Subscribe(2, "t");
        var first = new Client(world, lost, isOld: true).Connect("writer", 600);
        List<MqttPublishPacket> sent = [.. Enumerable.Range(0, 5).Select(i => first.Publish("t", $"{i}", qos))];
        world.Until(() => first.Acks.Length == 5);
        world.Run();
        lost.ReceiptsLost = int.MaxValue;
        sent.AddRange(Enumerable.Range(5, 3).Select(i => first.Publish("t", $"{i}", qos)));
        world.Until(() => reader.Messages.Count == 8);
        lost.Node.Crash();
        Assert.Equal(5, first.Acks.Length);

        var second = new Client(world, living, isOld: true).Connect("writer", 600);
        foreach (var packet in sent[5..])
        {
            packet.Dup = true;
            second.Write(packet);
        }
        world.Until(() => second.Acks.Length == 3);
        world.Run();
        Assert.Equal(qos == 1 ? "01234567567" : "01234567", string.Concat(reader.Texts));
        world.AssertNothingIsLeft();
    }

    /// <summary>It keeps the ids of QoS 2 from PUBLISH to PUBREL, as a client must.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_subscriber_that_loses_its_node_at_any_step_of_qos_2_takes_each_message_once(int seed)
    {
        var world = new MqttWorld(3, seed);
        var (lost, living) = (seed % 2 == 0 ? world.Leader : world.Followers[0], world.Followers[1]);
        var (open, taken) = (new HashSet<ushort>(), new List<string>());
        var first = new Client(world, lost) { Heard = Hear }.Connect("reader", 600);
        first.Subscribe(2, "t");
        var writer = new Client(world, living).Connect();
        string[] texts = [.. Enumerable.Range(0, 60).Select(i => $"{i}")];
        foreach (var (i, text) in texts.Index())
            world.Table.After(3 * i, () => writer.Publish("t", text, 2));
        world.Until(() => taken.Count > 10 * seed);
        lost.Node.Crash();
        var second = new Client(world, living) { Heard = Hear }.Connect("reader", 600);
        world.Until(() => writer.Acks.Length == texts.Length);
        world.Run();
        Assert.Contains(second.Messages, message => message.Dup);
        Assert.Equal(texts, taken);
        Assert.Empty(open);

        void Hear(MqttPacket packet)
        {
            if (packet is MqttPubRelPacket released)
                open.Remove(released.PacketIdentifier);
            else if (packet is MqttPublishPacket message && open.Add(message.PacketIdentifier))
                taken.Add(Encoding.UTF8.GetString(message.Payload));
        }
    }

    [Fact]
    public void A_message_that_is_retained_while_a_long_replay_is_under_way_comes_once()
    {
        var world = new MqttWorld();
        var writer = new Client(world, isOld: true).Connect("writer");
        for (var i = 0; i < 800; i++)
            writer.Publish($"a/{i}", new string('.', 400), change: packet => packet.Retain = true);
        world.Until(() => writer.Got.Count > 800);
        var reader = new Client(world).Connect();
        reader.Write(new MqttSubscribePacket
        {
            PacketIdentifier = 1,
            TopicFilters = [new() { Topic = "#", QualityOfServiceLevel = MqttQualityOfServiceLevel.ExactlyOnce }],
        });
        world.Until(() => world.Leader.Node.Log.Rows.CountUnder(BrokerRows.Jobs) > 0);
        world.Admin.Do("Publish", new { Topic = "z", Text = "late", Qos = 2, Retain = true });
        world.Run(5);
        Assert.Equal(801, reader.Messages.Count);
        Assert.Equal("late", reader.Texts[^1]);
    }

    [Fact]
    public void The_clients_of_a_killed_node_have_their_wills_published_and_find_their_messages_elsewhere()
    {
        var world = new MqttWorld(3);
        var (lost, living) = (world.Leader, world.Followers[0]);
        var heir = new Client(world, living).Connect();
        heir.Subscribe(1, "will");
        new Client(world, lost).Connect("victim", 600, packet
            => (packet.WillFlag, packet.WillTopic, packet.WillMessage) = (true, "will", [65])).Subscribe(1, "t");
        lost.Node.Crash();
        heir.Publish("t", "meanwhile");
        world.Until(() => heir.Messages.Count == 1);
        var back = new Client(world, living).Connect("victim", 600);
        world.Run();
        Assert.Equal(["meanwhile"], back.Texts);
        world.AssertNothingIsLeft();
    }

    [Fact]
    public void Messages_that_are_stored_as_json_are_delivered_in_order()
    {
        var world = new MqttWorld(3);
        var writer = new Client(world, world.Followers[0]).Connect();
        var reader = new Client(world, world.Followers[1]) { Answers = false }.Connect("reader", 600);
        reader.Subscribe(1, "t");
        writer.Publish("t", "in flight", change: packet => packet.Retain = true);
        world.Run();
        reader.Break();
        writer.Publish("t", "waiting");
        world.Run();
        world.Table.Store(tx =>
        {
            foreach (var prefix in (string[])[BrokerRows.AllFlying, BrokerRows.AllWaiting, BrokerRows.Retained])
            {
                var row = Assert.Single(tx.Rows.Under(prefix));
                tx.Put(row.Key, tx.ReadPost(row));
            }
        });
        writer.Publish("t", "new");
        world.Run();
        reader = new Client(world, world.Followers[1]).Connect("reader", 600);
        reader.Subscribe(1, "t");
        world.Run();
        Assert.Equal(["in flight", "waiting", "new", "in flight"], reader.Texts);
    }

    [Fact]
    public void A_batch_in_json_is_run()
    {
        var world = new MqttWorld();
        var reader = new Client(world).Connect();
        reader.Subscribe(1, "t");
        var message = new Publication("t", "x"u8.ToArray(), 1, false).Encode();
        var batch = new Batch(1, 1, 0, [new(HubCommandKind.Publish, 1) { Message = message }]);
        var json = JsonSerializer.SerializeToUtf8Bytes(batch, MqttJson.Default.Batch);
        world.Leader.Node.Ask(HubCalls.Of(batch) with { Input = json }).Open();
        world.Run();
        Assert.Equal(["x"], reader.Texts);
    }

    [Fact]
    public void A_leader_that_is_cut_off_acknowledges_and_delivers_nothing()
    {
        var world = new MqttWorld(3);
        var cut = world.Leader;
        var (five, three) = (new Client(world, cut).Connect(), new Client(world, cut, isOld: true).Connect("old"));
        five.Subscribe(1, "t");
        cut.Node.Side = 1;
        five.Publish("t", "x");
        three.Publish("t", "x");
        world.Run(9.5);
        Assert.Empty(five.Acks);
        Assert.Equal((0x83, 0), (five.Ending, three.Ending));
        Assert.Equal([0x83], five.Acks);
        Assert.Empty(three.Acks);
        Assert.Empty(five.Messages);
        Assert.Equal(0x88, (int)new Client(world, cut).Connect().Greeting.ReasonCode);
        cut.Node.Side = 0;
        Assert.Equal(0, (int)new Client(world, cut).Connect().Greeting.ReasonCode);
        world.AssertNothingIsLeft();
    }
}

using System.Text;
using MQTTnet.Packets;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

/// <summary>What clients and bridges that were written for mosquitto rely on.</summary>
public sealed class ClientBehaviorTests
{
    readonly MqttWorld _world = new();

    [Fact]
    public void A_publisher_that_ignores_receive_maximum_is_slowed_down()
    {
        var (writer, reader, most) = (Connect(), Connect(), 0);
        reader.Subscribe(1, "t");
        string[] texts = [.. Enumerable.Range(0, 2_000).Select(i => $"{i}")];
        foreach (var text in texts)
            writer.Publish("t", text);
        _world.Until(() =>
        {
            most = Math.Max(most, _world.Sites[0].Hub.Orders);
            return reader.Messages.Count == texts.Length;
        });
        Assert.InRange(most, 100, 1_000);
        Assert.Equal(texts, reader.Texts);
        Assert.Equal(new int[texts.Length], writer.Acks);
    }

    [Fact]
    public void Subscribing_and_unsubscribing_take_effect_between_the_messages_of_one_burst()
    {
        var client = Connect();
        client.Publish("t", "before");
        client.Write(new MqttSubscribePacket { PacketIdentifier = 100, TopicFilters = [new() { Topic = "t" }] });
        client.Publish("t", "between");
        client.Write(new MqttUnsubscribePacket { PacketIdentifier = 101, TopicFilters = ["t"] });
        client.Publish("t", "after");
        _world.Run();
        Assert.Equal(["between"], client.Texts);
    }

    [Fact]
    public void A_bridge_gets_no_echo_keeps_the_retain_flag_and_may_report_its_state()
    {
        const string State = "$SYS/broker/connection/edge/state";
        var bridge = new Client(_world, isOld: true).Connect("edge", 0,
            packet => (packet.TryPrivate, packet.WillFlag, packet.WillTopic) = (true, true, State));
        var local = Connect();
        bridge.Subscribe(1, "t");
        local.Subscribe(1, "$SYS/#");
        bridge.Publish(State, "1");
        bridge.Publish("t", "own");
        local.Publish("t", "on", change: packet => packet.Retain = true);
        local.Publish("$SYS/broker/uptime", "0");
        _world.Run();
        Assert.Equal(("on", true), (Assert.Single(bridge.Texts), bridge.Messages[0].Retain));
        Assert.Equal([0, 0x87], local.Acks);
        Assert.Equal(["1"], local.Texts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Messages_age_while_they_wait_for_a_slow_subscriber(bool reconnects)
    {
        var (writer, reader) = (Connect(), Connect("slow", packet => packet.ReceiveMaximum = 1));
        reader.Subscribe(1, "t");
        reader.Answers = false;
        writer.Publish("t", "first");
        writer.Publish("t", "short", change: packet => packet.MessageExpiryInterval = 1);
        writer.Publish("t", "long", change: packet => packet.MessageExpiryInterval = 60);
        _world.Run(4.5);
        if (reconnects)
            reader = Connect("slow");
        else
            reader.Write(new MqttPubAckPacket { PacketIdentifier = reader.Messages[0].PacketIdentifier });
        _world.Run();
        Assert.Equal(["first", "long"], reader.Texts);
        Assert.Equal((56u, 1), (reader.Messages[1].MessageExpiryInterval, _world.Sites[0].Drops["expired"]));
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void The_packet_id_of_an_expired_message_of_qos_2_is_released()
    {
        var reader = Connect("reader");
        reader.Subscribe(2, "t");
        reader.Answers = false;
        Connect().Publish("t", "x", 2, packet => packet.MessageExpiryInterval = 1);
        _world.Run(2);
        var again = Connect("reader");
        _world.Run();
        Assert.Empty(again.Messages);
        Assert.Equal(Assert.Single(reader.Messages).PacketIdentifier,
            Assert.Single(again.Got.OfType<MqttPubRelPacket>()).PacketIdentifier);
        Assert.Equal(0, (int)_world.Admin.Do("GetSession", new { ClientId = "reader" })["InFlight"]!);
    }

    [Fact]
    public void The_replacement_character_is_text()
    {
        const string Text = "caf\uFFFD";
        var client = Connect();
        client.Subscribe(1, Text);
        client.Publish(Text, "x", change: packet
            => packet.UserProperties = [new(Text, new ArraySegment<byte>(Encoding.UTF8.GetBytes(Text)))]);
        _world.Run();
        Assert.True(Assert.Single(client.Messages) is { Topic: Text, UserProperties: [{ Name: Text }] });
    }

    [Fact]
    public void Empty_correlation_data_is_delivered()
    {
        var world = new MqttWorld();
        var client = new Client(world).Connect();
        client.Subscribe(0, "t");
        var before = client.BytesSent;
        client.Write(Convert.FromHexString("300700017403090000"));
        world.Run();
        Assert.Equal(9, client.BytesSent - before);
    }

    [Theory]
    [InlineData("E00B00091F0001781100000000", false)]
    [InlineData("E00600041F000178", true)]
    public void A_session_expiry_of_0_counts_after_another_property_of_a_disconnect(string hex, bool isPresent)
    {
        Connect("leaving").Write(Convert.FromHexString(hex));
        _world.Run();
        Assert.Equal(isPresent, Connect("leaving").Greeting.IsSessionPresent);
    }

    Client Connect(string id = "", Action<MqttConnectPacket>? change = null)
        => new Client(_world).Connect(id, id.Length == 0 ? 0u : 600, change);
}

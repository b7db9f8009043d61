using System.Text;
using System.Text.Json;
using MQTTnet.Packets;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class RefusalTests
{
    const string Arn = "arn:aws:iot:*:";

    readonly MqttWorld _world = new(bytesMax: 1 << 20);

    [Fact]
    public void A_connection_is_refused_with_the_reason()
    {
        Assert.Equal(0x86, Refusal(packet => packet.Password = [1]));
        Assert.Equal(0x86, Refusal(packet => (packet.Username, packet.Password) = (null, null)));
        Assert.Equal(0x85, Refusal(packet => packet.ClientId = new string('x', 257)));
        Assert.Equal(0x8C, Refusal(packet => packet.AuthenticationMethod = "other"));
        Assert.Equal(0x90, Refusal(packet => (packet.WillFlag, packet.WillTopic) = (true, "#")));
        Assert.Equal(4, (int)new Client(_world, isOld: true).Connect("old", 0, packet => packet.Password = [1])
            .Greeting.ReturnCode);
        Assert.Equal(0, _world.Table.Leader.Log.Rows.CountUnder("mqtt/"));
        Assert.Equal(MqttLimits.ExpirySecondsMax, Connect("long", uint.MaxValue).Greeting.SessionExpiryInterval);

        var future = new Client(_world, isOld: true);
        future.Write([0x10, 7, 0, 4, .. "MQTT"u8, 6]);
        Assert.Equal((0, 1), (future.Ending, (int)future.Greeting.ReturnCode));
        foreach (var bytes in (byte[][])[[0x10, 0xFF, 0xFF, 0x7F], [.. "GET / HTTP/1.1"u8], [0x10]])
        {
            var stranger = new Client(_world);
            stranger.Write(bytes);
            Assert.Equal((0, 0), (stranger.Ending, stranger.Got.Count));
        }

        int Refusal(Action<MqttConnectPacket> change)
        {
            var client = new Client(_world).Connect(change: change);
            Assert.True(client.IsClosed);
            return (int)client.Greeting.ReasonCode;
        }
    }

    [Theory]
    [InlineData("30FFFF7F", 0x95)]
    [InlineData("30FFFFFFFF", 0x81)]
    [InlineData("3603000174", 0x81)]
    [InlineData("3002FFFF", 0x81)]
    [InlineData("3206000174000000", 0x81)]
    [InlineData("300800017404030001FF", 0x81)]
    [InlineData("8000", 0x81)]
    [InlineData("8203000100", 0x82)]
    [InlineData("820700010000017403", 0x82)]
    [InlineData("D000", 0x82)]
    [InlineData("3006000003230001", 0x82)]
    [InlineData("300700017403230011", 0x94)]
    [InlineData("300400012300", 0x90)]
    [InlineData("300700017403230000", 0x94)] // topic alias 0
    [InlineData("82090001020B0000017401", 0x82)] // subscription identifier 0
    [InlineData("30080001740401000100", 0x82)] // a property twice
    [InlineData("30040001FF00", 0x81)] // a topic that is not UTF-8
    [InlineData("82070001000001FF01", 0x81)] // a filter that is not UTF-8
    [InlineData("300B00017407260001610001FF", 0x81)] // a user property that is not UTF-8
    [InlineData("30060003EFB79000", 0x90)] // the noncharacter U+FDD0 as a topic
    public void A_packet_that_is_wrong_ends_its_connection(string hex, int code)
    {
        var client = Connect();
        client.Write(Convert.FromHexString(hex));
        Assert.Equal(code, client.Ending);
    }

    [Fact]
    public void A_receive_maximum_of_0_is_a_protocol_error()
    {
        var client = new Client(_world);
        client.Write([0x10, 16, 0, 4, .. "MQTT"u8, 5, 2, 0, 0, 3, 0x21, 0, 0, 0, 0]);
        Assert.Equal((0, 0x82), (client.Ending, (int)client.Greeting.ReasonCode));
    }

    [Fact]
    public void Changed_bytes_never_throw_and_leave_nothing_behind()
    {
        var (random, codec) = (new Random(1), new PacketCodec(MQTTnet.Formatter.MqttProtocolVersion.V500));
        Connect().Subscribe(2, "#");
        MqttPacket[] packets =
        [
            new MqttConnectPacket
            {
                ClientId = "c", Username = MqttWorld.RootKey, Password = Encoding.UTF8.GetBytes(MqttWorld.RootSecret),
                WillFlag = true, WillTopic = "w", WillMessage = [1], SessionExpiryInterval = 9, WillDelayInterval = 1,
            },
            new MqttSubscribePacket { PacketIdentifier = 1, TopicFilters = [new() { Topic = "$share/g/+/#" }] },
            new MqttPublishPacket { Topic = "a/b", ResponseTopic = "r", TopicAlias = 1, ContentType = "t" },
            new MqttPubRecPacket { PacketIdentifier = 1 }, new MqttDisconnectPacket { SessionExpiryInterval = 1 },
        ];
        byte[] talk = [.. packets.SelectMany(packet => codec.Write(packet).Head)];
        for (var round = 0; round < 600; round++)
        {
            var (client, bytes) = (new Client(_world) { Drains = false }, talk.ToArray());
            bytes[round % bytes.Length] = (byte)random.Next(256);
            foreach (var piece in bytes.Chunk(random.Next(1, 60)))
                client.Write(piece);
            _world.Run(0.04);
        }
        foreach (var message in _world.Admin.Do("ListRetained")["Messages"]!.AsArray())
            _world.Admin.Do("DeleteRetained", message);
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void Limits_have_their_codes_in_the_order_of_the_packets()
    {
        _world.Sites[0].Hub.SubscriptionsMax = 100;
        var client = Connect();
        var deep = string.Join('/', Enumerable.Repeat("x", 33));
        Assert.Equal([0x8F, 0x8F, 0x8F, 0x8F, 0x8F, 1], client.Subscribe(1, "a/#/b", "a+", "$share/g", deep, "", "ok"));
        Assert.Equal([1, 0x97], client.Subscribe(1, [.. Enumerable.Range(0, 100).Select(i => $"f{i}")])[^2..]);
        foreach (var topic in (string[])["t", deep, new('x', 1_025), "t"])
            client.Publish(topic, "");
        client.Publish("big", new string('x', 900_000), change: packet => packet.Retain = true);
        client.Publish("t", "no room");
        client.Publish("big", "", change: packet => packet.Retain = true);
        _world.Run();
        client.Publish("t", "room");
        _world.Run();
        Assert.Equal([0, 0x90, 0x90, 0, 0, 0x97, 0, 0], client.Acks);
    }

    [Fact]
    public void A_client_of_a_replaced_root_key_is_disconnected()
    {
        var root = Connect("s-root", 60);
        Array.ForEach(_world.Sites, site => site.RootKeyId = "next");
        _world.Run(1);
        Assert.Equal(0x87, root.Ending);
    }

    [Fact]
    public void Policies_say_who_connects_publishes_subscribes_and_receives_and_a_revoked_key_is_disconnected()
    {
        var (iam, UserName) = (new Caller(_world.Table, "iam"), "sensor");
        iam.Do("CreateUser", new { UserName });
        var key = iam.Do("CreateAccessKey", new { UserName })["AccessKey"]!;
        Assert.Equal(0x87, (int)User("s1").Greeting.ReasonCode);
        Put("allow", "Allow", "iot:*", "client/s*", "topic/own/*", "topicfilter/own/#");
        Put("deny", "Deny", "iot:Receive", "topic/own/secret");
        var (root, user) = (Connect("s-root", 60), User("s1"));
        Assert.Equal((0x87, 0x87), ((int)User("other").Greeting.ReasonCode, (int)User("s-root").Greeting.ReasonCode));
        Assert.Equal([1, 0x87], user.Subscribe(1, "own/#", "#"));
        root.Subscribe(1, "#");
        foreach (var topic in (string[])["own/secret", "foreign", "own/open"])
            user.Publish(topic, topic);
        _world.Run();
        Assert.Equal([0, 0x87, 0], user.Acks);
        Assert.Equal(["own/open"], user.Texts);

        iam.Do("DeleteAccessKey", key);
        _world.Run(3);
        Assert.True(user.IsClosed);
        Assert.Equal((0x87, 0x86), (user.Ending, (int)User("s1").Greeting.ReasonCode));
        Assert.Equal(["own/secret", "own/open"], root.Texts);

        Client User(string id) => new Client(_world).Connect(id, 0, packet =>
        {
            packet.Username = $"{key["AccessKeyId"]}";
            packet.Password = Encoding.UTF8.GetBytes($"{key["SecretAccessKey"]}");
            (packet.WillFlag, packet.WillTopic) = (true, "own/will");
        });

        void Put(string name, string effect, string action, params string[] names) => iam.Do("PutUserPolicy", new
        {
            UserName,
            PolicyName = name,
            PolicyDocument = JsonSerializer.Serialize(new
            {
                Statement = new { Effect = effect, Action = action, Resource = names.Select(one => Arn + one) },
            }),
        });
    }

    Client Connect(string id = "", uint expiry = 0) => new Client(_world).Connect(id, expiry);
}

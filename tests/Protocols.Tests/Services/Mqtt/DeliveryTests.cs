using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

public sealed class DeliveryTests
{
    const uint Hour = 3_600;

    readonly MqttWorld _world = new();

    [Fact]
    public void The_index_of_filters_finds_what_the_rules_of_matching_say()
    {
        string[] topics = ["a", "a/b", "a/b/c", "a/", "/a", "ab", "$sys/a", "a//c"];
        string[] filters = ["#", "+", "a/#", "a/+", "+/+", "+/b/#", "a/+/c", "$sys/#", "+/a", "a/b", "a/b/c/#"];
        Assert.Equal(["a", "a/b", "a/b/c", "a/", "a//c"], topics.Where(topic => Topics.Matches("a/#", topic)));
        Assert.Equal(["a/b", "a/", "/a"], topics.Where(topic => Topics.Matches("+/+", topic)));
        var (writer, readers) = (Connect(), filters.Select(_ => (Live: Connect(), Late: Connect())).ToList());
        foreach (var (filter, reader) in filters.Zip(readers))
            reader.Live.Subscribe(1, filter);
        foreach (var topic in topics)
            writer.Publish(topic, topic, change: packet => packet.Retain = true);
        _world.Run();
        foreach (var (filter, reader) in filters.Zip(readers))
        {
            reader.Late.Subscribe(1, filter);
            _world.Run(0.1);
            var expected = topics.Where(topic => Topics.Matches(filter, topic)).ToList();
            Assert.Equal(expected, reader.Live.Texts);
            Assert.Equal(expected.Order(StringComparer.Ordinal), reader.Late.Texts);
            Assert.All(reader.Live.Messages, message => Assert.False(message.Retain));
            Assert.All(reader.Late.Messages, message => Assert.True(message.Retain));
        }
        foreach (var topic in topics)
            writer.Publish(topic, "", change: packet => packet.Retain = true);
        _world.Run();
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void A_schedule_sends_each_slot_to_a_topic_for_who_may_publish_there()
    {
        var (reader, scheduler) = (Connect(), _world.Admin with { Service = "scheduler" });
        reader.Subscribe(1, "sns/#");
        var schedule = new
        {
            Name = "s",
            ScheduleExpression = "rate(1 minute)",
            Target = new { Arn = _world.Table.Account.Arn("sns", "tick"), Input = "now" },
        };
        var iam = scheduler with { Service = "iam" };
        iam.Do("CreateUser", new { UserName = "u" });
        iam.Do("PutUserPolicy", new
        {
            UserName = "u",
            PolicyName = "p",
            PolicyDocument = """{"Statement":{"Effect":"Allow","Action":["scheduler:*","sqs:*"],"Resource":"*"}}""",
        });
        (scheduler with { User = "u" }).Refuses("AccessDenied", "CreateSchedule", schedule);
        scheduler.Do("CreateSchedule", schedule);
        scheduler.Skip(150);
        Assert.Equal(["now", "now"], reader.Texts);
        Assert.All(reader.Messages, static message => Assert.Equal("sns/tick", message.Topic));
    }

    [Fact]
    public void Properties_aliases_and_the_options_of_a_subscription_hold()
    {
        var (writer, reader) = (Connect(), Connect());
        Assert.StartsWith("quil-", reader.Greeting.AssignedClientIdentifier, StringComparison.Ordinal);
        writer.Publish("t", "old", change: packet => (packet.Retain, packet.MessageExpiryInterval) = (true, 60));
        _world.Run();
        reader.Subscribe(new MqttSubscribePacket
        {
            SubscriptionIdentifier = 7,
            TopicFilters = [new()
            {
                Topic = "t",
                QualityOfServiceLevel = MqttQualityOfServiceLevel.AtLeastOnce,
                NoLocal = true,
                RetainAsPublished = true,
                RetainHandling = MqttRetainHandling.DoNotSendOnSubscribe,
            }],
        });
        reader.Publish("t", "own");
        writer.Publish("t", "first", 2, packet =>
        {
            (packet.TopicAlias, packet.Retain, packet.MessageExpiryInterval) = (16, true, 60);
            (packet.ResponseTopic, packet.CorrelationData, packet.ContentType) = ("back", [1], "text/plain");
            packet.UserProperties = [new MqttUserProperty("name", new ArraySegment<byte>([65]))];
        });
        writer.Publish("", "second", 0, packet => packet.TopicAlias = 16);
        _world.Run();
        Assert.Equal(["first", "second"], reader.Texts);
        Assert.Equal([1, 0], reader.Messages.Select(message => (int)message.QualityOfServiceLevel));
        var got = reader.Messages[0];
        Assert.True(got is
        {
            Retain: true, MessageExpiryInterval: 60, ResponseTopic: "back", CorrelationData: [1],
            ContentType: "text/plain", SubscriptionIdentifiers: [7], UserProperties: [{ Name: "name" }], TopicAlias: 0,
        });
        Assert.Equal([0, 0x11], reader.Ask<MqttUnsubAckPacket>(new MqttUnsubscribePacket { TopicFilters = ["t", "u"] })
            .ReasonCodes.Select(code => (int)code));
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void Who_is_away_gets_the_newest_thousand_but_nothing_that_expired_or_had_qos_0()
    {
        var (writer, reader) = (new Client(_world, isOld: true).Connect("writer"), Connect("reader", Hour));
        reader.Subscribe(1, "t");
        reader.Leave();
        for (var i = 0; i < 1_004; i++)
            writer.Publish("t", $"{i}");
        writer.Publish("t", "at most once", 0);
        _world.Run();
        _world.Admin.Do("Publish", new { Topic = "t", Text = "expires", ExpirySeconds = 5 });
        Assert.Equal(5, (int)_world.Admin.Do("GetSession", new { ClientId = "reader" })["Dropped"]!);
        _world.Admin.Skip(6);
        reader = Connect("reader", Hour);
        _world.Run(1);
        Assert.True(reader.Greeting.IsSessionPresent);
        Assert.Equal(Enumerable.Range(5, 999).Select(i => $"{i}"), reader.Texts);
        Assert.Equal((4, 1), (_world.Sites[0].Drops["overflow"], _world.Sites[0].Drops["expired"]));
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void The_largest_messages_are_stored_once_and_who_is_away_gets_8_MiB_of_them()
    {
        var (writer, text) = (Connect(), new string('x', MqttLimits.PacketBytesMax - 64));
        var (away, small) = (Connect("away", Hour), Connect(change: packet => packet.MaximumPacketSize = 100));
        var stuck = Enumerable.Range(0, 20).Select(_ => Connect()).ToList();
        foreach (var reader in stuck.Append(away).Append(small))
            reader.Subscribe(1, "t");
        stuck.ForEach(reader => reader.Drains = false);
        away.Leave();
        for (var i = 0; i < 9; i++)
            writer.Publish("t", $"{i}{text}");
        writer.Publish("t", "small");
        _world.Until(() => small.Messages.Count > 0);
        Assert.InRange(_world.Table.Leader.Log.Rows.Bytes, 9 << 20, 13 << 20);
        Assert.All(stuck, reader => Assert.InRange(reader.BytesSent, 1, 2 << 20));
        Assert.Equal(9, _world.Sites[0].Drops["too_large"]);
        away = Connect("away", Hour);
        _world.Until(() => away.Messages.Count == 9);
        Assert.Equal("12345678s", string.Concat(away.Texts.Select(one => one[0])));
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void A_slow_subscriber_has_its_receive_maximum_in_flight_loses_nothing_and_holds_nobody_up()
    {
        var (writer, fast) = (new Client(_world, isOld: true).Connect("writer"), Connect());
        var slow = Connect("slow", Hour, packet => packet.ReceiveMaximum = 3);
        slow.Subscribe(1, "t");
        fast.Subscribe(0, "t");
        slow.Answers = false;
        string[] texts = [.. Enumerable.Range(0, 1_500).Select(i => $"{i}")];
        foreach (var text in texts)
            writer.Publish("t", text);
        _world.Until(() => fast.Messages.Count == texts.Length);
        Assert.Equal(3, slow.Messages.Count);
        var again = Connect("slow", Hour);
        _world.Until(() => again.Messages.Count == texts.Length);
        Assert.Equal(0x8E, slow.Ending);
        Assert.Equal(texts, again.Texts);
        Assert.Equal(slow.Messages.Select(one => (true, one.PacketIdentifier)),
            again.Messages.Take(3).Select(one => (one.Dup, one.PacketIdentifier)));
    }

    [Fact]
    public void A_fan_out_and_a_replay_that_take_many_turns_keep_the_order()
    {
        var readers = Enumerable.Range(0, 600).Select(i => new Client(_world).Connect(waits: false)).ToList();
        foreach (var (i, reader) in readers.Index())
        {
            reader.Write(new MqttSubscribePacket
            {
                PacketIdentifier = 1,
                TopicFilters = [new() { Topic = i % 2 == 0 ? "t" : "+" }],
            });
        }
        _world.Run();
        var writer = Connect();
        writer.Publish("t", "first");
        writer.Publish("t", "second", 0);
        for (var i = 0; i < 2_000; i++)
            writer.Publish($"r/{i:0000}", "old", 0, one => (one.Retain, one.MessageExpiryInterval) = (true, 9));
        _world.Run(1);
        Assert.All(readers, reader => Assert.Equal(["first", "second"], reader.Texts));
        var late = Connect();
        late.Subscribe(0, "r/+");
        writer.Publish("r/1999", "new");
        _world.Until(() => late.Messages.Count == 2_001);
        Assert.Equal("new", late.Texts[^1]);
        Assert.Equal(2_000, late.Messages.DistinctBy(message => message.Topic).Count());
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void Members_of_a_group_take_turns_and_get_what_one_left_or_what_came_while_all_were_away()
    {
        var (writer, one, two, other) = (Connect(), Connect("one", Hour), Connect(), Connect());
        one.Subscribe(1, "$share/g/t/#");
        two.Subscribe(1, "$share/g/t/#");
        other.Subscribe(1, "$share/h/t/#");
        two.Answers = false;
        foreach (var text in "abcd")
            writer.Publish("t/x", $"{text}");
        _world.Run();
        Assert.Equal(["ac", "bd", "abcd"], ((Client[])[one, two, other]).Select(client => string.Concat(client.Texts)));
        two.Break();
        Assert.Equal("acbd", string.Concat(one.Texts));
        one.Leave();
        writer.Publish("t/x", "e");
        var newcomer = Connect();
        newcomer.Subscribe(1, "$share/g/t/#");
        _world.Run();
        Assert.Equal(["e"], newcomer.Texts);
        newcomer.Leave();
        writer.Publish("t/x", new string('f', 1_000));
        _world.Run();
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void Qos_2_comes_once_at_whichever_step_either_side_breaks()
    {
        var (writer, reader) = (Connect("writer", Hour), Connect("reader", Hour));
        reader.Subscribe(2, "t");
        (writer.Answers, reader.Answers) = (false, false);
        var packet = writer.Publish("t", "once", 2);
        writer.Break();
        (writer, packet.Dup) = (Connect("writer", Hour), true);
        Assert.Equal(0, (int)writer.Ask<MqttPubCompPacket>(packet).ReasonCode);
        Assert.Equal(0x92, (int)writer.Ask<MqttPubCompPacket>(
            new MqttPubRelPacket { PacketIdentifier = packet.PacketIdentifier }).ReasonCode);

        var id = Assert.Single(reader.Messages).PacketIdentifier;
        reader.Ask<MqttPubRelPacket>(new MqttPubRecPacket { PacketIdentifier = id });
        reader.Break();
        reader = Connect("reader", Hour);
        _world.Run();
        Assert.Empty(reader.Messages);
        Assert.Equal(id, reader.Got.OfType<MqttPubRelPacket>().Single().PacketIdentifier);
        _world.AssertNothingIsLeft();
    }

    [Fact]
    public void A_will_comes_after_its_delay_unless_its_client_left_in_order_or_came_back()
    {
        var heir = Connect();
        heir.Subscribe(1, "will");
        Willing("orderly", 0, 0).Leave();
        Willing("back", Hour, 10).Break();
        Willing("late", Hour, 10).Break();
        Willing("short", 5, 100).Break();
        Willing("broken", 0, 0).Break();
        Willing("back", Hour, 10);
        var silent = Willing("silent", 0, 0, keepAlive: 10);
        _world.Run(14.5);
        Assert.Equal(["broken", "short", "late"], heir.Texts);
        Assert.Equal(0x8D, silent.Ending);
        _world.Run();
        _world.Admin.Do("DeleteSession", new { ClientId = "back" });
        _world.Run();
        Assert.Equal(["broken", "short", "late", "silent", "back"], heir.Texts);
        Assert.False(Connect("short", 5).Greeting.IsSessionPresent);
        _world.AssertNothingIsLeft();

        Client Willing(string id, uint expiry, uint delay, ushort keepAlive = 0) => Connect(id, expiry, packet =>
        {
            (packet.WillFlag, packet.WillTopic, packet.WillDelayInterval) = (true, "will", delay);
            (packet.WillMessage, packet.KeepAlivePeriod) = (System.Text.Encoding.UTF8.GetBytes(id), keepAlive);
        });
    }

    Client Connect(string id = "", uint expiry = 0, Action<MqttConnectPacket>? change = null)
        => new Client(_world).Connect(id, expiry, change);
}

using QuilActors.Protocols.BlossomSub;

namespace QuilActors.Protocols.Tests.BlossomSub;

/// <summary>IHAVE, IWANT, IDONTWANT and RPC limits: scenarios 12, 16, 17, 18, 22, 23 and 41.</summary>
public class GossipScenarios
{
    static readonly Key Topic = RouterBench.Topic;

    [Fact]
    public void S12_ten_mib_of_messages_and_ids_are_split_into_rpcs_of_at_most_a_mib()
    {
        var settings = new RouterSettings { OwnLaneBytesMax = 16 << 20, WindowBytes = int.MaxValue };
        var bench = new RouterBench(settings, joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        for (var i = 0; i < 100; i++)
        {
            var size = i % 10 == 0 ? 900 << 10 : 10 << 10;
            bench.Router.On(new RouterInput.Publish(i, Topic, new byte[size]), bench.Now);
        }
        bench.Heartbeats(3);
        Assert.Equal(100, peer.Messages.Count());
        Assert.All(peer.ReceivedSizes, size => Assert.InRange(size, 1, 1 << 20));
        Assert.InRange(peer.ReceivedSizes.Count, 20, 60);
    }

    [Fact]
    public void S12_an_oversize_message_is_refused_to_its_publisher()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        Assert.IsType<PublishOutcome.Sent>(bench.Publish(Topic, new byte[(1 << 20) - 300]));
        Assert.IsType<PublishOutcome.MessageTooLarge>(bench.Publish(Topic, new byte[1 << 20]));
        Assert.Single(peer.Messages);
    }

    [Theory]
    [InlineData(2400, 1)]
    [InlineData(2501, 2)]
    public void Ids_of_two_busy_topics_are_offered_in_rpcs_of_at_most_5000(int messagesEach, int rpcs)
    {
        Key[] topics = [Key.Topic("frames"), Key.Topic("prices")];
        var bench = new RouterBench(joined: topics);
        for (var i = 0; i < 2 * messagesEach; i++)
            bench.Router.On(new RouterInput.Publish(i, topics[i % 2], new byte[1]), bench.Now);
        var late = bench.Connect(subscribed: topics);
        Assert.Equal(2 * messagesEach, late.Had.Select(Convert.ToHexString).Distinct().Count());
        Assert.Equal(rpcs, late.Received.Count(rpc => rpc.IHaves.Count > 0));
    }

    [Fact]
    public void S16_iwant_spam_of_one_id_gets_at_most_three_copies()
    {
        var bench = new RouterBench(joined: Topic);
        TestPeer spammer = bench.Connect(), other = bench.Connect(subscribed: Topic);
        var view = other.Make(Topic, [1]);
        other.SendMessages(view);
        for (var i = 0; i < 10; i++)
            spammer.IWant(TestPeer.OriginId(view));
        Assert.Equal(3, spammer.Messages.Count());
        bench.Heartbeats(6);
        other.IWant(TestPeer.OriginId(view));
        Assert.Empty(other.Messages);
    }

    [Fact]
    public void S17_an_ihave_flood_is_honoured_ten_times_and_5000_ids_a_heartbeat()
    {
        var bench = new RouterBench(new RouterSettings
        {
            Score = new() { BehaviourWeight = -1, BehaviourThreshold = 0 },
            KeyScore = new() { MeshTimeWeight = 0 },
        }, joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        bench.Heartbeats();
        bench.ForgetTraffic();
        for (var i = 0; i < 15_000; i++)
            peer.IHave(Topic, Id(i));
        Assert.Equal(10, peer.Wanted.Count());
        Assert.Equal(0, peer.Score);
        bench.Heartbeats();
        bench.ForgetTraffic();
        for (var i = 0; i < 3; i++)
            peer.IHave(Topic, [.. Enumerable.Range(20_000 + 5000 * i, 5000).Select(Id)]);
        Assert.Equal(5000, peer.Wanted.Count());
        Assert.Equal(0, peer.Score);
        bench.Advance(TimeSpan.FromSeconds(4.1));
        Assert.True(peer.Score < 0, "unmet promises cost");
    }

    [Fact]
    public void S18_one_promise_per_iwant_is_broken_after_three_seconds()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        peer.IHave(Topic, Id(1), Id(2), Id(3));
        Assert.Equal(1, bench.Router.Sizes().Promises);
        bench.Advance(TimeSpan.FromSeconds(2.9));
        Assert.Equal(0, bench.Router.Counters[RouterCount.BrokenPromise]);
        bench.Advance(TimeSpan.FromSeconds(1.2));
        Assert.Equal(1, bench.Router.Counters[RouterCount.BrokenPromise]);
        Assert.Equal(0, bench.Router.Sizes().Promises);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void S18_delivery_by_anyone_or_a_running_check_keeps_a_promise_and_a_wrong_signature_does_not(
        bool forged, int broken)
    {
        var bench = new RouterBench(joined: Topic) { Validator = _ => null };
        TestPeer promiser = bench.Connect(subscribed: Topic), deliverer = bench.Connect(subscribed: Topic);
        var view = deliverer.Make(Topic, [1]);
        promiser.IHave(Topic, TestPeer.OriginId(view));
        var raw = view.Raw.ToArray();
        if (forged)
            raw[^1] ^= 1;
        deliverer.SendRaw(raw);
        bench.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(broken, bench.Router.Counters[RouterCount.BrokenPromise]);
    }

    [Fact]
    public void An_ihave_of_seen_own_or_unjoined_messages_asks_for_nothing()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        var view = peer.Make(Topic, [1]);
        peer.SendMessages(view);
        MessageId own = new(KeyFamily.Topic, [.. bench.Router.Self.Bytes.Span, .. new byte[8]]);
        peer.IHave(Topic, TestPeer.OriginId(view), own);
        peer.IHave(Key.Topic("other"), Id(1));
        Assert.Empty(peer.Wanted);
    }

    [Fact]
    public void S22_a_large_message_is_announced_to_the_mesh_before_it_is_validated()
    {
        var bench = new RouterBench(joined: Topic) { Validator = _ => null };
        TestPeer sender = bench.Connect(subscribed: Topic), mesh = bench.Connect(subscribed: Topic),
            old = bench.Connect(version: WireVersion.Meshsub11, subscribed: Topic);
        var small = sender.Make(Topic, new byte[1023]);
        var large = sender.Make(Topic, new byte[1024]);
        sender.SendMessages(small, large);
        Assert.Equal([TestPeer.OriginId(large).Bytes.ToArray()], mesh.Unwanted);
        Assert.Empty(sender.Unwanted);
        Assert.Empty(old.Unwanted);
    }

    [Fact]
    public void S22_what_a_peer_does_not_want_is_not_forwarded_to_it()
    {
        var bench = new RouterBench(joined: Topic);
        TestPeer sender = bench.Connect(subscribed: Topic), picky = bench.Connect(subscribed: Topic),
            eager = bench.Connect(subscribed: Topic);
        var view = sender.Make(Topic, new byte[2000]);
        picky.IDontWant(TestPeer.OriginId(view));
        sender.SendMessages(view);
        Assert.Empty(picky.Messages);
        Assert.Single(eager.Messages);
    }

    [Fact]
    public void S23_an_idontwant_flood_is_bounded_and_forgotten_after_three_heartbeats()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        peer.IDontWant([.. Enumerable.Range(0, 11).Select(Id)]);
        Assert.Equal(10, bench.Router.Sizes().Unwanted);
        for (var i = 1; i <= 1001; i++)
            peer.IDontWant(Id(1000 + i));
        Assert.Equal(10 + 999, bench.Router.Sizes().Unwanted);
        bench.Heartbeats(3);
        Assert.Equal(0, bench.Router.Sizes().Unwanted);
        peer.IDontWant(Id(1));
        peer.Disconnect();
        Assert.Equal(0, bench.Router.Sizes().Unwanted);
    }

    [Fact]
    public void Gossip_goes_to_subscribers_outside_the_mesh_with_a_score_above_the_threshold()
    {
        var bench = new RouterBench(joined: Topic);
        var mesh = bench.ConnectMany(5, subscribed: Topic);
        TestPeer outside = bench.Connect(subscribed: Topic), poor = bench.Connect(subscribed: Topic);
        bench.On(new RouterInput.ApplicationScored(poor.Id, -11));
        outside.Prune(Topic, 3600);
        bench.Publish(Topic, [1]);
        bench.ForgetTraffic();
        bench.Heartbeats();
        Assert.Single(outside.Had);
        Assert.Empty(poor.Had);
        Assert.All(mesh, peer => Assert.Empty(peer.Had));
        bench.Heartbeats(2);
        Assert.Equal(3, outside.Had.Count());
        bench.Heartbeats();
        Assert.Equal(3, outside.Had.Count());
    }

    [Fact]
    public void S11_a_peer_that_grafts_before_the_heartbeat_is_offered_what_the_mesh_got_before()
    {
        var bench = new RouterBench(joined: Topic);
        bench.ConnectMany(5, subscribed: Topic);
        var late = bench.Connect(subscribed: Topic);
        bench.Publish(Topic, [1]);
        Assert.Empty(late.Messages);
        late.Graft(Topic);
        Assert.Single(late.Had);
        bench.Publish(Topic, [2]);
        Assert.Single(late.Messages);
    }

    /// <summary>Nothing else repairs them: heartbeats offer ids only to those outside the mesh.</summary>
    [Fact]
    public void S42_what_was_lost_with_a_stream_is_offered_when_the_peer_is_in_the_mesh_again()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        bench.Publish(Topic, [1]);
        bench.On(new RouterInput.ChannelClosed(peer.Id, KeyFamily.Topic));
        bench.ForgetTraffic();
        bench.On(new RouterInput.ChannelOpened(peer.Id, WireVersion.Meshsub12));
        Assert.Equal([peer.Id], bench.MeshOf(Topic));
        peer.IWant(new MessageId(KeyFamily.Topic, Assert.Single(peer.Had)));
        Assert.Single(peer.Messages);
    }

    [Fact]
    public void S42_a_peer_that_grafts_before_it_can_be_written_to_is_offered_what_came_meanwhile()
    {
        var bench = new RouterBench(joined: Topic);
        var peer = bench.Connect(subscribed: Topic);
        bench.On(new RouterInput.ChannelClosed(peer.Id, KeyFamily.Topic));
        peer.Graft(Topic);
        bench.Publish(Topic, [1]);
        bench.ForgetTraffic();
        bench.On(new RouterInput.ChannelOpened(peer.Id, WireVersion.Meshsub12));
        Assert.Single(peer.Had);
    }

    [Fact]
    public void S41_a_slow_peer_keeps_bounded_queues_and_gets_control_first()
    {
        var settings = new RouterSettings
        {
            ForwardLaneBytesMax = 100_000,
            OwnLaneBytesMax = 50_000,
            WindowBytes = 1,
            PublishWait = TimeSpan.Zero,
        };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        TestPeer slow = bench.Connect(subscribed: Topic), sender = bench.Connect(subscribed: Topic);
        bench.ForgetTraffic();
        for (var i = 0; i < 20; i++)
            sender.SendMessages(sender.Make(Topic, new byte[9000]));
        var outcome = bench.Publish(Topic, new byte[60_000]);
        Assert.Equal((0, 2), outcome is PublishOutcome.Sent sent ? (sent.Recipients, sent.Dropped) : default);
        Assert.Equal(10, bench.Router.Counters[RouterCount.DropForward]);
        Assert.Empty(slow.Received);
        bench.Router.On(new RouterInput.Leave(Topic), bench.Now);
        bench.On(new RouterInput.Written(slow.Id, KeyFamily.Topic, int.MaxValue));
        Assert.Equal((1, 0), (slow.Received[0].Prunes.Count, slow.Received[0].Messages.Count));
    }

    [Fact]
    public void S41_a_lane_half_full_for_5_s_is_noted_and_a_peer_that_reads_nothing_for_30_s_is_closed()
    {
        // IDONTWANT would go first.
        var settings = new RouterSettings
        {
            ForwardLaneBytesMax = 100_000,
            WindowBytes = 1,
            IDontWantBytesMin = int.MaxValue,
        };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        TestPeer slow = bench.Connect(subscribed: Topic), sender = bench.Connect(subscribed: Topic);
        bench.Heartbeats();
        bench.On(new RouterInput.Written(slow.Id, KeyFamily.Topic, int.MaxValue));
        // The first leaves at once; six of the others are more than half.
        Send(7);
        bench.Heartbeats(5);
        Assert.False(IsNoted());
        bench.On(new RouterInput.Written(slow.Id, KeyFamily.Topic, int.MaxValue));
        Send(6);
        bench.Heartbeats(5);
        Assert.False(IsNoted(), "it was nearly empty in between");
        bench.Heartbeats();
        Assert.True(IsNoted());
        Send(6);
        bench.Heartbeats(24);
        Assert.Equal(0, Closings());
        bench.Heartbeats();
        Assert.Equal(1, Closings());

        void Send(int messages)
        {
            for (var i = 0; i < messages; i++)
                sender.SendMessages(sender.Make(Topic, new byte[9000]));
        }

        int Closings() => bench.EffectsOf<RouterEffect.Disconnect>().Count(closed => closed.Peer == slow.Id);

        bool IsNoted() => bench.EffectsOf<RouterEffect.Noted>()
            .Any(n => n.Note == RouterNote.SlowPeer && n.Peer == slow.Id);
    }

    [Fact]
    public void S41_a_slow_peer_that_reads_is_not_closed_however_much_there_is_to_publish()
    {
        var settings = new RouterSettings { OwnLaneBytesMax = 50_000, WindowBytes = 1 };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        var slow = bench.Connect(subscribed: Topic);
        bench.Heartbeats();
        bench.On(new RouterInput.Written(slow.Id, KeyFamily.Topic, int.MaxValue));
        for (var i = 0; i < 60; i++)
            bench.On(new RouterInput.Publish(i, Topic, new byte[20_000], TimeSpan.FromMinutes(5)));
        for (var seconds = 0; seconds < 50; seconds += 10)
        {
            bench.Heartbeats(10);
            bench.On(new RouterInput.Written(slow.Id, KeyFamily.Topic, int.MaxValue));
        }
        Assert.Empty(bench.EffectsOf<RouterEffect.Disconnect>());
        bench.Heartbeats(30);
        Assert.Empty(bench.EffectsOf<RouterEffect.Disconnect>());
        bench.Heartbeats();
        Assert.Equal(slow.Id, Assert.Single(bench.EffectsOf<RouterEffect.Disconnect>()).Peer);
    }

    [Fact]
    public void S41_a_publish_waits_no_longer_than_its_own_deadline()
    {
        var settings = new RouterSettings { OwnLaneBytesMax = 50_000, WindowBytes = 1 };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        bench.Connect(subscribed: Topic);
        foreach (var (number, seconds) in new[] { (1, 9), (2, 9), (3, 9), (4, 1), (5, 2) })
            bench.On(new RouterInput.Publish(number, Topic, new byte[20_000], TimeSpan.FromSeconds(seconds)));
        Assert.Equal([1, 2], Answered());
        bench.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([1, 2, 4], Answered());
        bench.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal([1, 2, 4, 5, 3], Answered());

        IEnumerable<long> Answered() => bench.EffectsOf<RouterEffect.Published>().Select(p => p.Correlation);
    }

    [Fact]
    public void S41_a_publish_waits_for_room_and_then_reports_who_had_none()
    {
        var settings = new RouterSettings { OwnLaneBytesMax = 50_000, WindowBytes = 1, PublishesWaitingMax = 2 };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        TestPeer fast = bench.Connect(subscribed: Topic), slow = bench.Connect(subscribed: Topic);
        bench.ForgetTraffic();
        for (var i = 0; i < 4; i++)
            bench.On(new RouterInput.Publish(i, Topic, new byte[20_000]));
        // Two fit into the queues, two wait, the next has no place to wait.
        Assert.Equal([0, 1], Answered());
        bench.On(new RouterInput.Publish(4, Topic, new byte[20_000]));
        Assert.Equal([0, 1, 4], Answered());
        Assert.Equal((0, 2), Outcome(4));
        while (fast.Messages.Count() < 4)
            bench.On(new RouterInput.Written(fast.Id, KeyFamily.Topic, int.MaxValue));
        Assert.Equal([0, 1, 4], Answered());
        bench.Advance(settings.PublishWait);
        Assert.Equal([0, 1, 4, 2, 3], Answered());
        Assert.Equal((1, 1), Outcome(2));
        Assert.Equal((1, 1), Outcome(3));
        Assert.Empty(slow.Messages);

        IEnumerable<long> Answered() => bench.EffectsOf<RouterEffect.Published>().Select(p => p.Correlation);

        (int, int) Outcome(long number) => bench.EffectsOf<RouterEffect.Published>()
            .Single(p => p.Correlation == number).Outcome is PublishOutcome.Sent sent
                ? (sent.Recipients, sent.Dropped)
                : default;
    }

    [Fact]
    public void S41_a_waiting_publish_ends_with_the_peer_it_waits_for()
    {
        var settings = new RouterSettings { OwnLaneBytesMax = 50_000, WindowBytes = 1 };
        var bench = new RouterBench(settings, joined: Topic) { ConfirmsWrites = false };
        var slow = bench.Connect(subscribed: Topic);
        for (var i = 0; i < 3; i++)
            bench.On(new RouterInput.Publish(i, Topic, new byte[20_000]));
        Assert.Equal(2, bench.EffectsOf<RouterEffect.Published>().Count());
        slow.Disconnect();
        var last = Assert.IsType<PublishOutcome.Sent>(bench.EffectsOf<RouterEffect.Published>().Last().Outcome);
        Assert.Equal((0, 1), (last.Recipients, last.Dropped));
    }

    static MessageId Id(int number) => new(KeyFamily.Topic, BitConverter.GetBytes(number));
}

using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Storage.Events;
using QuilActors.TestKit.Sim;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

public sealed class ChatTests
{
    static readonly TimeSpan Second = ChatWorld.Second;
    static readonly string[] Three = ["n1", "n2", "n3"];

    public static TheoryData<int> Seeds
        => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 2, soak: 40))];

    [Fact]
    public void A_first_message_to_a_node_that_is_down_arrives_though_its_sender_crashes_too()
    {
        using var net = new ChatWorld(1, 3);
        net.Now.Crash(net["n3"]).RestartAfter(600 * Second);
        net.Say("n1", " N3 ", "are you there?");
        net.Now.Crash(net["n1"], CrashMode.LoseUnsynced).RestartAfter(Second);
        net.World.Run(600 * Second);
        net.Hears("n3", "n1", "are you there?");
        net.Until(() => net.View("n1", "n3").Waiting == 0);
    }

    [Fact]
    public void Two_go_on_with_one_handshake_after_a_crash_and_after_a_rest()
    {
        using var net = new ChatWorld(2, 3);
        var (ratchets, rests) = (new HashSet<UInt128>(), 0);
        net.World.BeforeMessage = (_, _, message) =>
        {
            rests += message.GetType().Name == "SessionIdle" ? 1 : 0;
            if (message is PacketCame { Packet: Letter letter })
                ratchets.Add(letter.RatchetId);
        };
        net.Say("n1", "n3", "one");
        net.Hears("n3", "n1", "one");
        net.Ask<ChatDone>("n3", new VerifyPeer("n1", net.View("n1", "n3").People[0].SafetyNumber!));
        net.Now.Crash(net["n3"], CrashMode.LoseUnsynced).RestartAfter(Second);
        net.Say("n1", "n3", "two");
        net.World.Run(TimeSpan.FromMinutes(25));
        net.Say("n1", "n3", "three");
        net.Hears("n3", "n1", "one", "two", "three");
        Assert.Equal((1, 2, Trust.Verified), (ratchets.Count, rests, net.View("n3", "n1").People[0].Trust));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Through_crashes_cuts_and_full_disks_each_acknowledged_line_arrives_once_and_in_order(int seed)
    {
        using var net = new ChatWorld((ulong)seed, 3);
        net.Ask<ChatDone>("n1", new FoundGroup("all", Three, Route.Mesh));
        var (random, acknowledged) = (new Random(seed), new List<(string From, string With, string Text)>());
        for (var step = 0; step < 400; step++)
        {
            var (from, with) = (Three[random.Next(3)], Three[random.Next(3)]);
            if (step % 25 == 0)
                Disturb(net, random);
            with = with == from ? "all" : with;
            if (net.TryAsk(from, new Say(with, $"{step}", null)) is ChatLines)
                acknowledged.Add((from, with, $"{step}"));
            net.World.Run(TimeSpan.FromMilliseconds(random.Next(5) == 0 ? 2_000 : random.Next(10)));
        }
        net.World.Run(120 * Second);
        Assert.InRange(acknowledged.Count, 200, 400);
        foreach (var said in acknowledged.GroupBy(one => (one.From, one.With), one => one.Text))
        {
            var (from, with) = said.Key;
            var sent = net.Lines(from, with, LineKind.Sent);
            Assert.Equal(said, sent.Intersect(said));
            Assert.Equal(0, net.View(from, with).Waiting);
            foreach (var hearer in with == "all" ? Three.Except([from]) : [with])
                Assert.Equal(sent, net.Lines(hearer, with == "all" ? with : from, LineKind.Received, from));
        }
    }

    [Fact]
    public void A_newcomer_reads_nothing_earlier_and_who_is_removed_nothing_later()
    {
        using var net = new ChatWorld(3, 4);
        net.Ask<ChatDone>("n1", new FoundGroup("team", ["n2", "n3"], Route.Mesh));
        net.Say("n1", "team", "before");
        net.Hears("n3", "team", "before");
        net.Ask<ChatDone>("n1", new AddMember("team", "n4"));
        net.Say("n1", "team", "between");
        net.Hears("n4", "team", "between");
        net.Ask<ChatDone>("n1", new RemoveMember("team", "n3"));
        net.Say("n1", "team", "after");
        net.Hears("n4", "team", "between", "after");
        net.Hears("n2", "team", "before", "between", "after");
        net.Hears("n3", "team", "before", "between");
        Assert.Equal(CommsError.NotMember, net.Ask<CommsRefused>("n3", new Say("team", "me too", null)).Error);
        Assert.Equal(["n4 is a member now", "n3 is no longer a member"], net.Lines("n2", "team", LineKind.Notice));
    }

    [Fact]
    public void A_node_that_lost_its_disk_is_another_one_to_who_had_verified_it()
    {
        using var net = new ChatWorld(4, 3);
        net.Ask<ChatDone>("n1", new VerifyPeer("n2", net.View("n2", "n1").People[0].SafetyNumber!));
        net.Now.Crash(net["n2"], CrashMode.WipeDisk).RestartAfter(5 * Second);
        net.Say("n1", "n2", "secret");
        net.Until(() => net.View("n1", "n2").People[0].Trust == Trust.Changed);
        net.World.Run(60 * Second);
        net.Hears("n2", "n1");
        Assert.Equal(CommsError.BadKey, net.Ask<CommsRefused>("n1", new FoundGroup("g", ["n2"], Route.Mesh)).Error);
        net.Ask<ChatDone>("n1", new VerifyPeer("n2", net.View("n2", "n1").People[0].SafetyNumber!));
        net.Hears("n2", "n1", "secret");
    }

    [Fact]
    public void A_session_that_cannot_be_read_is_told_once_and_made_anew_and_no_line_is_lost()
    {
        using var net = new ChatWorld(5, 3);
        var id = HiddenStream.IdOf(
            net.Network.IdentityOf(net["n1"]).Seed.Span, $"comms/session/{net.View("n1", "n2").People[0].Address}");
        net.Say("n1", "n2", "one");
        net.Hears("n2", "n1", "one");
        net.Now.Crash(net["n2"]).RestartAfter(60 * Second);
        net.Say("n1", "n2", "two");
        net.World.Run(20 * Second);
        net.World.At(net.World.Now, () => _ = new SnapshotKeySlots(net["n1"].Snapshots).Write(id, new byte[90]));
        net.World.At(net.World.Now + Second).Crash(net["n1"]).RestartAfter(Second);
        net.Hears("n2", "n1", "one", "two");
        Assert.Single(net.Lines("n1", "n2", LineKind.Notice));
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Through_the_mix_nothing_goes_from_one_to_the_other_directly_and_who_was_down_catches_up()
    {
        using var net = new ChatWorld(7, 6, new() { Mix = new() { Rules = new() { Side = 8 } } });
        var direct = new HashSet<string>();
        net.World.BeforeMessage = (_, _, message) => direct.Add((message as RequestReceived)?.ProtocolId ?? "");
        net.Ask<ChatDone>("n1", new FoundGroup("team", ["n2", "n3"], Route.Mix));
        net.Say("n1", "n3", "one", Route.Mix);
        net.Hears("n3", "n1", "one");
        net.Now.Crash(net["n3"], CrashMode.LoseUnsynced).RestartAfter(10 * Second);
        net.Say("n1", "n3", "two");
        net.Say("n1", "team", "to all");
        net.Hears("n3", "n1", "one", "two");
        net.Say("n3", "n1", "three");
        net.Hears("n1", "n3", "three");
        net.Hears("n3", "team", "to all");
        Assert.Empty(direct.Intersect(["/quilactors/qa1/1", "/quilactors/prekey/1"]));
        net.Say("n3", "n1", "four", Route.Mesh);
        net.Hears("n1", "n3", "three", "four");
        Assert.Superset(new HashSet<string> { "/quilactors/qa1/1", "/quilactors/prekey/1" }, direct);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void Boxes_that_are_replayed_after_a_restart_do_not_make_their_recipient_wake_the_mix()
    {
        using var net = new ChatWorld(8, 6, new() { Mix = new() { Rules = new() { Side = 8 }, Awake = 8 * Second } });
        var seen = new List<object>();
        net.World.BeforeMessage = (_, _, message) => seen.Add(message);
        net.Say("n1", "n3", "one", Route.Mix);
        net.Hears("n3", "n1", "one");
        net.World.Run(60 * Second);
        net.Now.Crash(net["n3"]).RestartAfter(Second);
        net.World.Run(20 * Second);

        var replay = new BatchMixed([.. seen.OfType<SendMixed>().Select(sent => sent.Box)]);
        seen.Clear();
        net.World.At(net.World.Now, () => net["n3"].System!.EventStream.Publish(replay));
        net.World.Run(6 * Second);
        Assert.NotEmpty(seen.OfType<SendMixed>());
        Assert.Empty(seen.OfType<Protocols.Comms.Mix.BatchPlan>());
    }

    [Fact]
    public void A_seed_gives_the_same_trace_twice()
    {
        Assert.Equal(Trace(), Trace());

        static ulong Trace()
        {
            using var net = new ChatWorld(6, 3);
            net.Ask<ChatDone>("n1", new FoundGroup("all", Three, Route.Mesh));
            net.Say("n1", "all", "hello");
            net.Hears("n2", "all", "hello");
            return net.World.Trace.Hash;
        }
    }

    /// <summary>In the middle of what the next line sets going.</summary>
    static void Disturb(ChatWorld net, Random random)
    {
        var (node, length) = (net[Three[random.Next(3)]], random.Next(1, 8) * Second);
        var soon = net.World.At(net.World.Now + TimeSpan.FromMicroseconds(random.Next(30_000)));
        _ = random.Next(5) switch
        {
            0 => soon.Isolate(node).For(2 * length),
            1 => soon.DiskFault(node, DiskFaultKind.Full).For(length),
            2 => soon.Crash(node).RestartAfter(length),
            _ => soon.Crash(node, CrashMode.LoseUnsynced).RestartAfter(length),
        };
    }
}

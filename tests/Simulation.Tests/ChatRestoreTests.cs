using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Rollback;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Rollback;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class ChatRestoreTests
{
    static readonly TimeSpan Second = ChatWorld.Second;

    [Fact]
    public void A_restored_node_is_heard_and_hears_though_its_groups_have_changed()
    {
        using var net = new ChatWorld(11, 3);
        net.Ask<ChatDone>("n1", new FoundGroup("club", ["n2"], Route.Mesh));
        net.Say("n1", "club", "hello");
        net.Hears("n2", "club", "hello");
        var copy = net["n2"].Backup();
        net.Say("n2", "club", "before");
        net.Hears("n1", "club", "before");
        net.Ask<ChatDone>("n1", new AddMember("club", "n3"));
        net.Ask<ChatDone>("n3", new FoundGroup("later", ["n2"], Route.Mesh));
        net.World.Run(15 * Second);
        Restore(net, "n2", copy);
        net.Say("n3", "club", "meanwhile");
        net.Say("n1", "n2", "for you");
        AwaitStart(net, "n2");
        net.Say("n2", "club", "after");
        net.Say("n2", "n1", "private");
        net.Hears("n3", "club", "after");
        net.Hears("n1", "club", "before", "meanwhile", "after");
        net.Hears("n2", "club", "hello", "meanwhile");
        net.Hears("n2", "n1", "for you");
        net.Hears("n1", "n2", "private");
        net.Until(() => net.TryAsk("n2", new Say("later", "found again", null)) is ChatLines);
        net.Hears("n3", "later", "found again");
    }

    [Fact]
    public void Two_of_five_that_are_restored_from_different_moments_talk_without_a_majority()
    {
        using var net = new ChatWorld(12, 5);
        net.Ask<ChatDone>("n1", new FoundGroup("club", ["n2", "n3"], Route.Mesh));
        net.World.Run(5 * Second);
        var earlier = net["n2"].Backup();
        net.Ask<ChatDone>("n2", new Heal("club"));
        net.World.Run(5 * Second);
        net.Now.Crash(net["n3"]);
        net.Now.Crash(net["n4"]);
        net.Now.Crash(net["n5"]);
        Restore(net, "n1", net["n1"].Backup());
        Restore(net, "n2", earlier);
        foreach (var (from, to) in new[] { ("n1", "n2"), ("n2", "n1") })
        {
            AwaitStart(net, from);
            net.Say(from, to, "private");
            net.Say(from, "club", "to all");
            net.Hears(to, from, "private");
            net.Hears(to, "club", "to all");
        }
    }

    [Fact]
    public void A_late_verdict_renews_the_sessions_and_ends_while_the_contact_is_away()
    {
        using var net = new ChatWorld(13, 3);
        var (ratchets, isCaughtUp) = (new HashSet<UInt128>(), false);
        net.World.On<LearnerCaughtUp>((_, done) => isCaughtUp |= done is (StateParts.Chat, 7));
        net.World.BeforeMessage = (_, _, message) =>
        {
            if (message is PacketCame { Packet: Letter letter })
                ratchets.Add(letter.RatchetId);
        };
        net.Say("n1", "n2", "one");
        net.Hears("n2", "n1", "one");
        net.Now.Crash(net["n2"]).RestartAfter(5 * Second);
        net.World.At(net.World.Now, ()
            => RollbackStatus.Of(net["n1"].System!).Publish(new(StateCheck.Local, StateParts.Chat, 7, "restored")));
        net.World.Run(Second);
        Assert.True(isCaughtUp);
        net.Say("n1", "n2", "two");
        net.Hears("n2", "n1", "one", "two");
        Assert.Equal(2, ratchets.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_wiped_node_and_its_group_are_told_and_the_advice_works(bool hasKeyBackup)
    {
        using var net = new ChatWorld(14, 3);
        net.Ask<ChatDone>("n1", new FoundGroup("club", ["n2"], Route.Mesh));
        net.World.Run(5 * Second);
        var old = net.View("n1", "n2").People[0].Address;
        using var key = AgreementKey.Create(bytes => new byte[bytes]);
        var backup = net.Ask<SealedKeyView>("n2", new ExportIdentity(null, key.Public, false));
        Restore(net, "n2", null);
        net.Until(() => net.View("n1", "club").Trouble is not null);
        Assert.Contains("n2 has a new identity", Assert.Single(net.Lines("n1", "club", LineKind.Notice)));
        AwaitStart(net, "n2");
        net.Until(() => net.View("n2", "n1").Trouble == IdentityActor.LostNotice);
        Assert.Equal(IdentityActor.LostNotice, net.Ask<CommsRefused>("n2", new Say("club", "hello?", null)).Hint);
        if (hasKeyBackup)
        {
            net.Say("n1", "club", "welcome back");
            var to = net.Ask<KeyView>("n2", new ShowIdentity(null)).AgreementKey!.Value;
            var box = HeldIdentity.Open(key, backup.Box)!.SealTo(to, bytes => new byte[bytes]);
            net.Ask<KeyView>("n2", new RestoreIdentity(box));
        }
        else
        {
            net.Ask<ChatDone>("n1", new AddMember("club", "n2"));
            net.Ask<ChatDone>("n1", new RemoveMember("club", old[..10]));
            net.Say("n1", "club", "welcome back");
        }
        net.Hears("n2", "club", "welcome back");
        Assert.Null(net.View("n1", "club").Trouble);
    }

    static void Restore(ChatWorld net, string node, DiskBackup? copy)
    {
        net.Now.Crash(net[node]).RestartAfter(3 * Second);
        net.World.At(net.World.Now + Second, () => net[node].ReplaceDisk(copy));
    }

    static void AwaitStart(ChatWorld net, string node)
        => net.Until(() => net.TryAsk(node, new ShowConversation("n3")) is ConversationView);
}

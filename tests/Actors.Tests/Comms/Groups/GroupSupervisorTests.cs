using System.Text;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Comms.Groups;

public sealed class GroupSupervisorTests : VirtualTest
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Minute = TimeSpan.FromMinutes(1);

    readonly GroupCarrier _carrier;

    public GroupSupervisorTests()
    {
        EncryptedActor.RegisterCodecs(Sys);
        _carrier = new GroupCarrier(Sys);
    }

    List<GroupCarrier.Node> Nodes => _carrier.Nodes;

    [Theory]
    [InlineData(2, 3)]
    [InlineData(5, 4)]
    public void The_first_message_of_a_new_group_takes_few_hops_of_a_slow_mix(int members, int hops)
    {
        _carrier.Hop = 20 * Second;
        Say(0, Create(members, Route.Mix), "hello");
        Run(hops * _carrier.Hop + Second);
        Assert.All(Nodes[1..], node => Assert.Equal(["hello"], node.Read.Values));
        Run(10 * Minute);
        Assert.All(Nodes, node => Assert.Equal([false, true], node.Infos.Select(info => info.HasKey)));
    }

    [Fact]
    public void A_node_that_is_down_during_an_update_and_a_removal_reads_all_when_it_is_back()
    {
        var group = Create(4);
        Run(Second);
        Do(() => _carrier.Stop(Nodes[2]));
        Ask<GroupInfo>(1, new HealGroup(group));
        Say(0, group, "one");
        Ask<GroupInfo>(0, new RemoveFromGroup(group, Nodes[3].Keys.Address));
        Say(0, group, "two");
        Run(Minute);
        Assert.Equal(["one", "two"], Nodes[1].Read.Values);

        Do(() => _carrier.Start(Nodes[2]));
        Run(2 * Second);
        Assert.Equal(["one", "two"], Nodes[2].Read.Values);
        Assert.Equal(["one"], Nodes[3].Read.Values);
        Assert.False(Nodes[3].Infos[^1].IsMember);
        Assert.Equal(3, Ask<GroupInfo>(2, new ListGroups()).Members.Count);
    }

    [Fact]
    public void Nothing_acknowledged_is_lost_or_read_twice_over_crashes_and_sessions_that_fail()
    {
        _carrier.LossRate = 0.15;
        var (group, random) = (Create(3), new Random(2));
        var texts = Enumerable.Range(0, 60).Select(i => $"{i}").ToList();
        foreach (var text in texts)
        {
            if (random.Next(8) == 0)
                Ask<GroupInfo>(0, new HealGroup(group));
            Say(0, group, text);
            Restart(Nodes[random.Next(3)]);
            Run(Second * random.NextDouble() * 4);
        }
        Run(20 * Minute);
        Assert.All(Nodes[1..], node => Assert.Equal(texts, node.Read.Values));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_whose_journal_does_not_open_is_brought_back(bool losesAll)
    {
        var group = Create(2);
        Run(Minute);
        var own = $"comms/{Nodes[1].Keys.Address.ToShortString()}/";
        Assert.Equal(1, _carrier.LoseSlots(HiddenStream.IdOf(new byte[32], $"{own}group/{group}")));
        if (losesAll)
            _carrier.LoseSlots(own);
        Restart(Nodes[1]);
        Say(0, group, "resent");
        Run(Minute);
        Say(0, group, "again");
        Say(1, group, "back");
        Run(Second);
        Assert.Equal(["back", "resent", "again"], Nodes.SelectMany(node => node.Read.Values));
    }

    [Fact]
    public void A_group_goes_on_when_the_disk_works_again()
    {
        var group = Create(2);
        Say(0, group, "kept");
        _carrier.AreSlotsBroken = true;
        Run(Minute);
        Assert.Empty(Nodes[1].Read);
        _carrier.AreSlotsBroken = false;
        Run(2 * Minute);
        Assert.Equal(["kept"], Nodes[1].Read.Values);
    }

    [Fact]
    public void Groups_are_limited_and_one_that_was_left_frees_its_place()
    {
        _carrier.Settings = new() { GroupsMax = 2, GroupsPerInviterMax = 1, ForgetAfter = Minute };
        var first = Create(2);
        Create(2);
        Assert.Equal(CommsError.GroupFull, Ask<CommsRefused>(0, new CreateGroup("third", [], Route.Mesh)).Error);
        Ask<GroupInfo>(0, new RemoveFromGroup(first, Nodes[0].Keys.Address));
        Run(2 * Minute);
        Assert.Equal([first], Nodes[1].Infos.Select(info => info.Id).Distinct());
        Assert.Equal([Nodes[1].Keys.Address], Nodes[1].Infos[^1].Admins);

        Restart(Nodes[0]);
        Assert.Equal(CommsError.UnknownName, Ask<CommsRefused>(0, new HealGroup(first)).Error);
        Ask<GroupInfo>(1, new AddToGroup(first, Nodes[0].Keys.Record));
        Say(1, first, "welcome back");
        Run(Second);
        Assert.Equal(["welcome back"], Nodes[0].Read.Values);
    }

    [Fact]
    public void What_is_no_packet_is_taken_and_makes_no_group()
    {
        Do(() => _carrier.Add());
        foreach (var data in (byte[][])[[], [1, .. new byte[32], 1, 2, 3], new byte[200_000]])
            Ask<PrivateTaken>(0, new PrivateReceived(Nodes[0].Keys.Record, Route.Mesh, Reader.Groups, data, 7));
        Do(() => Nodes[0].Groups.Tell(new ListGroups(), TestActor));
        ExpectQuiet(this, Minute);
    }

    Bytes32 Create(int members, Route route = Route.Mesh)
    {
        while (Nodes.Count < members)
            Do(() => _carrier.Add());
        return Ask<GroupInfo>(0, new CreateGroup("club", Nodes[1..].ConvertAll(node => node.Keys.Record), route)).Id;
    }

    void Restart(GroupCarrier.Node node)
    {
        Do(() => _carrier.Stop(node));
        Run(TimeSpan.FromMilliseconds(1));
        Do(() => _carrier.Start(node));
    }

    void Say(int node, Bytes32 group, string text)
        => Ask<GroupInfo>(node, new SendToGroup(group, Encoding.UTF8.GetBytes(text)));

    T Ask<T>(int node, object message)
    {
        Do(() => Nodes[node].Groups.Tell(message, TestActor));
        return Expect<T>();
    }
}

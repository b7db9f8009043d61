using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

public sealed class GroupSyncTests
{
    SyncedCircle _circle = new(100);

    /// <summary>The seeds of the default tier restore one, two and three nodes.</summary>
    public static TheoryData<int> Seeds
        => Tier.IsFast ? [0, 4, 8] : [.. Enumerable.Range(0, Tier.IsSoak ? 240 : 12)];

    List<SyncedCircle.Node> Nodes => _circle.Nodes;

    [Theory]
    [MemberData(nameof(Seeds))]
    public void After_some_or_all_are_restored_from_different_moments_every_new_message_arrives_in_order(int seed)
    {
        _circle = new(seed);
        _circle.Found(4, seed % 3 == 0 ? GroupPolicy.Majority : GroupPolicy.Admin);
        var (random, stayers, copies) = (_circle.Random, Nodes[..3], new List<NotedParts[]>());
        for (var step = 0; step < 20; step++)
        {
            copies.Add([.. stayers.Select(node => node.Disk.Copy())]);
            if (step == 6 && _circle.Add() is var newcomer)
                Decide(stayers, group => group.Add(newcomer.Keys.Record, _circle.Now));
            if (step == 13)
                Decide(stayers, group => group.Remove(Nodes[3].Keys.Address, _circle.Now));
            Talk(stayers[random.Next(3)], "old");
        }
        _circle.Run(random.Next(3));
        for (var i = 0; i <= seed / 3 % 3; i++)
            _circle.Start(stayers[(seed + i) % 3], copies[random.Next(20)][(seed + i) % 3], random.Next(2) == 0);
        var said = Enumerable.Range(0, 12).Select(i => (From: stayers[random.Next(3)], Text: $"new {i}")).ToList();
        said.ForEach(one => Talk(one.From, one.Text));
        _circle.Say(Nodes[4], "from the newcomer");
        _circle.Run(200);

        foreach (var ofOne in said.Append((From: Nodes[4], Text: "from the newcomer")).GroupBy(one => one.From))
        {
            var texts = ofOne.Select(one => one.Text).ToList();
            Assert.All(stayers.Except([ofOne.Key]), reader => Assert.Equal(texts, reader.Read.Where(texts.Contains)));
        }
        Assert.All(stayers, node => Assert.True(node.Group.HasKey));
        Assert.Single(stayers.Append(Nodes[4]).Select(node => node.Group.Ratchet.Head!.Id).Distinct());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    public void A_restored_member_writes_to_the_members_of_today_with_new_keys_and_reads_them(int who, bool isDetected)
    {
        _circle.Found(3);
        var (restored, other, removed, newcomer) = (Nodes[who], Nodes[1 - who], Nodes[2], _circle.Add());
        var (copy, epoch) = (restored.Disk.Copy(), restored.Group.Ratchet.Head!.Id);
        _circle.Say(restored, "before");
        _circle.Do(Nodes[0], group => group.Add(newcomer.Keys.Record, _circle.Now));
        _circle.Do(Nodes[0], group => group.Remove(removed.Keys.Address, _circle.Now));
        _circle.Run();
        restored.IsDown = true;
        _circle.Say(newcomer, "meanwhile");
        _circle.Run();
        _circle.Sent.Clear();
        _circle.Start(restored, copy, isDetected);
        _circle.Say(restored, "after");
        _circle.Run();

        Assert.Equal(["meanwhile"], restored.Read);
        Assert.Equal(["before", "meanwhile", "after"], other.Read);
        Assert.Equal(["after"], newcomer.Read);
        Assert.Equal(["before"], removed.Read);
        Assert.All(_circle.Sent.OfType<GroupMessage>(), one => Assert.NotNull(SenderChain.CheckHead(one.Wire, epoch)));
    }

    [Fact]
    public void A_member_that_was_removed_since_its_copy_learns_that_its_messages_were_not_sent()
    {
        _circle.Found(2);
        var copy = Nodes[1].Disk.Copy();
        _circle.Do(Nodes[0], group => group.Remove(Nodes[1].Keys.Address, _circle.Now));
        _circle.Run();
        Nodes[0].IsDown = true;
        _circle.Start(Nodes[1], copy);
        _circle.Say(Nodes[1], "hello?");
        _circle.Run();
        Assert.Contains("another member", Nodes[1].Sync!.Trouble);
        Nodes[0].IsDown = false;
        _circle.Run();
        Assert.Equal((false, 1), (Nodes[1].Group.IsMember, Nodes[1].Group.Unsent));
    }

    [Fact]
    public void A_state_without_links_goes_on_without_a_resync_and_acknowledged_messages_are_erased()
    {
        foreach (var person in Circle.Settled(3).People)
        {
            var disk = new NotedParts();
            person.Disk.ToList().ForEach(part => disk.Put(part.Key, part.Value));
            disk.Commit();
            _circle.Start(_circle.Add(person.Keys), disk);
        }
        Nodes[2].IsDown = true;
        _circle.Say(Nodes[0], "confidential");
        _circle.Run(0);
        Assert.Equal((2u, "confidential"), (Nodes[1].Group.Epoch, Nodes[1].Read.Single()));
        Nodes[2].IsDown = false;
        _circle.Run();
        Assert.Empty(_circle.Sent.OfType<Resync>());
        Assert.DoesNotContain(Convert.ToHexString("confidential"u8), Nodes[0].Disk.Text);
    }

    void Decide(List<SyncedCircle.Node> voters, Func<Group, CommsRefused?> wish)
    {
        _circle.Run(2);
        voters[..(voters[0].Group.Admin is null ? 3 : 1)].ForEach(voter => _circle.Do(voter, wish));
    }

    void Talk(SyncedCircle.Node node, string text)
    {
        if (_circle.Random.Next(6) == 0)
            _circle.Do(node, group => group.Heal(_circle.Now));
        if (_circle.Random.Next(10) == 0)
            _circle.Start(node, node.Disk);
        _circle.Say(node, text);
        for (var packets = _circle.Random.Next(25); packets > 0; packets--)
            _circle.Step();
    }
}

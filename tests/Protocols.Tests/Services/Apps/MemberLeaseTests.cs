using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class MemberLeaseTests
{
    readonly ProcessWorld _world = new();
    readonly Bytes32 _first;

    public MemberLeaseTests()
    {
        _world.Apply(Deploy(Web));
        _world.Down.Add(_first = Home);
    }

    Bytes32 Home => Assert.Single(_world.Plan.Instances).Member!.Value;

    [Fact]
    public void A_lease_ends_early_with_the_process_of_its_member()
    {
        _world.Skip(3);
        Assert.Equal(_first, Home);

        _world.Ended.Add(_first);
        _world.Skip(1);

        Assert.NotEqual(_first, Home);
    }

    [Fact]
    public void A_leader_that_hears_no_majority_moves_nothing()
    {
        _world.Down.Add(Members.First(one => one != _first));

        _world.Skip(30);

        Assert.Equal(_first, Home);
    }

    [Fact]
    public void A_peer_counts_as_ended_for_a_while_unless_it_was_silent_before_or_is_back()
    {
        var (peers, second) = (new ClosedPeers(), TimeSpan.FromSeconds(1));
        foreach (var (member, heard) in Members.Zip([9, 1, 9]))
        {
            peers.OnMessage(member, heard * second);
            peers.OnClosed(member, 10 * second);
        }
        peers.OnMessage(Members[2], 11 * second);

        Assert.Empty(peers.At(12 * second));
        Assert.Equal(Members[0], Assert.Single(peers.At(13 * second)));
        Assert.Empty(peers.At(20 * second));
    }
}

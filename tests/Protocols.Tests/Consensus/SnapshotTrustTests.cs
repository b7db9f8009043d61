using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class SnapshotTrustTests
{
    static readonly Bytes32 Successor = TestChain.Fill(200), Revoked = TestChain.Fill(201);

    readonly TestChain _chain = new();

    Bytes32 Self => _chain.Genesis.MemberKeys[0];

    MemberDirectory Directory => MemberDirectory.OfKeys(_chain.Genesis.Filter, [Self, Successor, Revoked]);

    [Fact]
    public void The_newer_of_the_journal_and_the_directory_names_the_members()
    {
        var head = _chain.Run(_chain.First, 3);

        Assert.Equal([Successor], MembersAt(_chain.First, Directory)!);
        Assert.Equal([Successor], MembersAt(head, Directory with { Frame = 4 })!);
        Assert.Equal(_chain.Genesis.MemberKeys.Skip(1), MembersAt(head, Directory with { Frame = 3 }));
    }

    [Fact]
    public void Nobody_is_trusted_where_a_market_may_be_open()
    {
        Assert.Null(MembersAt(_chain.First, directory: null));
        Assert.Null(MembersAt(_chain.First, Directory with { IsMarketOpen = true }));
        Assert.Null(MembersAt(new TestMarket().Head, Directory));
    }

    [Fact]
    public void Frames_that_a_peer_has_supplied_do_not_show_that_there_is_no_market()
    {
        var trust = new SnapshotTrust(Self, () => null, _ => false);
        trust.OnRecovered(_chain.First);

        Assert.Null(trust.MembersAt(_chain.Run(_chain.First, 3)));
    }

    [Theory]
    [InlineData(2, 1, 1, 1)]
    [InlineData(2, 2, 0, 2)]
    [InlineData(3, 1, 1, 3)]
    [InlineData(3, 2, 1, 1)]
    [InlineData(4, 1, 1, 4)]
    [InlineData(4, 2, 2, 2)]
    public void A_poll_narrows_only_while_half_of_the_others_answer(int others, byte present, byte ahead, int polled)
    {
        Bytes32[] members = [.. Enumerable.Range(0, others).Select(index => TestChain.Fill((byte)index))];

        Assert.Equal(members[..polled], SnapshotTrust.Narrow(
            members, key => key < TestChain.Fill(present), key => key < TestChain.Fill(ahead)));
    }

    Bytes32[]? MembersAt(FrameNode head, MemberDirectory? directory)
    {
        var trust = new SnapshotTrust(Self, () => directory, key => key == Revoked);
        trust.OnRecovered(head);
        return trust.MembersAt(head);
    }
}

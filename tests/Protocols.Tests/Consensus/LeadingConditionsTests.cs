using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class LeadingConditionsTests
{
    static readonly PeerId One = PeerId.FromEd25519([1, .. new byte[31]]), Two = PeerId.FromEd25519(new byte[32]);

    readonly LeadingConditions _around = new(peersMin: 1);

    [Fact]
    public void A_node_that_hears_nobody_is_alone_though_its_connections_stand()
    {
        Assert.Equal("NoPeers: 0 connected, at least 1 needed to lead", _around.Fault);
        _around.OnConnected(One);
        _around.OnConnected(Two);
        _around.OnSilent(One);
        Assert.Null(_around.Fault);
        _around.OnSilent(Two);
        Assert.StartsWith("Alone: 2 of 2 peers do not respond", _around.Fault, StringComparison.Ordinal);
        _around.OnHeard(One);
        Assert.Null(_around.Fault);
    }

    [Fact]
    public void A_peer_that_left_is_no_silent_one()
    {
        _around.OnConnected(One);
        _around.OnSilent(One);
        _around.OnGone(One);
        _around.OnConnected(One);
        Assert.Null(_around.Fault);
    }

    [Fact]
    public void A_clock_that_is_off_is_a_reason_until_it_is_set()
    {
        _around.OnConnected(One);
        _around.OnClock(new ClockVerdict(TimeSpan.FromSeconds(120), 2, IsOff: true));
        Assert.Equal("Clock: 120 s ahead of 2 peers; set it (NTP)", _around.Fault);
        _around.OnClock(new ClockVerdict(TimeSpan.Zero, 2, IsOff: false));
        Assert.Null(_around.Fault);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    [InlineData(9, 3)]
    public void A_majority_leads_without_the_other_members(int others, int needed)
    {
        var around = new LeadingConditions(ConsensusProfile.Mainnet.PeersToLeadMin) { OtherMembers = others };
        for (byte peer = 0; peer < needed; peer++)
        {
            Assert.NotNull(around.Fault);
            around.OnConnected(PeerId.FromEd25519([peer, .. new byte[31]]));
        }
        Assert.Null(around.Fault);
    }

    [Fact]
    public void A_network_of_one_needs_nobody()
        => Assert.Null(new LeadingConditions(peersMin: 0).Fault);
}

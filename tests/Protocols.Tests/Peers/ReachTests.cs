using System.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Tests.Peers;

public sealed class ReachTests
{
    [Theory]
    [InlineData("/ip4/0.0.0.0/tcp/1", Reach.Nowhere)]
    [InlineData("/ip6/::/tcp/1", Reach.Nowhere)]
    [InlineData("/ip4/169.254.3.4/tcp/1", Reach.Nowhere)]
    [InlineData("/ip4/255.255.255.255/tcp/1", Reach.Nowhere)]
    [InlineData("/ip6/fe80::1/tcp/1", Reach.Nowhere)]
    [InlineData("/ip6/ff02::1/tcp/1", Reach.Nowhere)]
    [InlineData("/ip4/127.9.9.9/tcp/1", Reach.Machine)]
    [InlineData("/ip6/::1/tcp/1", Reach.Machine)]
    [InlineData("/dns4/localhost/tcp/1", Reach.Machine)]
    [InlineData("/ip4/10.1.2.3/tcp/1", Reach.Site)]
    [InlineData("/ip4/172.31.255.255/tcp/1", Reach.Site)]
    [InlineData("/ip4/192.168.1.1/tcp/1", Reach.Site)]
    [InlineData("/ip4/100.64.0.1/tcp/1", Reach.Site)]
    [InlineData("/ip6/::ffff:10.1.2.3/tcp/1", Reach.Site)]
    [InlineData("/ip6/fd00::1/tcp/1", Reach.Site)]
    [InlineData("/dns4/node-1/tcp/1", Reach.Site)]
    [InlineData("/dns/node.lan/tcp/1", Reach.Site)]
    [InlineData("/ip4/172.32.0.1/tcp/1", Reach.Everywhere)]
    [InlineData("/ip4/8.8.8.8/tcp/1", Reach.Everywhere)]
    [InlineData("/ip6/2001:4860::1/tcp/1", Reach.Everywhere)]
    [InlineData("/dns4/node.example/tcp/1", Reach.Everywhere)]
    void An_address_says_from_where_it_can_be_dialled(string text, Reach reach)
        => Assert.Equal(reach, Address(text).Reach);

    [Theory]
    [InlineData("10.1.2.3", "10.1.2.3")]
    [InlineData("::ffff:10.1.2.3", "10.1.2.3")]
    [InlineData("2001:db8:1:2:3:4:5:6", "2001:db8:1:2::")]
    public void One_host_has_an_ipv4_address_or_a_64_of_ipv6(string address, string net)
        => Assert.Equal(net, IpReach.NetOfHost(IPAddress.Parse(address)).ToString());

    [Theory]
    [InlineData(Reach.Machine, "127.0.0.1 10.0.0.5 8.1.1.1 ::1 2a00::5")]
    [InlineData(Reach.Site, "10.0.0.5 8.1.1.1 2a00::5")]
    [InlineData(Reach.Everywhere, "8.1.1.1 2a00::5")]
    void A_listener_on_all_interfaces_has_the_addresses_that_are_good_for_the_peer(Reach partner, string hosts)
    {
        const string Found = "127.0.0.1 10.0.0.5 8.1.1.1 ::1 fe80::2 2a00::5";
        IPAddress[] interfaces = [.. Found.Split(' ').Select(IPAddress.Parse)];
        var told = OwnAddresses.For(partner, [], [Address("/ip6/::/tcp/8336")], interfaces, []);
        Assert.Equal(hosts.Split(' '), told.Select(address => address.Host));
        Assert.All(told, address => Assert.Equal(8336, address.Port));
        Assert.DoesNotContain(
            OwnAddresses.For(partner, [], [Address("/ip4/0.0.0.0/tcp/8336")], interfaces, []),
            address => address.Kind == HostKind.Ip6);
    }

    [Fact]
    public void What_is_announced_stands_for_all_others_and_private_ones_stay_on_site()
    {
        Multiaddr[] announced = [Address("/dns4/node.example/tcp/1"), Address("/ip4/10.0.0.5/tcp/2")];
        Multiaddr[] others = [Address("/ip4/8.1.1.1/tcp/3")];
        Assert.Equal(announced, OwnAddresses.For(Reach.Site, announced, others, [], others));
        Assert.Equal(announced[..1], OwnAddresses.For(Reach.Everywhere, announced, others, [], others));
    }

    [Fact]
    public void An_observed_address_is_believed_when_peers_of_two_hosts_tell_it()
    {
        var (observed, ours, other) = (new ObservedAddresses(), Address("/ip4/8.1.1.1/tcp/8336"),
            Address("/ip4/8.1.1.2/tcp/8336"));
        Assert.False(observed.OnTold(Peer(1), Address("/ip4/9.1.1.1/tcp/1"), ours));
        Assert.False(observed.OnTold(Peer(2), Address("/ip4/9.1.1.1/tcp/2"), ours));
        Assert.True(observed.OnTold(Peer(3), Address("/ip4/9.1.1.2/tcp/1"), ours));
        Assert.Equal([ours], observed.Believed);
        for (byte peer = 1; peer <= 3; peer++)
            observed.Forget(Peer(peer));
        Assert.False(observed.OnTold(Peer(4), Address("/ip4/9.1.1.1/tcp/1"), other));
        Assert.Equal([ours], observed.Believed);
        Assert.True(observed.OnTold(Peer(5), Address("/ip4/9.1.1.2/tcp/1"), other));
        Assert.Equal([other], observed.Believed);
    }

    static PeerId Peer(byte number) => PeerId.FromEd25519(Enumerable.Repeat(number, 32).ToArray());

    static Multiaddr Address(string text)
        => Multiaddr.TryParse(text, out var address, out var error) ? address : throw new FormatException(error);
}

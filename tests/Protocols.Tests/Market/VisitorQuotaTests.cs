using System.Net;
using System.Security.Cryptography;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Market;

public sealed class VisitorQuotaTests
{
    readonly VisitorQuota _quota = new();
    Instant _now = Instant.FromUnixMilliseconds(0);

    [Fact]
    public void One_peer_gets_a_burst_and_then_its_rate_without_stopping_others()
    {
        Assert.Equal(1_500, Enumerable.Repeat(1, 9_000).Count(Admit));
        Assert.True(Admit(2));
        _now += TimeSpan.FromSeconds(1);
        Assert.Equal(VisitorQuota.PeerUnitsPerSecond, Enumerable.Repeat(1, 9_000).Count(Admit));

        _quota.Charge(Peer(2), isBonded: false, 1_500 * VisitorQuota.UnitBytes, _now);
        Assert.False(Admit(2));
    }

    [Fact]
    public void Many_keys_share_one_limit_that_does_not_affect_bonded_holders()
    {
        Assert.Equal(3_000, Enumerable.Range(0, 9_000).Count(Admit));
        Assert.True(_quota.TryAdmit(Peer(-1), isBonded: true, 0, _now));

        _now += VisitorQuota.GroupBurst;
        Assert.True(Admit(1));
        Assert.Equal(1, _quota.Peers);
    }

    [Fact]
    public void Many_keys_of_one_network_leave_room_for_other_networks()
    {
        var admitted = 0;
        for (var second = 0; second < 60; second++, _now += TimeSpan.FromSeconds(1))
        {
            admitted += Enumerable.Range(second * 2_000, 2_000)
                .Count(key => _quota.TryAdmit(Peer(key, $"203.0.113.{key % 256}"), isBonded: false, 0, _now));
            Assert.True(_quota.TryAdmit(Peer(-1, "198.51.100.7"), isBonded: false, 0, _now));
            Assert.True(_quota.TryAdmit(Peer(-2, "203.0.113.7"), isBonded: true, 0, _now));
        }
        Assert.Equal(1_500 + (59 * VisitorQuota.NetworkUnitsPerSecond), admitted);
    }

    bool Admit(int peer) => _quota.TryAdmit(Peer(peer), isBonded: false, 0, _now);

    static PeerOrigin Peer(int number, string host = "127.0.0.1") => PeerOrigin.Of(
        PeerId.FromEd25519(SHA256.HashData(BitConverter.GetBytes(number))), Multiaddr.Tcp(IPAddress.Parse(host), 1));
}

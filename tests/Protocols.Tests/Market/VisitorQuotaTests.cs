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

    bool Admit(int peer) => _quota.TryAdmit(Peer(peer), isBonded: false, 0, _now);

    static PeerId Peer(int number) => PeerId.FromEd25519(SHA256.HashData(BitConverter.GetBytes(number)));
}

using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Transport;

/// <summary>A link has the number of its peer, unless a test says otherwise.</summary>
public sealed class RelayTableTests
{
    const int Holder = 1, Member = 2, Stranger = 3, CircuitsMax = 16;

    static readonly Instant Start = Instant.FromUnixMilliseconds(0);

    readonly RelayTable _table = new(CircuitsMax);

    public RelayTableTests()
    {
        _table.Serve([PeerOf(Holder), PeerOf(Member)]);
        for (var peer = Holder; peer <= Stranger; peer++)
            Add(peer, host: peer);
        _table.Reserve(Holder, Start);
    }

    [Fact]
    public void A_circuit_needs_a_served_peer_at_one_end()
    {
        Add(4, host: 4);
        Assert.Equal(RelayStatus.NoReservation, Connect(Member, 4));
        Assert.Equal(RelayStatus.PermissionDenied, _table.Reserve(4, Start));
        Assert.Equal(RelayStatus.NoReservation, Connect(Stranger, 4));
        Assert.Equal(RelayStatus.Ok, Connect(Member, 4));
        Assert.Equal(RelayStatus.Ok, Connect(Stranger, Holder));

        Assert.Equal(Holder, Assert.Single(_table.Serve([PeerOf(Member)])));
        Assert.Equal(RelayStatus.NoReservation, Connect(Stranger, Holder));
    }

    [Fact]
    public void A_reservation_expires_moves_to_a_new_link_and_ends_with_that()
    {
        var later = Start + RelayTable.ReservationLifetime;
        Assert.Equal(RelayStatus.NoReservation, _table.Connect(Member, PeerOf(Holder), later, out _));
        _table.Add(9, PeerOf(Holder), IPAddress.Loopback);
        Assert.Equal(RelayStatus.Ok, _table.Reserve(9, later));
        _table.Remove(Holder);
        Assert.Equal(RelayStatus.Ok, _table.Connect(Member, PeerOf(Holder), later, out var link));
        Assert.Equal(9, link);
        _table.Remove(9);
        _table.Release(Member, 9);
        Assert.Equal((0, 0), (_table.Reservations, _table.Circuits));
    }

    [Theory]
    [InlineData(1, 2, 8)]
    [InlineData(50, 12, 4)]
    public void Strangers_with_many_keys_leave_circuits_for_members(int hosts, int ofStrangers, int ofMember)
    {
        for (var peer = 100; peer < 150; peer++)
        {
            Add(peer, host: 100 + peer % hosts);
            Connect(peer, Holder);
        }
        Assert.Equal(ofStrangers, _table.Circuits);
        Assert.Equal(ofMember, Enumerable.Range(0, 50).Count(_ => Connect(Member, Holder) == RelayStatus.Ok));
        _table.Release(Member, Holder);
        Assert.Equal(RelayStatus.Ok, Connect(Member, Holder));
    }

    [Fact]
    public void Idle_links_of_one_host_evict_only_each_other()
    {
        Add(4, host: Holder);
        Connect(4, Holder);
        var evicted = Enumerable.Range(100, 500).Select(peer => Add(peer, host: Holder)).OfType<long>().ToList();
        Assert.Equal(500 + 2 - RelayTable.IdleLinksMax, evicted.Count);
        Assert.Equal(100, evicted.Min());
    }

    [Fact]
    public void The_pacer_keeps_the_rate_and_saves_no_more_than_its_burst()
    {
        var pacer = new RelayPacer(1_000_000);
        Assert.Equal(TimeSpan.Zero, pacer.Take(1_000, Start));
        var begin = Start + TimeSpan.FromDays(1);
        var now = begin;
        for (var i = 0; i < 1_000; i++)
            now += pacer.Take(10_000, now);
        Assert.Equal(TimeSpan.FromSeconds(10) - RelayPacer.Burst, now - begin);
    }

    static PeerId PeerOf(int seed) => RelayFormatTests.PeerOf(seed);

    long? Add(int peer, int host) => _table.Add(peer, PeerOf(peer), new IPAddress([10, 0, 0, (byte)host]));

    RelayStatus Connect(int source, int target) => _table.Connect(source, PeerOf(target), Start, out _);
}

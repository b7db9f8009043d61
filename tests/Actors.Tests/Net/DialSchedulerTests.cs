using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Net;

public sealed class DialSchedulerTests
{
    static readonly Instant Start = Instant.FromUnixMilliseconds(0);
    static readonly PeerId Peer = PeerId.FromEd25519(new byte[32]);
    static readonly Multiaddr Address = At(1);

    readonly FakeRef _asker = new();

    [Fact]
    public void A_new_address_is_dialled_at_once_and_only_once()
    {
        var book = new DialScheduler();
        Assert.True(book.Add(Address, Start));
        Assert.False(book.Add(Address, Start));
        Assert.Equal(Start, book.Deadline);
        Assert.Equal((Address, 1), Assert.Single(book.TakeDue(Start)));
        Assert.Empty(book.TakeDue(Start));
        Assert.Null(book.Deadline);
    }

    [Fact]
    public void A_direct_address_gets_a_head_start_over_a_nearer_relay()
    {
        var direct = new Multiaddr(HostKind.Dns, "node.example", 1, Peer);
        var relayed = new Multiaddr(HostKind.Ip4, "10.0.0.1", 1, Peer) { Relay = Peer };
        var book = new DialScheduler();
        book.AddOnce(new DialOnce([relayed, direct], PeerSource.Configured), _asker, Start);
        Assert.Equal(direct, Assert.Single(book.TakeDue(Start)).Address);
        Assert.Equal(relayed, Assert.Single(book.TakeDue(Start + NetLimits.DialHeadStart)).Address);
    }

    [Fact]
    public void Failures_double_the_wait_from_200_ms_to_30_s()
    {
        var (book, now) = (new DialScheduler(), Start);
        book.Add(Address, now);
        var waits = new List<double>();
        for (var i = 0; i < 10; i++)
        {
            book.OnFailed(Assert.Single(book.TakeDue(now)).Attempt, now, chance: 0);
            waits.Add((book.Deadline!.Value - now).TotalSeconds);
            now = book.Deadline!.Value;
        }
        Assert.Equal([0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 12.8, 25.6, 30, 30], waits);
    }

    [Fact]
    public void A_silent_peer_is_dialled_each_second_until_it_is_heard_and_as_any_other_once_it_is_gone()
    {
        var (book, now) = (new DialScheduler(), Start);
        book.Add(Address.WithPeer(Peer), now);
        book.OnPeerConnected(Peer, now);
        book.OnPeerSilent(Peer, now);
        Assert.Equal([0.2, 0.4, 0.8, 1, 1], Waits());
        book.OnPeerConnected(Peer, now);
        Assert.Null(book.Deadline);
        book.OnPeerSilent(Peer, now);
        Waits();
        book.OnPeerGone(Peer, now, chance: 0);
        now += NetLimits.RedialMin;
        Assert.Equal([0.4, 0.8, 1.6, 3.2, 6.4], Waits());

        double[] Waits() => [.. Enumerable.Range(0, 5).Select(_ =>
        {
            book.OnFailed(Assert.Single(book.TakeDue(now)).Attempt, now, chance: 0);
            (var before, now) = (now, book.Deadline!.Value);
            return (now - before).TotalSeconds;
        })];
    }

    [Fact]
    public void Chance_adds_up_to_a_quarter()
    {
        var book = new DialScheduler();
        book.Add(Address, Start);
        book.OnFailed(Assert.Single(book.TakeDue(Start)).Attempt, Start, chance: 1);
        Assert.Equal(TimeSpan.FromMilliseconds(250), book.Deadline - Start);
    }

    [Fact]
    public void A_connected_peer_is_not_dialled_until_it_is_gone()
    {
        var book = new DialScheduler();
        book.Add(Address.WithPeer(Peer), Start);
        book.OnPeerConnected(Peer, Start);
        Assert.Empty(book.TakeDue(Start));
        Assert.Null(book.Deadline);
        book.OnPeerGone(Peer, Start, chance: 0);
        Assert.Equal(Start + NetLimits.RedialMin, book.Deadline);
    }

    [Fact]
    public void An_address_without_an_id_learns_it_from_its_dial()
    {
        var book = new DialScheduler();
        book.Add(Address, Start);
        book.OnReached(Assert.Single(book.TakeDue(Start)).Attempt, Peer, isSelf: false);
        book.OnPeerConnected(Peer, Start);
        Assert.Null(book.Deadline);
    }

    [Fact]
    public void An_address_that_leads_to_ourselves_is_not_dialled_again()
    {
        var book = new DialScheduler();
        book.Add(Address, Start);
        book.OnReached(Assert.Single(book.TakeDue(Start)).Attempt, Peer, isSelf: true);
        Assert.Null(book.Deadline);
    }

    [Theory]
    [InlineData(9, 0.8)]
    [InlineData(10, 0.2)]
    public void Only_a_connection_that_lasted_starts_the_backoff_anew(int seconds, double wait)
    {
        var (book, now) = (new DialScheduler(), Start);
        book.Add(Address.WithPeer(Peer), now);
        for (var i = 0; i < 2; i++, now = book.Deadline!.Value)
            book.OnFailed(Assert.Single(book.TakeDue(now)).Attempt, now, chance: 0);
        book.OnReached(Assert.Single(book.TakeDue(now)).Attempt, Peer, isSelf: false);
        book.OnPeerConnected(Peer, now);
        now += TimeSpan.FromSeconds(seconds);
        book.OnPeerGone(Peer, now, chance: 0);
        Assert.Equal(TimeSpan.FromSeconds(wait), book.Deadline - now);
    }

    [Fact]
    public void Dials_at_once_and_addresses_are_bounded()
    {
        var book = new DialScheduler();
        for (ushort port = 1; port <= NetLimits.KeptAddressesMax; port++)
            Assert.True(book.Add(At(port), Start));
        Assert.False(book.Add(At(9999), Start));
        var first = book.TakeDue(Start);
        Assert.Equal(NetLimits.DialsAtOnceMax, first.Count);
        Assert.Empty(book.TakeDue(Start));
        book.OnFailed(first[0].Attempt, Start, 0);
        Assert.Single(book.TakeDue(Start));
    }

    [Fact]
    public void The_next_address_of_a_peer_is_dialled_beside_the_first_after_a_head_start()
    {
        var book = new DialScheduler();
        Assert.Null(book.AddOnce(Once(At(1), At(2), At(3)), _asker, Start));
        Assert.Equal(At(1).WithPeer(Peer), Assert.Single(book.TakeDue(Start)).Address);
        Assert.Equal(Start + NetLimits.DialHeadStart, book.Deadline);
        var second = Assert.Single(book.TakeDue(Start + NetLimits.DialHeadStart));
        Assert.Equal(At(2).WithPeer(Peer), second.Address);
        Assert.Equal(Start + 2 * NetLimits.DialHeadStart, book.Deadline);
    }

    [Fact]
    public void The_next_address_is_dialled_at_once_when_all_before_it_failed()
    {
        var book = new DialScheduler();
        book.AddOnce(Once(At(1), At(2)), _asker, Start);
        book.OnFailed(Assert.Single(book.TakeDue(Start)).Attempt, Start, 0, "refused");
        Assert.Empty(book.TakeFinished());
        book.OnFailed(Assert.Single(book.TakeDue(Start)).Attempt, Start, 0, "no route");
        var (wish, fault) = Assert.Single(book.TakeFinished());
        Assert.Equal((_asker, At(1).WithPeer(Peer), "no route"), (wish.Asker, wish.Address, fault));
        Assert.Null(book.Deadline);
    }

    [Fact]
    public void The_first_address_that_answers_ends_the_dials_beside_it()
    {
        var book = new DialScheduler();
        book.AddOnce(Once(At(1), At(2), At(3)), _asker, Start);
        var slow = Assert.Single(book.TakeDue(Start)).Attempt;
        var now = Start + NetLimits.DialHeadStart;
        Assert.Equal(PeerSource.Exchange,
            book.OnReached(Assert.Single(book.TakeDue(now)).Attempt, Peer, isSelf: false));
        book.OnPeerConnected(Peer, now);
        Assert.Null(Assert.Single(book.TakeFinished()).Fault);
        Assert.Equal(slow, Assert.Single(book.TakeRedundant()));
        Assert.Null(book.OnFailed(slow, now, 0));
        Assert.Null(book.Deadline);
        Assert.Equal(0, book.InFlight);
    }

    [Fact]
    public void A_dial_goes_on_when_its_peer_comes_by_itself_and_its_failure_does_not_count()
    {
        var book = new DialScheduler();
        book.Add(At(1).WithPeer(Peer), Start);
        book.AddOnce(Once(At(2).WithPeer(Peer), At(3).WithPeer(Peer)), _asker, Start);
        var dials = Enumerable.Range(0, 3).SelectMany(i => book.TakeDue(Start + i * NetLimits.DialHeadStart)).ToList();
        Assert.Equal(3, dials.Count);
        book.OnPeerConnected(Peer, Start, isInbound: true);
        Assert.Empty(book.TakeRedundant());
        Assert.Null(Assert.Single(book.TakeFinished()).Fault);
        Assert.All(dials[1..], dial => Assert.Null(book.OnFailed(dial.Attempt, Start, 0)));
        book.OnPeerConnected(Peer, Start);
        Assert.Equal(dials[0].Attempt, Assert.Single(book.TakeRedundant()));
        Assert.Null(book.OnFailed(dials[0].Attempt, Start, 0));
        Assert.Equal(0, book.InFlight);
    }

    [Fact]
    public void An_address_that_failed_rests_also_when_others_tell_it_again()
    {
        var book = new DialScheduler();
        book.AddOnce(Once(At(1)), _asker, Start);
        book.OnFailed(Assert.Single(book.TakeDue(Start)).Attempt, Start, 0);
        Assert.NotNull(book.AddOnce(Once(At(1)), _asker, Start));
        Assert.Null(book.AddOnce(Once(At(1), At(2)), _asker, Start));
        Assert.Equal(At(2).WithPeer(Peer), Assert.Single(book.TakeDue(Start)).Address);
        Assert.Null(new DialScheduler().AddOnce(Once(At(1)), _asker, Start));
    }

    [Fact]
    public void Near_addresses_come_first_and_of_those_ipv6()
    {
        var book = new DialScheduler();
        string[] order = ["/ip6/fd00::1/tcp/1", "/ip4/10.0.0.1/tcp/1", "/ip6/2a00::1/tcp/1", "/ip4/8.1.1.1/tcp/1"];
        book.AddOnce(Once([.. order.Reverse().Select(text => Multiaddr.TryParse(text, out var one) ? one : At(1))]),
            _asker, Start);
        var dialled = order.Select((_, i)
            => Assert.Single(book.TakeDue(Start + i * NetLimits.DialHeadStart)).Address.WithPeer(null).ToString());
        Assert.Equal(order, dialled);
    }

    [Fact]
    public void A_kept_peer_is_dialled_again_also_where_it_told_to_be()
    {
        var book = new DialScheduler();
        book.Add(At(1).WithPeer(Peer), Start);
        book.OnReached(Assert.Single(book.TakeDue(Start)).Attempt, Peer, isSelf: false);
        book.OnPeerConnected(Peer, Start);
        book.Learn(Peer, [At(1), At(2)], Start);
        book.Learn(Peer, [At(1), At(3)], Start);
        book.OnPeerGone(Peer, Start, 0);
        var now = book.Deadline!.Value;
        Assert.Equal(At(1).WithPeer(Peer), Assert.Single(book.TakeDue(now)).Address);
        Assert.Equal(At(3).WithPeer(Peer), Assert.Single(book.TakeDue(now + NetLimits.DialHeadStart)).Address);
        Assert.Equal(1, book.Count);
    }

    [Fact]
    public void Eight_peers_told_by_others_are_dialled_at_once_and_128_wait()
    {
        var book = new DialScheduler();
        for (ushort port = 1; port <= NetLimits.OnceDialsMax; port++)
            Assert.Null(book.AddOnce(new DialOnce(At(port), PeerSource.Exchange), _asker, Start));
        Assert.NotNull(book.AddOnce(new DialOnce(At(9999), PeerSource.Exchange), _asker, Start));
        var first = book.TakeDue(Start);
        Assert.Equal(NetLimits.OnceDialsAtOnceMax, first.Count);
        book.OnFailed(first[0].Attempt, Start, 0);
        Assert.Equal(At(9), Assert.Single(book.TakeDue(Start)).Address);
        Assert.Null(book.AddOnce(new DialOnce(At(9999), PeerSource.Discovery), _asker, Start));
    }

    static DialOnce Once(params Multiaddr[] addresses)
        => new([.. addresses.Select(address => address.WithPeer(Peer))], PeerSource.Exchange);

    static Multiaddr At(ushort port) => new(HostKind.Ip4, "127.0.0.1", port);
}

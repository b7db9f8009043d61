using System.Net;
using System.Security.Cryptography;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Market;

public sealed class TicketQueueTests
{
    /// <summary>What a discriminant of 2,048 bits costs.</summary>
    static readonly TimeSpan Check = TimeSpan.FromMilliseconds(160), Step = TimeSpan.FromMilliseconds(20);

    readonly List<Item> _dropped = [];
    readonly List<(Item Item, TimeSpan Waited)> _verified = [];
    readonly TicketQueue<Item> _queue;
    (Item Item, Instant EndsAt)? _current;
    Instant _now = Instant.FromUnixMilliseconds(0);
    int _tickets;

    public TicketQueueTests() => _queue = new(_dropped.Add);

    int Forgeries => _verified.Count(static one => one.Item.IsForged);

    [Fact]
    public void A_forger_gets_one_verification_a_minute()
    {
        Run(150, () => Add(From(1), isForged: true));
        Assert.Equal(3, Forgeries);
    }

    [Theory]
    [InlineData("203.0.113.{0}")]
    [InlineData("2001:db8:1:{0:x}::1")]
    [InlineData("203.0.{0}.1")]
    public void Forgers_with_new_keys_delay_no_stranger_of_another_network_and_get_half_of_the_time(string hosts)
    {
        var key = 0;
        Run(15, Flood);
        for (var miner = 1; miner <= 10; miner++)
        {
            var ticket = Add(From(-miner, $"198.51.{miner}.7"));
            Run(3, Flood);
            Assert.InRange(WaitOf(ticket), Check, 3 * Check);
        }
        Assert.InRange(Forgeries * Check, TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(23));

        void Flood()
        {
            for (var i = 0; i < 5; i++)
                Add(From(++key, string.Format(null, hosts, key % 32)), isForged: true);
            Assert.InRange(_queue.Count, 0, TicketQueue<Item>.WaitingMax);
        }
    }

    [Fact]
    public void Voters_and_proven_peers_wait_for_one_forgery_at_most_even_in_the_forgers_network()
    {
        var key = 10;
        Add(From(1));
        Run(1);
        Run(5, Flood);
        var (proven, voter) = (Add(From(1)), Add(From(2), isVoter: true));
        Run(1, Flood);
        Assert.InRange(WaitOf(proven), Check, 2 * Check);
        Assert.InRange(WaitOf(voter), Check, 3 * Check);

        void Flood() => Add(From(++key), isForged: true);
    }

    [Fact]
    public void A_copied_ticket_earns_no_trust_and_a_forgery_ends_it()
    {
        var ticket = Add(From(1));
        Run(1);
        _queue.Add(ticket with { }, ticket.Challenge, From(2), isVoter: false, _now);
        Add(From(3));
        Run(1);
        Add(From(3), isForged: true);
        Run(61);
        _verified.Clear();
        Item[] items = [Add(From(4)), Add(From(3)), Add(From(2)), Add(From(1))];
        Run(1);
        Assert.Equal([items[3], items[0], items[1], items[2]], _verified.Select(static one => one.Item));
    }

    [Fact]
    public void Peers_take_turns_and_each_item_is_verified_or_dropped_once()
    {
        List<Item> items = [.. Enumerable.Range(0, 100).Select(i => Add(From(i / 25), isVoter: true))];
        Run(10);
        Assert.Equal([0, 25, 50, 75, 1], _verified.Take(5).Select(one => items.IndexOf(one.Item)));
        Assert.All(_verified, static one => Assert.InRange(one.Waited, Check, TicketQueue<Item>.WaitMax + Check));
        Assert.Equal(items, _verified.Select(static one => one.Item).Concat(_dropped).OrderBy(items.IndexOf));
        Assert.Null(_queue.Deadline);
    }

    static PeerOrigin From(int peer, string host = "127.0.0.1") => PeerOrigin.Of(
        PeerId.FromEd25519(SHA256.HashData(BitConverter.GetBytes(peer))), Multiaddr.Tcp(IPAddress.Parse(host), 1));

    TimeSpan WaitOf(Item item) => Assert.Single(_verified, one => one.Item == item).Waited;

    Item Add(PeerOrigin from, bool isForged = false, bool isVoter = false)
    {
        var item = new Item(new Bytes32(SHA256.HashData(BitConverter.GetBytes(++_tickets))), isForged, _now);
        _queue.Add(item, item.Challenge, from, isVoter, _now);
        return item;
    }

    void Run(int seconds, Action? eachStep = null)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += Step)
        {
            if (_current is var (item, endsAt) && endsAt <= _now)
            {
                _verified.Add((item.IsForged ? _queue.OnForged(_now) : _queue.OnValid(), _now - item.Came));
                _current = null;
            }
            eachStep?.Invoke();
            if (_queue.Next(_now) is { } next)
                _current = (next, _now + Check);
        }
    }

    sealed record Item(Bytes32 Challenge, bool IsForged, Instant Came);
}

using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Sessions;

public sealed class SessionTests
{
    readonly Party _one = new(1), _other = new(2);
    SessionEnd _a, _b;
    Instant _now = Party.Start;

    public SessionTests() => (_a, _b) = (new(_one, _other, Route.Mesh), new(_other, _one, Route.Mesh));

    public static TheoryData<int> Seeds
        => [.. Enumerable.Range(1, Tier.Count(fast: 2, all: 6, soak: 100))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_arrives_once_and_in_order_through_loss_doubles_reordering_cuts_and_crashes(int seed)
    {
        var (random, route, isCut) = (new Random(seed), (Route)(seed % 2), false);
        (_a, _b) = (new(_one, _other, route), new(_other, _one, route));
        var wire = new List<(SessionEnd To, Packet Packet)>();
        for (var step = 0; step < 10_000; step++)
        {
            _now += TimeSpan.FromMilliseconds(random.Next(route == Route.Mix ? 600 : 50));
            isCut ^= random.Next(isCut ? 100 : 700) == 0;
            var (end, peer) = random.Next(2) == 0 ? (_a, _b) : (_b, _a);
            switch (random.Next(100))
            {
                case < 6:
                    end.Queue(_one.Entropy(random.Next(random.Next(30) == 0 ? 40_000 : 300)));
                    break;
                case < 30:
                    wire.AddRange(end.Flush(_now, random.Next(3) > 0).Where(_ => !isCut).Select(one => (peer, one)));
                    break;
                case 30:
                    // Before the write, or between it and the sending.
                    _ = random.Next(2) == 0 ? end.Session.Flush(_now) : end.Flush(_now);
                    end.Crash(_now);
                    break;
                case var fate when wire.Count > 0:
                    var at = random.Next(wire.Count);
                    if (fate >= 40)
                        wire[at].To.On(wire[at].Packet, _now);
                    if (fate < 90)
                        wire.RemoveAt(at);
                    break;
            }
        }
        Assert.InRange(_b.Read.Count, 50, 1_000);
        Settle();
    }

    [Fact]
    public void Two_that_call_at_once_come_to_one_ratchet()
    {
        _a.Queue([1]);
        _b.Queue([2]);
        Settle();
        Assert.Equal((1, 1, _a.Session.Ratchet!.Id), (_a.Calls, _b.Calls, _b.Session.Ratchet!.Id));
    }

    [Fact]
    public void Who_only_listens_turns_the_ratchet_too()
    {
        for (var i = 0; i < 1_000; i++)
            _a.Queue([]);
        Assert.Equal(CommsError.PeerSilent, _a.Session.Queue(0, []));
        Settle();
        Assert.InRange(_a.Session.Ratchet!.Turns, 5u, 11u);
        Assert.Equal((1, 1), (_a.Notes.Count, _b.Notes.Count));
    }

    [Fact]
    public void The_longest_message_arrives_and_a_longer_one_is_refused()
    {
        Assert.Equal(CommsError.TooLarge, _a.Session.Queue(0, new byte[Session.MessageBytesMax + 1]));
        _a.Queue(_one.Entropy(Session.MessageBytesMax));
        Settle();
        Assert.Single(_b.Read);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(40, 2)]
    public void A_peer_that_is_away_costs_a_letter_an_hour_and_gets_all_when_it_is_back(int days, int calls)
    {
        Talk();
        _a.Session.OnPresence(false);
        _a.Queue([3]);
        _a.Queue([4]);
        var letters = 0;
        for (var end = _now + TimeSpan.FromDays(days); _now < end; _now = _a.Session.Deadline ?? _now)
            letters += _a.Flush(_now).Count;
        Assert.InRange(letters, 24 * days, 24 * days + 20);
        _a.Session.OnPresence(true);
        Settle();
        Assert.Equal(calls, _a.Calls);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void An_end_whose_state_is_lost_or_from_a_backup_finds_the_other_again(bool isBackup, bool speaksFirst)
    {
        Talk();
        var older = isBackup ? _b.Notes.Copy() : new NotedParts();
        Talk();
        Talk();
        _b.StartFrom(older, _now);
        (speaksFirst ? _b : _a).Queue([9]);
        Settle();
        Talk();
    }

    [Fact]
    public void What_is_queued_behind_the_outbox_of_a_backup_is_not_taken_for_confirmed()
    {
        Talk();
        _a.Queue([3]);
        _a.Flush(_now);
        var backup = _a.Notes.Copy();
        Talk();
        Talk();
        _a.StartFrom(backup, _now);
        foreach (var text in "new"u8)
            _a.Queue([text]);
        Settle();
        Assert.Equal("new"u8.ToArray(), _b.Read[^3..].SelectMany(one => one));
    }

    [Fact]
    public void A_reader_that_takes_nothing_holds_the_sender_up()
    {
        for (var round = 0; round < 60; round++)
        {
            for (var i = 0; i < 50; i++)
                _a.Queue([(byte)i]);
            Exchange(reads: false);
        }
        Assert.Equal(2_000, _a.Queued.Count);
        Settle();
    }

    [Fact]
    public void A_peer_learns_the_same_of_each_refused_letter()
    {
        Talk();
        _a.Queue([1]);
        var letter = _a.Flush(_now).OfType<Letter>().Single();
        var (before, errors, answers) = (_b.Notes.Text, new HashSet<CommsError?>(), new HashSet<Packet>());
        foreach (var at in (int[])[0, 40, 200])
        {
            var changed = letter.Message.ToArray();
            changed[at] ^= 1;
            errors.Add(_b.Session.On(letter with { Message = changed }, _now));
            answers.Add(Assert.Single(_b.Flush(_now)));
        }
        Assert.Equal((3, 1, before), (errors.Count, answers.Count, _b.Notes.Text));
    }

    [Fact]
    public void A_packet_is_read_only_unchanged_by_its_peer_on_its_route()
    {
        var writer = PacketCodec.Between(_one.Keys, _other.Keys.Record)!;
        var reader = PacketCodec.Between(_other.Keys, _one.Keys.Record)!;
        var call = _one.Call(_other.Bundle);
        foreach (var packet in (Packet[])[
            new Receipt(7), new Reset(8), new Letter(9, null, call.First), new Letter(0, call.Hello, call.First)])
        {
            var bytes = writer.Write(Route.Mix, packet);
            Assert.Equal(bytes, writer.Write(Route.Mix, reader.Read(Route.Mix, bytes)!));
            Assert.Null(reader.Read(Route.Mesh, bytes));
            Assert.Null(writer.Read(Route.Mix, bytes));
            for (var at = 0; at < bytes.Length; at++)
            {
                Assert.Null(reader.Read(Route.Mix, bytes.AsSpan(0, at)));
                Assert.Null(reader.Read(Route.Mix, [.. bytes[..at], (byte)~bytes[at], .. bytes[(at + 1)..]]));
            }
        }
    }

    [Fact]
    public void Boxes_have_one_size_and_give_their_packet_in_any_order_to_its_recipient_alone()
    {
        var (own, theirs) = (new Parcels(_one.Keys.Agreement, 1_005), new Parcels(_other.Keys.Agreement, 1_005));
        var packet = _one.Entropy(2_000);
        var boxes = own.Pack(_other.Keys.Record.AgreementKey, packet, _one.Entropy);
        Assert.Equal([1_005, 1_005, 1_005], boxes.Select(box => box.Length));
        Assert.All(boxes, box => Assert.Null(own.Unpack(box)));
        Assert.Equal([null, null, null, packet], new[] { 2, 0, 0, 1 }.Select(at => theirs.Unpack(boxes[at])).ToList());
        Assert.All(boxes, box => Assert.Null(theirs.Unpack(box)));
    }

    void Talk()
    {
        _a.Queue([1]);
        Settle();
        _b.Queue([2]);
        Settle();
    }

    void Exchange(bool reads = true)
    {
        _now += TimeSpan.FromMilliseconds(300);
        var (there, back) = (_a.Flush(_now, reads), _b.Flush(_now, reads));
        there.ForEach(packet => _b.On(packet, _now));
        back.ForEach(packet => _a.On(packet, _now));
    }

    /// <summary>On a good line all that was acknowledged arrives.</summary>
    void Settle()
    {
        for (var (left, quiet) = (2_000, 0); quiet < 3; left--)
        {
            Assert.True(left > 0, "it does not come to rest");
            Exchange();
            quiet = _a.Session.Unconfirmed + _b.Session.Unconfirmed == 0 ? quiet + 1 : 0;
        }
        Assert.Equal(_a.Queued.Select(Convert.ToHexString), _b.Read.Select(Convert.ToHexString));
        Assert.Equal(_b.Queued.Select(Convert.ToHexString), _a.Read.Select(Convert.ToHexString));
    }
}

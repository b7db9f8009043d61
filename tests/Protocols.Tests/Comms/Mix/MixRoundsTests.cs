using System.Numerics;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Mix;

public sealed class MixRoundsTests
{
    readonly MixNetwork _net = new();
    readonly SeededBytes _bytes = new(2);

    MixRounds Rounds => _net.Nodes[0].Rounds;

    [Fact]
    public void A_members_ticket_wakes_a_node_for_no_longer_than_it_allows_and_a_strangers_does_not()
    {
        Assert.False(Rounds.TryAccept(new Bytes32(_bytes.Next(32)), TicketFor(600), _net.Now));
        Assert.Null(Rounds.Deadline(_net.Now));
        Assert.True(Rounds.TryAccept(_net.Epoch.Keys[1], TicketFor(600), _net.Now));
        Assert.True(Rounds.IsAwake(After(600)));
        Assert.False(Rounds.IsAwake(After(602)));
    }

    [Fact]
    public void No_batch_is_joined_from_before_the_start_or_before_its_time()
    {
        Assert.False(Rounds.TryAccept(_net.Epoch.Keys[1], TicketFor(599), _net.Now));
        Assert.True(Rounds.TryAccept(_net.Epoch.Keys[1], TicketFor(long.MaxValue), _net.Now));
        Assert.Null(Rounds.TryBegin(_net.Now));
        Assert.Equal(600, Rounds.TryBegin(After(2))?.Number);
    }

    [Fact]
    public void A_box_in_the_first_half_of_the_time_awake_shows_in_no_ticket()
    {
        Rounds.Wake(_net.Now);
        Rounds.Send(_bytes.Next(48), After(200));
        Assert.Equal(599 + 300, Rounds.TryBegin(After(200))?.LastBatch);
    }

    [Fact]
    public void Replies_do_not_extend_the_time_awake_even_if_some_are_left_after_a_batch()
    {
        Rounds.Wake(_net.Now);
        for (var i = 0; i <= _net.Epoch.SlotsEach; i++)
            Rounds.SendReply(_bytes.Next(48));
        var plan = Rounds.TryBegin(After(500))!;
        Rounds.TryEnd(new BatchEnded(plan.Number, null) { Boxes = plan.Boxes }, _net.Epoch.Keys[0], After(501));
        Assert.Equal(1, Rounds.Waiting);
        Assert.False(Rounds.IsAwake(After(602)));
    }

    [Fact]
    public void A_member_that_floods_a_batch_is_cut_off()
    {
        Rounds.Wake(_net.Now);
        Rounds.TryBegin(After(2));
        var letter = TicketFor(600);
        Assert.Equal(35, Enumerable.Range(0, 1_000).Count(_ => Rounds.TryAccept(_net.Epoch.Keys[1], letter, After(2))));
    }

    [Fact]
    public void Boxes_beyond_the_limit_or_of_another_size_are_dropped_and_counted()
    {
        Rounds.Send(new byte[47], _net.Now);
        for (var i = 0; i <= MixOutbox.BoxesMax; i++)
            _net.Send(0);
        Assert.Equal((MixOutbox.BoxesMax, 2L), (Rounds.Waiting, Rounds.Tally.Dropped));
    }

    [Fact]
    public void Boxes_that_may_have_been_seen_go_again_with_the_same_cover()
    {
        var outbox = new MixOutbox(48, _bytes.Next);
        var (first, second) = (_bytes.Next(48), _bytes.Next(48));
        outbox.TryAdd(first);
        var hand = outbox.NextBoxes(3);
        outbox.Settle(new BatchEnded(1, MixAbort.NodeMissing) { HasSent = true });
        outbox.TryAdd(second);
        Assert.Equal(hand, outbox.NextBoxes(3));
        Assert.Equal(3, outbox.Settle(new BatchEnded(2, null) { Boxes = hand }));
        Assert.Equal(second, outbox.NextBoxes(3)[0].ToArray());
    }

    /// <summary>Three of four strings by chance fail this.</summary>
    [Fact]
    public void Cover_begins_with_a_point_of_the_curve_as_a_sealed_box_does()
    {
        var p = BigInteger.Pow(2, 255) - 19;
        Assert.All(new MixOutbox(1_005, _bytes.Next).NextBoxes(20), box =>
        {
            var u = new BigInteger(box.Span[..32], isUnsigned: true);
            Assert.True(u < p && BigInteger.ModPow(u * (u * u + 486_662 * u + 1), (p - 1) / 2, p).IsOne);
        });
    }

    [Fact]
    public void The_committee_follows_from_the_delay_function_and_not_from_the_order_of_the_ring()
    {
        Member[] ring = [.. Enumerable.Range(0, 40).Select(_ => Member(MemberState.Active))];
        Assert.Equal(Draw(ring, 1).Id, Draw([.. ring.AsEnumerable().Reverse()], 1).Id);
        Assert.NotEqual(Draw(ring, 1).Committee, Draw(ring, 2).Committee);
        Assert.Equal(Draw(ring[..6], 1).Id, Draw(ring[..6], 2).Id);

        static MixEpoch Draw(Member[] ring, byte number)
            => MixEpoch.Draw(MixNetwork.Small, default, number, ring, new[] { number });
    }

    [Theory]
    [InlineData(5, MemberState.Evicted, 6)]
    [InlineData(7, MemberState.Evicted, 7)]
    [InlineData(5, MemberState.Left, 5)]
    [InlineData(5, MemberState.Kicked, 5)]
    void Who_is_away_keeps_a_seat_that_nobody_else_can_take(int active, MemberState other, int members)
        => Assert.Equal(members, MixEpoch.MembersOf(
            MixNetwork.Small, [Member(other), .. Enumerable.Repeat(MemberState.Active, active).Select(Member)]).Count);

    Member Member(MemberState state) => MixNetwork.MemberOf(new Bytes32(_bytes.Next(32)), state);

    Instant After(int seconds) => _net.Now + TimeSpan.FromSeconds(seconds);

    Letter TicketFor(long batch) => _net.Nodes[1].Signer.Sign(
        new(LetterKind.Ticket, 0, batch, 1, _net.Epoch.Id, default, default),
        Canonical.ToArray(new Ticket(long.MaxValue, default)));
}

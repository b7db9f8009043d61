using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Groups.Threshold;

namespace QuilActors.Protocols.Tests.Comms.Groups;

public sealed class RosterTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void A_newcomer_gets_a_share_of_the_same_key_and_reads_nothing_earlier(int founders)
    {
        var circle = Circle.Settled(founders);
        var (key, newcomer) = (circle[0].Group.Sharing!.Key, circle.Stranger());
        circle[0].Say("before");
        circle[0].Add(newcomer);
        circle[0].Say("after");
        circle.Deliver();
        circle.AssertAgreed(circle.People);
        Overhear(circle, newcomer);
        Assert.Equal(["after"], newcomer.Read);
        Assert.Equal(key, newcomer.Group.Sharing!.Key);
    }

    [Fact]
    public void A_removed_member_reads_nothing_later_is_not_read_and_can_come_back()
    {
        var circle = Circle.Settled(4);
        var key = circle[0].Group.Sharing!.Key;
        circle[3].Side = 1;
        circle[0].Say("before");
        circle.Sent.Clear();
        circle[0].Remove(circle[3]);
        circle[0].Say("after");
        circle[3].Heal();
        circle[3].Say("still here");
        circle.Run(phases: 3);
        circle[3].Side = 0;
        circle.Run(phases: 3);

        Assert.All(circle.Sent.Where(sent => sent.To == circle[3]), sent => Assert.IsType<Act>(sent.Letter));
        Assert.NotEqual(key, circle[0].Group.Sharing!.Key);
        Assert.Equal(["before", "after"], circle[1].Read);
        Assert.Equal(["before"], circle[3].Read);
        Assert.Empty(Overhear(circle, circle[3].Copy()).Read);
        Assert.Equal(CommsError.NotMember, circle[3].Group.Send([], circle.Now)?.Error);

        circle[0].Add(circle[3]);
        circle.Deliver();
        circle.AssertAgreed(circle.People);
    }

    [Fact]
    public void What_a_member_said_before_its_removal_reaches_one_who_hears_of_the_removal_first()
    {
        var circle = Circle.Settled(4);
        circle[2].IsDown = true;
        circle[3].Say("in time");
        circle.Deliver();
        circle[0].Remove(circle[3]);
        circle[3].Say("too late");
        circle[3].IsDown = true;
        foreach (var back in circle.People[2..])
        {
            circle.Run(phases: 3);
            back.Restart();
        }
        circle.Deliver();
        Assert.Equal(["in time"], circle[2].Read);
    }

    [Fact]
    public void The_group_goes_on_when_its_creator_has_left()
    {
        var circle = new Circle(3);
        circle.Found();
        circle[0].Say("bye");
        circle[0].Remove(circle[0]);
        circle.Run(phases: 1);
        Assert.Equal(["bye"], circle[2].Read);
        Assert.Equal(CommsError.NotAllowed, circle[2].Group.Remove(circle[1].Address, circle.Now)?.Error);
        circle[1].Add(circle.Stranger());
        circle.Run(circle.Settings.ForgetAfter + TimeSpan.FromHours(1));
        circle.AssertAgreed(circle.People[1..]);
        Assert.Equal([true, false, false, false], circle.People.Select(one => one.Group.IsOver));
    }

    [Theory]
    [InlineData(GroupPolicy.Admin)]
    [InlineData(GroupPolicy.Majority)]
    void One_member_cannot_remove_another_by_its_own_signature(GroupPolicy policy)
    {
        var circle = Circle.Settled(3, policy);
        var change = new Change(circle[0].Keys.Record, 2);
        var act = new Act(change, 0, null, circle[1].Keys.Sign([], Act.TextOf(circle[0].Group.Id, change, 0)));
        Assert.Equal(CommsError.BadSignature, circle[2].Receive(circle[1], act));
        circle[2].Receive(circle[1], act with { Key = circle[1].Group.Ratchet.Head!.Header!.Key });
        Assert.Equal(3, circle[2].Group.Members.Count);
    }

    [Fact]
    public void A_welcome_brings_in_neither_a_stranger_nor_another_key()
    {
        var circle = Circle.Settled(3);
        var head = circle[0].Group.Ratchet.Head!;
        var (header, sharing) = (head.Header!, Polynomial.Draw(Scalar.Of(7), 2, circle.Entropy).Commit());
        var forged = header.Key with { Claim = header.Key.Claim with { Key = sharing.Key } };
        foreach (var other in (EpochHeader[])[
            header with { Number = 2, Seats = [.. header.Seats, circle.Stranger().Address] },
            header with { Number = 3, Sharing = sharing },
            header with { Number = 4, Sharing = sharing, Key = forged }])
        {
            circle.Post(circle[1], circle[0], new SenderKey(other.IdWith(new byte[32]), default, true, 0, true, []));
            circle.Post(circle[1], circle[0], new Welcome(other, new byte[32]));
            circle.Deliver();
            Assert.Same(head, circle[0].Group.Ratchet.Head);
        }
    }

    [Fact]
    public void A_majority_adds_and_removes_by_the_groups_signature()
    {
        var circle = Circle.Settled(3, GroupPolicy.Majority);
        circle.CrashRate = 0.2;
        var newcomer = circle.Stranger();
        circle[1].Add(newcomer);
        circle.Deliver();
        Assert.Equal($"adding {newcomer.Address.ToShortString()} has 1 of 2 votes", circle[0].Group.Trouble);
        circle[2].Add(newcomer);
        circle.Deliver();
        circle.AssertAgreed(circle.People);

        circle[0].IsDown = true;
        circle.People[1..].ForEach(voter => voter.Remove(circle[0]));
        circle.Deliver();
        Assert.Equal(3, newcomer.Group.Members.Count);
        circle.AssertAgreed(circle.People[1..]);
    }

    [Fact]
    public void A_second_request_for_the_same_nonces_is_refused_also_after_a_restart()
    {
        var circle = Circle.Settled(3, GroupPolicy.Majority);
        circle.Cheat = (_, _, letter) => letter is SignPart ? null : letter;
        circle.People[1..].ForEach(voter => voter.Remove(circle[0]));
        circle.Deliver();
        var (from, to, request) = circle.Sent.First(sent => sent.Letter is SignRequest);
        to.Restart();
        Assert.Equal(CommsError.Replay, to.Receive(from, (SignRequest)request with { Said = 9 }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nonces_are_not_stored_nor_used_from_an_earlier_versions_store_and_the_vote_still_ends(bool isEarlier)
    {
        var circle = Circle.Settled(3, GroupPolicy.Majority);
        circle.Cheat = (_, _, letter) => letter is SignRequest ? null : letter;
        circle.People[1..].ForEach(voter => voter.Remove(circle[0]));
        circle.Deliver();
        var offers = circle.Sent.Where(sent => sent.Letter is SignOffer)
            .ToDictionary(sent => sent.From.Number, sent => (SignOffer)sent.Letter);
        // The state ends with the place of the nonces, and a list with the member's own part.
        var (place, offer) = (circle[1].Disk["keys"].AsMemory(^102..^38), offers[1]);
        Assert.Equal(new byte[64], place.ToArray());
        if (isEarlier)
        {
            var nonces = FrostNonces.Draw(Scalar.Of(7), circle.Entropy);
            byte[] stored = [.. nonces.Hiding.ToArray(), .. nonces.Binding.ToArray()];
            stored.CopyTo(place);
            offer = offer with { Commitment = nonces.Commit(offer.Commitment.Signer) };
        }
        circle[1].Restart();
        circle.Cheat = (_, _, letter) => letter;
        circle.Post(circle[2], circle[1],
            new SignRequest(offer.Change, offer.Epoch, 0, [offers[2].Commitment, offer.Commitment]));
        circle.Deliver();
        Assert.DoesNotContain(circle.Sent, sent => sent.Letter is SignPart part && part.Epoch == offer.Epoch);
        Assert.Equal(2, circle[1].Group.Members.Count);
    }

    static Person Overhear(Circle circle, Person listener)
    {
        foreach (var (from, _, letter) in circle.Sent.Where(sent => sent.Letter is SenderKey or GroupMessage))
            listener.Receive(from, letter);
        listener.Store();
        return listener;
    }
}

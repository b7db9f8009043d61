using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Groups;

namespace QuilActors.Protocols.Tests.Comms.Groups;

public sealed class EpochTests
{
    [Fact]
    public void Of_two_updates_the_lower_hash_wins_and_the_loser_updates_again()
    {
        var circle = Circle.Settled(4);
        circle[0].Heal();
        circle[1].Heal();
        circle[0].Say("left");
        circle[1].Say("right");
        var forks = circle.People[..2].Select(one => (one, one.Group.Ratchet.Head!.Id.Hash)).OrderBy(one => one.Hash)
            .ToList();
        circle.Deliver();

        var again = circle.Sent.Last(sent => sent.Letter is Update);
        Assert.Equal((forks[1].one, forks[0].Hash), (again.From, ((Update)again.Letter).Parent));
        Assert.Equal(["left", "right"], circle[2].Read.Order());
        circle.AssertAgreed();
    }

    [Fact]
    public void An_update_that_reaches_one_member_reaches_all()
    {
        var circle = Circle.Settled(4);
        circle.Cheat = (from, to, letter) => from.Number == 0 && to.Number > 1 ? null : letter;
        circle[0].Heal();
        circle.Deliver();
        circle[1].Say("new");
        circle.Run(phases: 1);
        Assert.All(circle.People[2..], one => Assert.Equal((2u, "new"), (one.Group.Epoch, one.Read.Single())));
    }

    [Fact]
    public void An_update_renews_the_shares_of_the_same_key_and_a_wrong_one_is_named_and_repaired()
    {
        var circle = Circle.Settled(4);
        var (key, share) = (circle[1].Group.Sharing!.Key, circle[1].Group.Ratchet.Head!.Share);
        circle.Cheat = (_, to, letter)
            => (to.Number, letter) is (1, Update one) ? one with { Share = default } : letter;
        circle[0].Heal();
        circle.Deliver();
        circle.AssertAgreed();
        Assert.Equal(key, circle[1].Group.Sharing!.Key);
        Assert.NotEqual(share, circle[1].Group.Ratchet.Head!.Share);
        Assert.Equal($"{circle[0].Address.ToShortString()} sent a wrong share", circle[1].Group.Trouble);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Who_was_away_for_weeks_reads_one_member_without_the_others_and_is_read(bool isDown)
    {
        var circle = Circle.Settled(3);
        (circle[2].IsDown, circle[2].Side) = (isDown, 1);
        var days = Enumerable.Range(0, 20).Select(day => $"day {day}").ToList();
        foreach (var day in days)
        {
            circle[1].Say(day);
            circle.Run(TimeSpan.FromDays(1));
        }
        Assert.InRange(circle[1].Group.Epoch, 19u, 24u);
        circle[2].Restart();
        circle[2].Say("back");
        (circle[0].IsDown, circle[2].Side) = (true, 0);
        circle.Run(phases: 1);
        Assert.Equal(days, circle[2].Read);
        Assert.Equal(["back"], circle[1].Read);

        circle[0].Restart();
        circle.Run(phases: 30);
        circle.AssertAgreed();
    }

    [Fact]
    public void Epochs_change_by_count_and_by_day_and_the_key_by_week_and_the_state_does_not_grow()
    {
        var circle = Circle.Settled(3, settings: new() { UpdateAfterMessages = 2 });
        var key = circle[0].Group.Sharing!.Key;
        circle[0].Say("one");
        circle[0].Say("two");
        circle.Run(TimeSpan.FromDays(3.5));
        Assert.Equal((5u, key), (circle[1].Group.Epoch, circle[1].Group.Sharing!.Key));
        var size = circle[1].State().Length;
        circle.Run(TimeSpan.FromDays(21));
        Assert.NotEqual(key, circle[1].Group.Sharing!.Key);
        Assert.Equal(size, circle[1].State().Length);
    }

    [Fact]
    public void A_stolen_state_opens_nothing_earlier_and_nothing_after_one_update()
    {
        var circle = Circle.Settled(3);
        circle[0].Say("before");
        circle.Deliver();
        var thief = circle[2].Copy();
        circle[0].Say("exposed");
        circle[1].Heal();
        circle.Deliver();
        circle[0].Say("healed");

        // It sees all but the one secret, which the healed session hides.
        foreach (var (from, _, letter) in circle.Sent.Where(sent => sent.To == circle[2]))
            thief.Receive(from, letter is Update update ? update with { Secret = new byte[32] } : letter);
        thief.Store();
        Assert.Equal(["exposed"], thief.Read);
    }

    [Fact]
    public void No_secret_of_an_epoch_stays_on_the_disk_while_a_member_is_away()
    {
        var circle = Circle.Settled(3);
        circle[2].IsDown = true;
        circle[0].Heal();
        var early = circle[0].State();
        circle.Run(phases: 1);
        var secrets = circle.Sent.Select(sent => sent.Letter)
            .Select(letter => (letter as Dealing)?.Seed ?? (letter as Update)?.Secret ?? (letter as Welcome)?.Secret)
            .OfType<byte[]>().Select(Convert.ToHexString).ToList();
        Assert.Contains(secrets[^1], early);
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, circle[0].State() + circle[1].State()));
    }

    [Fact]
    public void After_its_epoch_any_member_can_make_a_senders_signature()
    {
        var circle = Circle.Settled(2);
        circle[0].Say("deniable");
        var wire = ((GroupMessage)circle.Sent[^1].Letter).Wire;
        circle[0].Heal();
        var seed = ((SenderKey)circle.Sent[^1].Letter).OldSeed;
        Assert.Equal(wire[^64..], Ed25519.Sign(seed, [.. "qa/qtr/msg/v1\0"u8, .. wire[..^64]]));
    }

    [Fact]
    public void A_member_that_lost_its_state_is_brought_back()
    {
        var circle = Circle.Settled(3);
        circle.AssertAgreed();
        circle[2].Disk.Clear();
        circle[2].Restart();
        circle[0].Say("missed");
        circle[0].Say("missed too");
        circle.Run(phases: 2);
        circle.AssertAgreed(circle.People);
        Assert.Equal(2u, circle[2].Group.Epoch);
    }

    [Fact]
    public void Letters_that_a_session_has_lost_part_nobody_for_good()
    {
        var circle = Circle.Settled(2);
        circle.Cheat = (_, _, _) => null;
        circle[0].Heal();
        circle.Run(phases: 2);
        circle.Cheat = (_, _, letter) => letter;
        circle[0].Group.OnLettersLost(circle[1].Address, circle.Now);
        circle.Run(phases: 2);
        circle.AssertAgreed();
    }

    [Fact]
    public void A_member_for_whom_too_much_waits_blocks_nobody_and_is_brought_back()
    {
        var circle = Circle.Settled(3, settings: new() { QueueBytesMax = 2_000, OutboxBytesMax = 8_000 });
        circle[2].IsFull = true;
        for (var i = 0; i < 50; i++)
            circle[0].Say($"{i}");
        circle[0].Add(circle.Stranger());
        circle.Run(phases: 5);
        Assert.Equal(50, circle[1].Read.Count);
        Assert.Contains("misses messages until", circle[0].Group.Trouble);

        circle[2].IsFull = false;
        circle.People.ForEach(circle.Flush);
        circle.Run(phases: 5);
        Assert.Equal(circle[1].Read[..18], circle[2].Read);
        Assert.Null(circle[0].Group.Trouble);
        circle.AssertAgreed(circle.People);
    }
}

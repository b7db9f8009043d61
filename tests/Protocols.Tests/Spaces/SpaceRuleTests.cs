using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Spaces;

public sealed class SpaceRuleTests
{
    [Fact]
    public void Each_dishonest_entry_stops_the_reader_with_its_own_fault()
    {
        var wrong =
            from one in DishonestEntries.All()
            let result = SpaceReader.Read(one.Reader, one.Entry, one.ClaimedFloor)
            where result != new ReadResult.Stopped(new SpaceFault(one.Fault, one.Reader.Next))
            select $"{one.Name}: {result}";

        Assert.Empty(wrong);
    }

    [Fact]
    public void A_newcomer_reads_the_past_unless_the_chat_is_forgetful()
    {
        foreach (var settings in (SpaceSettings[])[TestSpace.Chat, TestSpace.Forgetful])
        {
            var space = new TestSpace(settings);
            space.Send(space.Creator, "before");
            space.Replace(space.Creator);
            var bob = space.Join(space.Creator, "bob");
            space.Send(space.Creator, "after");

            Assert.Null(space.Sync(bob));
            Assert.Equal(settings.IsForgetful ? ["after"] : ["before", "after"], bob.Texts);
        }
    }

    [Fact]
    public void A_removed_member_can_neither_read_on_nor_append()
    {
        var space = new TestSpace(TestSpace.Chat);
        var bob = space.Join(space.Creator, "bob");
        var before = bob.State;
        space.Change(space.Creator, new EpochChange.Remove(before.Self));
        var removal = space.Log[^1];
        var pretence = before with { Next = before.Next + 1, Previous = removal.Hash };
        var own = SpaceWriter.Data(pretence, ContentType.Text, [1], space.Now, space.Entropy);

        Assert.Equal(RelayCodes.StaleKey, RelayRules.Refusal(space.Id, space.Head, own));
        var signature = RelayRules.Sign(before.Keys, space.Id, RelayAction.DeleteSpace, removal.Hash);
        Assert.False(RelayRules.IsSigned(space.Head!, space.Id, signature, RelayAction.DeleteSpace, removal.Hash));
        Assert.IsType<ReadResult.Ended>(space.Sync(bob));
        Assert.Empty(SecretsThatOpen(before, removal));
        Assert.Single(SecretsThatOpen(space.Creator.State, removal, before));
    }

    [Fact]
    public void A_member_who_left_is_removed_by_the_next_writer_even_across_trimming()
    {
        var space = new TestSpace(TestSpace.TrimmedChat);
        var (bob, cid) = (space.Join(space.Creator, "bob"), space.Join(space.Creator, "cid"));
        var dee = space.Join(space.Creator, "dee");
        space.Change(bob, new EpochChange.Leave());

        Assert.Throws<InvariantBrokenException>(
            () => SpaceWriter.Data(space.AtEnd(cid), ContentType.Text, [1], space.Now, space.Entropy));
        space.Send(cid, "one");
        space.Send(cid, "two", floor: space.Log.Count);

        Assert.Equal(["ann", "cid", "dee"], space.AtEnd(dee).Members.Select(static one => one.Name));
        Assert.Equal(["two"], dee.Texts);
    }

    [Fact]
    public void The_oldest_member_follows_the_last_admin_and_the_last_member_cannot_leave()
    {
        var space = new TestSpace(TestSpace.Chat);
        var (bob, cid) = (space.Join(space.Creator, "bob"), space.Join(space.Creator, "cid"));
        space.Change(space.Creator, new EpochChange.Leave());
        space.Change(cid, new EpochChange.Leave());

        Assert.True(space.AtEnd(bob).Me!.IsAdmin);
        Assert.Equal(ChangeRefusal.LastMember, SpaceWriter.Refusal(bob.State, new EpochChange.Leave()));
    }

    [Fact]
    public void Open_invitations_end_with_their_inviter_with_a_cancellation_and_after_seven_days()
    {
        var space = new TestSpace(TestSpace.Chat);
        var (ann, bob) = (space.Creator, space.Join(space.Creator, "bob", isAdmin: true));
        var ofBob = space.Invite(bob, "of bob");
        space.Change(ann, new EpochChange.Remove(bob.State.Self));
        Assert.Equal(["bob", "of bob"], ann.Seen[^1].Departed.Select(static one => one.Name));
        Assert.IsType<ReadResult.Ended>(space.Sync(ofBob));

        var cancelled = space.Invite(ann, "cancelled");
        space.Replace(ann);
        Assert.Null(space.Sync(cancelled));
        space.Replace(ann, cancelsInvitations: true);
        Assert.IsType<ReadResult.Ended>(space.Sync(cancelled));

        var late = space.Invite(ann, "late");
        space.Now += SpaceLimits.InvitationLife - TimeSpan.FromSeconds(1);
        Assert.Null(SpaceWriter.NextDuty(ann.State, space.Now));
        space.Now += TimeSpan.FromSeconds(1);
        space.Send(ann, "hello");
        Assert.IsType<ReadResult.Ended>(space.Sync(late));
    }

    [Fact]
    public void A_gap_that_no_entry_announces_shows_nothing_and_is_reported()
    {
        var space = new TestSpace(TestSpace.TrimmedChat);
        var bob = space.Join(space.Creator, "bob");
        space.Send(space.Creator, "hidden");
        space.Send(space.Creator, "shown");
        var page = space.Page(bob.State.Next);

        var result = TestSpace.Sync(bob, page with { Floor = page.End - 1, Entries = [page.Entries[1]] });

        Assert.Equal(new ReadResult.Stopped(new SpaceFault(SpaceFaultKind.Withheld, page.End - 2)), result);
        Assert.Empty(bob.Texts);
    }

    /// <summary>The hashes do not link across a gap, so only the transcript can expose the invention.</summary>
    [Fact]
    public void A_former_admin_and_the_relay_cannot_show_a_newcomer_another_past()
    {
        var space = new TestSpace(TestSpace.TrimmedChat);
        var (ann, eve) = (space.Creator, space.Join(space.Creator, "eve", isAdmin: true));
        var shared = space.Log.Count;
        var invented = space.Unchecked(eve, new EpochChange.Renew());
        space.Change(ann, new EpochChange.Remove(eve.State.Self));
        space.Send(ann, "trimmed");
        var guest = space.Invite(ann, "guest");
        byte[][] entries = [.. space.Page(0).Entries.Take(shared), invented.Bytes, space.Log[^1].Bytes];

        var result = TestSpace.Sync(guest, space.Page(0) with { Floor = space.Log.Count - 1, Entries = entries });

        Assert.Equal(new ReadResult.Stopped(new SpaceFault(SpaceFaultKind.BadSecret, shared)), result);
        Assert.Empty(guest.Seen);
    }

    [Fact]
    public void A_copy_of_a_forgetful_state_holds_no_used_key_and_is_locked_out_by_new_keys()
    {
        var space = new TestSpace(TestSpace.Forgetful);
        var bob = space.Join(space.Creator, "bob");
        var early = bob.State;
        space.Send(space.Creator, "read");
        var copy = space.AtEnd(bob).Encode();
        var thief = new TestDevice(SpaceState.Decode(copy)!);

        byte[][] used = [early.Keys.Chain, early.Keys.Step().EntryKey, bob.Start.Seeds[0], bob.Start.Keys.Carry];
        Assert.All(used, key => Assert.Equal(-1, copy.AsSpan().IndexOf(key)));
        Assert.Empty(thief.State.Secrets);
        space.Send(space.Creator, "stolen");
        space.Now += SpaceLimits.ForgetfulKeyLife;
        space.Send(bob, "safe");

        Assert.IsType<ReadResult.NeedsSeed>(space.Sync(thief));
        Assert.Equal(["stolen"], thief.Texts);
    }

    [Fact]
    public void A_full_epoch_is_renewed_and_an_absent_member_crosses_it()
    {
        var space = new TestSpace(TestSpace.TrimmedChat);
        var (ann, bob) = (space.Creator, space.Join(space.Creator, "bob"));
        var state = space.AtEnd(ann);
        var skipped = SpaceLimits.EpochEntriesMax - 1;
        var full = state with { Next = state.Next + skipped, Keys = state.Keys.Step(skipped - 1).After };
        var header = new EntryHeader(EntryKind.Data, full.Next, full.Next, default, full.Keys.WriteKey, []);
        var data = SpaceWriter.Close(
            full, header, new EntryBody(0, space.Now, 1, []), full.OwnSeed!, full.Keys.Writer, space.Entropy);
        var renewal = SpaceWriter.Change(
            full with { Floor = full.Next }, new EpochChange.Renew(), space.Now, space.Entropy);

        Assert.Equal(new Duty.Write(new EpochChange.Renew()), SpaceWriter.NextDuty(full, space.Now));
        Assert.Equal(new ReadResult.Stopped(new SpaceFault(SpaceFaultKind.Forbidden, full.Next)),
            SpaceReader.Read(bob.State, data, full.Next));
        Assert.True(SpaceReader.Read(bob.State, renewal, full.Next) is ReadResult.Read { State.IsSettled: true });
    }

    [Fact]
    public void The_largest_epoch_entry_and_the_largest_welcome_fit_their_limits()
    {
        var space = new TestSpace(TestSpace.Chat);
        var state = space.Creator.State;
        var keys = space.Newcomer("x").Keys;
        SpaceMember[] members = [state.Me!, .. Enumerable.Range(1, SpaceLimits.MembersMax - 2)
            .Select(number => state.Me! with { Number = number, Name = $"{number}", Keys = keys })];
        var crowded = state with { Members = members, Next = members.Length };
        var old = state with { Secrets = [.. Enumerable.Repeat(new byte[32], SpaceLimits.EpochsToInviteMax + 1)] };
        var secret = WelcomeSecret.Create(WelcomePurpose.Join, space.Entropy);
        var welcome = secret.Close(SpaceState.Start(old.Id, 1, default, old.Seeds, old.Secrets), space.Entropy);

        Assert.InRange(SpaceWriter.Change(crowded, space.Newcomer("last"), space.Now, space.Entropy).Bytes.Length,
            150_000, SpaceLimits.EntryBytesMax);
        Assert.Equal(ChangeRefusal.Full,
            SpaceWriter.Refusal(crowded with { Members = [.. members, members[1]] }, space.Newcomer("more")));
        Assert.Equal(ChangeRefusal.TooManyEpochs, SpaceWriter.Refusal(old, space.Newcomer("more")));
        Assert.NotNull(secret.Open(welcome));
    }

    [Fact]
    public void An_inviter_cannot_give_its_guest_lasting_keys()
    {
        var space = new TestSpace(TestSpace.Chat);
        var guest = space.Invite(space.Creator, "guest");
        var inviter = new TestDevice(guest.Start);
        var kept = space.Replace(inviter);
        var secret = WelcomeSecret.Create(WelcomePurpose.Join, space.Entropy);

        Assert.Null(secret.Open(secret.Close(guest.Start.WithSeed(kept), space.Entropy)));
        Assert.Null(secret.Open(secret.Close(space.Creator.Start, space.Entropy)));
        Assert.IsType<ReadResult.NeedsSeed>(
            space.Sync(new TestDevice(guest.Start with { Secrets = inviter.State.Secrets })));
        Assert.Equal(new ReadResult.Stopped(new SpaceFault(SpaceFaultKind.WrongAnchor, guest.Start.Self)),
            space.Sync(new TestDevice(guest.Start with { Seeds = [kept] })));
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("\uFEFF <{0}>.\r\n")]
    [InlineData("“{0}”")]
    [InlineData("Hi, see https://example.org and join: {0} thanks")]
    [InlineData("> Join\r\n> {0}\r\n> Thanks")]
    [InlineData("{0}\n\nthanks")]
    [InlineData("{0}\nsee you there")]
    public void A_link_is_read_however_it_was_pasted(string form)
    {
        var relay = new Uri("https://s3.example.org/notes");
        var secret = new WelcomeSecret(WelcomePurpose.Device, [.. Enumerable.Repeat((byte)0xfb, 32)]);
        var link = new SpaceLink(secret, relay);
        foreach (var text in (string[])[link.Format(), link.Format(new Uri("https://app.example.org/?a=1#old"))])
        {
            var wrapped = Enumerable.Range(1, text.Length - 1).Select(at => text.Insert(at, "\r\n> > "));
            foreach (var pasted in wrapped.Append(text.Insert(40, "\n  ")).Append(text.Insert(40, " ")))
            {
                var read = SpaceLink.Parse(form.Replace("{0}", pasted, StringComparison.Ordinal));

                Assert.Equal((relay, link.Secret.Name), (read?.Relay, read?.Secret.Name));
            }
        }
        Assert.Null(SpaceLink.Parse(link.Format()[..^2]));
    }

    /// <summary>Tries each seed of a state on each item of an epoch entry, as every member.</summary>
    static IEnumerable<byte[]> SecretsThatOpen(SpaceState holder, SpaceEntry entry, SpaceState? before = null)
    {
        before ??= holder;
        var body = EntryBody.Open(before.Id, entry, before.Keys.Step().EntryKey)!.Body;
        var content = EpochContent.Decode(body.Type, body.Content)!;
        return (from member in before.Members
                from item in Enumerable.Range(0, content.Sealed.Count)
                from seed in holder.Seeds
                select content.Open(before with { Self = member.Number }, entry.Position, item, seed)).OfType<byte[]>();
    }
}

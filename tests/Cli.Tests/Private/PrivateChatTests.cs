using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.PrivateWorld;

namespace QuilActors.Cli.Tests.Private;

public sealed class PrivateChatTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 2, all: 4, soak: 100))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Members_who_are_never_online_together_read_every_message_at_their_next_visit(int seed)
    {
        await using var world = new PrivateWorld(seed);
        world.Relay.PageEntries = 1 + world.Random.Next(8);
        var isForgetful = seed % 2 == 0;
        var first = await (await world.UserAsync("m0")).CreateChatAsync("club", new() { IsForgetful = isForgetful });
        for (var member = 1; member < 8; member++)
            await world.GuestAsync(first, $"m{member}");
        var sent = new List<string?>();
        for (var visit = 0; visit < 24; visit++)
        {
            world.Clock.Advance(visit == 16 ? TimeSpan.FromDays(400) : TimeSpan.FromHours(world.Random.Next(72)));
            var chat = await world.ChatAsync($"m{(visit == 8 ? 0 : world.Random.Next(4))}");
            Assert.Equal(sent, await TextsAsync(chat));
            if (visit == 8)
                await chat.RemoveAsync("m7");
            sent.Add($"message {visit}");
            await chat.SendAsync(sent[^1]!);
        }

        Assert.Equal(sent, await TextsAsync(await world.ChatAsync("m6")));
        await FailsAsync(PrivateError.Removed, async () => await TextsAsync(await world.ChatAsync("m7")));
    }

    [Fact]
    public async Task A_link_works_once_for_seven_days_and_leaves_no_welcome()
    {
        await using var world = new PrivateWorld(1);
        var (bob, eve) = (await world.UserAsync("bob"), await world.UserAsync("eve"));
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var (cancelled, link) = (await club.InviteAsync("bob"), await club.InviteAsync("bob"));
        await FailsAsync(PrivateError.NotFound, () => eve.JoinAsync(cancelled));
        await FailsAsync(PrivateError.Conflict, async () => await bob.JoinAsync(await eve.AddDeviceAsync("trap")));
        await FailsAsync(PrivateError.Conflict, () => bob.JoinAsync(link.Replace("/notes", "/other")));
        await eve.RemoveDeviceAsync("trap");
        await bob.CreateChatAsync("club");

        Assert.Equal("club-2", (await bob.JoinAsync($" <{link}>\r\n")).Name);
        Assert.Equal(0, world.Relay.WelcomeCount);
        await FailsAsync(PrivateError.NotFound, () => eve.JoinAsync(link));
        await FailsAsync(PrivateError.Conflict, () => club.InviteAsync("bob"));
        await FailsAsync(PrivateError.Denied, async () => await (await bob.GetAsync("club-2")).InviteAsync("eve"));
        await FailsAsync(PrivateError.Conflict, async () => await bob.JoinAsync(await club.InviteAsync("twice")));
        var (host, guest) = (await eve.CreateChatAsync("own"), await world.UserAsync("guest"));
        var tried = await host.InviteAsync("guest");
        await FailsAsync(PrivateError.Conflict, () => eve.JoinAsync(tried));
        Assert.Equal("own", (await guest.JoinAsync(tried)).Name);

        var late = await club.InviteAsync("eve");
        world.Clock.Advance(TimeSpan.FromDays(7));
        await FailsAsync(PrivateError.NotFound, () => eve.JoinAsync(late));
        await club.SendAsync("hello");
        Assert.Equal(["ann", "bob"], (await club.WhoAsync()).Members.Select(member => member.Name));
        Assert.Equal(0, world.Relay.WelcomeCount);
    }

    [Fact]
    public async Task Members_whose_names_differ_only_in_white_space_are_told_apart()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        await world.GuestAsync(club, "bob");
        foreach (var name in (string[])["bob ", " bob"])
        {
            // No present client writes such a name.
            var secret = WelcomeSecret.Create(WelcomePurpose.Join, club.Space.Entropy);
            await club.Space.ChangeAsync(async author => await author.StoreWelcomeAsync(secret.Name, secret.Close(
                await author.AddAsync(name, Standing.Invited, false, secret, default), club.Space.Entropy), false,
                default), default);
            await (await world.UserAsync($"[{name}]")).JoinAsync(new SpaceLink(secret, Url).Format());
        }
        var members = (await club.WhoAsync()).Members;
        Assert.Equal(["ann", "bob", "\"bob \"", "\" bob\""], members.Select(one => SpaceNames.Show(one.Name)));

        await club.RemoveAsync("bob ");
        await FailsAsync(PrivateError.NotFound, () => club.RemoveAsync("bob "));
        await club.RemoveAsync(members[3].Fingerprint);

        Assert.Equal(["ann", "bob"], (await club.WhoAsync()).Members.Select(one => one.Name));
    }

    [Fact]
    public async Task Leaving_and_deleting_erase_a_chat_from_all_devices()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var (bob, cat) = (await world.GuestAsync(club, "bob"), await world.GuestAsync(club, "cat"));
        var phone = await world.DeviceAsync(bob.Client, "phone");
        await (await phone.GetChatAsync("club")).SendAsync("bye");

        await bob.LeaveAsync();
        await cat.SendAsync("he has gone");

        Assert.Empty(await phone.ListAsync());
        Assert.Empty(Directory.GetDirectories(Path.Combine(world.FolderOf("phone"), "spaces")));
        Assert.Equal(["ann", "cat"], (await club.WhoAsync()).Members.Select(member => member.Name));
        Assert.Equal(["bye", "he has gone"], await TextsAsync(await world.GuestAsync(club, "bob")));
        await FailsAsync(PrivateError.Denied, () => cat.DeleteAsync());
        await club.DeleteAsync();
        await FailsAsync(PrivateError.Deleted, () => cat.SendAsync("anybody?"));
        await cat.LeaveAsync();
        Assert.Empty(await cat.Client.ListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_keep_bounds_what_the_relay_and_the_devices_store(bool isForgetful)
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync(
            "club", new() { Keep = TimeSpan.FromDays(10), IsForgetful = isForgetful });
        var bob = await world.GuestAsync(club, "bob");
        var sizes = new List<long>();
        for (var day = 0; day < 60; day++)
        {
            world.Clock.Advance(TimeSpan.FromDays(1));
            await club.SendAsync($"{day}");
            sizes.Add(club.Space.Folder.Bytes);
        }

        string?[] kept = [.. Enumerable.Range(49, 11).Select(day => $"{day}")];
        Assert.Equal(kept, await TextsAsync(bob));
        Assert.Equal(kept, await TextsAsync(club));
        Assert.Equal(11, world.Relay.EntriesOf(club.Space.Id).Count(one => one.Header.Kind == EntryKind.Data));
        Assert.InRange(sizes[^1], 1, sizes[17] * 3 / 2);
        world.Clock.Advance(TimeSpan.FromDays(11));
        Assert.Empty(await TextsAsync(club));
        Assert.Equal(ContentType.Trim,
            Assert.Single(await club.Space.ReadAsync(0, default).ToListAsync(), one => one.Kind == ItemKind.Data).Type);
        Assert.Single(Directory.GetFiles(Path.Combine(world.FolderOf("ann"), "spaces", $"{club.Space.Id}", "history")));
        Assert.Single(world.Relay.EntriesOf(club.Space.Id), one => one.Header.Kind == EntryKind.Data);
    }

    [Fact]
    public async Task A_follower_does_not_block_a_sender_in_the_same_folder()
    {
        await using var world = new PrivateWorld(1);
        using var hang = new CancellationTokenSource(Hang.Limit);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        await world.GuestAsync(club, "bob");
        await using var messages = club.FollowAsync(cancel: hang.Token).GetAsyncEnumerator();
        foreach (var name in (string[])["ann", "bob"])
        {
            var sender = await world.ChatAsync(name);
            var isWaiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var outage = 10;
            world.Relay.Fault = request => !request.Url.EndsWith("wait=20", StringComparison.Ordinal) ? RelayFault.None
                : outage-- > 0 ? RelayFault.LoseRequest : Pass();
            var next = messages.MoveNextAsync();
            await isWaiting.Task.WaitAsync(hang.Token);

            await sender.SendAsync(new byte[] { 0, 255 }, hang.Token);

            Assert.True(await next);
            Assert.Equal((name, null, "AP8="),
                (messages.Current.From, messages.Current.Text, Convert.ToBase64String(messages.Current.Bytes.Span)));

            RelayFault Pass()
            {
                isWaiting.TrySetResult();
                return RelayFault.None;
            }
        }
    }

    [Fact]
    public async Task Unknown_content_is_skipped_with_a_notice_and_large_content_is_refused()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        await club.Space.TryAppendAsync(new SpaceDraft((ContentType)99, [1]), default);
        await club.Space.TryAppendAsync(new SpaceDraft(ContentType.Text, [0xff]), default);
        await club.SendAsync(new string('x', 64 << 10));

        await FailsAsync(PrivateError.TooLarge, () => club.SendAsync(new string('é', (32 << 10) + 1)));
        Assert.Single(await TextsAsync(club));
        Assert.Equal(2, world.Notices.Count);
    }
}

using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.PrivateWorld;

namespace QuilActors.Cli.Tests.Private;

/// <summary>What removed members, lost devices and copied folders can still open, and what the words bring back.
/// </summary>
public sealed class LockoutTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 3, soak: 100))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_removed_member_opens_nothing_later_and_cannot_append(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var bob = await world.GuestAsync(club, "bob", isAdmin: true);
        var (stolen, link) = (await StateAsync(bob), await bob.InviteAsync("friend"));
        var before = await SendAsync(world, club);

        await club.RemoveAsync("bob");
        await SendAsync(world, club);

        Assert.Equal(before, Openable(world, stolen));
        await FailsAsync(PrivateError.Removed, () => bob.SendAsync("still here"));
        await FailsAsync(PrivateError.NotFound, async () => await (await world.UserAsync("friend")).JoinAsync(link));
        await CannotAppendAsync(world, club, stolen);
        Assert.Equal(before.Count, await bob.CachedAsync(0, default).CountAsync(one => !one.IsNotice));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_removed_device_opens_nothing_later_wherever_the_removal_is_interrupted(int seed)
    {
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            await using var world = new PrivateWorld(seed);
            var ann = await world.UserAsync("ann");
            var club = await ann.CreateChatAsync("club");
            var (phone, tablet) = (await world.DeviceAsync(ann, "phone"), await world.DeviceAsync(ann, "tablet"));
            var lost = await phone.GetChatAsync("club");
            var (link, stolen) = (await lost.InviteAsync("friend"), await StateAsync(lost));
            var before = await SendAsync(world, club);
            var personal = (await lost.Space.Personal!.Space.LoadAsync(default)).State;

            // The first write is the removal itself.
            var writes = 0;
            world.Relay.Fault = request => request.Method == "GET" || writes++ != (step + 1) / 2 ? RelayFault.None
                : step % 2 == 0 ? RelayFault.KillAfter : RelayFault.KillBefore;
            var failure = await Record.ExceptionAsync(() => ann.RemoveDeviceAsync("phone"));
            Assert.True(failure is null or KilledException, $"{failure}");
            (isDone, world.Relay.Fault) = (failure is null, null);
            club = await tablet.GetChatAsync("club");
            await SendAsync(world, club);
            await SendAsync(world, await world.ChatAsync("ann"));

            Assert.Empty(Openable(world, personal));
            Assert.Equal(before, Openable(world, stolen));
            await CannotAppendAsync(world, club, stolen);
            await FailsAsync(PrivateError.Removed, () => lost.SendAsync("still here"));
            Assert.Equal(["ann"], (await club.WhoAsync()).Members.Select(member => member.Name));
            await FailsAsync(PrivateError.NotFound,
                async () => await (await world.UserAsync("friend")).JoinAsync(link));
            Assert.True(!isDone || step > 4);
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_words_alone_restore_all_default_spaces_twice_and_after_400_days(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var ann = await world.UserAsync("ann");
        var key = await ann.ReplaceRecoveryKeyAsync();
        var club = await (await world.UserAsync("bob")).CreateChatAsync("club");
        await club.SendAsync("before ann");
        await ann.JoinAsync(await club.InviteAsync("ann"));
        await (await ann.CreateChatAsync("notes")).SendAsync("mine");
        await ann.CreateChatAsync("secret", new() { IsForgetful = true });
        var (sent, last) = (new List<string?> { "before ann" }, "ann");

        foreach (var days in (int[])[0, 400, 400])
        {
            Directory.Delete(world.FolderOf(last), recursive: true);
            world.Clock.Advance(TimeSpan.FromDays(days));
            await club.HealAsync();
            var name = $"new{sent.Count}";
            ann = await world.RecoverAsync(key, name);
            await ann.RemoveDeviceAsync(last);

            Assert.Equal(["club", "notes"], await ann.ListAsync());
            Assert.Equal(["mine"], await TextsAsync(await ann.GetChatAsync("notes")));
            Assert.Equal(sent, await TextsAsync(await ann.GetChatAsync("club")));
            sent.Add(last = name);
            await (await ann.GetChatAsync("club")).SendAsync(name);
        }

        Assert.Equal(sent, await TextsAsync(club));
        var (stolen, newKey) = (await StateAsync(await ann.GetChatAsync("club")), await ann.ReplaceRecoveryKeyAsync());
        await club.SendAsync("after the old words");
        Assert.Empty(Openable(world, stolen));
        await FailsAsync(PrivateError.NotFound, () => world.RecoverAsync(key, "thief"));
        Assert.Equal(["club", "notes"], await (await world.RecoverAsync(newKey, "last")).ListAsync());
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Copied_keys_of_a_forgetful_chat_open_nothing_that_was_read_and_nothing_after_healing(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club", new() { IsForgetful = true });
        await SendAsync(world, club);
        var bob = await world.GuestAsync(club, "bob");
        Assert.Empty(await TextsAsync(bob));
        await SendAsync(world, club);
        await SendAsync(world, bob);
        var stolen = await StateAsync(bob);
        Assert.Equal((1, 0), (stolen.Seeds.Length, stolen.Secrets.Count));
        Assert.Empty(bob.Space.Personal!.Index.Spaces);

        // Another member's new keys do not lock the thief out.
        var unread = await SendAsync(world, club);
        await club.HealAsync();
        unread.AddRange(await SendAsync(world, club));
        await bob.HealAsync();
        await SendAsync(world, club);
        Assert.Equal(unread, Openable(world, stolen));

        stolen = await StateAsync(bob);
        world.Clock.Advance(TimeSpan.FromDays(7));
        await SendAsync(world, bob);
        Assert.Empty(Openable(world, stolen));
    }

    [Fact]
    public async Task Removing_a_device_brings_back_the_welcome_of_the_words_and_reports_a_takeover()
    {
        await using var world = new PrivateWorld(1);
        var ann = await world.UserAsync("ann");
        var (key, club) = (await ann.ReplaceRecoveryKeyAsync(), await ann.CreateChatAsync("club"));
        var notes = await ann.CreateChatAsync("notes");
        var lost = await (await world.DeviceAsync(ann, "phone")).GetChatAsync("club");
        var (personal, seed) = (lost.Space.Personal!.Space, world.OptionsOf("phone").Entropy(MemberKeys.SeedBytes));
        await personal.Relay.DeleteWelcomeAsync((await personal.LoadAsync(default)).State.Keys,
            new WelcomeSecret(WelcomePurpose.Words, key).Name, default);
        await lost.Space.Relay.AppendAsync(SpaceWriter.Change((await StateAsync(lost)).WithSeed(seed),
            new EpochChange.Replace(MemberKeys.Of(seed), false), default, world.OptionsOf("phone").Entropy), null,
            false, default);
        var stolen = await StateAsync(notes);

        var failure = await FailsAsync(PrivateError.Removed, () => ann.RemoveDeviceAsync("phone"));

        Assert.Contains("'club'", failure.Message);
        Assert.NotEqual(stolen.Me!.Keys.Signing, (await notes.Space.LoadAsync(default)).State.Me!.Keys.Signing);
        await FailsAsync(PrivateError.Removed, () => club.LeaveAsync());
        Assert.Equal(["club", "notes"], await (await world.RecoverAsync(key, "new")).ListAsync());
    }

    [Fact]
    public async Task The_keys_from_before_a_new_device_are_replaced_without_cancelling_invitations()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var (link, before) = (await club.InviteAsync("bob"), await StateAsync(club));

        await (await (await world.DeviceAsync(club.Client, "phone")).GetChatAsync("club")).SendAsync("new keys");
        await (await world.ChatAsync("ann")).HealAsync();
        await club.SendAsync("from a process whose index is older");

        Assert.Empty(Openable(world, before));
        Assert.Equal(2, (await TextsAsync((PrivateChat)await (await world.UserAsync("bob")).JoinAsync(link))).Count);
    }

    static async Task<SpaceState> StateAsync(PrivateChat chat)
    {
        await chat.SyncAsync();
        return (await chat.Space.LoadAsync(default)).State;
    }

    static async Task<List<long>> SendAsync(PrivateWorld world, PrivateChat chat)
    {
        var positions = new List<long>();
        for (var count = 1 + world.Random.Next(3); count > 0; count--)
            positions.Add(await chat.SendAsync("text"));
        return positions;
    }

    /// <summary>The positions of the data entries that a thief opens. It follows the log as far as it can, and tries
    /// each key of each chain on every entry that was ever sent.</summary>
    static List<long> Openable(PrivateWorld world, SpaceState state)
    {
        var sent = world.Relay.Requests.Select(request => request.Entry).OfType<SpaceEntry>().ToList();
        var keys = new List<byte[]>();
        foreach (var entry in world.Relay.EntriesOf(state.Id).Prepend(null))
        {
            if (entry is not null && SpaceReader.Read(state, entry) is ReadResult.Read read)
                state = read.State;
            else if (entry is not null)
                continue;
            keys.AddRange(Enumerable.Range(0, 16).Select(skipped => state.Keys.Step(skipped).EntryKey));
        }
        return [.. sent.Where(entry => entry.Header.Kind == EntryKind.Data
            && keys.Exists(key => EntryBody.Open(state.Id, entry, key) is not null)).Select(entry => entry.Position)];
    }

    static async Task CannotAppendAsync(PrivateWorld world, PrivateChat chat, SpaceState stolen)
    {
        var (last, options) = (world.Relay.EntriesOf(stolen.Id)[^1], world.OptionsOf("thief"));
        var header = new EntryHeader(EntryKind.Data, last.Position + 1, 0, last.Hash, last.Header.WriteKey, []);
        var body = new EntryBody(stolen.Self, new Instant(world.Clock.GetUtcNow().UtcTicks), 1, [1]);
        var entry = SpaceWriter.Close(stolen, header, body, stolen.OwnSeed!, stolen.Keys.Writer, options.Entropy);

        var refusal = await Assert.ThrowsAsync<PrivateException>(
            () => chat.Space.Relay.AppendAsync(entry, null, false, default));

        Assert.Equal(RelayCodes.StaleKey, refusal.RelayCode);
    }
}

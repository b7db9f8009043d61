using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.PrivateWorld;

namespace QuilActors.Cli.Tests.Private;

/// <summary>A relay that tampers with the log, or that is restored from a backup.</summary>
public sealed class DishonestRelayTests
{
    const int Messages = 6;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 2, all: 6, soak: 200))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task An_altered_swapped_dropped_or_replayed_entry_stops_the_chat_at_its_position(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var options = new ChatOptions { Keep = seed % 2 == 0 ? TimeSpan.FromDays(1) : null };
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club", options);
        var bob = await world.GuestAsync(club, "bob");
        Action<List<byte[]>, int>[] attacks =
        [
            (page, at) => (page[at] = [.. page[at]])[world.Random.Next(page[at].Length)] ^= (byte)(1 << seed % 8),
            (page, at) => (page[at], page[at + 1]) = (page[at + 1], page[at]),
            (page, at) => page.RemoveAt(at),
            (page, at) => page.RemoveRange(at, page.Count - at),
            (page, at) => page.Insert(at, page[at - 1]),
        ];
        var sent = new List<string?>();
        foreach (var attack in attacks)
        {
            var (positions, at) = (new List<long>(), world.Random.Next(1, Messages - 1));
            for (var count = 0; count < Messages; count++)
            {
                sent.Add($"{sent.Count}");
                positions.Add(await club.SendAsync(sent[^1]!));
            }
            world.Relay.Tamper = page =>
            {
                if (page.Count < Messages)
                    return [];
                attack(page, at);
                return page;
            };

            var failure = await Assert.ThrowsAsync<PrivateException>(() => bob.SyncAsync());

            Assert.Contains(failure.Error, (PrivateError[])[PrivateError.Invalid, PrivateError.Forked]);
            Assert.Equal(positions[at], failure.Position);
            Assert.Equal(sent[..^(Messages - at)],
                await bob.CachedAsync(0, default).Where(one => !one.IsNotice).Select(one => one.Text).ToListAsync());
            world.Relay.Tamper = null;
            Assert.Equal(sent, await TextsAsync(bob));
        }
    }

    [Fact]
    public async Task Nothing_is_shown_after_a_gap_until_an_entry_justifies_it()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club", new() { Keep = TimeSpan.FromDays(2) });
        var bob = await world.GuestAsync(club, "bob");
        foreach (var text in (string[])["old", "kept", "also kept", "raises the floor"])
        {
            world.Clock.Advance(TimeSpan.FromDays(1));
            await club.SendAsync(text);
        }
        var floor = world.Relay.EntriesOf(club.Space.Id)[^1];
        world.Relay.Tamper = page => page.FindAll(entry => entry != floor.Bytes);

        await FailsAsync(PrivateError.Invalid, () => bob.SyncAsync());

        Assert.Equal(0, await bob.CachedAsync(0, default).CountAsync(one => !one.IsNotice));
        (world.Relay.Tamper, world.Relay.PageEntries) = (null, 1);
        Assert.Equal(["kept", "also kept", "raises the floor"], await TextsAsync(bob));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_device_that_is_ahead_heals_a_restore_from_any_moment(int seed)
    {
        await using var world = new PrivateWorld(seed);
        List<object> backups = [world.Relay.Backup()];
        var ann = await world.UserAsync("ann");
        var club = await ann.CreateChatAsync("club");
        backups.Add(world.Relay.Backup());
        var key = await ann.ReplaceRecoveryKeyAsync();
        var (bob, eve) = (await world.GuestAsync(club, "bob"), await world.GuestAsync(club, "eve"));
        await club.SendAsync("one");
        backups.Add(world.Relay.Backup());
        await club.RemoveAsync("eve");
        world.Clock.Advance(TimeSpan.FromDays(6));
        await bob.SendAsync("two");
        await club.SyncAsync();
        world.Clock.Advance(TimeSpan.FromDays(seed > 3 ? 400 : 0));

        world.Relay.Restore(backups[seed % backups.Count]);
        await (await world.ChatAsync("ann")).SendAsync("three");

        await bob.SendAsync("four");
        Assert.Equal(["one", "two", "three", "four"], await TextsAsync(club));
        await FailsAsync(PrivateError.Removed, () => eve.SendAsync("back again"));
        Assert.Equal(4, (await TextsAsync(await (await world.RecoverAsync(key, "new")).GetChatAsync("club"))).Count);
    }

    [Fact]
    public async Task Healing_uploads_parts_with_the_write_key_of_their_epoch()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var bob = await world.GuestAsync(club, "bob");
        var (backup, part) = (world.Relay.Backup(), new byte[2_000]);
        var hash = SpaceParts.HashOf(part);
        club.Space.StorePart(hash, part);
        await club.Space.TryAppendAsync(new SpaceDraft(ContentType.Bytes, [1]) { Parts = [hash] }, default);
        await club.HealAsync();
        await bob.SyncAsync();
        world.Relay.Restore(backup);

        await FailsAsync(PrivateError.Behind, () => bob.SyncAsync());
        await club.SyncAsync();

        await bob.SyncAsync();
        Assert.Equal(part, await bob.Space.GetPartAsync(hash, default));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_fork_is_reported_whichever_branch_is_longer_and_can_be_copied(int written)
    {
        await using var world = new PrivateWorld(written);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var bob = await world.GuestAsync(club, "bob");
        var backup = world.Relay.Backup();
        await club.SendAsync("lost");
        await club.SendAsync(new byte[] { 1 });
        world.Relay.Restore(backup);
        for (var count = 0; count < written; count++)
            await bob.SendAsync("another branch");

        await FailsAsync(PrivateError.Forked, () => club.SendAsync("more"));

        var copy = (PrivateChat)await club.Client.CopyAsync(await club.Client.GetAsync("club"), "club2");
        Assert.Equal(["[2030-01-01 00:00Z ann] lost", "[2030-01-01 00:00Z ann] ", null], await TextsAsync(copy));
        await FailsAsync(PrivateError.Forked, () => club.LeaveAsync());
        await club.Client.LeaveAsync(club.Space, isForced: true, default);
        Assert.Equal(["club2"], await club.Client.ListAsync());
        Assert.Equal(written, (await TextsAsync(bob)).Count);
    }

    [Fact]
    public async Task A_device_keeps_only_its_last_seven_days_for_healing()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var backup = world.Relay.Backup();
        await club.SendAsync("old");
        world.Clock.Advance(TimeSpan.FromDays(8));
        await club.SendAsync("new");

        world.Relay.Restore(backup);

        Assert.Equal(1, (await FailsAsync(PrivateError.Behind, () => club.SyncAsync())).Position);
    }
}

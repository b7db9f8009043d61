using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.PrivateWorld;

namespace QuilActors.Cli.Tests.Private;

/// <summary>Devices whose clocks are wrong, and are set again.</summary>
public sealed class ClockSimulationTests
{
    static readonly TimeSpan Hour = TimeSpan.FromHours(1), Day = TimeSpan.FromDays(1);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 4, all: 12, soak: 500))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task No_message_that_is_younger_than_the_keep_is_lost(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var (random, keep) = (world.Random, seed % 2 == 0 ? 2 * Hour : 30 * Day);
        string[] names = ["m0", "m1", "m2", "m3"];
        Array.ForEach(names, name => world.Skews[name] = SkewOf(random));
        var first = await (await world.UserAsync("m0")).CreateChatAsync(
            "club", new() { Keep = keep, IsForgetful = seed % 3 == 0 });
        foreach (var name in names[1..])
            await world.GuestAsync(first, name);
        var sent = new List<(string Text, DateTimeOffset At)>();
        for (var round = 0; round < 60; round++)
        {
            world.Clock.Advance(keep * random.NextDouble() * (random.Next(12) == 0 ? 2 : 0.25));
            var name = names[random.Next(names.Length)];
            world.Skews[name] = SkewOf(random);
            var chat = await world.ChatAsync(name);
            if (random.Next(3) > 0)
            {
                await chat.SendAsync($"{round}");
                sent.Add(($"{round}", world.Clock.GetUtcNow()));
            }
            await chat.SyncAsync();

            var reader = names[random.Next(names.Length)];
            world.Skews[reader] = TimeSpan.Zero;
            var young = sent.Where(one => world.Clock.GetUtcNow() - one.At < keep).Select(one => one.Text);
            Assert.Empty(young.Except(await TextsAsync(await world.ChatAsync(reader))));
        }
        Assert.InRange((await first.Space.LoadAsync(default)).State.Floor, 1, 1_000);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(-400)]
    public async Task A_wrong_clock_of_the_relay_alone_deletes_nothing(int days)
    {
        await using var world = new PrivateWorld(1);
        var (club, bob) = await ClubAsync(world);
        world.Relay.Skew = days * Day;
        await bob.SendAsync("two");
        await club.SyncAsync();
        world.Relay.Skew = TimeSpan.Zero;
        await club.SendAsync("three");

        Assert.Equal(["one", "two", "three"], await TextsAsync(bob));
        Assert.Equal(2, world.Notices.Count(one => one.Contains("clock", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(1_000_000)]
    public async Task The_message_of_a_fast_clock_expires_on_time_for_a_late_reader(int minutes)
    {
        await using var world = new PrivateWorld(1);
        var (club, bob) = await ClubAsync(world);
        world.Skews["ann"] = TimeSpan.FromMinutes(minutes);
        await club.SendAsync("two");
        world.Clock.Advance((2 * Hour) + TimeSpan.FromMinutes(1));

        Assert.Empty(await TextsAsync(bob));
    }

    [Fact]
    public async Task A_device_keeps_what_it_has_read_when_another_raises_the_floor_too_early()
    {
        await using var world = new PrivateWorld(1);
        var (club, bob) = await ClubAsync(world);
        var missed = await bob.SendAsync("missed");
        await bob.Space.TryAppendAsync(new SpaceDraft(ContentType.Text, [(byte)'x']) { Floor = missed + 1 }, default);

        Assert.Equal(["one", "x"], await TextsAsync(club));
    }

    [Fact]
    public async Task A_silent_chat_is_hidden_from_a_recovered_device_and_then_trimmed_by_a_reader()
    {
        await using var world = new PrivateWorld(1);
        var (club, _) = await ClubAsync(world);
        var words = await club.Client.ReplaceRecoveryKeyAsync();
        world.Clock.Advance(3 * Hour);

        Assert.Empty(await TextsAsync(await (await world.RecoverAsync(words, "new")).GetChatAsync("club")));
        var end = club.Space.Progress.Next;
        for (var visit = 0; visit < 3; visit++, world.Clock.Advance(3 * Hour))
            Assert.Empty(await TextsAsync(club));

        var data = world.Relay.EntriesOf(club.Space.Id).Where(one => one.Header.Kind == EntryKind.Data);
        Assert.InRange(Assert.Single(data).Position, end, long.MaxValue);
        Assert.Empty(world.Notices);
    }

    [Fact]
    public async Task A_fast_clock_cancels_no_invitation_and_drops_nothing_that_heals_a_restore()
    {
        await using var world = new PrivateWorld(1);
        var backup = world.Relay.Backup();
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var link = await club.InviteAsync("bob");
        world.Skews["ann"] = 400 * Day;
        await club.SendAsync("one");
        await (await world.UserAsync("bob")).JoinAsync(link);
        await club.SendAsync("two");
        world.Relay.Restore(backup);

        Assert.Equal(["one", "two"], await TextsAsync(await world.ChatAsync("ann")));
    }

    /// <summary>Right, or wrong in either direction by a minute to ten years.</summary>
    static TimeSpan SkewOf(Random random)
        => (random.Next(3) - 1) * TimeSpan.FromMinutes(Math.Pow(5e6, random.NextDouble()));

    static async Task<(PrivateChat Ann, PrivateChat Bob)> ClubAsync(PrivateWorld world)
    {
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club", new() { Keep = 2 * Hour });
        var bob = await world.GuestAsync(club, "bob");
        await club.SendAsync("one");
        return (club, bob);
    }
}

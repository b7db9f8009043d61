using QuilActors.Client.Private;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.PrivateWorld;

namespace QuilActors.Cli.Tests.Private;

/// <summary>Killed processes, lost requests and refusals.</summary>
public sealed class InterruptionTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(fast: 2, all: 6, soak: 200))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_message_arrives_exactly_once_if_its_entry_was_ever_sent_and_otherwise_not_at_all(int seed)
    {
        await using var world = new PrivateWorld(seed);
        var club = await (await world.UserAsync("m0")).CreateChatAsync("club", new() { IsForgetful = seed % 2 == 0 });
        PrivateChat[] chats = [club, await world.GuestAsync(club, "m1"), await world.GuestAsync(club, "m2")];
        var (due, failures) = (new List<string?>(), 0);
        for (var round = 0; round < 60; round++)
        {
            var (who, text) = (world.Random.Next(chats.Length), $"{round}");
            var (fault, after) = ((RelayFault)world.Random.Next(5), world.Random.Next(4));
            world.Clock.Advance(TimeSpan.FromHours(world.Random.Next(24)));
            world.Relay.Fault = _ => after-- > 0 ? RelayFault.None : fault;

            var failure = await Record.ExceptionAsync(() => chats[who].SendAsync(text));

            world.Relay.Fault = null;
            var draft = (await chats[who].Space.LoadAsync(default)).Draft;
            var isKept = draft is not null && draft.Content.SequenceEqual(System.Text.Encoding.UTF8.GetBytes(text));
            if (failure is not (null or KilledException))
                Assert.Equal(isKept ? PrivateError.OutcomeUnknown : PrivateError.Unavailable, ErrorOf(failure));
            if (failure is null || isKept)
                due.Add(text);
            failures += isKept ? 1 : 0;
        }

        foreach (var chat in chats)
            await chat.SyncAsync();
        Assert.Equal(due.Order(), (await TextsAsync(club)).Order());
        Assert.InRange(failures, 3, 60);

        static PrivateError ErrorOf(Exception failure) => Assert.IsType<PrivateException>(failure).Error;
    }

    [Fact]
    public async Task Concurrent_writers_lose_and_repeat_no_update()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        PrivateChat[] chats = [club, await world.ChatAsync("ann"), await world.GuestAsync(club, "bob"),
            await (await world.DeviceAsync(club.Client, "phone")).GetChatAsync("club")];
        world.Relay.Fault = _ => world.Relay.Requests.Count % 7 == 0 ? RelayFault.LoseAnswer : RelayFault.None;

        await Task.WhenAll(chats.Select(async chat =>
        {
            for (var round = 0; round < 10; round++)
            {
                await chat.Space.UpdateAsync(async cancel =>
                {
                    var items = await chat.Space.ReadAsync(0, cancel).ToListAsync(cancel);
                    return new(ContentType.Bytes, [(byte)items.Count(one => one.Kind == ItemKind.Data)])
                    { After = items[^1].Next };
                }, default);
                if (round == 5)
                    await chat.HealAsync();
            }
        }));

        Assert.Equal(
            Enumerable.Range(0, 40), await club.ReadAsync().Select(one => (int)one.Bytes.Span[0]).ToListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_join_that_is_killed_at_any_request_can_be_finished(bool isForgetful)
    {
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            await using var world = new PrivateWorld(step);
            var club = await (await world.UserAsync("ann"))
                .CreateChatAsync("club", new() { IsForgetful = isForgetful });
            var (link, bob, requests) = (await club.InviteAsync("bob"), await world.UserAsync("bob"), 0);
            world.Relay.Fault = _ => requests++ != step / 2 ? RelayFault.None
                : step % 2 == 0 ? RelayFault.KillBefore : RelayFault.KillAfter;
            isDone = await Record.ExceptionAsync(() => bob.JoinAsync(link)) is null;
            world.Relay.Fault = null;

            bob = await world.UserAsync("bob");
            if (await bob.ListAsync() is [] || (step % 3 == 0 && world.Relay.WelcomeCount > 0))
                await bob.JoinAsync(link);
            await (await bob.GetChatAsync("club")).SendAsync("here");

            Assert.Equal(["here"], await TextsAsync(club));
            Assert.Equal(["club"], await bob.ListAsync());
            Assert.Equal(0, world.Relay.WelcomeCount);
        }
    }

    [Theory]
    [InlineData(RelayCodes.Full, PrivateError.Full)]
    [InlineData(RelayCodes.Limited, PrivateError.Limited)]
    public async Task A_refused_message_is_not_sent_later(string code, PrivateError error)
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        world.Relay.Refuse = request => request.Entry is null ? null : code;

        await FailsAsync(error, () => club.SendAsync("refused"));

        world.Relay.Refuse = null;
        Assert.Empty(await TextsAsync(club));
    }

    [Theory]
    [InlineData(RelayCodes.NotEnabled)]
    [InlineData(RelayCodes.Denied)]
    public async Task A_refusal_after_a_lost_answer_is_no_proof_that_the_message_was_not_stored(string code)
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var appends = 0;
        world.Relay.Fault = request
            => request.Entry is not null && ++appends == 1 ? RelayFault.LoseAnswer : RelayFault.None;
        world.Relay.Refuse = _ => appends > 1 ? code : null;

        await FailsAsync(PrivateError.OutcomeUnknown, () => club.SendAsync("once"));

        world.Relay.Refuse = null;
        Assert.Equal(["once"], await TextsAsync(club));
    }

    [Fact]
    public async Task A_folder_from_a_backup_does_not_send_its_message_again()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club");
        var bob = await world.GuestAsync(club, "bob");
        world.Relay.Fault = request => request.Entry is null ? RelayFault.None : RelayFault.LoseRequest;
        await FailsAsync(PrivateError.OutcomeUnknown, () => bob.SendAsync("pay 100"));
        world.Relay.Fault = null;
        world.Copy("bob", "backup");
        await club.SendAsync("first");
        await bob.SyncAsync();

        Assert.Equal(["first", "pay 100"], await TextsAsync(await world.ChatAsync("backup")));
    }

    [Fact]
    public async Task A_message_whose_position_was_trimmed_meanwhile_is_not_repeated()
    {
        await using var world = new PrivateWorld(1);
        var club = await (await world.UserAsync("ann")).CreateChatAsync("club", new() { Keep = TimeSpan.FromDays(1) });
        var bob = await world.GuestAsync(club, "bob");
        world.Relay.Fault = request => request.Entry is null ? RelayFault.None : RelayFault.LoseAnswer;
        await FailsAsync(PrivateError.OutcomeUnknown, () => club.SendAsync("in doubt"));
        world.Relay.Fault = null;
        await bob.SendAsync("old");
        world.Clock.Advance(TimeSpan.FromDays(2));
        await bob.SendAsync("new");

        Assert.Equal(["new"], await TextsAsync(club));
        Assert.Single(world.Notices);
    }
}

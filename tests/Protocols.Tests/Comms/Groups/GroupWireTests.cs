using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

public sealed class GroupWireTests
{
    [Theory]
    [InlineData(true, 142)]
    [InlineData(false, 78)]
    public void A_changed_cut_or_repeated_message_is_refused_and_changes_nothing(bool signs, int overhead)
    {
        var circle = Circle.Settled(3, settings: new() { SignsMessages = signs });
        circle[0].Say("intact");
        var (message, before) = ((GroupMessage)circle.Sent[^1].Letter, circle[1].State());
        Assert.Equal(256 + overhead, message.Wire.Length);
        for (var i = 0; i < message.Wire.Length; i++)
        {
            byte[] changed = [.. message.Wire];
            changed[i] ^= (byte)(1 << i % 8);
            Assert.NotNull(circle[1].Receive(circle[0], new GroupMessage(changed)));
            Assert.NotNull(circle[1].Receive(circle[0], new GroupMessage(message.Wire[..i])));
        }
        Assert.Equal(CommsError.BadHeader, circle[1].Receive(circle[2], message));
        Assert.Equal(CommsError.NotMember, circle[1].Receive(circle.Stranger(), message));
        Assert.Equal(before, circle[1].State());
        circle.Deliver();
        Assert.Equal(CommsError.Replay, circle[1].Receive(circle[0], message));
        Assert.Equal(["intact"], circle[1].Read);
    }

    [Fact]
    public void A_thousand_messages_may_be_missing_and_no_more()
    {
        var circle = Circle.Settled(2, settings: new() { UpdateAfterMessages = 2_000 });
        for (var i = 0; i < 1_002; i++)
            circle[0].Say("");
        Assert.Equal(CommsError.TooFarAhead, circle[1].Receive(circle[0], circle.Sent[^1].Letter));
        Assert.Null(circle[1].Receive(circle[0], circle.Sent[^2].Letter));
    }

    [Fact]
    public void What_is_too_much_is_refused()
    {
        var circle = new Circle(2, settings: new() { QueueBytesMax = 1_000 });
        circle.Found();
        Assert.Equal(CommsError.TooLarge, Send(Padding.DataBytesMax + 1));
        Assert.Null(Send(Padding.DataBytesMax));
        Assert.Equal(CommsError.PeerSilent, Send(1));
        circle.Deliver();
        Assert.Equal(Padding.DataBytesMax, circle[1].Read.Single().Length);
        Assert.Null(Send(1_000));
        Assert.Equal(CommsError.RateLimited, Send(1));

        Assert.Equal(CommsError.NotAllowed, Found("two\nlines", 1));
        Assert.Equal(CommsError.GroupFull, Found("crowd", GroupSettings.MembersLimit));

        CommsError? Send(int bytes) => circle[0].Group.Send(new byte[bytes], circle.Now)?.Error;

        CommsError? Found(string name, int others) => Group.Found(
            circle[0].Keys, name, Enumerable.Range(0, others).Select(_ => circle.Stranger().Keys.Record), Route.Mesh,
            GroupPolicy.Admin, circle.Entropy, out _)?.Error;
    }

    [Theory]
    [InlineData(GroupPolicy.Admin)]
    [InlineData(GroupPolicy.Majority)]
    void No_damaged_letter_throws_or_spoils_the_disk_and_a_refused_one_changes_nothing(GroupPolicy policy)
    {
        var circle = new Circle(3);
        var tries = Tier.Count(fast: 1, all: 3, soak: 100);
        circle.Cheat = (from, to, letter) =>
        {
            for (var i = 0; i < tries && to.Known is not null; i++)
            {
                var (copy, bytes) = (to.Copy(), letter.Encode());
                bytes[circle.Random.Next(bytes.Length)] ^= (byte)(1 << circle.Random.Next(8));
                var packet = GroupPacket.Join(copy.Group.Id, [bytes]);
                var error = copy.Receive(from, packet);
                if (error is not (null or CommsError.Replay) && GroupPacket.LettersOf(packet) is null or [_])
                    Assert.Equal(to.State(), copy.State());
                Assert.Equal(copy.State(), copy.Copy().State());
            }
            return letter;
        };
        Play(circle, policy);
    }

    /// <summary>Nodes of different versions talk with each other, and open what an earlier one stored.</summary>
    [Fact]
    public void Letters_and_stored_states_are_those_of_the_golden_transcript()
    {
        var circle = new Circle(3);
        Play(circle, GroupPolicy.Admin);
        var letters = circle.Sent.ConvertAll(sent => sent.Letter);
        var made = JsonSerializer.SerializeToNode(new
        {
            group = circle[0].Group.Id.ToString(),
            epochs = letters.OfType<SenderKey>().Select(key => $"{key.Epoch.Number} {key.Epoch.Hash}").Distinct(),
            letters = letters.GroupBy(letter => letter.GetType().Name).ToDictionary(kind => kind.Key, kind => new
            {
                first = Convert.ToHexStringLower(kind.First().Encode()),
                count = kind.Count(),
                sha256 = HashOf([.. kind.SelectMany(letter => letter.Encode())]),
            }),
            states = circle.People.Select(person => HashOf(Encoding.UTF8.GetBytes(person.State()))),
        }) + "\n";
        var path = Path.Combine(AppContext.BaseDirectory, "../../../Comms/Groups/qtr1-epochs.json");
        if (Environment.GetEnvironmentVariable("QUIL_UPDATE_SNAPSHOTS") == "1")
            File.WriteAllText(path, made);
        Assert.Equal(File.ReadAllText(path), made, ignoreLineEndingDifferences: true);

        static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
    }

    static void Play(Circle circle, GroupPolicy policy)
    {
        var deciders = circle.People[..(policy == GroupPolicy.Admin ? 1 : 2)];
        circle.Found(policy);
        var newcomer = circle.Stranger();
        foreach (var step in (Action[])[
            circle[1].Heal, () => deciders.ForEach(one => one.Add(newcomer)), () => circle[2].Remove(circle[2])])
        {
            circle.Deliver();
            step();
            circle.Deliver();
            circle.AssertAgreed();
        }
    }
}

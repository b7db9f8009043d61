using QuilActors.Protocols.Comms.Groups;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

/// <summary>Members talk, heal, come and go while packets are late, lost and repeated, nodes crash and stay down, and
/// the network is cut. Then all is mended.</summary>
public sealed class GroupModelTests
{
    const int Steps = 80;

    readonly List<(Person From, string Text, List<Person> Owed, List<Person> Barred)> _said = [];
    readonly HashSet<Person> _removed = [];
    Circle _circle = null!;

    /// <summary>The default tier has one seed for each policy.</summary>
    public static TheoryData<int> Seeds
        => Tier.IsFast ? [1, 14] : [.. Enumerable.Range(0, Tier.IsSoak ? 360 : 18)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_end_in_one_epoch_and_have_read_their_messages_once_and_in_order(int seed)
    {
        _circle = new Circle(3 + seed % 6, seed, new() { UpdateAfterMessages = 4 }) { CrashRate = 0.02 };
        _circle.Found(seed / 6 % 3 == 2 ? GroupPolicy.Majority : GroupPolicy.Admin);
        for (var step = 0; step < Steps; step++)
        {
            Act(Any(_circle.People));
            var packets = _circle.Random.Next(_circle.People.Count * 4);
            while (packets > 0 && _circle.Step())
                packets--;
        }
        foreach (var person in _circle.People)
        {
            Assert.Equal(person.State(), person.Copy().State());
            (person.IsDown, person.Side) = (false, 0);
        }
        _circle.Run(TimeSpan.FromHours(1));

        _circle.AssertAgreed();
        Assert.All(_circle.Members, one => Assert.Equal(_circle.Members.Count, one.Group.Members.Count));
        Assert.All(_circle.Members, one => Assert.DoesNotMatch("wrong|two different|key", one.Group.Trouble ?? ""));
        AssertRead();
        AssertNoKeyUsedTwice();
    }

    void Act(Person person)
    {
        switch (_circle.Random.Next(30))
        {
            case < 20 when person.IsDown || person.Side != 0 && _circle.Random.Next(3) == 0:
                person.Restart();
                person.Side = 0;
                break;
            case 0 or 1:
                person.IsDown = true;
                break;
            case 2:
                _circle.People.ForEach(one => one.Side = _circle.Random.Next(2));
                break;
            case < 7:
                _circle.Run(_circle.Settings.MeshPhase * _circle.Random.NextDouble() * 3, delivers: false);
                break;
            case 7:
                _circle.Run(TimeSpan.FromHours(_circle.Random.Next(60)));
                break;
            case var _ when person.IsDown || person.Known is not { IsMember: true }:
                break;
            case < 11:
                person.Heal();
                break;
            case 11 or 12 when _circle.People.Count < 8:
                var newcomer = _circle.Stranger();
                Deciders().ForEach(one => one.Add(newcomer));
                break;
            case 13 when _circle.Members.Except(_removed).Count() > 3:
                _removed.Add(person);
                Deciders().FindAll(one => Counts(one, person)).ForEach(one => one.Remove(person));
                break;
            case 14 when _circle.Members.Except(_removed).Count() > 3 && person.Group.HasKey:
                person.Remove(person);
                break;
            default:
                Say(person);
                break;
        }
    }

    void Say(Person from)
    {
        var text = $"{from.Number}:{_said.Count:000}" + new string(' ', Any([0, 0, 0, 2_000]));
        var gone = _circle.Sent.Where(sent => sent.From == from).Select(sent => sent.Letter).OfType<Act>()
            .Where(act => !act.Change.Adds).Select(act => act.Change.Member.Address).ToHashSet();
        _said.Add((
            from, text, _circle.People.FindAll(other => other != from && Counts(from, other)),
            _circle.People.FindAll(other => gone.Contains(other.Address))));
        from.Say(text);
    }

    void AssertRead()
    {
        foreach (var (from, text, owed, barred) in _said)
        {
            if (!_removed.Contains(from))
                Assert.All(owed.Intersect(_circle.Members), reader => Assert.Contains(text, reader.Read));
            Assert.All(barred, reader => Assert.DoesNotContain(text, reader.Read));
        }
        foreach (var ofOne in _circle.People.SelectMany(reader => reader.Read.GroupBy(text => text[0])))
            Assert.Equal(ofOne.Distinct().Order(StringComparer.Ordinal), ofOne);
    }

    /// <summary>A key is a place in a chain: a sender has one chain in each epoch, and has moved on by as many places
    /// as it has made ciphertexts.</summary>
    void AssertNoKeyUsedTwice()
    {
        foreach (var letters in _circle.Sent.GroupBy(sent => sent.From, sent => sent.Letter))
        {
            var chains = letters.OfType<SenderKey>().DistinctBy(key => key.Key);
            Assert.Distinct(chains.Select(key => key.Epoch));
            Assert.Equal(
                letters.OfType<GroupMessage>().DistinctBy(message => Convert.ToHexString(message.Wire)).Count(),
                (int)letters.Key.Group.Ratchet.SaidBy(letters.Key.Address));
        }
    }

    List<Person> Deciders()
        => _circle.Members.FindAll(one => !one.IsDown && (one.Group.Admin ?? one.Address) == one.Address);

    static bool Counts(Person one, Person other) => one.Group.Members.Any(member => member.Address == other.Address);

    T Any<T>(List<T> items) => items[_circle.Random.Next(items.Count)];
}

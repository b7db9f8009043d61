using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

/// <summary>The cores of a group's members, with a channel in order between each two. A seed says which channel
/// delivers next.</summary>
sealed class Circle
{
    const int StepsMax = 100_000;

    readonly SortedDictionary<(int From, int To), Queue<byte[]>> _channels = [];

    public Circle(int people, int seed = 1, GroupSettings? settings = null)
    {
        (Random, Entropy, Settings) = (new(seed), new SeededBytes(seed).Next, settings ?? new());
        while (People.Count < people)
            Stranger();
    }

    public Random Random { get; }

    public Entropy Entropy { get; }

    public GroupSettings Settings { get; }

    public Instant Now { get; private set; } = Instant.FromUnixMilliseconds(1_800_000_000_000);

    public List<Person> People { get; } = [];

    public List<Person> Members => People.FindAll(person => person.Known is { IsMember: true });

    public List<(Person From, Person To, QtrMessage Letter)> Sent { get; } = [];

    /// <summary>What a sender puts in the place of a letter; null withholds it.</summary>
    public Func<Person, Person, QtrMessage, QtrMessage?> Cheat { get; set; } = (_, _, letter) => letter;

    /// <summary>How often a member crashes between two of store, send and acknowledge.</summary>
    public double CrashRate { get; set; }

    public Person this[int number] => People[number];

    public static Circle Settled(int people, GroupPolicy policy = GroupPolicy.Admin, GroupSettings? settings = null)
    {
        var circle = new Circle(people, settings: settings);
        circle.Found(policy);
        circle.Deliver();
        return circle;
    }

    public Person Stranger()
    {
        People.Add(new Person(this, People.Count, IdentityKeys.Create(Entropy, Now)));
        return People[^1];
    }

    public void Found(GroupPolicy policy = GroupPolicy.Admin)
    {
        var records = People.Select(person => person.Keys.Record);
        Assert.Null(Group.Found(this[0].Keys, "club", records, Route.Mesh, policy, Entropy, out var invitation));
        Assert.Null(this[0].Receive(this[0], invitation));
        Flush(this[0]);
    }

    public ushort SeatOf(Person founder) => (ushort)People.Count(other => other.Address <= founder.Address);

    /// <summary>Until nothing more can be delivered; no time passes.</summary>
    public void Deliver()
    {
        for (var steps = 0; Step(); steps++)
            Assert.True(steps < StepsMax, "the members do not come to rest");
    }

    public bool Step()
    {
        var open = _channels.Keys.Where(pair => _channels[pair].Count > 0 && Meet(this[pair.From], this[pair.To]));
        if (open.ToList() is not [_, ..] pairs)
            return false;
        var (from, to) = pairs[Random.Next(pairs.Count)];
        var channel = _channels[(from, to)];
        this[to].Receive(this[from], channel.Peek());
        if (this[to].Known is null && GroupPacket.AskBack(channel.Peek()) is { } question)
            Carry(this[to], this[from], question);
        if (Crashes(this[to]))
            return true;
        Flush(this[to]);
        if (!Crashes(this[to]))
            channel.Dequeue();
        return true;
    }

    public void Run(int phases) => Run(phases * Settings.MeshPhase);

    public void Run(TimeSpan time, bool delivers = true)
    {
        var end = Now + time;
        for (var steps = 0; steps < StepsMax; steps++)
        {
            if (delivers)
                Deliver();
            var due = People.Where(person => !person.IsDown && person.Known?.Deadline <= end);
            if (due.MinBy(person => person.Group.Deadline) is not { } first)
            {
                Now = end;
                return;
            }
            Now = first.Group.Deadline > Now ? first.Group.Deadline.Value : Now;
            first.Group.OnDeadline(Now);
            Flush(first);
        }
        Assert.Fail("a deadline does not pass");
    }

    /// <summary>What the actor does after each input.</summary>
    public void Flush(Person from)
    {
        while (Recipients().FirstOrDefault(to => !to.IsFull) is { } to)
        {
            if (CrashRate > 0)
                from.Store();
            var (packet, last) = from.Group.Outbox.PacketFor(to.Address);
            Carry(from, to, packet);
            if (!Crashes(from))
                from.Group.OnQueued(to.Address, last, Now);
        }
        Recipients().ToList().ForEach(to => from.Group.OnRefused(to.Address, Now));
        from.Store();

        IEnumerable<Person> Recipients()
            => from.Known?.Outbox.Recipients.Select(to => People.First(person => person.Address == to)) ?? [];
    }

    public void Post(Person from, Person to, QtrMessage letter)
        => Carry(from, to, GroupPacket.Join(from.Group.Id, [letter.Encode()]));

    /// <summary>They are in one epoch, each with a right share, and read each other.</summary>
    public void AssertAgreed(params IReadOnlyList<Person> some)
    {
        var members = some.Count > 0 ? some : Members;
        Assert.All(members, member => Assert.True(member.Group.HasKey, $"{member.Number}: {member.Group.Trouble}"));
        Assert.Single(members.Select(member => member.Group.Ratchet.Head!.Id).Distinct());
        foreach (var member in members)
        {
            var head = member.Group.Ratchet.Head!;
            Assert.True(head.Header!.Sharing.HasShare(head.Header.Seats.SeatOf(member.Address), head.Share ?? default));
        }
        foreach (var member in members)
        {
            member.Say("hear me");
            Deliver();
            Assert.All(members.Except([member]), other => Assert.True(other.Read.Remove("hear me")));
        }
    }

    static bool Meet(Person one, Person other) => !one.IsDown && !other.IsDown && one.Side == other.Side;

    bool Crashes(Person person)
    {
        if (Random.NextDouble() >= CrashRate)
            return false;
        person.Restart();
        return true;
    }

    void Carry(Person from, Person to, byte[] packet)
    {
        var letters = GroupPacket.LettersOf(packet)!.Select(one => Cheat(from, to, one)).OfType<QtrMessage>().ToList();
        Sent.AddRange(letters.Select(letter => (from, to, letter)));
        _channels.TryAdd((from.Number, to.Number), []);
        _channels[(from.Number, to.Number)].Enqueue(
            GroupPacket.Join(GroupPacket.GroupOf(packet)!.Value, letters.Select(letter => letter.Encode())));
    }
}

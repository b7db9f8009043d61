using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Protocols.Tests.Comms.Groups;

/// <summary>A member of a <see cref="Circle"/>, with its disk and what it has read.</summary>
sealed class Person(Circle circle, int number, IdentityKeys keys) : IParts
{
    public int Number => number;

    public IdentityKeys Keys => keys;

    public IdentityAddress Address => keys.Address;

    public Group? Known { get; set; }

    public Group Group => Known!;

    public SortedDictionary<string, byte[]> Disk { get; private init; } = new(StringComparer.Ordinal);

    public List<string> Read { get; } = [];

    public bool IsDown { get; set; }

    /// <summary>Sessions with it take no more.</summary>
    public bool IsFull { get; set; }

    /// <summary>Packets pass only within one side.</summary>
    public int Side { get; set; }

    public void Say(string text) => Do(Group.Send(Encoding.UTF8.GetBytes(text), circle.Now));

    public void Heal() => Do(Group.Heal(circle.Now));

    public void Add(Person other) => Do(Group.Add(other.Keys.Record, circle.Now));

    public void Remove(Person other) => Do(Group.Remove(other.Address, circle.Now));

    public CommsError? Receive(Person from, byte[] packet)
    {
        Known ??= Group.Join(keys, packet, circle.Settings, circle.Entropy, circle.Now);
        return Known?.OnPacket(from.Address, packet, circle.Now);
    }

    public CommsError? Receive(Person from, QtrMessage letter)
        => Receive(from, GroupPacket.Join(Group.Id, [letter.Encode()]));

    public void Restart()
        => (Known, IsDown) = (Group.Restore(keys, Disk, circle.Settings, circle.Entropy, circle.Now), false);

    /// <summary>A thief with all that is on the disk.</summary>
    public Person Copy()
    {
        var copy = new Person(circle, number, keys) { Disk = new(Disk, Disk.Comparer) };
        copy.Restart();
        return copy;
    }

    public void Store()
    {
        while (Known?.Unread is var (unread, _, data))
        {
            Read.Add(Encoding.UTF8.GetString(data));
            Group.OnTaken(unread);
        }
        Known?.Store(this);
    }

    public void Put(string name, ReadOnlySpan<byte> value) => Disk[name] = [.. value];

    public void Erase(string name) => Disk.Remove(name);

    public string State()
    {
        Store();
        return string.Join('\n', Disk.Select(part => $"{part.Key} {Convert.ToHexString(part.Value)}"));
    }

    void Do(CommsRefused? refused)
    {
        Assert.Null(refused);
        circle.Flush(this);
    }
}

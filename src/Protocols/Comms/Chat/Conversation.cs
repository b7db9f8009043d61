using System.Buffers.Binary;
using System.Text;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Chat;

/// <summary>What the user knows of the identity behind a name.</summary>
public enum Trust : byte
{
    Unverified,

    /// <summary>The two have compared their safety number.</summary>
    Verified,

    /// <summary>It was verified and is another now: nothing is sent until it is verified again.</summary>
    Changed,
}

public sealed record Person(IdentityAddress Address, string Name);

/// <summary>An own line that has not arrived.</summary>
/// <param name="IsHandedOver">A session has it.</param>
public sealed record Unconfirmed(long Line, Route Route, Remark Remark, bool IsHandedOver);

/// <summary>What a user has said to one node or one group, and heard. It outlives sessions and identities: a line stays
/// here until the other's chat has confirmed it, or the group has taken it.</summary>
public sealed class Conversation
{
    public const int UnconfirmedMax = 1_000;
    const int UnconfirmedBytesMax = 1 << 20;

    /// <summary>More than a speaker can send again.</summary>
    const int HeardMax = 1_024;

    const byte Version = 1;
    const string StatePart = "state", PeoplePart = "people", OutPart = "out", HeardPart = "heard";
    const string WarningsPart = "warnings";

    readonly IParts _notes;
    readonly Entropy _entropy;
    readonly Person _self;
    readonly SortedDictionary<long, Unconfirmed> _unconfirmed = [];
    readonly Queue<(long Line, ulong Name)> _heard = [];
    readonly HashSet<long> _overtaken = [];
    IdentityAddress _selfBefore;
    IReadOnlyList<Bytes32> _warnings = [];
    bool _isRouteLost;

    public Conversation(Person self, IReadOnlyDictionary<string, byte[]> parts, IParts notes, Entropy entropy)
    {
        (_self, _selfBefore, _notes, _entropy) = (self, self.Address, notes, entropy);
        History = new History(parts, notes, entropy);
        if (parts.TryGetValue(StatePart, out var state))
            (Title, Route, Trust, Unread, _selfBefore, _isRouteLost) = Fields.Split(state, ReadState);
        if (parts.TryGetValue(WarningsPart, out var warnings))
            _warnings = Fields.Split(warnings, static (ref reader) => Canonical.ReadHashes(ref reader, int.MaxValue));
        if (parts.TryGetValue(PeoplePart, out var people))
        {
            People = Fields.Split(people, static (ref reader) => reader.List(
                int.MaxValue, Bytes32.Length, static (ref r) => new Person(new(r.B32()), r.Text(int.MaxValue))));
        }
        foreach (var (line, value) in parts.Numbered(OutPart))
        {
            _unconfirmed[line] = Fields.Split(
                value, (ref reader) => new Unconfirmed(
                    line, (Route)reader.U8(), Remark.Read(ref reader), reader.Flag()));
        }
        foreach (var (line, value) in parts.Numbered(HeardPart))
            _heard.Enqueue((line, BinaryPrimitives.ReadUInt64BigEndian(value)));
    }

    public History History { get; }

    public string Title { get; private set; } = "";

    /// <summary>The other one, or all members of the group.</summary>
    public IReadOnlyList<Person> People { get; private set; } = [];

    /// <summary>Of the next line, unless its speaker chooses.</summary>
    public Route Route { get; private set; }

    public Trust Trust { get; private set; }

    public long Unread { get; private set; }

    public IReadOnlyCollection<long> UnconfirmedLines => _unconfirmed.Keys;

    /// <summary>The next line to be handed over on a route; one after the other keeps their order.</summary>
    public Unconfirmed? NextOn(Route route) => Trust == Trust.Changed ? null
        : _unconfirmed.Values.FirstOrDefault(one => one.Route == route && !one.IsHandedOver);

    /// <summary>Who the other node is now.</summary>
    public void OnPeer(Person peer, Instant now)
    {
        var isOther = People is [var known] && known.Address != peer.Address;
        if (isOther || _selfBefore != _self.Address)
        {
            Notice($"{(isOther ? peer.Name : "this node")} has a new identity: the safety number has changed", now);
            if (Trust == Trust.Verified)
                Trust = isOther ? Trust.Changed : Trust.Unverified;
            HandOverAgain();
        }
        Meet(peer.Name, [peer]);
    }

    public void OnGroup(string name, Route route, IReadOnlyList<Person> members, Instant now)
    {
        (Route, _isRouteLost) = (route, false);
        if (People.Count > 0)
        {
            foreach (var gone in People.ExceptBy(members.Select(AddressOf), AddressOf))
                Notice($"{gone.Name} is no member any more", now);
            foreach (var come in members.ExceptBy(People.Select(AddressOf), AddressOf))
                Notice($"{come.Name} is a member now", now);
        }
        Meet(name, members);

        static IdentityAddress AddressOf(Person person) => person.Address;
    }

    /// <summary>What the sessions had is gone.</summary>
    public void HandOverAgain()
    {
        foreach (var one in _unconfirmed.Values.ToList())
            Note(one with { IsHandedOver = false });
    }

    /// <returns>Null when it is the newest line of the history.</returns>
    public CommsRefused? Say(string text, Route? route, Instant now)
    {
        if (route is null && _isRouteLost)
            return new(CommsError.StateCorrupt, "the route was lost with the history", "say --mix or --mesh, once");
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (string.IsNullOrWhiteSpace(text))
            return new(CommsError.BadBody, "the message is empty", "write something");
        if (bytes > Remark.TextBytesMax)
        {
            return new(CommsError.TooLarge, $"the message has {bytes} bytes, {Remark.TextBytesMax} are the most",
                "send it in parts, or store it with `quil fs cp`");
        }
        if (Trust == Trust.Changed)
            return NotTheVerified(Title);
        if (_unconfirmed.Count >= UnconfirmedMax
            || _unconfirmed.Values.Sum(static one => Encoding.UTF8.GetByteCount(one.Remark.Text)) > UnconfirmedBytesMax)
        {
            return new(CommsError.PeerSilent, $"{_unconfirmed.Count} messages still wait for {Title}",
                "send more when those have arrived");
        }
        (Route, _isRouteLost) = (route ?? Route, false);
        var line = History.Add(LineKind.Sent, Route, now, _self.Name, text);
        var id = BinaryPrimitives.ReadUInt64BigEndian(_entropy(sizeof(ulong)));
        Note(new Unconfirmed(line.Number, Route, new Remark(id, now.UnixMilliseconds, text), IsHandedOver: false));
        NoteState();
        return null;
    }

    public static CommsRefused NotTheVerified(string name) => new(CommsError.BadKey,
        $"{name} has another identity than the one that you verified", "compare the new number: quil chat verify NAME");

    public void OnHandedOver(long line)
    {
        if (_unconfirmed.TryGetValue(line, out var one))
            Note(one with { IsHandedOver = true });
    }

    public void OnConfirmed(long line)
    {
        _unconfirmed.Remove(line);
        _overtaken.Remove(line);
        _notes.Erase(PartNames.Of(OutPart, line));
    }

    public void OnReceipt(ulong id)
    {
        if (_unconfirmed.Values.FirstOrDefault(one => one.Remark.Id == id) is not { } last)
            return;
        OnConfirmed(last.Line);
        // A route keeps the order, so an earlier line or its receipt was lost with the state of a session.
        foreach (var one in _unconfirmed.Values.Where(one => one.Route == last.Route && one.Line < last.Line).ToList())
        {
            if (_overtaken.Add(one.Line))
                Note(one with { IsHandedOver = false });
        }
    }

    /// <summary>No receipt has come for long: that of the newest line on each route would show what is lost.</summary>
    public void Remind()
    {
        _overtaken.Clear();
        foreach (var newest in _unconfirmed.Values.Reverse().DistinctBy(static one => one.Route).ToList())
            Note(newest with { IsHandedOver = false });
    }

    /// <summary>The stored state could not be read.</summary>
    public void OnLost(Instant now)
    {
        Notice("the stored history does not fit its key slot and cannot be read; verify safety numbers again", now);
        _isRouteLost = true;
        NoteState();
    }

    /// <summary>A repetition changes nothing.</summary>
    /// <param name="speaker">Of a group: no member can use up the ids of another.</param>
    public void Hear(string from, IdentityAddress speaker, Route route, Remark remark, Instant now)
    {
        var name = Kdf.Hash(speaker.Hash.ToArray(), Fields.Join(writer => writer.U64(remark.Id))).Prefix;
        if (_heard.Any(one => one.Name == name))
            return;
        var at = Instant.FromUnixMilliseconds(Math.Clamp(remark.AtMilliseconds, 0, now.UnixMilliseconds));
        var line = History.Add(LineKind.Received, route, at, from, remark.Text);
        _heard.Enqueue((line.Number, name));
        _notes.Put(PartNames.Of(HeardPart, line.Number), Fields.Join(writer => writer.U64(name)));
        if (_heard.Count > HeardMax)
            _notes.Erase(PartNames.Of(HeardPart, _heard.Dequeue().Line));
        // An answer over the mesh would give away who wrote through the mix. Only the own user turns the mix off.
        if (route == Route.Mix)
            Route = route;
        Unread++;
        NoteState();
    }

    public void Notice(string text, Instant now) => History.Add(LineKind.Notice, Route, now, "", text);

    /// <summary>Adds an unread notice for each warning that was not among those of the last call.</summary>
    internal void Warn(IReadOnlyList<string> warnings, Instant now)
    {
        Bytes32[] hashes = [.. warnings.Select(static text => Kdf.Hash([], Encoding.UTF8.GetBytes(text)))];
        if (_warnings.SequenceEqual(hashes))
            return;
        foreach (var text in warnings.Where((_, i) => !_warnings.Contains(hashes[i])))
        {
            Notice(text, now);
            Unread++;
        }
        _warnings = hashes;
        _notes.Put(WarningsPart, Fields.Join(writer => Canonical.WriteHashes(writer, hashes)));
        NoteState();
    }

    /// <summary>The user has seen all up to this line.</summary>
    public void MarkRead(long line)
    {
        Unread = Math.Clamp(History.Last - line, 0, Unread);
        NoteState();
    }

    /// <returns>Null when it is the safety number of these two.</returns>
    public CommsRefused? Verify(string typed)
    {
        if (People is not [var peer] || !SafetyNumber.AreEqual(SafetyNumber.Of(_self.Address, peer.Address), typed))
        {
            return new(CommsError.BadKey, $"that is not the safety number of this node and {Title}",
                "compare all 60 digits again; if they differ, the name is somebody else's");
        }
        Trust = Trust.Verified;
        NoteState();
        return null;
    }

    /// <summary>Erases the history, and the lines that no session has yet.</summary>
    public void Clear()
    {
        History.Clear();
        _unconfirmed.Keys.ToList().ForEach(OnConfirmed);
        MarkRead(History.Last);
    }

    void Meet(string title, IReadOnlyList<Person> people)
    {
        (Title, People, _selfBefore) = (title, people, _self.Address);
        _notes.Put(PeoplePart, Fields.Join(writer =>
        {
            writer.Count(people.Count);
            foreach (var person in people)
            {
                writer.B32(person.Address.Hash);
                writer.Text(person.Name);
            }
        }));
        NoteState();
    }

    void Note(Unconfirmed one)
    {
        _unconfirmed[one.Line] = one;
        _notes.Put(PartNames.Of(OutPart, one.Line), Fields.Join(writer =>
        {
            writer.U8((byte)one.Route);
            one.Remark.Write(writer);
            writer.Flag(one.IsHandedOver);
        }));
    }

    void NoteState() => _notes.Put(StatePart, Fields.Join(writer =>
    {
        writer.U8(Version);
        writer.Text(Title);
        writer.U8((byte)Route);
        writer.U8((byte)Trust);
        writer.I64(Unread);
        writer.B32(_selfBefore.Hash);
        writer.Flag(_isRouteLost);
    }));

    static (string, Route, Trust, long, IdentityAddress, bool) ReadState(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return (reader.Text(int.MaxValue), (Route)reader.U8(), (Trust)reader.U8(), reader.I64(), new(reader.B32()),
            reader.Flag());
    }
}

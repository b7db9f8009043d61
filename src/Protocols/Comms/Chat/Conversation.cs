using System.Buffers.Binary;
using System.Text;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Chat;

/// <summary>Whether the user has verified a contact's identity.</summary>
enum Trust : byte
{
    Unverified,

    /// <summary>The two have compared their safety number.</summary>
    Verified,

    /// <summary>A verified identity was replaced. Nothing is sent until the new one is verified.</summary>
    Changed,
}

sealed record Person(IdentityAddress Address, string Name);

/// <summary>A sent message that has no receipt yet.</summary>
/// <param name="IsHandedOver">A session has queued it.</param>
sealed record Unconfirmed(long Line, Route Route, Remark Remark, bool IsHandedOver);

/// <summary>A user's chat with one node or group. It outlives sessions and identities: a message stays pending until
/// the peer's chat confirms it or the group accepts it.</summary>
sealed class Conversation
{
    public const int UnconfirmedMax = 1_000;
    const int UnconfirmedBytesMax = 1 << 20;

    /// <summary>The deduplication window; larger than the number of messages that a sender can resend.</summary>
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

    /// <summary>The peer, or all members of the group.</summary>
    public IReadOnlyList<Person> People { get; private set; } = [];

    /// <summary>The default route of the next message.</summary>
    public Route Route { get; private set; }

    public Trust Trust { get; private set; }

    public long Unread { get; private set; }

    public IReadOnlyCollection<long> UnconfirmedLines => _unconfirmed.Keys;

    /// <summary>The next message to submit on a route. Submitting one at a time preserves the order.</summary>
    public Unconfirmed? NextOn(Route route) => Trust == Trust.Changed ? null
        : _unconfirmed.Values.FirstOrDefault(one => one.Route == route && !one.IsHandedOver);

    /// <summary>Sets the peer's current identity and name.</summary>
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
                Notice($"{gone.Name} is no longer a member", now);
            foreach (var come in members.ExceptBy(People.Select(AddressOf), AddressOf))
                Notice($"{come.Name} is a member now", now);
        }
        Meet(name, members);

        static IdentityAddress AddressOf(Person person) => person.Address;
    }

    /// <summary>Resubmits all unconfirmed messages, after the sessions have lost them.</summary>
    public void HandOverAgain()
    {
        foreach (var one in _unconfirmed.Values.ToList())
            Note(one with { IsHandedOver = false });
    }

    /// <returns>Null if the message was appended to the history.</returns>
    public CommsRefused? Say(string text, Route? route, Instant now)
    {
        if (route is null && _isRouteLost)
            return new(CommsError.StateCorrupt, "the route was lost with the history", "pass --mix or --mesh once");
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (string.IsNullOrWhiteSpace(text))
            return new(CommsError.BadBody, "the message is empty", "write something");
        if (bytes > Remark.TextBytesMax)
        {
            return new(CommsError.TooLarge, $"the message has {bytes} bytes; the limit is {Remark.TextBytesMax}",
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
        $"the identity of {name} has changed since you verified it", "compare the new number: quil chat verify NAME");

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

    /// <summary>Resends the newest message on each route; its receipt will reveal which earlier ones were
    /// lost.</summary>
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

    /// <summary>Records a received message, ignoring duplicates.</summary>
    /// <param name="speaker">The sender in a group. It scopes the id, so no member can use up another's ids.</param>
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
        // A reply over the mesh would reveal who wrote through the mix. Only the local user turns the mix off.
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

    /// <returns>Null if the safety number is correct.</returns>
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

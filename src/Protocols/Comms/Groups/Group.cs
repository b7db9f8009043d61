using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using QuilActors.Protocols.Comms.Groups.Threshold;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>One member's side of a group of QTR/1. It needs a private, authenticated channel to each other member that
/// keeps the order and delivers at least once. Its owner calls <see cref="Store"/> and makes that durable before a
/// packet leaves, one is acknowledged, or a message is shown.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class Group
{
    const byte Version = 1;
    const string RosterPart = "roster", KeysPart = "keys";

    /// <summary>How many phases a leaving member waits for a key for its last messages.</summary>
    const int LeavePhases = 4;

    /// <summary>Rate limit for resyncs: a member that lost its state asks once for each packet in flight.</summary>
    const int LostPhases = 4;

    readonly GroupContext _group;
    readonly RekeyScheduler _renewal;
    readonly ShareRepair _repair;
    readonly Ballots _ballots;
    readonly Departures _departures;
    readonly StoredQueue _waiting = new("wait"), _inbox = new("in");
    readonly Dictionary<IdentityAddress, Instant> _broughtBack = [];
    Instant? _leaveDue, _forgetDue;
    uint? _storedVersion;
    bool _areKeysStored;

    Group(GroupContext group, Instant now)
    {
        _group = group;
        Ratchet = new EpochRatchet(group, Deliver);
        _departures = new Departures(group, Ratchet);
        (_renewal, _repair, _ballots) = (new(group, Ratchet, now), new(group, Ratchet), new(group, Ratchet));
    }

    public Bytes32 Id => Roster.Group;

    public string Name => Roster.Charter.Name;

    public Route Route => Roster.Charter.Route;

    public IReadOnlyList<IdentityRecord> Members => Roster.Members;

    /// <summary>Null where the majority rules.</summary>
    public IdentityAddress? Admin => Roster.Admin?.Address;

    public uint Epoch => Ratchet.Head?.Id.Number ?? 0;

    public bool HasKey => Ratchet.HasKey;

    public bool IsMember => Roster.Has(_group.Self) && _leaveDue is null;

    public bool WasEverMember => Roster.TurnOf(_group.Self) > 0;

    /// <summary>This member left long enough ago that the state can be erased.</summary>
    public bool IsOver => _forgetDue is null && !Roster.Has(_group.Self) && _inbox.IsEmpty;

    public string? Trouble => IsMember ? GroupErrors.TroubleOf(_group, _renewal.Dkg, _ballots) : null;

    /// <summary>The group's key and its public shares, for <see cref="GroupSeal"/>.</summary>
    public PublicPolynomial? Sharing => Ratchet.Head?.Header!.Sharing;

    public GroupOutbox Outbox => _group.Outbox;

    /// <summary>False while the inbox is full; the caller should then leave packets unacknowledged.</summary>
    public bool HasRoom => _inbox.Bytes < _group.Settings.QueueBytesMax;

    /// <summary>The oldest unacknowledged message. Numbers increase.</summary>
    public (long Number, IdentityAddress From, byte[] Data)? Unread
        => _inbox.Items.FirstOrDefault() is (var number, { } item)
            ? (number, new(new Bytes32(item.AsSpan(0, Bytes32.Length))), item[Bytes32.Length..])
            : null;

    public Instant? Deadline => new[] { _renewal.Deadline, Ratchet.WelcomeDue, _leaveDue, _forgetDue }.Min();

    internal EpochRatchet Ratchet { get; }

    internal GroupContext Membership => _group;

    internal bool HasWaiting => !_waiting.IsEmpty;

    /// <summary>Accepted messages that were still waiting when this node ceased to be a member, since its start.
    /// </summary>
    internal int Unsent { get; private set; }

    Roster Roster => _group.Roster;

    /// <param name="invitation">The packet by which the creator itself joins.</param>
    public static CommsRefused? Found(
        IdentityKeys self, string name, IEnumerable<IdentityRecord> others, Route route, GroupPolicy policy,
        Entropy entropy, out byte[] invitation)
    {
        invitation = [];
        IdentityRecord[] founders = [.. others.Prepend(self.Record).DistinctBy(static founder => founder.Address)];
        if (!Charter.IsName(name.Trim()))
            return GroupErrors.BadName;
        if (founders.Length > GroupSettings.MembersLimit)
            return GroupErrors.Full;
        var charter = new Charter(new(entropy(Bytes32.Length)), name.Trim(), route, policy, founders, []);
        invitation = GroupPacket.Join(charter.Id, [charter.SignedBy(self).Encode()]);
        return null;
    }

    /// <summary>Null unless the packet <see cref="GroupPacket.Invites"/>. It goes to <see cref="OnPacket"/> next.
    /// </summary>
    public static Group? Join(
        IdentityKeys self, ReadOnlySpan<byte> packet, GroupSettings settings, Entropy entropy, Instant now)
    {
        if (GroupPacket.CharterOf(packet) is not { } charter)
            return null;
        var group = new Group(new(self, new Roster(charter), settings, entropy), now);
        // Start above the numbers of any lost or erased state, which the reader may remember.
        group._inbox.Next = Math.Max(1, now.UnixMilliseconds * 1_000);
        group.OnRosterChanged(isAddition: false, now);
        return group;
    }

    /// <summary>Null when nothing was stored.</summary>
    public static Group? Restore(
        IdentityKeys self, IReadOnlyDictionary<string, byte[]> parts, GroupSettings settings, Entropy entropy,
        Instant now)
    {
        if (!parts.TryGetValue(RosterPart, out var stored))
            return null;
        var roster = Fields.Split(stored, static (ref reader) =>
        {
            reader.Version(Version);
            return Roster.Read(ref reader);
        });
        var group = new Group(new(self, roster, settings, entropy), now);
        group.Outbox.Restore(parts);
        group._waiting.Restore(parts);
        group._inbox.Restore(parts);
        Fields.Split(parts[KeysPart], (ref reader) => group.RestoreKeys(ref reader, parts));
        group._departures.Restore(parts, now);
        return group;
    }

    /// <returns>The error of the first rejected message. The others are still processed.</returns>
    public CommsError? OnPacket(IdentityAddress from, ReadOnlySpan<byte> packet, Instant now)
    {
        if (GroupPacket.GroupOf(packet) != Id || GroupPacket.LettersOf(packet) is not { } letters)
            return CommsError.BadHeader;
        CommsError? first = null;
        var mayAdvance = false;
        foreach (var letter in letters)
        {
            var error = OnLetter(from, letter, now);
            mayAdvance |= error is null && letter is not GroupMessage;
            first ??= error;
        }
        if (mayAdvance)
            Advance(now);
        return first;
    }

    /// <summary>The channel has taken a packet of <see cref="GroupOutbox.PacketFor"/>.</summary>
    public void OnQueued(IdentityAddress to, long last, Instant now)
    {
        if (Outbox.OnQueued(to, last))
            OnLettersLost(to, now);
        SendWaiting(now);
    }

    /// <summary>Messages to or from this identity were lost.</summary>
    public void OnLettersLost(IdentityAddress peer, Instant now)
    {
        if (!IsMember || !Roster.Has(peer))
            return;
        ResyncMember(peer, now);
        Advance(now);
    }

    /// <summary>The channel is full, so the group stops waiting for this member.</summary>
    public void OnRefused(IdentityAddress to, Instant now)
    {
        Outbox.OnRefused(to);
        SendWaiting(now);
    }

    public void OnTaken(long number) => _inbox.Remove(number);

    public void OnDeadline(Instant now) => Advance(now);

    public CommsRefused? Send(ReadOnlySpan<byte> data, Instant now)
    {
        var refused = !IsMember ? GroupErrors.Outside
            : data.Length > Padding.DataBytesMax ? GroupErrors.TooLarge
            : _waiting.Bytes >= _group.Settings.QueueBytesMax ? GroupErrors.NoKey
            : Outbox.IsBusy ? GroupErrors.Busy
            : null;
        if (refused is not null)
            return refused;
        _waiting.Add(data.ToArray());
        SendWaiting(now);
        return null;
    }

    public CommsRefused? Add(IdentityRecord member, Instant now)
        => !IsMember ? GroupErrors.Outside
            : Roster.Has(member.Address) ? null
            : Roster.IsFull ? GroupErrors.Full
            : RequestChange(member, now);

    /// <summary>Removes a member. A member leaves by naming itself.</summary>
    public CommsRefused? Remove(IdentityAddress member, Instant now)
    {
        if (!IsMember)
            return GroupErrors.Outside;
        if (member != _group.Self)
            return Roster.Has(member) ? RequestChange(Roster.RecordOf(member), now) : GroupErrors.NoMember(member);
        _leaveDue = now + LeavePhases * _group.Phase;
        Advance(now);
        return null;
    }

    public CommsRefused? Heal(Instant now)
    {
        if (!IsMember)
            return GroupErrors.Outside;
        _renewal.WantUpdate();
        Advance(now);
        return null;
    }

    /// <summary>This member's decryption share for a <see cref="GroupSeal"/> box; null without a key share.</summary>
    public OpeningPart? PartOf(ReadOnlySpan<byte> box) => HasKey && Ratchet.Head is { Share: { } share } head
        ? GroupSeal.PartOf(box, head.Header!.Seats.SeatOf(_group.Self), share, _group.Entropy)
        : null;

    /// <summary>Writes the parts that may have changed since the last call.</summary>
    public void Store(IParts parts)
    {
        if (_storedVersion != Roster.Version)
            parts.Put(RosterPart, [Version, .. Fields.Join(Roster.Write)]);
        if (!_areKeysStored)
            PutSecret(KeysPart, WriteKeys);
        (_storedVersion, _areKeysStored) = (Roster.Version, true);
        Ratchet.StoreChains((name, part) => PutSecret(name, part.Write));
        Outbox.Store(parts);
        _waiting.Store(parts);
        _inbox.Store(parts);
        _departures.Store(parts);

        void PutSecret(string name, Action<CanonicalWriter> write)
        {
            var bytes = Fields.Join(write);
            parts.Put(name, bytes);
            CryptographicOperations.ZeroMemory(bytes);
        }
    }

    internal CommsError? OnLetter(IdentityAddress from, QtrMessage letter, Instant now)
    {
        var error = On(from, letter, now);
        if (letter is Charter or Act && error is null or CommsError.Replay && Roster.Has(from))
            Outbox.NoteKnown(from, letter);
        if (letter is Act act)
            _departures.OnAct(from, act.Change);
        return error;
    }

    internal void Deliver(IdentityAddress from, byte[] data) => _inbox.Add([.. from.Hash.ToArray(), .. data]);

    /// <summary>The observer no longer holds messages back.</summary>
    internal void Resume(bool needsEpoch, Instant now)
    {
        if (needsEpoch && HasKey)
            _renewal.Update(now);
        Advance(now);
    }

    CommsError? On(IdentityAddress from, QtrMessage letter, Instant now) => letter switch
    {
        Charter => null,
        GroupSyncMessage => CommsError.BadHeader,
        Act act => OnAct(from, act, now),
        _ when from == _group.Self || !WasEverMember || !Ratchet.ListensTo(from) => CommsError.NotMember,
        _ when !_departures.TryAdmit(from, letter, now) => CommsError.NotMember,
        GroupMessage message => Ratchet.OnMessage(from, message),
        SenderKey key => Ratchet.OnSenderKey(from, key),
        Update update => Ratchet.OnUpdate(from, update, now),
        Welcome welcome => Ratchet.OnWelcome(from, welcome, now),
        _ when !Roster.Has(from) || !Roster.Has(_group.Self) => CommsError.NotMember,
        DkgMessage step => _renewal.On(from, step, now),
        ShareHelp help => _repair.On(from, help),
        Vote vote => _ballots.Count(from, vote.Change),
        SigningMessage step => _ballots.On(from, step),
        _ => OnLost(from, now),
    };

    CommsError? OnAct(IdentityAddress from, Act act, Instant now)
    {
        if (!Roster.IsNext(act.Change))
            return CommsError.Replay;
        if (!Roster.Proves(act, Roster.Has(from) ? Ratchet.Head?.Header!.Key.Claim : null))
            return act.Key is null ? CommsError.BadSignature : _ballots.Count(from, act.Change, act);
        Apply(act, isOwn: false, now);
        return null;
    }

    CommsError? OnLost(IdentityAddress from, Instant now)
    {
        if (_broughtBack.TryGetValue(from, out var last) && now < last + LostPhases * _group.Phase)
            return CommsError.RateLimited;
        _broughtBack[from] = now;
        ResyncMember(from, now);
        return null;
    }

    /// <summary>Resyncs a member that missed messages: resends the roster and starts a new epoch.</summary>
    internal void ResyncMember(IdentityAddress member, Instant now)
    {
        Outbox.NoteIgnorant(member);
        _group.Observer?.OnBringingBack(member, now);
        _ballots.RepeatTo(member);
        if (HasKey)
            _renewal.WantUpdate();
        if (!HasKey || _renewal.Dkg is not null)
            _renewal.BeginKey(now);
    }

    CommsRefused? RequestChange(IdentityRecord member, Instant now)
    {
        if (Admin is not { } admin)
            _ballots.Propose(ChangeOf(member));
        else if (admin == _group.Self)
            SignAndApply(ChangeOf(member), now);
        else
            return GroupErrors.OnlyAdmin(admin);
        Advance(now);
        return null;
    }

    Change ChangeOf(IdentityRecord member) => new(member, Roster.TurnOf(member.Address) + 1);

    void SignAndApply(Change change, Instant now)
    {
        var said = Ratchet.SaidBy(change.Member.Address);
        Apply(new Act(change, said, null, _group.Keys.Sign([], Act.TextOf(Id, change, said))), isOwn: true, now);
        if (change.Adds)
            _renewal.Update(now);
    }

    void Apply(Act act, bool isOwn, Instant now)
    {
        var subject = act.Change.Member.Address;
        Roster.Apply(act);
        _departures.OnChange(subject, now);
        _group.Blamed.Remove(subject);
        if (act.Change.Adds)
        {
            Outbox.NoteIgnorant(subject);
            _group.Observer?.OnAdded(subject);
            _ballots.RepeatTo(subject);
        }
        // A new member that is replaying the history does not rebroadcast it.
        if (isOwn || Ratchet.Head is not null && IsMember)
            Outbox.PostRoster(isOwn ? Roster.Seats().Union([subject]) : [subject]);
        OnRosterChanged(act.Change.Adds && Admin is not null, now);
    }

    void OnRosterChanged(bool isAddition, Instant now)
    {
        _renewal.OnRosterChanged(isAddition, now);
        _forgetDue = Roster.Has(_group.Self) ? null : _forgetDue ?? now + _group.Settings.ForgetAfter;
        if (_forgetDue is null)
            return;
        _leaveDue = null;
        Ratchet.WelcomeAbsent();
        for (; !_waiting.IsEmpty; Unsent++)
            _waiting.Remove(_waiting.Items.First().Key);
    }

    void Advance(Instant now)
    {
        _areKeysStored = false;
        if (_ballots.IsStalled)
            _renewal.WantUpdate();
        _renewal.Advance(now);
        while (_ballots.Advance() is { } decided)
        {
            Apply(decided, isOwn: IsMember, now);
            _renewal.Advance(now);
        }
        SendWaiting(now);
        if (!_repair.Advance() && _renewal.Dkg is null)
            _renewal.BeginKey(now);
        if (now >= Ratchet.WelcomeDue)
            Ratchet.WelcomeAbsent();
        if (now >= _forgetDue)
            _forgetDue = null;
        Ratchet.Prune();
    }

    void SendWaiting(Instant now)
    {
        while (HasKey && !_waiting.IsEmpty && !Outbox.IsBusy && _group.Observer is not { IsHolding: true })
        {
            var (number, data) = _waiting.Items.First();
            Ratchet.Send(data);
            _waiting.Remove(number);
            if (Ratchet.Sending!.Chain.Count < _group.Settings.UpdateAfterMessages)
                continue;
            _renewal.Update(now);
            Ratchet.Prune();
            _areKeysStored = false;
        }
        if (_leaveDue is not null && (_waiting.IsEmpty || now >= _leaveDue))
        {
            SignAndApply(ChangeOf(_group.Keys.Record), now);
            _areKeysStored = false;
        }
    }

    void WriteKeys(CanonicalWriter writer)
    {
        writer.Time(_leaveDue);
        writer.Time(_forgetDue);
        writer.Each(_group.Blamed, static (w, blamed) =>
        {
            w.B32(blamed.Key.Hash);
            w.U8((byte)blamed.Value);
        });
        Ratchet.Write(writer);
        _renewal.Write(writer);
        _repair.Write(writer);
        _ballots.Write(writer);
    }

    Group RestoreKeys(ref CanonicalReader reader, IReadOnlyDictionary<string, byte[]> parts)
    {
        (_leaveDue, _forgetDue) = (reader.Time(), reader.Time());
        foreach (var (member, offence) in reader.Stored(static (ref r) => (r.Address(), (Offence)r.U8())))
            _group.Blame(member, offence);
        Ratchet.Restore(ref reader, parts);
        _renewal.Restore(ref reader);
        _repair.Restore(ref reader);
        _ballots.Restore(ref reader);
        return this;
    }
}

using System.Buffers.Binary;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Keeps a <see cref="Group"/> working when the state of any member is rolled back, whether or not that
/// member knows. Each packet carries a running hash of the letters before it, so its recipient notices when either end
/// has forgotten some, and asks for a resync. Senders keep their messages until they are acknowledged.
/// <para>A stored state is never trusted for sending: the first message after a start waits until another member has
/// confirmed the roster, and goes out in a new epoch.</para>
/// <para>The shell passes packets through here, and calls <see cref="Advance"/> after every input.</para>
/// </summary>
sealed class GroupSync : IGroupObserver
{
    const string LinkPart = "link/";

    /// <summary>A welcome is sent after one phase.</summary>
    const int WelcomePhases = 3;

    /// <summary>The pause between pings doubles, since each waits in the session of an absent member.</summary>
    const int PingPhases = 4, PingPhasesMax = 65_536;

    readonly GroupContext _membership;
    readonly StoredQueue _kept = new("kept");
    readonly SortedDictionary<IdentityAddress, PeerLink> _links = [];
    readonly SortedSet<IdentityAddress> _unstored = [];

    /// <summary>The running hash after the packet that is on offer to each session.</summary>
    readonly Dictionary<IdentityAddress, Bytes32> _offered = [];
    Hold? _hold;

    /// <param name="parts">What the group was restored from; null when it has just been joined.</param>
    public GroupSync(Group group, IReadOnlyDictionary<string, byte[]>? parts)
    {
        (Group, _membership) = (group, group.Membership);
        _membership.Observer = this;
        if (parts is null)
            return;
        _kept.Restore(parts);
        foreach (var part in parts.Where(static part => part.Key.StartsWith(LinkPart, StringComparison.Ordinal)))
        {
            var link = Fields.Split(part.Value, PeerLink.Read);
            _links[link.Peer] = link;
        }
        _hold = new(group.Ratchet.Sending, IsRolledBack: false);
    }

    public Group Group { get; }

    public bool IsHolding => _hold is not null;

    public Instant? Deadline => Peers.SelectMany(static link => new[] { link.ReportDue, link.WelcomeDue })
        .Append(_hold?.PingDue).Append(Group.Deadline).Min();

    public string? Trouble => _hold is { Pings: > 1 } && Group.HasWaiting
        ? "messages wait until another member is reachable"
        : Group.Trouble;

    Roster Roster => _membership.Roster;

    IEnumerable<PeerLink> Peers => _links.Values.Where(link => IsPeer(link.Peer));

    /// <summary>The node knows that its state may be an older copy: all members are asked at once.</summary>
    public void OnRolledBack() => _hold = new(Group.Ratchet.Sending, IsRolledBack: true);

    /// <summary>Sends a member a packet, by which it notices if it has forgotten letters or the whole group.</summary>
    public void Probe(IdentityAddress member, Instant now)
    {
        if (IsPeer(member))
            Edit(member).ReportBy(now);
    }

    /// <summary>Messages that were accepted before the user changes the roster go to the roster as it was.</summary>
    public void BeforeRosterChange(Instant now)
    {
        if (_hold is { IsRolledBack: false } && Group.HasWaiting)
            Release(now);
    }

    /// <summary>By this member's roster the two are not both members, but the roster may be outdated. The shell answers
    /// with <see cref="GroupPacket.AskBack"/>.</summary>
    public bool MustAskBack(IdentityAddress sender)
        => !IsPeer(sender) && _links.GetValueOrDefault(sender)?.Stage == LinkStage.Broken;

    public (byte[] Packet, long Last) PacketFor(IdentityAddress to)
    {
        var (letters, last) = Group.Outbox.LettersFor(to);
        var before = Edit(to).Sent;
        _offered[to] = letters.Aggregate(before, StreamPosition.Advance);
        return (GroupPacket.Join(Group.Id, [.. letters, new StreamPosition(before).Encode()]), last);
    }

    public void OnQueued(IdentityAddress to, long last, Instant now)
    {
        Edit(to).Sent = _offered[to];
        Group.OnQueued(to, last, now);
    }

    /// <returns>The first refusal of a letter; the other letters still count.</returns>
    public CommsError? OnPacket(IdentityAddress from, ReadOnlySpan<byte> packet, Instant now)
    {
        if (GroupPacket.GroupOf(packet) != Group.Id || GroupPacket.LettersOf(packet) is not { } letters)
            return CommsError.BadHeader;
        // An invitation, a request to be brought back, or a packet that was stored without a position.
        if (letters[^1] is not StreamPosition position)
            return Group.OnPacket(from, packet, now);
        if (IsStranger(from) && !_links.ContainsKey(from)
            && _links.Keys.Count(IsStranger) >= GroupSettings.MembersLimit)
            return CommsError.NotMember;
        var (link, mayAdvance) = (Edit(from), false);
        CommsError? first = null;
        foreach (var letter in Unseen(link, position, letters[..^1], now))
        {
            var error = On(link, letter, now);
            mayAdvance |= error is null && letter is not (GroupMessage or Report { Request: 0 });
            first ??= error;
        }
        if (mayAdvance)
            Group.OnDeadline(now);
        return first;
    }

    /// <summary>Sends what is due, and erases the messages that no member needs any more.</summary>
    public void Advance(Instant now)
    {
        if (_hold is { } hold && (hold.IsRolledBack || hold.Pings > 0 || Group.HasWaiting))
            Confirm(hold, now);
        var needless = long.MaxValue;
        foreach (var member in Roster.Members.Select(static member => member.Address).Where(IsPeer))
        {
            var link = _links.GetValueOrDefault(member) ?? Edit(member);
            AwaitWelcome(link, now);
            if (now >= link.ReportDue)
            {
                Edit(member).ReportDue = null;
                _membership.Post(member, new Report(link.LastRead, link.Request, _hold?.Ping ?? 0, link.Echo));
            }
            needless = Math.Min(needless, link.Acknowledged);
        }
        while (!_kept.IsEmpty && _kept.Items.First().Key is var oldest
            && (oldest <= needless || _kept.Bytes > _membership.Settings.QueueBytesMax))
            _kept.Remove(oldest);
    }

    public void Store(IParts parts)
    {
        Group.Store(parts);
        _kept.Store(parts);
        foreach (var peer in _unstored)
            parts.Put(LinkPart + peer.Hash, Fields.Join(_links[peer].Write));
        _unstored.Clear();
    }

    void IGroupObserver.OnSent(ulong id, ReadOnlySpan<byte> data)
        => _kept.Add([.. Fields.Join(writer => writer.U64(id)), .. data]);

    void IGroupObserver.OnRead(IdentityAddress from, ulong id) => Edit(from).LastRead = id;

    // A newcomer is never sent what was said before it came.
    void IGroupObserver.OnAdded(IdentityAddress member) => Edit(member).Acknowledged = _kept.Next - 1;

    void IGroupObserver.OnBringingBack(IdentityAddress member, Instant now)
    {
        var (link, ratchet) = (Edit(member), Group.Ratchet);
        _membership.Post(member, new Resync(ratchet.HasKey ? ratchet.Sending!.Chain : null));
        foreach (var (_, item) in _kept.Items.Where(item => item.Key > link.Acknowledged))
            _membership.Post(member, new Resent(IdOf(item), item[sizeof(ulong)..]));
        link.ReportBy(now);
    }

    /// <summary>A session may repeat its newest packet, after a crash with more letters at the end.</summary>
    List<QtrMessage> Unseen(PeerLink link, StreamPosition position, List<QtrMessage> letters, Instant now)
    {
        List<Bytes32> hashes = [position.Before];
        letters.ForEach(letter => hashes.Add(StreamPosition.Advance(hashes[^1], letter.Encode())));
        var seen = hashes.IndexOf(link.Received);
        link.Received = hashes[^1];
        if (seen >= 0)
            return letters[seen..];
        Break(link, now);
        return letters;
    }

    CommsError? On(PeerLink link, QtrMessage letter, Instant now)
    {
        if (letter is Report report)
            OnReport(link, report, now);
        else if (letter is Resync resync && IsPeer(link.Peer))
            OnResync(link, resync);
        else if (letter is Resent resent && link.Stage == LinkStage.Resynced && IsPeer(link.Peer))
        {
            Group.Deliver(link.Peer, resent.Data);
            link.LastRead = resent.Id;
            link.ReportBy(now + _membership.Phase);
        }
        else
            return letter is GroupSyncMessage ? CommsError.Replay : PassOn(link, letter, now);
        return null;
    }

    CommsError? PassOn(PeerLink link, QtrMessage letter, Instant now)
    {
        if (letter is Charter && link.IsBroken)
            link.Stage = LinkStage.Roster;
        // The peer leaves an epoch in which it could not be read.
        if (letter is SenderKey && Group.Ratchet.HoldsMessagesOf(link.Peer) && IsPeer(link.Peer))
            Break(link, now);
        if (letter is GroupMessage || link.IsBroken)
            link.ReportBy(now + _membership.Phase);
        if (link.IsBroken && !(link.Stage == LinkStage.Roster && letter is Charter or Act))
            return CommsError.EpochExpired;
        var error = Group.OnLetter(link.Peer, letter, now);
        if (error is not null && letter is GroupMessage or SenderKey && IsPeer(link.Peer))
            Break(link, now);
        return error;
    }

    void OnReport(PeerLink link, Report report, Instant now)
    {
        if (!IsPeer(link.Peer))
        {
            // The sender may have forgotten that one of the two has left.
            if (!IsStranger(link.Peer) && (report.Request != 0 || report.Ping != 0))
            {
                Group.Outbox.NoteIgnorant(link.Peer);
                Group.Outbox.PostRoster([link.Peer]);
            }
            return;
        }
        link.Acknowledged = Math.Max(
            link.Acknowledged, _kept.Items.FirstOrDefault(item => IdOf(item.Value) == report.LastRead).Key);
        if (report.Echo != 0 && report.Echo == _hold?.Ping)
            _hold.Answered.Add(link.Peer);
        if (report.Ping != 0 && report.Ping != link.Echo)
            (link.Echo, link.ReportDue) = (report.Ping, now);
        if (report.Request == 0 || report.Request == link.Served)
            return;
        link.Served = report.Request;
        Group.ResyncMember(link.Peer, now);
    }

    void OnResync(PeerLink link, Resync resync)
    {
        if (link.IsBroken && resync.Chain is { } chain)
            Group.Ratchet.Adopt(link.Peer, chain);
        (link.Stage, link.Request) = (link.IsBroken ? LinkStage.Resynced : LinkStage.InSync, 0);
    }

    void Break(PeerLink link, Instant now)
    {
        (link.Stage, link.Request, link.ReportDue, link.WelcomeDue) = (LinkStage.Broken, Draw(), now, null);
        Group.Ratchet.DropMessagesOf(link.Peer);
        // It may be the peer that has forgotten, even acts of its own.
        if (IsPeer(link.Peer))
            Group.Outbox.NoteIgnorant(link.Peer);
    }

    void AwaitWelcome(PeerLink link, Instant now)
    {
        var isHeld = Group.Ratchet.HoldsMessagesOf(link.Peer);
        if (isHeld && now >= link.WelcomeDue)
            Break(Edit(link.Peer), now);
        else if (isHeld && link.WelcomeDue is null)
            Edit(link.Peer).WelcomeDue = now + WelcomePhases * _membership.Phase;
        else if (!isHeld && link.WelcomeDue is not null)
        {
            Edit(link.Peer).WelcomeDue = null;
            link.ReportBy(now + _membership.Phase);
        }
    }

    void Confirm(Hold hold, Instant now)
    {
        var others = Roster.Seats().Where(IsPeer).ToList();
        if (others.Count == 0 || others.Exists(member => hold.Answered.Contains(member) && !_links[member].IsBroken))
            Release(now);
        else if (hold.PingDue is null || now >= hold.PingDue)
        {
            hold.Ping = hold.Pings == 0 ? Draw() : hold.Ping;
            var pauses = new ExponentialBackoff(PingPhases * _membership.Phase, PingPhasesMax * _membership.Phase);
            hold.PingDue = now + pauses.At(hold.Pings++);
            others.ForEach(member => Probe(member, now));
        }
    }

    void Release(Instant now)
    {
        var isChainStale = _hold!.Voice == Group.Ratchet.Sending;
        _hold = null;
        Group.Resume(isChainStale, now);
    }

    /// <summary>Both it and this node are members.</summary>
    bool IsPeer(IdentityAddress who) => who != _membership.Self && Roster.Has(who) && Roster.Has(_membership.Self);

    bool IsStranger(IdentityAddress who) => Roster.TurnOf(who) == 0;

    /// <summary>The link, which the next <see cref="Store"/> will write.</summary>
    PeerLink Edit(IdentityAddress peer)
    {
        _unstored.Add(peer);
        return _links.TryGetValue(peer, out var link) ? link : _links[peer] = new(peer);
    }

    ulong Draw() => IdOf(_membership.Entropy(sizeof(ulong))) | 1;

    static ulong IdOf(byte[] item) => BinaryPrimitives.ReadUInt64BigEndian(item);

    /// <summary>Own messages wait for a member's answer.</summary>
    /// <param name="Voice">Its chain may already have been used beyond the stored position.</param>
    sealed record Hold(SendingState? Voice, bool IsRolledBack)
    {
        public HashSet<IdentityAddress> Answered { get; } = [];

        public ulong Ping { get; set; }

        public int Pings { get; set; }

        public Instant? PingDue { get; set; }
    }
}

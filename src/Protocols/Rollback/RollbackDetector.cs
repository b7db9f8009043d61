using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Rollback;

/// <summary>The members at the head of a node's chain.</summary>
/// <param name="Known">The active members, and those that join, leave, are paused or were evicted.</param>
/// <param name="Changed">The frame in which the active members last changed.</param>
sealed record Membership(IReadOnlyList<Bytes32> Active, IReadOnlyList<Bytes32> Known, ulong Changed);

/// <summary>Detects that a node's journal is missing or older than it once was. The node writes a rising stamp to its
/// journal, and afterwards gives it to a marker outside the data folder and to the other members. A stamp that comes
/// back and is not in the journal proves a loss. A copied data folder counts as one too, since the copy may have been
/// made between two stamps.</summary>
/// <remarks>The caller stores <see cref="History"/> whenever <see cref="TakeUnsaved"/> says so, before it uses the
/// verdict, the marker or a request. Times are monotonic.</remarks>
/// <param name="key">Secret, and specific to this node and network.</param>
/// <param name="run">Random.</param>
/// <param name="dialsPeers">The settings name peers.</param>
sealed class RollbackDetector(Bytes32 self, ReadOnlyMemory<byte> key, ulong run, bool dialsPeers)
{
    /// <summary>How long further answers are awaited after the first. In a large network a node is not connected to a
    /// majority of the members.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>A learner may be a copy whose original still runs. This is how long a common peer needs to notice.
    /// </summary>
    public static readonly TimeSpan DuplicateWait = TimeSpan.FromSeconds(6);

    /// <summary>After a loss the counter skips every value that the lost history can have reached.</summary>
    const ulong CounterSkip = 1UL << 32;

    const string Missing = "its data is missing although the node has run before";

    const string AllMissing = Missing + ", and no member that answers has any; mount their disks or run `quil backup "
        + "restore` or `quil account restore`, or to start empty, delete state.marker beside a node's key and "
        + "restart it";

    readonly SortedDictionary<Bytes32, WitnessReply> _replies = [];
    Membership? _members;
    TimeSpan _startedAt;
    TimeSpan? _firstReplyAt;
    bool _isNew, _hadPeers, _isConfirmed, _isUnsaved, _hasDuplicate;

    /// <summary>Its data is missing, and so far that of every member that it has heard. It gives out no stamp, by which
    /// the others know the same of it. Such members must not agree on an empty state.</summary>
    bool _isBlank;

    public StateHistory History { get; private set; } = StateHistory.Empty;

    public StateMarker Marker => new(Stamp, _hadPeers);

    /// <summary>For a validator, whose bond is at stake and whose peers may be anyone: the check stays pending until
    /// an active member has answered.</summary>
    public bool NeedsWitness { get; init; }

    public bool KnowsMembers => _members is not null;

    /// <summary>A peer knows of a membership change that this node's chain has not reached, so a learner does not know
    /// yet from whom it must catch up.</summary>
    public bool AwaitsChain => (History.Learners & (StateParts.Shards | StateParts.Table)) != 0
        && _replies.Any(reply => IsCredible(reply) && reply.Value.MembersChanged > _members!.Changed);

    RollbackCounter Stamp => new(run, History.Counter, TagOf(run, History.Counter));

    bool IsOnlyMember => _members!.Active is [var only] && only == self;

    public static byte[] KeyOf(ReadOnlySpan<byte> nodeSeed, Bytes32 filter)
        => HMACSHA256.HashData(nodeSeed, [.. "qa/stamp"u8, .. filter.ToArray()]);

    /// <summary>Whether the node last ran as the only member of this network, so that nobody else has its data.
    /// </summary>
    public bool RanAlone(StateMarker marker) => IsAuthentic(marker.Stamp) && !marker.HasPeers;

    /// <param name="folderIdentity">0 if unknown.</param>
    /// <param name="isRestored">The journal is known to come from a backup.</param>
    public void Start(
        StateHistory stored, StateMarker marker, ulong folderIdentity, TimeSpan now, bool isRestored = false)
    {
        History = stored with { FolderIdentity = folderIdentity };
        (_isNew, _startedAt) = (stored.Runs.Count == 0, now);
        _hadPeers = IsAuthentic(marker.Stamp) && marker.HasPeers;
        if (ProvesLoss(marker.Stamp))
            OnLoss(marker.Stamp.Counter, _isNew && !isRestored ? Missing : "its data is older than at its last run");
        else if (isRestored)
            OnLoss(0, "its journal was restored from a backup");
        else if (stored.FolderIdentity != 0 && stored.FolderIdentity != folderIdentity && folderIdentity != 0)
            OnLoss(0, "its data folder is a copy or was restored from a backup");
        else
            Advance();
        _isBlank = _hadPeers && History.Reason == Missing && History.Learners.HasFlag(StateParts.Shards);
    }

    /// <summary>Makes the next stamp.</summary>
    public void Advance() => (History, _isUnsaved) = (History.Advance(run), true);

    public bool TakeUnsaved()
    {
        (var wasUnsaved, _isUnsaved) = (_isUnsaved, false);
        return wasUnsaved;
    }

    public void OnMembers(Membership members)
    {
        _members = members;
        if (!_isConfirmed && IsOnlyMember)
            return;
        _isUnsaved |= _hadPeers == IsOnlyMember;
        _hadPeers = !IsOnlyMember;
    }

    public bool HasHeard(Bytes32 peer) => _replies.ContainsKey(peer);

    /// <summary>Null if there is nothing to tell this peer or to learn from it.</summary>
    public WitnessRequest? RequestFor(Bytes32 peer)
    {
        var isHeard = _replies.TryGetValue(peer, out var reply);
        return !isHeard || (_members!.Known.Contains(peer) && reply.Stamp != Stamp) || AwaitsChain
            ? new WitnessRequest(reply.Stamp, _isBlank ? default : Stamp)
            : null;
    }

    /// <returns>Whether the reply differs from the peer's previous one, so that a new request may succeed.</returns>
    public bool OnReply(Bytes32 peer, WitnessReply reply, TimeSpan now)
    {
        var isNews = _replies.GetValueOrDefault(peer).Stamp != reply.Stamp;
        _replies[peer] = reply;
        // A stranger is no witness, but the only founder cannot tell one from a member that has joined since.
        if (!NeedsWitness && (IsOnlyMember || _members!.Known.Contains(peer)))
            _firstReplyAt ??= now;
        _isBlank &= !IsAuthentic(reply.Stamp);
        if (ProvesLoss(reply.Stamp) && !_hasDuplicate)
            OnLoss(reply.Stamp.Counter, $"member {peer.ToShortString()} remembers newer data than it has");
        return isNews && IsAuthentic(reply.Stamp);
    }

    public void OnDisconnected(Bytes32 peer) => _replies.Remove(peer);

    /// <summary>Acts as a witness. Only the first stamp of a run is stored at once; later ones are stored with this
    /// node's own next stamp.</summary>
    public WitnessReply Answer(Bytes32 peer, WitnessRequest request)
    {
        var known = History.Witnessed.FirstOrDefault(one => one.Member == peer).Stamp;
        _isBlank &= !_members!.Known.Contains(peer) || request.Next == default;
        if (!_members.Known.Contains(peer) || (known != default && known != request.Expected))
            return new WitnessReply(known, _members.Changed);
        _isUnsaved |= known.Run != request.Next.Run;
        History = History with
        {
            Witnessed = [.. History.Witnessed.Where(one => one.Member != peer && _members.Known.Contains(one.Member)),
                (peer, request.Next)],
        };
        return new WitnessReply(request.Next, _members.Changed);
    }

    /// <summary>Neither of two nodes with one key knows what the other signs and acknowledges. Both stay learners, and
    /// the survivor catches up once more when the other is gone.</summary>
    public void OnDuplicate(bool isRunning)
    {
        if (isRunning == _hasDuplicate)
            return;
        _hasDuplicate = isRunning;
        var newest = _replies.Values.Select(static reply => reply.Stamp).Where(IsAuthentic)
            .Select(static stamp => stamp.Counter).DefaultIfEmpty().Max();
        OnLoss(newest, isRunning ? "another node uses its key" : "another node has used its key");
    }

    /// <summary>Whether it is too early to sign again, because a duplicate could still be unnoticed.</summary>
    public bool MayHaveDuplicate(TimeSpan now)
        => _firstReplyAt is { } first ? now - first < DuplicateWait : _members is null || !IsOnlyMember;

    public void OnCaughtUp(StateParts parts, ulong episode)
    {
        if (_hasDuplicate || episode != History.Episode || (History.Learners & parts) == 0)
            return;
        var learners = History.Learners & ~parts;
        History = History with { Learners = learners, Reason = learners == StateParts.None ? "" : History.Reason };
        _isUnsaved = true;
    }

    public StateVerdict Judge(TimeSpan now)
    {
        if ((NeedsWitness ? _members?.Active : _members?.Known)?.Any(HasHeard) == true)
            _firstReplyAt ??= now;
        _isConfirmed = _members is not null && !AwaitsChain && !_isBlank && (_isConfirmed || HasHeardEnough(now));
        var check = _isConfirmed ? StateCheck.Confirmed
            : _members is null || IsOnlyMember || NeedsWitness ? StateCheck.Pending
            : StateCheck.Local;
        var reason = _isBlank && _replies.Count > 0 ? AllMissing : History.Reason;
        return new StateVerdict(check, History.Learners, History.Episode, reason);
    }

    bool HasHeardEnough(TimeSpan now)
    {
        if (!IsOnlyMember)
        {
            return now - _firstReplyAt >= Grace
                || _members!.Active.Count(one => one == self || _replies.ContainsKey(one)) > _members.Active.Count / 2;
        }
        // The only founder is a majority of the genesis, but the network may have grown since. A peer that knows of no
        // change may be empty too.
        if ((!_isNew && History.Learners == StateParts.None)
            || _replies.Any(reply => IsCredible(reply) && reply.Value.MembersChanged > 0))
            return true;
        return !_hadPeers && (!dialsPeers || now - _firstReplyAt >= Grace || now - _startedAt >= 2 * Grace);
    }

    void OnLoss(ulong counter, string reason)
    {
        var floor = Math.Max(counter, History.Counter) + CounterSkip;
        History = History with { Floor = floor, Learners = StateParts.All, Episode = run ^ floor, Reason = reason };
        _isConfirmed = false;
        Advance();
    }

    bool IsCredible(KeyValuePair<Bytes32, WitnessReply> reply)
        => _members!.Known.Contains(reply.Key) || IsAuthentic(reply.Value.Stamp);

    bool ProvesLoss(RollbackCounter stamp) => !History.Includes(stamp) && IsAuthentic(stamp);

    bool IsAuthentic(RollbackCounter stamp)
        => CryptographicOperations.FixedTimeEquals(stamp.Tag.ToArray(), TagOf(stamp.Run, stamp.Counter).ToArray());

    Bytes32 TagOf(ulong ofRun, ulong counter)
    {
        Span<byte> message = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(message, ofRun);
        BinaryPrimitives.WriteUInt64BigEndian(message[8..], counter);
        return new Bytes32(HMACSHA256.HashData(key.Span, message));
    }
}

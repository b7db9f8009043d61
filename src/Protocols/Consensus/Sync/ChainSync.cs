using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The state machine of chain synchronisation. It tracks each peer's head and, when a peer is ahead, starts a
/// <see cref="SyncRun"/>, one at a time. Feed it events, and execute the effects from <see cref="TryTake"/> in
/// order.</summary>
/// <param name="reelFrames">The maximum reorg depth, in frames.</param>
/// <param name="randomBytes">A source of unpredictable bytes.</param>
sealed class ChainSync(Genesis genesis, int reelFrames, Func<int, byte[]> randomBytes, PulseWindow line)
{
    /// <summary>The timeout of a request to a peer.</summary>
    public static readonly TimeSpan RequestDeadline = TimeSpan.FromSeconds(5);

    /// <summary>A lag of up to this many frames or pulses is left to gossip.</summary>
    const ulong AheadMin = 2;

    /// <summary>How many selectors of local frames are remembered.</summary>
    const int KnownMax = 256;

    /// <summary>How long a new node looks for a snapshot before it replays the frames instead.</summary>
    static readonly TimeSpan SnapshotPatience = TimeSpan.FromSeconds(40);

    readonly Bytes32 _genesis = genesis.FirstSelector();
    readonly SortedDictionary<PeerId, SyncPeer> _peers = [];
    readonly RecentHashes _known = new(KnownMax);
    readonly Queue<SyncEffect> _effects = new();
    FrameNode? _head;
    SyncRun? _run;
    StartSought? _snapshotSearch;
    SeekStart? _poll;
    Instant _soughtSince;
    bool _replaysAll;

    /// <summary>This node knows of no other member.</summary>
    bool _isAlone;

    /// <summary>No peer still has the frames that this node needs next.</summary>
    bool _isStuck;
    Instant _pausedUntil;

    /// <summary>The highest final and justified checkpoints.</summary>
    Checkpoint _final = new(0, genesis.FirstSelector()), _justified = new(0, genesis.FirstSelector());

    /// <summary>To be set before each input.</summary>
    public Instant Now { internal get; set; }

    /// <summary>Added to <see cref="Now"/>, which times the deadlines, to compare it with timestamps.</summary>
    internal TimeSpan CalendarOffset { get; set; }

    /// <summary>What a validator's light client has verified; null at a member.</summary>
    internal TrustedCheckpoint? Trusted { get; set; }

    /// <summary>Null applies the rules of an open market everywhere.</summary>
    internal SnapshotTrust? Trust { get; init; }

    /// <summary>The journal is missing or rolled back, so the network may have members that it does not name.</summary>
    internal bool HasLostState { get; set; }

    internal int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;

    /// <summary>When <see cref="OnDeadline"/> is due.</summary>
    public Instant? Deadline => _run?.Deadline;

    public int Peers => _peers.Count;

    /// <summary>The status that this node sends to its peers.</summary>
    public SyncStatus Own => new(genesis.Filter, 0, _genesis, _head!.Number, _head.Selector, _head.Header.MmrRoot,
        line.Newest.Number);

    public SyncState State
    {
        get
        {
            SyncPeer[] members = [.. _peers.Where(pair => IsMember(pair.Key) && !pair.Value.IsForeign)
                .Select(static pair => pair.Value)];
            var awaited = members.Length > 0 || _isAlone ? members : [.. Credible.Where(peer => !peer.IsForeign)];
            var best = Credible.Where(peer => !IsHeadKnown(peer.Status))
                .Select(peer => peer.HeadToReach).DefaultIfEmpty().Max();
            var behind = _head is null || best <= _head.Number ? 0 : best - _head.Number;
            var settled = _head is not null && (awaited.Length == 0 || awaited.Any(peer => peer.Status is not null));
            var state = _snapshotSearch is { } sought && _run is null && !SkipsHistory
                ? new SyncState(settled, behind, sought.Text(_head!.Number + 1), _isStuck)
                : new SyncState(settled, behind, !settled ? "asking peers for their heads"
                    : _run?.Text ?? (behind > AheadMin ? $"{behind} frames behind" : ""));
            return state with { HasAnswer = members.Any(peer => peer.Status is not null) };
        }
    }

    /// <summary>The newest seats that this node knows; null until consensus is open.</summary>
    IReadOnlyList<Bytes32>? Seats => Trusted is { } trusted && trusted.At.Number > _head?.Number ? trusted.Keys
        : _head is { State.Validators: { IsOpen: true } open } ? open.Committee.Keys : null;

    IEnumerable<SyncPeer> Credible => _peers.Where(pair => IsCredible(pair.Key)).Select(static pair => pair.Value);

    /// <summary>Anyone can connect and claim to be ahead. That must neither keep this node from leading, nor from
    /// syncing with a member.</summary>
    bool IsCredible(PeerId peer) => IsMember(peer) || NeedsStrangers;

    /// <summary>Whether peers that are unknown here may be the only members left, since they joined after this node's
    /// head. A node in that position could not lead without them, so they cannot make it worse.</summary>
    bool NeedsStrangers => Seats is null && (!_isAlone || HasLostState || _head!.Number == 0)
        && !_peers.Values.Any(static peer => peer is { IsMember: true, Status: not null });

    bool IsMember(PeerId peer) => Seats is null ? Find(peer)?.IsMember == true : !LacksSeat(peer);

    /// <summary>Whether consensus is open, and the peer has no seat.</summary>
    internal bool LacksSeat(PeerId peer)
        => Seats is { } seats && !(peer.Ed25519Key() is { } key && seats.Contains(key));

    void ReviewMembers()
    {
        if (_head is null)
            return;
        var others = Trust?.OthersAt(genesis, _head) ?? [.. ExpectedMembers.OtherThan(Bytes32.Zero, genesis, _head)
            .Select(static member => member.PublicKey)];
        _isAlone = others.Count == 0;
        foreach (var (id, peer) in _peers)
            peer.IsMember = id.Ed25519Key() is { } key && others.Contains(key);
    }

    public bool TryTake(out SyncEffect effect) => _effects.TryDequeue(out effect!);

    // Local events.

    /// <summary>The chain has been recovered from the journal.</summary>
    /// <param name="nodes">The frames of its reel.</param>
    public void OnReady(FrameNode head, IEnumerable<FrameNode> nodes)
    {
        FrameNode[] held = [.. nodes.OrderBy(node => node.Number)];
        foreach (var node in held.TakeLast(KnownMax))
            _known.Add(node.Selector);
        (_head, Oldest) = (head, held[0].Number);
        Trust?.OnRecovered(head);
        ReviewMembers();
        Report();
    }

    public void OnHead(HeadChange change)
    {
        _head = change.To;
        Oldest = Math.Max(Oldest, Math.Max(_head.Number, (ulong)reelFrames) - (ulong)reelFrames);
        foreach (var node in change.Applied)
            _known.Add(node.Selector);
        ReviewMembers();
        Report();
    }

    public void OnVotes(Checkpoint final, Checkpoint justified) => (_final, _justified) = (final, justified);

    /// <summary>The master clock advanced.</summary>
    public void OnPulse(PulseWindow newer)
    {
        line = newer;
        _run?.OnPulse();
    }

    /// <summary>The oldest frame that this node keeps; frame 0 is always known.</summary>
    public void OnKept(ulong frame) => KeptFrom = frame;

    /// <summary>A frame with an unknown parent arrived.</summary>
    public void OnParentMissing(PeerId? source)
    {
        if (source is not { } peer || Find(peer) is not { } known || !IsCredible(peer))
            return;
        known.SentOrphan = true;
        if (CanStartRun && known.IsUsable(Now) && HasNeededHistory(known))
            Start(peer, known.Status!);
    }

    /// <summary>The search for a snapshot made progress.</summary>
    public void OnSought(StartSought sought)
    {
        if (_snapshotSearch is null)
            return;
        _snapshotSearch = sought;
        Report();
    }

    // Peer status.
    public void OnPeer(PeerId peer)
    {
        _peers.TryAdd(peer, new SyncPeer());
        ReviewMembers();
        Ask(peer, new StatusRequest(Own));
        Report();
    }

    public void OnPeerGone(PeerId peer)
    {
        _peers.Remove(peer);
        _run?.OnFailed(peer, "the peer disconnected", isGone: true);
        Report();
    }

    public void AskAll()
    {
        // The directory and a recovery can change while the head stands still.
        ReviewMembers();
        foreach (var peer in _peers.Keys)
            Ask(peer, new StatusRequest(Own));
    }

    public void OnStatus(PeerId from, SyncStatus status)
    {
        if (!_peers.TryGetValue(from, out var peer))
            return;
        peer.On(status, genesis.Filter, _genesis, Now);
        if (IsHeadKnown(peer.Status))
            (peer.IsNew, peer.SentOrphan) = (false, false);
        StartRunIfBehind();
        Report();
    }

    /// <summary>Whether a run may start. After a snapshot is installed, the chain is briefly ahead of the master
    /// clock.</summary>
    bool CanStartRun => _run is null && _pausedUntil <= Now && KeptFrom is not null && _head is not null
        && line.Next > _head.Header.MasterNumber;

    void StartRunIfBehind()
    {
        if (_run is not null && !IsCredible(_run.Peer) && Credible.Any(IsWorthRun))
            End();
        if (!CanStartRun)
            return;
        foreach (var (id, peer) in _peers.OrderByDescending(
            pair => (IsCredible(pair.Key), pair.Value.Status?.HeadNumber ?? 0)))
        {
            if (Trusted?.At.Number > _head!.Number && !IsCredible(id))
                break;
            if (!IsWorthRun(peer))
                continue;
            peer.SentOrphan = false;
            Start(id, peer.Status!);
            return;
        }
        UpdateSnapshotSearch();
    }

    bool IsWorthRun(SyncPeer peer)
        => peer.IsUsable(Now) && HasNeededHistory(peer) && HasMore(peer.Status!, IsMissedByGossip(peer));

    /// <summary>Asks the members for a snapshot if no peer still has the next frames, or the frames needed to compare
    /// two branches.</summary>
    void UpdateSnapshotSearch()
    {
        var ahead = Credible.Where(peer => peer.HeadToReach > _head!.Number + AheadMin).ToArray();
        _isStuck = ahead.Length > 0 && !ahead.Any(HasNeededHistory);
        var isSought = _isStuck || Credible.Any(peer => peer.IsOnUnverifiableFork);
        if (_snapshotSearch is null)
            _soughtSince = Now;
        _replaysAll |= Now - _soughtSince >= SnapshotPatience;
        var poll = isSought ? NewPoll() : null;
        if (poll?.AsksSameAs(_poll) ?? _poll is null)
            return;
        _poll = poll;
        _snapshotSearch = isSought ? new StartSought(0, 0) : null;
        Emit(poll ?? new SeekStart(null));
        if (_isStuck && !PrefersSnapshot)
            Emit(new FramesGone(_head!.Number + 1, ahead.Min(peer => peer.FramesFrom)));
    }

    SeekStart NewPoll()
    {
        var poll = new SeekStart(Head.State.Ring) { Seats = Seats };
        if (poll.Seats is not null || Trust?.MembersAt(Head) is not { } members)
            return poll;
        var polled = !_isStuck || Now - _soughtSince < SnapshotTrust.Grace ? members : SnapshotTrust.Narrow(
            members, key => StatusOf(key) is not null, key => StatusOf(key)?.HeadNumber > Head.Number + AheadMin);
        // The votes of the last checkpoints may be missing from a branch that continues them.
        var slack = Math.Min(Head.State.Final, 2 * (ulong)Profile.CheckpointFrames);
        return poll with { Trusted = polled, FinalMin = polled.Length < members.Length ? Head.State.Final - slack : 0 };
    }

    SyncStatus? StatusOf(Bytes32 member) => Find(PeerId.FromEd25519(member.ToArray()))?.Status;

    /// <summary>Whether the peer has what gossip will not bring: more frames or pulses, or a branch of its own, which
    /// may be heavier without being longer.</summary>
    bool HasMore(SyncStatus status, bool isMissed) => status.MasterNumber > line.Newest.Number + AheadMin
        || (!IsHeadKnown(status) && (status.HeadNumber > _head!.Number + (isMissed ? 0 : AheadMin)
            || (status.HeadNumber <= _head.Number && status.HeadNumber + KnownMax / 2 > _head.Number)));

    /// <summary>Whether even a short lead of the peer must be fetched. Gossip neither repeats old frames nor forwards
    /// orphans, so a head that has not arrived within a slot will not come.</summary>
    bool IsMissedByGossip(SyncPeer peer) => peer.IsNew || peer.SentOrphan
        || Now - peer.HeadSince >= TimeSpan.FromMilliseconds(genesis.Profile.SlotMilliseconds) + RequestDeadline;

    /// <summary>Whether the peer's head is already known. If it is not on this node's branch, it lost the
    /// vote.</summary>
    bool IsHeadKnown(SyncStatus? status) => status is not null && _known.Contains(status.HeadSelector);

    /// <summary>Whether the peer's retained history connects to this node's.</summary>
    bool HasNeededHistory(SyncPeer peer)
        => !PrefersSnapshot && peer.FramesFrom <= _head!.Number && peer.PulsesFrom <= line.Next;

    /// <summary>The seats have a snapshot well ahead of this validator. Unlike old frames, it cannot have been made up
    /// by former validators.</summary>
    bool PrefersSnapshot => SkipsHistory
        || Trusted?.At.Number > _head!.Number + (ulong)(reelFrames + (2 * ConsensusLimits.SnapshotFrames));

    /// <summary>A node with an empty journal takes the members' snapshot, so that the time of a join does not depend on
    /// how many frames they retain.</summary>
    bool SkipsHistory => _head is { Number: 0 } && !_replaysAll && Trust is { IsArchive: false }
        && Trust.MembersAt(_head) is { } members
        && members.Any(key => StatusOf(key)?.HeadNumber > (ulong)(reelFrames + (2 * SnapshotFrames)));

    void Start(PeerId peer, SyncStatus target)
    {
        _run = new SyncRun(this, peer, target);
        _run.Begin();
        Report();
    }

    // Replies that a run waits for.
    public void OnReply(PeerId from, SyncMessage? message)
    {
        if (message is StatusReply status)
            OnStatus(from, status.Status);
        else
            _run?.OnReply(from, message);
    }

    public void OnRange(RangeAnswered answered) => _run?.OnRange(answered);

    public void OnSecond(SecondAnswered answered) => _run?.OnHedgedReply(answered);

    /// <summary>A peer gave no answer.</summary>
    public void OnFailed(PeerId to, string reason) => _run?.OnFailed(to, reason, isGone: false);

    public void OnDeadline() => _run?.OnDeadline();

    /// <summary>Old selectors are read from the journal, so this may answer an outdated request.</summary>
    public void OnSelectors(BranchSelectors mine) => _run?.OnSelectors(mine);

    /// <summary>The requested local frames have been pruned.</summary>
    public void OnOwnGone() => _run?.OnLocalFramesPruned();

    public void OnRefused(MastersRefused refused) => _run?.OnRefused(refused);

    public void OnJudged(FrameValidated judged) => _run?.OnJudged(judged);

    /// <summary>One of the journals has stored everything up to this frame.</summary>
    public void OnStored(ulong number) => _run?.OnStored(number);

    public void OnJudging(BranchJudging judging) => _run?.OnJudging(judging);

    public void OnJudged(BranchValidated judged) => _run?.OnJudged(judged, _final, _justified);

    public void OnRefused(BranchRefused refused) => _run?.OnRefused(refused);

    // State that a run reads.
    internal ConsensusProfile Profile => genesis.Profile;

    internal int ReelFrames => reelFrames;

    internal FrameNode Head => _head!;

    internal PulseWindow Pulses => line;

    /// <summary>Number of the oldest frame that the reel holds.</summary>
    internal ulong Oldest { get; private set; }

    /// <summary>Number of the oldest frame in the journal; null until the journal has been read.</summary>
    internal ulong? KeptFrom { get; private set; }

    internal byte[] Draw(int bytes) => randomBytes(bytes);

    internal SyncPeer? Find(PeerId peer) => _peers.GetValueOrDefault(peer);

    /// <summary>The peers that may help, witness or take over a run.</summary>
    internal IEnumerable<KeyValuePair<PeerId, SyncPeer>> OtherUsablePeers(PeerId peer)
        => _peers.Where(other => other.Key != peer && other.Value.IsUsable(Now) && IsCredible(other.Key));

    /// <summary>The other usable peers whose head is unknown here and whose history connects to this node's.</summary>
    internal IEnumerable<KeyValuePair<PeerId, SyncPeer>> OtherPeersAhead(PeerId peer)
        => OtherUsablePeers(peer).Where(other => HasNeededHistory(other.Value) && !IsHeadKnown(other.Value.Status));

    internal void MarkKnown(Bytes32 selector) => _known.Add(selector);

    internal void Emit(SyncEffect effect) => _effects.Enqueue(effect);

    // How a run ends.
    internal void Finish(PeerId peer)
    {
        Find(peer)?.OnDone();
        Ask(peer, new StatusRequest(Own));
        End();
    }

    internal void Fail(PeerId blamed, string reason, bool isFault = false)
    {
        Emit(new SyncFailed(blamed, reason));
        Find(blamed)?.BackOff(Now, isFault);
        End();
    }

    /// <summary>Ends the run. The next one may start a slot later.</summary>
    internal void Pause()
    {
        _pausedUntil = Now + TimeSpan.FromMilliseconds(genesis.Profile.SlotMilliseconds);
        End();
    }

    /// <summary>Switches to another peer, if one has this frame.</summary>
    internal bool TryReplace(PeerId slow, ulong frame)
    {
        if (!OtherUsablePeers(slow).Any(other => HasNeededHistory(other.Value) && other.Value.HeadToReach >= frame))
            return false;
        Find(slow)?.MarkSlow(Now);
        End();
        StartRunIfBehind();
        return true;
    }

    void End()
    {
        _run = null;
        Report();
    }

    void Ask(PeerId peer, SyncMessage question) => Emit(new AskPeer(peer, question));

    void Report() => Emit(State);
}

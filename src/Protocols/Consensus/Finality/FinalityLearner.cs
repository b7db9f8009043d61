using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Rebuilds the <see cref="VoteFloor"/> of a member whose journal is missing or rolled back, from what its
/// peers hold. A peer is matched once this node has a head that the peer reported, and its justified checkpoint. A
/// majority is not enough: a single member that holds an earlier vote or frame can prove a contradiction.</summary>
/// <param name="known">Selectors of recent frames that this node has.</param>
sealed class FinalityLearner(Genesis genesis, Bytes32 self, Finality finality, RecentHashes known)
{
    /// <summary>Polls during which peers that are not known as members are waited for. They may be members of a newer
    /// state, but anybody can connect and stay silent.</summary>
    public const int PatiencePolls = 30;

    /// <summary>Replies kept per peer: on a slow link its newest head is always ahead of this node's.</summary>
    const int RepliesMax = 4;

    /// <summary>Polls for which a node that knows no other member waits for peers to connect.</summary>
    const int ConnectPolls = 5;

    const int NamesMax = 4;

    readonly SortedDictionary<PeerId, Queue<VotesReply>> _open = [];
    readonly HashSet<PeerId> _matched = [];
    VoteFloor _floor = new(0, 0);
    ulong _longest;
    int _polls;

    /// <summary>The first head that was made after the loss.</summary>
    ulong? _firstNew;

    /// <summary>What it waits for, for the operator.</summary>
    public string Reason { get; private set; } = "asking its peers";

    /// <summary>Call once per slot. Returns the peers to ask.</summary>
    public IReadOnlyList<PeerId> Poll(IReadOnlyCollection<PeerId> connected)
    {
        _polls++;
        foreach (var gone in _open.Keys.Except(connected).ToArray())
            _open.Remove(gone);
        _matched.IntersectWith(connected);
        foreach (var peer in connected.Except(_matched))
            _open.TryAdd(peer, []);
        return [.. _open.Keys];
    }

    public void OnReply(PeerId from, VotesReply reply)
    {
        if (reply.Head.Selector.IsZero || !_open.TryGetValue(from, out var replies))
            return;
        replies.Enqueue(reply);
        if (replies.Count > RepliesMax)
            replies.Dequeue();
    }

    /// <summary>The floor to store, once it is safe to sign again; null until then.</summary>
    /// <param name="isRecent">The head was made about now.</param>
    /// <param name="isBehind">Sync knows of a longer chain.</param>
    /// <param name="began">When the loss was detected; nothing has been signed since.</param>
    public VoteFloor? Check(FrameNode head, bool isRecent, bool isBehind, Instant began)
    {
        _firstNew = head.Header.Timestamp > began + genesis.Profile.TimestampAheadMax ? _firstNew ?? head.Number : null;
        Match(head);
        Member[] members = [.. ExpectedMembers.OtherThan(self, genesis, head)];
        Member[] missing = [.. members.Where(member => !_matched.Contains(PeerOf(member)))];
        // A founder on an empty disk knows no other member, and learns of them only from the longer chain.
        if (isBehind || (members.Length == 0 && _longest > head.Number))
            return Wait("fetching the longer chain of its peers");
        // Strangers need not answer, and any of them may hold a forgotten vote.
        if (head.State.Validators.IsOpen && head.State.Validators.Committee.Seats.Any(static seat => !seat.IsFounder))
            return Wait("consensus is open, so this key never signs again; its seats pass to other validators");
        // A recovery shows that there is a chain, and members may have joined it since.
        if (members.Length == 0 && _matched.Count == 0
            && (genesis.Recovery is null ? _polls <= ConnectPolls : head.Number == 0 || _polls <= PatiencePolls))
            return Wait("waiting for a peer that may have a longer chain");
        // Without this node's vote a quorum has moved on, and no branch that it may have signed can grow any more.
        var isOvertaken = finality.Justified.Number > _firstNew && known.Contains(finality.Justified.Selector);
        var isBystander = isRecent && !MemberRules.IsVoter(self, head.State);
        if (missing.Length == members.Length || !(isOvertaken || isBystander))
        {
            if (missing.Length > 0)
            {
                var names = string.Join(", ", missing.Take(NamesMax).Select(one => one.Address.ToShortString()));
                return Wait($"waiting for {missing.Length} of the members ({names}); start them, or see "
                    + "`quil shard recover` if they are lost");
            }
            if (_open.Count > 0 && _polls <= PatiencePolls)
                return Wait("asking its peers");
        }
        // One more checkpoint covers a vote that was still in transit.
        return _floor.Max(new(finality.HighestProved, head.Number + (ulong)genesis.Profile.CheckpointFrames));
    }

    void Match(FrameNode head)
    {
        foreach (var (peer, replies) in _open.Where(pair => pair.Value.Count > 0).ToArray())
        {
            var newest = replies.Last();
            _longest = Math.Max(_longest, replies.Peek().Head.Number);
            if (newest.Vote is { } vote && vote.Target.Number > _floor.Target && finality.IsOwn(vote, head.State.Ring))
                _floor = _floor.Max(VoteFloor.Of(vote));
            if (replies.LastOrDefault(reply => known.Contains(reply.Head.Selector)) is not { } reached
                || (reached.Proof is { } proof && !finality.TryLearn(proof)))
                continue;
            _open.Remove(peer);
            _matched.Add(peer);
        }
    }

    VoteFloor? Wait(string reason)
    {
        Reason = reason;
        return null;
    }

    static PeerId PeerOf(Member member) => PeerId.FromEd25519(member.PublicKey.ToArray());
}

using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/work: answers this node's challenges by asking its shards, signs and publishes the
/// answers, verifies those of others before it keeps them, and fetches or recomputes the bodies that a frame needs.
/// </summary>
sealed class WorkActor : ReceiveActor, IWithTimers, IInspectable, IHasPools
{
    /// <summary>Recent frames kept for verifying the answers to their challenges.</summary>
    public const int NodesHeld = 64;

    /// <summary>Proofs that came before the frame they answer.</summary>
    const int EarlyMax = 128;

    /// <summary>Frames that wait for bodies at once.</summary>
    const int NeedsMax = 64;

    /// <summary>Peers asked for one body before the frame has to wait.</summary>
    const int FetchesMax = 3;

    static readonly TimeSpan FetchDeadline = TimeSpan.FromSeconds(2);
    static readonly TimeSpan AuditDeadline = TimeSpan.FromSeconds(5);
    static readonly TimeSpan EarlyTime = TimeSpan.FromSeconds(2);

    readonly ChainSettings _settings;
    readonly ConsensusProfile _profile;
    readonly string _topic;
    readonly WorkPool _pool;
    readonly Dictionary<Bytes32, FrameNode> _nodes = [];
    readonly Queue<Bytes32> _nodeOrder = new();
    readonly List<Early> _early = [];
    readonly Dictionary<Bytes32, PendingBodies> _needs = [];
    readonly SortedSet<PeerId> _peers = [];
    FrameNode? _head;

    public WorkActor(ChainSettings settings)
    {
        _settings = settings;
        _profile = settings.Genesis.Profile;
        _pool = new WorkPool(settings.Identity.Address);
        _topic = TopicNames.Work(settings.Genesis);
        Receive<ReelReady>(OnReady);
        Receive<NodeJoined>(joined => OnNode(joined.Node));
        Receive<FollowHead>(head => OnHead(head.Change.To));
        Receive<StorageProved>(OnProved);
        Receive<StorageMissing>(missing => ChainLog.StorageMissing(
            Context, missing.ShardId, missing.Frame, missing.Reason));
        Receive<Candidate>(OnCandidate);
        Receive<SubmitWork>(submit => Take(submit.Proof));
        Receive<CutWork>(cut => Sender.Tell(new WorkCut(cut.Challenge, _pool.Cut(cut.Challenge.Selector))));
        Receive<RequireWork>(Require);
        Receive<FindWork>(find => Sender.Tell(new WorkReply(_pool.Find(find.BodyDigest))));
        Receive<BodyAnswered>(OnAnswered);
        Receive<Recomputed>(OnRecomputed);
        Receive<Published>(_ => { });
        Receive<PublishFailed>(_ => { });
        Receive<DropEarly>(_ => ForgetEarly());
        Receive<PeerList>(list => _peers.UnionWith(list.Items.Select(peer => peer.Id)));
        Receive<PeerConnected>(peer => _peers.Add(peer.Peer));
        Receive<PeerDisconnected>(peer => _peers.Remove(peer.Peer));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public void Measure(PoolGauge gauge)
    {
        gauge("challenges", _nodes.Count, NodesHeld);
        gauge("early proofs", _early.Count, EarlyMax);
        gauge("frames that wait for bodies", _needs.Count, NeedsMax);
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["proofs"] = $"{_pool.Count}",
        ["bytes"] = $"{_pool.Bytes}",
        ["early"] = $"{_early.Count}",
        ["waiting frames"] = $"{_needs.Count}",
    };

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(PeerConnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        _settings.Net.Tell(new GetPeers());
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    void OnReady(ReelReady ready)
    {
        var recent = new Stack<FrameNode>();
        for (var node = ready.Head; node is not null && recent.Count < NodesHeld;
            node = ready.Nodes.GetValueOrDefault(node.Header.ParentSelector))
            recent.Push(node);
        foreach (var node in recent)
            OnNode(node);
        _settings.Topics.Tell(new JoinTopic(_topic, Self));
        OnHead(ready.Head);
    }

    void OnNode(FrameNode node)
    {
        if (!_nodes.TryAdd(node.Selector, node))
            return;
        _nodeOrder.Enqueue(node.Selector);
        if (_nodeOrder.Count > NodesHeld)
            _nodes.Remove(_nodeOrder.Dequeue());
        foreach (var early in _early.Where(early => early.Proof.Selector == node.Selector).ToArray())
        {
            _early.Remove(early);
            Answer(early.Ticket, early.Topic, Judge(early.Proof, early.From));
        }
    }

    /// <summary>Answers the new head's challenges, unless the head is too old for the next leader to use the
    /// proofs.</summary>
    void OnHead(FrameNode head)
    {
        _head = head;
        var age = Clock.Now(Context.System) - head.Header.Timestamp;
        if (age > TimeSpan.FromMilliseconds(4 * _profile.SlotMilliseconds))
            return;
        var shards = Context.System.ActorSelection(_settings.ShardsPath);
        foreach (var (shard, prover) in WorkRules.Challenges(head, _profile))
        {
            if (prover.Address != _settings.Identity.Address
                || _pool.Answers(head.Selector, prover.Address, shard.Entry.ShardId))
                continue;
            shards.Tell(ChallengeOf(head, shard, prover.Address), Self);
        }
    }

    ProveStorage ChallengeOf(FrameNode frame, ShardCommit shard, Bytes32 prover)
    {
        var size = ProofSize.At(frame.State, _profile);
        return new(frame.Number, frame.Selector, FrameBeacon.OfChallenge(frame), shard.Entry, shard.Cut, prover,
            frame.Header.Filter, size.Chunks, size.IndexEntries);
    }

    void OnProved(StorageProved proved)
    {
        var challenge = _nodes.Values.FirstOrDefault(node => node.Number == proved.Frame
            && node.State.Shards.TryGetValue(proved.ShardId, out var shard)
            && shard.Entry.ChunkRoot == proved.Body.Root);
        if (_head is not null && _head.Number == proved.Frame)
            challenge = _head;
        if (challenge is null)
            return;
        var identity = _settings.Identity;
        var proof = WorkRules.Answer(challenge, identity.Address, proved.Body, proved.Index.Span, _profile)
            .Signed(identity.Seed, _settings.Signatures);
        // An answer names only the frame's number. One for a sibling that was the head must not count as a bad proof.
        if (_nodes.Values.Count(node => node.Number == proved.Frame) > 1
            && WorkRules.Check(proof, challenge, _profile, _settings.Signatures) != WorkReject.None)
            return;
        if (Take(proof) == WorkReject.None)
            _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(proof)));
    }

    void OnCandidate(Candidate candidate)
    {
        if (!Canonical.TryRead<WorkProof>(candidate.Data.Span, out var proof) || proof.Segments.Count != 1)
        {
            Context.System.EventStream.Publish(new WorkVerified(candidate.From, WorkFinding.WrongProof));
            Answer(candidate.Ticket, Sender, Verdict.Reject);
            return;
        }
        if (!_nodes.ContainsKey(proof.Selector) && _early.Count < EarlyMax)
        {
            _early.Add(new(proof, candidate.From, candidate.Ticket, Sender, Clock.Steady(Context.System) + EarlyTime));
            Timers.StartSingleTimer(nameof(DropEarly), DropEarly.Instance, EarlyTime);
            return;
        }
        Answer(candidate.Ticket, Sender, Judge(proof, candidate.From));
    }

    void ForgetEarly()
    {
        var now = Clock.Steady(Context.System);
        foreach (var early in _early.Where(early => early.Until <= now).ToArray())
        {
            _early.Remove(early);
            Answer(early.Ticket, early.Topic, Verdict.Ignore);
        }
        if (_early.Count > 0)
            Timers.StartSingleTimer(nameof(DropEarly), DropEarly.Instance, EarlyTime);
    }

    /// <summary>Verifies a proof and keeps it. Late and Duplicate are nobody's fault.</summary>
    WorkReject Take(WorkProof proof)
    {
        if (!_nodes.TryGetValue(proof.Selector, out var challenge)
            || (_head is not null && challenge.Number + 1 < _head.Number && !IsNeeded(proof)))
            return WorkReject.Late;
        if (proof.Segments.Count == 1 && _pool.Answers(proof.Selector, proof.Prover, proof.Segments[0])
            && !IsNeeded(proof))
            return WorkReject.Duplicate;
        var reject = WorkRules.Check(proof, challenge, _profile, _settings.Signatures);
        if (reject == WorkReject.None)
        {
            Keep(proof);
        }
        else
        {
            ChainLog.WorkRejected(Context, proof.Frame, proof.Prover, reject);
            // Anybody can alter a copy: only what the prover signed counts against it.
            if (WorkRules.Check(proof.Summary(), challenge, _profile, _settings.Signatures) == WorkReject.None)
                Context.Parent.Tell(new ProofRejected(proof.Frame, proof.Prover, proof.Segments[0], reject));
        }
        return reject;
    }

    bool IsNeeded(WorkProof proof)
        => _needs.Count > 0 && proof.Summary() is var summary && _needs.Values.Any(need => need.Misses(summary));

    /// <summary>A valid proof counts for its prover. A wrong one counts against its sender, which should have checked
    /// it.</summary>
    Verdict Judge(WorkProof proof, PeerId sender)
    {
        var (reject, events) = (Take(proof), Context.System.EventStream);
        if (reject is WorkReject.Late or WorkReject.Duplicate)
            return Verdict.Ignore;
        if (reject != WorkReject.None)
            events.Publish(new WorkVerified(sender, WorkFinding.WrongProof));
        else if (PeerOf(proof.Prover, _nodes[proof.Selector]) is { } prover)
            events.Publish(new WorkVerified(prover, WorkFinding.ValidProof));
        return reject == WorkReject.None ? Verdict.Accept : Verdict.Reject;
    }

    static void Answer(long ticket, IActorRef topic, Verdict verdict) => topic.Tell(new Validated(ticket, verdict));

    void Keep(WorkProof proof)
    {
        _pool.Add(proof);
        foreach (var need in _needs.Values.ToArray())
            Settle(need);
    }

    // Obtains the proof bodies that a frame needs, asking their provers first.
    void Require(RequireWork require)
    {
        OnNode(require.Challenge);
        if (require.Work.Any(summary => summary.Segments.Count != 1))
        {
            Sender.Tell(new WorkRequired(require.HeaderHash, WorkReject.Malformed, Missing: false));
            return;
        }
        var need = new PendingBodies(require, Sender);
        if (!_needs.ContainsKey(require.HeaderHash) && _needs.Count >= NeedsMax && !need.Settle(_pool))
        {
            Sender.Tell(new WorkRequired(require.HeaderHash, WorkReject.None, Missing: true));
            return;
        }
        _needs[require.HeaderHash] = need;
        Audit(need);
    }

    /// <summary>Recomputes the bodies of an old frame one at a time; peers are asked for the rest.</summary>
    void Audit(PendingBodies need)
    {
        if (Settle(need))
            return;
        if (need.NextToAudit() is not { } summary)
        {
            Fetch(need.Require.HeaderHash);
            return;
        }
        var challenge = need.Require.Challenge;
        if (WorkRules.Check(summary, challenge, _profile, _settings.Signatures) is not WorkReject.None and var reject)
        {
            End(need, reject, missing: false);
            return;
        }
        var question = ChallengeOf(challenge, challenge.State.Shards[summary.Segments[0]], summary.Prover);
        // Asking a selection would count real time, also in a simulation.
        var shards = ((ExtendedActorSystem)Context.System).Provider.RootGuardian.GetChild(
            _settings.ShardsPath.Split('/', StringSplitOptions.RemoveEmptyEntries));
        Background.Pipe(() => shards.Ask<object>(question, AuditDeadline), Self,
            success: answer => new Recomputed(need, summary, answer),
            failure: _ => new Recomputed(need, summary, null));
    }

    void OnRecomputed(Recomputed recomputed)
    {
        var (need, summary, answer) = recomputed;
        if (_needs.GetValueOrDefault(need.Require.HeaderHash) != need)
            return;
        var audit = answer is StorageProved proved
            ? WorkRules.Audit(summary, need.Require.Challenge, proved.Body, proved.Index.Span, _profile)
            : WorkAudit.NoData;
        if (audit == WorkAudit.Confirmed)
            need.Missing.Remove(summary);
        else if (audit == WorkAudit.Refuted)
        {
            need.Refuted.Add(summary);
            ChainLog.WorkRefuted(Context, summary.Frame, summary.Prover);
        }
        // Shards that do not answer would cost the deadline for every summary.
        if (answer is null)
            Fetch(need.Require.HeaderHash);
        else
            Audit(need);
    }

    bool Settle(PendingBodies need)
    {
        if (!need.Settle(_pool))
            return false;
        End(need, WorkReject.None, missing: false);
        return true;
    }

    void Fetch(Bytes32 key)
    {
        if (!_needs.TryGetValue(key, out var need) || Settle(need))
            return;
        if (need.Fetches >= Math.Min(FetchesMax, _peers.Count))
        {
            End(need, WorkReject.None, missing: true);
            return;
        }
        var turn = (need.Require.Attempt * FetchesMax) + need.Fetches++;
        need.Asked.Clear();
        foreach (var summary in need.Missing.DistinctBy(summary => summary.BodyDigest))
        {
            var digest = summary.BodyDigest;
            var peers = Askable(summary.Prover, need.Require.Challenge, need.Require.Source);
            need.Asked.Add(digest);
            Background.Pipe(
                () => _settings.Net.Ask<object>(PeerProtocols.Sync.Request(peers[turn % peers.Count],
                    new GetWork(digest), FetchDeadline), 2 * FetchDeadline), Self,
                success: answer => new BodyAnswered(key, digest, answer as ResponseReceived),
                failure: _ => new BodyAnswered(key, digest, null));
        }
    }

    /// <summary>The connected peers in order of preference: the prover, which keeps its bodies, the frame's sender,
    /// and the other members.</summary>
    List<PeerId> Askable(Bytes32 prover, FrameNode challenge, PeerId? source)
    {
        var keeper = PeerOf(prover, challenge);
        return [.. _peers.OrderBy(peer => peer == keeper ? 0 : peer == source ? 1 : IsMember(peer) ? 2 : 3)];

        bool IsMember(PeerId peer)
            => peer.Ed25519Key() is { } key && PeerOf(ChainHashes.AddressOf(key), challenge) is not null;
    }

    /// <summary>The prover's peer id; null if it is no member.</summary>
    static PeerId? PeerOf(Bytes32 prover, FrameNode challenge)
        => challenge.State.Ring.Find(Bytes32.Zero, prover) is { } member
            ? PeerId.FromEd25519(member.Member.PublicKey.ToArray())
            : null;

    /// <summary>Once every request has been answered or has timed out, asks the next peers for the remaining
    /// bodies.</summary>
    void OnAnswered(BodyAnswered answered)
    {
        if (!_needs.TryGetValue(answered.Key, out var need))
            return;
        if (answered.Response is { } response
            && PeerProtocols.Sync.Read(response) is WorkReply { Proof: { } proof }
            && !TakeBody(need, proof.Body))
            return;
        if (need.Asked.Remove(answered.Digest) && need.Asked.Count == 0)
            Fetch(answered.Key);
    }

    /// <returns>False if the body that the frame commits to is not a valid proof.</returns>
    bool TakeBody(PendingBodies need, ReadOnlyMemory<byte> body)
    {
        var digest = ChainHashes.Work.Of(body.Span);
        foreach (var summary in need.Missing.Where(summary => summary.BodyDigest == digest).ToArray())
        {
            var proof = summary.With(body);
            var reject = WorkRules.Check(proof, need.Require.Challenge, _profile, _settings.Signatures);
            if (reject != WorkReject.None)
            {
                End(need, reject, missing: false);
                return false;
            }
            // The pool may drop the body of an old frame at once.
            need.Missing.Remove(summary);
            Keep(proof);
        }
        return true;
    }

    void End(PendingBodies need, WorkReject reject, bool missing)
    {
        _needs.Remove(need.Require.HeaderHash);
        need.ReplyTo.Tell(new WorkRequired(need.Require.HeaderHash, reject, missing) { Audit = need.Audit });
    }

    sealed record Early(WorkProof Proof, PeerId From, long Ticket, IActorRef Topic, Instant Until);

    sealed class PendingBodies(RequireWork require, IActorRef replyTo)
    {
        readonly Queue<WorkSummary> _toAudit = new(require.NeedsAudit ? require.Work : []);

        public RequireWork Require => require;

        public IActorRef ReplyTo => replyTo;

        public List<WorkSummary> Missing { get; } = [.. require.Work];

        /// <summary>Digests for which an answer is awaited.</summary>
        public HashSet<Bytes32> Asked { get; } = [];

        public int Fetches { get; set; }

        public List<WorkSummary> Refuted { get; } = [];

        /// <summary>The audit result for the bodies that are still missing.</summary>
        public WorkAudit Audit => !require.NeedsAudit || Missing.Count == 0 ? WorkAudit.NotTried
            : Refuted.Exists(Missing.Contains) ? WorkAudit.Refuted : WorkAudit.NoData;

        public WorkSummary? NextToAudit()
        {
            while (_toAudit.TryDequeue(out var summary))
            {
                if (Missing.Contains(summary))
                    return summary;
            }
            return null;
        }

        public bool Misses(WorkSummary summary) => Missing.Exists(missing => missing.BodyDigest == summary.BodyDigest
            && missing.Selector == summary.Selector && missing.Prover == summary.Prover);

        /// <returns>Whether nothing is missing any more.</returns>
        public bool Settle(WorkPool pool) => Missing.RemoveAll(pool.Has) >= 0 && Missing.Count == 0;
    }

    /// <param name="Key">The frame that needs the body.</param>
    /// <param name="Response">Null when none came.</param>
    sealed record BodyAnswered(Bytes32 Key, Bytes32 Digest, ResponseReceived? Response);

    /// <param name="Answer">The shard's answer; null after a timeout.</param>
    sealed record Recomputed(PendingBodies Need, WorkSummary Summary, object? Answer);

    sealed record DropEarly
    {
        public static DropEarly Instance { get; } = new();
    }
}

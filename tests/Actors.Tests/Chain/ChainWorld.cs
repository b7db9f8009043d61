using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Several whole chains in one process and in virtual time: real consensus trees, and an in-memory network
/// between them.</summary>
sealed class ChainWorld : IDisposable
{
    static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(5);

    readonly HashSet<(int, int)> _cuts = [];
    readonly Random _loss = new(7);

    public ChainWorld(
        int members, int shardBits = 0, ulong orderDelay = 4, Func<ConsensusProfile, ConsensusProfile>? change = null)
    {
        // The runner's context would take continuations to other threads, which a virtual engine refuses.
        SynchronizationContext.SetSynchronizationContext(null);
        Engine = new VirtualClock();
        Seeds = [.. Enumerable.Range(1, members).Select(i => Enumerable.Repeat((byte)i, 32).ToArray())];
        var now = new Instant(Engine.UtcTicks);
        Profile = ConsensusProfile.Devnet with
        {
            Name = "test",
            VdfProfile = VdfProfile.Test256.Name,
            VdfOutputBytes = VdfProfile.Test256.ProofBytes,
            MasterDifficulty = 48,
            DataDifficulty = 32,
            OrderDelayPulses = orderDelay,
        };
        Profile = change?.Invoke(Profile) ?? Profile;
        Genesis = new Genesis(Profile, new Bytes32(Enumerable.Repeat((byte)0xaa, 32).ToArray()), now.UnixMilliseconds,
            new byte[] { 1, 2, 3 }, new Bytes32(Enumerable.Repeat((byte)0xbb, 32).ToArray()), shardBits,
            [.. Seeds.Select(seed => new Bytes32(Ed25519.PublicKeyFromSeed(seed))).Order()]);
        Nodes = [.. Seeds.Select((seed, i) => new ChainNode(this, i, seed))];
    }

    public static byte[] TokenSecret { get; } = [1];

    public VirtualClock Engine { get; }

    public ConsensusProfile Profile { get; }

    public Genesis Genesis { get; set; }

    public IReadOnlyList<byte[]> Seeds { get; }

    public IReadOnlyList<ChainNode> Nodes { get; }

    public Bytes32 Shard => Genesis.ShardAddresses()[0];

    /// <summary>Delay proofs of a small profile are computed and verified. Else each is a token that only its own input
    /// gives, so that a forged one is found all the same.</summary>
    public bool HasRealProofs { get; init; }

    public Props Prover => HasRealProofs ? VdfProverActor.Props(Arithmetics)
        : SimVdfProver.Props(TokenSecret, TimeSpan.FromTicks(1));

    public Props Verifiers => HasRealProofs ? VdfVerifierPool.Props(Arithmetics)
        : SimVdfVerifiers.Props(TokenSecret, CheckTime);

    /// <summary>What the verification of a token takes.</summary>
    public TimeSpan CheckTime { get; init; }

    /// <summary>Questions to nodes so far.</summary>
    public int Questions { get; set; }

    VdfArithmetics Arithmetics => field ??= VdfArithmetics.Auto();

    public int ReelFrames { get; init; } = ConsensusLimits.ReelFrames;

    public int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;

    public int PageRecords { get; init; } = StatePage.RecordsMax;

    public KeepRule Keep { get; init; } = KeepRule.All;

    /// <summary>By chance that is the same in every run.</summary>
    public Func<int, byte[]> RandomBytes { get; init; } = Chance(5);

    /// <summary>Frames that nodes published, by author and parent: an honest node makes one.</summary>
    public Dictionary<(Bytes32 Prover, Bytes32 Parent), HashSet<Bytes32>> Published { get; } = [];

    /// <summary>Every vote that a node published.</summary>
    public List<Vote> Votes { get; } = [];

    /// <summary>Messages that a validator rejected: honest nodes cause none.</summary>
    public List<string> Rejects { get; } = [];

    public IEnumerable<ChainNode> Running => Nodes.Where(node => node.IsRunning);

    public void Start(params int[] nodes)
    {
        foreach (var node in nodes.Length == 0 ? Enumerable.Range(0, Nodes.Count) : nodes)
            Nodes[node].Start();
    }

    /// <param name="until">Looked at behind each turn; one that asks a node, which takes turns itself, once at each
    /// moment.</param>
    public bool Run(double seconds, Func<bool>? until = null)
    {
        var askedAt = -1L;
        return Engine.RunUntil(() =>
        {
            if (until is null || askedAt == Engine.MonoTicks)
                return false;
            var before = Questions;
            var holds = until();
            if (Questions != before)
                askedAt = Engine.MonoTicks;
            return holds;
        }, TimeSpan.FromSeconds(seconds));
    }

    public bool AreConnected(int a, int b)
        => a != b && Nodes[a].IsRunning && Nodes[b].IsRunning && !_cuts.Contains((Math.Min(a, b), Math.Max(a, b)));

    public void Partition(params int[][] sides)
    {
        foreach (var a in Enumerable.Range(0, Nodes.Count))
        {
            foreach (var b in Enumerable.Range(a + 1, Nodes.Count - a - 1))
            {
                if (sides.Any(side => side.Contains(a) && side.Contains(b)) || !_cuts.Add((a, b)))
                    continue;
                Nodes[a].Publish(new PeerDisconnected(Nodes[b].Identity.PeerId));
                Nodes[b].Publish(new PeerDisconnected(Nodes[a].Identity.PeerId));
            }
        }
    }

    public void Heal()
    {
        foreach (var (a, b) in _cuts.ToArray())
        {
            _cuts.Remove((a, b));
            if (!AreConnected(a, b))
                continue;
            Nodes[a].Publish(new PeerConnected(Nodes[b].Identity.PeerId));
            Nodes[b].Publish(new PeerConnected(Nodes[a].Identity.PeerId));
        }
    }

    /// <summary>Share of messages that are lost.</summary>
    public double Loss { get; set; }

    /// <summary>Ways on which nothing arrives, while both ends believe to be connected.</summary>
    public HashSet<(int From, int To)> Deaf { get; } = [];

    /// <summary>What these nodes send takes so much longer.</summary>
    public Dictionary<int, TimeSpan> Slow { get; } = [];

    /// <summary>Tells after the network's latency, if both ends are still connected then.</summary>
    public void Carry(int from, int to, Action deliver)
        => Nodes[from].System!.Scheduler.Advanced.ScheduleOnce(Latency + Slow.GetValueOrDefault(from), () =>
        {
            if (AreConnected(from, to) && !Deaf.Contains((from, to)) && (Loss == 0 || _loss.NextDouble() >= Loss))
                deliver();
        });

    public static Func<int, byte[]> Chance(int seed)
    {
        var random = new Random(seed);
        return count =>
        {
            var bytes = new byte[count];
            random.NextBytes(bytes);
            return bytes;
        };
    }

    public static byte[] Chunk(uint index)
        => System.Security.Cryptography.SHA512.HashData(BitConverter.GetBytes(index));

    /// <summary>A request that gives the shard this many chunks, signed by all members.</summary>
    public Request ShardRequest(uint chunks, ulong baseFrame, ulong sequence, ulong expires)
    {
        var leaves = Enumerable.Range(0, (int)chunks)
            .Select(i => ListRoot.LeafHash((uint)i, Chunk((uint)i))).ToArray();
        var entry = new ShardEntry(
            Shard, Genesis.App, ListRoot.OfLeafHashes(leaves), chunks, 64UL * chunks, default, 0);
        var cut = new[] { new AuthorCut(Genesis.MemberKeys[0], sequence) };
        var hash = ShardUpdate.SignedHash(entry, baseFrame, cut).ToArray();
        var update = ShardUpdate.Assemble(entry, baseFrame, cut, Nodes.Select(node => node.Identity.Address),
            Nodes.ToDictionary(node => node.Identity.Address,
                node => (ReadOnlyMemory<byte>)Ed25519.Sign(node.Identity.Seed.Span, hash)));
        return new Request(
            Genesis.Filter, (byte)RequestKind.ShardUpdate, sequence, Canonical.ToArray(update), default, 0, expires,
            Nodes[0].Identity.PublicKey, default).Signed(Nodes[0].Identity.Seed);
    }

    public void Dispose()
    {
        foreach (var node in Running.ToArray())
            _ = node.System!.Terminate();
        Engine.Settle();
    }
}

/// <summary>One node of a <see cref="ChainWorld"/>: its journal survives its processes.</summary>
sealed class ChainNode
{
    readonly ChainWorld _world;
    readonly int _index;

    public ChainNode(ChainWorld world, int index, byte[] seed)
    {
        (_world, _index) = (world, index);
        Identity = new NodeIdentity($"n{index + 1}", seed, new Bytes32(Ed25519.PublicKeyFromSeed(seed)));
    }

    public NodeIdentity Identity { get; }

    public WatchedJournal Journal { get; set; } = new();

    public WatchedSnapshots Snapshots { get; } = new();

    public RecoveredActors Recovered { get; set; } = new();

    public ActorSystem? System { get; private set; }

    public IActorRef Consensus { get; private set; } = ActorRefs.Nobody;

    public IActorRef Topics { get; private set; } = ActorRefs.Nobody;

    public IActorRef Net { get; private set; } = ActorRefs.Nobody;

    public bool ProvesStorage { get; set; } = true;

    /// <summary>Null: as all in its world.</summary>
    public KeepRule? Keep { get; set; }

    public bool IsRunning => System is not null;

    public List<HeadChanged> Changes { get; } = [];

    public List<object> Facts { get; } = [];

    public int Starts { get; private set; }

    /// <summary>Delay proofs that were checked.</summary>
    public int Checks { get; private set; }

    /// <summary>What this node answers to peers instead of the truth.</summary>
    public Func<SyncMessage, SyncMessage>? Lie { get; set; }

    public string ChainId => $"chain/{_world.Genesis.ShortFilter}";

    /// <param name="verdict">On its stored state; a learner stops being one when it has caught up.</param>
    public void Start(StateVerdict? verdict = null)
    {
        Changes.Clear();
        Starts++;
        System = _world.Engine.Start($"n{_index + 1}", new EventStoresSetup(Journal, Snapshots)
        {
            Recovered = Recovered.OnRecovered,
        });
        RollbackStatus.Of(System).Publish(verdict ?? StateVerdict.Intact);
        Net = System.ActorOf(NodeProps.Of(() => new MemoryNet(_world, _index)), "net");
        Topics = System.ActorOf(NodeProps.Of(() => new MemoryTopics(_world, _index)), "topics");
        System.ActorOf(NodeProps.Of(() => new MemoryShards(this, _world.Genesis.MemberKeys)), "shards");
        System.ActorOf(NodeProps.Of(() => new MemoryScores(_world, _index)), "scores");
        System.ActorOf(NodeProps.Of(() => new Witness(this)), "witness");
        var pool = System.ActorOf(_world.Verifiers, "pool");
        var verifiers = System.ActorOf(NodeProps.Of(() => new CountedVerifiers(this, pool)), "verifiers");
        Consensus = System.ActorOf(ConsensusSupervisor.Props(new ChainSettings
        {
            Genesis = _world.Genesis,
            Identity = Identity,
            Net = Net,
            Topics = Topics,
            Verifiers = verifiers,
            Prover = _world.Prover,
            ReelFrames = _world.ReelFrames,
            SnapshotFrames = _world.SnapshotFrames,
            PageRecords = _world.PageRecords,
            Keep = Keep ?? _world.Keep,
            RandomBytes = _world.RandomBytes,
            Rewards = new ScoreUnitReward(_world.Profile.SlotMilliseconds, _world.Profile.EmissionDifficulty),
        }), "consensus");
        foreach (var other in _world.Nodes.Where((_, i) => _world.AreConnected(_index, i)))
        {
            Publish(new PeerConnected(other.Identity.PeerId));
            other.Publish(new PeerConnected(Identity.PeerId));
        }
    }

    /// <summary>The process is gone between two turns.</summary>
    public void Kill()
    {
        var system = System!;
        System = null;
        foreach (var other in _world.Running)
            other.Publish(new PeerDisconnected(Identity.PeerId));
        var gone = system.Terminate();
        _world.Engine.RunUntil(() => gone.IsCompleted, TimeSpan.Zero);
        Assert.True(gone.IsCompleted);
    }

    public void Publish(object fact) => System!.EventStream.Publish(fact);

    public T Ask<T>(object query)
    {
        _world.Questions++;
        var answer = Consensus.Ask<T>(query, TimeSpan.FromSeconds(5));
        _world.Engine.RunUntil(() => answer.IsCompleted, TimeSpan.FromSeconds(6));
        return answer.GetAwaiter().GetResult();
    }

    /// <summary>The result of a task; the world stands still at the moment it is there. It is started in a turn, so
    /// that what it awaits goes on in one too, not on the thread pool beside virtual time.</summary>
    public T Wait<T>(Func<Task<T>> start) => _world.Engine.Await(start, TimeSpan.FromSeconds(1));

    /// <summary>The state that an actor had behind an event, rebuilt in a system of its own, which has real time.
    /// </summary>
    public ReplayedStateView Rebuild(string id, long at)
        => PersistentActors.Of(System!).Replay(id, at).GetAwaiter().GetResult()!;

    public ChainStatus Status() => Ask<ChainStatus>(GetChainStatus.Instance);

    public ChainEarnings Earnings(int history = 0) => Ask<ChainEarnings>(new GetEarnings(history));

    public ulong Head => Status().Head?.Number ?? 0;

    sealed class CountedVerifiers : ReceiveActor
    {
        public CountedVerifiers(ChainNode node, IActorRef pool) => Receive<VerifyVdf>(verify =>
        {
            node.Checks++;
            pool.Forward(verify);
        });
    }

    sealed class Witness : ReceiveActor
    {
        public Witness(ChainNode node)
        {
            Receive<HeadChanged>(node.Changes.Add);
            Receive<ChainRecovered>(node.Facts.Add);
            Receive<RequestExecuted>(node.Facts.Add);
            Receive<ChainStopped>(node.Facts.Add);
            var status = RollbackStatus.Of(Context.System);
            Receive<LearnerCaughtUp>(_ => status.Publish(status.Verdict with { Learners = StateParts.None }));
        }

        protected override void PreStart()
        {
            Context.System.EventStream.Subscribe(Self, typeof(HeadChanged));
            Context.System.EventStream.Subscribe(Self, typeof(ChainRecovered));
            Context.System.EventStream.Subscribe(Self, typeof(RequestExecuted));
            Context.System.EventStream.Subscribe(Self, typeof(ChainStopped));
            Context.System.EventStream.Subscribe(Self, typeof(LearnerCaughtUp));
        }
    }
}

/// <summary>Peer requests between the nodes of a world.</summary>
sealed class MemoryNet : ReceiveActor
{
    sealed record Incoming(PeerId From, string ProtocolId, ReadOnlyMemory<byte> Payload, Action<object> Reply);

    public MemoryNet(ChainWorld world, int index)
    {
        var handlers = new Dictionary<string, IActorRef>();
        Receive<GetPeers>(_ => Sender.Tell(new PeerList([.. world.Nodes.Where((_, i) => world.AreConnected(index, i))
            .Select(node => new PeerInfo(
                node.Identity.PeerId, [], PeerDirection.Inbound, [], "", default, null))])));
        Receive<RegisterProtocol>(register => handlers[register.ProtocolId] = register.Handler);
        Receive<SendRequest>(request =>
        {
            var sender = Sender;
            var to = world.Nodes.ToList().FindIndex(node => node.Identity.PeerId == request.To);
            if (!world.AreConnected(index, to))
            {
                sender.Tell(new RequestFailed(request.To, "not connected"));
                return;
            }
            var isAnswered = false;
            void Answer(object answer)
            {
                if (!isAnswered)
                    sender.Tell(answer);
                isAnswered = true;
            }
            Context.System.Scheduler.Advanced.ScheduleOnce(
                request.Deadline, () => Answer(new RequestFailed(request.To, "no answer in time")));
            world.Carry(index, to, () => world.Nodes[to].Net.Tell(new Incoming(
                world.Nodes[index].Identity.PeerId, request.ProtocolId, request.Payload,
                answer => world.Carry(to, index, () => Answer(answer is SendResponse response
                    ? new ResponseReceived(request.To, Told(world.Nodes[to], response.Payload))
                    : new RequestFailed(request.To, "refused"))))));
        });
        Receive<Incoming>(incoming =>
        {
            if (!handlers.TryGetValue(incoming.ProtocolId, out var handler))
            {
                incoming.Reply(new RefuseRequest("no handler"));
                return;
            }
            var responder = Context.ActorOf(NodeProps.Of(() => new Responder(incoming.Reply)));
            handler.Tell(new RequestReceived(incoming.From, incoming.ProtocolId, incoming.Payload), responder);
        });
    }

    static ReadOnlyMemory<byte> Told(ChainNode node, ReadOnlyMemory<byte> payload)
        => node.Lie is { } lie && SyncMessage.TryRead(payload.Span) is { } truth ? lie(truth).ToArray() : payload;

    sealed class Responder : ReceiveActor
    {
        public Responder(Action<object> reply) => ReceiveAny(answer =>
        {
            reply(answer);
            Context.Stop(Self);
        });
    }
}

/// <summary>Gossip between the nodes of a world: every message goes from its author to all connected nodes.</summary>
sealed class MemoryTopics : ReceiveActor
{
    sealed record Incoming(string Topic, PeerId Author, ReadOnlyMemory<byte> Data);

    public MemoryTopics(ChainWorld world, int index)
    {
        var validators = new Dictionary<string, IActorRef>();
        var tickets = new Dictionary<long, string>();
        var next = 0L;
        Receive<JoinTopic>(join => validators[join.Topic] = join.Validator);
        Receive<Publish>(publish =>
        {
            var author = world.Nodes[index].Identity.PeerId;
            if (Frame.TryRead(publish.Data.Span, out _) is { Header: var header })
            {
                var key = (header.Prover, header.ParentSelector);
                if (!world.Published.TryGetValue(key, out var selectors))
                    world.Published[key] = selectors = [];
                selectors.Add(header.Selector());
            }
            if (Canonical.TryRead<ProvedVote>(publish.Data.Span, out var proved))
                world.Votes.Add(proved.Vote);
            var recipients = Enumerable.Range(0, world.Nodes.Count).Where(i => world.AreConnected(index, i)).ToArray();
            foreach (var to in recipients)
            {
                world.Carry(index, to,
                    () => world.Nodes[to].Topics.Tell(new Incoming(publish.Topic, author, publish.Data)));
            }
            Sender.Tell(new Published(recipients.Length));
        });
        Receive<Incoming>(incoming =>
        {
            if (!validators.TryGetValue(incoming.Topic, out var validator))
                return;
            tickets[++next] = incoming.Topic;
            validator.Tell(new Candidate(next, incoming.Topic, incoming.Author, incoming.Author, incoming.Data));
        });
        Receive<Validated>(validated =>
        {
            if (tickets.Remove(validated.Ticket, out var topic) && validated.Verdict == Verdict.Reject)
                world.Rejects.Add($"n{index + 1} rejected a message on {topic}");
        });
    }
}

/// <summary>Every node thinks the same of its peers: half of the best score there is.</summary>
sealed class MemoryScores : ReceiveActor
{
    static readonly ScoreReport Half = new()
    {
        Keys = [],
        KeysSum = 0,
        KeysCapped = ScoreReport.QuantisedMax / 2,
        Behaviour = 0,
        P5 = 0,
        P6 = 0,
        P7 = -50,
    };

    public MemoryScores(ChainWorld world, int index) => Receive<GetScores>(_ => Sender.Tell(new ScoreList(
        [.. world.Nodes.Where((_, i) => world.AreConnected(index, i))
            .Select(node => new PeerScore(node.Identity.PeerId, true, Half))], new ScoreThresholds(), default)));
}

/// <summary>A shard region that holds the chunks of <see cref="ChainWorld.Chunk"/> and really walks challenges.
/// </summary>
sealed class MemoryShards : ReceiveActor
{
    public MemoryShards(ChainNode node, IReadOnlyList<Bytes32> members)
    {
        Receive<Actors.Shards.CheckReplication>(check
            => Sender.Tell(new Actors.Shards.ReplicationProgress(check.Ticket, members)));
        Prove(node);
    }

    void Prove(ChainNode node) => Receive<ProveStorage>(challenge =>
    {
        if (!node.ProvesStorage)
        {
            Sender.Tell(new StorageMissing(challenge.Frame, challenge.Entry.ShardId, "lost"));
            return;
        }
        var seed = StorageChallenge.SeedOf(
            challenge.MasterOutputY, challenge.Filter, challenge.Entry.ShardId, challenge.Prover);
        var walk = new StorageChallenge(seed, challenge.Entry.LeafCount, challenge.Steps);
        while (walk.NextIndex is { } index)
            walk.Give(ChainWorld.Chunk(index));
        var leaves = Enumerable.Range(0, (int)challenge.Entry.LeafCount)
            .Select(i => ListRoot.LeafHash((uint)i, ChainWorld.Chunk((uint)i))).ToArray();
        Sender.Tell(new StorageProved(challenge.Frame, challenge.Entry.ShardId,
            walk.ToBody(challenge.Entry, indices => new ChunkProof(MultiProof.Create(leaves, indices), []))));
    });
}

/// <summary>A journal in memory that can be watched and broken.</summary>
sealed class WatchedJournal : IJournal, IJournalCatalog
{
    readonly MemoryJournal _inner = new();
    readonly List<StoredWrite> _writes = [];

    /// <summary>Rows stored, by manifest.</summary>
    public Dictionary<string, int> Stored { get; } = [];

    /// <summary>Numbers of the rows read, by id.</summary>
    public Dictionary<string, SortedSet<long>> Replayed { get; } = [];

    /// <summary>Writes to ids that begin with this fail.</summary>
    public string? Broken { get; set; }

    /// <summary>What a row is when it is read.</summary>
    public Func<JournalRow, JournalRow> Reading { get; set; } = static row => row;

    /// <summary>Deletions that are still carried out: a process that is killed leaves others undone.</summary>
    public int DeletionsLeft { get; set; } = int.MaxValue;

    /// <summary>Ends when a batch may be written.</summary>
    public Func<IReadOnlyList<StoredWrite>, Task>? Delay { get; set; }

    public async ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
    {
        if (Delay is { } delay)
            await delay(batch);
        if (Broken is not null && batch.Any(write => write.Id.StartsWith(Broken, StringComparison.Ordinal)))
            throw new IOException("no space left");
        foreach (var row in batch.SelectMany(write => write.AtomicRows))
            Stored[row.Manifest] = Stored.GetValueOrDefault(row.Manifest) + 1;
        _writes.AddRange(batch);
        return await _inner.Write(batch);
    }

    /// <summary>Another journal with all that was written so far.</summary>
    public WatchedJournal Backup()
    {
        var copy = new WatchedJournal();
        Assert.All(_writes, write => Assert.True(copy.Write([write]).AsTask().IsCompletedSuccessfully));
        return copy;
    }

    public async IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
    {
        if (!Replayed.TryGetValue(id, out var numbers))
            Replayed[id] = numbers = [];
        await foreach (var row in _inner.Replay(id, from, to, max))
        {
            numbers.Add(row.SequenceNumber);
            yield return Reading(row);
        }
    }

    public ValueTask<long> Highest(string id) => _inner.Highest(id);

    public int WaitingEvents => _inner.WaitingEvents;

    public long WaitingBytes => _inner.WaitingBytes;

    public ValueTask<IReadOnlyList<StreamSummary>> Streams(string after, int max) => _inner.Streams(after, max);

    public ValueTask<IReadOnlyList<string>> Check() => _inner.Check();

    public ValueTask DeleteTo(string id, long n)
    {
        if (DeletionsLeft == 0)
            return new ValueTask(new TaskCompletionSource().Task);
        DeletionsLeft--;
        return _inner.DeleteTo(id, n);
    }

    /// <summary>What there is of the streams that begin with this.</summary>
    public StreamSummary Stream(string start) => _inner.Streams("", 100).AsTask().Result
        .Single(stream => stream.Id.StartsWith(start, StringComparison.Ordinal));
}

/// <summary>A snapshot store in memory that can be broken.</summary>
sealed class WatchedSnapshots : ISnapshots
{
    readonly MemorySnapshots _inner = new();

    public bool IsBroken { get; set; }

    public ValueTask Save(SnapshotRow row) => IsBroken ? throw new IOException("no space left") : _inner.Save(row);

    public ValueTask<SnapshotRow?> Load(string id, SnapshotSelectionCriteria criteria) => _inner.Load(id, criteria);

    public ValueTask Delete(string id, SnapshotSelectionCriteria criteria) => _inner.Delete(id, criteria);

    public long[] NumbersOf(string id)
        => [.. _inner.List(id).AsTask().Result.Select(snapshot => snapshot.SequenceNumber)];

    public SnapshotRow Newest(string id, long numberMax = long.MaxValue)
        => _inner.Load(id, new SnapshotSelectionCriteria(numberMax)).AsTask().Result!;

    /// <summary>Puts other snapshots in the place of those of one id.</summary>
    public void Change(string id, Func<SnapshotRow, SnapshotRow> change)
    {
        SnapshotRow[] rows = [.. NumbersOf(id).Select(number => Newest(id, number))];
        Forget(id);
        Assert.All(rows, row => Assert.True(_inner.Save(change(row)).AsTask().IsCompletedSuccessfully));
    }

    public void Forget(string id)
        => Assert.True(_inner.Delete(id, SnapshotSelectionCriteria.Latest).AsTask().IsCompletedSuccessfully);

    /// <summary>Changes one byte in the middle of a snapshot.</summary>
    public void Damage(string id, long number)
    {
        var row = Newest(id, number);
        var bytes = (byte[])row.Snapshot.Clone();
        bytes[bytes.Length / 2] ^= 1;
        Assert.True(_inner.Save(row with { Snapshot = bytes }).AsTask().IsCompletedSuccessfully);
    }
}

/// <summary>Compares recovered actors with those that ended behind the same event.</summary>
sealed class RecoveredActors
{
    readonly Dictionary<string, EventSourcedActor> _newest = [];

    /// <summary>Ids of those that were the same.</summary>
    public SortedSet<string> Same { get; } = [];

    /// <summary>Those that were not: an exception here would only restart the actor.</summary>
    public List<string> Different { get; } = [];

    public void OnRecovered(EventSourcedActor actor)
    {
        if (actor is not IStateHash)
            return;
        if (_newest.TryGetValue(actor.PersistenceId, out var before) && before.LastSequenceNr == actor.LastSequenceNr)
        {
            if (StateOf(before).SequenceEqual(StateOf(actor)))
                Same.Add(actor.PersistenceId);
            else
                Different.Add($"{actor.PersistenceId} behind event {actor.LastSequenceNr}");
        }
        _newest[actor.PersistenceId] = actor;
    }

    static byte[] StateOf(EventSourcedActor actor)
    {
        var state = new ArrayBufferWriter<byte>();
        ((IStateHash)actor).WriteState(state);
        return state.WrittenSpan.ToArray();
    }
}

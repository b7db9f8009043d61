using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Nodes with shards and files in virtual time, in the order of their keys. A test can cut a node off or
/// crash it between any two messages.</summary>
sealed class VirtualFiles
{
    /// <summary>The default latency of a message.</summary>
    public const int HopMs = 5;

    readonly VirtualClock _clock = new();
    readonly ActorSystem _clients;
    readonly Node[] _nodes;

    public VirtualFiles(int seed = 0, FilesQuota? quota = null, int count = 3)
    {
        (Random, Quota, _clients) = (new Random(seed), quota ?? new FilesQuota(), _clock.Start());
        _nodes = [.. Enumerable.Range(1, count).Select(i => new OpSigner(Enumerable.Repeat((byte)i, 32).ToArray()))
            .OrderBy(signer => signer.PublicKey).Select(signer => new Node(this, signer))];
    }

    public Random Random { get; }

    public FilesQuota Quota { get; }

    public Func<int> LatencyMs { get; set; } = () => HopMs;

    /// <summary>Every claim is granted, as if the lock tables were lost all the time.</summary>
    public bool GrantsAllClaims { get; set; }

    public TimeSpan Now => new(_clock.MonoTicks);

    public Node this[int index] => _nodes[index];

    public void Run(Func<Task> test) => _clock.Await(async () =>
    {
        foreach (var node in _nodes)
            node.Restart();
        await test();
        return true;
    }, TimeSpan.FromHours(5));

    public Task PassAsync(int milliseconds) => _clients.Delay(TimeSpan.FromMilliseconds(milliseconds));

    /// <summary>Reconnects all nodes, and lets them deliver what they had kept.</summary>
    public Task HealAsync()
    {
        foreach (var node in _nodes)
            node.IsCut = false;
        return PassAsync(20_000);
    }

    async Task<object> CarryAsync(Node from, SendRequest request)
    {
        var to = _nodes.Single(node => node.Peer == request.To);
        byte[] payload = [.. request.Payload.Span, .. request.Rest.Span];
        await PassAsync(LatencyMs());
        if (!from.IsCut && !to.IsCut)
        {
            var answer = await to.Shards.Ask<SendResponse>(
                new RequestReceived(from.Peer, request.ProtocolId, payload), request.Deadline);
            await PassAsync(LatencyMs());
            if (!from.IsCut && !to.IsCut)
                return new ResponseReceived(request.To, answer.Payload);
        }
        await _clients.Delay(request.Deadline);
        return new RequestFailed(request.To, "no answer");
    }

    public sealed class Node(VirtualFiles world, OpSigner signer)
    {
        MemoryJournal _journal = new();
        MemorySnapshots _snapshots = new();
        MemoryBlobs _blobs = new();
        MemoryPlacement? _leases;
        Process? _process;
        IActorRef _os = ActorRefs.Nobody;

        public Bytes32 Key => signer.PublicKey;

        public PeerId Peer { get; } = PeerId.FromEd25519(signer.PublicKey.ToArray());

        public IActorRef Shards { get; private set; } = ActorRefs.Nobody;

        /// <summary>Its messages are dropped without notice.</summary>
        public bool IsCut { get; set; }

        public MemoryBlobs Blobs => _blobs;

        public MemoryJournal Journal => _journal;

        public TimeSpan ClockOffset { get; set; }

        /// <summary>How long each write of the files layer stalls before it reaches its shard.</summary>
        public Func<WriteOps, int> StallMs { get; set; } = _ => 0;

        public List<string> Warnings { get; } = [];

        public IReadOnlyList<RelayView> Relays { get; private set; } = [];

        /// <summary>Restarts with an empty disk, and does not notice the loss.</summary>
        public void Wipe()
        {
            (_journal, _snapshots, _blobs, _leases) = (new(), new(), new(), null);
            Restart();
        }

        /// <summary>As in a whole node, the state is confirmed only after the chain has named the members.</summary>
        public async Task RestartAsync(SetMembers members)
        {
            var rollback = Start(new StateVerdict(StateCheck.Pending));
            Shards.Tell(members);
            await world.PassAsync(100);
            rollback.Publish(StateVerdict.Intact);
        }

        /// <summary>Requests that were in progress are never answered.</summary>
        public void Restart() => Start(StateVerdict.Intact);

        RollbackStatus Start(StateVerdict verdict)
        {
            _process?.Kill();
            _process = new Process(world._clock, this);
            var system = VirtualSystems.Start(_process, "node", new EventStoresSetup(_journal, _snapshots),
                new NodeSystemSetup { Random = new SimRandom(0, "node"), MeasuresTimes = false }, throughput: 100);
            ShardCodecs.Register(system);
            OsSupervisor.RegisterCodecs(system);
            LevelStatus.Of(system).Raise(ChainLevel.Highest);
            var rollback = RollbackStatus.Of(system);
            rollback.Publish(verdict);
            system.EventStream.Subscribe(system.ActorOf(NodeProps.Of(() => new WarningLog(this))), typeof(Warning));
            Bytes32[] members = [.. world._nodes.Select(node => node.Key)];
            Shards = system.ActorOf(ShardManager.Props(new ShardSettings
            {
                Signer = signer,
                Blobs = _blobs,
                Leases = _leases ??= new MemoryPlacement(_journal.SetLease),
                Net = system.ActorOf(NodeProps.Of(() => new Network(world, this))),
                Members = members,
            }), "shards");
            _os = OsSupervisor.Start(system, new FilesSettings
            {
                Shards = system.ActorOf(NodeProps.Of(() => new ShardInterceptor(world, this))),
                Placement = new ShardPlacement(Vocabulary.App, 2),
                ClusterKey = new byte[32],
                RandomBytes = count => [.. Enumerable.Range(0, count).Select(_ => (byte)world.Random.Next(256))],
                Author = Key,
                Members = members,
                Quota = world.Quota,
                ReportRelays = relays => Relays = relays,
            });
            return rollback;
        }

        public Task<object> AskAsync(object request) => _os.Ask<object>(request, TimeSpan.FromMinutes(5));

        public async Task<T> AskAsync<T>(object request)
        {
            var answer = await AskAsync(request);
            return answer is T expected ? expected : throw new InvalidOperationException($"{request}: {answer}");
        }

        public async Task<object> PutAsync(string bucket, string key, string text, ObjectCondition? condition = null)
        {
            var answer = await AskAsync(
                new BeginUpload(bucket, key, "", FilesLimits.NoNotes) { Condition = condition ?? new() });
            if (answer is not UploadBegun(var id))
                return answer;
            var data = Encoding.UTF8.GetBytes(text);
            answer = await AskAsync(new StoreBlock(id, 0, data));
            if (answer is BlockStored)
                answer = await AskAsync(new CompleteUpload(id, MD5.HashData(data), (ulong)data.Length));
            if (answer is FilesFailed)
                await AskAsync(new AbortUpload(id));
            return answer;
        }

        /// <returns>The text of the object, or the name of an error.</returns>
        public async Task<string> GetAsync(string bucket, string key, string? version = null)
        {
            var answer = await AskAsync(new HeadObject(bucket, key) { Version = version });
            if (answer is ObjectInfo info)
                answer = await AskAsync(new ReadBlock(info, 0));
            return answer is BlockRead read ? Encoding.UTF8.GetString(read.Plaintext.Span)
                : $"{((FilesFailed)answer).Error}";
        }
    }

    sealed class Process(IVirtualHost host, Node node) : IVirtualHost
    {
        bool _isKilled;

        public long UtcTicks => host.UtcTicks + node.ClockOffset.Ticks;

        public long MonoTicks => host.MonoTicks;

        public void Kill() => _isKilled = true;

        public void Enqueue(IThreadPoolWorkItem turn)
        {
            if (!_isKilled)
                host.Enqueue(turn);
        }

        public void Arm(long dueMono, VirtualTimer timer)
        {
            if (!_isKilled)
                host.Arm(dueMono, timer);
        }
    }

    sealed class WarningLog : ReceiveActor
    {
        public WarningLog(Node node) => Receive<Warning>(warning => node.Warnings.Add($"{warning.Message}"));
    }

    sealed class Network : ReceiveActor
    {
        public Network(VirtualFiles world, Node node)
        {
            Receive<SendRequest>(request => _ = world.CarryAsync(node, request)
                .PipeTo(Sender, failure: e => new RequestFailed(request.To, e.Message)));
            ReceiveAny(_ => { });
        }
    }

    sealed class ShardInterceptor : ReceiveActor
    {
        public ShardInterceptor(VirtualFiles world, Node node)
        {
            Receive<LockAtom>(_ => world.GrantsAllClaims, hold => Sender.Tell(new AtomLocked(hold.Atom, 0)));
            Receive<WriteOps>(write => Context.System.Scheduler.ScheduleTellOnce(
                TimeSpan.FromMilliseconds(node.StallMs(write)), node.Shards, write, Sender));
            ReceiveAny(message => node.Shards.Forward(message));
        }
    }
}

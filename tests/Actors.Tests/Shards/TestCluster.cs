using System.Collections.Concurrent;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Nodes with shards and files in one process. Their /user/net is a stand-in that carries requests from
/// handler to handler while both ends are up; journals and blobs outlive a node, as disks do.</summary>
sealed class TestCluster : IAsyncDisposable
{
    readonly List<TestNode> _nodes = [];

    /// <param name="count">Nodes.</param>
    /// <param name="writeDeadline">Of a write.</param>
    /// <param name="chain">What their shards take for the chain.</param>
    /// <param name="spread">Puts something in the place of a node's leases.</param>
    /// <param name="shelves">A folder; with one, shards put their atoms there after a few writes.</param>
    public TestCluster(
        int count, TimeSpan? writeDeadline = null, ChainProbe? chain = null,
        Func<TestNode, IShardPlacement>? spread = null, string? shelves = null,
        int level = Protocols.Consensus.ChainLevel.Highest)
    {
        (Chain, Level) = (chain, level);
        OpSigner[] signers = [.. Enumerable.Range(1, count).Select(i
            => new OpSigner(Enumerable.Repeat((byte)i, 32).ToArray()))];
        Members = [.. signers.Select(signer => signer.PublicKey)];
        foreach (var signer in signers)
        {
            _nodes.Add(new TestNode(this, signer, writeDeadline ?? TimeSpan.FromSeconds(10))
            {
                Spread = spread,
                Shelves = shelves is null ? null : Path.Combine(shelves, $"{_nodes.Count}"),
            });
        }
        foreach (var node in _nodes)
            node.Start();
    }

    public ChainProbe? Chain { get; }

    public int Level { get; }

    /// <summary>Number of the head that was published last.</summary>
    public ulong Frame { get; set; }

    public IReadOnlyList<Bytes32> Members { get; }

    public ConcurrentDictionary<PeerId, IActorRef> Handlers { get; } = new();

    public TestNode this[int index] => _nodes[index];

    /// <summary>A node whose connections were up tells the others, as a peer manager would.</summary>
    public void Connected(TestNode node)
    {
        foreach (var other in _nodes.Where(other => other != node && other.IsUp))
        {
            other.System.EventStream.Publish(new PeerConnected(node.Peer));
            node.System.EventStream.Publish(new PeerConnected(other.Peer));
        }
    }

    /// <summary>A fact on the event stream of every node that is up.</summary>
    public void Publish(object fact)
    {
        foreach (var node in _nodes.Where(node => node.IsUp))
            node.System.EventStream.Publish(fact);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Where(node => node.IsUp))
            await node.StopAsync();
    }
}

sealed class TestNode(TestCluster cluster, OpSigner signer, TimeSpan writeDeadline)
{
    static readonly TimeSpan Patience = Hang.Limit;

    MemoryJournal _journal = new();
    MemorySnapshots _snapshots = new();
    MemoryPlacement? _leases;

    public Func<TestNode, IShardPlacement>? Spread { get; init; }

    public string? Shelves { get; init; }

    /// <summary>Who may write to the node's journal.</summary>
    public IShardPlacement Leases => _leases ??= new MemoryPlacement(_journal.SetLease);

    public EventStoresSetup Stores { get => field ?? new(_journal, _snapshots); set; }

    /// <summary>Changes the shards' settings from the next start on.</summary>
    public Func<ShardSettings, ShardSettings> Tune { get; set; } = static settings => settings;

    ActorSystem? _system;

    public PeerId Peer { get; } = PeerId.FromEd25519(signer.PublicKey.ToArray());

    public OpSigner Signer => signer;

    public MemoryBlobs Blobs { get; private set; } = new();

    public bool IsUp => _system is not null;

    public ActorSystem System => _system!;

    public IActorRef Shards { get; private set; } = ActorRefs.Nobody;

    public IActorRef Files { get; private set; } = ActorRefs.Nobody;

    /// <summary>Stands in for the queues from the next start on.</summary>
    public Props? Services { get; set; }

    public IndexStore Indexes { get; set; } = IndexStore.InMemory;

    public FilesQuota Quota { get; set; } = new();

    public void Start(StateVerdict? verdict = null, ILsmStore? lsm = null)
    {
        _system = NodeSystem.Create("node", Stores);
        ShardCodecs.Register(_system);
        RollbackStatus.Of(_system).Publish(verdict ?? StateVerdict.Intact);
        LevelStatus.Of(_system).Raise(cluster.Level);
        var net = _system.ActorOf(NodeProps.Of(() => new TestNet(cluster, Peer)), "net");
        Shards = _system.ActorOf(ShardManager.Props(Tune(new ShardSettings
        {
            Signer = signer,
            Indexes = Indexes,
            Blobs = Blobs,
            Shelves = Shelves is null ? lsm : new LsmFolder(Shelves),
            MemtableBytes = 64 << 10,
            PastEventBytes = Shelves is null ? 1 << 20 : 8 << 10,
            Leases = Spread?.Invoke(this) ?? Leases,
            Net = net,
            Chain = cluster.Chain is { } chain ? _system.ActorOf(chain.Props, "chain") : null,
            Members = cluster.Members,
            WriteDeadline = writeDeadline,
            QuorumDeadline = writeDeadline,
            RequestDeadline = TimeSpan.FromSeconds(20),
        })), "shards");
        Files = _system.ActorOf(FilesManager.Props(new FilesSettings
        {
            Shards = Shards,
            Services = Services is null ? _system.DeadLetters : _system.ActorOf(Services),
            Placement = new ShardPlacement(Protocols.Hypergraph.Schemas.Vocabulary.App, 2),
            ClusterKey = Enumerable.Repeat((byte)7, 32).ToArray(),
            RandomBytes = RandomNumberGenerator.GetBytes,
            Author = signer.PublicKey,
            Indexes = Indexes,
            Quota = Quota,
            Members = cluster.Members,
        }), "files");
        cluster.Connected(this);
    }

    /// <summary>The node is gone at once; what it journalled and stored is kept.</summary>
    public async Task StopAsync()
    {
        cluster.Handlers.TryRemove(Peer, out _);
        await _system!.Terminate();
        // A node that was still starting may have registered meanwhile.
        cluster.Handlers.TryRemove(Peer, out _);
        _system = null;
    }

    /// <summary>Nothing of it is left when the node starts again.</summary>
    public void LoseDisk()
        => (_journal, _snapshots, _leases, Blobs) =
            (new MemoryJournal(), new MemorySnapshots(), null, new MemoryBlobs());

    /// <summary>Events of the shards in the journal.</summary>
    /// <param name="ending">Of the names of their streams.</param>
    public async Task<long> CountEventsAsync(string ending = "")
        => (await _journal.Streams("hg/", 100)).Where(stream => stream.Id.StartsWith("hg/", StringComparison.Ordinal)
            && stream.Id.EndsWith(ending, StringComparison.Ordinal)).Sum(stream => stream.Events);

    public Task<object> AskAsync(object question) => Files.Ask<object>(question, Patience);

    public async Task<T> AskAsync<T>(object question)
    {
        var answer = await AskAsync(question);
        return answer is T expected ? expected : throw new InvalidOperationException($"{question}: {answer}");
    }

    public Task<T> AskShardsAsync<T>(object question) => Shards.Ask<T>(question, Patience);

    public async Task<ObjectInfo> UploadAsync(string bucket, string key, byte[] data)
    {
        var begun = await AskAsync<UploadBegun>(
            new BeginUpload(bucket, key, "application/octet-stream", new Dictionary<string, string>()));
        foreach (var (number, block) in data.Chunk(FilesLimits.BlockBytes).Index())
            await AskAsync<BlockStored>(new StoreBlock(begun.UploadId, (uint)number, block));
        var stored = await AskAsync<ObjectStored>(
            new CompleteUpload(begun.UploadId, MD5.HashData(data), (ulong)data.Length));
        return stored.Info;
    }

    public async Task<byte[]> ReadAsync(string bucket, string key)
    {
        var info = await AskAsync<ObjectInfo>(new HeadObject(bucket, key));
        var data = new MemoryStream();
        for (var i = 0u; i < info.BlockCount; i++)
            data.Write((await AskAsync<BlockRead>(new ReadBlock(info, i))).Plaintext.Span);
        return data.ToArray();
    }
}

/// <summary>Stands in for the peer network.</summary>
sealed class TestNet : ReceiveActor
{
    public TestNet(TestCluster cluster, PeerId self)
    {
        Receive<RegisterProtocol>(message => cluster.Handlers[self] = message.Handler);
        Receive<SendRequest>(message =>
        {
            if (!cluster.Handlers.ContainsKey(self) || !cluster.Handlers.TryGetValue(message.To, out var handler))
            {
                Sender.Tell(new RequestFailed(message.To, "not connected"));
                return;
            }
            byte[] payload = [.. message.Payload.Span, .. message.Rest.Span];
            _ = handler.Ask<object>(new RequestReceived(self, message.ProtocolId, payload), message.Deadline)
                .PipeTo(Sender,
                    success: answer => answer is SendResponse response
                        ? new ResponseReceived(message.To, response.Payload)
                        : new RequestFailed(message.To, "refused"),
                    failure: e => new RequestFailed(message.To, e.Message));
        });
    }
}

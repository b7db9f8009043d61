using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.Fakes;

/// <summary>The actors that the edges ask, in one real actor system, with answers from memory. The chain moves by
/// <see cref="Advance"/>.</summary>
sealed class FakeNode : IAsyncDisposable
{
    public FakeNode()
    {
        System = NodeSystem.Create("fake", new EventStoresSetup(Journal, new MemorySnapshots()));
        System.LogTo(new LogFeed(new Silence(), Feed));
        Counter = System.ActorOf(NodeProps.Of(() => new CounterActor()), "counter");
        Identity = new NodeIdentity("n1", new byte[32], Hash(1));
        var consensus = System.ActorOf(NodeProps.Of(() => new ChainActor(this)), "consensus");
        Actors = new NodeActors(
            System.ActorOf(NodeProps.Of(() => new NetActor(Identity)), "net"),
            System.ActorOf(NodeProps.Of(() => new TopicsActor()), "topics"), consensus,
            System.ActorOf(NodeProps.Of(() => new ShardsActor()), "shards"),
            System.ActorOf(NodeProps.Of(() => new FilesActor(Files)), "files"))
        {
            Wallet = System.ActorOf(NodeProps.Of(() => new WalletActor(Orders)), "wallet"),
        };
        Settings = new AdminSettings
        {
            Identity = Identity,
            Version = "0.1.0",
            VdfPath = "mpn",
            Names = new Dictionary<Bytes32, string> { [Hash(2)] = "n2" },
            MemoryBytes = static () => 100 << 20,
        };
        Admin = System.ActorOf(AdminActor.Props(Settings, Actors, Feed), "admin");
        // The guardian starts its children in turn and a moment later; until then no path finds them.
        Admin.Ask<ActorIdentity>(new Identify(0), Hang.Limit).Wait();
    }

    /// <summary>What the wallet was told to do.</summary>
    public List<WalletOrder> Orders { get; } = [];

    public ActorSystem System { get; }

    public NodeIdentity Identity { get; }

    public NodeActors Actors { get; }

    public AdminSettings Settings { get; }

    public AdminFeed Feed { get; } = new();

    public FakeFiles Files { get; } = new();

    public MemoryJournal Journal { get; } = new();

    /// <summary>Adds up the numbers it is told, stream <c>counter</c>, and answers with the sum.</summary>
    public IActorRef Counter { get; }

    public IActorRef Admin { get; }

    /// <summary>The head's number.</summary>
    public ulong Head { get; private set; } = 2;

    /// <summary>The first frame behind frame 0 that it has.</summary>
    public ulong KeptFrom { get; set; }

    public static Bytes32 Hash(int number) => new(SHA256.HashData(BitConverter.GetBytes(number)));

    /// <summary>Makes the next frame the head and tells so.</summary>
    public void Advance()
    {
        Head++;
        var frame = Frame(Head);
        System.EventStream.Publish(new HeadChanged(frame.Header, frame.Selector, [],
            [new AppliedFrame(frame.Header, null!, frame.Selector, default, true, Head, [])]));
    }

    public async ValueTask DisposeAsync() => await System.Terminate();

    static ChainFrame Frame(ulong number) => new(
        new FrameHeader(Hash(9), number, Hash((int)number + 99), number + 5, 1_700_000_000_000 + 1000 * (long)number,
            8192, number % 2 == 0 ? Hash(2) : NodeIdentity.AddressOf(Hash(1)), default, default, default, default,
            default, default, new byte[132], new byte[64]),
        Hash((int)number + 100), 1, 3, 1234, 800_000_000, number == 0 ? null : 1000 + (long)(number % 7) * 20);

    /// <summary>This node, one that was silent, and one that wants to join; of no frame.</summary>
    static MembershipStatus Standing(DesiredMembership aim)
    {
        MemberFact Fact(int key, MemberState state, ulong since, int position) => new(new Member(default,
            NodeIdentity.AddressOf(Hash(key)), Hash(key), 0, 5, state, 0), since, 0, position);
        return new MembershipStatus(aim, MemberState.Active, 0,
            [Fact(1, MemberState.Active, 8, 0), Fact(5, MemberState.Evicted, 40, -1)], [Hash(6)], false);
    }

    sealed class ChainActor : ReceiveActor
    {
        public ChainActor(FakeNode node)
        {
            Receive<GetChainStatus>(_ => Sender.Tell(new ChainStatus(ChainPhase.Following, "", "devnet", Hash(9),
                Hash(100), Frame(node.Head).Header, Frame(node.Head).Selector, node.Head + 5, 0,
                new ChainVdf("devnet-512", 8192, 2048, 8192, 41_000, false), true, node.Head / 2, node.Head / 2,
                [], 0)
            {
                Finality = new FinalityState(new Checkpoint(0, Hash(100)), new Checkpoint(0, Hash(100)), node.Head,
                    3, 3, [Hash(2)], [], IsLate: true),
            }));
            var aim = DesiredMembership.Member;
            Receive<SetDesiredMembership>(set =>
            {
                aim = set.Aim;
                Sender.Tell(Standing(aim));
            });
            Receive<GetMembers>(_ => Sender.Tell(Standing(aim)));
            Receive<GetRound>(_ => Sender.Tell(new ChainRound(node.Head, 8, [(Hash(2), 1_000), (Hash(3), 2_000)],
                [new FrameMade(node.Head, Hash(2), 0, 1_020)], [new BranchEnd(0, 1, Hash(200), Hash(3), ["v2.1"])])));
            Receive<GetFrame>(question => Sender.Tell(question.Number > node.Head
                ? new ChainFrameMissing(question.Number)
                : question.Number < node.KeptFrom ? new ChainFrameMissing(question.Number, node.KeptFrom)
                : Frame(question.Number ?? node.Head)));
            Receive<ListFrames>(question =>
            {
                var top = Math.Min(question.Before ?? ulong.MaxValue, node.Head + 1);
                if (top <= node.KeptFrom)
                {
                    Sender.Tell(new ChainFrames([], node.KeptFrom));
                    return;
                }
                Sender.Tell(new ChainFrames([.. Enumerable.Range(0, (int)Math.Min(top, (ulong)question.Limit))
                    .Select(i => Frame(top - 1 - (ulong)i))]));
            });
            // Three coins, the second one is the largest.
            Receive<GetCoins>(question => Sender.Tell(new CoinList(node.Head,
                [.. ((UInt128[])[5, 7, 1]).Select((units, i) => Coin.Of(
                    Hash(7), (uint)i, units, question.Owner, 3))], 2_000_000_000, 20)));
            Receive<GetEarnings>(question => Sender.Tell(new ChainEarnings(node.Head, Frame(node.Head).Selector,
                800_000_000, (UInt128)90 << 32, 1, 20 << 20, 800_000_000 * (UInt128)node.Head,
                [new ProverEarnings(NodeIdentity.AddressOf(Hash(1)), (UInt128)30 << 32, (UInt128)20 << 32,
                    (UInt128)10 << 32, 20 << 20, 266_666_666, 266_666_666 * (UInt128)node.Head, 8_000_000_000,
                    3 * node.Head, 1, 0)],
                [.. Enumerable.Range(1, (int)node.Head).TakeLast(question.History).Select(n => new FrameRewardEntry(
                    (ulong)n, Frame((ulong)n).Selector, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), "accrued",
                    266_666_666, (UInt128)30 << 32, (UInt128)90 << 32, 800_000_000, 3))])));
        }
    }

    sealed class WalletActor : ReceiveActor
    {
        public WalletActor(List<WalletOrder> orders)
        {
            Receive<WalletOrder>(order =>
            {
                orders.Add(order);
                Sender.Tell(new OrderState(orders.Count, OrderPhase.Waiting, "", 0));
            });
            Receive<GetOrder>(get => Sender.Tell(get.Id <= orders.Count
                ? new OrderState(get.Id, OrderPhase.Done, "", 12)
                : new OrderState(get.Id, OrderPhase.Unknown, "", 0)));
        }
    }

    sealed class CounterActor : EventSourcedActor, IInspectable, ISnapshotting
    {
        int _sum;

        public CounterActor()
        {
            Recover<int>(number => _sum += number);
            Recover<SnapshotOffer>(offer => _sum = (int)offer.Snapshot);
            Command<int>(number => Persist(number, stored => Sender.Tell(_sum += stored)));
        }

        public override string PersistenceId => "counter";

        public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?> { ["sum"] = _sum };

        public object TakeSnapshot() => _sum;
    }

    sealed class Silence : ILogSink
    {
        public void Write(LogEvent logEvent)
        {
            // The feed is what the tests read.
        }
    }

    sealed class NetActor : ReceiveActor
    {
        public NetActor(NodeIdentity self) => Receive<GetPeers>(_ => Sender.Tell(new PeerList(
        [
            new PeerInfo(PeerId.FromEd25519(Hash(2).ToArray()), [], PeerDirection.Outbound, ["/ipfs/ping/1.0.0"],
                "quilactors/0.1.0", Instant.FromUnixMilliseconds(1_700_000_000_000), TimeSpan.FromMilliseconds(1.5)),
            new PeerInfo(PeerId.FromEd25519(Hash(3).ToArray()), [], PeerDirection.Inbound, [], "<b>agent</b>",
                Instant.FromUnixMilliseconds(1_700_000_000_000), null),
        ])
        {
            Self = self.PeerId,
            Refused = new Dictionary<string, long> { ["too many handshakes"] = 7 },
        }));
    }

    sealed class TopicsActor : ReceiveActor
    {
        public TopicsActor()
        {
            Receive<GetTopics>(_ => Sender.Tell(new TopicList(
                [new TopicState("qa/master", [PeerId.FromEd25519(Hash(2).ToArray())], [],
                    new KeyTraffic(7, 2, 1, 0, 0, 3))],
                new Dictionary<string, long> { ["drop_own"] = 4 }, new Dictionary<string, long>(), null!)
            {
                Series =
                [
                    new TrafficSeries(RouterCount.DeliverMessage, "qa/master", "", 7),
                    new TrafficSeries(RouterCount.RejectMessage, TrafficSeries.Multi, "wrong signature", 1),
                ],
                Ids = new ControlIds(new IdCounts([2, 1], 4), new IdCounts([], 0), new IdCounts([], 0)),
            }));
            Receive<GetScores>(_ => Sender.Tell(new ScoreList([], new ScoreThresholds(), default)));
        }
    }

    sealed class ShardsActor : ReceiveActor
    {
        public ShardsActor()
        {
            Receive<GetShards>(_ => Sender.Tell(new ShardList([new ShardInfo(
                3, Hash(33), 40, 40, 20 << 20, 20_480, Hash(34), Hash(35), 2, [], [Hash(1), Hash(2), Hash(3)],
                7)])));
            static Protocols.Hypergraph.ShardPlacement Of(int bits, uint generation)
                => new(Hash(1), bits, generation);
            Receive<GetShardChange>(_ => Sender.Tell(new ShardChange(Of(2, 0), Of(2, 0), ShardChangeStep.Steady)));
            Receive<ChangeShards>(wish => Sender.Tell(wish.IsSplit
                ? new ShardChange(Of(2, 0), Of(3, 1), ShardChangeStep.Asked)
                : new ShardsStay("not now", "later")));
            Receive<ListAtoms>(question => Sender.Tell(new AtomList([.. Enumerable.Range(0, 5)
                .Where(i => Hash(i).ToString().StartsWith(question.AddressPrefix, StringComparison.Ordinal))
                .Take(question.Limit)
                .Select(i => new AtomInfo(3, "vertex", Hash(i), "urn:quilactors:os#Block", 0, true, 0,
                    new Dictionary<string, string> { ["BlockNumber"] = $"{i}" }))], false)));
        }
    }

    sealed class FilesActor : ReceiveActor
    {
        public FilesActor(FakeFiles files)
        {
            Receive<GetStorageUse>(_ => Sender.Tell(
                new StorageUse(new BlockTotals(2, 100, 1, 30), 3, 146, 1_000, 5_000)));
            Receive<CollectGarbage>(message => Sender.Tell(
                new GarbageCollected(2, 1, 20, new BlockTotals(2, 100, 1, message.IsDryRun ? 30 : 10))));
            Receive<GetFilesStatus>(_ => Sender.Tell(new FilesStatus(5, 1)));
            ReceiveAny(message => Sender.Tell(files.Answer(message)));
        }
    }
}

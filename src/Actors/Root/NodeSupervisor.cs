using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Alerts;
using QuilActors.Actors.Audit;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Joining;
using QuilActors.Actors.Keys;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Logs;
using QuilActors.Actors.Market;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Net;
using QuilActors.Actors.Oblivious;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Scores;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors;

/// <summary>Starts a node's actors under /user in dependency order. docs/internals/architecture.md describes the tree
/// and its failure handling.</summary>
static class NodeSupervisor
{
    public static NodeActors Start(ActorSystem system, NodePorts ports)
    {
        RegisterCodecs(system);
        NetworkTime.Of(system).RequireQuorum();
        LevelStatus.Of(system).Raise(ports.Genesis.Level);
        RollbackStatus.Of(system).Publish(new StateVerdict(StateCheck.Pending));
        var ring = ports.Keys;
        var unconnected = Shards(ports);
        bool IsMember(PeerId peer) => peer.Ed25519Key() is { } key && unconnected.CurrentMembers is var known
            && (known.PublicKeys.Contains(key) || known.Guests.Contains(key));
        var net = system.ActorOf(PeerManager.Props(
            ports.Net with
            {
                Signatures = ports.Signatures,
                Allows = (peer, protocol) => protocol == ports.Net.Discovery.ProtocolId
                    || (PeerProtocols.Allow(ring, peer, protocol)
                        && (!PeerProtocols.NeedsMembership(protocol) || IsMember(peer))),
                MemberLevel = ChainLevel.Floor,
                SilentAfter = FailureDetector.LimitOf(
                    TimeSpan.FromMilliseconds(ports.Genesis.Profile.SlotMilliseconds)),
                BlockLinks = new(IsMember, ports.RandomBytes, ports.Feed.BlockLinks),
            }, ports.Transport, ports.Identity), "net");
        var topics = system.ActorOf(TopicsManager.Props(
            ports.Identity, ports.Topics with { Signatures = ports.Signatures }, net,
            unchecked((int)NodeRandomness.Of(system).Random.Next())), "topics");
        system.ActorOf(ScoresActor.Props(topics, ports.Topics.ScoresInterval), "scores");
        system.ActorOf(PenaltyActor.Props(topics, ports.Topics.Router.Score, ports.Genesis), "penalties");
        var verifiers = system.ActorOf(ports.VdfVerifiers, "verifiers");
        var consensus = system.ActorOf(ConsensusSupervisor.Props(Chain(ports, net, topics, verifiers)), "consensus");
        system.ActorOf(ClockActor.Props(net, consensus, ports.Identity.PeerId, ports.Genesis), "clock");
        var keys = system.ActorOf(KeysSupervisor.Props(ports, net, consensus), "keys");
        system.ActorOf(RollbackSupervisor.Props(GuardSettings.Of(ports), net, consensus), "rollback");
        system.ActorOf(MemberDialer.Props(ports, net, consensus), "member-dialer");
        var shardSettings = unconnected with { Net = net, Chain = consensus };
        var shards = system.ActorOf(ShardManager.Props(shardSettings), "shards");
        var files = OsSupervisor.Start(system, new FilesSettings
        {
            Shards = shards,
            Placement = ports.Genesis.Placement,
            Author = ports.Identity.PublicKey,
            ReadMembers = () => shardSettings.CurrentMembers.PublicKeys,
            GarbageGrace = ports.GarbageGrace,
            Frames = (Instant.FromUnixMilliseconds(ports.Genesis.TimeMs),
                TimeSpan.FromMilliseconds(ports.Genesis.Profile.SlotMilliseconds)),
            Quota = ports.Quota,
            Room = UploadRoom.Of(ports),
            HasUnreadableStripes = () => ports.Feed.Storage.UnreadableStripes > 0,
            ReportRelays = relays => ports.Feed.Relays = relays,
            Indexes = ports.Indexes,
            ClusterKey = ports.ClusterKey,
            Keys = ring,
            RandomBytes = ports.RandomBytes,
        }, ports.HasServices ? new(ports, net, consensus, shards) : null);
        if (ports.HasServices)
            system.ActorOf(SecretReplacer.Props(ports, files), "secret-replacer");
        if (ports.Holder is { } holder)
        {
            var account = new AccountKey(ports.ClusterKey.Span).PublicKey;
            var own = holder with
            {
                Account = account,
                MemberOf = ports.Genesis,
                Certificate = () => ports.Keys.Current.History.LastRotation?.Certificate,
            };
            system.ActorOf(HolderActor.Props(ports.Identity, ports.Signatures, own, net), "holder");
        }
        var actors = new NodeActors(net, topics, consensus, shards, files)
        {
            Keys = keys,
            Upgrade = system.ActorOf(UpgradeActor.Props(ports, net, consensus), "upgrade"),
            Audit = AuditActor.Start(system, new(ports, net, consensus, shards)),
            Survey = ReporterActor.Start(system, new(ports, net, consensus, shards), files),
            Logs = LogsActor.Start(system, new(ports, net, consensus, shards), files),
            Market = system.ActorOf(MarketServer.Props(ports.Genesis, ports.Identity, net, consensus), "market"),
            Storage = system.ActorOf(StorageSupervisor.Props(ports, net, consensus, shards, files), "storage"),
            Wallet = system.ActorOf(WalletActor.Props(consensus, ports.Genesis, ports.Identity), "wallet"),
            Lookups = system.ActorOf(LookupsActor.Props(shards,
                ports.Genesis.Placement, ports.RandomBytes.Invoke), "lookups"),
            Mix = ports.Mix is not { } mix ? ActorRefs.Nobody : system.ActorOf(MixActor.Props(
                mix, new MixPorts(ports.Identity, ports.Signatures, ports.RandomBytes.Invoke, net, consensus)), "mix"),
        };
        var storage = actors.Storage;
        actors = actors with
        {
            Payer = MarketWalletActor.Start(system, OrderStore.Of(system, OrderStore.OnMarket, system.Log), async ()
                => (await storage.Ask<object>(new GetJoinedMarket(), StorageCommand.Timeout) as JoinedMarket)?.Wallet),
        };
        if (ports.Vault is { } vault)
            actors = actors with { Comms = system.ActorOf(CommsSupervisor.Props(ports, vault, actors), "comms") };
        if (ports.SharedFiles is not null)
        {
            system.ActorOf(JoinActor.Props(ports, actors), "joins");
            system.ActorOf(DirectoryKeeper.Props(ports, actors), "member-directory");
        }
        var probes = new ProbeSettings(ports.Genesis.MemberKeys, ports.Genesis.Placement, ports.HasServices)
        {
            RunsApps = ports.HasServices && ports.Apps is not null,
            Keys = () => ports.Keys.Current.History,
            IsGivenUp = (key, frame) => ports.ReplacedKeys().Contains(key)
                || ports.Genesis.Recoveries.Any(one => one.From == frame),
            SlotMilliseconds = ports.Genesis.Profile.SlotMilliseconds,
        };
        system.ActorOf(AdminActor.Props(ports.Admin with { Probes = probes }, actors, ports.Feed), "admin");
        return actors;
    }

    /// <summary>Registers the event codecs of all persistent actors. Call it once per system.</summary>
    public static void RegisterCodecs(ActorSystem system)
    {
        ShardCodecs.Register(system);
        system.Events().Register(new PlainBatchCodec());
        OsSupervisor.RegisterCodecs(system);
        system.Events().Register(new CanonicalCodec<HistorySaved>(HistorySaved.Manifest));
        system.Events().Register(KeyJournal.Codec);
        ChainCodecs.Register(system);
        system.Events().Register(OrderStore.Codec);
        system.Events().Register(new LegacyEventCodec<OrderBook>("wallet.orders.1", OrderBook.Read));
        system.Events().Register(PenaltyActor.Codec);
        system.Events().Register(AuditStore.Codec);
        system.Events().Register(LogStore.Codec);
        CheckpointCodecs.Register(system);
        EncryptedActor.RegisterCodecs(system);
    }

    static ChainSettings Chain(NodePorts ports, IActorRef net, IActorRef topics, IActorRef verifiers) => new()
    {
        Genesis = ports.Genesis,
        Identity = ports.Identity,
        Signatures = ports.Signatures,
        Net = net,
        Topics = topics,
        Verifiers = verifiers,
        Prover = ports.VdfProver,
        Keep = ports.Keep,
        ReelFrames = ports.ReelFrames,
        SnapshotFrames = ports.SnapshotFrames,
        SupportedLevel = ports.SupportedLevel,
        ServicesPath = ports.HasServices ? "/user/os/services" : null,
        ClusterKey = ports.ClusterKey,
        Keys = ports.Keys,
        SlowsWhenIdle = ports.SlowsWhenIdle,
        Directory = () => ports.SharedFiles?.Members,
        RandomBytes = ports.RandomBytes,
        Rewards = new ScoreUnitReward(
            ports.Genesis.Profile.SlotMilliseconds, ports.Genesis.Profile.EmissionDifficulty),
    };

    static ShardSettings Shards(NodePorts ports)
        => ShardSettings.Of(ports.Identity, ports.Genesis, ports.Blobs, ports.Leases) with
        {
            Shelves = ports.Shelves,
            Indexes = ports.Indexes,
            Scrub = ports.Scrub,
            DiskFaults = ports.Apps?.Databases?.DiskFaults,
            SpareBytes = ports.SpareBytes,
            Disk = ports.Admin.Disk,
            StorageStatus = () => ports.Feed.Storage,
            ReplacedKeys = ports.ReplacedKeys,
            MemtableBytes = ports.FlushBytes,
            PastEventBytes = ports.SnapshotPageBytes,
            SnapshotEveryOps = ports.SnapshotEveryOps,
        };
}

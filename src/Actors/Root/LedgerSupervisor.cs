using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Scores;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Root;

/// <summary>The dependencies of a ledger node, as in <see cref="NodePorts"/>.</summary>
/// <param name="Identity">The validator's signing key.</param>
sealed record LedgerPorts(NodeIdentity Identity, MarketFile Market, ITransport Transport, NetSettings Net)
{
    public required TopicsSettings Topics { get; init; }

    public required Props VdfProver { get; init; }

    public required Props VdfVerifiers { get; init; }

    public required Func<int, byte[]> RandomBytes { get; init; }

    public required IStateMarkerStore StateMarker { get; init; }

    public required KeepRule Keep { get; init; }

    public required AddressProbe Probe { get; init; }

    public int ReelFrames { get; init; } = ConsensusLimits.ReelFrames;

    public int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;
}

/// <summary>Starts the actors with which a validator follows a market's chain. They have no cluster key, shards or
/// services, and use the machine's own clock, since strangers must not set it.</summary>
static class LedgerSupervisor
{
    public static void Start(ActorSystem system, LedgerPorts ports, LedgerExchange exchange)
    {
        var (identity, genesis, signatures) = (ports.Identity, ports.Market.Genesis, ports.Net.Signatures);
        var slot = TimeSpan.FromMilliseconds(genesis.Profile.SlotMilliseconds);
        NodeSupervisor.RegisterCodecs(system);
        RollbackStatus.Of(system).Publish(new StateVerdict(StateCheck.Pending));
        var net = system.ActorOf(PeerManager.Props(
            ports.Net with { SilentAfter = FailureDetector.LimitOf(slot) }, ports.Transport, identity), "net");
        var topics = system.ActorOf(TopicsManager.Props(identity, ports.Topics with { Signatures = signatures }, net,
            unchecked((int)NodeRandomness.Of(system).Random.Next())), "topics");
        system.ActorOf(ScoresActor.Props(topics, ports.Topics.ScoresInterval), "scores");
        system.ActorOf(PenaltyActor.Props(topics, ports.Topics.Router.Score, genesis), "penalties");
        var chain = new ChainSettings
        {
            Genesis = genesis,
            Identity = identity,
            Signatures = signatures,
            Net = net,
            Topics = topics,
            Verifiers = system.ActorOf(ports.VdfVerifiers, "verifiers"),
            Prover = ports.VdfProver,
            Keep = ports.Keep,
            ReelFrames = ports.ReelFrames,
            SnapshotFrames = ports.SnapshotFrames,
            RandomBytes = ports.RandomBytes,
            Rewards = new ScoreUnitReward(genesis.Profile.SlotMilliseconds, genesis.Profile.EmissionDifficulty),
            Trusted = () => exchange.Guide.Trusted,
        };
        var consensus = system.ActorOf(ConsensusSupervisor.Props(chain), "consensus");
        var guard = new GuardSettings(identity, genesis, ports.RandomBytes, ports.StateMarker)
        {
            IsValidator = true,
            Absent = exchange.AcceptsLoss ? StateParts.All : StateParts.None,
        };
        system.ActorOf(RollbackSupervisor.Props(guard, net, consensus), "rollback");
        var market = system.ActorOf(MarketServer.Props(genesis, identity, net, consensus), "market");
        system.ActorOf(SeatActor.Props(
            chain, OfferAddresses.Of(ports.Market), ports.Probe, exchange, consensus, market), "seats");
    }
}

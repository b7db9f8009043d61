using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks the per-event invariants of docs/internals/simulation.md in every full-node simulation. It inspects
/// only the actor that just ran, and messages as they are delivered.</summary>
sealed class ChainInvariants
{
    public const string PoolsAreBounded = "pools-are-bounded", HonestPeersAreHeard = "honest-peers-are-heard";

    static readonly TimeSpan ScoresInterval = TimeSpan.FromSeconds(5);

    readonly Dictionary<SimNode, TimeSpan> _scoresDue = [];
    readonly World _world;

    public ChainInvariants(World world, HouseNetwork network)
    {
        _world = world;
        Finality = new FinalityChecks(world, network.Genesis.Profile.CheckpointFrames) { IsOn = world.Options.BuiltIn };
        Signed = new EquivocationChecks(world, network) { IsOn = world.Options.BuiltIn };
        network.Rewound += Finality.Rewind;
        if (world.Options.BuiltIn)
            WatchTurns(new ReelChecks(world), network);
    }

    public FinalityChecks Finality { get; }

    public EquivocationChecks Signed { get; }

    /// <summary>The nodes that a test makes send wrong data.</summary>
    public HashSet<PeerId> Dishonest { get; } = [];

    void CheckScores(SimNode node, PeerScores scores, HouseNetwork network)
    {
        if (_world.Now < _scoresDue.GetValueOrDefault(node))
            return;
        _scoresDue[node] = _world.Now + ScoresInterval;
        foreach (var (peer, _, report) in scores.All())
        {
            // Members that disagree on a recovery reject each other's messages.
            var score = report.Score - report.Keys.Sum(static key => key.Weight * key.P4);
            if ((score < scores.Thresholds.Graylist || report.P5 < 0) && !Dishonest.Contains(peer)
                && _world.Core.FirstOrDefault(one => network.IdentityOf(one).PeerId == peer) is { } honest)
            {
                _world.Break(HonestPeersAreHeard, $"{node.Name} gives {honest.Name} {report.Score:0} points: "
                    + string.Join("; ", ScoreParts.Of(report).Select(static part => part.Cause)));
            }
        }
    }

    void WatchTurns(ReelChecks reels, HouseNetwork network)
    {
        network.Rewound += reels.Rewind;
        var frames = new FrameChecks(_world, network, reels);
        var ledgers = new LedgerChecks(_world, frames, reels);
        SimNode? at = null;
        PoolGauge gauge = (pool, fill, max) =>
        {
            if (fill > max)
                _world.Break(PoolsAreBounded, $"{at!.Name} holds {fill} {pool}, more than {max}");
        };
        _world.AfterTurn += (node, queue) =>
        {
            if (node.ForeignObserver is not null)
                return;
            at = node;
            gauge("messages in one mailbox", queue.Count, _world.Options.MailboxMax);
            ActorBase? actor = queue.Cell is { } cell ? CellAccess.ActorOf(cell) : null;
            (actor as IHasPools)?.Measure(gauge);
            if (actor is ReelActor { Reel: { } reel, Held: { } held })
                reels.Look(node, reel, held);
            else if (actor is RewardLedger ledger)
                ledgers.Look(node, ledger);
            else if (actor is RouterActor router)
                CheckScores(node, router.Scores, network);
        };
    }
}

using System.Text;
using QuilActors.Actors;
using QuilActors.Actors.Scores;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a stranger that has sent a wrong frame. It is forgiven after an hour, or when the node
/// starts with a new recovery.</summary>
sealed class PenaltyPart(Role role) : Part("penalties of peers", role.Cluster)
{
    const int WaitSeconds = 12;

    readonly Dictionary<string, Instant> _ends = [];
    readonly Dictionary<string, (int Starts, uint Rules)> _stored = [];

    public override bool IsLocal => true;

    public override bool Expires => true;

    public override int Level => ChainLevel.Longevity;

    public override async Task WriteAsync(SimNode node, string record)
    {
        _ends[record] = Expect<Instant>(await Cluster.RunAsync(node, _ =>
        {
            node.System!.EventStream.Publish(new WorkVerified(PeerOf(record), WorkFinding.WrongFrame));
            return Task.FromResult<object?>(NetworkTime.Of(node.System).Wall + new PeerScoreSettings().RetainScore);
        }));
        // A penalty that was dated by a clock that ran ahead lasts no longer than this one.
        foreach (var earlier in _ends.Keys.Where(one => _ends[one] > _ends[record]).ToList())
            _ends[earlier] = _ends[record];
        for (var waited = 0; !_stored.ContainsKey(record); waited++)
        {
            if (await Cluster.RunAsync(node, _ => FindEventAsync(node, record)) is PenaltyRecord stored)
                _stored[record] = (node.Starts, stored.Rules);
            else
                await (waited < WaitSeconds ? Cluster.SleepAsync(1) : throw Failure("the penalty was not stored"));
        }
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var scores = Expect<ScoreList>(await Cluster.AskAsync(node, static actors => actors.Topics, new GetScores()));
        return wanted.Where(record => _ends[record] <= scores.At || HasNewRules(node, record)
            || scores.Items.Any(one => one.Peer == PeerOf(record) && one.Report.P5 < 0));
    }

    static PeerId PeerOf(string record) => PeerId.FromEd25519(JoinedHash.Of(Encoding.UTF8.GetBytes(record)).ToArray());

    static async Task<object?> FindEventAsync(SimNode node, string record)
    {
        var stored = await new NewestEvent<PenaltyRecord>(node.Journal, PenaltyActor.Stream, PenaltyActor.Codec)
            .LoadAsync(new(0, default, []));
        return stored!.Items.Any(one => one.Peer == PeerOf(record)) ? stored : null;
    }

    bool HasNewRules(SimNode node, string record)
    {
        var (starts, rules) = _stored[record];
        var genesis = role.Servers.At(node).Genesis ?? role.Network.Genesis;
        return node.Starts != starts && rules != PenaltyRecord.RulesOf(ChainLevel.Highest, genesis.Recoveries.Count());
    }
}

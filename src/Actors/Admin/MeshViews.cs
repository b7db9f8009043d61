using QuilActors.Actors.Ports;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Admin;

/// <summary>Converts gossip meshes and peer scores to admin API records.</summary>
sealed class MeshViews(AdminSettings settings)
{
    public MeshView MeshOf(TopicState topic, IReadOnlyDictionary<PeerId, double> scores)
    {
        var mesh = topic.Mesh.ToHashSet();
        return new MeshView
        {
            Key = topic.Topic,
            Peers = [.. topic.Mesh.Concat(topic.Subscribers.Where(peer => !mesh.Contains(peer)))
                .Select(peer => new MeshPeerView(
                    peer.ToString(), NameOf(peer), mesh.Contains(peer), scores.GetValueOrDefault(peer)))],
            Delivered = (ulong)topic.Traffic.Delivered,
            Duplicates = (ulong)topic.Traffic.Duplicates,
            Rejected = (ulong)topic.Traffic.Rejected,
            Ignored = (ulong)topic.Traffic.Ignored,
            Throttled = (ulong)topic.Traffic.Throttled,
            Published = (ulong)topic.Traffic.Published,
        };
    }

    public MeshEvent EventOf(MeshChanged fact, Instant at) => new(
        fact.Key, fact.Peer.ToString(), NameOf(fact.Peer), fact.Joined ? "graft" : "prune", fact.Reason, at);

    public ScoreView ScoreOf(PeerScore score, ScoreThresholds thresholds)
    {
        var report = score.Report;
        return new ScoreView(score.Peer.ToString(), report.Score, ScoreParts.Of(report))
        {
            Name = NameOf(score.Peer),
            Connected = score.Connected,
            Standing = StandingOf(report.Score, thresholds),
            Behaviour = report.Behaviour,
            KeysSum = report.KeysSum,
            Keys = report.Keys,
        };
    }

    static string StandingOf(double score, ScoreThresholds thresholds)
        => score < thresholds.Graylist ? "graylisted"
            : score < thresholds.Publish ? "no publish"
            : score < thresholds.Gossip ? "no gossip"
            : score < 0 ? "pruned"
            : "good";

    string NameOf(PeerId peer) => settings.PeerNames.GetValueOrDefault(peer.ToString(), "");
}

using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Builds the topic and score views of a router.</summary>
static class RouterLists
{
    public static TopicList TopicsOf(Router router)
    {
        var totals = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var count in Enum.GetValues<RouterCount>())
            totals.Add(MetricNames.Of(count), router.Counters[count]);
        return new TopicList(
            [.. router.Keys().Select(key => new TopicState(key.Key.Name, key.Mesh, key.Subscribers, key.Traffic))],
            totals,
            new SortedDictionary<string, long>(router.Counters.Reasons.ToDictionary(), StringComparer.Ordinal),
            router.Sizes())
        {
            Series = router.Traffic(),
            Ids = router.Counters.Ids(),
        };
    }

    public static ScoreList ScoresOf(Router router, Instant now) => new(
        [.. router.Scores.All().Select(peer => new PeerScore(peer.Peer, peer.Connected, peer.Report))],
        router.Scores.Thresholds,
        now);
}

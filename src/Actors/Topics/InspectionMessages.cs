using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Ask /user/topics: answered with <see cref="TopicList"/>.</summary>
sealed record GetTopics;

/// <summary>The joined topics in the order of joining, and the router's totals.</summary>
/// <param name="Totals">Since the router started, by the snake-case name of its metric.</param>
/// <param name="Reasons">Why messages were rejected.</param>
sealed record TopicList(
    IReadOnlyList<TopicState> Items,
    IReadOnlyDictionary<string, long> Totals,
    IReadOnlyDictionary<string, long> Reasons,
    RouterSizes Sizes)
{
    /// <summary>The counts of joined keys, for metrics.</summary>
    public IReadOnlyList<TrafficSeries> Series { get; init; } = [];

    /// <summary>Histograms of the ids per received control message; null without a router.</summary>
    public ControlIds? Ids { get; init; }
}

/// <summary>One joined topic or one-bit mask.</summary>
sealed record TopicState(
    string Topic, IReadOnlyList<PeerId> Mesh, IReadOnlyList<PeerId> Subscribers, KeyTraffic Traffic);

/// <summary>Ask /user/topics or /user/scores: answered with <see cref="ScoreList"/>. The first computes, the second has
/// the last one that was published.</summary>
sealed record GetScores;

/// <summary>Every tracked peer by id. On the event stream it is published by /user/scores.</summary>
sealed record ScoreList(IReadOnlyList<PeerScore> Items, ScoreThresholds Thresholds, Instant At)
{
    /// <summary>Null until this run of the router has got <see cref="RestorePenalties"/>.</summary>
    internal IReadOnlyList<Penalty>? Penalties { get; init; }
}

/// <summary>To /user/topics: the penalties from before a restart.</summary>
sealed record RestorePenalties(IReadOnlyList<Penalty> Items);

/// <summary>On the event stream: this node has verified something that a peer sent. It changes that peer's P5.
/// </summary>
sealed record WorkVerified(PeerId Peer, WorkFinding Finding);

/// <summary>One peer's score with every term.</summary>
/// <param name="Connected">False for a score kept of a peer that is gone.</param>
sealed record PeerScore(PeerId Peer, bool Connected, ScoreReport Report);

/// <summary>To /user/topics: sets what is added to a peer's verified work in its application score (P5). The default
/// range is -200 to 10.</summary>
sealed record SetApplicationScore(PeerId Peer, double Value);

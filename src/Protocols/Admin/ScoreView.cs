using QuilActors.Protocols.Scoring;

namespace QuilActors.Protocols.Admin;

/// <summary>A peer's mesh score: an item of <c>GET /api/v1/scores</c>.</summary>
/// <param name="Peer">Base58 peer id.</param>
/// <param name="Total">The sum.</param>
/// <param name="Parts">P1 to P7 with their points.</param>
sealed record ScoreView(string Peer, double Total, IReadOnlyList<ScorePartView> Parts)
{
    /// <summary>Name of the node where it is known, else empty.</summary>
    public string Name { get; init; } = "";

    /// <summary>False if the score is retained for a disconnected peer.</summary>
    public bool Connected { get; init; }

    /// <summary>What the score means: <c>good</c>, <c>pruned</c> (below 0), <c>no gossip</c>, <c>no publish</c> or
    /// <c>graylisted</c>.</summary>
    public string Standing { get; init; } = "";

    /// <summary>The P7 behaviour counter, including the part below the penalty threshold.</summary>
    public double Behaviour { get; init; }

    /// <summary>The sum over all topics and masks, before the cap.</summary>
    public double KeysSum { get; init; }

    /// <summary>By topic or one-bit mask.</summary>
    public IReadOnlyList<KeyScore> Keys { get; init; } = [];
}

/// <param name="Name">E.g. <c>P2 first deliveries</c>.</param>
/// <param name="Points">Weight times value.</param>
sealed record ScorePartView(string Name, double Points)
{
    /// <summary>What the node has observed. Counts decay, so they need not be whole.</summary>
    public string Cause { get; init; } = "";
}

namespace QuilActors.Protocols.Admin;

/// <summary>How many shards there are and will be: <c>GET /api/v1/shards/plan</c>, and the answer to
/// <c>POST /api/v1/shards/split</c> and <c>merge</c>.</summary>
sealed record ShardPlanView
{
    /// <summary>The number of shards that the node currently serves.</summary>
    public uint Shards { get; init; }

    /// <summary>The first shard's number; the others are consecutive.</summary>
    public uint First { get; init; }

    /// <summary>The number of splits and merges so far.</summary>
    public uint Generation { get; init; }

    /// <summary>The target shard count.</summary>
    public uint Goal { get; init; }

    /// <summary><c>steady</c>, or in this order <c>asked</c>, <c>closing</c>, <c>copying</c>, <c>switching</c>,
    /// <c>settling</c>.</summary>
    public string Step { get; init; } = "";

    /// <summary>The step in a sentence.</summary>
    public string Text { get; init; } = "";
}

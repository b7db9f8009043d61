namespace QuilActors.Protocols.Admin;

/// <summary>How many shards there are and will be: <c>GET /api/v1/shards/plan</c>, and the answer to
/// <c>POST /api/v1/shards/split</c> and <c>merge</c>.</summary>
public sealed record ShardPlanView
{
    /// <summary>That serve at the asked node.</summary>
    public uint Shards { get; init; }

    /// <summary>The number of the first of them; the others follow it.</summary>
    public uint First { get; init; }

    /// <summary>Splits and merges that led to them.</summary>
    public uint Generation { get; init; }

    /// <summary>How many there will be.</summary>
    public uint Goal { get; init; }

    /// <summary><c>steady</c>, or in this order <c>asked</c>, <c>closing</c>, <c>copying</c>, <c>switching</c>,
    /// <c>settling</c>.</summary>
    public string Step { get; init; } = "";

    /// <summary>The step in a sentence.</summary>
    public string Text { get; init; } = "";
}

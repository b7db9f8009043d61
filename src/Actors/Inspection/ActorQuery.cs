namespace QuilActors.Actors.Inspection;

/// <summary>Which actors of a tree to list, and in which order.</summary>
sealed record ActorQuery
{
    /// <summary>The maximum page size.</summary>
    public const int LimitMax = 1000;

    /// <summary>The top of the tree; it is listed too.</summary>
    public string Path { get; init; } = "/user";

    /// <summary>The order.</summary>
    public ActorOrder Order { get; init; } = ActorOrder.Tree;

    /// <summary>The name of the actor's type; null for all.</summary>
    public string? Type { get; init; }

    /// <summary>The cursor from the previous page; null for the first page.</summary>
    public string? After { get; init; }

    /// <summary>The page size, 1 to <see cref="LimitMax"/>.</summary>
    public int Limit { get; init; } = LimitMax;
}

/// <summary>The order of a list of actors.</summary>
enum ActorOrder
{
    /// <summary>Depth-first, with siblings in creation order.</summary>
    Tree,

    /// <summary>Most messages waiting first.</summary>
    Mailbox,

    /// <summary>Most time spent in handlers first, as far as sampled.</summary>
    Cpu,

    /// <summary>Most restarts first.</summary>
    Restarts,

    /// <summary>Oldest first.</summary>
    Age,

    /// <summary>Most messages handled first.</summary>
    Processed,
}

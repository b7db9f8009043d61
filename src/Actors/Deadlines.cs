namespace QuilActors.Actors;

/// <summary>Request timeouts, from the innermost layer outwards. Each is longer than the previous one, so the layer
/// that knows the cause times out first and the client last.</summary>
static class Deadlines
{
    /// <summary>Waiting for one replica's reply, or for replies from a majority.</summary>
    public static readonly TimeSpan Replica = TimeSpan.FromSeconds(5);

    /// <summary>Replicating a write, or one of its blocks, to a majority.</summary>
    public static readonly TimeSpan Write = TimeSpan.FromSeconds(14);

    /// <summary>Waiting for the lock on a name that has several writers.</summary>
    public static readonly TimeSpan Claim = TimeSpan.FromSeconds(15);

    /// <summary>Catching up with a majority for a consistent read.</summary>
    public static readonly TimeSpan Sync = TimeSpan.FromSeconds(20);

    /// <summary>Any request to the shards.</summary>
    public static readonly TimeSpan Shards = TimeSpan.FromSeconds(25);

    /// <summary>Any request from a gateway to the node. S3 clients wait 60 s.</summary>
    public static readonly TimeSpan Files = TimeSpan.FromSeconds(55);
}

namespace QuilActors.Storage.Plugins;

/// <summary>Rules for the writer ids of events. Akka.Persistence.Sql stores one id per actor system, not one per actor
/// incarnation.</summary>
static class Writers
{
    /// <summary>Whether an earlier writer may legitimately reappear in a stream. A shard can return to a machine that
    /// ran it before; its lease and sequence numbers keep the writers apart. Other actors move with their node, which
    /// gets a new actor system each time, so for them a returning writer means a fork.</summary>
    /// <param name="id">A persistence id.</param>
    public static bool TakeTurns(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.StartsWith("hg/", StringComparison.Ordinal);
    }
}

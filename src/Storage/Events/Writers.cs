namespace QuilActors.Storage.Events;

/// <summary>What the writer of an event tells. Akka.Persistence.Sql stores one name for all that an actor system
/// writes, not one for each life of an actor.</summary>
public static class Writers
{
    /// <summary>Whether a writer that comes back is as it should be. A shard returns to machines that ran it before;
    /// its lease and the numbers of its events keep the turns apart. All other actors move with their node, which is a
    /// new system in each place, so there it is a fork.</summary>
    /// <param name="id">A persistence id.</param>
    public static bool TakeTurns(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.StartsWith("hg/", StringComparison.Ordinal);
    }
}

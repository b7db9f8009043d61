namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps histories that share objects in one pool, since a host reads all that its apps hold.</summary>
static class PoolHolds
{
    const string Remedy = "export the data and import it into a new app";

    /// <summary>Call this before an app moves, and when a new one gets its pool.</summary>
    /// <param name="pool">Null for the members.</param>
    public static void Require(TableTransaction tx, string app, string? pool)
    {
        if (DatabaseRows.Find(tx, app) is not { } own || Related(tx, own.Id) is not { Count: > 1 } related)
            return;
        var others = tx.All<DatabaseRow>(DatabaseRows.Prefix)
            .Where(one => one.Id != own.Id && one.Deleted is null && related.Contains(one.Id)).ToList();
        foreach (var other in others)
        {
            // Data without an app has no pool, and is checked when a deploy adopts it. No host may read it until then.
            if (AppRows.Find(tx, other.App) is { } user ? user.Pool != pool
                : pool is not null && BranchHolds.Holds(tx, own.Id, other.Id))
            {
                var canDelete = pool is null || !BranchHolds.Holds(tx, own.Id, other.Id);
                throw new Refusal(AppCalls.Conflict, $"'{app}' shares stored data with '{other.App}', which is not in "
                    + $"that pool; {(canDelete ? $"run `quil app rm {other.App} --with-data`, or " : "")}{Remedy}");
            }
        }
        // What is left of a deleted origin includes writes after the fork. Only a pool that reads it already may do so.
        if (pool is not null && DatabaseRows.OriginsOf(tx, own.Id).Any(origin => !others.Exists(one => one.Id == origin
            || (BranchHolds.Holds(tx, one.Id, origin) && AppRows.Find(tx, one.App) is not null))))
        {
            throw new Refusal(AppCalls.Conflict,
                $"'{app}' still shares stored data with a deleted app, which hosts could then read; {Remedy}");
        }
    }

    /// <summary>The history, its origins and its branches, and all of theirs.</summary>
    static HashSet<long> Related(TableTransaction tx, long id)
    {
        var (found, open) = (new HashSet<long> { id }, new Stack<long>([id]));
        while (open.TryPop(out var next))
        {
            foreach (var other in BranchHolds.PartnersOf(tx, next).Where(found.Add))
                open.Push(other);
        }
        return found;
    }
}

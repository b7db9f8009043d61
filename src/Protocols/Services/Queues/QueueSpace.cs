namespace QuilActors.Protocols.Services.Queues;

/// <summary>Enforces the <see cref="QueueQuotas"/> of one queue and of all queues. A limit refuses the first message
/// after it is reached.</summary>
static class QueueSpace
{
    const string NearlyFull = "queue-full/";
    const int WarningPercent = 90;

    public static long BytesOf(TableTransaction tx, QueueRow queue)
        => tx.Rows.BytesUnder(Messages.PrefixOf(queue.Store));

    /// <summary>A quick test: if it is false, no queue has an <see cref="Obstacle"/>.</summary>
    public static bool MayBeFull(TableTransaction tx)
        => tx.Rows.IsPaged && (tx.Rows.Bytes >= tx.Quotas.Queue || !tx.Rows.TryTrim());

    /// <summary>Whether the queue has reached its own quota, which also stops moves from other queues.</summary>
    public static bool IsFull(TableTransaction tx, QueueRow queue)
        => MayBeFull(tx) && BytesOf(tx, queue) >= tx.Quotas.Queue;

    /// <summary>Why the queue takes no new message; null if it does.</summary>
    public static string? Obstacle(TableTransaction tx, QueueRow queue)
    {
        if (!MayBeFull(tx))
            return null;
        if (!tx.Rows.TryTrim())
            return "the disk of the leading member is full; free space on it, or delete messages";
        // An app's failed messages always move to its dead-letter queue, so that queue must have room too.
        var dead = queue.App is { } app ? tx.Get<QueueRow>(QueueRow.Prefix + QueueRow.DeadLettersOf(app)) : null;
        if (Array.Find([queue, dead], one => one is not null && IsFull(tx, one)) is { } full)
            return Exceeded($"the queue '{full.Name}' has", tx.Quotas.Queue, "queue");
        return tx.Rows.PagedBytes < tx.Quotas.Total ? null
            : Exceeded("all queues together have", tx.Quotas.Total, "total");
    }

    public static void Require(TableTransaction tx, QueueRow queue)
    {
        if (!tx.Rows.IsPaged)
            tx.RequireSpace();
        else if (Obstacle(tx, queue) is { } obstacle)
            throw new Refusal(Refusal.OverLimit, obstacle);
    }

    public static string Exceeded(string subject, long quota, string setting)
        => $"{subject} reached the quota of {quota >> 20} MiB; delete or purge messages, or raise "
            + $"quil.queues.quota.{setting}, which the free disk space also limits";

    /// <summary>Records whether the queue is nearly full, so that health checks need not measure every queue.</summary>
    public static void Review(TableTransaction tx, QueueRow queue)
    {
        if (tx.Rows.IsPaged && BytesOf(tx, queue) >= Nearly(tx.Quotas.Queue))
            tx.PutIndex(NearlyFull + queue.Name);
        else
            Forget(tx, queue);
    }

    public static void Forget(TableTransaction tx, QueueRow queue) => tx.Remove(NearlyFull + queue.Name);

    /// <summary>What is nearly full; null if nothing is.</summary>
    public static string? Problem(TableTransaction tx)
    {
        if (!tx.UsesLessThan(Nearly(tx.Account.BytesMax)))
            return $"the service table uses over {WarningPercent} % of its {tx.Account.BytesMax >> 20} MiB of memory";
        if (tx.Rows.IsPaged && tx.Rows.PagedBytes >= Nearly(tx.Quotas.Total))
            return $"queues use over {WarningPercent} % of the {tx.Quotas.Total >> 20} MiB that this node has for them";
        return tx.Rows.Under(NearlyFull).FirstOrDefault() is { } row
            ? $"the queue '{row.Key[NearlyFull.Length..]}' uses over {WarningPercent} % of its quota" : null;
    }

    static long Nearly(long limit) => limit / 100 * WarningPercent;
}

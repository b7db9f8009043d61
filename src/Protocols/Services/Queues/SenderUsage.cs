using System.Globalization;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>Counts the waiting bytes of each user and role: in total for the quota, and by queue so that a purge need
/// not read the messages.</summary>
static class SenderUsage
{
    public const string Alarm = "queue-usage";

    /// <summary>About what the delivery state and the indexes of a message take.</summary>
    public const int MessageOverheadBytes = 700;

    const string Totals = "queue-usage/";

    /// <summary>Checks the caller's quota. The sessions of a role share one, and a namesake has its own.</summary>
    /// <returns>Whom to charge; null if there is no quota.</returns>
    public static string? Admit(TableTransaction tx)
    {
        if (tx.User == Call.Root || !tx.Rows.IsPaged)
            return null;
        var name = Principal.RoleOf(tx.User) is { } role ? Principal.NameOfRole(role) : tx.User;
        var sender = $"{name.ToLowerInvariant()} {Users.CallerSerial(tx)}";
        return tx.Get<long>(Totals + sender) < tx.Quotas.User ? sender : throw new Refusal(Refusal.OverLimit,
            QueueSpace.Exceeded($"the messages of the {Principal.Describe(tx.User)} have", tx.Quotas.User, "user"));
    }

    /// <param name="bytes">Negative for a message that leaves the queue.</param>
    public static void Charge(TableTransaction tx, QueueRow queue, string sender, long bytes)
    {
        Add(tx, Totals + sender, bytes);
        Add(tx, SharesOf(queue.Store) + sender, bytes);
    }

    /// <summary>Credits the senders of discarded messages, step by step.</summary>
    public static void Release(TableTransaction tx, long store)
    {
        var prefix = SharesOf(store);
        foreach (var share in tx.Rows.Under(prefix).Take(Alarms.StepRows))
        {
            Add(tx, Totals + share.Key[prefix.Length..], -tx.Read<long>(share));
            tx.Remove(share.Key);
        }
        if (tx.Rows.CountUnder(prefix) > 0)
            tx.SetAlarm(tx.Now, Alarm, $"{store}");
    }

    public static void OnAlarm(TableTransaction tx, string store)
        => Release(tx, long.Parse(store, CultureInfo.InvariantCulture));

    static string SharesOf(long store) => $"{Messages.Prefix}senders/{store:x}/";

    static void Add(TableTransaction tx, string key, long bytes)
    {
        var sum = tx.Get<long>(key) + bytes;
        if (sum == 0)
            tx.Remove(key);
        else
            tx.Put(key, sum);
    }
}

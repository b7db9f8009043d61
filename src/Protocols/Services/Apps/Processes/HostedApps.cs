using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The indexes with which the work of planning grows with one host's apps, and not with all apps.</summary>
static class HostedApps
{
    public const int InstancesMax = 1_000;

    /// <summary>The key continues with the standby, the app's serial and its primary.</summary>
    const string StandbyPrefix = "app-standby/";

    /// <summary>The number of instances of each app in a pool.</summary>
    const string CountPrefix = "app-pooled/";

    /// <summary>Has the plans that name a host reconciled at once, each in a transaction of its own.</summary>
    public static void Review(TableTransaction tx, Bytes32 host) => HostRoles.AppsOf(tx, host)
        .ForEach(serial => tx.SetAlarm(0, ProcessRows.Alarm, TableTransaction.Sorted(serial)));

    /// <inheritdoc cref="MemberReach.StandsInFor"/>
    public static IEnumerable<Bytes32> StandsInFor(TableTransaction tx, Bytes32 host, long except)
        => tx.Rows.Under(StandbysOf(host)).Where(row => TableTransaction.NumberAt(row.Key, ^(12 + 1 + 64)) != except)
            .Select(HostRows.KeyIn);

    public static void Track(TableTransaction tx, long serial, ProcessPlan before, ProcessPlan after)
    {
        var (old, next) = (StandbyKey(serial, before), StandbyKey(serial, after));
        if (old is not null && old != next)
            tx.Remove(old);
        if (next is not null && old != next)
            tx.PutIndex(next);
    }

    /// <summary>Records how many instances an app wants on hosts. An app that sleeps or is disabled keeps its count,
    /// so that it can always start again.</summary>
    /// <exception cref="Refusal">The count has risen, and all apps together would exceed the limit.</exception>
    public static void Reserve(TableTransaction tx, long serial, long count)
    {
        var key = CountPrefix + TableTransaction.Sorted(serial);
        var added = count - tx.Get<long>(key);
        if (added > 0 && CountInstances(tx) is var total && total + added > InstancesMax)
        {
            throw new Refusal(Refusal.OverLimit, $"hosts run at most {InstancesMax} instances; they have {total}, and "
                + $"this needs {added} more; free some with `quil app scale` or `quil app rm`");
        }
        if (count == 0)
            tx.Remove(key);
        else if (added != 0)
            tx.Put(key, count);
    }

    public static long CountInstances(TableTransaction tx) => tx.All<long>(CountPrefix).Sum();

    static string StandbysOf(Bytes32 host) => $"{StandbyPrefix}{host}/";

    static string? StandbyKey(long serial, ProcessPlan plan) => plan is { Live.Pool: not null, Standby: { } standby }
        ? $"{StandbysOf(standby.Member)}{TableTransaction.Sorted(serial)}/{plan.LastMembers.FirstOrDefault()}" : null;
}

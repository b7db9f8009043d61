using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Services;

/// <summary>Finds alarms that may have been set while the clocks were ahead. Without it, no failed member would lose
/// its apps until that time comes again. It passes over the future alarms when the time steps back, and once in each
/// term, since a new leader cannot know of an earlier step.</summary>
sealed class AlarmReview
{
    /// <summary>The next key of the pass; null between passes.</summary>
    string? _next;
    long? _lastNow;

    /// <summary>Removes the next alarm that may fire early. It looks at a bounded number of them.</summary>
    public (string Kind, string Name)? Take(TableTransaction tx)
    {
        if (_lastNow is null || _lastNow > tx.Now + Alarms.ClockStepMs)
            _next = TableTransaction.Sorted(tx.Now + Alarms.ClockStepMs);
        _lastNow = tx.Now;
        if (_next is not { } from)
            return null;
        _next = null;
        foreach (var row in tx.Rows.Under(Alarms.Prefix, from).Take(Alarms.StepRows))
        {
            _next = row.Key[Alarms.Prefix.Length..] + char.MinValue;
            var (kind, name) = Alarms.Parse(row.Key);
            if (!MayFireEarly(tx, kind, name))
                continue;
            tx.Remove(row.Key);
            return (kind, name);
        }
        return null;
    }

    /// <summary>These continue work that has begun, or check a condition and set themselves again.</summary>
    static bool MayFireEarly(TableTransaction tx, string kind, string name) => kind switch
    {
        MemberLeases.Alarm or QueueSignals.Alarm or JobService.Alarm or Redrive.Alarm => true,
        Alarms.Trash => !UploadLeases.IsInForce(tx, name),
        Broker.Alarm => name.StartsWith($"{BrokerRows.HubAlarm}/", StringComparison.Ordinal),
        TaskService.Alarm => TaskService.IsRunning(tx, name),
        _ => false,
    };
}

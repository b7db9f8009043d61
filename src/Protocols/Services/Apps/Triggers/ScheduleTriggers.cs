using System.Globalization;
using System.Text;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Origin">Its subject is the expression.</param>
/// <param name="Slot">The next scheduled time, in milliseconds since 1970.</param>
/// <param name="Due">The time of its alarm.</param>
sealed record ScheduleTriggerRow(string App, long Serial, EventOrigin Origin, long Slot, long Due)
{
    /// <inheritdoc cref="AppTrigger.TimeZone"/>
    public string? TimeZone { get; init; }
}

/// <summary>Fires schedule triggers. Queueing the event and advancing are one transaction, so no slot fires twice.
/// Of the slots missed during an outage only the first fires, and none does while the app is disabled.</summary>
static class ScheduleTriggers
{
    const int RetryMs = 10_000;

    /// <summary>Replaces an app's schedules. Those that stay keep their next slot.</summary>
    /// <exception cref="Refusal">An expression is invalid.</exception>
    public static void Set(TableTransaction tx, string app, long serial, IEnumerable<AppTrigger> wanted)
    {
        var (prefix, missing) = (PrefixOf(serial), wanted.Select(IdentityOf).Distinct().ToList());
        foreach (var row in tx.Rows.Under(prefix))
        {
            var known = tx.Read<ScheduleTriggerRow>(row);
            if (missing.Remove((known.Origin, known.TimeZone)))
                continue;
            tx.ClearAlarm(known.Due, TriggerService.Alarm, row.Key);
            tx.Remove(row.Key);
        }
        foreach (var (origin, zone) in missing)
        {
            var row = new ScheduleTriggerRow(app, serial, origin, tx.Now, 0) { TimeZone = zone };
            Advance(tx, prefix + TableTransaction.Sorted(tx.NextNumber()), row, NextSlot(tx, row));
        }
    }

    public static void OnAlarm(TableTransaction tx, string key)
    {
        var row = tx.Get<ScheduleTriggerRow>(key)!;
        try
        {
            // This leader's machine may lack the time zone.
            var next = NextSlot(tx, row);
            if (!AppRows.Require(tx, row.App).IsDisabled)
                Send(tx, row.App, row.Serial, row.Origin, row.Slot);
            Advance(tx, key, row, next);
        }
        catch (Refusal refusal) when (refusal.Code is Refusal.OverLimit or Refusal.Invalid)
        {
            Save(tx, key, row with { Due = tx.Now + RetryMs });
        }
    }

    /// <summary>Queues an event beside the scheduled ones.</summary>
    public static void Fire(TableTransaction tx, AppRow app, AppTrigger trigger)
        => Send(tx, app.Name, app.Serial, IdentityOf(trigger).Origin, tx.Now);

    /// <returns>Null if the schedule has no further time.</returns>
    public static long? NextOf(TableTransaction tx, long serial, AppTrigger trigger)
        => tx.All<ScheduleTriggerRow>(PrefixOf(serial))
            .FirstOrDefault(row => (row.Origin, row.TimeZone) == IdentityOf(trigger))?.Slot;

    /// <param name="zone">Null for UTC.</param>
    /// <exception cref="Refusal">The expression is invalid, or this machine does not know the zone.</exception>
    public static Timetable TimetableOf(string expression, string? zone, long anchor)
    {
        try
        {
            return Timetable.Parse(expression, zone ?? "UTC", anchor);
        }
        catch (Refusal invalid)
        {
            throw new Refusal(invalid.Code, $"the schedule '{expression}' is invalid: {invalid.Message}");
        }
    }

    static string PrefixOf(long serial) => $"app-schedule/{TableTransaction.Sorted(serial)}/";

    static (EventOrigin Origin, string? Zone) IdentityOf(AppTrigger trigger) => (
        TriggerSetup.OriginOf(trigger, EventOrigin.Schedule) with { BatchSize = 1, Subject = trigger.Source },
        trigger.TimeZone);

    static void Send(TableTransaction tx, string app, long serial, EventOrigin origin, long slot)
        => AppQueues.SendEvent(tx, app, serial,
            Content.OfEvent(origin, Encoding.UTF8.GetBytes(slot.ToString(CultureInfo.InvariantCulture)), 0));

    static long? NextSlot(TableTransaction tx, ScheduleTriggerRow row)
        => TimetableOf(row.Origin.Subject!, row.TimeZone, row.Slot).After(tx.Now);

    static void Advance(TableTransaction tx, string key, ScheduleTriggerRow row, long? next)
    {
        if (next is { } slot)
            Save(tx, key, row with { Slot = slot, Due = slot });
        else
            tx.Remove(key);
    }

    static void Save(TableTransaction tx, string key, ScheduleTriggerRow row)
    {
        tx.Put(key, row);
        tx.SetAlarm(row.Due, TriggerService.Alarm, key);
    }
}

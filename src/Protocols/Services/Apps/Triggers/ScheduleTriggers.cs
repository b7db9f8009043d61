using System.Globalization;
using System.Text;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Origin">Its subject is the expression.</param>
/// <param name="Slot">The next scheduled time, in milliseconds since 1970.</param>
/// <param name="Due">The time of its alarm.</param>
sealed record ScheduleTriggerRow(string App, long Serial, EventOrigin Origin, long Slot, long Due);

/// <summary>Fires schedule triggers. Queueing the event and advancing are one transaction, so no slot fires twice.
/// Of the slots missed during an outage only the first fires, and none does while the app is disabled.</summary>
static class ScheduleTriggers
{
    const int RetryMs = 10_000;

    /// <summary>Replaces an app's schedules. Those that stay keep their next slot.</summary>
    /// <exception cref="Refusal">An expression is invalid.</exception>
    public static void Set(TableTransaction tx, string app, long serial, IEnumerable<EventOrigin> wanted)
    {
        var (prefix, missing) = ($"app-schedule/{TableTransaction.Sorted(serial)}/", wanted.Distinct().ToList());
        foreach (var row in tx.Rows.Under(prefix))
        {
            var known = tx.Read<ScheduleTriggerRow>(row);
            if (missing.Remove(known.Origin))
                continue;
            tx.ClearAlarm(known.Due, TriggerService.Alarm, row.Key);
            tx.Remove(row.Key);
        }
        foreach (var origin in missing)
            Advance(tx, prefix + TableTransaction.Sorted(tx.NextNumber()), new(app, serial, origin, tx.Now, 0));
    }

    public static void OnAlarm(TableTransaction tx, string key)
    {
        var row = tx.Get<ScheduleTriggerRow>(key)!;
        var slot = Encoding.UTF8.GetBytes(row.Slot.ToString(CultureInfo.InvariantCulture));
        try
        {
            if (!AppRows.Require(tx, row.App).IsDisabled)
                AppQueues.SendEvent(tx, row.App, row.Serial, Content.OfEvent(row.Origin, slot, 0));
            Advance(tx, key, row);
        }
        catch (Refusal full) when (full.Code == Refusal.OverLimit)
        {
            Save(tx, key, row with { Due = tx.Now + RetryMs });
        }
    }

    static void Advance(TableTransaction tx, string key, ScheduleTriggerRow row)
    {
        if (TimetableOf(row.Origin.Subject!, row.Slot).After(tx.Now) is { } slot)
            Save(tx, key, row with { Slot = slot, Due = slot });
        else
            tx.Remove(key);
    }

    static Timetable TimetableOf(string expression, long anchor)
    {
        try
        {
            return Timetable.Parse(expression, "UTC", anchor);
        }
        catch (Refusal invalid)
        {
            throw new Refusal(invalid.Code, $"the schedule '{expression}' is invalid: {invalid.Message}");
        }
    }

    static void Save(TableTransaction tx, string key, ScheduleTriggerRow row)
    {
        tx.Put(key, row);
        tx.SetAlarm(row.Due, TriggerService.Alarm, key);
    }
}

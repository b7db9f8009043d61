using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Queues;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Schedules;

/// <summary>A schedule. Times are milliseconds since 1970.</summary>
/// <param name="User">Who last saved it. Without a role, messages are sent with that user's permissions.</param>
/// <param name="Target">The JSON that the client sent.</param>
/// <param name="Slot">The next scheduled time; null if there is none or the schedule is disabled.</param>
/// <param name="Due">The time of its alarm.</param>
/// <param name="Tries">Failed attempts for this slot.</param>
/// <param name="Fired">The last slot that was sent or given up.</param>
/// <param name="Fault">Why that slot was given up.</param>
sealed record ScheduleRow(
    string Group, string Name, string User, string Expression, string Zone, long? Start, long? End, string State,
    long WindowMinutes, string AfterCompletion, string? Description, string Target, string? Token, long Created,
    long Changed, long? Slot = null, long Due = 0, int Tries = 0, long Fired = 0, string? Fault = null,
    long UserSerial = 0, PassedRole? Role = null)
{
    public const string Prefix = "schedule/";

    internal string Path => $"{Group}/{Name}";

    internal Timetable Timetable => Timetable.Parse(Expression, Zone, Start ?? Created);
}

/// <summary>Queues an asynchronous invocation, or throws a <see cref="Refusal"/>.</summary>
delegate void InvokeFunction(FunctionArn function, string payload);

/// <summary>Fires schedules. Sending the message and advancing to the next slot are one transaction, so each slot fires
/// exactly once even if the leader changes. Missed slots fire immediately, in order.</summary>
static class Firing
{
    public const string Alarm = "schedule", ServicePrincipal = "scheduler.amazonaws.com";

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    public static void OnAlarm(TableTransaction tx, string path, InvokeFunction invoke)
    {
        var schedule = tx.Get<ScheduleRow>(ScheduleRow.Prefix + path)!;
        var (target, slot) = (Target.Read(Input.Parse(schedule.Target)), schedule.Slot!.Value);
        var oldest = tx.Now - (target.AgeSecondsMax * 1_000);
        var isOld = DueOf(schedule, slot) < oldest;
        var fault = isOld ? new Refusal("MaximumEventAgeExceeded", "the slot is older than the retry policy allows")
            : TrySend(tx, schedule, target, target.Arn, invoke, []);
        // Only capacity errors are transient.
        if (fault?.Code is Refusal.OverLimit or Refusal.Unavailable && schedule.Tries < target.RetriesMax)
        {
            var pause = Pauses.MillisecondsAt(schedule.Tries);
            Save(tx, schedule with { Tries = schedule.Tries + 1, Due = tx.Now + pause });
            return;
        }
        if (fault is not null && target.DeadLetters is { } arn)
        {
            _ = TrySend(tx, schedule, target, arn, invoke, [
                new("ERROR_CODE", "String", fault.Code, null), new("ERROR_MESSAGE", "String", fault.Message, null),
                new("SCHEDULED_TIME", "String", TimeOf(slot), null),
                new("SCHEDULE_ARN", "String", ArnOf(tx, path), null)]);
        }
        var next = Planned(schedule with { Fired = slot, Fault = fault?.Message },
            isOld && target.DeadLetters is null ? oldest - 1 - (schedule.WindowMinutes * 60_000) : slot);
        if (next is { Slot: null, AfterCompletion: "DELETE" })
            Delete(tx, schedule);
        else
            Save(tx, next);
    }

    public static string ArnOf(TableTransaction tx, string path)
        => tx.Account.Arn("scheduler", ScheduleRow.Prefix + path);

    /// <summary>Sets the schedule's first slot after a time. A one-time schedule in the past fires immediately, unless
    /// it has already fired.</summary>
    public static ScheduleRow Planned(ScheduleRow schedule, long after)
    {
        var times = schedule.Timetable;
        var slot = times.After(Math.Max(schedule.Fired, times.IsOnce ? 0 : Math.Max(after, schedule.Start - 1 ?? 0)));
        return slot is { } next && schedule.State == "ENABLED" && (times.IsOnce || !(next > schedule.End))
            ? schedule with { Slot = next, Due = DueOf(schedule, next), Tries = 0 }
            : schedule with { Slot = null, Due = 0, Tries = 0 };
    }

    public static void Save(TableTransaction tx, ScheduleRow schedule)
    {
        tx.Put(ScheduleRow.Prefix + schedule.Path, schedule);
        if (schedule.Slot is not null)
            tx.SetAlarm(schedule.Due, Alarm, schedule.Path);
    }

    public static void Delete(TableTransaction tx, ScheduleRow schedule)
    {
        tx.ClearAlarm(schedule.Due, Alarm, schedule.Path);
        tx.Remove(ScheduleRow.Prefix + schedule.Path);
        tx.Mirror(Resources.Schedule, schedule.Path, null);
    }

    static string TimeOf(long slot) => Labels.Time(slot)[..^".000Z".Length] + "Z";

    /// <summary>What a function receives from a schedule without an input.</summary>
    static string EventOf(TableTransaction tx, ScheduleRow schedule, string id) => new JsonObject
    {
        ["version"] = "0",
        ["id"] = id,
        ["detail-type"] = "Scheduled Event",
        ["source"] = "aws.scheduler",
        ["account"] = tx.Account.Number,
        ["time"] = TimeOf(schedule.Slot!.Value),
        ["region"] = Account.Region,
        ["resources"] = new JsonArray((JsonNode)ArnOf(tx, schedule.Path)),
        ["detail"] = new JsonObject(),
    }.ToJsonString();

    static byte[] IdOf(ScheduleRow schedule, long slot)
        => SHA256.HashData(Encoding.UTF8.GetBytes($"{schedule.Path} {schedule.Created} {slot}"));

    static long DueOf(ScheduleRow schedule, long slot) => schedule.WindowMinutes == 0 ? slot
        : slot + (BitConverter.ToUInt32(IdOf(schedule, slot)) % (schedule.WindowMinutes * 60_000));

    /// <summary>The principal whose current permissions apply.</summary>
    static string SenderOf(TableTransaction tx, ScheduleRow schedule)
    {
        if (schedule.Role is { } role)
            return Roles.Assume(tx, role, ServicePrincipal, ScheduleGroups.ArnOf(tx, schedule.Group), Alarm).Name;
        return Users.Exists(tx, schedule.User, schedule.UserSerial) ? schedule.User : throw new Refusal(
            Refusal.Denied, $"the {Principal.Describe(schedule.User)} was deleted; save the schedule again");
    }

    static Refusal? TrySend(
        TableTransaction tx, ScheduleRow schedule, Target target, string arn, InvokeFunction invoke,
        MessageAttribute[] attributes)
    {
        var id = Convert.ToHexStringLower(IdOf(schedule, schedule.Slot!.Value).AsSpan(0, 16));
        var body = new StringBuilder(target.Body).Replace("<aws.scheduler.schedule-arn>", ArnOf(tx, schedule.Path))
            .Replace("<aws.scheduler.scheduled-time>", TimeOf(schedule.Slot.Value))
            .Replace("<aws.scheduler.execution-id>", id)
            .Replace("<aws.scheduler.attempt-number>", $"{schedule.Tries + 1}");
        try
        {
            var sender = SenderOf(tx, schedule);
            if (!Target.MaySend(tx, sender, arn))
                return new Refusal(Refusal.Denied, $"the {Principal.Describe(sender)} may not send to {arn}");
            if (FunctionArn.Parse(arn) is { } function)
            {
                invoke(function, Input.Parse(schedule.Target).Has("Input") ? $"{body}" : EventOf(tx, schedule, id));
                return null;
            }
            if (Target.TopicOf(arn) is { } topic)
            {
                var message = new JsonObject { ["Topic"] = topic, ["Text"] = body.ToString() };
                new IpcService(tx, Input.Parse(Answer.Utf8(message))).Run("Publish");
                return null;
            }
            var queue = QueueRow.OfArn(tx, arn)
                ?? throw new Refusal("QueueDoesNotExist", $"there is no queue {arn}");
            new MessageCalls(tx, queue).Send(
                new Content(body.ToString(), attributes, [], "scheduler", queue.IsFifo ? id : null),
                target.Group ?? (queue.IsFifo ? schedule.Name : null), null);
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal;
        }
    }
}

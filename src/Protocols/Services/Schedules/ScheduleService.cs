using System.Globalization;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Schedules;

/// <summary>The operations of EventBridge Scheduler, with queues, topics and functions as targets.</summary>
sealed class ScheduleService(TableTransaction tx, Input input)
{
    const string DefaultGroup = ScheduleGroups.Default, Marks = ScheduleGroups.Marks;
    const int SchedulesMax = 100_000, PageMax = ScheduleGroups.PageMax;

    /// <summary>The last line has the read-only fields, so that a schedule can be saved as it was read.</summary>
    const string Parameters = "Name GroupName ClientToken Description ScheduleExpression ScheduleExpressionTimezone "
        + "StartDate EndDate State Target FlexibleTimeWindow ActionAfterCompletion NamePrefix MaxResults ResourceArn "
        + "Tags TagKeys "
        + "Arn CreationDate LastModificationDate NextSlot LastFault";

    /// <summary>The limit for groups other than the default one, since deleting a group is one transaction.</summary>
    const int GroupSchedulesMax = 2_000;

    /// <summary>The start of the year 2200.</summary>
    const double SecondsMax = 7_258_118_400;

    string Name => input.Name("Name", 64, Marks);

    string GroupName => input.Has("GroupName") ? input.Name("GroupName", 64, Marks) : DefaultGroup;

    string? Token => input.Text("ClientToken", 64);

    ScheduleGroups Groups => new(tx, input);

    public JsonObject Run(string action)
    {
        input.Reject("every schedule is stored encrypted under the cluster key", "KmsKeyArn");
        input.Accept(action, Parameters);
        return action switch
        {
            "CreateSchedule" => Find(action) is not { } known ? Save(null)
                : Token is not null && known.Token == Token ? Saved(known) : throw ScheduleGroups.Exists(Name),
            "UpdateSchedule" => Save(Schedule(action)),
            "GetSchedule" => Whole(Schedule(action)),
            "DeleteSchedule" => Delete([Schedule(action)]),
            "ListSchedules" => List(),
            ScheduleRoles.ListExceptions => ScheduleRoles.Exceptions(tx, input),
            "DeleteScheduleGroup" => Delete(tx.All<ScheduleRow>($"{ScheduleRow.Prefix}{Groups.Delete()}/")),
            _ => Groups.Run(action),
        };
    }

    ScheduleRow? Find(string action)
    {
        tx.Authorize("scheduler:" + Operations.ActionOf("scheduler", action), Firing.ArnOf(tx, $"{GroupName}/{Name}"));
        return tx.Get<ScheduleRow>($"{ScheduleRow.Prefix}{Groups.Require(GroupName).Name}/{Name}");
    }

    ScheduleRow Schedule(string action)
        => Find(action) ?? throw new Refusal("ResourceNotFoundException", $"there is no schedule {Name}");

    long? Time(string name) => input.Text(name) is not { } text ? null
        : double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0 and < SecondsMax
            ? (long)(seconds * 1_000) : throw Input.Wrong(name, "seconds since 1970, before the year 2200");

    JsonObject Save(ScheduleRow? old)
    {
        var target = Target.Validate(input.Object("Target"), tx.Account);
        var role = ScheduleRoles.Resolve(tx, input.Object("Target").Text("RoleArn"), GroupName, old);
        var window = input.Object("FlexibleTimeWindow");
        foreach (var arn in role is null ? new[] { target.Arn, target.DeadLetters }.OfType<string>() : [])
            Target.Authorize(tx, arn);
        if (window.Text("Mode") != "FLEXIBLE")
            window.Reject("it needs the Mode FLEXIBLE", "MaximumWindowInMinutes");
        if (Time("StartDate") > Time("EndDate"))
            throw Input.Wrong("StartDate", "before EndDate");
        if (old is null)
        {
            tx.RequireSpace();
            tx.RequireFewer(ScheduleRow.Prefix, SchedulesMax, "schedules");
            if (GroupName != DefaultGroup)
                tx.RequireFewer($"{ScheduleRow.Prefix}{GroupName}/", GroupSchedulesMax, "schedules per custom group");
        }
        var schedule = new ScheduleRow(GroupName, Name, tx.User, input.Required("ScheduleExpression", 256),
            input.Text("ScheduleExpressionTimezone") ?? "UTC", Time("StartDate"), Time("EndDate"),
            input.OneOf("State", "ENABLED", "DISABLED") ?? "ENABLED",
            window.OneOf("Mode", "OFF", "FLEXIBLE") == "FLEXIBLE"
                ? window.RequiredNumber("MaximumWindowInMinutes", 1, 1_440) : 0,
            input.OneOf("ActionAfterCompletion", "NONE", "DELETE") ?? "NONE", input.Text("Description", 512),
            input.Object("Target").ToString(), old?.Token ?? Token, old?.Created ?? tx.Now, tx.Now,
            Fired: old?.Fired ?? 0, UserSerial: Users.CallerSerial(tx), Role: role);
        // An update that keeps the expression and zone also keeps a slot that is due but not yet sent.
        var after = old is { Slot: { } owed } && (old.Expression, old.Zone) == (schedule.Expression, schedule.Zone)
            ? Math.Min(owed - 1, tx.Now) : tx.Now;
        tx.ClearAlarm(old?.Due ?? 0, Firing.Alarm, schedule.Path);
        Firing.Save(tx, Firing.Planned(schedule, after));
        tx.Mirror(Resources.Schedule, schedule.Path, new()
        {
            ["osx:scheduleName"] = schedule.Path,
            ["os:TaskSchedule"] = schedule.Expression,
            ["osx:state"] = schedule.State,
            ["osx:targetQueue"] = FunctionArn.Parse(target.Arn) is not null ? null
                : Target.TopicOf(target.Arn) ?? target.Arn.Split(':')[^1],
        });
        return Saved(schedule);
    }

    JsonObject Saved(ScheduleRow schedule) => new() { ["ScheduleArn"] = Firing.ArnOf(tx, schedule.Path) };

    JsonObject Delete(IEnumerable<ScheduleRow> schedules)
    {
        foreach (var schedule in schedules)
        {
            tx.Authorize("scheduler:DeleteSchedule", Firing.ArnOf(tx, schedule.Path));
            Firing.Delete(tx, schedule);
        }
        return [];
    }

    JsonObject List()
    {
        tx.Authorize("scheduler:ListSchedules", Firing.ArnOf(tx, "*/*"));
        var (front, state) = (input.Text("NamePrefix") ?? "", input.OneOf("State", "ENABLED", "DISABLED"));
        var (schedules, next) = tx.Page<ScheduleRow>(
            ScheduleRow.Prefix + (input.Has("GroupName") ? $"{Groups.Require(GroupName).Name}/{front}" : ""),
            input.Text("NextToken"), input.Number("MaxResults", 1, PageMax) ?? PageMax,
            one => one.Name.StartsWith(front, StringComparison.Ordinal) && one.State == (state ?? one.State));
        return new() { ["Schedules"] = schedules.ToJson(View), ["NextToken"] = next };
    }

    /// <summary>NextSlot and LastFault are extensions that AWS clients ignore.</summary>
    JsonObject View(ScheduleRow schedule) => new JsonObject
    {
        ["Arn"] = Firing.ArnOf(tx, schedule.Path),
        [nameof(Name)] = schedule.Name,
        [nameof(GroupName)] = schedule.Group,
        ["State"] = schedule.State,
        ["ScheduleExpression"] = schedule.Expression,
        ["ScheduleExpressionTimezone"] = schedule.Zone,
        ["Target"] = new JsonObject { ["Arn"] = Input.Parse(schedule.Target).Text("Arn") },
        ["CreationDate"] = schedule.Created / 1e3,
        ["LastModificationDate"] = schedule.Changed / 1e3,
        ["NextSlot"] = schedule.Slot is { } slot ? Labels.Time(slot) : null,
        ["LastFault"] = schedule.Fault,
    }.Tidy();

    JsonObject Whole(ScheduleRow schedule)
    {
        var view = View(schedule);
        (view["Target"], view["Description"]) = (JsonNode.Parse(schedule.Target), schedule.Description);
        (view["StartDate"], view["EndDate"]) = (schedule.Start / 1e3, schedule.End / 1e3);
        view["ActionAfterCompletion"] = schedule.AfterCompletion;
        view["FlexibleTimeWindow"] = schedule.WindowMinutes == 0 ? new JsonObject { ["Mode"] = "OFF" }
            : new JsonObject { ["Mode"] = "FLEXIBLE", ["MaximumWindowInMinutes"] = schedule.WindowMinutes };
        return view;
    }
}

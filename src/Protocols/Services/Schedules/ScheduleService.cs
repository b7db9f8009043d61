using System.Globalization;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Schedules;

sealed record GroupRow(string Name, long Created, string? Token);

/// <summary>The operations of EventBridge Scheduler, with queues, topics and functions as targets.</summary>
sealed class ScheduleService(TableTransaction tx, Input input)
{
    const string GroupPrefix = "schedule-group/", DefaultGroup = "default", Marks = "-_.";
    const int SchedulesMax = 100_000, GroupsMax = 500, PageMax = 100;

    /// <summary>The limit for groups other than the default one, since deleting a group is one transaction.</summary>
    const int GroupSchedulesMax = 2_000;

    /// <summary>The start of the year 2200.</summary>
    const double SecondsMax = 7_258_118_400;

    string Name => input.Name("Name", 64, Marks);

    string GroupName => input.Has("GroupName") ? input.Name("GroupName", 64, Marks) : DefaultGroup;

    string? Token => input.Text("ClientToken", 64);

    public JsonObject Run(string action) => action switch
    {
        "CreateSchedule" => Find(action) is not { } known ? Save(null)
            : Token is not null && known.Token == Token ? Saved(known) : throw Exists(),
        "UpdateSchedule" => Save(Schedule(action)),
        "GetSchedule" => Whole(Schedule(action)),
        "DeleteSchedule" => Delete([Schedule(action)]),
        "ListSchedules" => List(),
        "CreateScheduleGroup" => CreateGroup(),
        "GetScheduleGroup" => View(Group(Permitted(action))),
        "DeleteScheduleGroup" => DeleteGroup(Group(Permitted(action))),
        "ListScheduleGroups" => ListGroups(),
        _ => throw Refusal.UnknownAction(action),
    };

    Refusal Exists() => new("ConflictException", $"'{Name}' already exists");

    string ArnOfGroup(string name) => tx.Account.Arn("scheduler", GroupPrefix + name);

    ScheduleRow? Find(string action)
    {
        tx.Authorize("scheduler:" + action, Firing.ArnOf(tx, $"{GroupName}/{Name}"));
        return tx.Get<ScheduleRow>($"{ScheduleRow.Prefix}{Group(GroupName).Name}/{Name}");
    }

    ScheduleRow Schedule(string action)
        => Find(action) ?? throw new Refusal("ResourceNotFoundException", $"there is no schedule {Name}");

    string Permitted(string action)
    {
        tx.Authorize("scheduler:" + action, ArnOfGroup(Name));
        return Name;
    }

    GroupRow? FindGroup(string name)
        => name == DefaultGroup ? new(name, 0, null) : tx.Get<GroupRow>(GroupPrefix + name);

    GroupRow Group(string name)
        => FindGroup(name) ?? throw new Refusal("ResourceNotFoundException", $"there is no schedule group {name}");

    long? Time(string name) => input.Text(name) is not { } text ? null
        : double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0 and < SecondsMax
            ? (long)(seconds * 1_000) : throw Input.Wrong(name, "seconds since 1970, before the year 2200");

    void RequireTarget(string arn, string service)
    {
        var (front, isQueue) = (tx.Account.Arn(service, ""), service == "sqs");
        if (!arn.StartsWith(front, StringComparison.Ordinal)
            || !Input.IsName(arn[front.Length..], isQueue ? 80 : 256, Marks))
            throw Input.Wrong("a target", $"a {(isQueue ? "queue" : "topic")} of this network, {front}NAME");
        var (action, resource) = Target.RightFor(tx.Account, arn);
        tx.Authorize(action, resource);
    }

    void RequireFunction(string arn)
    {
        if (FunctionArn.Parse(arn) is not { } function || function.In(tx.Account) != arn)
            throw Input.Wrong("a target", $"a function of this network, {new FunctionArn("NAME").In(tx.Account)}");
        tx.Authorize(FunctionArn.InvokeAction, function.ResourceIn(tx.Account));
    }

    JsonObject Save(ScheduleRow? old)
    {
        var (target, window) = (Target.Read(input.Object("Target")), input.Object("FlexibleTimeWindow"));
        if (target.Arn.Split(':') is [_, _, "lambda", ..])
            RequireFunction(target.Arn);
        else
            RequireTarget(target.Arn, Target.TopicOf(target.Arn) is null ? "sqs" : "sns");
        if (target.DeadLetters is { } deadLetters)
            RequireTarget(deadLetters, "sqs");
        if (input.Object("Target").ToString().Length > Target.CharsMax)
            throw Input.Wrong("Target", $"at most {Target.CharsMax} characters");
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
            Fired: old?.Fired ?? 0, UserSerial: Users.CallerSerial(tx));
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
            ScheduleRow.Prefix + (input.Has("GroupName") ? $"{Group(GroupName).Name}/{front}" : ""),
            input.Text("NextToken"), input.Number("MaxResults", 1, PageMax) ?? PageMax,
            one => one.Name.StartsWith(front, StringComparison.Ordinal) && one.State == (state ?? one.State));
        return new() { ["Schedules"] = schedules.ToJson(View), ["NextToken"] = next };
    }

    JsonObject CreateGroup()
    {
        if (FindGroup(Permitted("CreateScheduleGroup")) is not { } known)
        {
            tx.RequireFewer(GroupPrefix, GroupsMax, "schedule groups");
            tx.Put(GroupPrefix + Name, new GroupRow(Name, tx.Now, Token));
        }
        else if (Token is null || known.Token != Token)
            throw Exists();
        return new() { ["ScheduleGroupArn"] = ArnOfGroup(Name) };
    }

    JsonObject DeleteGroup(GroupRow group)
    {
        if (group.Name == DefaultGroup)
            throw Input.Wrong("the group", "a custom group: the default group cannot be deleted");
        tx.Remove(GroupPrefix + group.Name);
        return Delete(tx.All<ScheduleRow>($"{ScheduleRow.Prefix}{group.Name}/"));
    }

    JsonObject ListGroups()
    {
        tx.Authorize("scheduler:ListScheduleGroups", ArnOfGroup("*"));
        var size = (int)(input.Number("MaxResults", 1, PageMax) ?? PageMax);
        var groups = tx.All<GroupRow>(GroupPrefix).Append(Group(DefaultGroup))
            .Where(group => group.Name.StartsWith(input.Text("NamePrefix") ?? "", StringComparison.Ordinal)
                && string.CompareOrdinal(group.Name, input.Text("NextToken")) >= 0)
            .OrderBy(group => group.Name, StringComparer.Ordinal).ToList();
        return new()
        { ["ScheduleGroups"] = groups.Take(size).ToJson(View), ["NextToken"] = groups.ElementAtOrDefault(size)?.Name };
    }

    JsonObject View(GroupRow group) => new()
    {
        ["Arn"] = ArnOfGroup(group.Name),
        [nameof(Name)] = group.Name,
        ["State"] = "ACTIVE",
        ["CreationDate"] = group.Created / 1e3,
        ["LastModificationDate"] = group.Created / 1e3,
    };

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

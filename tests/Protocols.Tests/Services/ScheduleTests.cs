using System.Globalization;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Tests.Services;

public sealed class ScheduleTests
{
    const string Name = "s", ScheduleExpression = "cron(* * * * ? *)";

    readonly Caller _scheduler = new(new TableWorld(3), "scheduler");

    public ScheduleTests()
    {
        foreach (var queue in (string[])["q", "dead"])
            (_scheduler with { Service = "sqs" }).Do("CreateQueue", new { QueueName = queue });
    }

    TableWorld World => _scheduler.World;

    object Target => new
    {
        Arn = World.Account.Arn("sqs", "q"),
        Input = "<aws.scheduler.scheduled-time>",
        RetryPolicy = new { MaximumEventAgeInSeconds = 180 },
        DeadLetterConfig = new { Arn = World.Account.Arn("sqs", "dead") },
    };

    [Theory]
    [InlineData("30 2 * * *", "2026-03-28", "2026-03-28T01:30 2026-03-29T01:00 2026-03-30T00:30")]
    [InlineData("cron(30 02 * * ? *)", "2026-10-24", "2026-10-24T00:30 2026-10-25T00:30 2026-10-26T01:30")]
    [InlineData("cron(0 1 ? * 6L *)", "2026-01-01", "2026-01-30T00:00 2026-02-27T00:00 2026-03-27T00:00")]
    [InlineData("cron(0 1 ? * 1#2 *)", "2026-01-01", "2026-01-11T00:00 2026-02-08T00:00 2026-03-08T00:00")]
    [InlineData("cron(0 1 ? * 2/2 *)", "2026-01-01", "2026-01-02T00:00 2026-01-05T00:00 2026-01-07T00:00")]
    [InlineData("cron(0 1 15W feb ? 2026,2031)", "2026-01-01", "2026-02-16T00:00 2031-02-14T00:00")]
    [InlineData("cron(0 0 1 1 ? 2030)", "2026-01-01", "2029-12-31T23:00")]
    [InlineData("0 1 3 * mon", "2026-01-01", "2026-01-03T00:00 2026-01-05T00:00 2026-01-12T00:00")]
    [InlineData("0 0 30 2 *", "2026-01-01", "")]
    [InlineData("at(2026-03-29T02:30:00)", "2026-01-01", "2026-03-29T01:00")]
    [InlineData(" Rate( 36  hours) ", "2026-01-01", "2026-01-02T12:00 2026-01-04T00:00 2026-01-05T12:00")]
    public void Slots_in_Berlin_are_these_in_UTC(string expression, string from, string expected)
    {
        var at = DateTimeOffset.Parse(from + "T00:00Z", CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();
        var (times, slots) = (Timetable.Parse(expression, "Europe/Berlin", at), new List<string>());
        while (slots.Count < 3 && times.After(at) is { } next)
            slots.Add(Labels.Time(at = next)[..16]);
        Assert.Equal(expected, string.Join(' ', slots));
    }

    [Fact]
    public void Each_slot_fires_once_over_cuts_and_those_that_got_too_old_are_dead_letters()
    {
        _scheduler.Do("CreateSchedule", new { Name, ScheduleExpression, Target });
        // The leader is cut off just before a slot, and fires it too.
        World.Run(119 - (World.Now / 1e3));
        World.Leader.Side = 1;
        World.Run(91);
        foreach (var (side, node) in World.Nodes.Index())
            node.Side = side;
        World.Run(300);
        Array.ForEach(World.Nodes, node => node.Side = 0);
        World.Run(60);
        Assert.Equal(("1 2 3 6 7 8 9", "4 5"), (MinutesIn("q"), MinutesIn("dead")));
    }

    [Fact]
    public void One_for_a_single_time_goes_when_it_has_fired_and_a_disabled_one_does_not_fire()
    {
        _scheduler.Do("CreateSchedule", new { Name, ScheduleExpression, Target });
        _scheduler.Do("UpdateSchedule", new { Name, ScheduleExpression, Target, State = "DISABLED" });
        _scheduler.Do("CreateSchedule", new
        { Name = "once", ScheduleExpression = "at(2026-01-01T00:02:00)", Target, ActionAfterCompletion = "DELETE" });
        _scheduler.Skip(200);
        Assert.Equal("2", MinutesIn("q"));
        _scheduler.Refuses("ResourceNotFoundException", "GetSchedule", new { Name = "once" });
    }

    [Fact]
    public void Each_refusal_has_its_code_and_changes_nothing()
    {
        for (var again = 0; again < 2; again++)
            _scheduler.Do("CreateSchedule", new { Name, ScheduleExpression, Target, ClientToken = "t" });
        _scheduler.Refuses("ConflictException", "CreateSchedule", new { Name, ScheduleExpression, Target });
        foreach (var wrong in (string[])[
            "rate(0 days)", "cron(0 0 1 * 1 *)", "cron(0 0 ? * 0 *)", "61 * * * *", "at()"])
            _scheduler.Refuses(Refusal.Invalid, "UpdateSchedule", new { Name, ScheduleExpression = wrong, Target });
        for (var i = 0; i < 500; i++)
            _scheduler.Do("CreateScheduleGroup", new { Name = i });
        _scheduler.Refuses(Refusal.OverLimit, "CreateScheduleGroup", new { Name });
    }

    [Fact]
    public void A_rate_first_fires_one_period_after_its_creation_even_if_it_is_saved_as_it_was_read()
    {
        _scheduler.Do("CreateSchedule", new { Name, ScheduleExpression = "rate(2 minutes)", Target });
        _scheduler.Skip(70);
        _scheduler.Do("UpdateSchedule", _scheduler.Do("GetSchedule", new { Name }));
        _scheduler.Skip(60);
        Assert.Equal("2", MinutesIn("q"));
    }

    [Fact]
    public void A_parameter_that_would_have_no_effect_is_refused()
    {
        var forEcs = new { Arn = World.Account.Arn("sqs", "q"), EcsParameters = new { TaskCount = 1 } };
        var window = new { Mode = "OFF", MaximumWindowInMinutes = 5 };
        object[] requests =
        [
            new { Name, ScheduleExpression, Target, KmsKeyArn = "key" },
            new { Name, ScheduleExpression, Target, FutureSetting = 1 },
            new { Name, ScheduleExpression, Target, FlexibleTimeWindow = window },
            new { Name, ScheduleExpression, Target = forEcs },
        ];
        Assert.All(requests, request => _scheduler.Refuses(Refusal.Invalid, "CreateSchedule", request));
        _scheduler.Do("CreateSchedule", new { Name, ScheduleExpression, Target, KmsKeyArn = "" });
    }

    [Fact]
    public void A_schedule_sends_with_the_current_rights_of_its_role_and_never_with_those_of_a_namesake()
    {
        var (role, ann) = (new ServiceRole(World, "scheduler", "sqs:*"), new TestUser(World, "ann", "scheduler:*"));
        var (arn, body) = (World.Account.Arn("sqs", "q"), "<aws.scheduler.scheduled-time>");
        var schedule = new { Name, ScheduleExpression, Target = new { Arn = arn, RoleArn = role.Arn, Input = body } };
        ann.Use("scheduler").Refuses(Refusal.Denied, "CreateSchedule", schedule);
        ann.Put("Allow", "scheduler:* iam:PassRole").Open();
        ann.Use("scheduler").Do("CreateSchedule", schedule);
        Action[] beforeEachSlot =
        [
            ann.Delete, () => role.Allow("s3:*"), role.Delete, () => _scheduler.Do("UpdateSchedule", schedule),
            () => _ = new ServiceRole(World, "scheduler", "sqs:*"), () => _scheduler.Do("UpdateSchedule", schedule),
        ];
        foreach (var step in beforeEachSlot)
        {
            step();
            _scheduler.Skip(60);
        }
        Assert.Equal("1 6", MinutesIn("q"));
    }

    [Fact]
    public void A_placeholder_role_is_accepted_until_the_first_role_and_stays_in_stored_schedules()
    {
        var (arn, body) = (World.Account.Arn("sqs", "q"), "<aws.scheduler.scheduled-time>");
        var schedule = new { Name, ScheduleExpression, Target = new { Arn = arn, RoleArn = "any", Input = body } };
        _scheduler.Do("CreateSchedule", schedule);
        new ServiceRole(World, "scheduler", "*").Delete();
        _scheduler.Refuses(Refusal.Invalid, "CreateSchedule", schedule with { Name = "second" });
        _scheduler.Refuses(
            Refusal.Invalid, "UpdateSchedule", schedule with { Target = schedule.Target with { RoleArn = "other" } });
        _scheduler.Do("UpdateSchedule", schedule);
        _scheduler.Skip(60);
        Assert.Equal("1", MinutesIn("q"));
        Assert.Equal($$"""{"AcceptsPlaceholders":false,"Schedules":["default/{{Name}}"]}""",
            _scheduler.Do("ListRoleExceptions").ToJsonString());
    }

    [Fact]
    public void The_session_of_a_role_cannot_leave_its_rights_to_a_schedule()
    {
        _ = new ServiceRole(World, "lambda", "*");
        var session = _scheduler with { User = "role:worker/s" };
        session.Refuses(Refusal.Invalid, "CreateSchedule", new { Name, ScheduleExpression, Target });
    }

    [Fact]
    public void A_group_takes_tags_and_a_later_one_of_its_name_has_its_own()
    {
        var scheduler = new Caller(new TableWorld(1), "scheduler");
        var arn = $"{scheduler.Do("CreateScheduleGroup", new { Name })["ScheduleGroupArn"]}";
        var tagging = new { ResourceArn = arn, Tags = new { Key = "a", Value = "1" } };
        Assert.Equal("[]", Listed());
        scheduler.Do("TagResource", tagging);
        Assert.Equal("""[{"Key":"a","Value":"1"}]""", Listed());
        scheduler.Do("DeleteScheduleGroup", new { Name });
        scheduler.Do("CreateScheduleGroup", new { Name, Tags = new { Key = "b", Value = "2" } });
        Assert.Equal("""[{"Key":"b","Value":"2"}]""", Listed());
        scheduler.Do("UntagResource", new { ResourceArn = arn, TagKeys = "b" });
        Assert.Equal("[]", Listed());

        string Listed() => scheduler.Do("ListTagsForResource", new { ResourceArn = arn })["Tags"]!.ToJsonString();
    }

    string MinutesIn(string queue) => string.Join(' ', (_scheduler with { Service = "sqs" })
        .Do("PeekMessages", new { QueueUrl = queue })["Messages"]!.AsArray().Select(one => $"{one!["Body"]}"[15]));
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Cli.Os;

/// <summary><c>quil schedule</c>.</summary>
sealed class ScheduleCommand(CliContext context) : ServiceCommand(context, "scheduler")
{
    readonly Argument<string> _name = Word("name", "schedule name, or GROUP/NAME");
    readonly Argument<string> _expression = Word(
        "expression",
        "when to fire: '30 2 * * *', 'cron(0 8 ? * MON-FRI *)', 'rate(5 minutes)' or 'at(2030-01-31T08:00:00)'");
    readonly Option<string> _zone = Text("--zone", "time zone, e.g. Europe/Berlin [default: UTC]");

    public Command Build()
    {
        var queue = Text("--queue", "queue to send the message to");
        var topic = Text("--topic", "MQTT topic of the form sns/NAME to publish to, instead of --queue");
        var body = Text("--message", "message text; defaults to the scheduled time");
        return Verb.Group("schedule", "Send messages on a schedule (EventBridge Scheduler)",
            Of("create", "Create a schedule", async run => await run.DoAsync("CreateSchedule", In(run, new()
            {
                ["ScheduleExpression"] = run.Get(_expression),
                ["ScheduleExpressionTimezone"] = run.Get(_zone),
                ["Target"] = new JsonObject
                {
                    ["Arn"] = await TargetAsync(run, run.Get(queue), run.Get(topic)),
                    ["Input"] = run.Get(body) ?? "<aws.scheduler.scheduled-time>",
                },
            }), "scheduled"), _name, _expression, queue, topic, body, _zone),
            Of("ls", "List schedules and when they fire next", run => run.ListAsync("ListSchedules", "Schedules",
                new("SCHEDULE", one => $"{one["GroupName"]}/{one["Name"]}"), Column("WHEN", "ScheduleExpression"),
                Column("STATE", "State"), TimeColumn("NEXT", "NextSlot"),
                Column("LAST FAULT", "LastFault"))),
            Of("show", "Show a schedule",
                async run => run.Show(await run.CallAsync("GetSchedule", In(run, []))), _name),
            SetStateCommand("disable", "Disable a schedule", "DISABLED"),
            SetStateCommand("enable", "Enable a schedule", "ENABLED"),
            Of("rm", "Delete a schedule", run => run.DoAsync("DeleteSchedule", In(run, []), "deleted"), _name), Next());
    }

    static async Task<string> TargetAsync(ServiceRun run, string? queue, string? topic) => (queue, topic) switch
    {
        ({ } name, null) => await run.QueueArnAsync(name),
        (null, { } name) when name.Split('/') is ["sns", var last] => $"arn:aws:sns:{Account.Region}:"
            + $"{(await run.CallAsync("GetCallerIdentity", [], "sts"))["Account"]}:{last}",
        (null, { } name) => throw new CliException(ExitCode.Usage, "Usage",
            $"a schedule sends only to topics named sns/NAME, not to {name}", $"--topic sns/{name.Split('/')[^1]}"),
        _ => throw new CliException(ExitCode.Usage, "Usage", "give exactly one target",
            "--queue NAME, or --topic sns/NAME"),
    };

    JsonObject In(ServiceRun run, JsonObject input)
    {
        var path = run.Get(_name).Split('/', 2);
        (input["Name"], input["GroupName"]) = (path[^1], path.Length == 2 ? path[0] : null);
        return input;
    }

    Command SetStateCommand(string name, string description, string state) => Of(name, description, async run =>
    {
        var schedule = await run.CallAsync("GetSchedule", In(run, []));
        schedule["State"] = state;
        await run.DoAsync("UpdateSchedule", schedule, name + "d");
    }, _name);

    Command Next()
    {
        var count = NumberOption.Of("--count", "number of firing times to print", 1, 1_000, 5, "-n");
        return Of("next", "Print an expression's next firing times; needs no node", run =>
        {
            try
            {
                run.List([.. Slots(run.Get(_expression), run.Get(_zone) ?? "UTC").Take(run.Get(count))],
                    Column("UTC", "At"), Column("LOCAL", "Local"));
                return Task.CompletedTask;
            }
            catch (Refusal wrong)
            {
                throw new CliException(ExitCode.Usage, wrong.Code, wrong.Message, "quil schedule next --help");
            }
        }, _expression, count, _zone);
    }

    static IEnumerable<JsonNode> Slots(string expression, string zone)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var times = Timetable.Parse(expression, zone, now);
        for (var slot = times.After(now); slot is not null; slot = times.After(slot.Value))
        {
            var at = DateTimeOffset.FromUnixTimeMilliseconds(slot.Value);
            yield return new JsonObject
            {
                ["At"] = $"{at:s}Z",
                ["Local"] = $"{TimeZoneInfo.ConvertTimeBySystemTimeZoneId(at, zone):ddd yyyy-MM-dd HH:mm zzz}",
            };
        }
    }
}

using QuilActors.Protocols.Alerts;

namespace QuilActors.Cli.Log;

/// <summary><c>quil events</c>: lists what has happened in the network, or streams a node's events.</summary>
static class EventsCommand
{
    public static Command Build(CliContext context)
    {
        var types = new Option<string[]>("--type")
        {
            Description = $"stream only these event types: {string.Join(", ", AdminEvents.All)}",
            HelpName = "type",
            DefaultValueFactory = _ => [],
        };
        types.AcceptOnlyFromAmong([.. AdminEvents.All]);
        var stream = new Option<bool>("--stream")
        { Description = "print the node's events until Ctrl-C; the default unless a table goes to a terminal" };
        const string What = "List what has happened, or stream a node's events";
        var command = Verb.Ask(context, "events", What, async (parsed, admin, print, cancel) =>
        {
            var wanted = string.Join(',', parsed.GetValue(types)!);
            // Scripts read the stream.
            if (print.IsTable && context.TerminalWidth is not null && wanted.Length == 0 && !parsed.GetValue(stream))
            {
                Print(context, parsed, print, await admin.CallAsync(AlertRoutes.ListEvents, cancel));
                return;
            }
            await foreach (var item in admin.LinesAsync(
                LogRoutes.FollowEvents.With(LogRoutes.Format, "jsonl").With(LogRoutes.Types, wanted), cancel))
                print.Line(item, AdminJson.Default.EventEnvelope, e => $"{e.Id}  {e.Type}  {e.Data.GetRawText()}");
        }, types, stream);
        command.Add(List(context));
        return command;
    }

    static Command List(CliContext context)
    {
        var subject = new Option<string?>("--subject")
        { Description = "only those of this server, app or host", HelpName = "name" };
        var count = NumberOption.Of(
            "--count", "how many of the newest", 1, AlertRoutes.Limit.Max, AlertRoutes.Limit.Default ?? 1, "-n");
        return Verb.Ask(context, "ls", "List incidents, deploys and failovers", async (parsed, admin, print, cancel) =>
        {
            var route = AlertRoutes.ListEvents.With(AlertRoutes.Subject, parsed.GetValue(subject))
                .With(AlertRoutes.Limit, parsed.GetValue(count));
            Print(context, parsed, print, await admin.CallAsync(route, cancel));
        }, subject, count);
    }

    static void Print(CliContext context, ParseResult parsed, Printer print, NetworkEventsView events)
    {
        print.List(events.Items, AlertViewJson.Default.NetworkEventView,
            new("TIME", static one => one.Time), new("STATE", static one => one.State),
            new("KIND", static one => one.Kind), new("EVENT", static one => one.Message),
            new("REMEDY", static one => one.Fix, WideOnly: true));
        foreach (var open in events.Open)
        {
            var remedy = open.IsRecovering == true ? "that is over, and the incident ends shortly" : open.Fix;
            context.Say(parsed, $"open since {print.Time(open.Time)}: {open.Message}; {remedy}");
        }
        foreach (var pending in events.Pending)
            context.Say(parsed, $"pending: {pending.Message}; {pending.Fix}");
    }
}

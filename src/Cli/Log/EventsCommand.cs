namespace QuilActors.Cli.Log;

/// <summary><c>quil events</c>: streams a node's events.</summary>
static class EventsCommand
{
    public static Command Build(CliContext context)
    {
        var types = new Option<string[]>("--type")
        {
            Description = $"show only these event types: {string.Join(", ", AdminEvents.All)}",
            HelpName = "type",
            DefaultValueFactory = _ => [],
        };
        types.AcceptOnlyFromAmong([.. AdminEvents.All]);
        return Verb.Ask(context, "events", "Print a node's events until Ctrl-C", async (parsed, admin, print, cancel)
            =>
        {
            var wanted = string.Join(',', parsed.GetValue(types)!);
            await foreach (var item in admin.LinesAsync(
                LogRoutes.FollowEvents.With(LogRoutes.Format, "jsonl").With(LogRoutes.Types, wanted), cancel))
                print.Line(item, AdminJson.Default.EventEnvelope, e => $"{e.Id}  {e.Type}  {e.Data.GetRawText()}");
        }, types);
    }
}

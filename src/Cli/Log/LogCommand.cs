using QuilActors.Cli.Apps;

namespace QuilActors.Cli.Log;

/// <summary><c>quil log</c>: the newest lines of a node's log, and the stored warnings of all members.
/// </summary>
static class LogCommand
{
    public static Command Build(CliContext context) => Verb.Group("log", "Read the log of a running node",
        Verbs(context, "tail", "Print recent log lines, then new ones until Ctrl-C", follow: true),
        Verbs(context, "peek", "Print recent log lines", follow: false), LogsVerb.BuildForNodes(context));

    static Command Verbs(CliContext context, string name, string description, bool follow)
    {
        var actor = new Option<string?>("--actor")
        { Description = "filter by actor path or log source; * and ? are wildcards", HelpName = "glob" };
        var level = new Option<string>("--level")
        { Description = "minimum log level", DefaultValueFactory = _ => "debug" };
        level.AcceptOnlyFromAmong("debug", "info", "warning", "error");
        var count = NumberOption.Of("--count", "number of recent lines, 0 to 1000", 0, 1000, follow ? 10 : 100, "-n");
        return Verb.Ask(context, name, description, async (parsed, admin, print, cancel) =>
        {
            var route = LogRoutes.ReadLog.With(LogRoutes.Level, parsed.GetValue(level))
                .With(LogRoutes.Count, parsed.GetValue(count)).With(LogRoutes.Actor, parsed.GetValue(actor));
            if (follow)
            {
                await foreach (var line in admin.LinesAsync(route.With(LogRoutes.Follow, ""), cancel))
                    print.Line(line, AdminJson.Default.LogLine, Text, below: l => l.Cause);
                return;
            }
            var lines = (await admin.CallAsync(route, cancel)).Items;
            if (!print.IsTable)
            {
                print.List(lines, AdminJson.Default.LogLine);
                return;
            }
            foreach (var line in lines)
                print.Line(line, AdminJson.Default.LogLine, Text, below: l => l.Cause);
        }, actor, level, count);
    }

    static string Text(LogLine line)
        => $"{InstantConverter.ToText(line.Time)}  {line.Level,-7}  {line.Source}  {line.Message}";
}

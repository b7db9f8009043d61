using QuilActors.Cli.Os;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app logs</c>.</summary>
static class LogsVerb
{
    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var follow = new Option<bool>("--follow", "-f") { Description = "print new lines until Ctrl-C" };
        var since = ServiceCommand.Seconds("--since", "all lines of this period, such as 10m");
        var call = new Option<string?>("--call")
        { Description = "all lines of one call, by its x-quil-call header", HelpName = "id" };
        var count = NumberOption.Of(
            "--count", "otherwise, about how many recent lines", 1, AppLogQuery.LimitMax, 100, "-n");
        var service = ServiceVerbs.Option("only the lines of this service, process type or instance");
        return Verb.Ask(context, "logs", "Print an app's log from all nodes", async (parsed, admin, print, cancel) =>
        {
            var log = new AppLogReader(context, admin, print, parsed.GetValue(app)!)
            {
                SinceSeconds = parsed.GetValue(since),
                CallId = parsed.GetValue(call),
                Service = parsed.GetValue(service),
                RecentLines = parsed.GetValue(count),
            };
            if (parsed.GetValue(follow))
            {
                await Verb.Repeat(watch: true, () => log.PrintNewAsync(cancel), cancel);
                return;
            }
            await log.PrintAllAsync(cancel);
            if (log.LinesRead == 0 && print.IsTable)
                context.Say(parsed, "no lines; nodes keep only recent ones, and lose them at a restart");
        }, app, follow, since, call, count, service);
    }
}

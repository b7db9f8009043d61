using QuilActors.Cli.Os;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app logs</c> and <c>quil log search</c>.</summary>
static class LogsVerb
{
    public static Command Build(CliContext context)
        => Build(context, "logs", "Print an app's output and requests from all nodes", isOfApp: true);

    public static Command BuildForNodes(CliContext context)
        => Build(context, "search", "Print the last week's warnings and errors of all members", isOfApp: false);

    static Command Build(CliContext context, string name, string description, bool isOfApp)
    {
        var app = new AppArgument();
        var follow = new Option<bool>("--follow", "-f") { Description = "print new lines until Ctrl-C" };
        var since = ServiceCommand.Seconds("--since", "all lines of this period, such as 10m");
        var until = TimeOption.Create("--until", "the latest time");
        var grep = new Option<string?>("--grep")
        { Description = "all lines that contain this text, in any case", HelpName = "text" };
        var call = new Option<string?>("--call")
        { Description = "all lines of one call, by its x-quil-call header", HelpName = "id" };
        var count = NumberOption.Of(
            "--count", "otherwise, about how many recent lines", 1, AppLogQuery.LimitMax, 100, "-n");
        var service = ServiceVerbs.Option("only the lines of this service, process type or instance");
        var only = new Option<string?>("--only")
        { Description = "only the app's own output, its requests, or the slow and failed ones" };
        only.AcceptOnlyFromAmong(LogParts.Output, LogParts.Requests, LogParts.Problems);
        return Verb.Ask(context, name, description, async (parsed, admin, print, cancel) =>
        {
            var log = new AppLogReader(context, admin, print, isOfApp ? parsed.GetValue(app)! : "")
            {
                SinceSeconds = parsed.GetValue(since),
                Until = parsed.GetValue(until),
                Grep = parsed.GetValue(grep),
                CallId = parsed.GetValue(call),
                Service = parsed.GetValue(service),
                Part = parsed.GetValue(only) ?? LogParts.All,
                RecentLines = parsed.GetValue(count),
            };
            if (parsed.GetValue(follow))
            {
                await Verb.Repeat(watch: true, () => log.PrintNewAsync(cancel), cancel);
                return;
            }
            await log.PrintAllAsync(cancel);
            if (log.LinesRead == 0 && print.IsTable)
                context.Say(parsed, "no lines; the members keep those of seven days, within a size limit");
        }, isOfApp ? [app, follow, since, until, grep, call, count, service, only]
            : [follow, since, until, grep, count]);
    }
}

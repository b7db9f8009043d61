using System.Runtime.CompilerServices;
using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary><c>quil hg log</c>: appends to and reads totally ordered event logs.</summary>
static class EventLogCommand
{
    const int InputBytesMax = 64 << 20;

    public static Command Build(CliContext context)
    {
        var name = new Argument<string>("name") { Description = "name of the event log" };
        var events = new Argument<string[]>("event")
        {
            Description = "event text, or - to read one event per line from standard input",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = NumberOption.Of("--from", "position of the first event to print", 0, long.MaxValue, 1L);
        var limit = NumberOption.Of("--limit", "maximum number of events; 0 for all", 0, int.MaxValue, 0);
        var follow = new Option<bool>("--follow", "-f") { Description = "print new events until Ctrl-C" };
        return Verb.Group("log", "Use event logs that have the same order on all nodes",
            NodeGraph.VerbOf(context, "append", "Append events and print their positions",
                async (parsed, graph, cancel) =>
                {
                    var given = parsed.GetValue(events)!;
                    var positions = await graph.EventLog(parsed.GetValue(name)!)
                        .AppendAsync(given is ["-"] ? await LinesAsync(cancel) : given, cancel);
                    await context.Printer(parsed).Stream(
                        positions.Select(static position => new AppendedView(position)).ToAsyncEnumerable(),
                        ModelJson.Default.AppendedView, static one => $"{one.Position}");
                }, name, events),
            NodeGraph.VerbOf(context, "read", "Print the events of a log", (parsed, graph, cancel) =>
            {
                var (print, most, follows) = (context.Printer(parsed), parsed.GetValue(limit), parsed.GetValue(follow));
                if (follows && most == 0 && print.Format is OutputFormat.Json or OutputFormat.Yaml)
                    throw new CliException(ExitCode.Usage, "Usage",
                        "--follow without --limit cannot print JSON or YAML", "use -o jsonl");
                var all = ReadAsync(graph.EventLog(parsed.GetValue(name)!), parsed.GetValue(from), follows, cancel);
                return print.Stream(most == 0 ? all : all.Take(most), ModelJson.Default.LoggedEvent, static one
                    => $"{one.Position}  {Term.OfTime(one.Time.ToUnixTimeMilliseconds()).Text}  {one.Value}");
            }, name, from, limit, follow));
    }

    static async IAsyncEnumerable<LoggedEvent> ReadAsync(
        EventLog log, long from, bool follows, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var tick = new PeriodicTimer(TimeSpan.FromSeconds(1));
        do
        {
            await foreach (var one in log.ReadAsync(from, cancel))
            {
                from = one.Position + 1;
                yield return one;
            }
        }
        while (follows && await tick.WaitForNextTickAsync(cancel));
    }

    static async Task<string[]> LinesAsync(CancellationToken cancel)
        => SavedText.Read(new MemoryStream(await NamedFile.ReadAsync("-", InputBytesMax, cancel)))
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}

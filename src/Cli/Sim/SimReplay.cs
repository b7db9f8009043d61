using System.Diagnostics;
using System.IO.Enumeration;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Cli.Sim;

/// <summary><c>quil sim replay</c>: repeats a run up to an event or a matching message, or finds where two runs
/// diverge.</summary>
static class SimReplay
{
    const int Neighbours = 40;

    public static Command Build(CliContext context)
    {
        var options = new SimOptions();
        var until = new Option<long?>("--until") { Description = "stop before this event number", HelpName = "E" };
        var breakOn = new Option<string?>("--break-on")
        {
            Description = "stop before the first matching message",
            HelpName = "actor=GLOB,type=T",
        };
        var twice = new Option<bool>("--twice") { Description = "run the seed twice and show where the runs diverge" };
        var against = new Option<string?>("--against")
        {
            Description = "show where the run diverges from a trace saved by `quil sim run --trace`",
            HelpName = "TRACE",
        };
        const string description = "Replay a seed up to an event or message; --debug waits for a debugger";
        return Verb.Plain("replay", description, (parsed, _) =>
        {
            var (end, pattern, trace) = (parsed.GetValue(until), parsed.GetValue(breakOn), parsed.GetValue(against));
            if (trace is null && !parsed.GetValue(twice))
                return Task.FromResult(Replay(context, parsed, options, end, Pattern(pattern)));
            if (end is null && pattern is null)
                return Task.FromResult(Compare(context, options.Read(context, parsed), trace));
            throw new CliException(ExitCode.Usage, "OutOfRange", "--twice and --against stop only where runs diverge",
                "leave out --until and --break-on");
        }, [.. options.All, until, breakOn, twice, against]);
    }

    static int Compare(CliContext context, Scenario scenario, string? trace)
    {
        var catalog = new SimCatalog();
        var parting = trace is null
            ? SideBySide.Run(scenario, catalog)
            : SideBySide.Run(scenario, catalog, TraceFile.Read(trace));
        context.Output.WriteLine(parting?.ToString() ?? $"seed {scenario.Seed}: both runs are equal");
        return parting is null ? ExitCode.Ok : (int)SimFailureKind.NotDeterministic;
    }

    static int Replay(
        CliContext context, ParseResult parsed, SimOptions options, long? until, (string? Actor, string? Type) pattern)
    {
        var scenario = options.Read(context, parsed);
        if (parsed.GetValue(context.Options.Debug))
            WaitForDebugger(context);
        try
        {
            var watch = Stopwatch.StartNew();
            var result = ScenarioRun.Execute(scenario, new SimCatalog(), world =>
            {
                // Throwing from BeforeMessage would reach the actor's supervisor, so stop before the next event.
                var isFound = false;
                world.BeforeEvent = _ =>
                {
                    if (!isFound && world.Events >= until)
                        Show(context, world, "the event");
                    else if (!isFound)
                        return;
                    throw new StoppedException();
                };
                if (pattern is (null, null))
                    return;
                world.BeforeMessage = (node, path, message) =>
                {
                    if (isFound || !IsActor(pattern.Actor, node, path) || !IsType(pattern.Type, message.GetType()))
                        return;
                    Show(context, world, $"{node.Name}{path}: {message}");
                    isFound = true;
                };
            });
            SimRun.Print(context, parsed, scenario, result, watch.Elapsed);
            if (until is null && pattern is (null, null))
                return result.ExitCode;
            context.Complain($"quil: the run ended at event {result.Events} without meeting the stop condition\n"
                + "hint: quil sim run --trace FILE writes the types of all messages");
            return result.ExitCode == 0 ? ExitCode.NotFound : result.ExitCode;
        }
        catch (StoppedException)
        {
            return ExitCode.Ok;
        }
    }

    static void Show(CliContext context, World world, string what)
    {
        foreach (var record in world.Trace.Newest(Neighbours))
            context.Output.WriteLine(record.ToString());
        context.Output.WriteLine($"stopped at event {world.Events}, {world.Now}, before {what}");
    }

    /// <summary>Matches an actor path with or without its node prefix.</summary>
    static bool IsActor(string? pattern, SimNode node, string path)
        => pattern is null || Fits(pattern, $"{node.Name}{path}") || Fits(pattern, path);

    /// <summary>Matches the full type name, as in the trace, or a suffix after a dot or plus.</summary>
    static bool IsType(string? pattern, Type type)
    {
        var name = type.FullName ?? type.Name;
        return pattern is null || Fits(pattern, type.Name) || Fits(pattern, name) || Fits($"*.{pattern}", name)
            || Fits($"*+{pattern}", name);
    }

    static bool Fits(string pattern, string text)
        => FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false);

    static (string? Actor, string? Type) Pattern(string? text)
    {
        (string? Actor, string? Type) pattern = default;
        foreach (var part in Parts(text ?? ""))
        {
            var pair = part.Split('=', 2);
            if (pair is ["actor", var actor])
                pattern.Actor = actor;
            else if (pair is ["type", var type])
                pattern.Type = type;
            else
                throw new CliException(ExitCode.Usage, "OutOfRange",
                    $"--break-on '{part}' is neither actor=GLOB nor type=T", "see quil sim replay --help");
        }
        return pattern;
    }

    /// <summary>Names of generic types have commas of their own.</summary>
    static IEnumerable<string> Parts(string text)
    {
        var next = Math.Max(text.IndexOf(",actor=", StringComparison.Ordinal),
            text.IndexOf(",type=", StringComparison.Ordinal));
        return text.Length == 0 ? [] : next < 0 ? [text] : [text[..next], text[(next + 1)..]];
    }

    static void WaitForDebugger(CliContext context)
    {
        context.Error.WriteLine($"waiting for a debugger on process {Environment.ProcessId}");
        while (!Debugger.IsAttached)
            Thread.Sleep(100);
    }

    /// <summary>Ends the run when the stop condition is met; not an error.</summary>
    sealed class StoppedException : Exception;
}

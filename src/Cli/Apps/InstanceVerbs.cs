using System.Diagnostics;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app ps|restart|scale</c>.</summary>
static class InstanceVerbs
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250), ScaleWait = TimeSpan.FromMinutes(2);

    public static Command List(CliContext context)
    {
        var app = new AppArgument();
        var service = ServiceVerbs.Option("only this service, process type or instance");
        return Verb.Ask(context, "ps", "List the instances and services of a process app",
            async (parsed, admin, print, cancel) =>
            {
                var only = parsed.GetValue(service);
                var route = app.Route(parsed, AppProcessRoutes.ListInstances).With(AppProcessRoutes.Service, only);
                Print(context, print, await admin.CallAsync(route, cancel), only);
            }, app, service);
    }

    public static Command Restart(CliContext context)
    {
        var app = new AppArgument();
        var service = ServiceVerbs.Option("restart only this service of a stack");
        var discard = new DiscardOption();
        return Verb.Ask(context, "restart", "Replace the instances of a process app",
            async (parsed, admin, print, cancel) =>
            {
                if (parsed.GetValue(service) is { } only)
                {
                    var restarted = await ServiceVerbs.RestartAsync(admin, parsed.GetValue(app)!, only, cancel);
                    Print(context, print, restarted, only);
                    return;
                }
                var route = app.Route(parsed, AppProcessRoutes.Restart).With(AppRoutes.Detach, true);
                var change = await admin.CallAsync(discard.Route(parsed, route), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, app, service, discard);
    }

    public static Command Move(CliContext context)
    {
        var (app, pool) = (new AppArgument(), DeployVerb.PoolOption("a pool from `quil host ls`, or members"));
        pool.Required = true;
        var discard = new DiscardOption();
        return Verb.Ask(context, "move", "Move a process app to the hosts of a pool, or back to the members",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppProcessRoutes.Move).With(AppRoutes.Detach, true);
                var change = await admin.CallAsync(discard.Route(parsed, route), new(parsed.GetValue(pool)), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, app, pool, discard);
    }

    public static Command Scale(CliContext context)
    {
        var app = new AppArgument();
        var counts = new Argument<string[]>("counts")
        { Description = "by process type or service, as in web=3 worker=0", Arity = ArgumentArity.OneOrMore };
        var discard = new DiscardOption();
        return Verb.Ask(context, "scale", "Set the number of instances", async (parsed, admin, print, cancel) =>
        {
            var request = new AppScaleRequest(ParseCounts(parsed.GetValue(counts)!));
            var route = discard.Route(parsed, app.Route(parsed, AppProcessRoutes.Scale));
            var change = await admin.CallAsync(route, request, cancel);
            foreach (var note in change.Notes)
                context.Say(parsed, note);
            foreach (var (name, count) in request.Counts.Where(static one => one.Key is not ("web" or "stack")))
                await ServiceVerbs.AwaitAsync(admin, change.Name, name, isEnabled: count > 0, cancel);
            var instances = await SettleAsync(admin, app.Route(parsed, AppProcessRoutes.ListInstances), cancel);
            Print(context, print, instances);
            if (instances.Formation is var (_, ready, wanted) && ready < wanted)
                context.Say(parsed, $"{ready} of {wanted} instances are ready; the nodes keep trying");
        }, app, counts, discard);
    }

    /// <param name="only">The value of <c>--service</c>.</param>
    public static void Print(CliContext context, Printer print, AppInstancesView instances, string? only = null)
    {
        if (!print.IsTable)
        {
            print.One(instances, AppViewJson.Default.AppInstancesView);
            return;
        }
        if (instances.Services is not [_, ..] services)
        {
            PrintInstances(context, print, instances);
            return;
        }
        if (only is null)
        {
            PrintInstances(context, print, instances);
            context.Print("");
        }
        ServiceVerbs.Print(context, print, services);
    }

    static void PrintInstances(CliContext context, Printer print, AppInstancesView instances)
    {
        if (instances.Items.Count == 0)
        {
            context.PrintWrapped(instances.Formation.State switch
            {
                "asleep" => "no instances: the app is asleep until its next request",
                "failed" => "no instances: no deploy has succeeded yet; see `quil app logs`",
                _ when instances.Formation.Wanted > 0 => "no instances of this type",
                _ => "no instances: the app is disabled or scaled to 0",
            });
            return;
        }
        print.Table(instances.Items, new("INSTANCE", one => one.Name),
            new("VERSION", one => $"{one.Version}", Right: true), new("NODE", one => one.Node ?? ""),
            new("STATE", one => one.State), new("SINCE", one => one.Since),
            new("RESTARTS", one => $"{one.Restarts}", Right: true),
            new("MEMORY", one => one.MemoryBytes is > 0 and var bytes ? Units.Bytes(bytes) : "", Right: true));
        foreach (var instance in instances.Items.Where(static one => one.Problem is not null))
            context.PrintWrapped($"{instance.Name}: {instance.Problem}");
    }

    static Dictionary<string, int> ParseCounts(string[] pairs)
    {
        var counts = new Dictionary<string, int>();
        foreach (var pair in pairs)
        {
            if (pair.ToLowerInvariant().Split('=', StringSplitOptions.TrimEntries) is not [[_, ..] type, var text]
                || !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
                || !counts.TryAdd(type, count))
                throw new CliException(ExitCode.Usage, "Usage", $"cannot scale to '{pair}'",
                    "name each process type once, with its number of instances, as in web=3 worker=0");
        }
        return counts;
    }

    /// <summary>Waits until each instance is ready or has a problem.</summary>
    static async Task<AppInstancesView> SettleAsync(
        AdminClient admin, AdminRoute<AppInstancesView> route, CancellationToken cancel)
    {
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(PollInterval, cancel))
        {
            var instances = await admin.CallAsync(route, cancel);
            var troubled = instances.Items.Count(static one => one is { State: not "ready", Problem: not null });
            if (instances.Formation.Ready + troubled >= instances.Formation.Wanted || waited.Elapsed > ScaleWait)
                return instances;
        }
    }
}

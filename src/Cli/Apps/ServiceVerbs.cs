using System.Diagnostics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What the commands for process apps do with the services of a stack.</summary>
static class ServiceVerbs
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan RestartWait = StackRules.StopGraceMax + ProcessRules.StartMax;

    public static Option<string?> Option(string description) => new("--service")
    {
        Description = description,
        HelpName = "name",
        CustomParser = static result =>
        {
            var name = result.Tokens[0].Value.Trim();
            if (name is "" || !char.IsAsciiLetterOrDigit(name[0]))
                result.AddError($"--service '{name}' is not a name; see `quil app ps`");
            return name;
        },
    };

    public static void Print(CliContext context, Printer print, IReadOnlyList<AppServiceView> services)
    {
        print.Table(services, new("SERVICE", one => one.Name), new("IMAGE", one => one.Image),
            new("NODE", one => one.Node ?? ""), new("STATE", one => one.State), new("STARTED", one => one.Started),
            new("RESTARTS", one => $"{one.Restarts}", Right: true),
            new("MEMORY", one => one.MemoryBytes is > 0 and var bytes ? Units.Bytes(bytes) : "", Right: true),
            new("PORTS", one => string.Join(",", one.Ports)));
        foreach (var service in services.Where(static one => one.Problem is not null))
            context.PrintWrapped($"{service.Name}: {service.Problem}");
    }

    /// <summary>Waits until a disabled service has stopped, or an enabled one has begun to start.</summary>
    /// <exception cref="CliException">That has not happened in time.</exception>
    public static async Task AwaitAsync(
        AdminClient admin, string app, string service, bool isEnabled, CancellationToken cancel)
    {
        var list = AppProcessRoutes.ListInstances.With(AppRoutes.App, app).With(AppProcessRoutes.Service, service);
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(PollInterval, cancel))
        {
            // Without a node, the whole stack is stopped.
            if ((await admin.CallAsync(list, cancel)).Services is not [{ Node: not null } now]
                || (now.State == "stopped") != isEnabled)
                return;
            if (waited.Elapsed > RestartWait)
            {
                throw new CliException(
                    ExitCode.Timeout, "Timeout", $"{now.Name} is still {now.State}", $"see `quil app ps {app}`");
            }
        }
    }

    /// <summary>Restarts a service, and waits until it runs again or has failed.</summary>
    /// <exception cref="CliException">It has not come back.</exception>
    public static async Task<AppInstancesView> RestartAsync(
        AdminClient admin, string app, string service, CancellationToken cancel)
    {
        var before = await admin.CallAsync(
            AppProcessRoutes.RestartService.With(AppRoutes.App, app).With(AppProcessRoutes.Service, service), cancel);
        var list = AppProcessRoutes.ListInstances.With(AppRoutes.App, app).With(AppProcessRoutes.Service, service);
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(PollInterval, cancel))
        {
            var view = await admin.CallAsync(list, cancel);
            var now = view.Services![0];
            var hasStarted = now.Started is not null && now.Started != before.Started;
            if (hasStarted && now.State is "running" or "healthy" or "completed")
                return view;
            var hasFailed = (hasStarted && now.State is "unhealthy" or "restarting" or "failed")
                || now.Restarts > before.Restarts + 1;
            if (hasFailed || waited.Elapsed > RestartWait)
            {
                throw new CliException(ExitCode.Failed, "RestartFailed", $"{now.Name}: {now.Problem ?? now.State}",
                    $"see `quil app logs {app} --service {now.Name}`");
            }
        }
    }
}

using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Converts the settings and the plan of a process app to the JSON of the admin API.</summary>
static class AppProcessViews
{
    public static AppProcessView SettingsOf(AppProcess process)
    {
        var commands = new Dictionary<string, string>();
        if ((process.Web ?? CommandOf(process.Image)) is { } web)
            commands[AppProcess.WebType] = web;
        if (process.Release is { } release)
            commands[AppProcess.ReleaseType] = release;
        var requirements = process.Runtimes.Select(static one => $"{one.Name} {one.Version}".TrimEnd())
            .Append(process.Image?.Platform ?? process.Platform).OfType<string>();
        return new(commands.Concat(process.Workers).ToDictionary(), [.. requirements], process.Health,
            process.Idle?.TotalSeconds, process.HasDatabase, process.AllArchives().Sum(static one => one.Size));
    }

    public static AppFormationView FormationOf(ProcessPlan plan, Func<Bytes32?, bool> isUnreachable)
    {
        var wanted = plan.Instances.FindAll(
            one => one is { Goal: not InstanceGoal.Stop, IsOneOff: false } && one.Generation == plan.Live);
        var ready = wanted.Count(
            one => one is { State: InstanceState.Ready, IsStranded: false } && !isUnreachable(one.Member));
        var state = plan switch
        {
            { Rollout: not null } => "deploying",
            { Live: null } => "failed",
            { IsAsleep: true } => "asleep",
            _ when wanted.IsEmpty => "stopped",
            { Live.HasStack: true } when ready > 0 && plan.Primary()?.Status.Error is not null => "degraded",
            _ => ready == wanted.Count ? "running" : ready == 0 ? "down" : "degraded",
        };
        return new(state, ready, wanted.Count);
    }

    /// <param name="only">One of <see cref="ServiceTargets.SourcesOf"/>; null for all.</param>
    public static async Task<AppInstancesView> ListAsync(AppPlatform apps, DeployedApp app, string? only = null)
    {
        var instances = (await (await apps.Client.ProcessesAsync()).ListAsync(app))
            .OrderBy(static one => one.Instance.IsWeb ? "" : one.Instance.Type, StringComparer.Ordinal)
            .ThenBy(static one => (one.Instance.Number, one.Instance.Id)).ToList();
        var primary = instances.Find(one => one.Instance == app.Plan!.Primary());
        var listed = instances.Where(one => IsListed(one.Instance.Type) || IsListed(one.Instance.Name));
        return new(FormationOf(app.Plan ?? new(), apps.Client.IsUnreachable),
            [.. listed.Select(one => ViewOf(one, apps.Client.IsUnreachable))])
        {
            Services = app.Manifest.Process?.Stack?.Services.Where(one => IsListed(one.Name))
                .Select(one => ServiceOf(one, primary)).ToList(),
        };

        bool IsListed(string name) => only is null || name == only;
    }

    /// <param name="primary">Null if no member runs the stack.</param>
    public static AppServiceView ServiceOf(StackService service, InstanceInfo? primary)
    {
        var status = primary is null ? new(service.Name, ServiceState.Stopped)
            : primary.Services?.FirstOrDefault(one => one.Name == service.Name);
        return new(service.Name, service.Reference, primary?.Node,
            status?.State.ToString().ToLowerInvariant() ?? "unknown", InstantOf(status?.StartedAt),
            status?.Restarts ?? 0, status?.Usage?.MemoryBytes, status?.Usage?.ProcessorTime.TotalSeconds,
            [.. service.Ports.Union(service.Image?.Ports ?? []).Order()], status?.Error);
    }

    /// <summary>The data that the app does not keep with these settings; null if there is none.</summary>
    /// <param name="written">What the running instances have outside their volumes.</param>
    public static IReadOnlyList<string>? Warnings(
        AppPlatform apps, AppManifest manifest, IReadOnlyList<WrittenFolder> written)
    {
        var warnings = DiscardedFiles.Warnings(manifest.Process!, written);
        var live = apps.Client.Directory.Find(manifest.Name);
        warnings.AddRange(StackHazards.ChangedVariables(live?.Manifest.Process?.Stack, manifest.Process!.Stack));
        warnings.AddRange(StackRules.Dropped(live?.Manifest.Process?.Stack, manifest.Process!));
        warnings.AddRange(StackNetworks.Warnings(manifest.Process!));
        warnings.AddRange(AddOns.Overridden(manifest, live?.Secrets.Keys ?? []));
        return warnings is [] ? null : warnings;
    }

    public static async Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(AppPlatform apps, string name)
        => apps.Client.Directory.Find(name) is { Plan: not null } app
            ? await (await apps.Client.ProcessesAsync()).FindWrittenAsync(app) : [];

    public static AppScheduleView ScheduleOf(ScheduledCommand command)
    {
        var trigger = command.Trigger;
        var state = command.DueSince is not null ? "waiting" : command.Instance is null ? "idle" : "running";
        return new(trigger.Source, trigger.Command ?? "", trigger.Service, state, InstantOf(command.Next),
            InstantOf(command.EndedAt), command.Error, command.Runs, command.Failures, command.Skips)
        { TimeZone = trigger.TimeZone, Path = trigger.Path };
    }

    static Instant? InstantOf(long? time) => time > 0 ? Instant.FromUnixMilliseconds(time.Value) : null;

    static string? CommandOf(ImageConfig? image)
        => image is null ? null : string.Join(' ', image.Entrypoint.Concat(image.Cmd));

    public static AppInstanceView ViewOf(InstanceInfo info, Func<Bytes32?, bool> isUnreachable)
    {
        var instance = info.Instance;
        var state = instance.IsStranded ? "stranded"
            : instance is { Goal: InstanceGoal.Stop, State: not InstanceState.Stopped } ? "stopping"
            : instance.Status.IsFinished ? "finished"
            : instance.State == InstanceState.Ready && isUnreachable(instance.Member) ? "unreachable"
            : $"{instance.State}".ToLowerInvariant();
        return new(instance.Name, instance.Generation.Version, info.Node, state,
            Instant.FromUnixMilliseconds(instance.Since), instance.Status.Restarts, info.Usage?.MemoryBytes,
            info.Usage?.ProcessorTime.TotalSeconds, info.Problem);
    }
}

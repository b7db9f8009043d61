using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The process apps as this node runs them. It outlives the restarts of their actors. Thread-safe.</summary>
[Secret]
sealed class LocalApps(ActorSystem system, InstancePorts ports, IMachines members)
{
    readonly ConcurrentDictionary<long, LocalApp> _apps = [];
    readonly Lock _admission = new();
    volatile bool _isStopping;

    /// <summary>This member's name.</summary>
    public string Node => members.NameOf(members.Self);

    public IEnumerable<LocalApp> All => _apps.Values.OrderBy(app => app.Serial);

    public IEnumerable<LocalInstance> Instances => All.SelectMany(app => app.Instances);

    /// <summary>For the node's health: what keeps failing here or on a host, and what no member can run.</summary>
    public IEnumerable<(string App, string Problem)> Failures
        => FailedServices.Concat(FailedInstances).DistinctBy(static one => one.App);

    IEnumerable<(string App, string Problem)> FailedInstances =>
        from app in All
        let plan = app.Current?.Plan
        from instance in plan?.Instances ?? []
        where instance.Member is null ? instance.Generation.Pool is null && !plan.Members().Any()
            : (instance.Member == members.Self || instance.Generation.Pool is not null)
                && InstanceBackoff.IsCrashLoop(instance.Status)
        let decline = plan.Declines.Find(one => one.Generation == instance.Generation.Id)
        let problem = instance.Member is not null ? "keeps failing"
            : decline is null ? "has no member" : $"has no member ({decline.Node}: {decline.Reason})"
        select (app.Name, $"{instance.Name} of the app {app.Name} {problem}");

    public IEnumerable<(string App, string Problem)> FailedServices =>
        from app in All
        from service in app.Stack?.Statuses ?? []
        where service.Trouble is not null
        select (app.Name, $"the service {service.Name} of the app {app.Name} {service.Trouble}");

    /// <summary>The services and instances that approach their disk limit.</summary>
    public IEnumerable<string> DiskWarnings =>
        from app in All
        from running in (app.Stack?.Services ?? []).Select(one => (one.Name, one.Link))
            .Concat(app.Instances.Select(one => (one.Name, one.Link))).DistinctBy(one => one.Link)
        let warning = running.Link?.Process.Usage.DiskWarning
        where warning is not null
        select $"{running.Name} of the app {app.Name} {warning}";

    public LocalApp Of(DeployedApp app) => Of(app.Name, app.Serial);

    public LocalApp Of(string name, long serial) => _apps.GetValueOrDefault(serial)
        ?? _apps.GetOrAdd(serial, new LocalApp(name, serial, ports.Directory, new(system), () => _isStopping));

    public LocalApp? Find(long serial) => _apps.GetValueOrDefault(serial);

    /// <summary>For an app that has left a host, and may return.</summary>
    public void Forget(long serial) => _apps.TryRemove(serial, out _);

    /// <summary>Makes all instances stop, including those that are assigned later.</summary>
    public void BeginStop()
    {
        _isStopping = true;
        foreach (var app in All)
            app.Changes.Notify();
    }

    /// <summary>Forgets removed apps.</summary>
    /// <param name="newestSerial">Later apps stay: they can be used before the directory has them.</param>
    public void Prune(long newestSerial)
    {
        foreach (var (serial, app) in _apps)
        {
            if (serial <= newestSerial && app.Current is null)
                _apps.TryRemove(serial, out _);
        }
    }

    /// <returns>Why the node has no room for a further instance of the app; otherwise null.</returns>
    public string? FindLackOfRoom(AppManifest app)
    {
        if (Instances.Count(one => one.IsAdmitted) >= ProcessRules.InstancesPerNodeMax)
            return $"it runs {ProcessRules.InstancesPerNodeMax} instances; scale apps down, or set process.idle";
        // Services rarely set a limit, and their default is far above what most use.
        var memory = Math.Min(
            app.Limits.MemoryBytes, app.Process!.HasOwnCode ? long.MaxValue : AppProcess.DefaultMemoryBytes);
        return ports.Processes!.Value.FreeMemory() >= memory ? null
            : $"less than {memory >> 20} MiB of memory is free; lower limits.memory, or stop other apps";
    }

    /// <returns>Why the node has no room for the instance; null if it now counts against the limit.</returns>
    public string? Admit(LocalInstance instance, AppManifest app)
    {
        lock (_admission)
        {
            // A full node must still be able to replace what it runs.
            var isReplacement = instance.App.Instances.Any(one => one.IsAdmitted && one.Name == instance.Name);
            if (!isReplacement && FindLackOfRoom(app) is { } problem)
                return problem;
            instance.IsAdmitted = true;
            return null;
        }
    }
}

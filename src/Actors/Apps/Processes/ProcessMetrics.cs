using System.Diagnostics.Metrics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The metrics of this node's instances, which are read at each scrape.</summary>
static class ProcessMetrics
{
    public static void Register(Meter meter, LocalApps apps)
    {
        meter.CreateObservableGauge("quil_app_instances",
            () => apps.Instances.CountBy(static one => (one.App.Name, one.Assigned.Type, one.Status.State))
                .Select(static one => new Measurement<int>(one.Value, Tag("app", one.Key.Name),
                    Tag("type", one.Key.Type), Tag("state", $"{one.Key.State}".ToLowerInvariant()))),
            description: "Instances of a process app on this node, by process type and state.");
        meter.CreateObservableCounter("quil_app_instance_failures_total", () => ByApp(static app => app.Failures),
            description: "Crashes and failed starts of an app's instances on this node.");
        meter.CreateObservableGauge("quil_app_instance_memory_bytes",
            () => ByApp(static app => app.Instances.Sum(one => one.Link?.Process.Usage.MemoryBytes ?? 0)),
            description: "Memory of an app's processes on this node.");
        meter.CreateObservableGauge("quil_app_requests_open",
            () => ByApp(static app => app.Instances.Sum(one => one.Endpoint?.OpenRequests ?? 0)),
            description: "Requests and streams that an app's instances on this node are serving.");
        meter.CreateObservableGauge("quil_app_requests_waiting", () => ByApp(static app => app.Waiting),
            description: "Requests that wait for an instance of a process app.");
        meter.CreateObservableGauge("quil_app_schedules_failing",
            () => ByApp(static app => app.Current?.Plan?.Commands?.Count(one => one.Error is not null) ?? 0),
            description: "Scheduled commands of an app whose last run failed, on any node.");
        RegisterServices(meter, apps);

        IEnumerable<Measurement<long>> ByApp(Func<LocalApp, long> read)
            => apps.All.Select(app => new Measurement<long>(read(app), Tag("app", app.Name)));
    }

    public static void Register(Meter meter, TcpConnections tcp)
    {
        meter.CreateObservableGauge("quil_app_tcp_listening", () => ByPort(static one => one.Problem is null ? 1 : 0),
            description: "Whether this node listens on a published TCP port.");
        meter.CreateObservableGauge("quil_app_tcp_connections_open", () => ByPort(static one => one.Open),
            description: "Open connections to a published TCP port of this node.");
        meter.CreateObservableCounter("quil_app_tcp_connections_total", () => ByPort(static one => one.Total),
            description: "Connections to a published TCP port of this node.");
        meter.CreateObservableCounter("quil_app_tcp_failures_total", () => ByPort(static one => one.Failed),
            description: "Connections to a published TCP port that were over a limit, or did not reach the app.");
        meter.CreateObservableGauge("quil_app_forwards_open",
            () => tcp.Statuses.Where(static one => one.Port == TcpPortStatus.Forwards)
                .Select(static one => new Measurement<int>(one.Open, Tag("app", one.App))),
            description: "Open connections of `quil app forward` through this node.");

        IEnumerable<Measurement<long>> ByPort(Func<TcpPortStatus, long> read)
            => tcp.Statuses.Where(static one => one.Port != TcpPortStatus.Forwards)
                .Select(one => new Measurement<long>(read(one), Tag("app", one.App), Tag("port", $"{one.Port}")));
    }

    static void RegisterServices(Meter meter, LocalApps apps)
    {
        meter.CreateObservableGauge("quil_app_service_up", () => ByService(static one
            => one.State is ServiceState.Running or ServiceState.Healthy or ServiceState.Completed ? 1 : 0),
            description: "Whether a service on this node runs and passes any health check, or has completed.");
        meter.CreateObservableCounter("quil_app_service_restarts_total", () => ByService(static one => one.Restarts),
            description: "Restarts of a service on this node.");
        meter.CreateObservableGauge("quil_app_service_memory_bytes",
            () => ByService(static one => one.Usage?.MemoryBytes ?? 0),
            description: "Memory of a service on this node.");

        IEnumerable<Measurement<long>> ByService(Func<ServiceStatus, long> read) =>
            from app in apps.All
            from service in app.Stack?.Statuses ?? []
            where !service.IsDisabled
            select new Measurement<long>(read(service), Tag("app", app.Name), Tag("service", service.Name));
    }

    static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}

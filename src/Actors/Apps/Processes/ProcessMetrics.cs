using System.Diagnostics.Metrics;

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

        IEnumerable<Measurement<long>> ByApp(Func<LocalApp, long> read)
            => apps.All.Select(app => new Measurement<long>(read(app), Tag("app", app.Name)));
    }

    static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}

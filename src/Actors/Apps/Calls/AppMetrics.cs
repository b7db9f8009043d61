using System.Diagnostics.Metrics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The metrics of apps. They are read at each scrape, so they cost a call nothing, and the series of a removed
/// app disappear.</summary>
static class AppMetrics
{
    /// <param name="measure">Brings the processor times up to date.</param>
    public static void Register(Meter meter, AppActivity activity, Action measure)
    {
        meter.CreateObservableCounter("quil_app_calls_total",
            () => activity.Usage().SelectMany(static app => app.Outcomes.Select(outcome
                => new Measurement<long>(outcome.Value, Tag("app", app.App), Tag("outcome", outcome.Key)))),
            description: "Finished calls of apps, by outcome.");
        meter.CreateObservableCounter("quil_app_responses_total",
            () => activity.Responses().Select(static one
                => new Measurement<long>(one.Count, Tag("app", one.App), Tag("status", $"{one.Status}"))),
            description: "HTTP responses of apps by status, including static files and refusals.");
        meter.CreateObservableCounter("quil_app_call_seconds_total", () => ByApp(static app => app.Seconds),
            description: "Total duration of an app's calls, without the wait for a slot.");
        meter.CreateObservableCounter("quil_app_processor_seconds_total", () =>
        {
            measure();
            return activity.ProcessorTimes()
                .Select(static one => new Measurement<double>(one.Seconds, Tag("app", one.App)));
        }, description: "Processor time of an app's processes, or the duration of its Wasm and JavaScript calls.");
        meter.CreateObservableCounter("quil_app_fuel_total", () => ByApp(static app => app.Fuel),
            description: "Fuel that an app's calls have used.");
        meter.CreateObservableGauge("quil_app_version", () => ByApp(static app => app.Version),
            description: "The version of an app that this node serves.");
        meter.CreateObservableGauge("quil_app_calls_running", () => ByPool(static slots => slots.Running),
            description: "Slots in use.");
        meter.CreateObservableGauge("quil_app_calls_waiting", () => ByPool(static slots => slots.Waiting),
            description: "Calls that wait for a slot.");

        IEnumerable<Measurement<double>> ByApp(Func<AppUsage, double> read)
            => activity.Usage().Select(app => new Measurement<double>(read(app), Tag("app", app.App)));

        IEnumerable<Measurement<int>> ByPool(Func<SlotGate, int> read) => Enum.GetValues<SlotPool>().Select(pool
            => new Measurement<int>(read(activity.Slots(pool)), Tag("pool", $"{pool}".ToLowerInvariant())));
    }

    static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}

using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Logs;

/// <summary>Takes this node's sample of each app that runs here, or has had a request.</summary>
sealed class AppSampler(AppRuntime runtime)
{
    /// <summary>The processor time of each sandbox at the last sample.</summary>
    Dictionary<object, TimeSpan> _used = [];

    /// <returns>By the apps' serials.</returns>
    public Dictionary<long, AppSample> Take()
    {
        var (samples, before) = (runtime.Activity.TakeSamples(), _used);
        _used = [];
        foreach (var app in runtime.LocalApps.All)
        {
            var (processor, memory) = (TimeSpan.Zero, 0L);
            var links = (app.Stack?.Services ?? []).Select(static one => one.Link)
                .Concat(app.Instances.Select(static one => one.Link));
            foreach (var link in links)
            {
                if (link?.Process is not { Usage: var usage } process || !_used.TryAdd(process, usage.ProcessorTime))
                    continue;
                processor += new TimeSpan(Math.Max(0, (usage.ProcessorTime - before.GetValueOrDefault(process)).Ticks));
                memory += usage.MemoryBytes;
            }
            if (memory > 0)
                samples[app.Serial] = samples.GetValueOrDefault(app.Serial).WithUsage(processor, memory);
        }
        return samples;
    }
}

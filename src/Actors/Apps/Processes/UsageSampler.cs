namespace QuilActors.Actors.Apps;

/// <summary>Measures what the sandboxes of each app use on this machine.</summary>
sealed class UsageSampler(LocalApps apps)
{
    /// <summary>The processor time of each sandbox at the last sample.</summary>
    Dictionary<object, TimeSpan> _used = [];

    /// <returns>The apps that run, with their processor time since the last call.</returns>
    public List<(LocalApp App, TimeSpan Processor, long Memory)> Take()
    {
        var (samples, before) = (new List<(LocalApp, TimeSpan, long)>(), _used);
        _used = [];
        foreach (var app in apps.All)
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
                samples.Add((app, processor, memory));
        }
        return samples;
    }
}

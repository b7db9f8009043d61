using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Draws incidents one after another, by the rate and remaining count of each kind.</summary>
sealed class IncidentSchedule<T>(Cluster cluster, SimRandom random)
{
    readonly List<(WorkloadSettings Settings, Func<T, Task> Run)> _kinds = [];
    int _due;

    public bool IsEmpty => _kinds.Count == 0;

    public void Add(WorkloadSettings settings, Func<T, Task> run) => _kinds.Add((settings, run));

    /// <summary>Waits until an incident is due.</summary>
    /// <returns>Its kind; null if there is no further one before the horizon.</returns>
    public async Task<string?> NextAsync()
    {
        if (IsEmpty)
            return null;
        (var delay, _due) = _kinds.Select((kind, at) =>
            (random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / kind.Settings.PerSecond)), at)).Min();
        await cluster.SleepAsync(delay.TotalSeconds);
        return cluster.IsPastHorizon ? null : _kinds[_due].Settings.Kind;
    }

    public Task RunDueAsync(T target)
    {
        var (settings, run) = _kinds[_due];
        _kinds[_due] = (settings with { Count = settings.Count - 1 }, run);
        _kinds.RemoveAll(kind => kind.Settings.Count == 0);
        return run(target);
    }
}

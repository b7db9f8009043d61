using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>Exponential backoff for machines that refused a shard or disconnected, since every attempt to move a shard
/// interrupts it. The backoff resets when the machine accepts a shard or restarts. Times are monotonic.</summary>
sealed class AvoidedMachines
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(16));

    readonly Dictionary<string, (Instant Started, TimeSpan For, TimeSpan Until)> _machines = [];

    /// <summary>Whether the machine is in backoff.</summary>
    public bool Has(Machine machine, TimeSpan now)
        => _machines.TryGetValue(machine.Address, out var one) && one.Started == machine.Started && now < one.Until;

    /// <summary>Many shards that fail together count once.</summary>
    public void OnFailed(Machine machine, TimeSpan now)
    {
        if (Has(machine, now))
            return;
        var time = _machines.TryGetValue(machine.Address, out var one) && one.Started == machine.Started
            ? Pauses.After(one.For) : Pauses.First;
        _machines[machine.Address] = (machine.Started, time, now + time);
    }

    /// <summary>The machine accepted a shard.</summary>
    public void OnTaken(Machine machine) => _machines.Remove(machine.Address);
}

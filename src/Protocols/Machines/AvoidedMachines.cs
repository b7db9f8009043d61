using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>Machines that refused a shard or broke off. Each try stops the shard where it runs, so one that fails again
/// is left alone twice as long, until it takes one or is started anew. Times are those of a clock that never goes back.
/// </summary>
public sealed class AvoidedMachines
{
    static readonly TimeSpan First = TimeSpan.FromSeconds(30), Longest = TimeSpan.FromMinutes(16);

    readonly Dictionary<string, (Instant Started, TimeSpan For, TimeSpan Until)> _machines = [];

    /// <summary>Whether it is not to be asked now.</summary>
    public bool Has(Machine machine, TimeSpan now)
        => _machines.TryGetValue(machine.Address, out var one) && one.Started == machine.Started && now < one.Until;

    /// <summary>Many shards that fail together count once.</summary>
    public void OnFailed(Machine machine, TimeSpan now)
    {
        if (Has(machine, now))
            return;
        var time = _machines.TryGetValue(machine.Address, out var one) && one.Started == machine.Started
            ? TimeSpan.FromTicks(Math.Min(2 * one.For.Ticks, Longest.Ticks))
            : First;
        _machines[machine.Address] = (machine.Started, time, now + time);
    }

    /// <summary>It runs a shard.</summary>
    public void OnTaken(Machine machine) => _machines.Remove(machine.Address);
}

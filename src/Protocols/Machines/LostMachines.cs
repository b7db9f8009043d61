using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>The machines that the cluster has dropped because they did not answer, as one machine has seen it. One is
/// forgotten when a machine of its name returns, or after an hour.</summary>
sealed class LostMachines
{
    public static readonly TimeSpan KeptFor = TimeSpan.FromHours(1);

    readonly SortedDictionary<string, (Machine Machine, Instant Time)> _lost = new(StringComparer.Ordinal);
    ClusterState _last = ClusterState.Alone;

    /// <returns>Sorted by name.</returns>
    public Machine[] At(Instant now)
        => [.. _lost.Values.Where(one => now - one.Time < KeptFor).Select(static one => one.Machine)];

    public void OnState(ClusterState state, Instant now)
    {
        // A machine that was dropped itself cannot judge the others.
        foreach (var silent in _last.Machines.Where(one => !one.IsReachable && state.IsMember))
            _lost[silent.Machine.Name] = (silent.Machine, now);
        var expired = _lost.Where(one => now - one.Value.Time >= KeptFor).Select(static one => one.Key).ToList();
        foreach (var name in state.Machines.Select(static one => one.Machine.Name).Concat(expired))
            _lost.Remove(name);
        _last = state;
    }
}

using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Machines;

namespace QuilActors.Host.Cluster;

/// <summary>Filters the cluster's log. An unreachable machine is reported once, instead of on every attempt to reach it
/// or its shard coordinator.</summary>
sealed class MachineLog(ILogSink log) : ILogSink
{
    /// <summary>The retry messages of Akka.NET's Cluster Sharding.</summary>
    static readonly string[] _tries =
    [
        "Trying to register to coordinator", "No coordinator found", "Requested shard homes",
        "unable to get an initial state", "unable to update a distributed state",
    ];

    public void Write(LogEvent logEvent)
    {
        if (!logEvent.LogSource.Contains("/system/endpointManager", StringComparison.Ordinal)
            && !logEvent.LogSource.Contains("/system/transports", StringComparison.Ordinal)
            && !logEvent.LogSource.StartsWith("remoting", StringComparison.Ordinal)
            && !logEvent.LogSource.Contains("joinSeedNodeProcess", StringComparison.Ordinal)
            && logEvent.LogLevel() >= LogLevel.WarningLevel
            && !Array.Exists(_tries, text => $"{logEvent.Message}".Contains(text, StringComparison.Ordinal)))
            log.Write(logEvent);
    }

    /// <summary>The log lines that describe a change of cluster state.</summary>
    public static IEnumerable<string> Changes(ClusterState before, ClusterState now)
    {
        if (!now.IsMember)
            yield break;
        foreach (var one in now.Machines.Where(static one => HasTold(one)))
        {
            var (name, address) = (one.Machine.Name, one.Machine.Address);
            var old = before.Machines.FirstOrDefault(other => HasTold(other) && other.Machine.Address == address);
            if (old is null && address != now.Self)
                yield return $"{name} at {address} is a machine of this node";
            else if (old is not null && old.IsReachable != one.IsReachable)
                yield return one.IsReachable ? $"{name} answers again" : $"{name} does not answer";
        }
        foreach (var gone in before.Machines.Where(old
            => HasTold(old) && now.Machines.All(one => one.Machine.Address != old.Machine.Address)))
            yield return $"{gone.Machine.Name} is no longer a machine of this node";
        if (now.Leader is { } leader && (leader.Name, leader.Epoch) != (before.Leader?.Name, before.Leader?.Epoch))
            yield return $"{leader.Name} now leads the node, under epoch {leader.Epoch}";
    }

    /// <summary>Until its first report a machine is named by its address.</summary>
    static bool HasTold(MachineState one) => one.Machine.Name != one.Machine.Address;
}

using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files;

namespace QuilActors.Actors.Apps;

/// <summary>Puts the faults of this node's disk into its health and its log, also before the first app exists. The
/// health asks for them every few seconds.</summary>
sealed class DiskFaultWatch(ActorSystem system, NodePorts node)
{
    static readonly TimeSpan LogEvery = TimeSpan.FromMinutes(1);

    (long Count, TimeSpan At)? _logged;

    public IReadOnlyList<HealthIssue> Look()
    {
        var now = system.Scheduler.MonotonicClock;
        if (node.Apps?.Databases?.DiskFaults.Recent(now) is not { } found)
            return [];
        var issue = DiskFaults.IssueOf(node.Identity.Name, found);
        if (_logged is not var (count, at) || (found.Count > count && now - at >= LogEvery))
        {
            _logged = (found.Count, now);
            system.Log.Warning("{0}; {1}", issue.Message, issue.Fix);
        }
        return [issue];
    }
}

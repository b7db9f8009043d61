using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Which services of a stack start, stop and keep running.</summary>
static class StackOrder
{
    /// <summary>How long services run on, with their output held, while no instance has the volume's lease.</summary>
    public static readonly TimeSpan HandoverMax = TimeSpan.FromMinutes(2);

    /// <summary>Whether the plan has an instance on this member that will take the running services over.</summary>
    public static bool HasSuccessor(ProcessPlan? plan, Bytes32 member) => plan?.Instances.Exists(one
        => one is { IsMain: true, Generation.HasStack: true, Goal: not InstanceGoal.Stop } && one.Member == member)
        == true;

    public static bool MayStart(StackService service, IReadOnlyList<ServiceStatus> all)
        => service.DependsOn.All(need => all.Any(other => other.Name == need.Service && Meets(other, need)));

    /// <param name="stopping">Those that are to stop, and still run. Dependents go first.</param>
    public static bool MayStop(StackService service, IEnumerable<StackService> stopping)
        => !stopping.Any(other => other.DependsOn.Any(need => need.Service == service.Name));

    /// <summary>The services of a new version that keep running.</summary>
    /// <param name="unchanged">Those that run with the same settings.</param>
    public static HashSet<string> Kept(IEnumerable<StackService> unchanged)
    {
        var kept = unchanged.ToDictionary(service => service.Name);
        while (kept.Values.FirstOrDefault(FollowsRestart) is { } follower)
            kept.Remove(follower.Name);
        return [.. kept.Keys];

        bool FollowsRestart(StackService service)
            => service.DependsOn.Any(need => need.Restarts && !kept.ContainsKey(need.Service));
    }

    /// <summary>The services that this one depends on, directly or through others.</summary>
    public static List<StackService> DependenciesOf(StackService service, AppStack stack)
    {
        List<StackService> found = [service];
        for (var next = 0; next < found.Count; next++)
            found.AddRange([.. found[next].DependsOn.Select(need => stack.Find(need.Service)!).Except(found)]);
        return found[1..];
    }

    static bool Meets(ServiceStatus other, ServiceDependency need)
        => other.IsDisabled || (need.IsOptional && other.Error is not null) || need.Condition switch
        {
            // A setup service may end once it has done its work, and then never becomes healthy again.
            DependencyCondition.Healthy => other.State is ServiceState.Healthy or ServiceState.Completed,
            DependencyCondition.Completed => other.HasSucceeded,
            _ => other.StartedAt != 0 || other.HasSucceeded,
        };
}

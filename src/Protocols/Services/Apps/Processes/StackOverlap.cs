namespace QuilActors.Protocols.Services.Apps;

/// <summary>A service that runs when a deploy begins.</summary>
/// <param name="IsKept">Whether the deploy has no reason of its own to replace it.</param>
/// <param name="MayRunTwice">Whether it can run on beside its successor.</param>
/// <param name="LookedUp">The services whose addresses it may have cached.</param>
sealed record RunningService(string Name, bool IsKept, bool MayRunTwice, IReadOnlySet<string> LookedUp);

/// <summary>Chooses the services that a deploy replaces as in a blue-green deployment: they run on until the switch.
/// A successor has another address, and programs such as nginx look a name up only once, so the unchanged callers of
/// such a service are replaced with it. If one of them cannot be, the service stops first and keeps its address.
/// </summary>
static class StackOverlap
{
    public static bool KeepsData(StackService service)
        => ServiceRules.MountsOf(service).Any(static mount => mount.Source is not null);

    /// <param name="next">It has each service that is kept or may run twice.</param>
    public static HashSet<string> Choose(AppStack next, IReadOnlyList<RunningService> running)
    {
        var changed = running.Where(static one => one is { IsKept: false, MayRunTwice: true }).ToList();
        while (changed.Find(one => !WithCallers(one).TrueForAll(CanRunOn)) is { } stopsFirst)
            changed.Remove(stopsFirst);
        return [.. changed.SelectMany(WithCallers).Select(static one => one.Name)];

        bool CanRunOn(RunningService service) => service.MayRunTwice
            && !running.Where(static one => !one.IsKept).Except(changed).Select(static one => one.Name)
                .Intersect(StackOrder.DependenciesOf(next.Find(service.Name)!, next).Select(static one => one.Name))
                .Any();

        List<RunningService> WithCallers(RunningService service)
        {
            List<RunningService> found = [service];
            for (var at = 0; at < found.Count; at++)
                found.AddRange([.. running.Where(one => one.IsKept && Follows(one, found[at].Name)).Except(found)]);
            return found;
        }

        bool Follows(RunningService caller, string name) => caller.LookedUp.Contains(name)
            || next.Find(caller.Name)!.DependsOn.Any(need => need.Restarts && need.Service == name);
    }
}

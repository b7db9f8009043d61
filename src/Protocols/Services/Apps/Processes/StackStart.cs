namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides when the services of a version have started, or have failed to. Times count from the start.
/// </summary>
sealed class StackStart(AppStack stack)
{
    /// <summary>Many services exit until their database is ready, so one may keep failing for this long.</summary>
    public static readonly TimeSpan TroubleMax = TimeSpan.FromSeconds(90);

    /// <summary>From the start of all services until the web service listens. Many migrate their data first.</summary>
    public static readonly TimeSpan ListenMax = TimeSpan.FromMinutes(5);

    /// <summary>A live version takes requests after this time, even if other services are still starting.</summary>
    public static readonly TimeSpan LiveWaitMax = TimeSpan.FromSeconds(15);

    readonly Dictionary<string, TimeSpan> _troubledSince = [];

    public bool IsComplete(IEnumerable<ServiceStatus> all) => all.All(IsSettled);

    /// <returns>The service that fails the start, with its error; null while there is hope.</returns>
    public ServiceStatus? FindFailure(IEnumerable<ServiceStatus> all, TimeSpan now)
    {
        var pending = all.Where(one => !IsSettled(one)).OrderBy(one => one.State == ServiceState.Waiting).ToList();
        foreach (var one in pending.Where(one => one.State is ServiceState.Restarting or ServiceState.Unhealthy))
        {
            if (!_troubledSince.TryAdd(one.Name, now) && now - _troubledSince[one.Name] >= TroubleMax)
                return one with { Error = one.Error ?? $"Exited: {one.Name} keeps exiting with code 0" };
        }
        if (pending.Find(one => one.State is ServiceState.Failed or ServiceState.Completed) is { } ended)
            return ended with { Error = ended.Error ?? $"Exited: {ended.Name} exited with code 0" };
        return now < ProcessRules.ReleaseMax || pending is not [var slow, ..] ? null : slow with
        {
            Error = $"TimedOut: {slow.Name} was not ready within {ProcessRules.ReleaseMax.TotalMinutes} minutes",
        };
    }

    /// <summary>Under Docker, a failing health check matters only to those who wait for it.</summary>
    bool IsSettled(ServiceStatus status)
    {
        var needs = stack.Services.SelectMany(one => one.DependsOn).Where(one => one.Service == status.Name).ToList();
        var mustServe = status.Name == stack.Web?.Service || stack.Find(status.Name)?.Exports.Count > 0
            || (status.State != ServiceState.Completed
                && needs.Exists(one => one is { Condition: DependencyCondition.Healthy, IsOptional: false }));
        var isOptional = needs is [_, ..] && needs.TrueForAll(one => one.IsOptional);
        return status is { State: ServiceState.Healthy } or { State: ServiceState.Running, Error: null }
            || status.IsDisabled || (!mustServe && (status.HasSucceeded || status.State == ServiceState.Unhealthy))
            || (!mustServe && isOptional && status.Error is not null);
    }
}

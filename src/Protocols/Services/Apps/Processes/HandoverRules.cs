namespace QuilActors.Protocols.Services.Apps;

/// <summary>How a stopping member gives its instances to the others. It declines them, which every leader understands.
/// </summary>
static class HandoverRules
{
    /// <summary>As a last resort, so that the member can have the instance again as soon as it is back.</summary>
    public static InstanceStatus Declined { get; } = new(InstanceState.Declined)
    {
        Error = "NodeStopped: the node was stopped",
        IsLastResort = true,
    };

    /// <summary>What to report of an instance; null for nothing yet.</summary>
    /// <param name="hasEnded">Its processes have ended, and their last commits are replicated.</param>
    public static InstanceStatus? ReportOf(ProcessPlan plan, AppInstance instance, bool hasEnded)
    {
        if (instance.Goal == InstanceGoal.Stop || instance.IsOneOff)
            return hasEnded ? new(InstanceState.Stopped) : null;
        // The planner stops it once the primary is gone.
        if (instance.SharesDatabase)
            return null;
        if (instance.HoldsServices && !hasEnded)
            return instance.Status with { IsLeaving = true };
        var mayOverlap = instance is { IsWeb: true, OwnsLog: false } && !plan.IsCandidate(instance);
        return hasEnded || mayOverlap ? Declined : null;
    }
}

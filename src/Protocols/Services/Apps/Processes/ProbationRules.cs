namespace QuilActors.Protocols.Services.Apps;

/// <summary>When a version that crashes soon after its deploy is rolled back.</summary>
static class ProbationRules
{
    /// <summary>A return that nobody has asked for must not change who reaches the app, or where its data lies. The
    /// services of a Compose file may have upgraded their data.</summary>
    public static bool MayReturn(AppManifest deployed, AppManifest previous)
        => (deployed.Process, previous.Process) is ({ MustAnswer: true, IsCompose: false } next, { } old)
            && deployed.Http.IsPublic == previous.Http.IsPublic && deployed.Outbound.SequenceEqual(previous.Outbound)
            && (next.Tcp ?? []).SequenceEqual(old.Tcp ?? []) && next.HasDatabase == old.HasDatabase
            && MajorsOf(next).SequenceEqual(MajorsOf(old))
            && VolumeRules.KeptPathsOf(next).ToHashSet().SetEquals(VolumeRules.KeptPathsOf(old));

    /// <summary>Whether this report ends the probation. A failure of the machine or of the storage does not.</summary>
    public static bool Fails(ProcessPlan plan, AppInstance instance, InstanceStatus status, long now)
        => plan is { Rollout: null, Probation: { } probation } && now < probation.Until
            && instance is { IsWeb: true } or { IsMain: true, HoldsServices: false }
            && instance.Goal == InstanceGoal.Run && instance.Generation == plan.Live
            && InstanceBackoff.CodeOf(status.Error)
                is nameof(ExitCause.Exited) or nameof(ExitCause.MemoryLimit) or InstanceBackoff.CrashLoop;

    static IEnumerable<int> MajorsOf(AppProcess process)
        => AddOns.In(process).Select(static one => PostgresServer.Of(one)?.Major).OfType<int>();
}

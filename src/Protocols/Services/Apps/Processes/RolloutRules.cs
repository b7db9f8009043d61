namespace QuilActors.Protocols.Services.Apps;

/// <summary>The state machine of a rollout. Its first candidate runs the release command, and asks for the switch.
/// </summary>
static class RolloutRules
{
    /// <summary>Takes the next step if the current one is complete.</summary>
    public static ProcessPlan Advance(ProcessPlan plan)
    {
        if (plan.Rollout is not { } rollout || plan.FirstCandidate() is not { } first)
            return plan;
        var step = rollout.Step switch
        {
            RolloutStep.Preparing when plan.Candidates().All(one => one.State == InstanceState.Prepared)
                => RolloutStep.Stopping,
            RolloutStep.Stopping when plan.Candidates().FirstOrDefault(one => one.OwnsLog) is not { } owner
                || plan.Instances.TrueForAll(one
                    => one == owner || !(one.UsesSession || one.Id == rollout.TakesFiles?.Instance))
                => rollout.RunsRelease ? RolloutStep.Releasing : RolloutStep.Starting,
            RolloutStep.Releasing when first.State is InstanceState.Starting or InstanceState.Ready
                => RolloutStep.Starting,
            _ => rollout.Step,
        };
        return step == rollout.Step ? plan : plan with { Rollout = rollout with { Step = step } };
    }

    /// <summary>Why the rollout of a reconciled plan cannot go on; null if it can.</summary>
    public static string? Failure(ProcessPlan plan, long now) => plan.Rollout switch
    {
        { } rollout when plan.FirstCandidate() is null => InstancePlacement.Problem(plan, rollout.Generation),
        { } rollout when now >= rollout.Deadline => $"TimedOut: the rollout was still at the step {rollout.Step} "
            + $"after {ProcessRules.LimitOf(rollout.Maintenance).TotalMinutes} minutes; see `quil status`",
        _ => null,
    };

    /// <summary>Whether the rollout depends on this instance's run of the release command. A migration of the database
    /// exists only on that instance's disk until the switch.</summary>
    public static bool OwesRelease(ProcessPlan plan, AppInstance instance)
        => plan.Rollout is { RunsRelease: true } rollout && plan.IsCandidate(instance) && !instance.HoldsServices
            && instance.Goal == InstanceGoal.Run && (rollout.Step == RolloutStep.Releasing || instance.OwnsLog);

    /// <summary>Whether this candidate, being ready, may complete the rollout.</summary>
    public static bool MaySwitch(ProcessPlan plan, long candidate) => plan.FirstCandidate()?.Id == candidate
        && plan.Candidates().All(one
            => one.Goal == InstanceGoal.Run && (one.Id == candidate || one.State == InstanceState.Ready));

    /// <summary>Whether the services of the live version work, and need no change for the next one.</summary>
    /// <param name="live">With the secrets of its stack, like the next one.</param>
    public static bool KeepsServices(ProcessPlan plan, AppManifest live, AppManifest next)
    {
        return plan.Primary() is { IsMain: true, Goal: InstanceGoal.Run, IsStranded: false } primary
            && primary.Generation == plan.Live && primary.State == InstanceState.Ready && !plan.IsAsleep
            && VolumeRules.LimitOf(live) == VolumeRules.LimitOf(next) && live.Process is { HasOwnCode: true }
            && FingerprintsOf(live).SequenceEqual(FingerprintsOf(next));

        // An add-on takes none of the app's secrets.
        static IEnumerable<string> FingerprintsOf(AppManifest manifest) => (manifest.Process!.Stack?.Services ?? [])
            .Select(service => ServiceSpecs.FingerprintOf(service, manifest, new Dictionary<string, string>()));
    }

    /// <summary>What a rollout that begins now means for disabled services and running commands.</summary>
    public static IEnumerable<string> Notes(string app, ProcessPlan plan, AppProcess next)
    {
        foreach (var name in plan.DisabledServices?.Where(name => next.Stack?.Find(name) is not null) ?? [])
            yield return $"{name} stays stopped; `quil app enable {app} --service {name}` starts it";
        foreach (var task in next.Types().Skip(1).Where(WorkerTypes.IsTask).Except(plan.Scale.Keys))
            yield return $"{task} is taken for a task, and does not start; `quil app scale {app} {task}=1` starts it";
        foreach (var one in plan.Instances.Where(one => one is { IsOneOff: true, Goal: InstanceGoal.Run }))
        {
            if (one.SharesDatabase && (one.UsesSession || plan.Rollout?.KeepsServices != true))
                yield return $"the command {one.Name} is stopped{(one.UsesSession ? "" : " if its service restarts")}";
        }
    }

    /// <summary>Makes the rollout's generation live. A changed <c>process.instances</c> replaces the scale.</summary>
    public static ProcessPlan Switch(ProcessPlan plan, AppProcess? old, AppProcess next) => plan with
    {
        Live = plan.Rollout!.Generation,
        Instances = plan.Instances.ConvertAll(one => plan.Rollout.KeepsServices && one.HoldsServices
            && one.Generation == plan.Live ? one with { Generation = plan.Rollout.Generation } : one),
        Rollout = null,
        IsAsleep = false,
        Probation = null,
        Completed = null,
        Standby = plan.Rollout.Generation.Pool == plan.Live?.Pool ? plan.Standby : null,
        DisabledServices = plan.DisabledServices?.FindAll(name => next.Stack?.Find(name) is not null) is [_, ..] kept
            ? kept : null,
        Scale = plan.Scale.RemoveRange(plan.Scale.Keys.Where(type => !next.Types().Contains(type)
            || (type == AppProcess.WebType && old is not null && old.Instances != next.Instances))),
    };
}

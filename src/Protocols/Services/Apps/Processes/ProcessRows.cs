namespace QuilActors.Protocols.Services.Apps;

/// <summary>An app's plan, and the outcomes of its latest rollouts.</summary>
static class ProcessRows
{
    /// <summary>Reconciles a plan again: to place instances or a standby, at a deadline, or for a schedule.</summary>
    public const string Alarm = "app-plan";

    const int OutcomesMax = 5, PlacementRetryMs = 5_000;

    public static string PlanKey(long serial) => AppRows.RegistryPrefix(serial) + "plan";

    public static ProcessPlan? Plan(TableTransaction tx, long serial) => tx.Get<ProcessPlan>(PlanKey(serial));

    /// <summary>False until the processes of one of its versions have started.</summary>
    public static bool HasRun(TableTransaction tx, AppRow app)
        => AppRows.Manifest(tx, app).Process is null || Plan(tx, app.Serial)?.Live is not null;

    /// <summary>Stores a plan with the leases and the alarms that follow from it.</summary>
    /// <returns>Whether it has changed.</returns>
    public static bool Save(TableTransaction tx, long serial, ProcessPlan plan)
    {
        var name = TableTransaction.Sorted(serial);
        // The time is rounded, so that an app has at most one such alarm.
        if (plan.Instances.Exists(one => one.Member is null))
            tx.SetAlarm(((tx.Now / PlacementRetryMs) + 1) * PlacementRetryMs, Alarm, name);
        if (plan is { Live: { HasVolume: true, Pool: null }, Instances.Count: > 0 })
            tx.SetAlarm(((tx.Now / StandbyRules.CheckMs) + 1) * StandbyRules.CheckMs, Alarm, name);
        if (HostFailover.AlarmOf(plan, tx.Now) is { } review)
            tx.SetAlarm(review, Alarm, name);
        var bytes = ProcessJson.Default.Encode(plan);
        if (bytes.AsSpan().SequenceEqual(tx.Rows[PlanKey(serial)]))
            return false;
        var before = Plan(tx, serial) ?? new();
        tx.ClearAlarm(before.Rollout?.Deadline ?? 0, Alarm, name);
        if (plan.Rollout is { } rollout)
            tx.SetAlarm(rollout.Deadline, Alarm, name);
        // It has its own name, so that clearing it leaves another alarm of the same time.
        tx.ClearAlarm(CommandScheduler.AlarmOf(before) ?? 0, Alarm, $"{name}/commands");
        if (CommandScheduler.AlarmOf(plan) is { } due)
            tx.SetAlarm(due, Alarm, $"{name}/commands");
        AppAlerts.CommandsEnded(tx, serial, before, plan);
        MemberLeases.Track(tx, serial, before, plan);
        HostRoles.Track(tx, serial, before, plan);
        HostedApps.Track(tx, serial, before, plan);
        if (before.Primary() is { } old && (old.Id, old.Member) != (plan.Primary()?.Id, plan.Primary()?.Member))
            AppLeases.Revoke(tx, serial);
        tx.PutBytes(PlanKey(serial), bytes);
        return true;
    }

    public static RolloutProgress? Outcome(TableTransaction tx, long serial, long rollout)
        => tx.Get<RolloutProgress>(OutcomePrefix(serial) + TableTransaction.Sorted(rollout));

    public static RolloutProgress? LastOutcome(TableTransaction tx, long serial)
        => tx.All<RolloutProgress>(OutcomePrefix(serial)).LastOrDefault();

    public static void AddOutcome(TableTransaction tx, long serial, RolloutProgress outcome)
    {
        tx.Put(OutcomePrefix(serial) + TableTransaction.Sorted(outcome.Id), outcome);
        foreach (var row in tx.Rows.Under(OutcomePrefix(serial)).SkipLast(OutcomesMax))
            tx.Remove(row.Key);
    }

    static string OutcomePrefix(long serial) => AppRows.RegistryPrefix(serial) + "rollout/";
}

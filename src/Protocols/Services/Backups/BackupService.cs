using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Backups;

/// <summary>The table service that keeps the schedule of backups, and leases each run to one member. The lease only
/// saves work: the target stays consistent without it.</summary>
sealed class BackupService(TableTransaction tx, Input input)
{
    const int OwnedMax = 8 * BackupSchedule.KeepMax, ErrorCharsMax = 1_000;

    readonly BackupStep _step = BackupRowJson.Default.Decode<BackupStep>(input);
    readonly BackupState _state = tx.Get<BackupState>(BackupState.Key) ?? new();

    BackupPlan Plan => BackupPlan.Of(tx.Rows) ?? throw BackupCalls.Unscheduled;

    /// <summary>What outlasts a schedule.</summary>
    BackupState Cleared
        => new() { Origin = _state.Origin, Owned = _state.Owned, Requested = _state.Requested, Served = _state.Served };

    public JsonObject Run(string action) => action switch
    {
        nameof(BackupCalls.Set) => Save(Set(_step.Schedule!)),
        nameof(BackupCalls.Stop) => Stop(),
        nameof(BackupCalls.Request) => Save(Request()),
        nameof(BackupCalls.Begin) => Save(_state.Run == _step.Run ? Renewed() : Begin(_step.Member!)),
        nameof(BackupCalls.Renew) => Save(Renewed() with { WrittenBytes = _step.WrittenBytes }),
        nameof(BackupCalls.Own) => Save(Own()),
        nameof(BackupCalls.End) => Save(_state.Run == _step.Run ? End() : _state),
        _ => throw Refusal.UnknownAction(action),
    };

    BackupState Set(BackupSchedule schedule)
    {
        var owner = schedule.Target.IsBucket ? null : _step.Member ?? _state.FolderOwner;
        var before = BackupPlan.Of(tx.Rows)?.Schedule;
        var isSameTarget = before?.Target.Location == schedule.Target.Location
            && owner?.Key == _state.FolderOwner?.Key;
        tx.Put(BackupSchedule.Key, schedule);
        var state = !isSameTarget ? Cleared with { Since = tx.Now, FolderOwner = owner }
            : _state.Failures > 0 || Plan.IsPaused ? Request() : _state;
        // After a time without this target, its earlier retention is unknown.
        var isLowered = isSameTarget ? schedule.KeepsLessThan(before!) : state.Owned is [_, ..];
        return state with { IsRetentionLowered = state.IsRetentionLowered || isLowered };
    }

    JsonObject Stop()
    {
        tx.Remove(BackupSchedule.Key);
        tx.Put(BackupState.Key, Cleared);
        return [];
    }

    BackupState Request() => _state with
    {
        Requested = _state.Requested + 1,
        ReadAllRequest = _step.ReadsAll ? _state.Requested + 1 : _state.ReadAllRequest,
    };

    BackupState Begin(BackupMember member)
    {
        if (!Plan.IsDue(tx.Now, tx.Account.Keys.Current.Epoch, member.Key))
            throw new Refusal(BackupCalls.NoLease, "no backup is due");
        return _state with
        {
            Since = _state.Since == 0 ? tx.Now : Math.Min(_state.Since, tx.Now),
            FolderOwner = Plan.Schedule.Target.IsBucket ? null : member,
            Run = _step.Run,
            Member = member,
            Started = tx.Now,
            Renewed = tx.Now,
            WrittenBytes = 0,
            Serving = _state.Requested,
        };
    }

    BackupState Renewed() => _state.Run == _step.Run ? _state with { Renewed = tx.Now }
        : throw new Refusal(BackupCalls.NoLease, "the schedule has changed, or another member has taken over");

    BackupState Own() => Renewed() with
    {
        Owned = [.. (_state.Owned ?? []).Except(_step.Gone!).Union([_step.Run!]).TakeLast(OwnedMax)],
    };

    BackupState End() => Renewed() with
    {
        Run = null,
        Served = _state.Serving,
        Since = _step.Result is null ? _state.Since : tx.Now,
        Last = _step.Result ?? _state.Last,
        IsRetentionLowered = _state.IsRetentionLowered && !(_step.ReadsAll && _step.Result is not null),
        Failures = _step.Result is null ? _state.Failures + 1 : 0,
        Error = _step.Error?[..Math.Min(_step.Error.Length, ErrorCharsMax)],
    };

    JsonObject Save(BackupState state)
    {
        tx.Put(BackupState.Key, state);
        return BackupRowJson.Default.ToOutput(Plan);
    }
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Begins the command of a one-off instance that a schedule has added, at most once.</summary>
sealed class ScheduledRun(InstanceScope scope, LocalInstance instance, AppTrigger schedule)
{
    /// <summary>Call it before the instance's lifecycle begins.</summary>
    public async Task RunAsync()
    {
        if (instance.Planned is not { State: InstanceState.Pending })
        {
            instance.Console!.Fail("its node restarted");
            return;
        }
        await instance.App.Changes.UntilAsync(() => instance.Planned is not { State: InstanceState.Pending });
        if (instance.Goal == InstanceGoal.Stop)
            return;
        instance.Console!.TryBegin(new(instance.Assigned.Id, InstanceOperation.Begin)
        {
            Command = AppProcess.Shell(schedule.Command!),
            Service = schedule.Service,
        });
        await new LoggedRun(scope, instance, $"schedule {schedule.Source}")
            .FollowAsync(schedule.Timeout ?? ScheduledCommand.DefaultTimeout, "the schedule's timeout");
    }
}

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns due schedules into one-off instances of a reconciled plan. A member starts the command only once the
/// plan shows its instance as prepared, so a run that is lost earlier can be repeated, and none starts twice.</summary>
/// <param name="reconcile">Places and starts instances.</param>
sealed class CommandScheduler(ProcessPlan plan, PlanInputs inputs, Func<ProcessPlan, ProcessPlan> reconcile)
{
    /// <summary>Leaves room for <c>quil app run</c>.</summary>
    const int RunningMax = ProcessRules.OneOffsMax / 2;

    const long ZoneRetryMs = TimeSpan.MillisecondsPerMinute;

    static readonly long WaitMsMax = (long)ProcessRules.RolloutMax.TotalMilliseconds;

    ProcessPlan _plan = plan;

    /// <summary>When time alone next changes a command of the plan.</summary>
    public static long? AlarmOf(ProcessPlan plan) => plan.Commands?
        .SelectMany(one => new[] { one.Next, one.IsWaiting ? one.DueSince + WaitMsMax : null }).Min();

    /// <summary>Records the outcome that a member has reported for an instance that has stopped.</summary>
    public static ProcessPlan OnStopped(ProcessPlan plan, long instance, string? error, long now) => plan with
    {
        Commands = plan.Commands?.ConvertAll(
            one => one.Instance == instance && one.DueSince is null ? End(one, error, now) : one),
    };

    public ProcessPlan Run()
    {
        var commands = new List<ScheduledCommand>();
        foreach (var trigger in inputs.Triggers.Where(one => one.Command is not null).Distinct())
        {
            var known = _plan.Commands?.Find(one => one.Trigger == trigger);
            var command = Advance(Observe(known ?? new(trigger) { Next = NextOf(trigger, inputs.Now) }));
            commands.Add(command.IsWaiting ? TryStart(command) : command);
        }
        return _plan with { Commands = commands is [] ? null : [.. commands] };
    }

    static ScheduledCommand End(ScheduledCommand command, string? error, long now) => command with
    {
        DueSince = null,
        Instance = null,
        EndedAt = now,
        Error = error,
        Runs = command.Runs + 1,
        Failures = command.Failures + (error is null ? 0 : 1),
    };

    long? NextOf(AppTrigger trigger, long anchor)
        => ScheduleTriggers.TimetableOf(trigger.Source, trigger.TimeZone, anchor).After(inputs.Now);

    ScheduledCommand Observe(ScheduledCommand command) => command.Instance is not { } id ? command
        : _plan.Find(id) switch
        {
            null when command.DueSince is null => End(command, "the node that ran the command was lost", inputs.Now),
            null => command with { Instance = null },
            { State: InstanceState.Pending } => command,
            _ => command with { DueSince = null },
        };

    ScheduledCommand Advance(ScheduledCommand command)
    {
        if (command.Next is not { } slot || slot > inputs.Now)
            return command;
        try
        {
            command = command with { Next = NextOf(command.Trigger, slot) };
        }
        catch (Refusal unknown)
        {
            // This leader's machine lacks the time zone, which must not stop the rest of the plan.
            return command with { Next = inputs.Now + ZoneRetryMs, Error = unknown.Message };
        }
        return command is { DueSince: null, Instance: null } ? command with { DueSince = inputs.Now }
            : command with { Skips = command.Skips + 1 };
    }

    ScheduledCommand TryStart(ScheduledCommand command)
    {
        if (inputs.IsDisabled)
            return command with { DueSince = null };
        if (_plan is { IsAsleep: true, Live.HasLog: true })
            _plan = reconcile(_plan with { IsAsleep = false });
        if (ObstacleTo(command.Trigger) is { } obstacle)
            return inputs.Now < command.DueSince + WaitMsMax ? command : NotStarted(obstacle);
        var instance = ProcessRules.NewOneOff(_plan, inputs.NewId(), inputs.Now) with { Schedule = command.Trigger };
        _plan = reconcile(_plan.With(instance));
        return _plan.Find(instance.Id) is not null ? command with { Instance = instance.Id }
            : NotStarted(InstancePlacement.Problem(_plan, instance.Generation));

        ScheduledCommand NotStarted(string why) => End(command, $"the command did not start: {why}", inputs.Now);
    }

    string? ObstacleTo(AppTrigger trigger)
    {
        if (_plan.Rollout is not null)
            return "a version was being rolled out";
        var oneOffs = _plan.Instances.FindAll(one => one.IsOneOff);
        var scheduled = oneOffs.Select(one => one.Schedule).OfType<AppTrigger>().ToList();
        if (scheduled.Exists(other => (other.Command, other.Service) == (trigger.Command, trigger.Service)))
            return "another schedule was running it";
        var isFull = oneOffs.Count >= ProcessRules.OneOffsMax || scheduled.Count >= RunningMax;
        if (isFull || oneOffs.Exists(one => one.IsExclusive))
            return "other commands were running";
        return _plan.Live!.HasLog && !_plan.MainInstances().Any(one => one.State == InstanceState.Ready)
            ? "the app's primary was not ready" : null;
    }
}

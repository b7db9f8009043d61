namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the planner knows besides the plan.</summary>
/// <param name="Live">The settings of the plan's live generation, if it has one.</param>
/// <param name="Next">The settings of its rollout, if it has one.</param>
/// <param name="MachinesOf">The members or hosts on which the instances of a generation may run.</param>
sealed record PlanInputs(
    string App, bool IsDisabled, AppProcess? Live, AppProcess? Next, Func<Generation, MemberReach> MachinesOf, long Now,
    Func<long> NewId)
{
    /// <summary>Those of the live generation.</summary>
    public IReadOnlyList<AppTrigger> Triggers { get; init; } = [];

    /// <inheritdoc cref="AppRow.Pool"/>
    public string? Pool { get; init; }
}

/// <summary>Reconciles a plan after any change: it adds, places, starts and retires instances, and advances the
/// rollout. It depends only on the plan, so a new leader continues where the old one stopped.</summary>
sealed class ProcessPlanner
{
    readonly PlanInputs _inputs;
    ProcessPlan _plan;

    ProcessPlanner(ProcessPlan plan, PlanInputs inputs) => (_plan, _inputs) = (plan, inputs);

    /// <summary>Whether the live generation makes way for an exclusive command or for the next owner of its data.
    /// </summary>
    bool IsSuspended => _plan.Instances.Exists(one => one.IsExclusive)
        || _plan is { Rollout: { Step: > RolloutStep.Preparing, KeepsServices: false } }
            and ({ Live.HasLog: true, Rollout.Generation.HasLog: true } or { Rollout.TakesFiles: not null });

    /// <summary>Whether the live services make a planned stop. Requests then wait, and none meets a closed connection.
    /// </summary>
    bool ServicesLeave => _plan.Primary() is { HoldsServices: true } primary && primary.Generation == _plan.Live
        && (primary.Goal == InstanceGoal.Stop || primary.Status.IsLeaving);

    public static ProcessPlan Reconcile(ProcessPlan plan, PlanInputs inputs)
    {
        return new CommandScheduler(Settle(plan), inputs, Settle).Run();

        ProcessPlan Settle(ProcessPlan changed) => new ProcessPlanner(changed, inputs).Reconcile();
    }

    ProcessPlan Reconcile()
    {
        // A rollout asks each member once, so that it ends if all decline.
        _plan = _plan with
        {
            Declines = _plan.Declines.RemoveAll(one
                => one.Until <= _inputs.Now && one.Generation != _plan.Rollout?.Generation.Id),
            IsAsleep = _plan.IsAsleep || IsIdle(),
        };
        ProcessPlan before;
        do
        {
            before = _plan;
            _plan = HostFailover.Apply(_plan, _inputs);
            Resize();
            Place();
            _plan = RolloutRules.Advance(_plan);
            Start();
        }
        while (_plan != before);
        if (_plan.MainInstances().Any())
            _plan = _plan with { LastMembers = [.. _plan.MainInstances().Select(one => one.Member!.Value).Distinct()] };
        return _plan with { Standby = StandbyRules.Choose(_plan, _inputs, before.LastMembers) };
    }

    bool IsIdle() => _plan.Rollout is null && _plan.Routable().Any() && _plan.Instances.TrueForAll(one
        => one.Goal == InstanceGoal.Stop || (one.IsWeb && (one.Member is null || one.Status.IsIdle)));

    IEnumerable<Slot> WantedSlots()
    {
        if (_plan is { Live: { } live, IsAsleep: false } && !_inputs.IsDisabled && !IsSuspended)
        {
            if (live.RollsCode)
                yield return new(live, AppProcess.StackType, 1);
            foreach (var type in ServicesLeave ? [] : _inputs.Live!.Types())
            {
                for (var number = 1; number <= ProcessRules.CountOf(type, _plan, _inputs.Live!); number++)
                    yield return new(live, type, number);
            }
        }
        if (_plan.Rollout is not { } rollout)
            yield break;
        if (rollout is { Generation.RollsCode: true, KeepsServices: false })
            yield return new(rollout.Generation, AppProcess.StackType, 1);
        // One instance must show that the version starts, even if none is to run afterwards.
        var first = _inputs.Next!.Types().First();
        var count = ProcessRules.CountOf(first, RolloutRules.Switch(_plan, _inputs.Live, _inputs.Next), _inputs.Next);
        for (var number = 1; number <= Math.Max(1, count); number++)
            yield return new(rollout.Generation, first, number);
    }

    void Resize()
    {
        var open = WantedSlots().ToList();
        foreach (var instance in _plan.Instances.Where(one => one.Goal != InstanceGoal.Stop))
        {
            var hasLostDatabase = instance is { SharesDatabase: true, UsesSession: true, Member: not null }
                && !_plan.MainInstances().Any(main
                    => main.Member == instance.Member && main.Generation == instance.Generation);
            var isWanted = !hasLostDatabase && (instance.IsOneOff ? !_inputs.IsDisabled
                : open.Remove(new(instance.Generation, instance.Type, instance.Number)));
            if (!isWanted)
                _plan = _plan.Retire(instance);
        }
        foreach (var (generation, type, number) in open)
            _plan = _plan.With(new AppInstance(_inputs.NewId(), generation, type, number) { Since = _inputs.Now });
    }

    void Place()
    {
        foreach (var instance in _plan.Instances.Where(one => one.Member is null).OrderBy(one => one.IsOneOff))
        {
            var machines = _inputs.MachinesOf(instance.Generation);
            if (InstancePlacement.Choose(_inputs.App, _plan, instance, machines) is { } member)
                _plan = _plan.With(instance with { Member = member });
            else if (instance.IsOneOff && !(instance.SharesDatabase && _plan.Instances.Exists(IsNextPrimary)))
                _plan = _plan.Without(instance);
        }

        bool IsNextPrimary(AppInstance one)
            => one is { IsMain: true, Goal: InstanceGoal.Prepare, Member: not null } && one.Generation == _plan.Live;
    }

    void Start()
    {
        foreach (var instance in _plan.Instances.Where(one => one is { Goal: InstanceGoal.Prepare, Member: not null }))
        {
            if (MayStart(instance))
                _plan = _plan.With(instance with { Goal = InstanceGoal.Run });
        }
    }

    bool MayStart(AppInstance instance)
    {
        var started = _plan.Instances.Where(one => one.Goal != InstanceGoal.Prepare);
        if (instance.IsExclusive)
            return !started.Any();
        if (instance.OwnsLog && started.Any(one => one.UsesSession))
            return false;
        if (instance.IsBesideServices && _plan.Primary()
            is not { Goal: InstanceGoal.Run, Status: { State: InstanceState.Ready, IsLeaving: false } })
            return false;
        if (_plan.IsCandidate(instance))
        {
            return _plan.Rollout!.Step == RolloutStep.Starting || (_plan.Rollout.Step == RolloutStep.Releasing
                && (instance.HoldsServices || instance == _plan.FirstCandidate()));
        }
        // A worker waits for the one that it replaces.
        return instance.IsWeb || started.All(one => one.Name != instance.Name);
    }

    readonly record struct Slot(Generation Generation, string Type, int Number);
}

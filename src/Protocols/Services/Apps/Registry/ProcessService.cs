using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service of process apps. <see cref="ProcessCalls"/> lists its operations.</summary>
sealed class ProcessService(TableTransaction tx, Input input)
{
    static readonly TimeSpan ProgressWait = TimeSpan.FromSeconds(1);

    readonly ProcessRequest _request = ProcessJson.Default.Decode<ProcessRequest>(input);

    ProcessRollouts Rollouts => field ??= new(tx, AppRows.Require(tx, _request.App).Serial);

    ProcessPlan Plan { get => Rollouts.Plan; set => Rollouts.Plan = value; }

    AppRow App => Rollouts.App;

    /// <summary>The instance that makes the call.</summary>
    AppInstance Caller => Plan.Find(_request.Id) is { } one && one.Member == _request.Member ? one
        : throw ProcessCalls.PlanChanged();

    public static void OnPlanAlarm(TableTransaction tx, string serial)
    {
        if (AppRows.Find(tx, TableTransaction.NumberAt(serial, 0)) is { } app)
            new ProcessRollouts(tx, app.Serial).Commit();
    }

    public static void OnLeaseAlarm(TableTransaction tx, string key)
    {
        var member = new Bytes32(Convert.FromHexString(key));
        if (MemberLeases.NextExpired(tx, member) is not { } serial)
            return;
        var rollouts = new ProcessRollouts(tx, serial);
        if (rollouts.Plan.Instances.Exists(one
            => one.Member == member && one.Goal == InstanceGoal.Run && !one.IsOneOff))
            AppAlerts.FailedOver(tx, rollouts.App.Name);
        foreach (var instance in rollouts.Plan.Instances.Where(one => one.Member == member))
        {
            if (RolloutRules.OwesRelease(rollouts.Plan, instance))
                rollouts.Fail(ProcessRollouts.ReleaseLost);
            rollouts.Plan = rollouts.Plan.Without(instance);
        }
        rollouts.Commit(lost: member);
    }

    public JsonObject Run(string action) => action switch
    {
        nameof(ProcessCalls.Restart) => RegistryJson.ToNode(Restart()),
        nameof(ProcessCalls.Move) => RegistryJson.ToNode(Move()),
        nameof(ProcessCalls.Scale) => RegistryJson.ToNode(
            Scale(ProcessRules.Scale(Plan, RequireProcess(), _request.Counts!))),
        nameof(ProcessCalls.EnableService) => RegistryJson.ToNode(EnableService()),
        nameof(ProcessCalls.GetRollout) => ProcessJson.Default.ToOutput(Progress() with { Revision = App.Revision }),
        nameof(ProcessCalls.Cancel) => Cancel(),
        nameof(ProcessCalls.Wake) => Commit(Plan with { IsAsleep = false }),
        nameof(ProcessCalls.AddOneOff) => ProcessJson.Default.ToOutput(AddOneOff()),
        nameof(ProcessCalls.StopOneOff) => Plan.Find(_request.Id) is { } one ? Commit(Plan.Retire(one)) : [],
        nameof(ProcessCalls.Renew) => Renew(),
        nameof(ProcessCalls.Report) => Report(Caller, _request.Status!),
        nameof(ProcessCalls.ReportStandby) => ReportStandby(_request.Status!),
        ProcessCalls.CheckVolumes => [],
        nameof(ProcessCalls.GetApp) => GetApp(Caller),
        nameof(ProcessCalls.Launch) => ProcessJson.Default.ToOutput(Launch(Caller)),
        nameof(ProcessCalls.Switch) => Switch(Caller),
        nameof(ProcessCalls.SharePassword) => SharePassword(Caller),
        nameof(ProcessCalls.Link) => RegistryJson.ToNode(AppLinks.Add(tx, App, _request.Link!)),
        nameof(ProcessCalls.Unlink) => RegistryJson.ToNode(AppLinks.Remove(tx, App, _request.Link!)),
        _ => throw Refusal.UnknownAction(action),
    };

    AppProcess RequireProcess() => AppRows.Manifest(tx, App).Process
        ?? throw new Refusal(Refusal.Invalid, $"'{App.Name}' is not a process app, so it has no instances");

    void RequireEnabled()
    {
        RequireProcess();
        if (App.IsDisabled)
            throw new Refusal(AppCalls.Conflict, $"the app is disabled; `quil app enable {App.Name}` starts it");
    }

    JsonObject Commit(ProcessPlan plan)
    {
        Plan = plan;
        Rollouts.Commit();
        return [];
    }

    AppUpdate Restart()
    {
        RequireEnabled();
        return Rollouts.Restart();
    }

    AppUpdate Move()
    {
        AppPools.RequireRunnable(App, AppRows.Manifest(tx, App), PoolNames.Parse(_request.Pool!));
        RequireEnabled();
        return Rollouts.Move(AppPools.Choose(tx, App.Name, _request.Pool, isByAdmin: tx.User == Call.Root));
    }

    AppUpdate EnableService()
    {
        var (service, count) = _request.Counts!.Single();
        return Scale(ProcessRules.ScaleService(Plan, RequireProcess(), service, count));
    }

    AppUpdate Scale(ProcessPlan scaled)
    {
        Rollouts.RequireSettled();
        if (RequireProcess() is { MayRollCode: true } process && scaled.Scale.GetValueOrDefault(process.MainType) > 1)
            tx.RequireLevel(ChainLevel.Defaults, "more than one instance beside a service");
        Commit(scaled);
        if (Rollouts.MustSeparateCode)
            return Restart();
        return new(App, AppRows.Manifest(tx, App), [.. Plan.Instances.Where(one => one.Member is null)
            .Select(one => $"{one.Name} has no member yet; see `quil app ps {App.Name}`")]);
    }

    RolloutProgress Progress()
    {
        if (Plan.Rollout is not { } rollout || rollout.Generation.Id != _request.Id)
        {
            return ProcessRows.Outcome(tx, App.Serial, _request.Id) ?? throw new Refusal(AppRows.NoSuchVersion,
                $"the outcome of rollout {_request.Id} is not kept; see `quil app show {App.Name}`");
        }
        if (rollout.Step == _request.Step)
            tx.Waits = (Rollouts.Topic, ProgressWait);
        return new(_request.Id, rollout.Generation.Version, rollout.Step);
    }

    JsonObject Cancel()
    {
        if (_request.Id == 0 || _request.Id == Plan.Rollout?.Generation.Id)
            Rollouts.Fail($"{AppAlerts.Cancelled}: the rollout was cancelled");
        return Commit(Plan);
    }

    OneOffTicket AddOneOff()
    {
        RequireEnabled();
        Rollouts.RequireSettled();
        // Before the first start, no instance has the data open, so the command opens it.
        var generation = Plan.Live ?? Rollouts.NewGeneration(tx.NextNumber(), App.Version, RequireProcess());
        var isExclusive = _request.IsExclusive || Plan.Live is null;
        if (Plan.Instances.Count(one => one.IsOneOff) >= (isExclusive ? 1 : ProcessRules.OneOffsMax))
            throw Rollouts.Busy("running other commands");
        var instance = ProcessRules.NewOneOff(Plan, tx.NextNumber(), tx.Now, generation) with
        {
            IsExclusive = isExclusive,
        };
        if (instance.SharesDatabase && !generation.RollsCode
            && ProcessRules.CountOf(RequireProcess().MainType, Plan, RequireProcess()) == 0)
            throw new Refusal(AppCalls.Conflict, "no instance holds the database or volume; use --exclusive");
        Commit(Plan.With(instance) with { IsAsleep = Plan.IsAsleep && !instance.SharesDatabase });
        return new(App.Serial, App.Revision, instance);
    }

    JsonObject Renew()
    {
        MemberLeases.Renew(tx, _request.Member);
        return [];
    }

    JsonObject Report(AppInstance instance, InstanceStatus status)
    {
        var hasEnded = status.State is InstanceState.Declined or InstanceState.Stopped;
        if (status.State == InstanceState.Crashed ? Plan.IsCandidate(instance)
            : hasEnded && RolloutRules.OwesRelease(Plan, instance))
            Rollouts.Fail(status.Error ?? ProcessRollouts.ReleaseLost, _request.Output);
        if (status.State == InstanceState.Declined && instance.Goal != InstanceGoal.Stop)
            return Decline(instance, status);
        if (hasEnded)
            Plan = CommandScheduler.OnStopped(Plan, instance.Id, status.Error, tx.Now);
        if (status.Completed is not null && instance.Generation == Plan.Live)
            Plan = Plan with { Completed = status.Completed };
        var since = status.State == instance.State ? instance.Since : tx.Now;
        Plan = hasEnded ? Plan.Without(instance) : Plan.With(instance with { Status = status, Since = since });
        if (ProbationRules.Fails(Plan, instance, status, tx.Now))
            Rollouts.Return(Plan.Probation!, status.Error!);
        return Commit(Plan);
    }

    JsonObject Decline(AppInstance instance, InstanceStatus status)
    {
        var decline = new Decline(_request.Member, _request.Node!, instance.Generation.Id, status.Error!,
            tx.Now + InstancePlacement.DeclineMs, status.IsLastResort);
        if (status.IsLastResort && instance.Generation.Pool is not null)
            HostPresence.OnHandover(tx, _request.Member);
        var others = Plan.Declines.RemoveAll(one
            => one.Member == decline.Member && one.Generation == decline.Generation);
        // The planner replaces other instances, but a command's client knows it by its id.
        var unplaced = instance with { Member = null, Goal = InstanceGoal.Prepare, Status = InstanceStatus.Pending };
        var plan = instance.IsOneOff ? Plan.With(unplaced) : Plan.Without(instance);
        return Commit(plan with { Declines = others.Add(decline) });
    }

    JsonObject ReportStandby(InstanceStatus status)
    {
        if (Plan is not { Standby: { } standby, Live: { } live } || standby.Member != _request.Member)
            return [];
        if (status.State != InstanceState.Declined)
            return Commit(Plan with { Standby = standby with { IsReady = status.State == InstanceState.Ready } });
        var decline = new Decline(standby.Member, _request.Node!, live.Id, status.Error!,
            tx.Now + StandbyRules.DeclineMs, IsLastResort: true);
        return Commit(Plan with { Declines = Plan.Declines.Add(decline) });
    }

    JsonObject GetApp(AppInstance instance) => instance.Goal == InstanceGoal.Stop ? throw ProcessCalls.PlanChanged()
        : AppFeed.Write(
            tx, App, instance.Generation.Version, Plan.IsCandidate(instance) ? AppSecrets.Staged(tx, App) : null);

    LaunchPermit Launch(AppInstance instance)
    {
        if (instance.Goal != InstanceGoal.Run)
            throw ProcessCalls.PlanChanged();
        var runsRelease = RolloutRules.OwesRelease(Plan, instance);
        if (runsRelease)
        {
            if (Plan.Rollout!.ReleaseClaim is { } claim && claim != _request.Claim)
                throw new Refusal("ReleaseInterrupted", "its node restarted during the release command; deploy again");
            Commit(Plan with { Rollout = Plan.Rollout with { ReleaseClaim = _request.Claim } });
        }
        if (Plan.IsCandidate(instance))
            Rollouts.NoteVolumePosition();
        return new(runsRelease, instance.OwnsLog ? AppLeases.Grant(tx, App.Serial) : 0,
            Plan.IsCandidate(instance) && Rollouts.HoldsVolume);
    }

    JsonObject SharePassword(AppInstance instance)
    {
        if (instance != Plan.Primary())
            throw ProcessCalls.PlanChanged();
        PublishPassword(_request.Password!);
        return [];
    }

    void PublishPassword(string password)
    {
        var owner = AppRows.Require(tx, App.Name);
        if (ServicePasswords.TrySave(tx, owner.Serial, password))
            AppLinks.SourcesOf(tx, owner).Prepend(owner).ToList().ForEach(app => AppFeed.Republish(tx, app));
    }

    JsonObject Switch(AppInstance instance)
    {
        if (instance.Generation == Plan.Live)
            return [];
        if (!RolloutRules.MaySwitch(Plan, instance.Id))
            throw ProcessCalls.PlanChanged();
        var wasSeparate = Plan is { Live.RollsCode: true, Rollout.Maintenance: not null };
        var hasNewPassword = Plan.Rollout!.Maintenance?.Kind == MaintenanceKind.Password;
        PostgresChanges.BeforeSwitch(tx, App, Plan.Rollout!.Maintenance);
        if (_request.Migration is { } migration)
            DatabaseLog.Commit(tx, migration);
        Rollouts.Switch(_request.Note);
        Plan = Plan with { Completed = _request.Status?.Completed };
        Commit(Plan.With(instance with { Status = new(InstanceState.Ready), Since = tx.Now }));
        // Code that is scaled to 0 would take the services with it.
        if ((Rollouts.MustSeparateCode || (wasSeparate && !Plan.MainInstances().Any())) && !App.IsDisabled)
            Rollouts.Restart();
        // Code that starts from now on waits until the primary has shared the new one.
        if (hasNewPassword)
            PublishPassword("");
        return [];
    }
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Changes an app's plan together with its versions and secrets. The plan travels in the app's feed, so every
/// node sees both change at once.</summary>
sealed class ProcessRollouts(TableTransaction tx, long serial)
{
    public const string ReleaseLost = "ReleaseInterrupted: the node that ran the release command was lost or "
        + "restarted; deploy again";

    const string PinHolder = "rollout";

    static readonly TimeSpan TurnWaitMax = TimeSpan.FromSeconds(20);

    public AppRow App => AppRows.Require(tx, serial);

    /// <summary>A change takes effect with <see cref="Commit"/>.</summary>
    public ProcessPlan Plan { get; set; } = ProcessRows.Plan(tx, serial) ?? new();

    /// <summary>For the rollout that this object begins.</summary>
    public Maintenance? Maintenance { get; init; }

    /// <summary>Whether that rollout is live before any of its instances has started.</summary>
    public bool SwitchesAtOnce { get; init; }

    /// <summary>Long polls on this are woken by each change of the plan.</summary>
    public string Topic => ProcessRows.PlanKey(serial);

    /// <summary>Whether the rollout's changes to the volume are committed only with its switch.</summary>
    public bool HoldsVolume => Plan.Rollout?.Generation is { HasVolume: true } next
        && VolumeRules.HoldsChanges(Plan, ProcessOf(next)!, Log);

    DatabaseRow? Log => DatabaseRows.Find(tx, App.Name);

    /// <summary>Whether more instances are wanted than the one that holds the services too. A restart parts them.
    /// </summary>
    public bool MustSeparateCode => tx.Level >= ChainLevel.Defaults && Plan.Live is { RollsCode: false } live
        && ProcessOf(live) is { MayRollCode: true } code
        && Plan.Scale.GetValueOrDefault(code.MainType, code.Instances ?? 1) > 1;

    /// <summary>Call this when the database's log is replaced. The primary is fenced, and the app restarts on the log.
    /// </summary>
    public static void Reload(TableTransaction tx, AppRow app)
    {
        var rollouts = new ProcessRollouts(tx, app.Serial);
        rollouts.RequireSettled();
        AppLeases.Revoke(tx, app.Serial);
        if (rollouts.Plan.Primary() is not { } primary)
            return;
        rollouts.Plan = rollouts.Plan.Retire(primary);
        rollouts.Commit();
    }

    /// <summary>Makes the call wait for a rollout or exclusive command, and refuses it if that takes long.</summary>
    public void RequireSettled()
    {
        if (Plan.Rollout is { } rollout)
            throw Busy($"rolling out version {rollout.Generation.Version}");
        if (Plan.Instances.Exists(one => one.IsExclusive))
            throw Busy("running an exclusive command");
    }

    /// <summary>A refusal that is sent only if the call, repeated for a while, keeps meeting it.</summary>
    public Refusal Busy(string what)
    {
        tx.Waits = (Topic + "/turn", TurnWaitMax);
        return new Refusal(AppCalls.Conflict,
            $"'{App.Name}' is still {what}; wait for that, or end it with `quil app disable {App.Name}`");
    }

    /// <summary>Makes a version live: at once, or by a rollout if it runs as processes.</summary>
    /// <param name="app">With the version counted, if that is new. It need not be stored yet.</param>
    /// <param name="deploy">Null for a rollback.</param>
    /// <param name="pool">Where it is to run; null for the members.</param>
    /// <param name="releases">Whether a deploy runs the release command.</param>
    public AppUpdate Activate(
        AppRow app, AppVersionRow version, AppManifest manifest, DeployOptions? deploy, string? pool,
        bool releases = true)
    {
        AppPools.RequireRunnable(app, manifest, pool ?? app.Pool);
        if (manifest.Process is not null || manifest.IsProcessFunction)
            ProcessRules.RequireMayDeploy(tx);
        RequireSettled();
        if (manifest.Process is { IsStateful: true } next && !(next.MayRollCode && tx.Level >= ChainLevel.Defaults)
            && Plan.Live is { HasLog: false } or { RollsCode: true } && Plan.Scale.GetValueOrDefault(next.MainType) > 1)
        {
            throw new Refusal(AppCalls.Conflict, "that version has a database or a volume, which only one instance can "
                + $"hold; first run `quil app scale {app.Name} {next.MainType}=1`");
        }
        var change = new VersionSwitch(tx, app);
        var secrets = deploy is null || version.CopyOf is not null ? null : AppSecrets.ForDeploy(tx, app, manifest);
        if (manifest.Process is not { } process)
        {
            if (secrets is not null)
                AppSecrets.Save(tx, app, secrets);
            return StopProcesses(change.Activate(version, manifest));
        }

        // With no working version to protect, the app exists at once, so that it can get secrets and show its log.
        var isFirst = app.Version == 0 || (Plan.Live is null && AppRows.Manifest(tx, app).Process is not null);
        if (secrets is not null && isFirst)
            AppSecrets.Save(tx, app, secrets);
        else if (secrets is not null)
            AppSecrets.Stage(tx, app, secrets);
        var update = isFirst ? change.Activate(version with { Previous = 0 }, manifest)
            : change.Stage(version, manifest);
        foreach (var worker in deploy is { IsBranch: true } ? process.Types().Except([AppProcess.WebType]) : [])
            Plan = Plan with { Scale = Plan.Scale.SetItem(worker, 0) };
        if (deploy?.Restored is { } restored)
            Plan = Plan with { Scale = restored.Scale };
        update = Begin(update, deploy is null ? tx.NextNumber() : version.ManifestId,
            releases && deploy is { IsBranch: false, Restored: null }, pool, SourceOf(deploy?.TakesFilesOf));
        // A branch must not repeat its origin's work, not even to show that it starts.
        if (deploy is { IsBranch: true } && Plan.Rollout?.Generation.MainWorker is not null)
        {
            Switch();
            Commit();
        }
        return update;
    }

    /// <summary>Replaces the instances. If none has ever started, it repeats the deploy.</summary>
    /// <param name="secrets">They replace the app's secrets if the new instances start.</param>
    public AppUpdate Restart(Dictionary<string, string>? secrets = null)
    {
        RequireSettled();
        if (secrets is not null)
            AppSecrets.Stage(tx, App, secrets);
        return Begin(new(App, AppRows.Manifest(tx, App), []), tx.NextNumber(), Plan.Live is null, App.Pool);
    }

    /// <summary>Replaces the instances by new ones in another pool. If those do not start, the app stays where it is.
    /// </summary>
    public AppUpdate Move(string? pool)
    {
        RequireSettled();
        var update = new AppUpdate(App, AppRows.Manifest(tx, App), []);
        return pool == App.Pool ? update with { Notes = [$"'{App.Name}' already runs on {AppPools.Describe(pool)}"] }
            : Begin(update, tx.NextNumber(), Plan.Live is null, pool);
    }

    /// <summary>Changes the secrets: by a rollout if the app has working instances, and otherwise at once.</summary>
    public AppUpdate SetSecrets(Dictionary<string, string> secrets)
    {
        // A variable such as NODE_OPTIONS can choose the code.
        if (AppRows.Manifest(tx, App) is { Process: not null } or { IsProcessFunction: true })
            ProcessRules.RequireMayDeploy(tx);
        RequireSettled();
        var serving = Plan.Instances.FindAll(one => one is { Goal: InstanceGoal.Run, IsOneOff: false });
        var isWorking = serving.Exists(one
            => one.Type == ProcessOf(Plan.Live)!.Types().First() && !InstanceBackoff.IsCrashLoop(one.Status));
        if (!App.IsDisabled && (Plan.IsAsleep || isWorking))
            return Restart(secrets);
        // An app that cannot start may need several changes before it can.
        AppSecrets.Save(tx, App, secrets);
        serving.ForEach(instance => Plan = Plan.Retire(instance));
        Commit();
        var manifest = AppRows.Manifest(tx, App);
        var warning = manifest.Process is { HasDatabase: true }
            ? InstanceSpecs.DatabaseWarning(manifest, secrets, pages: long.MaxValue) : null;
        return new(AppFeed.Save(tx, App), manifest, warning is null ? [] : [warning]);
    }

    /// <summary>Call this before a candidate starts, so that a failure can name the position to go back to.</summary>
    public void NoteVolumePosition()
    {
        if (Plan.Rollout is not { Generation.HasVolume: true, VolumeBefore: null, KeepsServices: false } rollout
            || HoldsVolume || rollout.Generation.Version == Plan.Live?.Version
            || Log?.Head is not { Image.IsVolume: true } head)
            return;
        Plan = Plan with { Rollout = rollout with { VolumeBefore = head.Sequence } };
        Commit();
    }

    public void Switch(string? note = null)
    {
        var next = Plan.Rollout!.Generation;
        Plan = RolloutRules.Switch(Plan, ProcessOf(Plan.Live), ProcessOf(next)!) with
        { Probation = ProbationOf(next) };
        AppSecrets.Unstage(tx, App, keeps: true);
        if (next.Version != App.Version)
        {
            new VersionSwitch(tx, App)
                .Activate(AppRows.Version(tx, serial, next.Version), AppRows.Manifest(tx, serial, next.Version));
        }
        SetPool(next.Pool);
        AppRows.Unpin(tx, serial, next.Version, PinHolder);
        ProcessRows.AddOutcome(tx, serial, new(next.Id, next.Version, Step: null) { Note = note });
    }

    /// <summary>Begins a rollback after a crash in the live version's probation.</summary>
    public void Return(Probation probation, string error)
    {
        Plan = Plan with { Probation = null };
        if (AppRows.Versions(tx, serial).Find(one => one.Number == probation.Previous) is not { } previous)
            return;
        AppAlerts.Returned(tx, App.Name, App.Version, previous.Number, error);
        Activate(App, previous, AppRows.Manifest(tx, serial, previous.Number), deploy: null, App.Pool);
    }

    /// <summary>Ends the rollout, if there is one. A version that never was live is dropped.</summary>
    public void Fail(string error, IReadOnlyList<string>? output = null)
    {
        if (Plan.Rollout?.Generation is not var (id, number, _, _))
            return;
        AppAlerts.DeployFailed(tx, App.Name, number, error);
        error += VolumeRules.UndoHint(Plan.Rollout, Log) + VolumeRules.FirstDeployHint(Plan, Log);
        // The standby's copy lacks the discarded changes, so the old version needs no restore there.
        if (HoldsVolume && Plan is { Standby.IsReady: true, Rollout.Step: > RolloutStep.Stopping })
            Plan = Plan with { LastMembers = [] };
        if (Plan.Rollout.Generation.Pool is { } pool && pool != App.Pool)
            Users.RaiseVersion(tx);
        AppSecrets.Unstage(tx, App, keeps: false);
        AppRows.Unpin(tx, serial, number, PinHolder);
        if (number != App.Version && AppRows.Version(tx, serial, number).ManifestId == id)
        {
            tx.Remove(AppRows.VersionKey(serial, number));
            AppRows.RemoveManifest(tx, id);
        }
        ProcessRows.AddOutcome(tx, serial, new(id, number, Step: null) { Error = error, Output = output ?? [] });
        Plan = Plan with { Rollout = null };
    }

    /// <summary>Reconciles the plan, stores it and tells the nodes. A Wasm app gets no plan.</summary>
    /// <param name="lost">A member that must get no instance, although it may answer the leader.</param>
    public void Commit(Bytes32? lost = null)
    {
        if (Plan.Rollout is null && tx.Rows[ProcessRows.PlanKey(serial)] is null)
            return;
        var machines = new PlanMachines(tx, serial, lost);
        var onLostHosts = HostFailover.Lost(Plan, machines.Of);
        if (onLostHosts.Exists(one => RolloutRules.OwesRelease(Plan, one)))
            Fail(ReleaseLost);
        var inputs = new PlanInputs(App.Name, App.IsDisabled, ProcessOf(Plan.Live),
            ProcessOf(Plan.Rollout?.Generation), machines.Of, tx.Now, tx.NextNumber)
        {
            Triggers = Plan.Live is { } live ? AppRows.Manifest(tx, serial, live.Version).Triggers : [],
            Pool = App.Pool,
        };
        Plan = ProcessPlanner.Reconcile(Plan, inputs);
        if (RolloutRules.Failure(Plan, tx.Now) is { } error)
        {
            Fail(error);
            Plan = ProcessPlanner.Reconcile(Plan, inputs);
        }
        if (onLostHosts.Exists(IsReplaced))
            AppAlerts.FailedOver(tx, App.Name, "host");
        HostedApps.Reserve(tx, serial, CountOnHosts(inputs));
        if (!ProcessRows.Save(tx, serial, Plan))
            return;
        AppFeed.Republish(tx, App);
        tx.Wake(Topic);
    }

    public Generation NewGeneration(long id, int version, AppProcess process)
        => new(id, version, process.IsStateful, VolumeRules.NeedsVolume(process, Log))
        {
            MainWorker = process.MainWorker,
            HasStack = process.Stack is not null,
            Pool = App.Pool,
        };

    AppUpdate Begin(AppUpdate update, long id, bool isDeploy, string? pool, FileSource? files = null)
    {
        var (version, process) = (update.App.Version, update.Manifest.Process!);
        AppRows.Pin(tx, serial, version, PinHolder);
        VersionRetention.Apply(tx, App);
        var kept = Plan.Live is { HasVolume: true } ? VolumeRules.PathsOf(ProcessOf(Plan.Live)!) : [];
        update = update with { Notes = [.. update.Notes, .. VolumeRules.Notes(kept, update.Manifest, Log)] };
        var move = AppPools.NotesOnMove(App.Name, App.Pool, pool).ToList();
        // A version that is live without having started has no instances that could stay behind.
        if (Plan.Live is null && version == App.Version)
            SetPool(pool);
        var rollout = new Rollout(NewGeneration(id, version, process) with { Pool = pool }, RolloutStep.Preparing,
            isDeploy && process.Release is not null,
            tx.Now + (long)ProcessRules.LimitOf(Maintenance).TotalMilliseconds);
        Plan = Plan with { Rollout = rollout with { TakesFiles = files, Maintenance = Maintenance } };
        SeparateCode(process);
        update = update with { Notes = [.. update.Notes, .. RolloutRules.Notes(App.Name, Plan, process), .. move] };
        if (SwitchesAtOnce)
            Switch();
        Commit();
        return update with { App = App with { Version = version }, Rollout = id };
    }

    /// <summary>Lets the rollout's code run apart from its services. Changes that are held until the switch must stay
    /// within the instance that makes it.</summary>
    void SeparateCode(AppProcess next)
    {
        if (!next.MayRollCode || tx.Level < ChainLevel.Defaults || HoldsVolume)
            return;
        var generation = Plan.Rollout!.Generation with { RollsCode = true };
        var keeps = Plan.Live is { } live && live.Pool == generation.Pool
            && RolloutRules.KeepsServices(Plan, WholeManifestOf(live.Version), WholeManifestOf(generation.Version));
        Plan = Plan with { Rollout = Plan.Rollout with { Generation = generation, KeepsServices = keeps } };
        ServicePasswords.Want(tx, serial);
    }

    AppManifest WholeManifestOf(int version) => AppRows.WholeManifest(tx, App with { Version = version });

    FileSource? SourceOf(long? instance) => instance is not { } id ? null
        : Plan.Find(id) is { Goal: InstanceGoal.Run, Member: { } member } ? new(id, member)
        : throw new Refusal(AppCalls.Conflict, $"the instances of '{App.Name}' have changed meanwhile; deploy again");

    /// <summary>Null unless the rollout deploys a new version that the live one could replace again.</summary>
    Probation? ProbationOf(Generation next)
        => Plan.Live is { } live && live.Pool == next.Pool
            && AppRows.Version(tx, serial, next.Version).ManifestId == next.Id
            && ProbationRules.MayReturn(
                AppRows.Manifest(tx, serial, next.Version), AppRows.Manifest(tx, serial, live.Version))
                ? new(live.Version, tx.Now + (long)InstanceBackoff.SteadyAfter.TotalMilliseconds) : null;

    void SetPool(string? pool)
    {
        if (App.Pool == pool)
            return;
        // Gateways then look up the keys of the former pool's hosts again.
        if (App.Pool is not null)
            Users.RaiseVersion(tx);
        AppFeed.Save(tx, App with { Pool = pool });
    }

    bool IsReplaced(AppInstance instance) => instance is { Goal: InstanceGoal.Run, IsOneOff: false }
        && Plan.Instances.Exists(one
            => one.Id != instance.Id && (one.Generation, one.Name) == (instance.Generation, instance.Name));

    /// <summary>A rollout counts like the generation that it would make live.</summary>
    int CountOnHosts(PlanInputs inputs)
    {
        var next = Plan.Rollout is null ? null : RolloutRules.Switch(Plan, inputs.Live, inputs.Next!);
        return Math.Max(Count(Plan, inputs.Live), Count(next, inputs.Next));

        static int Count(ProcessPlan? plan, AppProcess? process) => plan?.Live?.Pool is null ? 0
            : process!.Types().Sum(type => ProcessRules.CountOf(type, plan, process)) + (plan.Live.RollsCode ? 1 : 0);
    }

    AppUpdate StopProcesses(AppUpdate update)
    {
        Plan = Plan with { Live = null, IsAsleep = false };
        Commit();
        return update with { App = App };
    }

    AppProcess? ProcessOf(Generation? generation)
        => generation is null ? null : AppRows.Manifest(tx, serial, generation.Version).Process;
}

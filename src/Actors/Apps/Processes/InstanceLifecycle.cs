using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>An instance from its assignment to its end: it prepares the files, waits for its turn, and repeats
/// <see cref="InstanceRun"/> with backoff until the plan stops it.</summary>
/// <param name="startDatabase">Begins a session under a fencing token.</param>
sealed class InstanceLifecycle(
    InstanceScope scope, LocalApps apps, LocalInstance instance,
    Func<long, VolumePrimary?, Task<IDatabaseSession>> startDatabase)
{
    /// <summary>The code of a failure that is this member's, so that another one should try.</summary>
    const string Declined = "Declined";

    /// <summary>Like <see cref="Declined"/>, but the instance comes back if no other member takes it.</summary>
    const string LastResort = "LastResort";

    static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500), StorageWaitMax = TimeSpan.FromSeconds(30);

    readonly InstanceBackoff _backoff = new();
    readonly ChangeSignal _changes = instance.App.Changes;
    readonly long _claim = BitConverter.ToInt64(scope.RandomBytes(sizeof(long)));
    DeployedApp? _app;

    bool IsStopping => instance.Goal == InstanceGoal.Stop;

    bool HasVolume => instance.Assigned is { Generation.HasVolume: true, IsStateless: false };

    /// <summary>Whether its node or its volume's helper has ended under it, so that it needs a full restore.</summary>
    bool HasLostCopy => HasVolume
        && instance is { Assigned.IsMain: true, IsCandidate: false, App.Volume.IsOpen: false }
        && (instance.Lost is not null || instance.Assigned.State == InstanceState.Ready);

    bool WasReady => instance.Status.State == InstanceState.Ready;

    public async Task RunAsync()
    {
        if (instance.Console is { } watched)
            Background.Run(() => watched.WatchClientAsync(() => instance.Status.State == InstanceState.Pending));
        while (!IsStopping && instance.Console?.Exit is null)
        {
            var failure = await TryRunAsync();
            if (failure?.Code is Declined or LastResort or IProcessSandbox.NoSpace)
            {
                await DeclineAsync(failure);
                return;
            }
            if (failure is not null)
                await RecoverAsync(failure);
        }
        if (instance.Console is { } console)
            await console.FinishAsync();
        instance.Enter(InstanceState.Stopped);
    }

    /// <returns>Null if it ended as planned.</returns>
    async Task<Refusal?> TryRunAsync()
    {
        try
        {
            // The version with which the services have started may be gone by now.
            var app = _app = _app is null || instance.Assigned.HoldsServices ? await FindAppAsync() : _app;
            await PrepareAsync(app);
            if (instance.Goal == InstanceGoal.Prepare || instance.Assigned.IsOneOff)
                instance.Enter(InstanceState.Prepared);
            await _changes.UntilAsync(
                () => IsStopping || (instance.Goal == InstanceGoal.Run && instance.Console is not { Command: null }));
            app = await WithPasswordsAsync(app);
            // The table does not know of the stop, and would use up the rollout's only release attempt.
            if (instance.App.IsNodeStopping)
                return null;
            // Other instances restart without the table, and therefore also in a partition.
            var permit = instance.IsCandidate || instance.Assigned.OwnsLog
                ? ProcessCalls.Read<LaunchPermit>(await AskAsync(ProcessCalls.Launch(instance.Caller, _claim))) : null;
            using var database = new InstanceDatabase(instance, permit?.HoldsVolume == true);
            using var stack = new InstanceStack(scope, instance, app, database);
            await new InstanceRun(scope, instance, app, database, stack, _backoff)
                .RunAsync(permit?.RunsRelease == true, () => startDatabase(permit!.Token, VolumeOf(app)));
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal;
        }
        catch (DatabaseException failure)
        {
            return Classify(HasVolume ? failure.About(ImageKind.Volume) : failure);
        }
        catch (Exception fault) when (!Background.Stopping.IsCancellationRequested)
        {
            // A restart of the actor would hide the cause from whoever waits for the deploy.
            scope.System.Log.Error(fault, "an instance of {0} failed", instance.App.Name);
            return new(Refusal.Failed, fault.Message);
        }
    }

    /// <summary>It starts without one that takes too long, and again once that has come.</summary>
    async Task<DeployedApp> WithPasswordsAsync(DeployedApp app)
    {
        await _changes.UntilAsync(() => IsStopping
            || ServicePasswords.UsedBy(instance.Assigned, Latest()).All(one => one.Value != ""), ProcessRules.StartMax);
        return Latest();

        DeployedApp Latest() => app.WithLinksOf(instance.App.Current ?? app);
    }

    VolumePrimary? VolumeOf(DeployedApp app) => !HasVolume ? null
        : new(scope.Ports.Databases!, instance.App.Volume, VolumeRules.LimitOf(app.Manifest))
        {
            HasWriters = () => instance.App.Stack?.OutlivesSessions == true,
        };

    Refusal Classify(DatabaseException failure)
    {
        if (failure.Fault == DatabaseFault.Closed)
            return ProcessCalls.PlanChanged();
        if (failure.Fault == DatabaseFault.NoSpace && !instance.IsCandidate && instance.Console is null)
            return new(IProcessSandbox.NoSpace, $"{failure.Code}: {failure.Message}");
        // An earlier primary may still have an intact working copy, from which it repairs the history.
        if (failure.Fault == DatabaseFault.Damaged && !instance.IsCandidate && MayMove())
            return new(LastResort, $"{failure.Code}: {failure.Message}");
        // A member with a full disk cannot catch up. It then writes no history.
        if (failure.Fault == DatabaseFault.Unavailable && !WasReady && !instance.IsCandidate && MayMove()
            && scope.Ports.Databases!.SpareBytes(DiskUse.NewData) <= 0)
            return new(LastResort, $"{failure.Code}: {failure.Message}");
        // After these, the app can serve again from the log, and a longer pause would not help.
        if (failure.Fault is DatabaseFault.Fenced or DatabaseFault.Unavailable
            || (failure.Fault == DatabaseFault.TooLarge && WasReady))
            _backoff.Reset();
        return new(failure.Code, failure.Message);
    }

    async Task DeclineAsync(Refusal failure)
    {
        var (reason, isLastResort) = (failure.Message, WasReady || failure.Code == LastResort);
        if (WasReady || failure.Code != Declined)
        {
            RecordFailure(reason);
            // It may be placed here again at once.
            await _changes.UntilAsync(() => IsStopping, RetryPause);
        }
        instance.Status = new(InstanceState.Declined) { Error = reason, IsLastResort = isLastResort };
    }

    void RecordFailure(string text)
    {
        instance.App.CountFailure();
        if ((_app ?? instance.App.Current) is { } app)
            scope.Log(app, $"[{instance.Name}] {text}");
    }

    async Task RecoverAsync(Refusal failure)
    {
        if (instance.Console is { Command: not null } console)
        {
            console.Fail(failure.Message + (failure.Code == ProcessCalls.Outdated ? ", or a user ended it" : ""));
            return;
        }
        if (failure.Code is ProcessCalls.Outdated or AppRows.NoSuchApp)
        {
            if (!IsStopping)
                instance.Enter(InstanceState.Pending);
            await _changes.UntilAsync(() => IsStopping, RetryPause);
            return;
        }
        if (failure.Code == InstanceRun.Finished)
        {
            scope.Log(_app!, $"[{instance.Name}] has finished, and runs again with the next deploy or restart");
            instance.Status = new(InstanceState.Ready) { Restarts = instance.Status.Restarts, IsFinished = true };
            await _changes.UntilAsync(() => IsStopping);
            return;
        }
        var error = _backoff.OnFailure($"{failure.Code}: {failure.Message}");
        var next = instance.IsCandidate || IsStopping ? "" : $"; restarting in {_backoff.Pause.TotalSeconds} s";
        RecordFailure(error + next);
        instance.Status = new(InstanceState.Crashed) { Restarts = instance.Status.Restarts, Error = error };
        // The report fails the rollout, unless the switch comes first.
        await _changes.UntilAsync(() => IsStopping || !instance.IsCandidate);
        if (!await _changes.UntilAsync(() => IsStopping, _backoff.Pause))
            instance.Status = instance.Status with { Restarts = instance.Status.Restarts + 1 };
    }

    async Task<DeployedApp> FindAppAsync()
        => instance.App.Current is { } live && live.Plan?.Live == instance.Assigned.Generation ? live
            : AppCalls.ReadApp(await AskAsync(ProcessCalls.GetApp(instance.Caller)));

    async Task PrepareAsync(DeployedApp app)
    {
        if (scope.Ports.Processes?.Value is not { } ports)
            throw new Refusal(Declined, "this node runs no processes");
        if (ports.IsDiskFull() && MayMove())
            throw new Refusal(LastResort, "the disk of the node's data/apps is full; free some of it");
        if (HasLostCopy && instance.Plan?.Standby?.IsReady == true)
            throw new Refusal(LastResort, "this node's copy of the volume was interrupted; the standby takes over");
        var process = app.Manifest.Process!;
        // The machine's runtime may have been upgraded since the instance last started.
        var problem = instance.IsAdmitted
            ? RuntimeMatch.Problem(process, await ports.Sandbox.SupportAsync(Background.Stopping))
            : await ports.FindProblemAsync(process) ?? apps.Admit(instance, app.Manifest);
        if (problem is not null)
            throw new Refusal(Declined, problem);
        if (HasVolume && await scope.Ports.Databases!.FindVolumeProblemAsync(Background.Stopping) is { } unsupported)
            throw new Refusal(Declined, unsupported);
        if (app.Links is [_, ..] && !(await ports.Sandbox.SupportAsync(Background.Stopping)).IsIsolated)
            throw new Refusal(Declined, "a link needs the sandbox, which quil.apps.sandbox switches off");
        await UnpackAsync(ports, instance.Assigned.IsBesideServices ? process with { Stack = null } : process);
    }

    bool MayMove() => instance.Assigned is { IsOneOff: false, SharesDatabase: false, Generation.Id: var generation }
        && scope.HasOtherMachines
        && instance.Plan?.Declines.Exists(one => one.Member == scope.Self && one.Generation == generation) == false;

    async Task UnpackAsync(ProcessPorts ports, AppProcess process)
    {
        TimeSpan? deadline = null;
        while (true)
        {
            try
            {
                await ports.UnpackAsync(process);
                return;
            }
            catch (Refusal refusal)
                when (refusal.Code is not (IProcessSandbox.InvalidArchive or IProcessSandbox.NoSpace))
            {
                if (refusal.Code != Refusal.Unavailable || _changes.Now >= (deadline ??= _changes.Now + StorageWaitMax))
                    throw new Refusal(Declined, refusal.Message);
            }
            await PauseAsync();
        }
    }

    /// <summary>Repeats the call for as long as the table is unavailable.</summary>
    async Task<Answer> AskAsync(Call call)
    {
        Answer answer;
        while ((answer = await scope.AskTableAsync(call)).Code == Refusal.Unavailable)
            await PauseAsync();
        return answer;
    }

    async Task PauseAsync()
    {
        if (await _changes.UntilAsync(() => IsStopping, RetryPause))
            throw ProcessCalls.PlanChanged();
    }
}

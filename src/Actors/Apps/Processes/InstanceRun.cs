using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>One start of an instance: it restores the database, runs the release command, starts the process, completes
/// the rollout, watches the process and stops it. A failure is a <see cref="Refusal"/> whose code names it, or a
/// <see cref="DatabaseException"/>. A stop by the plan has the code <see cref="ProcessCalls.Outdated"/>.</summary>
sealed class InstanceRun(
    InstanceScope scope, LocalInstance instance, DeployedApp app, InstanceDatabase database, InstanceStack stack,
    InstanceBackoff backoff)
{
    /// <summary>The code with which the run of a task ends that has succeeded.</summary>
    public const string Finished = "Finished";

    /// <summary>Caches give up their space meanwhile.</summary>
    const int PollsAtReserveMax = 3;

    static readonly TimeSpan PortPollMin = TimeSpan.FromMilliseconds(5), RetryPause = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan IdlePoll = TimeSpan.FromMilliseconds(500), DiskPoll = TimeSpan.FromSeconds(2);

    /// <summary>A process that is asked nothing must run for this long to show that it works.</summary>
    static readonly TimeSpan TrialTime = TimeSpan.FromSeconds(2);

    /// <summary>A web process that answers with errors for this long fails its rollout.</summary>
    static readonly TimeSpan ErrorMax = TimeSpan.FromSeconds(10);

    readonly AppProcess _settings = app.Manifest.Process!;
    readonly ChangeSignal _changes = instance.App.Changes;

    /// <summary>For the user who waits for the rollout.</summary>
    string? _note;

    SandboxRun? _sandbox;

    /// <summary>Only its first process fills the volume.</summary>
    bool _hasStarted;

    /// <summary>Null unless the image's HEALTHCHECK applies.</summary>
    HealthMonitor? _health;
    bool _wasDiskFull = scope.Ports.Processes!.Value.IsDiskFull();

    /// <summary>Null if it has been there since its start.</summary>
    int? _pollsAtReserve = instance.Assigned.Generation.HasVolume && !IsAtReserve(scope) ? 0 : null;

    TimeSpan Now => _changes.Now;

    /// <summary>Null while the current process runs.</summary>
    ProcessExit? Exit => _sandbox?.Exit;

    string? Host => app.Manifest.Http.MainHost();

    /// <summary>An image has as long to listen as it would have in a stack.</summary>
    TimeSpan ListenMax => _settings.ImageReference is null ? ProcessRules.StartMax : StackStart.ListenMax;

    /// <summary>As under Docker, the image's own check neither fails a deploy nor causes a restart.</summary>
    string? ImageWarning => _health is { State: not ServiceState.Healthy, Problem: { } problem }
        ? $"Unhealthy: {instance.Name} fails the image's HEALTHCHECK: {problem}" : null;

    public async Task RunAsync(bool runsRelease, Func<Task<IDatabaseSession>> startDatabase)
    {
        if (!await UntilAsync(database.TryTakeSlot, instance.Assigned.IsOneOff ? ProcessRules.StartMax : null))
            throw new Refusal(Refusal.Unavailable, "no instance has opened the database; use --exclusive");
        await UntilAsync(() => !instance.App.Stopped.IsPendingFor(instance.Assigned));
        instance.Files = instance.App.Stopped.TakeFor(instance.Assigned) ?? instance.Files;
        instance.Enter(runsRelease ? InstanceState.Releasing : InstanceState.Starting);
        await stack.ClaimAsync();
        await database.OpenAsync(startDatabase);
        try
        {
            var services = await stack.StartAsync(ThrowIfInterrupted)
                ? new StackWatch(instance, stack.Running!, UntilAsync) : null;
            if (services is not null && instance.Assigned.HoldsServices)
                await HoldServicesAsync(services);
            else if (services is not null && !_settings.HasOwnCode)
                await ServeStackAsync(services);
            else if (services is not null)
                await (IsLive() ? services.AwaitStartOrErrorAsync() : services.AwaitStartAsync(TimeSpan.Zero));
            if (runsRelease)
                await ReleaseAsync();
            await (instance.Console is { } console ? RunCommandAsync(console) : ServeAsync());
        }
        finally
        {
            stack.BeginHandover();
            await StopAsync();
            await stack.DetachAsync();
        }
    }

    async Task ReleaseAsync()
    {
        await StartAsync(AppProcess.ReleaseType, InstanceSpecs.CommandOf(_settings, AppProcess.ReleaseType));
        await UntilAsync(() => Exit is not null, ProcessRules.ReleaseMax);
        if (Exit is not { IsSuccess: true })
        {
            throw new Refusal("ReleaseFailed", "the release command "
                + (Exit?.Message ?? $"did not end within {ProcessRules.ReleaseMax.TotalMinutes} minutes"));
        }
        await StopAsync();
        instance.Enter(InstanceState.Starting);
    }

    async Task RunCommandAsync(OneOffConsole console)
    {
        await StartAsync(instance.Name, console.Command!);
        instance.Enter(InstanceState.Ready);
        await UntilAsync(() => Exit is not null);
        // The exit code is output too, so it waits for the command's commits.
        await database.AttachAsync();
        if (stack.Gate is { } gate)
            await gate();
        if (Exit is { IsSuccess: false })
            stack.ThrowIfServiceStopped();
        console.Exit = Exit;
    }

    async Task ServeAsync()
    {
        var (began, isWeb) = (Now, instance.Assigned.IsWeb);
        var link = await StartAsync(instance.Name, InstanceSpecs.CommandOf(_settings, instance.Assigned.Type));
        await (isWeb ? AwaitCheckAsync(link, path: null, began) : PauseAsync(TrialTime));
        // A candidate's changes must stay out of the log until the switch.
        var isLive = IsLive();
        if (isLive)
            await database.AttachAsync();
        if (isWeb && _settings.Health is { } health)
            await AwaitCheckAsync(link, health, began);
        else if (isWeb)
            await AwaitImageCheckAsync(link);
        if (isWeb && !isLive && _settings is { MustAnswer: true, Health: null })
            await AwaitAnswerAsync(link);
        Log(instance.Name, $"version {app.Version} is ready after {(Now - began).TotalSeconds:0.0} s");
        instance.Enter(InstanceState.Ready);
        if (!isLive)
            await SwitchAsync();
        instance.Endpoint = isWeb ? new(link, app.Version, _changes) : null;
        _changes.Notify();
        await WatchAsync(link);
    }

    /// <summary>For an app that has only services. It ends only by an exception.</summary>
    async Task ServeStackAsync(StackWatch services)
    {
        var began = Now;
        if (IsLive())
        {
            await database.AttachAsync();
            await services.AwaitLiveAsync();
        }
        else
        {
            await services.AwaitStartAsync(TrialTime);
            Log(instance.Name, $"version {app.Version} is ready after {(Now - began).TotalSeconds:0.0} s");
            _note = services.Error;
            await services.RecordCompletedAsync();
            instance.Enter(InstanceState.Ready);
            await SwitchAsync();
        }
        await WatchAsync(services, began);
    }

    /// <summary>The app's code starts once this instance is ready, and makes the switch. It ends only by an exception.
    /// </summary>
    async Task HoldServicesAsync(StackWatch services)
    {
        var began = Now;
        await database.AttachAsync();
        await (IsLive() ? services.AwaitStartOrErrorAsync() : services.AwaitStartAsync(TimeSpan.Zero));
        await UntilAsync(() => !stack.OwesPassword, ProcessRules.StartMax);
        await WatchAsync(services, began);
    }

    async Task WatchAsync(StackWatch services, TimeSpan began)
    {
        while (true)
        {
            await services.RouteAsync(_settings.Idle is null ? DiskPoll : IdlePoll);
            ThrowIfDiskFilled();
            if (Now - began >= InstanceBackoff.SteadyAfter)
                backoff.Reset();
        }
    }

    async Task<IInstanceLink> StartAsync(string name, IReadOnlyList<string> command)
    {
        ThrowIfInterrupted();
        var spec = stack.SpecInService(command) ?? await SpecOfAsync(name, command);
        var gate = stack.Gate;
        _hasStarted = true;
        _sandbox = await SandboxRun.StartAsync(
            scope.Ports.Processes!.Value, spec with { Console = instance.Console?.Open(gate) }, _settings.Port, gate,
            _changes, instance.Output, OnLine);
        return instance.Link = _sandbox.Link;

        void OnLine(string line)
        {
            if (line.StartsWith(VolumeRules.OwnFile, StringComparison.Ordinal))
                _note ??= line;
            Log(name, line);
        }
    }

    async Task<ProcessSpec> SpecOfAsync(string name, IReadOnlyList<string> command)
    {
        var (url, aws) = (scope.Ports.UrlOf(app.Name), scope.AwsVariablesOf(app));
        var spec = InstanceSpecs.Of(app, command, aws, instance.Node, stack.Exports, url) with
        {
            DataFolder = database.Session is { Volume: null, Folder: var folder } ? folder : null,
            SeedsData = instance.Assigned.OwnsLog,
            Volume = database.Session?.Volume is { } volume ? MountsOf(volume) : null,
            KeptFiles = instance.Assigned.IsOneOff ? null : instance.Files,
            TakenFiles = _hasStarted ? null : instance.FilesToTake,
            Unreported = instance.App.UnreportedPaths,
            OnDiscarded = folders => Log(name, DiscardedFiles.Report(folders)),
        };
        var ports = scope.Ports.Processes!.Value;
        if (await ports.RunsContainerAsync(_settings))
            return stack.Place(InstanceSpecs.AsContainer(spec, _settings.Image!, _settings.Grant));
        if (_settings.Image?.HasOwners == true)
        {
            var cause = (await ports.Sandbox.SupportAsync(Background.Stopping)).ContainerProblem ?? "it has a database";
            _note = $"the image runs as user 1000, without its USER, owners and HEALTHCHECK: {cause}";
            instance.Output.Add(_note);
        }
        return stack.Place(spec);
    }

    async Task AwaitImageCheckAsync(IInstanceLink link)
    {
        var ports = scope.Ports.Processes!.Value;
        if (_settings.Image?.Health is not { Command: [_, ..] } check || !await ports.RunsContainerAsync(_settings))
            return;
        _health = new(ports.Sandbox, link.Process, check, [], _changes);
        Background.Run(_health.RunAsync);
        await WhileRunningAsync(
            () => _health.State != ServiceState.Starting, IsLive() ? StackStart.LiveWaitMax : ProcessRules.StartMax);
        _note = ImageWarning ?? _note;
    }

    VolumeMounts MountsOf(IVolumeFile volume) => new(volume, [.. VolumeRules.PathsOf(_settings).Select(VolumeMount.At)])
    {
        OnHidden = instance.Plan?.Live?.Version == app.Version ? null
            : files => _note = files is [] ? null : VolumeRules.HiddenNote(files),
        App = _settings.Volumes?.Contains(ProcessSpec.AppPath) != true ? null : new(
            string.Join(' ', _settings.Archives.Select(static one => one.Sha256)), app.Manifest.CreatedAt,
            Updates: instance.Assigned.OwnsLog && !_hasStarted),
    };

    /// <param name="path">Null to wait only for the port.</param>
    async Task AwaitCheckAsync(IInstanceLink link, string? path, TimeSpan began)
    {
        while (await link.ProbeAsync(path, Host, Background.Stopping) is { } problem)
        {
            // Polling adds at most a few percent to the time that a start takes.
            await PauseAsync(path is null ? PortPollMin + ((Now - began) / 50) : RetryPause);
            if (Now - began < ListenMax)
                continue;
            var limit = $"within {ListenMax.TotalSeconds} s";
            throw path is null
                ? new Refusal("NotListening",
                    $"{instance.Name} did not listen on port {_settings.Port} {limit}; make it use the variable PORT")
                : new Refusal("Unhealthy", $"{instance.Name} did not pass its health check {limit}: {problem}");
        }
    }

    async Task AwaitAnswerAsync(IInstanceLink link)
    {
        var answer = new FirstAnswer(instance.Name, _changes, ListenMax, ErrorMax);
        while (!await answer.TryAsync(link, Host, scope.Ports.UrlOf(app.Name)))
            await PauseAsync(RetryPause);
    }

    /// <summary>Returns once its generation is live.</summary>
    async Task SwitchAsync()
    {
        var caller = instance.Caller with { Status = instance.Status };
        var call = ProcessCalls.Switch(caller, await database.StageAsync(), _note);
        // Servers such as Gunicorn listen before they load the app, and exit if that fails.
        if (_settings is { Health: null, MustAnswer: not true, HasOwnCode: true } && instance.Plan?.Live is { } live
            && live.Version != app.Version)
            await PauseAsync(TrialTime);
        while (true)
        {
            await WhileRunningAsync(
                () => IsLive() || (instance.Plan is { } plan && RolloutRules.MaySwitch(plan, instance.Assigned.Id)));
            if (IsLive() || await scope.AskTableAsync(call) is not { IsRefusal: true } answer)
                break;
            if (answer.Code is not (Refusal.Unavailable or ProcessCalls.Outdated))
                throw new Refusal(answer.Code, answer.Message);
            await WhileRunningAsync(IsLive, RetryPause);
        }
        await database.ResumeAsync();
    }

    bool IsLive() => instance.Plan?.Live == instance.Assigned.Generation;

    /// <summary>Ends only by an exception.</summary>
    async Task WatchAsync(IInstanceLink link)
    {
        var (readyAt, checkedAt, failures) = (Now, Now, 0);
        while (true)
        {
            await PauseAsync(_settings.Idle is not null ? IdlePoll
                : instance.Assigned.OwnsLog ? DiskPoll : ProcessRules.HealthInterval);
            ThrowIfDiskFilled();
            if (failures == 0 && Now - readyAt >= InstanceBackoff.SteadyAfter)
            {
                backoff.Reset();
                instance.Status = instance.Status with { Error = ImageWarning };
            }
            if (instance.Endpoint is not { } endpoint)
                continue;
            // Sleep would discard the files.
            if (!instance.Status.IsIdle && endpoint.IdleTime >= _settings.Idle
                && await link.Process.FindWrittenAsync(_settings.Scratch ?? []) is [_, ..])
                endpoint.Renew(app.Version);
            instance.Status = instance.Status with { IsIdle = endpoint.IdleTime >= _settings.Idle };
            if (Now - checkedAt < ProcessRules.HealthInterval)
                continue;
            var problem = await link.ProbeAsync(_settings.Health, Host, Background.Stopping);
            (checkedAt, failures) = (Now, problem is null ? 0 : failures + 1);
            if (failures == ProcessRules.FailedChecksMax)
                throw new Refusal("Unhealthy", $"{instance.Name} failed {failures} health checks in a row: {problem}");
        }
    }

    /// <summary>A commit that the disk refuses leaves nothing to replicate, so only the free space shows it. An
    /// instance that started on a full disk had nowhere else to go, and keeps serving reads. A volume refuses writes
    /// earlier, at the disk's reserve, and then goes to its standby.</summary>
    void ThrowIfDiskFilled()
    {
        if (!instance.Assigned.OwnsLog || !scope.HasOtherMachines)
            return;
        var isFull = scope.Ports.Processes!.Value.IsDiskFull();
        if (isFull && !_wasDiskFull)
            throw DatabaseException.DiskFull();
        _wasDiskFull = isFull;
        _pollsAtReserve = !IsAtReserve(scope) ? 0 : _pollsAtReserve + 1;
        if (_pollsAtReserve >= PollsAtReserveMax && instance.Plan?.Standby?.IsReady == true)
            throw DatabaseException.DiskFull();
    }

    static bool IsAtReserve(InstanceScope scope) => scope.Ports.Databases?.IsAtReserve == true;

    /// <summary>Drains, terminates and finally kills the current process, if there is one.</summary>
    async Task StopAsync()
    {
        var sandbox = _sandbox;
        if (sandbox is null && instance.Endpoint is null)
            return;
        var mayResume = sandbox is not null && instance is { Goal: InstanceGoal.Stop, App.IsNodeStopping: false }
            && !instance.Assigned.IsOneOff && FileLoss.MayResume(instance.Plan, instance.Assigned);
        if (mayResume)
            instance.App.Stopped.Add(instance.Assigned, instance.Files, sandbox!.Link.Process.Exited);
        else
            instance.Files.Discard();
        instance.Files = new();
        try
        {
            // After an exit, responses may still be on their way to the clients.
            var isPlanned = instance.Goal == InstanceGoal.Stop;
            if (instance.Endpoint is { } endpoint && !database.IsLost)
                await endpoint.DrainAsync(() => !isPlanned || instance.App.IsNodeStopping || DelaysRequests());
            database.Unshare();
            var grace = instance.App.IsNodeStopping ? ProcessRules.TerminateMax
                : _settings.StopTime ?? AppProcess.DefaultStopTime;
            if (sandbox is not null)
                await sandbox.TerminateAsync(grace, () => database.IsLost);
        }
        finally
        {
            (instance.Endpoint, instance.Link, _sandbox) = (null, null, null);
            _changes.Notify();
            if (sandbox is not null)
                await sandbox.DisposeAsync();
        }
    }

    /// <summary>Whether new requests wait until this instance has stopped.</summary>
    bool DelaysRequests() => instance.Assigned.IsBesideServices
        ? IsLive() && instance.Plan?.Primary() is { Goal: InstanceGoal.Stop } or { Status.IsLeaving: true }
        : database.Session is not null && instance.Plan?.Live?.RollsCode != true;

    async Task PauseAsync(TimeSpan time) => await WhileRunningAsync(() => false, time);

    /// <summary>Like <see cref="UntilAsync"/>, but an exit of the process is a failure.</summary>
    Task<bool> WhileRunningAsync(Func<bool> condition, TimeSpan? timeout = null) => UntilAsync(
        () => Exit is { } exit ? throw EndOf(exit) : condition(), timeout);

    Refusal EndOf(ProcessExit exit)
    {
        var isTask = exit.IsSuccess && instance is { IsCandidate: false, Assigned: { IsMain: false, IsWeb: false } }
            && !WorkerTypes.IsWorker(instance.Assigned.Type);
        return new(isTask ? Finished : $"{exit.Cause}", $"{instance.Name} {exit.Message}");
    }

    Task<bool> UntilAsync(Func<bool> condition, TimeSpan? timeout = null) => _changes.UntilAsync(() =>
    {
        ThrowIfInterrupted();
        return condition();
    }, timeout);

    void ThrowIfInterrupted()
    {
        if (instance.Goal == InstanceGoal.Stop)
            throw ProcessCalls.PlanChanged();
        database.ThrowIfEnded();
        stack.ThrowIfEnded();
        // A rollout would replace this instance anyway.
        if (instance is { Assigned.IsOneOff: false, App.Current: { Plan.Rollout: null } current }
            && ServicePasswords.UsedBy(instance.Assigned, app)
                .Any(one => current.ServicePasswords.GetValueOrDefault(one.Key, one.Value) != one.Value))
            throw new Refusal(ProcessCalls.Outdated, "the password of a service has changed");
    }

    void Log(string source, string text) => scope.Log(app, $"[{source}] {text}");
}

using Akka.Event;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Starts, watches, restarts and stops the container of one service, as its
/// <see cref="ServiceSupervision"/> decides.</summary>
sealed class ServiceRun(InstanceScope scope, RunningStack stack, LocalService service, ChangeSignal changes)
{
    readonly ServiceSupervision _rules = service.Supervision;
    readonly StackService _settings = service.Settings;

    bool IsDisabled => stack.App.Current?.Plan?.IsDisabled(service.Name) == true;

    bool IsInterrupted => service.IsStopping || service.IsRestartWanted || IsDisabled;

    public async Task RunAsync()
    {
        // After a failure of the actor, its earlier run may still be ending.
        await changes.UntilAsync(service.TryActivate);
        try
        {
            await AwaitTurnAsync();
            while (!service.IsStopping)
            {
                if (IsDisabled)
                {
                    await AwaitEnabledAsync();
                    continue;
                }
                if (!service.IsRestartWanted && await RunOnceAsync() is { } exit)
                    await RestAsync(exit);
                if (!service.IsStopping && !IsDisabled)
                    _rules.OnRestart(service.IsRestartWanted);
                service.IsRestartWanted = false;
            }
        }
        finally
        {
            if (_rules.Status.State != ServiceState.Completed)
                _rules.Enter(ServiceState.Stopped);
            service.Deactivate();
            changes.Notify();
        }
    }

    async Task AwaitTurnAsync() => await changes.UntilAsync(() => IsInterrupted
        || (_rules.Status.State != ServiceState.Completed && StackOrder.MayStart(_settings, stack.Statuses)));

    async Task AwaitEnabledAsync()
    {
        _rules.SetDisabled(true);
        changes.Notify();
        await changes.UntilAsync(() => service.IsStopping || !IsDisabled);
        _rules.SetDisabled(false);
        await AwaitTurnAsync();
    }

    /// <returns>Null if it was told to stop.</returns>
    async Task<ProcessExit?> RunOnceAsync()
    {
        try
        {
            await using var sandbox = await StartAsync();
            service.Link = sandbox.Link;
            await WatchAsync(sandbox);
            if (!IsInterrupted && sandbox.Exit is { } exit)
                return exit;
            if (service is { IsStopping: true, Endpoint: { IsOpen: true } replaced } && !stack.HasEnded)
                await replaced.DrainAsync(() => stack.HasEnded || stack.App.IsNodeStopping);
            await changes.UntilAsync(() => stack.HasEnded || sandbox.Exit is not null || stack.MayStop(service));
            await sandbox.TerminateAsync(_settings.StopGrace ?? ProcessRules.TerminateMax, () => stack.HasEnded);
            return null;
        }
        catch (Exception fault) when (!Background.Stopping.IsCancellationRequested)
        {
            if (fault is not (Refusal or DatabaseException))
                scope.System.Log.Error(fault, "the service {0} of {1} failed", service.Name, stack.Specs.App.Name);
            return new(ExitCause.SandboxLost, 1, $"did not start: {fault.Message}");
        }
        finally
        {
            service.Link = null;
        }
    }

    async Task<SandboxRun> StartAsync()
    {
        _rules.Enter(ServiceState.Starting);
        var ports = scope.Ports.Processes!.Value;
        await ports.UnpackAsync(_settings);
        var spec = stack.Place(service.Spec, service.Key, service) with
        {
            KeptFiles = service.Files,
            TakenFiles = _settings.IsApp ? stack.TakenFiles : null,
            Unreported = () => stack.Specs.App.Manifest.Process!.Scratch ?? [],
            OnDiscarded = folders => Log(DiscardedFiles.Report(folders, "only a volume")),
        };
        var sandbox = await SandboxRun.StartAsync(
            ports, spec, service.WebPort, stack.PassGateAsync, changes, service.Output, Log);
        if (spec.TakenFiles is not null)
            stack.TakenFiles = null;
        return sandbox;
    }

    async Task WatchAsync(SandboxRun sandbox)
    {
        _rules.OnStarted(scope.System.Scheduler.Now.ToUnixTimeMilliseconds());
        var health = ServiceRules.HealthOf(_settings) is not { } check ? null : new HealthMonitor(
            scope.Ports.Processes!.Value.Sandbox, sandbox.Link.Process, check,
            [.. _settings.Ports, .. _settings.Image?.Ports ?? []], changes);
        if (health is not null)
            Background.Run(health.RunAsync);
        TimeSpan? steadyAt = changes.Now + ServiceSupervision.SteadyAfter;
        while (!IsOver())
        {
            changes.Notify();
            if (!await changes.UntilAsync(() => IsOver() || HasNews(), steadyAt - changes.Now))
            {
                steadyAt = null;
                _rules.OnSteady();
            }
            else if (!IsOver() && HasNews())
            {
                _rules.OnHealth(health!.State, health.Problem);
                Log(_rules.Status.Error ?? "is healthy");
            }
        }

        bool IsOver() => IsInterrupted || sandbox.Exit is not null;

        bool HasNews() => health is not null && health.State != _rules.Status.State;
    }

    async Task RestAsync(ProcessExit exit)
    {
        var pause = _rules.OnExit(exit);
        if (!exit.IsSuccess)
            stack.App.CountFailure();
        Log((_rules.Status.Error ?? exit.Message) + (pause is { } due ? $"; restarting in {due.TotalSeconds} s" : ""));
        changes.Notify();
        await changes.UntilAsync(() => IsInterrupted, pause);
    }

    void Log(string text) => scope.Log(stack.Specs.App, $"[{service.Name}] {text}");
}

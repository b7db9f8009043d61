namespace QuilActors.Protocols.Services.Apps;

/// <summary>The state machine of one service, with its restart policy. As under Docker, an unhealthy service is
/// reported, and not restarted. One task changes it, and any thread may read its status.</summary>
sealed class ServiceSupervision(StackService service)
{
    /// <summary>A service that has run for this long has recovered.</summary>
    public static readonly TimeSpan SteadyAfter = TimeSpan.FromSeconds(10);

    readonly InstanceBackoff _backoff = new();
    int _retries;

    public ServiceStatus Status { get; private set; } = new(service.Name, ServiceState.Waiting);

    public void Enter(ServiceState state) => Status = Status with { State = state };

    /// <summary>Either change forgets the earlier failures.</summary>
    public void SetDisabled(bool isDisabled)
    {
        _retries = 0;
        _backoff.Reset();
        Status = new(service.Name, isDisabled ? ServiceState.Stopped : ServiceState.Waiting)
        {
            Restarts = Status.Restarts,
            IsDisabled = isDisabled,
        };
    }

    public void OnStarted(long now) => Status = Status with
    {
        State = ServiceRules.HealthOf(service) is null ? ServiceState.Running : ServiceState.Starting,
        StartedAt = now,
    };

    public void OnHealth(ServiceState state, string? problem) => Status = Status with
    {
        State = state,
        Error = state == ServiceState.Unhealthy ? $"Unhealthy: {service.Name} fails its health check: {problem}" : null,
    };

    public void OnSteady()
    {
        _backoff.Reset();
        if (Status.State != ServiceState.Unhealthy)
            Status = Status with { Error = null };
    }

    /// <returns>The pause before the next start; null if there is none.</returns>
    public TimeSpan? OnExit(ProcessExit exit)
    {
        var restarts = exit.Cause == ExitCause.SandboxLost || service.Restart switch
        {
            RestartPolicy.Always => true,
            RestartPolicy.No => false,
            _ => !exit.IsSuccess && (service.RestartsMax is null or 0 || _retries++ < service.RestartsMax),
        };
        var error = _backoff.OnFailure($"{exit.Cause}: {service.Name} {exit.Message}");
        Status = Status with
        {
            State = restarts ? ServiceState.Restarting : exit.IsSuccess ? ServiceState.Completed : ServiceState.Failed,
            Error = exit.IsSuccess ? null : error,
        };
        return restarts ? _backoff.Pause : null;
    }

    /// <param name="isRequested">A user's restart forgets the earlier failures.</param>
    public void OnRestart(bool isRequested)
    {
        Status = Status with { State = ServiceState.Starting, Restarts = Status.Restarts + 1 };
        if (!isRequested)
            return;
        _retries = 0;
        OnSteady();
    }
}

namespace QuilActors.Protocols.Services.Apps;

enum ServiceState
{
    /// <summary>For the services that it depends on.</summary>
    Waiting,

    /// <summary>It has not been started, or has not passed its health check yet.</summary>
    Starting,

    /// <summary>It runs, and has no health check.</summary>
    Running,
    Healthy,
    Unhealthy,

    /// <summary>It has ended, and waits for its next start.</summary>
    Restarting,

    /// <summary>It has exited with code 0, and is not restarted.</summary>
    Completed,

    /// <summary>It has failed, and is not restarted.</summary>
    Failed,
    Stopped,
}

/// <summary>One service of a stack on its primary.</summary>
sealed record ServiceStatus(string Name, ServiceState State)
{
    public int Restarts { get; init; }

    /// <summary>Whether it is stopped because a user has asked for that. No other service waits for it.</summary>
    public bool IsDisabled { get; init; }

    /// <summary>The latest failure, until it has run steadily.</summary>
    public string? Error { get; init; }

    /// <summary>When its process last started, in milliseconds since 1970; 0 if it has not.</summary>
    public long StartedAt { get; init; }

    /// <summary>Null while no process runs.</summary>
    public SandboxUsage? Usage { get; init; }

    /// <summary>Why it needs attention, without any of its output; null if it does not.</summary>
    public string? Trouble => State == ServiceState.Failed ? "has failed"
        : State == ServiceState.Unhealthy ? "fails its health check"
        : InstanceBackoff.CodeOf(Error) == InstanceBackoff.CrashLoop ? "keeps failing" : null;

    /// <summary>Whether its last process exited with code 0, and no other has started.</summary>
    public bool HasSucceeded => State is ServiceState.Completed or ServiceState.Restarting && Error is null;
}

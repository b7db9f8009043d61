namespace QuilActors.Protocols.Services.Apps;

/// <summary>All but a measurement and a restart are for a one-off command.</summary>
enum InstanceOperation
{
    Measure,
    Begin,
    WriteInput,
    CloseInput,
    ReadOutput,
    ReadError,
    Leave,
    RestartService,

    /// <summary>Begins a command whose member takes the client's place. It is repeated until that has started.
    /// </summary>
    Detach,
}

/// <summary>A request from another member to an instance.</summary>
sealed record InstanceRequest(long Id, InstanceOperation Operation)
{
    /// <summary>Whether a measurement includes <see cref="InstanceResponse.Written"/>.</summary>
    public bool FindsWritten { get; init; }

    /// <summary>The paths that such a search leaves out.</summary>
    public IReadOnlyList<string>? Ignored { get; init; }

    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>The service to restart, or in which the command runs. Null runs it in the app's own code, or else in
    /// the web service.</summary>
    public string? Service { get; init; }

    public RunOptions? Options { get; init; }

    public byte[]? Data { get; init; }

    /// <summary>How long a detached command may run.</summary>
    public TimeSpan? Timeout { get; init; }
}

sealed record InstanceResponse
{
    public byte[]? Data { get; init; }

    /// <summary>The input is buffered, but the command has not read it yet. Write nothing but empty data meanwhile.
    /// </summary>
    public bool IsFull { get; init; }

    /// <summary>A detached command has not started yet. Repeat the request.</summary>
    public bool IsStarting { get; init; }

    public SandboxUsage? Usage { get; init; }

    /// <summary>Null unless the member runs the app's stack.</summary>
    public IReadOnlyList<ServiceStatus>? Services { get; init; }

    public IReadOnlyList<WrittenFolder>? Written { get; init; }

    /// <summary>Comes with the end of each output stream.</summary>
    public ProcessExit? Exit { get; init; }
}

namespace QuilActors.Protocols.Services.Apps;

/// <summary>How a container image asks to be run.</summary>
/// <param name="Port">The port at which it serves HTTP; null for the default.</param>
/// <param name="Platform">As in <see cref="ProcessSupport"/>.</param>
sealed record ImageConfig(
    IReadOnlyList<string> Entrypoint, IReadOnlyList<string> Cmd, IReadOnlyDictionary<string, string> Environment,
    string WorkingDirectory, int? Port, string Platform)
{
    /// <summary>The paths of its VOLUME instructions; null for none.</summary>
    public IReadOnlyList<string>? Volumes { get; init; }

    /// <summary>True if its archives have the image's numeric owners, so that it can run as under Docker. Otherwise
    /// null, and one user runs it and owns all its files.</summary>
    public bool? HasOwners { get; init; }

    /// <summary><c>USER</c> or <c>USER:GROUP</c>, each a name or a number; null for root.</summary>
    public string? User { get; init; }

    /// <summary>All its exposed TCP ports; null for none.</summary>
    public IReadOnlyList<int>? Ports { get; init; }

    public HealthCheck? Health { get; init; }

    /// <summary>A name or number, such as <c>SIGINT</c>; null for SIGTERM.</summary>
    public string? StopSignal { get; init; }
}

/// <summary>A command that exits with 0 while its container is healthy. Null or zero means Docker's default.</summary>
/// <param name="Command">The program and its arguments. Empty switches the check off, and null keeps the image's.
/// </param>
sealed record HealthCheck(IReadOnlyList<string>? Command = null)
{
    public TimeSpan? Interval { get; init; }

    public TimeSpan? Timeout { get; init; }

    public TimeSpan? StartPeriod { get; init; }

    public TimeSpan? StartInterval { get; init; }

    public int? Retries { get; init; }
}

namespace QuilActors.Protocols.Services.Apps;

/// <summary>How a sandboxed command ended.</summary>
/// <param name="Code">As a shell reports it: the exit code, or 128 plus the signal.</param>
/// <param name="Message">Continues a sentence about the process, as in "exited with code 1".</param>
sealed record ProcessExit(ExitCause Cause, int Code, string Message)
{
    public bool IsSuccess => this is { Cause: ExitCause.Exited, Code: 0 };
}

/// <summary>The names appear in logs and metrics.</summary>
enum ExitCause
{
    /// <summary>It ended by itself, with any code.</summary>
    Exited,

    /// <summary>The node terminated or killed it.</summary>
    Stopped,
    MemoryLimit,
    DiskLimit,
    ProcessLimit,

    /// <summary>The sandbox ended through no fault of the app.</summary>
    SandboxLost,
}

/// <summary>The totals of a sandbox's processes.</summary>
sealed record SandboxUsage(long MemoryBytes = 0, long DiskBytes = 0, int Threads = 0, TimeSpan ProcessorTime = default)
{
    /// <summary>Set near the disk limit. It continues a sentence about the process.</summary>
    public string? DiskWarning { get; init; }
}

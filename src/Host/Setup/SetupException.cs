namespace QuilActors.Host.Setup;

/// <summary>Why a node cannot start.</summary>
enum SetupFault
{
    /// <summary>Settings, files or ports are not as they should be.</summary>
    Setup,

    /// <summary>The disk is full.</summary>
    DiskFull,

    /// <summary>Stored data is damaged.</summary>
    Damaged,

    /// <summary>The data to store conflicts with existing data.</summary>
    Conflict,

    /// <summary>A key file is locked, and the passphrase is missing or wrong.</summary>
    Locked,

    /// <summary>Stored data cannot be read now, and may be intact.</summary>
    Unreadable,
}

/// <summary>A problem with a node's machine or files. The message gives the cause, and <see cref="Hint"/> the
/// remedy.</summary>
sealed class SetupException(string message, string hint, SetupFault fault = SetupFault.Setup)
    : Exception(message)
{
    public string Hint { get; } = hint;

    public SetupFault Fault { get; } = fault;
}

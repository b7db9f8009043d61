namespace QuilActors.Protocols.Stripes;

enum RecoveryFault
{
    NotFound,
    Conflict,

    /// <summary>Too few members or holders answer.</summary>
    Unavailable,
    Damaged,
}

/// <summary>A recovery point cannot be made or restored.</summary>
sealed class RecoveryException(RecoveryFault fault, string message, string hint) : Exception(message)
{
    public const string UnreadHint = "the backup may be intact, so correct the cause or wait, and run the command "
        + "again; docs/operations/recovery.md#scheduled-backups says what to do if a file can never be read";

    public RecoveryFault Fault => fault;

    /// <summary>The market has no open deal of the account, which may still have money there.</summary>
    public bool HasNoDeals { get; init; }

    /// <summary>The remedy.</summary>
    public string Hint => hint;
}

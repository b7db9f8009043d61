namespace QuilActors.Protocols.Services.Apps;

enum DatabaseFault
{
    /// <summary>Another primary, an import or a restore has taken over.</summary>
    Fenced,

    /// <summary>Replication made no progress in time.</summary>
    Unavailable,

    /// <summary>The app used its file in a way that cannot be replicated.</summary>
    Unreplicable,

    TooLarge,
    NoSpace,

    /// <summary>The stored history is incomplete or does not match its checksum.</summary>
    Damaged,

    /// <summary>The session's owner ended it.</summary>
    Closed,
}

/// <summary>A failure of an app's database. The message names the cause and the remedy.</summary>
sealed class DatabaseException(DatabaseFault fault, string message) : IOException(message)
{
    public DatabaseFault Fault => fault;
}

/// <summary>Tells a session's owner that it has failed and its gate is shut. The owner kills the app's processes, and
/// may then open another session.</summary>
sealed record DatabaseLost(IDatabaseSession Session, DatabaseFault Fault, string Message);

using System.Text;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Os.Services;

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
    public const string DamageWarning = "the stored history is damaged or unreachable, so the primary has the only "
        + "intact copy; keep the app running until it has stored a new snapshot";

    /// <summary>ENOSPC and EDQUOT.</summary>
    const int NoSpaceLeft = 28, OverDiskQuota = 122;

    public DatabaseFault Fault => fault;

    /// <summary>The error code that users see.</summary>
    public string Code => fault switch
    {
        DatabaseFault.Fenced => IsOfVolume ? "VolumeFenced" : "DatabaseFenced",
        DatabaseFault.Unreplicable => IsOfVolume ? "VolumeUnreplicable" : "DatabaseUnreplicable",
        DatabaseFault.TooLarge => IsOfVolume ? "VolumeTooLarge" : "DatabaseTooLarge",
        DatabaseFault.NoSpace => IsOfVolume ? "VolumeNoSpace" : "DatabaseNoSpace",
        DatabaseFault.Damaged when !MayBeTemporary => IsOfVolume ? "VolumeDamaged" : "DatabaseDamaged",
        DatabaseFault.Closed => IsOfVolume ? "VolumeClosed" : "DatabaseClosed",
        _ => IsOfVolume ? "VolumeUnavailable" : "DatabaseUnavailable",
    };

    bool IsOfVolume { get; init; }

    bool MayBeTemporary { get; init; }

    public static DatabaseException From(Exception cause) => cause switch
    {
        DatabaseException named => named,
        Refusal { Code: AppLeases.Fenced or DatabaseRows.NoSuchDatabase } => new(DatabaseFault.Fenced, cause.Message),
        Refusal { Code: Refusal.OverLimit or Refusal.DiskFull or Refusal.OverQuota } => NoSpace(cause.Message),
        IOException { HResult: NoSpaceLeft or OverDiskQuota } => DiskFull(),
        _ => Unavailable(cause.Message),
    };

    public static DatabaseException Unavailable(string cause)
        => new(DatabaseFault.Unavailable, $"the database is unavailable: {cause}");

    public static DatabaseException WrittenDirectly() => Unreplicable(
        "the file was changed without SQLite's write-ahead log; use a native driver in WAL mode, and copy over the "
        + "file only in the release command");

    public static DatabaseException Damaged(string cause) => new(DatabaseFault.Damaged,
        $"the database's history is damaged: {cause}; go back with `quil app db restore`, or import a copy");

    /// <summary>The nodes guard their working copies even if the block may return. The user is then not told that it
    /// is damaged, since going back would discard writes.</summary>
    public static DatabaseException Unreadable(string cause, string? reason)
    {
        if (!BlockFailures.MayBeTemporary(reason))
            return Damaged(cause);
        var text = $"the database is unavailable: {cause}; start the members that are down and check the disks, "
            + "and only if they are lost, use `quil app db restore` or import a copy";
        return new(DatabaseFault.Damaged, text) { MayBeTemporary = true };
    }

    /// <summary>Null unless the object store is full. The usual remedy would delete the wanted state.</summary>
    public static Refusal? NoSpaceToRestore(Refusal cause)
        => cause.Code is not (Refusal.DiskFull or Refusal.OverQuota) ? null : new(cause.Code,
            $"nothing was changed, since the restored state needs a new snapshot: {cause.Message}; delete objects and "
            + "run `quil fs gc`, or `prune --before` that state, and try again; a plain `prune` would delete the "
            + "state, and `export --at` saves it");

    public static DatabaseException Unreplicable(string causeAndRemedy)
        => new(DatabaseFault.Unreplicable, $"the database cannot be replicated: {causeAndRemedy}");

    public static DatabaseException TooLarge(long bytes, long limit) => new(DatabaseFault.TooLarge,
        $"the database would have {bytes} bytes, over its limit of {limit >> 20} MiB, so the write was refused; "
        + "delete rows, or keep large values in a bucket");

    public static DatabaseException DiskFull() => NoSpace("the node's disk is full, so free some of it");

    /// <summary>An exception collects a stack trace, so concurrent callers must not share one.</summary>
    public DatabaseException Copy() => WithMessage(Message);

    public DatabaseException WithMessage(string text)
        => new(fault, text) { IsOfVolume = IsOfVolume, MayBeTemporary = MayBeTemporary };

    /// <summary>The same failure for the user of a volume, whose log has the same code as a database's.</summary>
    public DatabaseException AboutVolume()
    {
        var text = new StringBuilder(Message).Replace("the database", "the volume")
            .Replace("app's database", "app's volume").Replace("quil app db", "quil app volume");
        return new(fault, text.ToString()) { IsOfVolume = true, MayBeTemporary = MayBeTemporary };
    }

    static DatabaseException NoSpace(string cause) => new(DatabaseFault.NoSpace,
        $"there is no space for the database: {cause}; all acknowledged writes are kept, and "
        + "`quil app db prune` frees the space of its history");
}

/// <summary>Tells a session's owner that it has failed and its gate is shut. The owner kills the app's processes, and
/// may then open another session.</summary>
sealed record DatabaseLost(IDatabaseSession Session, DatabaseException Cause);

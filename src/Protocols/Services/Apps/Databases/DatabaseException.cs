using QuilActors.Protocols.Hypergraph.Replication;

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

/// <summary>A failure of an app's database or volume. The message names the cause and the remedy.</summary>
sealed class DatabaseException(
    DatabaseFault fault, Func<DataTerms, string> describe, ImageKind kind = ImageKind.Database)
    : IOException(describe(DataTerms.Of(kind)))
{
    public const string DamageWarning = "the stored history is damaged or unreachable, and a running primary may "
        + "have the only intact copy; keep the app running until it has stored a new snapshot";

    /// <summary>ENOSPC and EDQUOT.</summary>
    const int NoSpaceLeft = 28, OverDiskQuota = 122;

    public DatabaseException(DatabaseFault fault, string message) : this(fault, _ => message)
    {
    }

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

    bool IsOfVolume => kind == ImageKind.Volume;

    public bool MayBeTemporary { get; private init; }

    /// <summary>Whether the node's disk is to blame.</summary>
    public bool HasWrongBytes { get; private init; }

    /// <summary>Whether it is a <see cref="WrongChecksum"/>.</summary>
    public bool IsOnlyChecksum { get; private init; }

    public static DatabaseException From(Exception cause) => cause switch
    {
        DatabaseException named => named,
        Refusal { Code: AppLeases.Fenced or DatabaseRows.NoSuchDatabase } => new(DatabaseFault.Fenced, cause.Message),
        Refusal { Code: Refusal.OverLimit or Refusal.DiskFull or Refusal.OverQuota } => NoSpace(cause.Message),
        IOException { HResult: NoSpaceLeft or OverDiskQuota } => DiskFull(),
        _ => Unavailable(cause.Message),
    };

    public static DatabaseException Unavailable(string cause)
        => new(DatabaseFault.Unavailable, terms => $"the {terms.Noun} is unavailable: {cause}");

    public static DatabaseException WrongBytes() => new(DatabaseFault.Unavailable, terms
        => $"this node's disk has returned wrong bytes for its copy of the {terms.Noun}, so that copy is discarded; "
        + "the history is unaffected; check that disk, and that nothing else writes to the copy")
    { HasWrongBytes = true };

    public static DatabaseException WrittenDirectly() => Unreplicable(
        "the file was changed without SQLite's write-ahead log; use a native driver in WAL mode, and copy over the "
        + "file only in the release command; if that is so already, check the node's disk");

    public static DatabaseException Damaged(string cause) => new(DatabaseFault.Damaged, terms
        => $"the {terms.Noun}'s history is damaged: {cause}; go back with `{terms.Command} restore`, or import a copy");

    /// <summary>All records of a volume's log were read, but they lead to other content than its checksum says.
    /// </summary>
    public static DatabaseException WrongChecksum(long sequence) => new(DatabaseFault.Damaged, terms
        => $"the {terms.Noun}'s history is damaged: the files at position {sequence} do not match their checksum; "
        + "`quil app volume rescue` keeps all writes, and names the files in doubt")
    { IsOnlyChecksum = true };

    public static DatabaseException Missing(string key) => Damaged($"the object {AppNames.Bucket}/{key} is missing");

    /// <summary>The nodes guard their working copies even if the block may return. The user is then not told that it
    /// is damaged, since going back would discard writes.</summary>
    public static DatabaseException Unreadable(string cause, string? reason)
    {
        if (!BlockFailures.MayBeTemporary(reason))
            return Damaged(cause);
        return new(DatabaseFault.Damaged, Describe) { MayBeTemporary = true };

        string Describe(DataTerms terms)
            => $"the {terms.Noun} is unavailable: {cause}; start the members that are down and check the disks "
            + $"and any holders, and only if they are lost, use `{terms.Command} restore` or import a copy";
    }

    /// <summary>Null unless the object store is full. The usual remedy would delete the wanted state.</summary>
    public static Refusal? NoSpaceToRestore(Refusal cause)
        => cause.Code is not (Refusal.DiskFull or Refusal.OverQuota) ? null : new(cause.Code,
            $"nothing was changed, since the restored state needs a new snapshot: {cause.Message}; delete objects and "
            + "run `quil fs gc`, or `prune --before` that state, and try again; a plain `prune` would delete the "
            + "state, and `export --at` saves it");

    public static DatabaseException Unreplicable(string causeAndRemedy)
        => new(DatabaseFault.Unreplicable, terms => $"the {terms.Noun} cannot be replicated: {causeAndRemedy}");

    public static DatabaseException TooLarge(long bytes, long limit) => new(DatabaseFault.TooLarge, terms
        => $"the {terms.Noun} would have {bytes} bytes, over its limit of {limit >> 20} MiB, so the write was refused; "
        + "delete rows, or keep large values in a bucket");

    public static DatabaseException DiskFull() => NoSpace("the node's disk is full, so free some of it");

    /// <summary>An exception collects a stack trace, so concurrent callers must not share one.</summary>
    public DatabaseException Copy() => About(kind);

    public DatabaseException FollowedBy(string text) => Like(terms => describe(terms) + text, kind);

    /// <summary>The same failure for the user of that kind of data. Both kinds have the same log.</summary>
    public DatabaseException About(ImageKind other) => Like(describe, other);

    DatabaseException Like(Func<DataTerms, string> text, ImageKind about)
        => new(fault, text, about)
        { MayBeTemporary = MayBeTemporary, HasWrongBytes = HasWrongBytes, IsOnlyChecksum = IsOnlyChecksum };

    static DatabaseException NoSpace(string cause) => new(DatabaseFault.NoSpace, terms
        => $"there is no space for the {terms.Noun}: {cause}; all acknowledged writes are kept, and "
        + $"`{terms.Command} prune` frees the space of its history");
}

/// <summary>How messages name a kind of data, and the command that manages it.</summary>
sealed record DataTerms(string Noun, string Command)
{
    public static DataTerms Of(ImageKind kind)
        => kind == ImageKind.Volume ? new("volume", "quil app volume") : new("database", "quil app db");
}

/// <summary>Tells a session's owner that it has failed and its gate is shut. The owner kills the app's processes, and
/// may then open another session.</summary>
sealed record DatabaseLost(IDatabaseSession Session, DatabaseException Cause);

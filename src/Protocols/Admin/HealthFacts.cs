using QuilActors.Protocols.Rollback;

namespace QuilActors.Protocols.Admin;

/// <summary>The input of the <see cref="HealthModel"/> beside a node's status. The defaults are healthy.</summary>
sealed record HealthFacts
{
    /// <summary>The shards have not completed their first consistent read.</summary>
    public bool IsStarting { get; init; }

    /// <summary>The node never joined or has left, so the members refuse its requests.</summary>
    public bool IsOutsider { get; init; }

    public int ActiveMembers { get; init; }

    /// <summary>Names of the active members that are not connected, or silent.</summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <summary>Names of the unreachable members that the chain has evicted, and no operator has removed.</summary>
    public IReadOnlyList<string> Evicted { get; init; } = [];

    /// <summary>The size of the shards' batches that await compaction, and the age of the oldest.</summary>
    public (long Bytes, TimeSpan Age) Uncompacted { get; init; }

    public LifetimeUsage Lifetime { get; init; }

    /// <summary>Reachable active members that count in no quorum: revoked ones, and this node as a learner.</summary>
    public int Uncounted { get; init; }

    /// <summary>Names of the active members that run an older release.</summary>
    public IReadOnlyList<string> OlderMembers { get; init; } = [];

    /// <summary>Why consistent reads fail; null if they succeed.</summary>
    public string? ReadFailure { get; init; }

    public long LagBatches { get; init; }

    public TimeSpan Lag { get; init; }

    public CatchUpProgress CatchUp { get; init; }

    /// <summary>How long the services table has had no leader; null if it has one or is not in use.</summary>
    public TimeSpan? Leaderless { get; init; }

    /// <summary>What is nearly full in the service table; null if nothing is.</summary>
    public string? TableProblem { get; init; }

    /// <summary>Why the node keeps failing to run apps; null if it does not.</summary>
    public string? AppsProblem { get; init; }

    /// <summary>Why logs cannot be stored; null if they can.</summary>
    public string? LogProblem { get; init; }

    /// <summary>Why lines wait for the collector; null if none do.</summary>
    public string? LogExportProblem { get; init; }

    /// <summary>Channels that do not work, and failures of the DNS hook.</summary>
    public IReadOnlyList<HealthIssue> AlertIssues { get; init; } = [];

    /// <summary>Apps that fail, cannot fail over, approach a limit, or lack a published port.</summary>
    public IReadOnlyList<HealthIssue> AppIssues { get; init; } = [];

    /// <summary>The node's own ports on which it cannot listen.</summary>
    public IReadOnlyList<HealthIssue> PortIssues { get; init; } = [];

    /// <summary>Why audit records cannot be stored; null if they can.</summary>
    public string? AuditProblem { get; init; }

    public StateVerdict State { get; init; } = StateVerdict.Intact;

    public bool IsClockDisputed { get; init; }

    /// <summary>How far the head's timestamp is ahead of the agreed time.</summary>
    public TimeSpan HeadAhead { get; init; }

    public IReadOnlyList<HealthIssue> CertificateIssues { get; init; } = [];

    public IReadOnlyList<HealthIssue> SettingsIssues { get; init; } = [];

    public IReadOnlyList<RelayView> Relays { get; init; } = [];

    /// <summary>A library that the node still uses, although an update has replaced it; null for none.</summary>
    public string? ReplacedLibrary { get; init; }

    /// <summary>The end of an admin token, if one is near.</summary>
    public DateTimeOffset? TokenExpires { get; init; }

    /// <summary>Bytes; the total is 0 if it is not known.</summary>
    public (long Free, long Total) Disk { get; init; }

    /// <summary>The disk of data/apps, which may be another one.</summary>
    internal (long Free, long Total) AppsDisk { get; init; }

    public int MissingBlocks { get; init; }

    public int LostBlocks { get; init; }

    /// <summary>How long released blocks have held up purges.</summary>
    public TimeSpan SweeperLag { get; init; }

    /// <summary>Problems of holders and stripes, the most serious first.</summary>
    public IReadOnlyList<string> StorageProblems { get; init; } = [];

    /// <summary>Null unless the members are read-only.</summary>
    public (string Reason, string Remedy)? Fence { get; init; }

    /// <summary>A failed, missed or incomplete backup; null if there is none.</summary>
    public string? BackupProblem { get; init; }

    /// <summary>The time of the last scheduled backup in milliseconds since 1970; 0 if there is none.</summary>
    public long LastBackupMs { get; init; }

    public long RecentRepairs { get; init; }

    public (long Accepted, long Missed) RecentProofs { get; init; }

    /// <summary>The time between two challenges of this node, if the members take turns.</summary>
    public TimeSpan ProofInterval { get; init; } = TimeSpan.FromSeconds(1);
}

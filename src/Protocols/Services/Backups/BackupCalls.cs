namespace QuilActors.Protocols.Services.Backups;

/// <summary>Builds the calls of <see cref="BackupService"/>, which only nodes can reach. All but <see cref="Stop"/>
/// return the <see cref="BackupPlan"/>.</summary>
static class BackupCalls
{
    public const string Service = "backups";

    /// <summary>Error codes.</summary>
    public const string NoSchedule = "NoSchedule", NoLease = "NoLease";

    public static Refusal Unscheduled => new(NoSchedule, "no backups are scheduled; run `quil backup schedule TARGET`");

    /// <param name="member">The one that has tested the target; null if the operator named none.</param>
    public static Call Set(BackupSchedule schedule, BackupMember? member)
        => Of(nameof(Set), new() { Schedule = schedule, Member = member });

    public static Call Stop() => Of(nameof(Stop), new());

    /// <summary>Makes a backup due now.</summary>
    public static Call Request(bool readsAll) => Of(nameof(Request), new() { ReadsAll = readsAll });

    /// <summary>Takes the lease, if a backup is due.</summary>
    public static Call Begin(string run, BackupMember member)
        => Of(nameof(Begin), new() { Run = run, Member = member });

    public static Call Renew(string run, long writtenBytes)
        => Of(nameof(Renew), new() { Run = run, WrittenBytes = writtenBytes });

    /// <summary>Records the run as these members' own, before it writes its manifest.</summary>
    /// <param name="gone">Owned backups that the target no longer has.</param>
    public static Call Own(string run, string[] gone) => Of(nameof(Own), new() { Run = run, Gone = gone });

    /// <summary>A run whose retention failed has both a result and an error.</summary>
    public static Call End(string run, BackupResult? result, string? error, bool hasReadAll)
        => Of(nameof(End), new() { Run = run, Result = result, Error = error, ReadsAll = hasReadAll });

    /// <exception cref="Refusal">The call was refused.</exception>
    public static BackupPlan Read(Answer answer) => BackupRowJson.Default.Decode<BackupPlan>(answer);

    static Call Of(string action, BackupStep step)
        => new Call(Service, action, Call.Root, "", BackupRowJson.Default.Encode(step)).Idempotent();
}

/// <summary>The arguments of a call.</summary>
sealed record BackupStep
{
    public BackupSchedule? Schedule { get; init; }

    public BackupMember? Member { get; init; }

    public bool ReadsAll { get; init; }

    public string? Run { get; init; }

    public long WrittenBytes { get; init; }

    public string[]? Gone { get; init; }

    public BackupResult? Result { get; init; }

    public string? Error { get; init; }
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

enum BuildState
{
    Waiting,
    Running,
    Deployed,

    /// <summary>A dry run has ended well.</summary>
    Planned,

    /// <summary>It asked for access that an administrator must approve.</summary>
    Held,
    Failed,
    Cancelled,
    Replaced,
}

/// <summary>One run of <c>quil app deploy</c> on a member. Times are milliseconds since 1970. Property names are a
/// stored format.</summary>
sealed record BuildRow(string App, string Caller)
{
    /// <summary>Counts the builds of its app.</summary>
    public int Number { get; init; }

    /// <summary>Orders the builds of all apps.</summary>
    public long Id { get; init; }

    public BuildState State { get; init; }

    /// <summary>Whether a caller with the scope <c>all</c> chose its source.</summary>
    public bool IsByAdmin { get; init; }

    /// <summary>True if a caller with the scope <c>app:</c> did.</summary>
    public bool? IsByManager { get; init; }

    /// <summary>True if a form of the dashboard has asked for it.</summary>
    public bool? IsFromForm { get; init; }

    /// <summary>True if only a new commit has caused it, so that it is skipped if its inputs are the live ones.
    /// </summary>
    public bool? IsOptional { get; init; }

    /// <summary>True if it has been. Its state is <see cref="BuildState.Cancelled"/>.</summary>
    public bool? IsSkipped { get; init; }

    /// <summary>See <see cref="BuildInputs"/>; null unless its commit was fetched.</summary>
    public string? Inputs { get; init; }

    /// <summary>They replace those of the same name in <see cref="AppSource.Flags"/>.</summary>
    public IReadOnlyList<string> Flags { get => field ?? []; init; }

    /// <summary>Null if it is fetched, or needs no files. It is stored only while the manifest
    /// <see cref="Id"/> exists.</summary>
    public AppFile? Archive { get; init; }

    public string? Branch { get; init; }

    public string? Commit { get; init; }

    /// <inheritdoc cref="AppVersionRow.Project"/>
    public IReadOnlyList<string>? Project { get; init; }

    /// <summary>The first line of the commit's message.</summary>
    public string? Subject { get; init; }

    /// <summary>The name of the commit's author.</summary>
    public string? Author { get; init; }

    public long Created { get; init; }

    public long? Ended { get; init; }

    /// <summary>The latest.</summary>
    public BuildAttempt? Attempt { get; init; }

    public IReadOnlyList<BuildDecline> Declines { get => field ?? []; init; }

    /// <summary>When it has waited too long, or its builder counts as lost.</summary>
    public long Deadline { get; init; }

    /// <summary>How often its commit could not be fetched, or its command not be started.</summary>
    public int Postponed { get; init; }

    /// <summary>No member takes it earlier.</summary>
    public long NotBefore { get; init; }

    /// <summary>The version that it has added.</summary>
    public int? Version { get; init; }

    public long? Rollout { get; init; }

    public string? Error { get; init; }

    /// <summary>The settings that need approval, with their values.</summary>
    public IReadOnlyDictionary<string, string>? Gains { get; init; }

    /// <summary>The held build whose gains an administrator has allowed it.</summary>
    public int? Approved { get; init; }

    /// <summary>In characters, over all attempts.</summary>
    public int LogLength { get; init; }

    /// <summary>The log of the latest attempt, once it has left the table.</summary>
    public StoredLog? Log { get; init; }

    public bool IsOpen => State is BuildState.Waiting or BuildState.Running;

    public bool HasFiles => Commit is not null || Archive is not null;

    public bool IsFetched => Commit is not null && Archive is null;

    public DeployCaller Via => IsFromForm == true ? DeployCaller.Form
        : IsFetched ? DeployCaller.Repository : Commit is null ? DeployCaller.Command : DeployCaller.Push;

    public bool IsDryRun => Flags.Contains(BuildFlags.DryRun);
}

/// <param name="Token">The fencing token of its lease.</param>
/// <param name="Base">The app's versions at the claim; see <see cref="BuildRows.BaseOf"/>.</param>
/// <param name="LogStart">The length of the log at the claim.</param>
sealed record BuildAttempt(int Number, long Token, Bytes32 Member, string Node, string Base, int LogStart);

sealed record BuildDecline(Bytes32 Member, string Reason, bool IsLasting);

/// <param name="Manifest">Keeps the file from the sweep.</param>
sealed record StoredLog(AppFile File, long Manifest);

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An app and the pointer to its live version. Times are milliseconds since 1970.</summary>
/// <param name="Serial">Distinguishes the app from a deleted one of the same name.</param>
/// <param name="Version">The live version.</param>
/// <param name="LastVersion">The highest version so far. A number is never used twice.</param>
/// <param name="Revision">Rises with every change, and is unique among all apps.</param>
sealed record AppRow(
    string Name, long Serial, int Version, int LastVersion, long Revision, long Created, long Changed, bool IsDisabled)
{
    /// <summary>If only its plan has changed since some revision, that revision.</summary>
    public long? SettingsRevision { get; init; }

    /// <summary>Host names beside those of its versions.</summary>
    public IReadOnlyList<string>? Domains { get; init; }

    /// <summary>The host name or URL to which some of the domains are redirected; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Redirects { get; init; }

    /// <summary>True while visitors get a page instead of the app, which keeps running.</summary>
    public bool? IsInMaintenance { get; init; }

    /// <summary>The names of its own pages, each of which has a row; null for none.</summary>
    public IReadOnlyList<string>? Pages { get; init; }

    /// <summary>Of the password that visitors need; null for none.</summary>
    public string? PasswordHash { get; init; }

    /// <summary>True for a branch whose deploys may reach nothing beyond its own data.</summary>
    public bool? IsClosed { get; init; }

    /// <summary>True while it is disabled only because its network was restored.</summary>
    public bool? IsRestored { get; init; }

    /// <summary>The pool whose hosts run it; null for the members.</summary>
    public string? Pool { get; init; }

    /// <summary>What it may reach of other apps; null for nothing.</summary>
    public IReadOnlyList<AppLink>? Links { get; init; }
}

/// <summary>A version without its manifest. Times are milliseconds since 1970.</summary>
/// <param name="ManifestId">Manifests of all apps are numbered in the order of their deploys.</param>
/// <param name="DeployedBy">A user's name; empty for the root key.</param>
sealed record AppVersionRow(int Number, long ManifestId, long Created, string DeployedBy, bool HasReceipts)
{
    /// <summary>The policy document with the version's rights; null if it has none.</summary>
    public string? Policy { get; init; }

    /// <summary>The version that was live when this one was deployed; 0 if there was none.</summary>
    public int Previous { get; init; }

    /// <summary>When it last stopped being live or pinned.</summary>
    public long Retired { get; init; }

    /// <summary>The upload lease of its deploy, by which a repeated request is recognized.</summary>
    public long? Lease { get; init; }

    /// <summary>The execution role that limits <see cref="Policy"/>; null if there is none.</summary>
    public VersionRole? Role { get; init; }

    /// <summary>The Git commit from which a member has built it.</summary>
    public string? Commit { get; init; }

    /// <summary>Hashes by which the command recognizes the folder that was last deployed; null if there are none.
    /// </summary>
    public IReadOnlyList<string>? Project { get; init; }

    /// <summary>Null unless a member has built it.</summary>
    public VersionOrigin? Origin { get; init; }

    /// <summary>The deployed version from which it differs only by an <see cref="AccessChange"/> or by
    /// <see cref="PostgresChanges"/>.</summary>
    public int? CopyOf { get; init; }

    /// <summary>The app and the version whose code it has, as in <c>staging:7</c>; null unless it was promoted.
    /// </summary>
    public string? PromotedFrom { get; init; }

    /// <summary>The number of the table at which its build read the app's variables; null for its own.</summary>
    public long? VariablesRead { get; init; }
}

/// <summary>What a version keeps of its <see cref="BuildRow"/>, which may be dropped first.</summary>
sealed record VersionOrigin(string Caller, string? Branch, string? Author, string? Subject);

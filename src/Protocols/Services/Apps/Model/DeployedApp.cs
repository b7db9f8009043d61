using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Everything that a node needs to serve one version of an app. Immutable. Not a record, so that printing it
/// cannot reveal the secrets.</summary>
sealed class DeployedApp
{
    IReadOnlyList<AppLink> _links = [];
    IReadOnlyDictionary<string, string> _servicePasswords = new Dictionary<string, string>();

    public string Name => Manifest.Name;

    /// <summary>Distinguishes this app from a deleted one of the same name. Its data is stored under this.</summary>
    public required long Serial { get; init; }

    public required int Version { get; init; }

    /// <summary>Rises with every change of the app, including its secrets.</summary>
    public long Revision { get; init; }

    public required AppManifest Manifest { get; init; }

    public IReadOnlyList<EarlierSite> EarlierSites { get; init; } = [];

    /// <summary>Null unless it has or had a version that runs as processes.</summary>
    public ProcessPlan? Plan { get; init; }

    public bool IsDisabled { get; init; }

    /// <inheritdoc cref="AppRow.IsRestored"/>
    public bool IsRestored { get; init; }

    /// <inheritdoc cref="AppRow.Pool"/>
    public string? Pool { get; init; }

    /// <summary>Host names that belong to the app rather than to a version.</summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    public IEnumerable<string> Hosts => Manifest.Http.Hosts.Union(Domains);

    /// <inheritdoc cref="AppRow.Redirects"/>
    public IReadOnlyDictionary<string, string>? Redirects { get; init; }

    public bool IsInMaintenance { get; init; }

    /// <summary>False if the operator keeps them out, so that an error is no failure.</summary>
    public bool TakesVisitors => !IsDisabled && !IsInMaintenance;

    /// <summary>The HTML of its own pages, by the names in <see cref="AppPages"/>; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Pages { get; init; }

    /// <summary>Of the password that visitors need; null for none.</summary>
    public string? PasswordHash { get; init; }

    public IReadOnlyDictionary<string, string> Secrets { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="AppRow.Links"/>
    public IReadOnlyList<AppLink> Links { get => _links; init => _links = value; }

    /// <summary>Those of its own add-ons and of linked ones, by app. One is empty until its primary has shared it.
    /// </summary>
    public IReadOnlyDictionary<string, string> ServicePasswords
    {
        get => _servicePasswords;
        init => _servicePasswords = value;
    }

    /// <summary>They name the commit and the branch of this version, if it has any.</summary>
    public IReadOnlyDictionary<string, string> SourceVariables { get; init; } = new Dictionary<string, string>();

    /// <summary>See <see cref="AppAwsVariables"/>. Null on a member, which can compute them.</summary>
    public IReadOnlyDictionary<string, string>? AwsVariables { get; init; }

    /// <summary>The user as whom the app acts.</summary>
    public required AccessKeyOwner User { get; init; }

    /// <summary>A receipt is verified with only the version's own variables.</summary>
    public AppProgram Program => field ??= new(Manifest, Manifest.HasReceipts ? Secrets
        : Secrets.UnionBy(SourceVariables.ExceptBy(Manifest.Vars.Keys, one => one.Key), one => one.Key).ToDictionary());

    /// <summary>This version with the links and passwords of a later revision.</summary>
    public DeployedApp WithLinksOf(DeployedApp current)
    {
        var copy = (DeployedApp)MemberwiseClone();
        (copy._links, copy._servicePasswords) = (current.Links, current.ServicePasswords);
        return copy;
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The conditions of a deploy.</summary>
sealed record DeployOptions
{
    /// <summary>Fails with <see cref="AppCalls.AppExists"/> if there is such an app.</summary>
    public bool MustBeNew { get; init; }

    /// <summary>Fails with <see cref="AppCalls.RevisionChanged"/> unless the app has this revision.</summary>
    public long? ExpectedRevision { get; init; }

    /// <summary>The Lambda operation that the deployer must be allowed on the app. The default is CreateFunction for
    /// a new app, and otherwise UpdateFunctionCode.</summary>
    public string? Action { get; init; }

    /// <summary>The ARN of the event source mapping that it changes, which policies may name instead.</summary>
    public string? Mapping { get; init; }

    /// <summary>For a copy of a process app: its release command is skipped, and its workers are scaled to 0.</summary>
    public bool IsBranch { get; init; }

    /// <summary>The name of the pool that the deployer has chosen, as typed; null keeps the app's.</summary>
    public string? Pool { get; init; }

    /// <summary>The id of the instance whose files go into the volume's new folders; null for none.</summary>
    public long? TakesFilesOf { get; init; }

    /// <inheritdoc cref="AppVersionRow.Project"/>
    public IReadOnlyList<string>? Project { get; init; }

    /// <summary>For a new app from a backup. Its release command is skipped.</summary>
    public RestoredSettings? Restored { get; init; }

    /// <inheritdoc cref="AppVersionRow.PromotedFrom"/>
    public string? PromotedFrom { get; init; }

    /// <summary>Null unless a member's build deploys it.</summary>
    public BuildClaim? Build { get; init; }
}

/// <summary>An app with its live manifest.</summary>
sealed record AppSummary(AppRow App, AppManifest Manifest);

/// <param name="Next">The token of the next page, if there is one.</param>
sealed record AppSummaryPage(IReadOnlyList<AppSummary> Apps, string? Next);

/// <param name="Versions">The oldest comes first.</param>
/// <param name="Secrets">Only their names.</param>
sealed record AppDescription(
    AppRow App, AppManifest Manifest, IReadOnlyList<AppVersionRow> Versions, IReadOnlyList<string> Secrets,
    int DeadLetters)
{
    /// <summary>See <see cref="InstanceSpecs.DatabaseWarning"/>.</summary>
    public string? DatabaseWarning { get; init; }
}

/// <summary>An app after a change, or as it was before its removal.</summary>
/// <param name="Notes">Sentences for the user, such as which queues were created.</param>
sealed record AppUpdate(AppRow App, AppManifest Manifest, IReadOnlyList<string> Notes)
{
    /// <summary>Whether the old or the new version has a bucket trigger.</summary>
    public bool AffectsBuckets { get; init; }

    /// <summary>If set, the change takes effect only if this rollout succeeds. See
    /// <see cref="ProcessCalls.GetRollout"/>.</summary>
    public long? Rollout { get; init; }
}

/// <summary>What has changed since a revision.</summary>
/// <param name="Revision">The argument for the next <see cref="AppCalls.Watch"/>.</param>
/// <param name="Changed">Each replaces the app of its name, which may have had another serial.</param>
/// <param name="Names">Null unless an app may have been removed. Then every app that is not listed is gone.</param>
/// <param name="HasMore">The page was full.</param>
sealed record AppChanges(long Revision, IReadOnlyList<DeployedApp> Changed, IReadOnlySet<string>? Names, bool HasMore);

/// <summary>The JSON form of the registry's rows and messages. Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DeployOptions))]
[JsonSerializable(typeof(AccessChange))]
[JsonSerializable(typeof(AppSummaryPage))]
[JsonSerializable(typeof(AppDescription))]
[JsonSerializable(typeof(AppUpdate))]
[JsonSerializable(typeof(PoolFit))]
[JsonSerializable(typeof(UpgradeMark))]
[JsonSerializable(typeof(UploadLease))]
[JsonSerializable(typeof(FileReferences))]
[JsonSerializable(typeof(DeletionBatch))]
[JsonSerializable(typeof(Dictionary<string, string>))]
sealed partial class RegistryJson : JsonSerializerContext
{
    public static JsonObject ToNode<T>(T value)
        => JsonSerializer.SerializeToNode(value, typeof(T), Default)!.AsObject();

    public static T From<T>(JsonNode? node) => (T)node.Deserialize(typeof(T), Default)!;

    public static T From<T>(Input input) => (T)JsonSerializer.Deserialize(input.ToString(), typeof(T), Default)!;
}

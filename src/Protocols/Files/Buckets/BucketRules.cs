using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>What becomes of an object that is replaced or deleted.</summary>
enum Versioning
{
    /// <summary>It is gone.</summary>
    Never,

    /// <summary>It stays as an older version.</summary>
    Enabled,

    /// <summary>Versions with an id stay; what is written replaces the version <c>null</c>.</summary>
    Suspended,
}

/// <summary>A bucket's public access block.</summary>
/// <param name="RefusesPolicy">BlockPublicPolicy: a public policy cannot be set.</param>
/// <param name="Restricts">RestrictPublicBuckets: a public policy gives anonymous callers no access.</param>
sealed record AccessBlock(bool RefusesPolicy, bool Restricts)
{
    public static AccessBlock Parse(string text)
    {
        var root = SettingXml.Parse(text, "PublicAccessBlockConfiguration")
            .Only("BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets");
        return new AccessBlock(root.Flag("BlockPublicPolicy"), root.Flag("RestrictPublicBuckets"));
    }
}

/// <summary>A bucket's default server-side encryption.</summary>
/// <param name="Key">Id, ARN or alias of a key of the key service; null for the cluster key alone.</param>
sealed record DefaultEncryption(string? Key)
{
    public const string Plain = "AES256", Named = "aws:kms";

    internal bool HasBucketKey { get; init; }

    internal bool BlocksCustomerKeys { get; init; }

    public static DefaultEncryption Parse(string text)
    {
        const string Element = "ApplyServerSideEncryptionByDefault";
        var options = SettingXml.Parse(text, "ServerSideEncryptionConfiguration").Only("Rule").One("Rule")
            ?.Only(Element, "BucketKeyEnabled", "BlockedEncryptionTypes");
        var rule = options?.One(Element) ?? throw SettingXml.Malformed($"a Rule with {Element} is needed");
        var key = rule.Only("SSEAlgorithm", "KMSMasterKeyID").Word("KMSMasterKeyID") is { Length: > 0 } id ? id : null;
        return (rule.Choice("SSEAlgorithm", Plain, Named), key) switch
        {
            (Named, null) => throw SettingXml.NotOffered($"{Named} without a KMS key id"),
            (Plain, not null) => throw SettingXml.Invalid($"KMSMasterKeyID requires the SSEAlgorithm {Named}"),
            _ => new DefaultEncryption(key)
            {
                HasBucketKey = options.Word("BucketKeyEnabled") == "true",
                BlocksCustomerKeys = options.Descendants()
                    .Any(static one => one.Name.LocalName == "EncryptionType" && one.Value.Trim() == "SSE-C"),
            },
        };
    }
}

/// <summary>A bucket's parsed configuration. Immutable.</summary>
sealed class BucketRules
{
    /// <param name="bucket">Its name.</param>
    /// <param name="settings">Texts by their property.</param>
    public BucketRules(string bucket, IReadOnlyDictionary<Bytes32, string> settings)
    {
        Settings = settings;
        Policy = Read(Vocabulary.Policy, text => BucketPolicy.Load(text, bucket));
        AccessBlock = Read(Vocabulary.AccessBlock, AccessBlock.Parse);
        Lifecycle = Read(Vocabulary.Lifecycle, Lifecycle.Parse);
        Lock = Read(Vocabulary.Lock, ObjectLock.Parse);
        Encryption = Read(Vocabulary.Encryption, DefaultEncryption.Parse);
        Events = Read(Vocabulary.Events, Notifications.Parse) ?? [];
        Triggers = Read(Vocabulary.AppTriggers, TriggerPrefixes.Parse) ?? TriggerPrefixes.None;
        Relay = Read(Vocabulary.Relay, SpaceRelaySettings.Parse);
        AllEvents = [.. Events, .. Triggers.Prefixes.Select(Notification.ForApps)];
        // Object lock wins over a concurrent suspension of versioning on another node.
        Versioning = Lock is not null ? Versioning.Enabled : TextOf(Vocabulary.Versioning) switch
        {
            null => Versioning.Never,
            nameof(Versioning.Suspended) => Versioning.Suspended,
            _ => Versioning.Enabled,
        };
    }

    public static BucketRules None { get; } = new("", AtomFact.NoSettings);

    public BucketPolicy? Policy { get; }

    public AccessBlock? AccessBlock { get; }

    public Versioning Versioning { get; }

    public Lifecycle? Lifecycle { get; }

    public ObjectLock? Lock { get; }

    public DefaultEncryption? Encryption { get; }

    public IReadOnlyList<Notification> Events { get; }

    internal TriggerPrefixes Triggers { get; }

    internal SpaceRelaySettings? Relay { get; }

    /// <summary>The stored texts, by their property.</summary>
    internal IReadOnlyDictionary<Bytes32, string> Settings { get; }

    /// <summary>The user's notification rules, and those for the triggers of apps.</summary>
    internal IReadOnlyList<Notification> AllEvents { get; }

    public string? TextOf(Bytes32 property) => !Settings.TryGetValue(property, out var text) ? null
        : property == Vocabulary.Policy ? StoredPolicy.Decode(text).Document : text;

    /// <param name="own">The decision of the user's own policies.</param>
    /// <param name="access">The request.</param>
    public bool Allows(PolicyDecision own, AccessRequest access)
        => Decide(new Decision(own), access.ToRequest()).IsAllowed;

    internal Decision Decide(PolicyRequest request) => Decide(PolicyEngine.JudgeOwn(request), request);

    Decision Decide(Decision own, PolicyRequest request)
        => request.Requester.Principal is null && AccessBlock is { Restricts: true } && Policy is { IsPublic: true }
            ? new Decision(PolicyDecision.Deny, "the public access block of the bucket restricts its public policy")
            : BucketPolicy.Decide(Policy, own, request);

    /// <summary>Validates a setting and returns the text to store; null removes the setting.</summary>
    /// <exception cref="Refusal">It is invalid or conflicts with another setting.</exception>
    public string? Checked(string bucket, Bytes32 property, string? text)
    {
        if (property == Vocabulary.Versioning)
            return text is not (nameof(Versioning.Enabled) or nameof(Versioning.Suspended))
                ? throw SettingXml.Malformed("Status must be Enabled or Suspended")
                : Lock is null || text == nameof(Versioning.Enabled) ? text
                : throw new Refusal("InvalidBucketState", "a bucket with object lock cannot suspend versioning");
        if (property == Vocabulary.Lock)
            return Valid(text ?? "", ObjectLock.Parse) is var valid && Versioning == Versioning.Enabled ? valid
                : throw new Refusal("InvalidBucketState", "object lock needs versioning; enable that first");
        return text is null ? null
            : property == Vocabulary.Policy
                ? BucketPolicy.Parse(StoredPolicy.Decode(text).Document, bucket).IsPublic
                    && AccessBlock is { RefusesPolicy: true }
                    ? throw new Refusal(Refusal.Denied, "the public access block of the bucket refuses a public policy")
                    : text
            : property == Vocabulary.AccessBlock ? Valid(text, AccessBlock.Parse)
            : property == Vocabulary.Encryption ? Valid(text, DefaultEncryption.Parse)
            : property == Vocabulary.Ownership ? OwnershipControls.Normal(text)
            : property == Vocabulary.Lifecycle ? Valid(Lifecycle.Normal(text), Lifecycle.Parse)
            : property == Vocabulary.Events ? Valid(Notifications.Normal(text), Notifications.Parse)
            : text;
    }

    static string? Valid<T>(string? text, Func<string, T> parse)
    {
        if (text is not null)
            parse(text);
        return text;
    }

    // Settings are validated when written. An invalid one from a faulty member must not stop the object store.
    T? Read<T>(Bytes32 property, Func<string, T> parse)
        where T : class
    {
        try
        {
            return Settings.TryGetValue(property, out var text) ? parse(text) : null;
        }
        catch (Refusal)
        {
            return null;
        }
    }
}

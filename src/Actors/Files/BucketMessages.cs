using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>The result of a fenced write of a bucket.</summary>
interface IBucketReply;

/// <summary>Makes a bucket. Answer: <see cref="BucketCreated"/> after a majority has journalled it.</summary>
sealed record CreateBucket(string Bucket) : IFilesRequest<BucketCreated>
{
    /// <summary>Enables versioning and object lock.</summary>
    public bool HasLock { get; init; }

    /// <summary>Settings that are written atomically with the bucket.</summary>
    internal IReadOnlyList<SetBucket> Settings { get; init; } = [];
}

sealed record BucketCreated(string Bucket, Instant Created) : IBucketReply;

/// <summary>Removes an empty bucket. Answer: <see cref="BucketDeleted"/>.</summary>
sealed record DeleteBucket(string Bucket) : IFilesRequest<BucketDeleted>;

sealed record BucketDeleted(string Bucket) : IBucketReply;

/// <summary>Asks whether a bucket exists. Answer: <see cref="BucketInfo"/>.</summary>
sealed record HeadBucket(string Bucket) : IFilesRequest<BucketInfo>, IForwardableRead
{
    /// <summary>For a bucket without a policy the answer may be stale by up to <see cref="LagMax"/>, which saves a busy
    /// node the quorum read.</summary>
    public bool MayLag { get; init; }

    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }

    public static TimeSpan LagMax => TimeSpan.FromSeconds(1);
}

/// <summary>A bucket and when it was made.</summary>
sealed record BucketInfo(string Name, Instant Created)
{
    /// <summary>A <see cref="TagList"/>; null when none were set.</summary>
    public string? Tags { get; init; }

    /// <summary>The CORS configuration as the client sent it; null if none is set.</summary>
    public string? Cors { get; init; }

    public BucketRules Rules { get; init; } = BucketRules.None;

    public string? TextOf(BucketSetting setting) => Rules.TextOf(setting.Property());
}

/// <summary>The kinds of bucket configuration.</summary>
enum BucketSetting
{
    Tags,

    /// <summary>Which web pages may use it.</summary>
    Cors,
    Policy,
    AccessBlock,
    Versioning,
    Lifecycle,
    Lock,
    Events,
    Encryption,
    Ownership,
}

static class BucketSettings
{
    /// <summary>The bucket register that stores the setting.</summary>
    public static Bytes32 Property(this BucketSetting setting) => setting switch
    {
        BucketSetting.Tags => Vocabulary.Tags,
        BucketSetting.Cors => Vocabulary.Cors,
        BucketSetting.Policy => Vocabulary.Policy,
        BucketSetting.AccessBlock => Vocabulary.AccessBlock,
        BucketSetting.Versioning => Vocabulary.Versioning,
        BucketSetting.Lifecycle => Vocabulary.Lifecycle,
        BucketSetting.Lock => Vocabulary.Lock,
        BucketSetting.Events => Vocabulary.Events,
        BucketSetting.Encryption => Vocabulary.Encryption,
        BucketSetting.Ownership => Vocabulary.Ownership,
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}

/// <summary>Changes a bucket setting. Answer: <see cref="BucketSet"/> after a majority has journalled it.</summary>
/// <param name="Bucket">The bucket's name.</param>
/// <param name="Setting">The setting to change.</param>
/// <param name="Text">At most <see cref="FilesLimits.SettingBytesMax"/> of UTF-8; null removes the setting.</param>
sealed record SetBucket(string Bucket, BucketSetting Setting, string? Text) : IFilesRequest<BucketSet>
{
    /// <summary>Replaces the text. It is applied under the bucket's lock, so concurrent changes are all kept.</summary>
    internal TagChange? TagChange { get; init; }
}

sealed record BucketSet(string Bucket) : IBucketReply;

/// <summary>Asks for all buckets. Answer: <see cref="BucketList"/>.</summary>
sealed record ListBuckets : IFilesRequest<BucketList>, IForwardableRead
{
    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }
}

/// <summary>An eventual read is served from local state, without a quorum read. This asks how stale that state
/// is.</summary>
sealed record GetStaleness : IFilesRequest<Staleness>;

/// <param name="Frames">Slots since the node last caught up with a majority; null while it reads its journal.</param>
sealed record Staleness(long? Frames);

/// <summary>All buckets by the UTF-8 bytes of their names.</summary>
sealed record BucketList(IReadOnlyList<BucketInfo> Items);

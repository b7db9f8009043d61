using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Buckets;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Os;

/// <summary>Makes a bucket. Answer: <see cref="BucketCreated"/> after a majority has journalled it.</summary>
public sealed record CreateBucket(string Bucket)
{
    /// <summary>It keeps versions, and they can be locked.</summary>
    public bool HasLock { get; init; }
}

public sealed record BucketCreated(string Bucket, Instant Created);

/// <summary>Removes an empty bucket. Answer: <see cref="BucketDeleted"/>.</summary>
public sealed record DeleteBucket(string Bucket);

public sealed record BucketDeleted(string Bucket);

/// <summary>Asks whether a bucket exists. Answer: <see cref="BucketInfo"/>.</summary>
public sealed record HeadBucket(string Bucket)
{
    /// <summary>For a bucket without a policy the answer may be as it was <see cref="LagMax"/> ago: a busy node then
    /// need not ask the others.</summary>
    public bool MayLag { get; init; }

    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }

    public static TimeSpan LagMax => TimeSpan.FromSeconds(1);
}

/// <summary>A bucket and when it was made.</summary>
public sealed record BucketInfo(string Name, Instant Created)
{
    /// <summary>A <see cref="TagList"/>; null when none were set.</summary>
    public string? Tags { get; init; }

    /// <summary>As it was given; null when nothing was set.</summary>
    public string? Cors { get; init; }

    public BucketRules Rules { get; init; } = BucketRules.None;

    public string? TextOf(BucketSetting setting) => Rules.TextOf(setting.Property());
}

/// <summary>What can be set for a bucket.</summary>
public enum BucketSetting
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
}

public static class BucketSettings
{
    /// <summary>The register of the bucket that has it.</summary>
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
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}

/// <summary>Sets something for a bucket. Answer: <see cref="BucketSet"/> after a majority has journalled it.</summary>
/// <param name="Bucket">Which.</param>
/// <param name="Setting">What.</param>
/// <param name="Text">At most <see cref="FilesLimits.SettingBytesMax"/> of UTF-8; null takes it away.</param>
public sealed record SetBucket(string Bucket, BucketSetting Setting, string? Text);

public sealed record BucketSet(string Bucket);

/// <summary>Asks for all buckets. Answer: <see cref="BucketList"/>.</summary>
public sealed record ListBuckets
{
    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }
}

/// <summary>An eventual read is answered from what this node has, without asking the others. This asks how old that is.
/// </summary>
public sealed record GetStaleness;

/// <param name="Frames">Slots since the node last caught up with a majority; null while it reads its journal.</param>
public sealed record Staleness(long? Frames);

/// <summary>All buckets by the UTF-8 bytes of their names.</summary>
public sealed record BucketList(IReadOnlyList<BucketInfo> Items);

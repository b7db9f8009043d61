using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>A read that another member answers while this one lags.</summary>
interface IForwardableRead;

/// <summary>An object as its File vertex describes it.</summary>
/// <param name="Bucket">Its bucket.</param>
/// <param name="Key">Its key.</param>
/// <param name="Size">Bytes of plaintext.</param>
/// <param name="ETag">32 hex digits (MD5 of the plaintext), without quotes; for an object of n parts those of MD5 over
/// the binary MD5s of the parts, and <c>-n</c>.</param>
/// <param name="ContentType">MIME type, as stored.</param>
/// <param name="Modified">When it was completed.</param>
/// <param name="Metadata">User metadata, and notes
/// (<see cref="Protocols.Files.Objects.ObjectRules.NotePrefix"/>).</param>
/// <param name="FileAddress">Data address of the File vertex; names this version of the object.</param>
/// <param name="BlockCount">Blocks of 1 MiB, the last one of each part shorter; 0 for an empty object.</param>
/// <param name="PartSizes">Bytes of each part of a multipart object, in order: a part begins a new block. Null for an
/// object of one piece, and in listings.</param>
sealed record ObjectInfo(
    string Bucket, string Key, ulong Size, string ETag, string ContentType, Instant Modified,
    IReadOnlyDictionary<string, string> Metadata, Bytes32 FileAddress, uint BlockCount,
    IReadOnlyList<ulong>? PartSizes = null)
{
    /// <summary>A <see cref="Protocols.Files.Objects.TagList"/> that was set since the object was made; null when none
    /// was. </summary>
    public string? Tags { get; init; }

    /// <summary>The id of this version; null in a bucket that never kept versions.</summary>
    public string? Version { get; init; }

    public bool IsLatest { get; init; } = true;

    /// <summary>It is a delete marker.</summary>
    public bool IsMarker { get; init; }

    public Retention? Retention { get; init; }

    /// <summary>ON or OFF; null if never set.</summary>
    public string? LegalHold { get; init; }

    /// <summary>When the bucket's lifecycle expires it; null for never, and in listings.</summary>
    public Expiry? Expiry { get; init; }

    /// <summary>Set by the caller before it reads the blocks of an SSE-KMS object.</summary>
    public DataKey? DataKey { get; init; }
}

/// <summary>Asks for an object's description. Answer: <see cref="ObjectInfo"/>.</summary>
sealed record HeadObject(string Bucket, string Key) : IFilesRequest<ObjectInfo>, IForwardableRead
{
    /// <summary>The id of a version; null for the current object.</summary>
    public string? Version { get; init; }

    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }
}

/// <summary>Replaces the tags of an object. Answer: <see cref="TagsSet"/> after a majority has journalled it.</summary>
/// <param name="Bucket">The bucket's name.</param>
/// <param name="Key">The object's key.</param>
/// <param name="Tags">A <see cref="Protocols.Files.Objects.TagList"/>; may be empty.</param>
sealed record SetTags(string Bucket, string Key, string Tags) : IFilesRequest<TagsSet>
{
    /// <summary>The id of a version; null for the current object.</summary>
    public string? Version { get; init; }

    /// <summary>For the events of the bucket.</summary>
    public Cause Cause { get; init; } = Cause.Node;
}

sealed record TagsSet(string Bucket, string Key)
{
    /// <inheritdoc cref="ObjectInfo.Version"/>
    public string? Version { get; init; }
}

/// <summary>Sets how long a version cannot be deleted. Answer: <see cref="ObjectInfo"/>.</summary>
/// <param name="Bucket">A bucket with object lock.</param>
/// <param name="Key">The object's key.</param>
/// <param name="Version">Null for the current object.</param>
/// <param name="Retention">Null removes the retention.</param>
/// <param name="Bypasses">The caller bypasses governance-mode retention.</param>
sealed record SetRetention(string Bucket, string Key, string? Version, Retention? Retention, bool Bypasses)
    : IFilesRequest<ObjectInfo>;

/// <summary>Sets or lifts a legal hold, which prevents deletion. Answer: <see cref="ObjectInfo"/>.</summary>
sealed record SetLegalHold(string Bucket, string Key, string? Version, bool IsOn) : IFilesRequest<ObjectInfo>;

/// <summary>Reads one block of an object. Answer: <see cref="BlockRead"/>.</summary>
/// <param name="Info">From <see cref="HeadObject"/>: the version to read, also when the key has a newer one.</param>
/// <param name="Number">0 to BlockCount - 1.</param>
sealed record ReadBlock(ObjectInfo Info, uint Number) : IFilesRequest<BlockRead>, IForwardableRead
{
    /// <summary>For the first read of a download: how many blocks follow. It fails if one of them is known to be
    /// unreadable, because a later failure can only abort the response.</summary>
    internal int Following { get; init; }
}

sealed record BlockRead(uint Number, ReadOnlyMemory<byte> Plaintext)
{
    /// <summary>The pooled buffer of a large block. The reader may return it, once, when done.</summary>
    public LentBytes? Lent { get; init; }
}

/// <summary>A forwarded <see cref="ReadBlock"/>. Neither the plaintext nor a data key leaves a node.</summary>
sealed record ReadEncryptedBlock(Bytes32 File, uint Number) : IFilesRequest<EncryptedBlock>, IForwardableRead;

/// <param name="InAttempt">The block's number in the attempt that uploaded it.</param>
sealed record EncryptedBlock(
    ReadOnlyMemory<byte> WrappedKey, UInt128 Attempt, uint InAttempt, ReadOnlyMemory<byte> Blob);

/// <summary>Deletes an object (with a delete marker in a versioned bucket), or one version permanently. Answer:
/// <see cref="ObjectDeleted"/>, even if it did not exist.</summary>
sealed record DeleteObject(string Bucket, string Key) : IFilesRequest<ObjectDeleted>
{
    /// <summary>What must be true of the object.</summary>
    public ObjectCondition Condition { get; init; } = ObjectCondition.None;

    /// <summary>The id of a version; null for the current object.</summary>
    public string? Version { get; init; }

    /// <summary>The caller bypasses governance-mode retention.</summary>
    public bool Bypasses { get; init; }

    /// <summary>For the events of the bucket.</summary>
    public Cause Cause { get; init; } = Cause.Node;
}

sealed record ObjectDeleted(string Bucket, string Key)
{
    /// <summary>The id of the delete marker that was created or removed, if any.</summary>
    public string? Marker { get; init; }
}

/// <summary>Lists keys in order of their UTF-8 bytes. Answer: <see cref="ObjectPage"/>.</summary>
/// <param name="Bucket">An existing bucket.</param>
/// <param name="Prefix">Only keys that begin with it; may be empty.</param>
/// <param name="Delimiter">Keys that have it after the prefix are rolled up; may be empty.</param>
/// <param name="StartAfter">Only keys (and rolled-up prefixes) after it; may be empty.</param>
/// <param name="Max">Items and prefixes together, 0 to 1,000.</param>
sealed record ListObjects(string Bucket, string Prefix, string Delimiter, string StartAfter, int Max)
    : IFilesRequest<ObjectPage>, IForwardableRead
{
    /// <inheritdoc cref="GetStaleness"/>
    public bool IsEventual { get; init; }
}

/// <summary>A page of a listing. To go on, ask again with StartAfter = <paramref name="NextStartAfter"/>.</summary>
sealed record ObjectPage(
    IReadOnlyList<ObjectInfo> Items, IReadOnlyList<string> CommonPrefixes, bool IsTruncated, string NextStartAfter);

/// <summary>Lists versions and delete markers: keys as in <see cref="ListObjects"/>, each from its newest version on.
/// Answer: <see cref="VersionList"/>.</summary>
/// <param name="Keys">The keys to list.</param>
/// <param name="AfterVersion">If set, the page starts after this version of the key StartAfter.</param>
sealed record ListVersions(ListObjects Keys, string AfterVersion) : IFilesRequest<VersionList>, IForwardableRead;

/// <summary>To go on, ask again with AfterVersion = <paramref name="NextVersion"/> too.</summary>
sealed record VersionList(ObjectPage Page, string NextVersion);

/// <summary>Asks where an object is stored. Answer: <see cref="ObjectStat"/>.</summary>
sealed record StatObject(string Bucket, string Key) : IFilesRequest<ObjectStat>
{
    /// <summary>The id of a version; null for the current object.</summary>
    public string? Version { get; init; }
}

/// <summary>An object's vertices, shards and who holds them.</summary>
sealed record ObjectStat(ObjectInfo Info, Bytes32 FileVertex, uint FileShardId, IReadOnlyList<BlockStat> Blocks);

/// <param name="Number">The block's index in the object.</param>
/// <param name="Address">Data address of the Block vertex.</param>
/// <param name="Size">Bytes of plaintext.</param>
/// <param name="ShardId">The shard of the vertex.</param>
/// <param name="Holders">Consensus addresses of the members known to hold the vertex and its bytes.</param>
sealed record BlockStat(
    uint Number, Bytes32 Address, uint Size, uint ShardId, IReadOnlyList<Bytes32> Holders)
{
    internal Protocols.Admin.BlockStripeView? Stripe { get; init; }
}

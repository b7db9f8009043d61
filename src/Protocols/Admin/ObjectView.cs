using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An item of <c>GET /api/v1/buckets</c>.</summary>
sealed record BucketView(string Name, Instant Created)
{
    /// <summary>Enabled or Suspended; null where versions were never kept.</summary>
    public string? Versioning { get; init; }

    /// <summary>Whether the bucket policy grants public access; null without a policy.</summary>
    public bool? IsPublic { get; init; }

    /// <summary>The names of the configured settings; null if there are none.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    /// <summary>The settings' documents, returned by <c>GET /api/v1/bucket?name=</c>.</summary>
    public IReadOnlyDictionary<string, string>? Documents { get; init; }
}

/// <summary>What <c>POST /api/v1/storage/expire</c> deleted.</summary>
sealed record ExpiredView(long Versions, long Uploads);

/// <summary>An item of <c>GET /api/v1/objects</c>, and the answer to a stored object.</summary>
sealed record ObjectView
{
    public required string Bucket { get; init; }

    public required string Key { get; init; }

    public ulong Size { get; init; }

    /// <summary>Without quotes.</summary>
    public string Etag { get; init; } = "";

    public string ContentType { get; init; } = "";

    public Instant Modified { get; init; }

    /// <summary>Data address of the File vertex.</summary>
    public Bytes32 FileAddress { get; init; }

    public uint Blocks { get; init; }

    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    /// <summary>Null, like the two below, in a bucket that never kept versions.</summary>
    public string? Version { get; init; }

    public bool? IsLatest { get; init; }

    public bool? IsDeleteMarker { get; init; }

    /// <summary>GOVERNANCE or COMPLIANCE; null without a retention.</summary>
    public string? LockMode { get; init; }

    public Instant? RetainUntil { get; init; }

    public bool? LegalHold { get; init; }

    /// <summary>When a lifecycle rule expires the object; omitted in listings.</summary>
    public Instant? Expires { get; init; }

    /// <summary>The ARN of the KMS key that encrypts the object.</summary>
    public string? KmsKey { get; init; }
}

/// <summary>A page of objects. For the next page, pass <paramref name="Next"/> as <c>after</c>.</summary>
sealed record ObjectListView(
    IReadOnlyList<ObjectView> Items, IReadOnlyList<string> Prefixes, bool IsTruncated, string Next)
{
    /// <summary>For <c>GET /api/v1/versions</c>: also pass this as <c>afterVersion</c> for the next page.</summary>
    public string? NextVersion { get; init; }
}

/// <summary>Where an object is stored: <c>GET /api/v1/object?bucket=&amp;key=&amp;stat</c>.</summary>
sealed record ObjectStatView
{
    public required ObjectView Object { get; init; }

    /// <summary>Address of the File vertex.</summary>
    public Bytes32 FileVertex { get; init; }

    public uint FileShardId { get; init; }

    public IReadOnlyList<BlockView> Blocks { get; init; } = [];

    /// <summary>The sizes of the parts of a multipart upload, on which its ETag depends; otherwise null.</summary>
    public IReadOnlyList<ulong>? PartSizes { get; init; }
}

/// <param name="Number">The block's index in the object.</param>
/// <param name="Address">Data address of the Block vertex.</param>
/// <param name="Size">Bytes of plaintext.</param>
/// <param name="ShardId">The shard of the vertex.</param>
/// <param name="Holders">Consensus addresses of the members known to hold it.</param>
/// <param name="HolderNames">Their names, empty where unknown; same order.</param>
sealed record BlockView(
    uint Number, Bytes32 Address, uint Size, uint ShardId, IReadOnlyList<Bytes32> Holders,
    IReadOnlyList<string> HolderNames)
{
    /// <summary>The stripe that has the block, if any. Members then release their copies.</summary>
    public BlockStripeView? Stripe { get; init; }
}

/// <param name="Id">Data address of the Stripe vertex.</param>
/// <param name="Code">Its erasure code, such as 4/6.</param>
/// <param name="Holders">The name of each piece's holder, whether it is reachable or not.</param>
sealed record BlockStripeView(Bytes32 Id, string Code, IReadOnlyList<string> Holders);

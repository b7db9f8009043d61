using System.Text;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>Types, properties, roles and addresses of files in the hypergraph. <c>os:</c> names are canonical,
/// <c>osx:</c> ones are this project's.</summary>
static class Vocabulary
{
    public const string OsPrefix = "urn:quilactors:os#";
    public const string OsxPrefix = "urn:quilactors:os-ext#";

    public const string File = OsPrefix + "File";
    public const string Block = OsPrefix + "Block";
    public const string Bucket = OsxPrefix + "Bucket";

    /// <summary>The name vertex of an object, at an address derived from bucket and key. Its register
    /// <see cref="Current"/> points to the key's File.</summary>
    public const string ObjectName = OsxPrefix + "ObjectName";
    public const string FileBlocks = OsxPrefix + "FileBlocks";

    /// <summary>A bucket event that has not been delivered to its queue yet.</summary>
    public const string BucketEvent = OsxPrefix + "BucketEvent";

    /// <summary>The vertices of storage on holders.</summary>
    internal const string Stripe = OsxPrefix + "Stripe", Holder = OsxPrefix + "Holder", Pin = OsxPrefix + "Pin",
        Storage = OsxPrefix + "Storage", StorageMarket = OsxPrefix + "StorageMarket",
        Amendment = OsxPrefix + "Amendment", Voucher = OsxPrefix + "Voucher";

    public const uint RoleFile = 0;
    public const uint RoleBlock = 1;
    public const uint RoleExtent = 2;

    /// <summary>Blocks or extents of one edge; with the file itself it has at most 4,095 members.</summary>
    public const int EdgeBlocksMax = HypergraphLimits.MembersMax - 1;

    /// <summary>Register of a bucket: when it was made (i64 ms since 1970), or nothing when it was deleted.</summary>
    public static readonly Bytes32 Created = Names.PropertyId(OsxPrefix + "created");

    /// <summary>Register of an object name: its File, or nothing.</summary>
    public static readonly Bytes32 Current = Names.PropertyId(OsxPrefix + "current");

    static readonly Bytes32 OsApp = new PrefixHash("QA/os/app/v1").Of(ReadOnlySpan<byte>.Empty);

    /// <summary>Register of a bucket or a File: its tags (<see cref="TagList"/>). A File without it has the tags given
    /// at upload.</summary>
    public static readonly Bytes32 Tags = Names.PropertyId(OsxPrefix + "tags");

    /// <summary>Register of a bucket: which web pages may use it, a CORSConfiguration of S3.</summary>
    public static readonly Bytes32 Cors = Names.PropertyId(OsxPrefix + "cors");

    /// <summary>Register of a bucket: who may do what with it, in JSON.</summary>
    public static readonly Bytes32 Policy = Names.PropertyId(OsxPrefix + "policy");

    /// <summary>Register of a bucket: a PublicAccessBlockConfiguration of S3.</summary>
    public static readonly Bytes32 AccessBlock = Names.PropertyId(OsxPrefix + "publicAccessBlock");

    /// <summary>Register of a bucket: Enabled or Suspended.</summary>
    public static readonly Bytes32 Versioning = Names.PropertyId(OsxPrefix + "versioning");

    /// <summary>Register of a bucket: a LifecycleConfiguration of S3.</summary>
    public static readonly Bytes32 Lifecycle = Names.PropertyId(OsxPrefix + "lifecycle");

    /// <summary>Register of a bucket: an ObjectLockConfiguration of S3.</summary>
    public static readonly Bytes32 Lock = Names.PropertyId(OsxPrefix + "objectLock");

    /// <summary>Register of a bucket: a NotificationConfiguration of S3.</summary>
    public static readonly Bytes32 Events = Names.PropertyId(OsxPrefix + "notification");

    /// <summary>Register of a bucket: the key prefixes for which apps have triggers.</summary>
    internal static readonly Bytes32 AppTriggers = Names.PropertyId(OsxPrefix + "appTriggers");

    /// <summary>Register of a bucket: the lease of its unfenced writes, in milliseconds.</summary>
    internal static readonly Bytes32 WriteLease = Names.PropertyId(OsxPrefix + "writeLease");

    /// <summary>A bucket's OwnershipControls document.</summary>
    internal static readonly Bytes32 Ownership = Names.PropertyId(OsxPrefix + "ownership");

    /// <summary>Text: the settings with which a bucket relays private spaces.</summary>
    internal static readonly Bytes32 Relay = Names.PropertyId(OsxPrefix + "relay");

    /// <summary>Register of a bucket: a ServerSideEncryptionConfiguration of S3.</summary>
    public static readonly Bytes32 Encryption = Names.PropertyId(OsxPrefix + "encryption");

    /// <summary>Register of a File: its <see cref="Files.Objects.VersionMark"/>.</summary>
    public static readonly Bytes32 Version = Names.PropertyId(OsxPrefix + "version");

    /// <summary>Register of a File: its <see cref="Files.Objects.Retention"/>, overriding that of the upload.</summary>
    public static readonly Bytes32 Retention = Names.PropertyId(OsxPrefix + "retention");

    /// <summary>Register of a File: ON or OFF, overriding the value given at upload.</summary>
    public static readonly Bytes32 LegalHold = Names.PropertyId(OsxPrefix + "legalHold");

    /// <summary>The application whose shards hold the files: H("QA/os/app/v1").</summary>
    public static Bytes32 App => OsApp;

    /// <summary>H("QA/os/bucket/v1" || lp(name)).</summary>
    public static Bytes32 BucketAddress(string bucket) => new PrefixHash("QA/os/bucket/v1").Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.Text(bucket);
    });

    /// <summary>H("QA/os/object/v1" || lp(bucket) || lp(key)).</summary>
    public static Bytes32 ObjectAddress(string bucket, string key) => new PrefixHash("QA/os/object/v1").Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.Text(bucket);
        writer.Text(key);
    });

    /// <summary>H("QA/os/file/v1" || upload id): each upload makes its own File.</summary>
    public static Bytes32 FileAddress(Bytes32 uploadId) => new PrefixHash("QA/os/file/v1").Of(uploadId.ToArray());

    /// <summary>UTF-8 byte count, for limits.</summary>
    public static int ByteCount(string text) => Encoding.UTF8.GetByteCount(text);

    /// <summary>Register of a File that descends from a conditional write. Whatever replaces the File must be fenced.
    /// </summary>
    internal static readonly Bytes32 Fenced = Names.PropertyId(OsxPrefix + "fenced");
}

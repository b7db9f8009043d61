using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Opens an upload. Nothing is visible under the key until <see cref="CompleteUpload"/> is answered. Answer:
/// <see cref="UploadBegun"/>.</summary>
/// <param name="Bucket">An existing bucket.</param>
/// <param name="Key">1 to 1,024 bytes of UTF-8.</param>
/// <param name="ContentType">MIME type, as the client gave it.</param>
/// <param name="Metadata">User metadata, at most 2 KiB of names and values together; and notes
/// (<see cref="ObjectRules.NotePrefix"/>).</param>
/// <param name="Multipart">The content comes in parts: no <see cref="StoreBlock"/> of this upload, but one
/// <see cref="BeginPart"/> per part, and <see cref="CompleteMultipart"/> at the end. Such an upload stands until it is
/// completed or aborted, also over restarts of the node.</param>
/// <remarks>Handled by <see cref="FilesManager.Begin"/>.</remarks>
sealed record BeginUpload(
    string Bucket, string Key, string ContentType, IReadOnlyDictionary<string, string> Metadata,
    bool Multipart = false) : IFilesRequest<UploadBegun>
{
    /// <summary>The precondition on the object being replaced, checked now and at completion. A multipart upload passes
    /// it with <see cref="CompleteMultipart"/> instead.</summary>
    public ObjectCondition Condition { get; init; } = ObjectCondition.None;

    /// <summary>For the events of the bucket.</summary>
    public Cause Cause { get; init; } = Cause.Node;

    /// <summary>Set for a single-part SSE-KMS or SSE-C upload.</summary>
    public DataKey? DataKey { get; init; }

    /// <summary>The id of the user or role against whose quota the object counts.</summary>
    internal string? Owner { get; init; }
}

sealed record UploadBegun(Bytes32 UploadId);

/// <summary>Stores one block of an upload. Answer: <see cref="BlockStored"/> once a majority of the replicas holds it
/// durably. At most <see cref="FilesLimits.BlocksInFlightMax"/> unanswered ones per upload; more are Busy.</summary>
/// <param name="UploadId">From <see cref="UploadBegun"/>.</param>
/// <param name="Number">The block's index in the object, from 0.</param>
/// <param name="Plaintext">1 to 1,048,576 bytes; only the last block of an object may be shorter than 1 MiB. The
/// buffer must stay unchanged until the answer.</param>
/// <remarks>Handled by <see cref="Files.UploadActor.Store(StoreBlock)"/>.</remarks>
sealed record StoreBlock(Bytes32 UploadId, uint Number, ReadOnlyMemory<byte> Plaintext)
    : IFilesRequest<BlockStored>
{
    /// <summary>The pooled buffer that starts with Plaintext, if the block may be encrypted in place. Null leaves the
    /// plaintext unchanged.</summary>
    public LentBytes? Lent { get; init; }

    /// <summary>The answer need not wait for the block's vertex. If writing that fails, so does the whole upload, so
    /// this suits senders that do not retry single blocks.</summary>
    internal bool MayDeferVertex { get; init; }

    /// <summary>Follows <see cref="FilesFailed.AwaitsRoom"/>. The buffer may have been encrypted in place.</summary>
    internal bool IsRepeated { get; init; }
}

sealed record BlockStored(uint Number);

/// <summary>A keep-alive, so that a slow sender's upload is not dropped as idle. Answer:
/// <see cref="UploadKept"/>.</summary>
sealed record KeepUpload(Bytes32 UploadId) : IFilesRequest<UploadKept>;

sealed record UploadKept(Bytes32 UploadId);

/// <summary>Makes the object visible. All its blocks must have been answered before. Answer: <see cref="ObjectStored"/>
/// after a majority has journalled the file, its hyperedge and the name; the same again when the answer was lost and
/// the question is repeated soon.</summary>
/// <param name="UploadId">From <see cref="UploadBegun"/>.</param>
/// <param name="Md5">16 bytes: MD5 of the whole plaintext, the object's ETag.</param>
/// <param name="Size">Bytes of plaintext; must match the stored blocks.</param>
/// <remarks>Handled by <see cref="Files.UploadActor.Complete"/>.</remarks>
sealed record CompleteUpload(Bytes32 UploadId, byte[] Md5, ulong Size) : IFilesRequest<ObjectStored>
{
    /// <summary>System metadata known only at completion. It replaces earlier entries of the same names.</summary>
    public IReadOnlyDictionary<string, string> Notes { get; init; } = FilesLimits.NoNotes;
}

sealed record ObjectStored(ObjectInfo Info);

/// <summary>Aborts an upload. Answer: <see cref="UploadAborted"/>.</summary>
sealed record AbortUpload(Bytes32 UploadId) : IFilesRequest<UploadAborted>;

sealed record UploadAborted(Bytes32 UploadId);

/// <summary>The object store's limits that gateways need to know.</summary>
static class FilesLimits
{
    /// <summary>Plaintext bytes of a block: 1 MiB. Every block but the last of an object has exactly this size.
    /// </summary>
    public const int BlockBytes = 1 << 20;

    public const int BlocksInFlightMax = 8;

    public const int KeyBytesMax = 1024;

    public const int MetadataBytesMax = ObjectRules.MetadataBytesMax;

    /// <summary>The most UTF-8 bytes of one bucket setting.</summary>
    public const int SettingBytesMax = 31 << 10;

    public static IReadOnlyDictionary<string, string> NoNotes { get; } = new Dictionary<string, string>();

    /// <summary>Largest page of a listing.</summary>
    public const int ListItemsMax = 1000;

    /// <summary>5 GiB: the largest object of one upload, and the largest part.</summary>
    public const ulong ObjectBytesMax = 5UL << 30;

    /// <summary>5 MiB: the least size of each part but the last.</summary>
    public const ulong PartBytesMin = 5UL << 20;

    /// <summary>Parts are numbered 1 to this.</summary>
    public const int PartsMax = 10_000;

    /// <summary>Largest page of a list of parts or uploads.</summary>
    public const int UploadItemsMax = 1000;
}

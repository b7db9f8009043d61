using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Opens an attempt to store one part. A part is an upload of its own inside the multipart upload: its id is
/// then used with <see cref="StoreBlock"/> (numbers from 0) and <see cref="AbortUpload"/> like any other, and
/// <see cref="CompletePart"/> ends it. Two attempts at one part may run at once: the one completed last counts. Answer:
/// <see cref="PartBegun"/>.</summary>
/// <param name="UploadId">Of a <see cref="BeginUpload"/> with Multipart.</param>
/// <param name="Part">1 to <see cref="FilesLimits.PartsMax"/>; need not be dense.</param>
/// <remarks>Handled by <see cref="Files.SharedUploadsActor.BeginAsync"/>.</remarks>
sealed record BeginPart(Bytes32 UploadId, uint Part) : IFilesRequest<PartBegun>
{
    /// <summary>Set only for an SSE-KMS upload.</summary>
    public DataKey? DataKey { get; init; }
}

sealed record PartBegun(Bytes32 PartUploadId);

/// <summary>Makes the attempt the part's content; an earlier one is dropped. All its blocks must have been answered
/// before. Answer: <see cref="PartStored"/>, journalled: the part is in <see cref="ListParts"/> and survives a restart.
/// </summary>
/// <param name="PartUploadId">From <see cref="PartBegun"/>.</param>
/// <param name="Md5">16 bytes: MD5 of the part's plaintext.</param>
/// <param name="Size">Bytes of plaintext; must match the stored blocks.</param>
/// <remarks>Handled by <see cref="Files.UploadActor.Complete"/>.</remarks>
sealed record CompletePart(Bytes32 PartUploadId, byte[] Md5, ulong Size) : IFilesRequest<PartStored>
{
    /// <summary>Opaque data that the gateway needs to complete the upload; at most <see cref="ChecksumBytesMax"/> of
    /// UTF-8.</summary>
    public string Checksum { get; init; } = "";

    public const int ChecksumBytesMax = 256;
}

sealed record PartStored(uint Part);

/// <summary>Joins the listed parts, in the order of their numbers, to the object and makes it visible; other parts are
/// dropped. The object's ETag is MD5 over the binary MD5s of the parts, and <c>-n</c>. Answer:
/// <see cref="ObjectStored"/>; the same again when the upload was completed before with the same parts.</summary>
/// <param name="UploadId">Of a <see cref="BeginUpload"/> with Multipart.</param>
/// <param name="Parts">Ascending part numbers, each with the MD5 that the client got.</param>
/// <remarks>Handled by <see cref="Files.SharedCompletion.RunAsync"/>.</remarks>
sealed record CompleteMultipart(Bytes32 UploadId, IReadOnlyList<PartReference> Parts)
    : IFilesRequest<ObjectStored>
{
    /// <summary>What must be true of the object that is replaced. If it fails, the upload stays open.</summary>
    public ObjectCondition Condition { get; init; } = ObjectCondition.None;

    /// <summary>For the events of the bucket.</summary>
    public Cause Cause { get; init; } = Cause.Node;

    /// <inheritdoc cref="CompleteUpload.Notes"/>
    public IReadOnlyDictionary<string, string> Notes { get; init; } = FilesLimits.NoNotes;

    /// <summary>Whether the File has the content of the listed parts.</summary>
    internal bool Describes(FileBody file) => Parts.All(static part => part.Md5.Length == 16)
        && ETags.OfParts(Parts.Select(static part => ETags.Number(part.Md5))) == file.Md5;
}

/// <param name="Part">Its number.</param>
/// <param name="Md5">16 bytes.</param>
sealed record PartReference(uint Part, byte[] Md5);

/// <summary>Asks for the completed parts of an upload. Answer: <see cref="PartList"/>.</summary>
/// <param name="UploadId">Of a <see cref="BeginUpload"/> with Multipart.</param>
/// <param name="After">Only parts above this number.</param>
/// <param name="Max">0 to <see cref="FilesLimits.UploadItemsMax"/>.</param>
sealed record ListParts(Bytes32 UploadId, uint After, int Max) : IFilesRequest<PartList>;

/// <summary>Parts by number, with the bucket and key of their upload.</summary>
sealed record PartList(string Bucket, string Key, IReadOnlyList<PartInfo> Items, bool IsTruncated)
{
    /// <summary>The metadata given when the upload began.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = FilesLimits.NoNotes;
}

/// <summary>A completed part.</summary>
sealed record PartInfo(uint Part, ulong Size, byte[] Md5, Instant Modified)
{
    /// <summary>From <see cref="CompletePart"/>.</summary>
    public string Checksum { get; init; } = "";
}

/// <summary>Asks for the open multipart uploads of a bucket, by key, then id. Answer: <see cref="UploadList"/>.
/// </summary>
sealed record ListUploads(string Bucket, string Prefix, int Max) : IFilesRequest<UploadList>
{
    /// <summary>The list starts after this key.</summary>
    internal string KeyMarker { get; init; } = "";

    /// <summary>If set, the list includes the uploads of <see cref="KeyMarker"/> that have a greater id.</summary>
    internal Bytes32? UploadIdMarker { get; init; }

    internal bool Includes(string key, Bytes32 uploadId) => key.StartsWith(Prefix, StringComparison.Ordinal)
        && (key == KeyMarker
            ? UploadIdMarker is { } marker && uploadId.CompareTo(marker) > 0
            : Utf8Order.Instance.Compare(key, KeyMarker) > 0);
}

sealed record UploadList(IReadOnlyList<UploadInfo> Items, bool IsTruncated);

/// <summary>An open multipart upload.</summary>
sealed record UploadInfo(Bytes32 UploadId, string Key, Instant Begun)
{
    internal IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];
}

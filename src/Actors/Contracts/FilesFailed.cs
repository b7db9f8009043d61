using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;

namespace QuilActors.Actors.Contracts;

/// <summary>Why an object store request failed. Each gateway maps it to its own error codes.</summary>
enum FilesError
{
    NoSuchBucket,
    NoSuchKey,
    NoSuchUpload,
    BucketAlreadyOwned,
    BucketNotEmpty,
    InvalidBucketName,
    InvalidKey,

    /// <summary>A block of the wrong size, out of range, or stored twice with other bytes.</summary>
    InvalidBlock,

    /// <summary>No majority of the shard's replicas answered in time. What was journalled here stays and is replicated
    /// later: repeating the request is safe.</summary>
    NoQuorum,

    /// <summary>A limit of work in flight is reached; try again.</summary>
    Busy,
    DiskFull,

    /// <summary>Stored bytes do not match their hash, and no replica could repair them.</summary>
    Integrity,
    TooLarge,

    /// <summary>A listed part was not stored, or has another MD5.</summary>
    InvalidPart,

    /// <summary>The list of parts is empty or not in ascending order.</summary>
    InvalidPartOrder,

    /// <summary>A part that is not the last one is below <see cref="FilesLimits.PartBytesMin"/>.</summary>
    PartTooSmall,

    /// <summary>The object does not meet the request's precondition; nothing was changed.</summary>
    ConditionFailed,

    /// <summary>A concurrent change made it impossible to evaluate the precondition. Read the object again.</summary>
    ConditionRace,
    NoSuchVersion,

    /// <summary>The version that is named is a delete marker.</summary>
    IsMarker,

    /// <summary>A retention or a legal hold forbids it.</summary>
    Locked,

    /// <summary>The bucket has no object lock.</summary>
    NoLock,

    /// <summary>A bucket setting is invalid; see <see cref="FilesFailed.Code"/>.</summary>
    InvalidSetting,

    /// <summary>See <see cref="FilesQuota"/>.</summary>
    OverQuota,

    /// <summary>The members have proof that the account has a newer state elsewhere.</summary>
    ReadOnly,
}

/// <summary>The answer to any request of this namespace that did not succeed.</summary>
/// <param name="Error">What kind of failure.</param>
/// <param name="Message">One line for people: cause and what to do.</param>
sealed record FilesFailed(FilesError Error, string Message)
{
    /// <summary>The sender of a block is to repeat it, and to read no further ones meanwhile.</summary>
    internal static FilesFailed AwaitsRoom { get; }
        = new(FilesError.Busy, "the disk is full until more blocks are striped") { Code = nameof(AwaitsRoom) };

    /// <summary>The S3 error code for an invalid setting, or why a block cannot be read or stored.</summary>
    public string Code { get; init; } = "";

    /// <summary>The id of the delete marker that was found in the place of an object.</summary>
    public string? Marker { get; init; }
}

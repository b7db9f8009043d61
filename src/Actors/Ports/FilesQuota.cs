using QuilActors.Actors.Contracts;

namespace QuilActors.Actors.Ports;

/// <summary>Network-wide storage limits above which this node refuses uploads. Uploads through other nodes count only
/// once replicated here, so the limits can be exceeded slightly.</summary>
/// <param name="Bytes">The size of all versions and unfinished uploads; null for no limit.</param>
/// <param name="Objects">The number of current objects; null for no limit.</param>
sealed record FilesQuota(long? Bytes = null, long? Objects = null)
{
    /// <returns>Null when there is room.</returns>
    internal FilesFailed? RefuseBytes(long held, int more) => held + more > Bytes
        ? new(FilesError.OverQuota, $"the quota of {Bytes} bytes is used up (quil.files.quota.bytes)")
        : null;

    /// <returns>Null when there is room for one more.</returns>
    internal FilesFailed? RefuseObject(long held) => held >= Objects
        ? new(FilesError.OverQuota, $"the quota of {Objects} objects is used up (quil.files.quota.objects)")
        : null;
}

/// <summary>To the files manager, where there is a quota: bytes in blocks that were not deleted.</summary>
sealed record BytesHeld(long Bytes);

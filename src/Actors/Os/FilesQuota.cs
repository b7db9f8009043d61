namespace QuilActors.Actors.Os;

/// <summary>What the network may hold before this node takes no more. What comes through other nodes meanwhile is
/// counted when it is here, so the network may end up with a little more.</summary>
/// <param name="Bytes">Of all versions and unfinished uploads; null for any number.</param>
/// <param name="Objects">Current ones; null for any number.</param>
public sealed record FilesQuota(long? Bytes = null, long? Objects = null)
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

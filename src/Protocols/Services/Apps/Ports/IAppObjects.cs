using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Whole objects, accessed with a user's rights. Reads are consistent. Only the root user can write to
/// <see cref="AppNames.Bucket"/>. Every failure is a <see cref="Refusal"/>, with the code
/// <see cref="Refusal.Unavailable"/> if a retry may succeed. Thread-safe.</summary>
interface IAppObjects
{
    /// <summary>The error code for data that exceeds a size limit.</summary>
    const string TooLarge = "TooLarge";

    /// <summary>The error code of a read for which no reachable replica has an intact block.</summary>
    const string Unreadable = "InternalError";

    static AccessKeyOwner Root { get; } = AccessKeyOwner.Root("");

    /// <summary>Whether members store the objects for this machine, which then cannot write segments.</summary>
    bool IsOfHost => false;

    /// <param name="allocate">Supplies a buffer of at least the given size for the content.</param>
    /// <returns>Null if the bucket has no such key.</returns>
    Task<AppObject?> GetAsync(
        AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
        Func<int, byte[]>? allocate = null);

    /// <summary>Reads only the blocks of a range.</summary>
    /// <returns>Empty if the object lacks that range, or this store reads only whole objects.</returns>
    Task<ReadOnlyMemory<byte>> GetRangeAsync(
        AccessKeyOwner user, string bucket, string key, int from, int length, CancellationToken cancel)
        => Task.FromResult(ReadOnlyMemory<byte>.Empty);

    /// <remarks>The content is not read once the task has ended, so the caller may reuse its buffer.</remarks>
    /// <returns>False if the key exists and <paramref name="onlyIfAbsent"/> is set.</returns>
    Task<bool> PutAsync(
        AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
        CancellationToken cancel);

    /// <summary>Lists up to 1,000 objects in the order of their keys. An empty list marks the end.</summary>
    /// <param name="after">The last key of the previous page.</param>
    Task<IReadOnlyList<AppObjectInfo>> ListAsync(
        AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel);

    /// <summary>Succeeds also if there is no such key.</summary>
    Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel);
}

sealed record AppObjectInfo(string Key, string ETag, long Size)
{
    /// <summary>Graphical S3 clients represent a folder as an empty object.</summary>
    internal bool IsFolder => Size == 0 && Key.EndsWith('/');
}

sealed record AppObject(AppObjectInfo Info, ReadOnlyMemory<byte> Content);

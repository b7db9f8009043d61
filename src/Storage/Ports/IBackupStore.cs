namespace QuilActors.Storage.Ports;

/// <param name="Name">Its path below the target, with slashes.</param>
/// <param name="Tag">Changes with the contents, like an ETag; empty if the store has no such thing.</param>
sealed record TargetFile(string Name, long Bytes, string Tag);

enum TargetFault
{
    /// <summary>The request may succeed later, or may have taken effect.</summary>
    Failed,

    /// <summary>The target has considered the request, and denied it.</summary>
    Refused,

    /// <summary>It has denied a write for lack of space.</summary>
    Full,
}

/// <summary>The target of backups failed or refused. That says nothing about the stored data. The message has no
/// credentials.</summary>
sealed class BackupStoreException(string message, TargetFault fault = TargetFault.Failed) : Exception(message)
{
    public const string FullRemedy = "give the target more space, or keep fewer backups with "
        + "`quil backup schedule --keep COUNT`";

    public TargetFault Fault => fault;
}

/// <summary>A folder or bucket for scheduled backups. Writes are atomic and durable, and a listing shows all writes
/// that were completed before it. Each method may throw a <see cref="BackupStoreException"/>. Thread-safe.</summary>
interface IBackupStore : IDisposable
{
    /// <summary>No file of a backup is larger.</summary>
    const int FileBytesMax = 1 << 30;

    /// <summary>Written when a schedule is set. A folder without it may be an empty mount point.</summary>
    const string Marker = "quil-backups.txt";

    Task PutAsync(string name, byte[] content);

    /// <param name="bytesMax">Reads only so much from the start.</param>
    /// <returns>Null if there is no such file.</returns>
    Task<byte[]?> GetAsync(string name, int bytesMax = FileBytesMax);

    /// <summary>The files at any depth below a folder, whose name ends with a slash.</summary>
    Task<List<TargetFile>> ListAsync(string folder);

    /// <summary>Does nothing if there is no such file.</summary>
    Task DeleteAsync(string name);
}

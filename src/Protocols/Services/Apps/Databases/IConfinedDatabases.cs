namespace QuilActors.Protocols.Services.Apps;

/// <summary>Parses a database that a host has written, in a sandbox without the node's keys. Each method throws a
/// <see cref="Refusal"/> on a machine without one. Thread-safe.</summary>
interface IConfinedDatabases
{
    /// <summary>Follows a file's name in that of the folder in which it is recovered.</summary>
    const string FolderSuffix = ".recovery";

    Task<IPageUnpacker> StartUnpackerAsync();

    /// <summary>Lets SQLite recover a file from the two journals beside it.</summary>
    /// <returns>Null if it has; otherwise why not.</returns>
    Task<string?> RecoverAsync(string path, CancellationToken cancel);
}

/// <summary>Decompresses the pages of one <see cref="PageChunk"/> at a time.</summary>
interface IPageUnpacker : IAsyncDisposable
{
    /// <returns>The length of the pages; 0 if they are malformed.</returns>
    Task<int> UnpackAsync(ReadOnlyMemory<byte> packed, Memory<byte> pages);
}

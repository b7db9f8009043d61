namespace QuilActors.Protocols.Services.Apps;

/// <summary>Streams stored files that are too large for memory, such as the archives of a process app. Thread-safe.
/// </summary>
interface IAppArchives
{
    /// <summary>Passes the file's content to <paramref name="read"/> as a stream that cannot seek. The hash is verified
    /// at the end, also if the reader stops early, so what the reader made is valid only once this has returned.
    /// </summary>
    /// <exception cref="Refusal">Storage failed, with <see cref="Refusal.Unavailable"/> if a retry may succeed.
    /// </exception>
    Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel);
}

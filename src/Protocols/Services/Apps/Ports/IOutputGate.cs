namespace QuilActors.Protocols.Services.Apps;

/// <summary>Holds back an app's output until the commits before it are replicated. Thread-safe.</summary>
interface IOutputGate
{
    /// <summary>Completes after a replication round that began after this call. Call it after reading bytes or the end
    /// of a stream from the app, and before passing them on. Concurrent callers share a round.</summary>
    /// <exception cref="IOException">The gate is shut for good, and the output must be discarded. The message names
    /// the cause.</exception>
    Task WaitAsync();
}

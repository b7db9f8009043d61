namespace QuilActors.Protocols.Services.Apps;

/// <summary>Runs guests: in a sandboxed child process on a real node, and as C# handlers in a simulation. Thread-safe.
/// </summary>
interface IGuestRunner
{
    /// <summary>The error code for code that does not compile, or whose top level fails.</summary>
    const string InvalidCode = "InvalidCode";

    /// <summary>The reason of an <see cref="InvalidCode"/> that another node might not report.</summary>
    const string FaultOfNode = "FaultOfNode";

    /// <summary>Loads the program if necessary and runs the call. Every failure is a result, not an exception.
    /// </summary>
    Task<GuestResult> RunAsync(GuestCall call, IGuestHost host);

    /// <summary>Compiles a program and runs its top level, unless that has been done.</summary>
    /// <param name="files">Content by SHA-256, for files that are not stored yet.</param>
    /// <exception cref="Refusal">The code is invalid, with file and line, or the runner is unavailable.</exception>
    Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel);

    /// <summary>Turns TypeScript into JavaScript with the same line numbers.</summary>
    /// <exception cref="Refusal">As for <see cref="LoadAsync"/>.</exception>
    Task<string> StripTypesAsync(string path, string source, CancellationToken cancel);
}

/// <summary>The node's side of one call.</summary>
interface IGuestHost
{
    /// <summary>Performs a host call. Failures are responses, not exceptions.</summary>
    /// <param name="cancel">Cancelled at the call's deadline.</param>
    Task<HostResponse> AskAsync(GuestMessage request, CancellationToken cancel);

    /// <summary>Called when the output is complete but the guest keeps running, as after <c>ctx.waitUntil</c>.
    /// </summary>
    void OnEarlyOutput(GuestMessage output);
}

/// <param name="Time">The guest's clock from now on, in milliseconds since 1970.</param>
readonly record struct HostResponse(GuestMessage Message, long Time);

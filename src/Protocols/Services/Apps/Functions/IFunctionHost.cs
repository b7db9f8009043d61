namespace QuilActors.Protocols.Services.Apps;

/// <summary>Starts the instances of Lambda functions that have a <see cref="FunctionEngine"/>. Each method throws a
/// <see cref="Refusal"/> if this node cannot run the function. Thread-safe.</summary>
interface IFunctionHost
{
    /// <summary>Checks that this node has the runtime, and unpacks a zip file that is not stored yet.</summary>
    Task PrepareAsync(AppManifest manifest, byte[] zip, CancellationToken cancel);

    /// <summary>Runs the top-level code of a prepared function, without credentials or network.</summary>
    /// <returns>Its failure, if any.</returns>
    Task<GuestResult?> ProbeAsync(AppManifest manifest, CancellationToken cancel);

    /// <param name="log">Receives the output between invocations.</param>
    Task<IFunctionProcess> StartAsync(
        AppManifest manifest, IReadOnlyDictionary<string, string> environment, Action<string> log,
        CancellationToken cancel);
}

/// <summary>An instance of a function. It takes one invocation at a time. Disposing kills it, and so does a timeout.
/// </summary>
interface IFunctionProcess : IAsyncDisposable
{
    /// <summary>For top-level code. It does not count towards the function's timeout.</summary>
    static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(60);

    Task<ProcessExit> Exited { get; }

    SandboxUsage Usage { get; }

    /// <summary>Waits for the top-level code.</summary>
    /// <returns>Its failure, if any.</returns>
    Task<GuestResult?> InitializeAsync();

    /// <returns>One of <see cref="FunctionResults"/>; null if the instance ended without taking the event.</returns>
    Task<GuestResult?> InvokeAsync(FunctionCall call, ReadOnlyMemory<byte> payload, TimeSpan limit);
}

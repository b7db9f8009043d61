namespace QuilActors.Protocols.Services.Apps;

/// <summary>Connects sandboxes to the node's gateways. Thread-safe.</summary>
interface IInstanceLinks
{
    /// <summary>Starts a process, and serves the AWS APIs on its <see cref="AppAwsVariables.Port"/>.</summary>
    /// <param name="port">Where it will listen for HTTP, if it does.</param>
    /// <param name="gate">The wait of its database's output gate, which then applies to all its sockets.</param>
    Task<IInstanceLink> StartAsync(
        IProcessSandbox sandbox, ProcessSpec spec, int port, Func<Task>? gate, CancellationToken cancel);
}

/// <summary>A process with its connections. Disposing kills the process and closes them.</summary>
interface IInstanceLink : IAsyncDisposable
{
    ISandboxedProcess Process { get; }

    /// <summary>One health check, which bypasses the output gate and takes at most ten seconds.</summary>
    /// <param name="path">It must return 2xx; null to check only that the port accepts a connection.</param>
    /// <param name="host">For the Host header; null for localhost.</param>
    /// <returns>Null if it passed; otherwise why not, as in <c>GET /up returned 500</c>.</returns>
    Task<string?> ProbeAsync(string? path, string? host, CancellationToken cancel);

    /// <summary>Sends <c>HEAD /</c> in the same way, or gRPC's health check if that gets no valid response.
    /// </summary>
    /// <returns>The status of the response; null if there is none.</returns>
    Task<int?> AskStatusAsync(string? origin, CancellationToken cancel);
}

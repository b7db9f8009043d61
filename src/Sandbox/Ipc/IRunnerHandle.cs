namespace QuilActors.Sandbox;

/// <summary>Starts a runner, and returns once it accepts connections.</summary>
/// <exception cref="Refusal">It did not start.</exception>
delegate Task<IRunnerHandle> StartRunner(CancellationToken cancel);

/// <summary>The process of a runner.</summary>
interface IRunnerHandle
{
    /// <summary>Null inside a sandbox.</summary>
    int? Id { get; }

    Task Exited { get; }

    /// <exception cref="IOException">The runner is gone.</exception>
    Task<FrameChannel> ConnectAsync();

    /// <summary>Kills the process if it still runs, and releases what it holds. Call it once.</summary>
    /// <returns>How it ended, for the log.</returns>
    Task<string> StopAsync();
}

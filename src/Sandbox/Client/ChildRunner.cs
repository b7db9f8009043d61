using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>A runner for the account's own code: a child process with the node's rights.</summary>
sealed class ChildRunner(Process process, string socketPath, Action<string> warn) : IRunnerHandle
{
    readonly Task _errors = ForwardErrorsAsync(process, warn);

    public int? Id { get; } = process.Id;

    public Task Exited { get; } = process.WaitForExitAsync();

    /// <inheritdoc cref="StartRunner"/>
    public static async Task<IRunnerHandle> StartAsync(
        string cacheFolder, Action<string> warn, CancellationToken cancel)
    {
        var process = ChildProcess.Start(ChildProcess.RunVerb, cacheFolder);
        using (cancel.Register(process.Kill))
        {
            using var output = process.StandardOutput;
            if (await output.ReadLineAsync(CancellationToken.None) is { } socketPath)
                return new ChildRunner(process, socketPath, warn);
        }
        using (process)
        {
            using var errors = process.StandardError;
            var reason = await errors.ReadLineAsync(CancellationToken.None) ?? "it was killed or took too long";
            throw new Refusal(Refusal.Unavailable, $"the app runner did not start: {reason}");
        }
    }

    public Task<FrameChannel> ConnectAsync() => RunnerSocket.ConnectAsync(socketPath);

    public async Task<string> StopAsync()
    {
        using (process)
        {
            process.Kill();
            await Task.WhenAll(Exited, _errors);
            RunnerSocket.Delete(socketPath);
            return $"exit code {process.ExitCode}";
        }
    }

    static async Task ForwardErrorsAsync(Process process, Action<string> warn)
    {
        using var errors = process.StandardError;
        while (await errors.ReadLineAsync() is { } line)
            warn($"app runner: {line}");
    }
}

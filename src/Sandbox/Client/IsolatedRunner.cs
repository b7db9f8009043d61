using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>A runner for strangers' code. It and its compilers are in a process sandbox, which has no way out to the
/// network, and of the node's files only the program and a cache of compiled code.</summary>
sealed class IsolatedRunner(ISandboxedProcess process) : IRunnerHandle
{
    /// <summary>For a guest's memory and files, or for a compilation.</summary>
    const long BytesPerCore = 4L << 30;

    public int? Id => null;

    public Task Exited => process.Exited;

    public static ProcessSpec SpecOf(string cacheFolder, int cores)
        => new([], [.. ChildProcess.Command(), ChildProcess.WorkVerb])
        {
            ProgramFiles = [.. ChildProcess.ProgramFiles()],
            DataFolder = cacheFolder,
            IsBackground = true,
            Limits = new(Math.Min(cores * BytesPerCore, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 * 3)),
            Environment = new Dictionary<string, string>
            {
                ["DOTNET_EnableDiagnostics"] = "0",
                [ChildProcess.CompilerThreads] = "1",
            },
        };

    /// <inheritdoc cref="StartRunner"/>
    public static async Task<IRunnerHandle> StartAsync(
        IProcessSandbox sandbox, ProcessSpec spec, Action<string> warn, CancellationToken cancel)
    {
        if (!CodeCache.TryCreatePrivate(spec.DataFolder!))
            throw new Refusal(Refusal.Unavailable, $"{spec.DataFolder} must be a folder with mode 0700");
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        string? said = null;
        var process = await sandbox.StartAsync(spec with { OnOutput = OnOutput }, CancellationToken.None);
        using (cancel.Register(process.Kill))
        {
            if (await Task.WhenAny(ready.Task, process.Exited) == ready.Task)
                return new IsolatedRunner(process);
        }
        throw new Refusal(Refusal.Unavailable,
            $"the runner did not start in its sandbox: {said ?? $"it {(await process.Exited).Message}"}");

        void OnOutput(string line)
        {
            if (ready.Task.IsCompleted)
                warn($"runner: {line}");
            else if (line == RunnerSocket.ReadyLine)
                ready.SetResult();
            else
                said ??= line;
        }
    }

    public async Task<FrameChannel> ConnectAsync()
        => await process.ConnectAsync(RunnerSocket.SandboxPort, CancellationToken.None) is NetworkStream stream
            ? new(stream) : throw new IOException("its sandbox takes no connections");

    public async Task<string> StopAsync()
    {
        await process.DisposeAsync();
        return $"it {(await process.Exited).Message}";
    }
}

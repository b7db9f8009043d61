using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>One runner process, from its start to its end. Thread-safe.</summary>
sealed class RunnerProcess
{
    // Checks are counted instead of measuring time, so that a machine that was suspended gets the full grace period.
    const int OverdueChecksMax = 5;

    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1), ConnectionIdleTime = TimeSpan.FromMinutes(1);
    static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);

    readonly TaskCompletionSource<string> _endReason = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly ConnectionPool _connections;

    RunnerProcess(Process process, string socketPath, Action<string> warn, CancellationToken stop)
    {
        Id = process.Id;
        _connections = new(socketPath);
        Ended = SuperviseAsync(process, socketPath, warn, stop);
    }

    public int Id { get; }

    public bool IsAlive => !_endReason.Task.IsCompleted;

    public Task Ended { get; }

    /// <param name="stop">Ends the process.</param>
    /// <exception cref="Refusal">It did not start.</exception>
    public static async Task<RunnerProcess> StartAsync(string cacheFolder, Action<string> warn, CancellationToken stop)
    {
        var process = ChildProcess.Start(ChildProcess.RunVerb, cacheFolder);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(StartTimeMax);
        using (timeout.Token.Register(process.Kill))
        {
            using var output = process.StandardOutput;
            if (await output.ReadLineAsync(CancellationToken.None) is { } socketPath)
                return new(process, socketPath, warn, stop);
        }
        using (process)
        {
            using var errors = process.StandardError;
            var reason = await errors.ReadLineAsync(CancellationToken.None) ?? "it was killed or took too long";
            throw new Refusal(Refusal.Unavailable, $"the app runner did not start: {reason}");
        }
    }

    /// <summary>Returns null if the runner was lost.</summary>
    /// <exception cref="Refusal">The program cannot be loaded.</exception>
    public async Task<LoadedProgram?> TryLoadAsync(ProgramSource source)
    {
        RunnerConnection? connection = null;
        try
        {
            connection = await _connections.ConnectAsync();
            return await connection.LoadAsync(source);
        }
        catch (IOException fault)
        {
            End(fault);
            return null;
        }
        finally
        {
            _connections.Release(connection, isReusable: false);
        }
    }

    /// <summary>Returns null if the call did not start, because the program is not loaded or the runner was gone.
    /// </summary>
    /// <param name="cancel">Closes the connection, which stops a task.</param>
    public async Task<GuestResult?> TryRunAsync(
        CallRequest request, IGuestHost? host, CancellationToken cancel = default)
    {
        var (connection, isReusable) = (_connections.TakeIdle(), false);
        try
        {
            connection ??= await _connections.ConnectAsync();
            var result = await connection.RunAsync(request, host, cancel);
            isReusable = true;
            return result;
        }
        catch (IOException fault)
        {
            End(fault);
            return connection is { HasSentCall: true } ? new(CallOutcome.RunnerLost, await _endReason.Task) : null;
        }
        finally
        {
            _connections.Release(connection, isReusable);
        }
    }

    static async Task ForwardErrorsAsync(Process process, Action<string> warn)
    {
        using var errors = process.StandardError;
        while (await errors.ReadLineAsync() is { } line)
            warn($"app runner: {line}");
    }

    void End(string reason) => _endReason.TrySetResult($"the app runner {reason}");

    void End(IOException fault) => End(fault is EndOfStreamException ? "ended" : $"was lost: {fault.Message}");

    void Check()
    {
        _connections.CloseIdle(ConnectionIdleTime);
        if (_connections.CheckOverdue() > OverdueChecksMax)
            End($"was killed, because a call was {(OverdueChecksMax * CheckInterval).TotalSeconds} s overdue");
    }

    async Task SuperviseAsync(Process process, string socketPath, Action<string> warn, CancellationToken stop)
    {
        using var owned = process;
        using var stopping = stop.Register(() => End("was stopped with its node"));
        await using var checks = new Timer(_ => Check(), null, CheckInterval, CheckInterval);
        var (errors, exited) = (ForwardErrorsAsync(process, warn), process.WaitForExitAsync(CancellationToken.None));
        await Task.WhenAny(exited, _endReason.Task);
        End("ended");
        process.Kill();
        await Task.WhenAll(exited, errors);
        _connections.Close();
        RunnerSocket.Delete(socketPath);
        if (!stop.IsCancellationRequested)
            warn($"{await _endReason.Task} (exit code {process.ExitCode}); the next call restarts it");
    }
}

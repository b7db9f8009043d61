namespace QuilActors.Sandbox;

/// <summary>One runner process, from its start to its end. Thread-safe.</summary>
sealed class RunnerProcess
{
    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1), ConnectionIdleTime = TimeSpan.FromMinutes(1);
    static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);

    readonly TaskCompletionSource<string> _endReason = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly OverdueRule _overdue = new();
    readonly ConnectionPool _connections;

    RunnerProcess(IRunnerHandle process, Action<string> warn, CancellationToken stop)
    {
        Id = process.Id;
        _connections = new(process);
        Ended = SuperviseAsync(process, warn, stop);
    }

    public int? Id { get; }

    public bool IsAlive => !_endReason.Task.IsCompleted;

    public Task Ended { get; }

    /// <param name="stop">Ends the process.</param>
    /// <exception cref="Refusal">It did not start.</exception>
    public static async Task<RunnerProcess> StartAsync(StartRunner start, Action<string> warn, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(StartTimeMax);
        return new(await start(timeout.Token), warn, stop);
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
    /// <param name="grace">How long after its time limit the call becomes overdue.</param>
    /// <param name="cancel">Closes the connection, which stops a task.</param>
    public async Task<GuestResult?> TryRunAsync(
        CallRequest request, IGuestHost? host, TimeSpan grace = default, CancellationToken cancel = default)
    {
        var (connection, isReusable) = (_connections.TakeIdle(), false);
        try
        {
            connection ??= await _connections.ConnectAsync();
            var result = await connection.RunAsync(request, host, grace, cancel);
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

    void End(string reason) => _endReason.TrySetResult($"the app runner {reason}");

    void End(IOException fault) => End(fault is EndOfStreamException ? "ended" : $"was lost: {fault.Message}");

    void Check()
    {
        _connections.CloseIdle(ConnectionIdleTime);
        var checks = _connections.CheckOverdue();
        if (checks > 0 && _overdue.IsStuck(checks, Id is { } id ? OverdueRule.Inspect(id) : default))
            End($"was killed, because a call was {(OverdueRule.ChecksMax * CheckInterval).TotalSeconds} s overdue");
    }

    async Task SuperviseAsync(IRunnerHandle process, Action<string> warn, CancellationToken stop)
    {
        using var stopping = stop.Register(() => End("was stopped with its node"));
        await using var checks = new Timer(_ => Check(), null, CheckInterval, CheckInterval);
        await Task.WhenAny(process.Exited, _endReason.Task);
        End("ended");
        // The next runner finds the compiled code in the cache.
        while (!process.Exited.IsCompleted && !stop.IsCancellationRequested && _connections.TryKeepOnlyCompilations())
            await Task.WhenAny(process.Exited, Task.Delay(CheckInterval, stop));
        var exit = await process.StopAsync();
        _connections.Close();
        if (!stop.IsCancellationRequested)
            warn($"{await _endReason.Task} ({exit}); the next call restarts it");
    }
}

using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Starts a runner when one is needed and none is alive. Thread-safe.</summary>
sealed class RunnerSupervisor(StartRunner start, Action<string> warn) : IAsyncDisposable
{
    readonly CancellationTokenSource _stop = new();
    readonly Stopwatch _age = Stopwatch.StartNew();
    readonly RestartBackoff _backoff = new();
    readonly Lock _gate = new();
    Task<RunnerProcess>? _starting;
    volatile RunnerProcess? _latest;

    // An earlier runner may still be finishing a compilation.
    Task[] _ends = [];

    public RunnerProcess? Current => _latest is { IsAlive: true } runner ? runner : null;

    /// <exception cref="Refusal">The runner did not start.</exception>
    public Task<RunnerProcess> GetAsync()
    {
        lock (_gate)
        {
            // Failing at once leaves the caller time to try another member.
            if (_starting is { IsFaulted: true } && _backoff.IsWaiting(_age.Elapsed))
                return _starting;
            if (_starting is null || (_starting.IsCompleted && Current is null))
            {
                // The runner outlives the request that happens to start it.
                using (ExecutionContext.SuppressFlow())
                    _starting = Task.Run(StartAsync);
            }
            return _starting;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_starting is Task starting)
            await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_ends);
    }

    async Task<RunnerProcess> StartAsync()
    {
        try
        {
            await Task.Delay(_backoff.NextDelay(_age.Elapsed), _stop.Token);
            var runner = await RunnerProcess.StartAsync(start, warn, _stop.Token);
            _ends = [.. _ends.Where(static end => !end.IsCompleted), runner.Ended];
            return _latest = runner;
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            throw new Refusal(Refusal.Unavailable, "the node is stopping");
        }
        catch (Refusal refusal)
        {
            warn(refusal.Message);
            throw;
        }
    }
}

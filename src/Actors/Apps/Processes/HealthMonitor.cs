using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs a container's health check inside it, until it ends.</summary>
/// <param name="ports">An early check waits for one of these, since many entry scripts first run a server that has
/// only a Unix socket, and passes the check.</param>
sealed class HealthMonitor(
    IProcessSandbox sandbox, ISandboxedProcess container, HealthCheck check, IEnumerable<int> ports,
    ChangeSignal changes)
{
    const int ProbedPortsMax = 8;

    readonly HealthState _health = new(check);
    readonly int[] _ports = [.. ports.Distinct().Take(ProbedPortsMax)];
    bool _listens;

    public ServiceState State { get; private set; } = ServiceState.Starting;

    /// <summary>Why the last check failed.</summary>
    public string? Problem { get; private set; }

    public async Task RunAsync()
    {
        var began = changes.Now;
        while (true)
        {
            var (pause, isEarly) = _health.Next(changes.Now - began);
            if (await changes.UntilAsync(() => container.Exited.IsCompleted, pause))
                return;
            if (isEarly && !(_listens = _listens || await ListensAsync()))
                continue;
            Problem = await CheckAsync();
            _health.Record(changes.Now - began, hasPassed: Problem is null, isEarly);
            State = _health.State;
            changes.Notify();
        }
    }

    async Task<bool> ListensAsync()
    {
        foreach (var port in _ports)
        {
            await using var connection = await container.ConnectAsync(port, Background.Stopping);
            if (connection is not null)
                return true;
        }
        return _ports is [];
    }

    async Task<string?> CheckAsync()
    {
        var output = new RecentOutput();
        try
        {
            await using var run = await sandbox.StartAsync(
                new([], check.Command!) { Inside = container, OnOutput = output.Add }, Background.Stopping);
            changes.NotifyAfter(run.Exited);
            if (!await changes.UntilAsync(() => run.Exited.IsCompleted, _health.Timeout))
                return $"it did not end within {_health.Timeout.TotalSeconds} s";
            return await run.Exited is not { IsSuccess: false } exit ? null
                : $"it {exit.Message}{(output.Lines is [.., var last] ? $" ({last})" : "")}";
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }
}
